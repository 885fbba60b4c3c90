<?xml version="1.0" encoding="UTF-8"?>
<!-- The configuration's syntax of schema 3.0 instead of 2.10: options and parameters have one name each, defaults
     stand in sections of their own, operations require nothing.
     For libraries that look for it beside the schemas; our own programs have the same rules in cib/schema/schema_to_3_0.c. -->
<xsl:stylesheet version="1.0" xmlns:xsl="http://www.w3.org/1999/XSL/Transform">
  <xsl:output method="xml" encoding="UTF-8" indent="yes"/>
  <xsl:strip-space elements="*"/>

  <!-- lists of names: a blank on both sides of each -->
  <xsl:variable name="with-dashes" select="' cluster_recheck_interval dc_deadtime election_timeout
      no_quorum_policy remove_after_stop shutdown_escalation startup_fencing stonith_action stonith_enabled
      stop_orphan_actions stop_orphan_resources symmetric_cluster '"/>
  <xsl:variable name="unknown-now" select="' default-migration-threshold default_migration_threshold
      expected-quorum-votes notification-agent notification-recipient '"/>
  <xsl:variable name="were-defaults" select="' default-resource-stickiness is-managed-default
      default-resource-failure-stickiness default-action-timeout '"/>
  <xsl:variable name="op-settings" select="' interval-origin start-delay enabled on-fail record-pending role
      timeout '"/>
  <xsl:variable name="old-commands" select="' pcmk_list_cmd pcmk_monitor_cmd pcmk_off_cmd pcmk_on_cmd
      pcmk_reboot_cmd pcmk_status_cmd '"/>

  <xsl:variable name="sets" select="/cib/configuration/crm_config/cluster_property_set"/>
  <xsl:variable name="gone" select="$sets/nvpair[contains($unknown-now, concat(' ', @name, ' '))
      or contains($were-defaults, concat(' ', translate(@name, '_', '-'), ' '))
      or @name = 'cluster-infrastructure' and (@value = 'heartbeat' or @value = 'cman' or @value = 'openais'
         or @value = 'classic openais' or @value = 'classic openais (with plugin)')]"/>

  <!-- defaults among the options move, unless they are defined in their section already -->
  <xsl:variable name="present" select="/cib/configuration/rsc_defaults/meta_attributes/nvpair"/>
  <xsl:variable name="plain" select="$sets[not(rule)]/nvpair"/>
  <xsl:variable name="to-rsc-defaults" select="
      $plain[translate(@name, '_', '-') = 'default-resource-stickiness'][not($present/@name = 'resource-stickiness')]
      | $plain[translate(@name, '_', '-') = 'is-managed-default'][not($present/@name = 'is-managed')]
      | $plain[translate(@name, '_', '-') = 'default-resource-failure-stickiness'][@value = '-INFINITY']
              [not($present/@name = 'migration-threshold')]"/>
  <xsl:variable name="to-op-defaults" select="$plain[translate(@name, '_', '-') = 'default-action-timeout']
      [not(/cib/configuration/op_defaults/meta_attributes/nvpair/@name = 'timeout')]"/>

  <!-- No reference may dangle. One to a pair that may be dropped goes too, and a set that is referred to stays. -->
  <xsl:key name="references" match="configuration//@id-ref | acl_permission/@reference" use="."/>
  <xsl:variable name="may-go" select="$gone | /cib/configuration/resources//nvpair[@name = 'requires' and ancestor::op
      or @name = 'pcmk_arg_map' or translate(@name, '_', '-') = 'resource-failure-stickiness']"/>

  <xsl:template match="nvpair[@id-ref] | acl_permission[@reference]">
    <xsl:if test="not((@id-ref | @reference) = $may-go/@id)">
      <xsl:copy><xsl:apply-templates select="@*"/></xsl:copy>
    </xsl:if>
  </xsl:template>

  <xsl:template match="@*|node()">
    <xsl:copy><xsl:apply-templates select="@*|node()"/></xsl:copy>
  </xsl:template>

  <xsl:template match="/cib/@validate-with">
    <xsl:attribute name="validate-with">pacemaker-3.0</xsl:attribute>
  </xsl:template>

  <!-- ==== options ==== -->

  <xsl:template match="cluster_property_set[nvpair]">
    <xsl:variable name="kept" select="nvpair[count(. | $gone) != count($gone)]"/>
    <xsl:if test="$kept or key('references', descendant-or-self::*/@id)">
      <xsl:copy><xsl:apply-templates select="@*|rule|$kept"/></xsl:copy>
    </xsl:if>
  </xsl:template>

  <xsl:template match="cluster_property_set/nvpair/@name">
    <xsl:attribute name="name">
      <xsl:choose>
        <xsl:when test=". = 'transition_idle_timeout'">cluster-delay</xsl:when>
        <xsl:when test="contains($with-dashes, concat(' ', ., ' '))">
          <xsl:value-of select="translate(., '_', '-')"/>
        </xsl:when>
        <xsl:otherwise><xsl:value-of select="."/></xsl:otherwise>
      </xsl:choose>
    </xsl:attribute>
  </xsl:template>

  <xsl:template match="nvpair" mode="default">
    <xsl:variable name="name" select="translate(@name, '_', '-')"/>
    <xsl:choose>
      <xsl:when test="$name = 'default-resource-failure-stickiness'">
        <nvpair id="{@id}" name="migration-threshold" value="1"/>
      </xsl:when>
      <xsl:when test="$name = 'default-resource-stickiness'">
        <nvpair id="{@id}" name="resource-stickiness" value="{@value}"/>
      </xsl:when>
      <xsl:when test="$name = 'is-managed-default'"><nvpair id="{@id}" name="is-managed" value="{@value}"/></xsl:when>
      <xsl:otherwise><nvpair id="{@id}" name="timeout" value="{@value}"/></xsl:otherwise>
    </xsl:choose>
  </xsl:template>

  <xsl:template match="rsc_defaults/meta_attributes[1][not(@id-ref or rule)]">
    <xsl:copy>
      <xsl:apply-templates select="@*|node()"/><xsl:apply-templates select="$to-rsc-defaults" mode="default"/>
    </xsl:copy>
  </xsl:template>

  <xsl:template match="op_defaults/meta_attributes[1][not(@id-ref or rule)]">
    <xsl:copy>
      <xsl:apply-templates select="@*|node()"/><xsl:apply-templates select="$to-op-defaults" mode="default"/>
    </xsl:copy>
  </xsl:template>

  <xsl:template match="configuration">
    <xsl:copy>
      <xsl:apply-templates select="@*|node()"/>
      <xsl:if test="not(op_defaults) and $to-op-defaults">
        <op_defaults>
          <meta_attributes id="_2TO3_-op-defaults">
            <xsl:apply-templates select="$to-op-defaults" mode="default"/>
          </meta_attributes>
        </op_defaults>
      </xsl:if>
      <xsl:if test="not(rsc_defaults) and $to-rsc-defaults">
        <rsc_defaults>
          <meta_attributes id="_2TO3_-rsc-defaults">
            <xsl:apply-templates select="$to-rsc-defaults" mode="default"/>
          </meta_attributes>
        </rsc_defaults>
      </xsl:if>
    </xsl:copy>
  </xsl:template>

  <!-- ==== nodes, constraints ==== -->

  <xsl:template match="node/@type[. = 'normal']"><xsl:attribute name="type">member</xsl:attribute></xsl:template>
  <xsl:template match="rsc_colocation/@score-attribute|rsc_colocation/@score-attribute-mangle"/>

  <!-- ==== resources ==== -->

  <xsl:template match="primitive|template">
    <xsl:variable name="ops" select="operations/op[@name = 'start' or @name = 'promote']"/>
    <xsl:variable name="required" select="($ops/@requires | $ops/meta_attributes/nvpair[@name = 'requires']/@value
                                           | $ops/instance_attributes/nvpair[@name = 'requires']/@value)[1]"/>
    <xsl:copy>
      <xsl:apply-templates select="@*|node()"/>
      <xsl:if test="$required and not(meta_attributes/nvpair[@name = 'requires'])">
        <xsl:choose>
          <xsl:when test="name($required) = 'requires'">
            <meta_attributes id="_2TO3_{@id}-meta">
              <nvpair id="_2TO3_{$required/../@id}-meta-requires" name="requires" value="{$required}"/>
            </meta_attributes>
          </xsl:when>
          <xsl:otherwise>
            <meta_attributes id="_2TO3_{$required/../../@id}">
              <nvpair id="{$required/../@id}" name="requires" value="{$required}"/>
            </meta_attributes>
          </xsl:otherwise>
        </xsl:choose>
      </xsl:if>
    </xsl:copy>
  </xsl:template>

  <xsl:template match="primitive/meta_attributes[nvpair]|template/meta_attributes[nvpair]">
    <xsl:variable name="kept" select="nvpair[translate(@name, '_', '-') != 'resource-failure-stickiness'
                                             or @value = '-INFINITY']"/>
    <xsl:if test="$kept or key('references', descendant-or-self::*/@id)">
      <xsl:copy>
        <xsl:apply-templates select="@*|rule"/>
        <xsl:for-each select="$kept">
          <xsl:choose>
            <xsl:when test="translate(@name, '_', '-') = 'resource-failure-stickiness'">
              <nvpair id="{@id}" name="migration-threshold" value="1"/>
            </xsl:when>
            <!-- what ran isolated does not run any more -->
            <xsl:when test="@name = 'isolation' or @name = 'isolation-host' or @name = 'isolation-instance'
                            or @name = 'isolation-wrapper'">
              <nvpair id="{@id}" name="target-role" value="Stopped"/>
            </xsl:when>
            <xsl:otherwise><xsl:apply-templates select="."/></xsl:otherwise>
          </xsl:choose>
        </xsl:for-each>
      </xsl:copy>
    </xsl:if>
  </xsl:template>

  <xsl:template match="primitive/instance_attributes[nvpair]|template/instance_attributes[nvpair]">
    <xsl:variable name="kept" select="nvpair[not(@name = 'pcmk_arg_map')
                                             or starts-with(@value, 'port:') and not(contains(@value, ','))]"/>
    <xsl:if test="$kept or key('references', descendant-or-self::*/@id)">
      <xsl:copy>
        <xsl:apply-templates select="@*|rule"/>
        <xsl:for-each select="$kept">
          <xsl:choose>
            <xsl:when test="@name = 'pcmk_arg_map'">
              <nvpair id="{@id}" name="pcmk_host_argument" value="{substring-after(@value, 'port:')}"/>
            </xsl:when>
            <xsl:when test="contains($old-commands, concat(' ', @name, ' '))">
              <nvpair id="{@id}" name="{substring-before(@name, '_cmd')}_action" value="{@value}"/>
            </xsl:when>
            <xsl:otherwise><xsl:apply-templates select="."/></xsl:otherwise>
          </xsl:choose>
        </xsl:for-each>
      </xsl:copy>
    </xsl:if>
  </xsl:template>

  <!-- ==== operations: settings among the parameters move to the settings ==== -->

  <xsl:template match="op">
    <xsl:variable name="settings" select="instance_attributes/nvpair[contains($op-settings, concat(' ', @name, ' '))]"/>
    <xsl:variable name="home" select="meta_attributes[@id-ref or not(nvpair) or nvpair/@name != 'requires'][1]"/>
    <xsl:copy>
      <xsl:apply-templates select="@*[name() != 'requires']"/>
      <xsl:for-each select="node()">
        <xsl:variable name="kept" select="nvpair[not(@name = 'requires')][count(. | $settings) != count($settings)]"/>
        <xsl:choose>
          <xsl:when test="generate-id() = generate-id($home)">
            <xsl:copy><xsl:apply-templates select="@*|rule|$kept|$settings"/></xsl:copy>
          </xsl:when>
          <xsl:when test="nvpair and not($kept) and not(key('references', descendant-or-self::*/@id))"/>
          <xsl:otherwise><xsl:copy><xsl:apply-templates select="@*|rule|$kept"/></xsl:copy></xsl:otherwise>
        </xsl:choose>
      </xsl:for-each>
      <xsl:if test="$settings and not($home)">
        <meta_attributes id="_2TO3_{@id}-meta"><xsl:copy-of select="$settings"/></meta_attributes>
      </xsl:if>
    </xsl:copy>
  </xsl:template>
</xsl:stylesheet>
