<?xml version="1.0" encoding="UTF-8"?>
<!-- Lets sbd read a CIB of schema 3.10 with the libraries of Pacemaker 3.0, which upgrade a copy of it to 4.0.

     sbd looks at the nodes, the options, and which resources are active and managed. Those are kept. The
     result must always be valid, or sbd is blind, so no element with an id is dropped: a reference may name it.
     Other things change their meaning, and the result must not be stored. cib/schema/schema_to_4_0.c is the
     faithful upgrade.

     Do not install this as upgrade-3.10.xsl. The libraries of Pacemaker 2.1 would then upgrade to 4.0, too. -->
<xsl:stylesheet version="1.0" xmlns:xsl="http://www.w3.org/1999/XSL/Transform">
  <xsl:output method="xml" encoding="UTF-8"/>

  <xsl:key name="pair" match="configuration//nvpair[@id]" use="@id"/>

  <xsl:template match="@*|node()">
    <xsl:copy><xsl:apply-templates select="@*|node()"/></xsl:copy>
  </xsl:template>

  <xsl:template match="/cib/@validate-with">
    <xsl:attribute name="validate-with">pacemaker-4.0</xsl:attribute>
  </xsl:template>

  <!-- ==== constraints and fencing levels ==== -->

  <!-- Lifetimes, and the rules of a location after its first, move to a constraint on no resource. -->
  <xsl:template match="constraints/*/lifetime | constraints/rsc_location/rule[position() > 1]"/>

  <xsl:template match="configuration/constraints">
    <xsl:variable name="moved" select="*/lifetime/rule | rsc_location/rule[position() > 1]"/>
    <xsl:copy>
      <xsl:apply-templates select="node()"/>
      <xsl:if test="$moved">
        <rsc_location id="_3TO4_-unused" rsc-pattern="^$">
          <rule id="_3TO4_-unused-rule" score="0">
            <xsl:for-each select="$moved"><xsl:copy><xsl:apply-templates select="@*|node()"/></xsl:copy></xsl:for-each>
          </rule>
        </rsc_location>
      </xsl:if>
    </xsl:copy>
  </xsl:template>

  <xsl:template match="fencing-level/@index[not(. &lt;= 9)]">
    <xsl:attribute name="index">9</xsl:attribute>
  </xsl:template>

  <!-- ==== name/value pairs ==== -->

  <!-- A reference becomes a pair of its own, since it can no longer have another name than its target.
       A pair that 4.0 does not allow keeps its id, and gets a name that nothing reads. -->
  <xsl:template match="configuration//nvpair">
    <xsl:variable name="source" select="self::*[@id] | key('pair', @id-ref)"/>
    <xsl:variable name="name" select="string(@name | $source[not(current()/@name)]/@name)"/>
    <xsl:variable name="is-old-option" select="parent::cluster_property_set and (
        $name = 'crmd-finalization-timeout' or $name = 'crmd-integration-timeout'
        or $name = 'crmd-transition-delay' or $name = 'remove-after-stop')"/>
    <xsl:variable name="is-old-meta" select="parent::meta_attributes and $name = 'restart-type'"/>
    <nvpair id="{@id}" name="{$name}" value="{$source/@value}">
      <xsl:if test="@id-ref">
        <xsl:attribute name="id">_3TO4_<xsl:value-of select="generate-id()"/></xsl:attribute>
      </xsl:if>
      <xsl:if test="$is-old-option or $is-old-meta or not($source/@value)">
        <xsl:attribute name="name">_3TO4_unused</xsl:attribute>
      </xsl:if>
      <xsl:if test="$name = 'stonith-action' and normalize-space($source/@value) = 'poweroff'">
        <xsl:attribute name="value">off</xsl:attribute>
      </xsl:if>
    </nvpair>
  </xsl:template>

  <xsl:template match="date_spec/@moon"/>

  <!-- ==== nodes and resources ==== -->

  <xsl:template match="nodes/node/@type[normalize-space() = 'ping']">
    <xsl:attribute name="type">member</xsl:attribute>
  </xsl:template>

  <xsl:template match="resources/master">
    <clone>
      <xsl:apply-templates select="@*"/>
      <meta_attributes id="_3TO4_{@id}-meta" score="INFINITY">
        <nvpair id="_3TO4_{@id}-promotable" name="promotable" value="true"/>
      </meta_attributes>
      <xsl:apply-templates select="node()"/>
    </clone>
  </xsl:template>

  <xsl:template match="@class[parent::primitive or parent::template or parent::lrm_resource]
                             [normalize-space() = 'nagios' or normalize-space() = 'upstart']">
    <xsl:attribute name="class">service</xsl:attribute>
  </xsl:template>

  <xsl:template match="bundle/*/@masters">
    <xsl:attribute name="promoted-max"><xsl:value-of select="."/></xsl:attribute>
  </xsl:template>

  <xsl:template match="bundle/rkt">
    <docker><xsl:apply-templates select="@*"/></docker>
  </xsl:template>

  <!-- The containers of a bundle are named BUNDLE-ENGINE-NUMBER, so their history follows the engine. -->
  <xsl:template match="lrm_resource[@type = 'rkt']">
    <xsl:variable name="bundle" select="/cib/configuration/resources/bundle[rkt]
                                        [starts-with(current()/@id, concat(@id, '-rkt-'))]/@id"/>
    <xsl:copy>
      <xsl:apply-templates select="@*"/>
      <xsl:if test="$bundle">
        <xsl:attribute name="id">
          <xsl:value-of select="concat($bundle, '-docker-', substring-after(@id, concat($bundle, '-rkt-')))"/>
        </xsl:attribute>
        <xsl:attribute name="type">docker</xsl:attribute>
      </xsl:if>
      <xsl:apply-templates select="node()"/>
    </xsl:copy>
  </xsl:template>
</xsl:stylesheet>
