<!-- a service leaves a remote node whose connection moves, for a guest that is yet to start -->
<cib crm_feature_set="3.16.1" validate-with="none" epoch="19" num_updates="0" admin_epoch="0" have-quorum="1" dc-uuid="2" execution-date="1700001751">
  <configuration>
    <crm_config />
    <nodes>
      <node id="3" uname="node3" />
      <node id="2" uname="node2">
        <instance_attributes id="nodes-2">
          <nvpair id="nodes-2-standby" name="standby" value="on" />
        </instance_attributes>
      </node>
    </nodes>
    <resources>
      <primitive id="Fencing" class="stonith" type="fence_switch" />
      <primitive id="far" class="ocf" provider="pacemaker" type="remote" />
      <primitive id="single1" class="ocf" provider="pacemaker" type="Dummy" />
      <primitive id="single3" class="ocf" provider="pacemaker" type="Dummy">
        <meta_attributes id="single3-meta">
          <nvpair id="single3-meta-allow-migrate" name="allow-migrate" value="true" />
        </meta_attributes>
      </primitive>
      <primitive id="vm" class="ocf" provider="pacemaker" type="VirtualDomain">
        <meta_attributes id="vm-meta">
          <nvpair id="vm-remote-node" name="remote-node" value="guest" />
        </meta_attributes>
      </primitive>
    </resources>
    <constraints />
  </configuration>
  <status>
    <node_state id="2" uname="node2" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="2">
        <lrm_resources>
          <lrm_resource id="far" type="remote" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="far_last_0" operation_key="far_start_0" operation="start" crm_feature_set="3.16.1" transition-key="12:27:0:00000003-0000-8000-8000-000000000002" transition-magic="0:0;12:27:0:00000003-0000-8000-8000-000000000002" on_node="node2" call-id="3" rc-code="0" op-status="0" interval="0" last-rc-change="1700000116" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" />
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="3" uname="node3" in_ccm="true" crmd="online" join="member" expected="member" />
    <node_state remote_node="true" id="far" uname="far" in_ccm="true" node_fenced="0">
      <lrm id="far">
        <lrm_resources>
          <lrm_resource id="single3" type="Dummy" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="single3_last_failure_0" operation_key="single3_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="10:28:7:00000003-0000-8000-8000-000000000002" transition-magic="0:0;10:28:7:00000003-0000-8000-8000-000000000002" on_node="node2" call-id="49" rc-code="0" op-status="0" interval="0" last-rc-change="1700000117" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" />
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
