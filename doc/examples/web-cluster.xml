<!-- A web server behind a virtual address, kept on one of the nodes that can reach 10.77.0.254.
     Load it with:  cibadmin -M -c -o configuration -x web-cluster.xml -->
<configuration>
  <crm_config>
    <cluster_property_set id="cib-bootstrap-options">
      <nvpair id="cib-bootstrap-options-stonith-enabled" name="stonith-enabled" value="false"/>
    </cluster_property_set>
  </crm_config>
  <resources>
    <primitive id="vip" class="ocf" provider="heartbeat" type="IPaddr2">
      <instance_attributes id="vip-params">
        <nvpair id="vip-ip" name="ip" value="10.77.0.100"/>
        <nvpair id="vip-cidr" name="cidr_netmask" value="24"/>
        <nvpair id="vip-nic" name="nic" value="eth0"/>
      </instance_attributes>
      <operations>
        <op id="vip-monitor" name="monitor" interval="5s" timeout="20s"/>
      </operations>
    </primitive>
    <primitive id="web" class="ocf" provider="heartbeat" type="apache">
      <instance_attributes id="web-params">
        <nvpair id="web-configfile" name="configfile" value="/etc/apache2/apache2.conf"/>
        <nvpair id="web-statusurl" name="statusurl" value="http://localhost/server-status"/>
      </instance_attributes>
      <operations>
        <op id="web-monitor" name="monitor" interval="5s" timeout="20s"/>
        <op id="web-start" name="start" interval="0s" timeout="40s"/>
        <op id="web-stop" name="stop" interval="0s" timeout="60s"/>
      </operations>
    </primitive>
    <clone id="ping-clone">
      <primitive id="ping" class="ocf" provider="pacemaker" type="ping">
        <instance_attributes id="ping-params">
          <nvpair id="ping-hosts" name="host_list" value="10.77.0.254"/>
          <nvpair id="ping-multiplier" name="multiplier" value="1000"/>
          <nvpair id="ping-dampen" name="dampen" value="2s"/>
          <nvpair id="ping-attempts" name="attempts" value="2"/>
          <nvpair id="ping-timeout" name="timeout" value="2"/>
        </instance_attributes>
        <operations>
          <op id="ping-monitor" name="monitor" interval="5s" timeout="20s"/>
          <op id="ping-start" name="start" interval="0s" timeout="60s"/>
        </operations>
      </primitive>
    </clone>
  </resources>
  <constraints>
    <rsc_location id="vip-prefers-node1" rsc="vip" node="node1" score="100"/>
    <rsc_location id="vip-connected" rsc="vip">
      <rule id="vip-connected-rule" score="-INFINITY" boolean-op="or">
        <expression id="vip-connected-defined" attribute="pingd" operation="not_defined"/>
        <expression id="vip-connected-zero" attribute="pingd" operation="lte" value="0" type="number"/>
      </rule>
    </rsc_location>
    <rsc_colocation id="web-with-vip" rsc="web" with-rsc="vip" score="INFINITY"/>
    <rsc_order id="vip-then-web" first="vip" then="web"/>
  </constraints>
</configuration>
