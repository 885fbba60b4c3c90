<!-- a guest node fails whose machine runs on a remote node that is to be connected anew -->
<cib crm_feature_set="3.16.1" validate-with="none" epoch="29" num_updates="45" admin_epoch="0" have-quorum="1" dc-uuid="1" execution-date="1699999143">
  <configuration>
    <crm_config>
      </crm_config>
    <nodes>
      <node id="2" uname="node2">
        </node>
      <node id="1" uname="node1">
        </node>
      <node id="3" uname="node3">
        </node>
    </nodes>
    <resources>
      <primitive id="far" class="ocf" provider="pacemaker" type="remote">
        </primitive>
      <primitive id="vm" class="ocf" provider="pacemaker" type="VirtualDomain">
        <meta_attributes id="vm-meta">
          <nvpair id="vm-remote-node" name="remote-node" value="guest" />
        </meta_attributes>
      </primitive>
    </resources>
    <constraints>
      </constraints>
  </configuration>
  <status>
    <node_state id="2" uname="node2" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="2">
        <lrm_resources />
      </lrm>
    </node_state>
    <node_state id="3" uname="node3" in_ccm="false" crmd="offline" join="down" expected="member">
      <lrm id="3">
        <lrm_resources>
          <lrm_resource id="far" type="remote" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="far_last_0" operation_key="far_start_0" operation="start" crm_feature_set="3.16.1" transition-key="12:25:0:00000002-0000-8000-8000-000000000002" transition-magic="-1:193;12:25:0:00000002-0000-8000-8000-000000000002" call-id="-1" rc-code="193" op-status="-1" interval="0" last-rc-change="1700000787" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" />
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="1" uname="node1" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="1">
        <lrm_resources>
          <lrm_resource id="Fencing" type="fence_switch" class="stonith">
            <lrm_rsc_op id="Fencing_last_0" operation_key="Fencing_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="11:20:7:00000002-0000-8000-8000-000000000002" transition-magic="0:7;11:20:7:00000002-0000-8000-8000-000000000002" call-id="11" rc-code="7" op-status="0" interval="0" last-rc-change="1700000692" op-digest="f251ce32329c07a342977245f12084b4" />
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state remote_node="true" id="far" uname="far" in_ccm="true" node_fenced="0">
      <lrm id="far">
        <lrm_resources>
          <lrm_resource id="vm" type="VirtualDomain" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="vm_last_failure_0" operation_key="vm_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="8:22:7:00000002-0000-8000-8000-000000000002" transition-magic="2:1;8:22:7:00000002-0000-8000-8000-000000000002" call-id="-1" rc-code="1" op-status="2" interval="0" last-rc-change="1700000781" />
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state remote_node="true" id="guest" uname="guest" in_ccm="false" node_fenced="0" />
  </status>
</cib>
