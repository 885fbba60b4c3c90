<?xml version="1.0" encoding="UTF-8"?>
<!-- upgrade-1.3.xsl under the name by which the libraries of Pacemaker 3.0 look for it. -->
<xsl:stylesheet version="1.0" xmlns:xsl="http://www.w3.org/1999/XSL/Transform">
  <xsl:include href="upgrade-1.3.xsl"/>
</xsl:stylesheet>
