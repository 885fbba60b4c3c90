# Users and folders, for systemd-sysusers and systemd-tmpfiles
sysusersdir = $(prefix)/lib/sysusers.d
tmpfilesdir = $(prefix)/lib/tmpfiles.d
nodist_sysusers_DATA = packaging/sysusers.d/quorate.conf
nodist_tmpfiles_DATA = packaging/tmpfiles.d/quorate.conf
CLEANFILES += $(nodist_sysusers_DATA) $(nodist_tmpfiles_DATA)

packaging/sysusers.d/quorate.conf: packaging/sysusers.conf.in Makefile
	$(AM_V_GEN)$(MKDIR_P) $(@D) && $(do_subst) < $< > $@.tmp && mv $@.tmp $@
packaging/tmpfiles.d/quorate.conf: packaging/tmpfiles.conf.in Makefile
	$(AM_V_GEN)$(MKDIR_P) $(@D) && $(do_subst) < $< > $@.tmp && mv $@.tmp $@

# What only some distributions' packages of Pacemaker have
CLEANFILES += packaging/crm_mon.service
if CRM_MON_SERVICE
nodist_systemdsystemunit_DATA += packaging/crm_mon.service
settings += packaging/crm_mon.sysconfig:$(configdir)/crm_mon
endif

if NODE_UTILIZATION_LINK
install-agent-links:
	$(MKDIR_P) $(DESTDIR)$(ocfpcmkdir)
	$(LN_S) -f ../heartbeat/NodeUtilization $(DESTDIR)$(ocfpcmkdir)/NodeUtilization
uninstall-agent-links:
	rm -f $(DESTDIR)$(ocfpcmkdir)/NodeUtilization
endif
.PHONY: install-agent-links uninstall-agent-links

dist-hook: dist-spec-version
dist-spec-version:
	rm -f $(distdir)/packaging/rpm/quorate.spec
	$(SED) 's/^\(Version: *\)0$$/\1$(VERSION)/' $(srcdir)/packaging/rpm/quorate.spec >$(distdir)/packaging/rpm/quorate.spec
.PHONY: dist-spec-version

TESTS += tests/interop/packaging/test_files.sh

# sbd reads the CIB with upstream's libraries, which refuse it if they miss a stylesheet beside the schemas.
# Those of Pacemaker 2.1 look for the first two, and those of 3.0 for the numbered ones.
dist_pcmkschema_DATA += xml/upgrade-1.3.xsl xml/upgrade-2.10.xsl \
	xml/upgrade-1.3-0.xsl xml/upgrade-2.10-0.xsl xml/upgrade-3.10-0.xsl
TESTS += tests/interop/cib/test_sbd_libraries.py
# pcs checks the tools' output against these
apischemadir = $(pcmkschemadir)/api
dist_apischema_DATA = xml/api/api-result.rng xml/api/api-result-2.25.rng xml/api/api-result-2.38.rng
