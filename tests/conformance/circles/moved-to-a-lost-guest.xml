<!-- a service once moved to a guest node whose host is lost -->
<cib crm_feature_set="3.16.1" validate-with="none" epoch="21" num_updates="12" admin_epoch="0" have-quorum="1" dc-uuid="3" execution-date="1700000370">
  <configuration>
    <crm_config>
      </crm_config>
    <nodes>
      <node id="1" uname="node1" />
      <node id="2" uname="node2" />
      <node id="3" uname="node3">
        </node>
    </nodes>
    <resources>
      <primitive id="vm" class="ocf" provider="pacemaker" type="VirtualDomain">
        </primitive>
    </resources>
    <constraints>
      </constraints>
  </configuration>
  <status>
    <node_state id="2" uname="node2" in_ccm="false" crmd="offline" join="down" expected="member">
      <lrm id="2">
        <lrm_resources>
          <lrm_resource id="guest" type="remote" class="ocf" provider="pacemaker" container="vm">
            <lrm_rsc_op id="guest_last_0" operation_key="guest_start_0" operation="start" crm_feature_set="3.16.1" transition-key="36:13:0:00000001-0000-8000-8000-000000000002" transition-magic="-1:193;36:13:0:00000001-0000-8000-8000-000000000002" call-id="-1" rc-code="193" op-status="-1" interval="0" last-rc-change="1699997950" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" />
          </lrm_resource>
          <lrm_resource id="vm" type="VirtualDomain" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="vm_monitor_10000" operation_key="vm_monitor_10000" operation="monitor" crm_feature_set="3.16.1" transition-key="34:13:0:00000001-0000-8000-8000-000000000002" transition-magic="0:0;34:13:0:00000001-0000-8000-8000-000000000002" call-id="57" rc-code="0" op-status="0" interval="10000" last-rc-change="1699997950" op-digest="4811cef7f7f94e3a35a70be7916cb2fd" />
          </lrm_resource>
          <lrm_resource id="single1" type="Dummy" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="single1_monitor_10000" operation_key="single1_monitor_10000" operation="monitor" crm_feature_set="3.16.1" transition-key="8:9:0:00000001-0000-8000-8000-000000000002" transition-magic="0:0;8:9:0:00000001-0000-8000-8000-000000000002" call-id="49" rc-code="0" op-status="0" interval="10000" last-rc-change="1699999784" op-digest="4811cef7f7f94e3a35a70be7916cb2fd" />
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="3" uname="node3" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="3">
        <lrm_resources>
          <lrm_resource id="Fencing" type="fence_switch" class="stonith">
            <lrm_rsc_op id="Fencing_last_0" operation_key="Fencing_stop_0" operation="stop" crm_feature_set="3.16.1" transition-key="9:7:0:00000001-0000-8000-8000-000000000002" transition-magic="0:0;9:7:0:00000001-0000-8000-8000-000000000002" call-id="61" rc-code="0" op-status="0" interval="0" last-rc-change="1699999783" op-digest="f551693977f94a4fa8883fb70e439592" />
          </lrm_resource>
          <lrm_resource id="single1" type="Dummy" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="single1_migrate_to_0" operation_key="single1_migrate_to_0" operation="migrate_to" crm_feature_set="3.16.1" transition-key="15:7:0:00000001-0000-8000-8000-000000000002" transition-magic="0:0;15:7:0:00000001-0000-8000-8000-000000000002" call-id="70" rc-code="0" op-status="0" interval="0" last-rc-change="1699999783" migrate_source="node3" migrate_target="guest" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" />
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="1" uname="node1" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="1">
        <lrm_resources />
      </lrm>
    </node_state>
    <node_state remote_node="true" id="guest" uname="guest" in_ccm="false" node_fenced="0" />
  </status>
</cib>
