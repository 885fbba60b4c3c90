<!-- a service moves to a remote node whose connection moves -->
<cib crm_feature_set="3.16.1" validate-with="none" epoch="16" num_updates="2" admin_epoch="0" have-quorum="1" dc-uuid="3" execution-date="1700000075">
  <configuration>
    <crm_config>
      </crm_config>
    <nodes>
      <node id="1" uname="node1">
        <instance_attributes id="nodes-1">
          <nvpair id="nodes-1-standby" name="standby" value="on" />
        </instance_attributes>
      </node>
      <node id="2" uname="node2" />
      <node id="3" uname="node3" />
    </nodes>
    <resources>
      <primitive id="far" class="ocf" provider="pacemaker" type="remote">
        </primitive>
      <primitive id="single2" class="ocf" provider="pacemaker" type="Dummy">
        </primitive>
    </resources>
    <constraints>
      </constraints>
  </configuration>
  <status>
    <node_state id="2" uname="node2" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="2">
        <lrm_resources>
          </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="3" uname="node3" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="3">
        <lrm_resources>
          <lrm_resource id="single2" type="Dummy" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="single2_migrate_to_0" operation_key="single2_migrate_to_0" operation="migrate_to" crm_feature_set="3.16.1" transition-key="25:3:0:00000001-0000-8000-8000-000000000002" transition-magic="0:0;25:3:0:00000001-0000-8000-8000-000000000002" call-id="70" rc-code="0" op-status="0" interval="0" last-rc-change="1700000075" migrate_source="node3" migrate_target="far" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" />
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="1" uname="node1" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="1">
        <lrm_resources>
          <lrm_resource id="far" type="remote" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="far_monitor_10000" operation_key="far_monitor_10000" operation="monitor" crm_feature_set="3.16.1" transition-key="23:1:0:00000001-0000-8000-8000-000000000002" transition-magic="0:0;23:1:0:00000001-0000-8000-8000-000000000002" call-id="3" rc-code="0" op-status="0" interval="10000" last-rc-change="1700000007" op-digest="4811cef7f7f94e3a35a70be7916cb2fd" />
          </lrm_resource>
          <lrm_resource id="Fencing" type="fence_switch" class="stonith">
            <lrm_rsc_op id="Fencing_last_0" operation_key="Fencing_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="8:0:7:00000001-0000-8000-8000-000000000002" transition-magic="0:7;8:0:7:00000001-0000-8000-8000-000000000002" call-id="15" rc-code="7" op-status="0" interval="0" last-rc-change="1700000006" op-digest="f251ce32329c07a342977245f12084b4" />
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state remote_node="true" id="far" uname="far" in_ccm="true" node_fenced="0">
      <lrm id="far">
        <lrm_resources>
          <lrm_resource id="single2" type="Dummy" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="single2_migrate_from_0" operation_key="single2_migrate_from_0" operation="migrate_from" crm_feature_set="3.16.1" transition-key="26:3:0:00000001-0000-8000-8000-000000000002" transition-magic="0:0;26:3:0:00000001-0000-8000-8000-000000000002" call-id="43" rc-code="0" op-status="0" interval="0" last-rc-change="1700000075" migrate_source="node3" migrate_target="far" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" />
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
