<!-- a remote node is probed while a service leaves it and its connection moves -->
<cib crm_feature_set="3.16.1" validate-with="none" epoch="25" num_updates="7" admin_epoch="0" have-quorum="1" dc-uuid="3" execution-date="1700000203">
  <configuration>
    <crm_config>
      </crm_config>
    <nodes>
      <node id="2" uname="node2">
        <instance_attributes id="nodes-2">
          <nvpair id="nodes-2-standby" name="standby" value="on" />
        </instance_attributes>
      </node>
      <node id="1" uname="node1">
        </node>
      <node id="3" uname="node3" />
      <node id="4" uname="node4" />
    </nodes>
    <resources>
      <primitive id="far" class="ocf" provider="pacemaker" type="remote">
        </primitive>
      <group id="web">
        <primitive id="server" class="ocf" provider="pacemaker" type="Dummy">
          </primitive>
      </group>
    </resources>
    <constraints>
      <rsc_location id="web-far" rsc="web" node="far" score="-INFINITY" />
      <rsc_order id="single1-then-web" first="single1" then="web" />
    </constraints>
  </configuration>
  <status>
    <node_state id="4" uname="node4" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="4">
        <lrm_resources>
          </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="1" uname="node1" in_ccm="false" crmd="offline" join="member" expected="member">
      <lrm id="1">
        <lrm_resources>
          </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="2" uname="node2" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="2">
        <lrm_resources>
          <lrm_resource id="far" type="remote" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="far_monitor_10000" operation_key="far_monitor_10000" operation="monitor" crm_feature_set="3.16.1" transition-key="57:71:0:00000013-0000-8000-8000-000000000002" transition-magic="0:0;57:71:0:00000013-0000-8000-8000-000000000002" call-id="3" rc-code="0" op-status="0" interval="10000" last-rc-change="1700000173" op-digest="4811cef7f7f94e3a35a70be7916cb2fd" />
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="3" uname="node3" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="3">
        <lrm_resources>
          <lrm_resource id="Fencing" type="fence_switch" class="stonith">
            <lrm_rsc_op id="Fencing_last_0" operation_key="Fencing_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="21:61:7:00000011-0000-8000-8000-000000000001" transition-magic="0:7;21:61:7:00000011-0000-8000-8000-000000000001" call-id="232" rc-code="7" op-status="0" interval="0" last-rc-change="1700000172" op-digest="46b3980d8503f7f154227f6d7d894599" />
          </lrm_resource>
          <lrm_resource id="server" type="Dummy" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="server_last_0" operation_key="server_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="27:71:7:00000013-0000-8000-8000-000000000002" transition-magic="0:0;27:71:7:00000013-0000-8000-8000-000000000002" call-id="246" rc-code="0" op-status="0" interval="0" last-rc-change="1700000173" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" />
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state remote_node="true" id="far" uname="far" in_ccm="true" node_fenced="0">
      <lrm id="far">
        <lrm_resources>
          <lrm_resource id="single1" type="Dummy" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="single1_last_0" operation_key="single1_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="2:71:7:00000013-0000-8000-8000-000000000002" transition-magic="0:0;2:71:7:00000013-0000-8000-8000-000000000002" call-id="137" rc-code="0" op-status="0" interval="0" last-rc-change="1700000173" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" />
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state remote_node="true" id="box-0" uname="box-0" in_ccm="true" node_fenced="0">
      <lrm id="box-0">
        <lrm_resources>
          </lrm_resources>
      </lrm>
    </node_state>
    <node_state remote_node="true" id="box-1" uname="box-1" in_ccm="true" node_fenced="0">
      <lrm id="box-1">
        <lrm_resources>
          </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
