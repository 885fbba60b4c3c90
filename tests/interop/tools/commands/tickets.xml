<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="1" num_updates="0" admin_epoch="0">
  <configuration>
    <crm_config>
      <cluster_property_set id="options">
        <nvpair id="options-fencing" name="stonith-enabled" value="false"/>
      </cluster_property_set>
    </crm_config>
    <nodes/>
    <resources>
      <primitive id="page" class="ocf" provider="pacemaker" type="Dummy"/>
      <primitive id="index" class="ocf" provider="pacemaker" type="Dummy"/>
    </resources>
    <constraints>
      <rsc_ticket id="page-north" rsc="page" ticket="north"/>
      <rsc_ticket id="index-north" rsc="index" ticket="north" loss-policy="stop"/>
      <rsc_ticket id="both-south" ticket="south">
        <resource_set id="both"><resource_ref id="page"/><resource_ref id="index"/></resource_set>
      </rsc_ticket>
    </constraints>
  </configuration>
  <status>
    <tickets>
      <ticket_state id="north" granted="true" last-granted="1700000000" owner="2" expires="1700000600" term="7" booth-cfg-name="booth"/>
      <ticket_state id="west" granted="false" standby="true"/>
    </tickets>
  </status>
</cib>
