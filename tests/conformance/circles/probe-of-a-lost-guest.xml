<!-- the connection to a guest node is lost while that is probed -->
<cib crm_feature_set="3.16.1" validate-with="none" epoch="25" num_updates="0" admin_epoch="0" have-quorum="1" dc-uuid="1" execution-date="1700000203">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="opt-stonith-enabled" name="stonith-enabled" value="false" />
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="node1" />
      <node id="2" uname="node2">
        </node>
      <node id="3" uname="node3" />
    </nodes>
    <resources>
      <primitive id="single2" class="ocf" provider="pacemaker" type="Dummy">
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
    <node_state id="1" uname="node1" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="1">
        <lrm_resources>
          <lrm_resource id="single2" type="Dummy" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="single2_monitor_10000" operation_key="single2_monitor_10000" operation="monitor" crm_feature_set="3.16.1" transition-key="11:6:0:00000001-0000-8000-8000-000000000000" transition-magic="0:0;11:6:0:00000001-0000-8000-8000-000000000000" call-id="50" rc-code="0" op-status="0" interval="10000" last-rc-change="1700000098" op-digest="4811cef7f7f94e3a35a70be7916cb2fd" />
          </lrm_resource>
          <lrm_resource id="vm" type="VirtualDomain" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="vm_monitor_10000" operation_key="vm_monitor_10000" operation="monitor" crm_feature_set="3.16.1" transition-key="30:14:0:00000001-0000-8000-8000-000000000000" transition-magic="0:0;30:14:0:00000001-0000-8000-8000-000000000000" call-id="70" rc-code="0" op-status="0" interval="10000" last-rc-change="1700000113" op-digest="4811cef7f7f94e3a35a70be7916cb2fd" />
          </lrm_resource>
          <lrm_resource id="guest" type="remote" class="ocf" provider="pacemaker" container="vm">
            <lrm_rsc_op id="guest_last_failure_0" operation_key="guest_monitor_30000" operation="monitor" crm_feature_set="3.16.1" transition-key="41:15:0:00000001-0000-8000-8000-000000000000" transition-magic="4:1;41:15:0:00000001-0000-8000-8000-000000000000" call-id="12" rc-code="1" op-status="4" interval="30000" last-rc-change="1700000124" op-digest="02a5bcf940fc8d3239701acb11438d6a" />
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="2" uname="node2" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="2">
        <lrm_resources>
          <lrm_resource id="single2" type="Dummy" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="single2_migrate_to_0" operation_key="single2_migrate_to_0" operation="migrate_to" crm_feature_set="3.16.1" transition-key="17:3:0:00000001-0000-8000-8000-000000000000" transition-magic="0:0;17:3:0:00000001-0000-8000-8000-000000000000" call-id="40" rc-code="0" op-status="0" interval="0" last-rc-change="1700000085" migrate_source="node2" migrate_target="guest" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" />
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="3" uname="node3" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="3">
        <lrm_resources>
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
