<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="30" num_updates="15" admin_epoch="1" cib-last-written="Sat Dec 19 21:14:05 2026" update-origin="alpha" update-client="crmd" update-user="hacluster" have-quorum="1" dc-uuid="1">
  <configuration>
    <crm_config>
      <cluster_property_set id="opts">
        <nvpair id="o1" name="stonith-enabled" value="true"/>
        <nvpair id="o2" name="cluster-infrastructure" value="corosync"/>
        <nvpair id="o3" name="dc-version" value="2.1.5-a3f44794f94"/>
        <nvpair id="o4" name="cluster-name" value="my &quot;cluster&quot;"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="alpha"><instance_attributes id="n1a"><nvpair id="n1a1" name="site" value="a &quot;b&quot; \ c&#10;d"/></instance_attributes></node>
      <node id="2" uname="beta"/>
      <node id="3" uname="gamma"><instance_attributes id="n3a"><nvpair id="n3a1" name="standby" value="on"/></instance_attributes></node>
    </nodes>
    <resources>
      <primitive id="fence" class="stonith" type="fence_dummy"/>
      <primitive id="ip" class="ocf" provider="heartbeat" type="IPaddr2"><operations><op id="ip-m" name="monitor" interval="10s"/></operations><meta_attributes id="ipm"><nvpair id="ipmt" name="migration-threshold" value="3"/></meta_attributes></primitive>
      <group id="web"><primitive id="fs" class="ocf" provider="heartbeat" type="Filesystem"/><primitive id="apache" class="systemd" type="apache2"/></group>
      <clone id="dlm-clone"><primitive id="dlm" class="ocf" provider="pacemaker" type="controld"/></clone>
      <clone id="db-clone"><meta_attributes id="dbm"><nvpair id="dbmp" name="promotable" value="true"/></meta_attributes><primitive id="db" class="ocf" provider="heartbeat" type="pgsql"/></clone>
      <clone id="gc"><group id="gcg"><primitive id="m1" class="ocf" provider="pacemaker" type="Dummy"/></group></clone>
      <primitive id="off" class="ocf" provider="pacemaker" type="Dummy"><meta_attributes id="offm"><nvpair id="offmt" name="target-role" value="Stopped"/></meta_attributes></primitive>
      <primitive id="unm" class="ocf" provider="pacemaker" type="Dummy"><meta_attributes id="unmm"><nvpair id="unmmt" name="is-managed" value="false"/></meta_attributes></primitive>
      <bundle id="httpd"><docker image="pcmk:http" replicas="2"/><network ip-range-start="192.0.2.10"/><primitive id="inside" class="ocf" provider="heartbeat" type="apache"/></bundle>
    </resources>
    <constraints>
      <rsc_location id="l1" rsc="ip" node="alpha" score="100"/>
      <rsc_location id="l2" rsc="ip" node="gamma" score="-INFINITY"/>
      <rsc_location id="l3" rsc="web" node="beta" score="INFINITY" role="Started"/>
      <rsc_location id="l4" rsc="db-clone"><rule id="l4r" score="50" role="Promoted"><expression id="l4e" attribute="site" operation="defined"/></rule></rsc_location>
      <rsc_location id="cli-ban-off-on-beta" rsc="off" node="beta" score="-INFINITY"/>
      <rsc_location id="l5" rsc-pattern="^d" node="beta" score="-5"/>
    </constraints>
  </configuration>
  <status>
    <node_state id="1" uname="alpha" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="1"><instance_attributes id="status-1">
        <nvpair id="s11" name="fail-count-ip#monitor_10000" value="2"/><nvpair id="s12" name="last-failure-ip#monitor_10000" value="1797715000"/>
        <nvpair id="s13" name="master-db" value="100"/><nvpair id="s16" name="survives-node-loss" value="false"/>
        <nvpair id="s14" name="fail-count-fs#start_0" value="INFINITY"/><nvpair id="s15" name="last-failure-fs#start_0" value="1797715000"/>
      </instance_attributes></transient_attributes>
      <lrm id="1"><lrm_resources>
        <lrm_resource id="ip" class="ocf" provider="heartbeat" type="IPaddr2">
          <lrm_rsc_op id="ip_last_0" operation_key="ip_start_0" operation="start" crm-debug-origin="x" crm_feature_set="3.16.1" transition-key="1:1:0:00000000-0000-0000-0000-000000000001" transition-magic="0:0;1:1:0:00000000-0000-0000-0000-000000000001" call-id="10" rc-code="0" op-status="0" interval="0" last-rc-change="1797710000" exec-time="250" queue-time="3" op-digest="a"/>
          <lrm_rsc_op id="ip_last_failure_0" operation_key="ip_monitor_10000" operation="monitor" crm-debug-origin="x" crm_feature_set="3.16.1" transition-key="1:1:0:00000000-0000-0000-0000-000000000001" transition-magic="0:7;1:1:0:00000000-0000-0000-0000-000000000001" exit-reason="it &lt;broke&gt;" call-id="11" rc-code="7" op-status="0" interval="10000" last-rc-change="1797715000" exec-time="20" queue-time="0" op-digest="a"/>
        </lrm_resource>
        <lrm_resource id="fs" class="ocf" provider="heartbeat" type="Filesystem">
          <lrm_rsc_op id="fs_last_0" operation_key="fs_stop_0" operation="stop" crm_feature_set="3.16.1" transition-key="1:1:0:00000000-0000-0000-0000-000000000001" transition-magic="0:0;1:1:0:00000000-0000-0000-0000-000000000001" call-id="20" rc-code="0" op-status="0" interval="0" last-rc-change="1797715001" exec-time="30" queue-time="0"/>
        </lrm_resource>
        <lrm_resource id="dlm" class="ocf" provider="pacemaker" type="controld">
          <lrm_rsc_op id="dlm_last_0" operation_key="dlm_start_0" operation="start" crm_feature_set="3.16.1" transition-key="1:1:0:00000000-0000-0000-0000-000000000001" transition-magic="0:0;1:1:0:00000000-0000-0000-0000-000000000001" call-id="30" rc-code="0" op-status="0" interval="0" last-rc-change="1797710000" exec-time="1000" queue-time="0"/>
        </lrm_resource>
        <lrm_resource id="db" class="ocf" provider="heartbeat" type="pgsql">
          <lrm_rsc_op id="db_last_0" operation_key="db_promote_0" operation="promote" crm_feature_set="3.16.1" transition-key="1:1:0:00000000-0000-0000-0000-000000000001" transition-magic="0:0;1:1:0:00000000-0000-0000-0000-000000000001" call-id="40" rc-code="0" op-status="0" interval="0" last-rc-change="1797710000" exec-time="4000" queue-time="0"/>
        </lrm_resource>
        <lrm_resource id="gone" class="ocf" provider="pacemaker" type="Dummy">
          <lrm_rsc_op id="gone_last_0" operation_key="gone_start_0" operation="start" crm_feature_set="3.16.1" transition-key="1:1:0:00000000-0000-0000-0000-000000000001" transition-magic="0:0;1:1:0:00000000-0000-0000-0000-000000000001" call-id="50" rc-code="0" op-status="0" interval="0" last-rc-change="1797710000" exec-time="4" queue-time="0"/>
        </lrm_resource>
        <lrm_resource id="unm" class="ocf" provider="pacemaker" type="Dummy">
          <lrm_rsc_op id="unm_last_0" operation_key="unm_start_0" operation="start" crm_feature_set="3.16.1" transition-key="1:1:0:00000000-0000-0000-0000-000000000001" transition-magic="0:0;1:1:0:00000000-0000-0000-0000-000000000001" call-id="60" rc-code="0" op-status="0" interval="0" last-rc-change="1797710000" exec-time="4" queue-time="0"/>
        </lrm_resource>
      </lrm_resources></lrm>
    </node_state>
    <node_state id="2" uname="beta" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="2"><instance_attributes id="status-2">
        <nvpair id="s21" name="survives-node-loss" value="true"/>
      </instance_attributes></transient_attributes>
      <lrm id="2"><lrm_resources>
        <lrm_resource id="fs" class="ocf" provider="heartbeat" type="Filesystem">
          <lrm_rsc_op id="fs_last_0" operation_key="fs_start_0" operation="start" crm_feature_set="3.16.1" transition-key="1:1:0:00000000-0000-0000-0000-000000000001" transition-magic="0:0;1:1:0:00000000-0000-0000-0000-000000000001" call-id="20" rc-code="0" op-status="0" interval="0" last-rc-change="1797715002" exec-time="31" queue-time="0"/>
        </lrm_resource>
        <lrm_resource id="apache" class="systemd" type="apache2">
          <lrm_rsc_op id="apache_last_0" operation_key="apache_start_0" operation="start" crm_feature_set="3.16.1" transition-key="1:1:0:00000000-0000-0000-0000-000000000001" transition-magic="-1:193;1:1:0:00000000-0000-0000-0000-000000000001" call-id="-1" rc-code="193" op-status="-1" interval="0" last-rc-change="1797715002" exec-time="0" queue-time="0"/>
        </lrm_resource>
        <lrm_resource id="db" class="ocf" provider="heartbeat" type="pgsql">
          <lrm_rsc_op id="db_last_0" operation_key="db_start_0" operation="start" crm_feature_set="3.16.1" transition-key="1:1:0:00000000-0000-0000-0000-000000000001" transition-magic="0:0;1:1:0:00000000-0000-0000-0000-000000000001" call-id="40" rc-code="0" op-status="0" interval="0" last-rc-change="1797710000" exec-time="4000" queue-time="0"/>
        </lrm_resource>
      </lrm_resources></lrm>
    </node_state>
    <node_state id="3" uname="gamma" in_ccm="false" crmd="offline" join="down" expected="member"
        lost="1797714990" recovered="1797715002"/>
  </status>
</cib>
