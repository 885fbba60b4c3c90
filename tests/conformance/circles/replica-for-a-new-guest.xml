<!-- a lost replica is to start on a guest node that is yet to start -->
<cib crm_feature_set="3.16.1" validate-with="none" epoch="16" num_updates="7" admin_epoch="0" have-quorum="1" dc-uuid="1" execution-date="1700000088">
  <configuration>
    <crm_config>
      </crm_config>
    <nodes>
      <node id="1" uname="node1" />
      <node id="2" uname="node2" />
    </nodes>
    <resources>
      <primitive id="vm" class="ocf" provider="pacemaker" type="VirtualDomain">
        <meta_attributes id="vm-meta">
          <nvpair id="vm-remote-node" name="remote-node" value="guest" />
        </meta_attributes>
      </primitive>
      <bundle id="box">
        <docker image="box:latest" replicas="2" />
        <network ip-range-start="192.0.2.10" />
        <primitive id="worker" class="ocf" provider="pacemaker" type="Dummy">
          </primitive>
      </bundle>
    </resources>
    <constraints>
      </constraints>
  </configuration>
  <status>
    <node_state id="2" uname="node2" in_ccm="false" crmd="offline" join="down" expected="member">
      <lrm id="2">
        <lrm_resources>
          <lrm_resource id="box-docker-0" type="docker" class="ocf" provider="heartbeat">
            <lrm_rsc_op id="box-docker-0_monitor_60000" operation_key="box-docker-0_monitor_60000" operation="monitor" crm_feature_set="3.16.1" transition-key="44:1:0:00000001-0000-8000-8000-000000000001" transition-magic="0:0;44:1:0:00000001-0000-8000-8000-000000000001" call-id="71" rc-code="0" op-status="0" interval="60000" last-rc-change="1700000006" op-digest="7aaeafc2dff658d095b6ba2ffd562364" />
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="1" uname="node1" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="1">
        <lrm_resources>
          <lrm_resource id="Fencing" type="fence_switch" class="stonith">
            <lrm_rsc_op id="Fencing_monitor_60000" operation_key="Fencing_monitor_60000" operation="monitor" crm_feature_set="3.16.1" transition-key="17:1:0:00000001-0000-8000-8000-000000000001" transition-magic="0:0;17:1:0:00000001-0000-8000-8000-000000000001" call-id="55" rc-code="0" op-status="0" interval="60000" last-rc-change="1700000006" op-digest="7910ad035255d1a112448d3c42e1d05d" />
          </lrm_resource>
          <lrm_resource id="box-docker-1" type="docker" class="ocf" provider="heartbeat">
            <lrm_rsc_op id="box-docker-1_monitor_60000" operation_key="box-docker-1_monitor_60000" operation="monitor" crm_feature_set="3.16.1" transition-key="57:2:0:00000001-0000-8000-8000-000000000001" transition-magic="0:0;57:2:0:00000001-0000-8000-8000-000000000001" call-id="81" rc-code="0" op-status="0" interval="60000" last-rc-change="1700000013" op-digest="7a12e6d73d18a1087387091aeac8fdf1" />
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state remote_node="true" id="far" uname="far" in_ccm="true" node_fenced="0">
      <lrm id="far">
        <lrm_resources>
          </lrm_resources>
      </lrm>
    </node_state>
    <node_state remote_node="true" id="box-0" uname="box-0" in_ccm="true" node_fenced="0">
      <lrm id="box-0">
        <lrm_resources>
          <lrm_resource id="worker" type="Dummy" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="worker_monitor_10000" operation_key="worker_monitor_10000" operation="monitor" crm_feature_set="3.16.1" transition-key="59:3:0:00000001-0000-8000-8000-000000000001" transition-magic="0:0;59:3:0:00000001-0000-8000-8000-000000000001" call-id="11" rc-code="0" op-status="0" interval="10000" last-rc-change="1700000021" op-digest="4811cef7f7f94e3a35a70be7916cb2fd" />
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
    <node_state remote_node="true" id="box-1" uname="box-1" in_ccm="true" node_fenced="0">
      <lrm id="box-1">
        <lrm_resources>
          </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
