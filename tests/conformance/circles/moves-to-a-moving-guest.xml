<!-- a service moves live to a guest node that moves live -->
<cib crm_feature_set="3.16.1" validate-with="none" epoch="49" num_updates="17" admin_epoch="0" have-quorum="1" dc-uuid="3" execution-date="1700002274">
  <configuration>
    <crm_config>
      </crm_config>
    <nodes>
      <node id="1" uname="node1">
        </node>
      <node id="2" uname="node2">
        </node>
      <node id="3" uname="node3">
        </node>
    </nodes>
    <resources>
      <primitive id="far" class="ocf" provider="pacemaker" type="remote">
        </primitive>
      <primitive id="single1" class="ocf" provider="pacemaker" type="Dummy">
        </primitive>
      <primitive id="single2" class="ocf" provider="pacemaker" type="Dummy">
        <meta_attributes id="single2-meta">
          <nvpair id="single2-meta-allow-migrate" name="allow-migrate" value="true" />
        </meta_attributes>
      </primitive>
      <primitive id="vm" class="ocf" provider="pacemaker" type="VirtualDomain">
        <meta_attributes id="vm-meta">
          <nvpair id="vm-remote-node" name="remote-node" value="guest" />
          <nvpair id="vm-allow-migrate" name="allow-migrate" value="true" />
        </meta_attributes>
      </primitive>
    </resources>
    <constraints>
      </constraints>
  </configuration>
  <status>
    <node_state id="3" uname="node3" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="3">
        <lrm_resources>
          </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="1" uname="node1" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="1">
        <lrm_resources>
          <lrm_resource id="vm" type="VirtualDomain" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="vm_monitor_10000" operation_key="vm_monitor_10000" operation="monitor" crm_feature_set="3.16.1" transition-key="20:66:0:00000010-0000-8000-8000-000000000002" transition-magic="0:0;20:66:0:00000010-0000-8000-8000-000000000002" call-id="44" rc-code="0" op-status="0" interval="10000" last-rc-change="1700000413" op-digest="4811cef7f7f94e3a35a70be7916cb2fd" />
          </lrm_resource>
          <lrm_resource id="guest" type="remote" class="ocf" provider="pacemaker" container="vm">
            <lrm_rsc_op id="guest_monitor_30000" operation_key="guest_monitor_30000" operation="monitor" crm_feature_set="3.16.1" transition-key="22:67:0:00000010-0000-8000-8000-000000000002" transition-magic="0:0;22:67:0:00000010-0000-8000-8000-000000000002" call-id="6" rc-code="0" op-status="0" interval="30000" last-rc-change="1700000422" op-digest="02a5bcf940fc8d3239701acb11438d6a" />
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="2" uname="node2" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="2">
        <lrm_resources>
          <lrm_resource id="Fencing" type="fence_switch" class="stonith">
            <lrm_rsc_op id="Fencing_last_0" operation_key="Fencing_monitor_0" operation="monitor" crm_feature_set="3.16.1" transition-key="12:51:7:00000001-0000-8000-8000-000000000000" transition-magic="0:7;12:51:7:00000001-0000-8000-8000-000000000000" call-id="22" rc-code="7" op-status="0" interval="0" last-rc-change="1700000345" op-digest="f251ce32329c07a342977245f12084b4" />
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state remote_node="true" id="far" uname="far" in_ccm="true" node_fenced="0">
      <lrm id="far">
        <lrm_resources>
          <lrm_resource id="single2" type="Dummy" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="single2_monitor_10000" operation_key="single2_monitor_10000" operation="monitor" crm_feature_set="3.16.1" transition-key="18:66:0:00000010-0000-8000-8000-000000000002" transition-magic="0:0;18:66:0:00000010-0000-8000-8000-000000000002" call-id="30" rc-code="0" op-status="0" interval="10000" last-rc-change="1700000417" op-digest="4811cef7f7f94e3a35a70be7916cb2fd" />
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state remote_node="true" id="guest" uname="guest" in_ccm="true" node_fenced="0">
      <lrm id="guest">
        <lrm_resources>
          </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
