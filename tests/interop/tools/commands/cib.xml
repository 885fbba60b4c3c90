<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.7" epoch="40" num_updates="3" admin_epoch="0" have-quorum="1" dc-uuid="1">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="option-cluster" name="cluster-name" value="library"/>
        <nvpair id="option-delay" name="dc-deadtime" value="20s"/>
        <nvpair id="option-limit" name="batch-limit" value="0"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="reader">
        <instance_attributes id="nodes-1"><nvpair id="nodes-1-floor" name="floor" value="1"/></instance_attributes>
        <utilization id="nodes-1-utilization"><nvpair id="nodes-1-cpu" name="cpu" value="8"/></utilization>
      </node>
      <node id="2" uname="writer">
        <instance_attributes id="nodes-2">
          <nvpair id="nodes-2-floor" name="floor" value="2"/>
          <nvpair id="nodes-2-flag" name="flag" value="on"/>
        </instance_attributes>
      </node>
      <node id="3" uname="resting">
        <instance_attributes id="nodes-3"><nvpair id="nodes-3-standby" name="standby" value="on"/></instance_attributes>
      </node>
      <node id="4" uname="away"/>
    </nodes>
    <resources>
      <template id="small" class="ocf" provider="pacemaker" type="Dummy">
        <meta_attributes id="small-m"><nvpair id="small-m-limit" name="migration-threshold" value="5"/></meta_attributes>
        <operations><op id="small-monitor" name="monitor" interval="10s" timeout="20s"/></operations>
      </template>
      <primitive id="fence" class="stonith" type="fence_dummy">
        <instance_attributes id="fence-p"><nvpair id="fence-p-list" name="pcmk_host_list" value="reader writer"/></instance_attributes>
      </primitive>
      <primitive id="page" template="small">
        <instance_attributes id="page-p"><nvpair id="page-p-state" name="state" value="/run/page"/></instance_attributes>
      </primitive>
      <primitive id="index" class="ocf" provider="pacemaker" type="Dummy">
        <meta_attributes id="index-m"><nvpair id="index-m-priority" name="priority" value="5"/></meta_attributes>
        <utilization id="index-u"><nvpair id="index-u-cpu" name="cpu" value="2"/></utilization>
        <operations>
          <op id="index-monitor" name="monitor" interval="30s"/>
          <op id="index-start" name="start" interval="0" timeout="40s"/>
        </operations>
      </primitive>
      <primitive id="closed" class="ocf" provider="pacemaker" type="Dummy">
        <meta_attributes id="closed-m"><nvpair id="closed-m-role" name="target-role" value="Stopped"/></meta_attributes>
      </primitive>
      <primitive id="manual" class="ocf" provider="pacemaker" type="Dummy">
        <meta_attributes id="manual-m"><nvpair id="manual-m-managed" name="is-managed" value="false"/></meta_attributes>
      </primitive>
      <primitive id="broken" class="ocf" provider="pacemaker" type="Dummy">
        <operations><op id="broken-monitor" name="monitor" interval="15s"/></operations>
      </primitive>
      <primitive id="old" class="lsb" type="old-service"/>
      <group id="shelf">
        <primitive id="book1" class="ocf" provider="pacemaker" type="Dummy"/>
        <primitive id="book2" class="ocf" provider="pacemaker" type="Dummy"/>
      </group>
      <clone id="lamps">
        <primitive id="lamp" class="ocf" provider="pacemaker" type="Dummy"/>
      </clone>
      <clone id="unlike">
        <meta_attributes id="unlike-m"><nvpair id="unlike-m-unique" name="globally-unique" value="true"/></meta_attributes>
        <primitive id="face" class="ocf" provider="pacemaker" type="Dummy"/>
      </clone>
      <clone id="rooms">
        <group id="room">
          <primitive id="door" class="ocf" provider="pacemaker" type="Dummy"/>
          <primitive id="desk" class="ocf" provider="pacemaker" type="Dummy"/>
        </group>
      </clone>
      <clone id="copies">
        <meta_attributes id="copies-m"><nvpair id="copies-m-promotable" name="promotable" value="true"/></meta_attributes>
        <primitive id="copy" class="ocf" provider="pacemaker" type="Stateful">
          <operations>
            <op id="copy-monitor" name="monitor" interval="10s" role="Promoted"/>
            <op id="copy-monitor-2" name="monitor" interval="11s" role="Unpromoted"/>
          </operations>
        </primitive>
      </clone>
      <bundle id="box">
        <docker image="library/box" replicas="2"/>
        <network ip-range-start="10.0.0.20" control-port="3121"/>
        <primitive id="inside" class="ocf" provider="pacemaker" type="Dummy"/>
      </bundle>
      <bundle id="single">
        <podman image="library/single" replicas="1"/>
        <network ip-range-start="10.0.0.30" control-port="3121"/>
        <primitive id="lonely" class="ocf" provider="pacemaker" type="Dummy"/>
      </bundle>
      <bundle id="bare"><docker image="library/bare" replicas="1"/></bundle>
      <primitive id="annex" class="ocf" provider="pacemaker" type="remote">
        <instance_attributes id="annex-p"><nvpair id="annex-p-server" name="server" value="10.0.0.40"/></instance_attributes>
      </primitive>
    </resources>
    <constraints>
      <rsc_location id="page-likes-writer" rsc="page" node="writer" score="50"/>
      <rsc_location id="index-by-rule" rsc="index">
        <rule id="index-rule" score="10"><expression id="index-rule-e" attribute="floor" operation="eq" value="2"/></rule>
      </rsc_location>
      <rsc_location id="cli-ban-book1-on-annex" rsc="book1" role="Started" node="annex" score="-INFINITY"/>
      <rsc_colocation id="index-with-page" rsc="index" with-rsc="page" score="20"/>
      <rsc_colocation id="shelf-with-index" rsc="shelf" with-rsc="index" score="30"/>
      <rsc_colocation id="closed-with-copies" rsc="closed" with-rsc="copies" with-rsc-role="Promoted" score="40"/>
      <rsc_order id="page-then-index" first="page" then="index" kind="Optional"/>
      <rsc_ticket id="old-needs-key" rsc="old" ticket="key" loss-policy="stop"/>
    </constraints>
    <op_defaults><meta_attributes id="op-options"><nvpair id="op-options-timeout" name="timeout" value="30s"/></meta_attributes></op_defaults>
    <rsc_defaults><meta_attributes id="rsc-options"><nvpair id="rsc-options-sticky" name="resource-stickiness" value="1"/></meta_attributes></rsc_defaults>
    <tags><tag id="reading"><obj_ref id="page"/><obj_ref id="index"/></tag><tag id="people"><obj_ref id="1"/><obj_ref id="2"/></tag></tags>
    <alerts><alert id="bell" path="/bin/true"><recipient id="bell-to" value="/dev/null"/></alert></alerts>
    <acls>
      <acl_role id="visitor"><acl_permission id="visitor-read" kind="read" xpath="/cib"/></acl_role>
      <acl_target id="guest"><role id="visitor"/></acl_target>
    </acls>
    <fencing-topology><fencing-level id="fence-reader" target="reader" index="1" devices="fence"/></fencing-topology>
  </configuration>
  <status>
    <node_state id="1" uname="reader" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="1"><lrm_resources>
        <lrm_resource id="manual" class="ocf" provider="pacemaker" type="Dummy">
          <lrm_rsc_op id="manual_last_0" operation_key="manual_start_0" operation="start" crm_feature_set="3.16.1"
            transition-key="5:1:0:0f0e0d0c-0b0a-0908-0706-050403020100"
            transition-magic="0:0;5:1:0:0f0e0d0c-0b0a-0908-0706-050403020100" call-id="9" rc-code="0" op-status="0"
            interval="0" last-rc-change="1700000000" exec-time="12" queue-time="0"
            op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
        </lrm_resource>
      </lrm_resources></lrm>
    </node_state>
    <node_state id="2" uname="writer" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="2"><instance_attributes id="status-2">
        <nvpair id="status-2-master-copy" name="master-copy" value="10"/>
      </instance_attributes></transient_attributes>
    </node_state>
    <node_state id="3" uname="resting" in_ccm="true" crmd="online" join="member" expected="member"/>
    <node_state id="4" uname="away" in_ccm="false" crmd="offline" join="down" expected="down"/>
    <tickets><ticket_state id="key" granted="true" last-granted="1700000000"/></tickets>
  </status>
</cib>
