<!-- a failure on a remote node is forgotten while its connection moves -->
<cib crm_feature_set="3.16.1" validate-with="none" epoch="23" num_updates="25" admin_epoch="0" have-quorum="1" dc-uuid="2" execution-date="1700000125">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="opt-stonith-enabled" name="stonith-enabled" value="false" />
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="2" uname="node2" />
      <node id="1" uname="node1">
        </node>
      <node id="3" uname="node3" />
    </nodes>
    <resources>
      <primitive id="far" class="ocf" provider="pacemaker" type="remote">
        </primitive>
    </resources>
    <constraints>
      </constraints>
  </configuration>
  <status>
    <node_state id="1" uname="node1" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="1">
        <lrm_resources>
          </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="2" uname="node2" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="2">
        <lrm_resources>
          </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="3" uname="node3" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="3">
        <instance_attributes id="status-3">
          <nvpair id="status-3-shutdown" name="shutdown" value="1700000124" />
        </instance_attributes>
      </transient_attributes>
      <lrm id="3">
        <lrm_resources>
          <lrm_resource id="far" type="remote" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="far_last_0" operation_key="far_start_0" operation="start" crm_feature_set="3.16.1" transition-key="17:32:0:00000003-0000-8000-8000-000000000001" transition-magic="-1:193;17:32:0:00000003-0000-8000-8000-000000000001" call-id="-1" rc-code="193" op-status="-1" interval="0" last-rc-change="1700000113" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" />
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state remote_node="true" id="far" uname="far" in_ccm="false" node_fenced="0">
      <lrm id="far">
        <lrm_resources>
          <lrm_resource id="extra" type="Dummy" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="extra_last_0" operation_key="extra_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="19:10:7:00000001-0000-8000-8000-000000000000" transition-magic="0:0;19:10:7:00000001-0000-8000-8000-000000000000" call-id="30" rc-code="0" op-status="0" interval="0" last-rc-change="1700000081" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" />
          </lrm_resource>
        </lrm_resources>
      </lrm>
      <transient_attributes id="far">
        <instance_attributes id="status-far">
          <nvpair id="status-far-fail-count-extra.stop_0" name="fail-count-extra#stop_0" value="INFINITY" />
        </instance_attributes>
      </transient_attributes>
    </node_state>
  </status>
</cib>
