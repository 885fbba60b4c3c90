# One Makefile; each folder describes its targets in a fragment of its own.
ACLOCAL_AMFLAGS = -I m4
AUTOMAKE_OPTIONS = subdir-objects

# libtool links our client libraries again when they are installed, and does not look for those they need
# in DESTDIR when libdir is one of the system's own folders
export LIBRARY_PATH := $(DESTDIR)$(libdir):$(LIBRARY_PATH)

# All sources have the same flags: Automake would compile one again for each target that has flags of its own.
# -fPIC is for libstonithd, which is linked from the internal libraries, and for PIE, which only programs get.
AM_CFLAGS = $(WARN_CFLAGS) $(HARDEN_CFLAGS) $(SAN_FLAGS) -std=gnu23 -fPIC
AM_LDFLAGS = $(HARDEN_LDFLAGS) $(if $(filter %.la,$@)$(findstring .so,$@),,$(PIE_LDFLAGS)) $(SAN_FLAGS)
AM_CPPFLAGS = -I$(top_srcdir) -I$(top_srcdir)/include \
	$(XML_CFLAGS) $(GLIB_CFLAGS) $(QB_CFLAGS) $(KNET_CFLAGS) $(NOZZLE_CFLAGS) $(GNUTLS_CFLAGS) \
	$(SYSTEMD_CFLAGS) $(UUID_CFLAGS) $(MICROHTTPD_CFLAGS) $(JANSSON_CFLAGS) $(CURL_CFLAGS) \
	-DSYSCONFDIR='"$(sysconfdir)"' -DLOCALSTATEDIR='"$(localstatedir)"' \
	-DSBINDIR='"$(sbindir)"' -DDATADIR='"$(datadir)"' \
	-DPCMK_DAEMON_DIR='"$(pcmkdaemondir)"' -DPCMK_SCHEMA_DIR='"$(pcmkschemadir)"' \
	-DOCF_ROOT='"$(ocfdir)"'

# Internal libraries are plain archives. Each has a variable, such as $(libcibcore), with the archive and all
# that it needs, in the linker's order. Only a program that uses corosync's client libraries needs libtool.
ARFLAGS = cr
LINK = $(if $(filter %.la,$^),$(LIBTOOL) $(AM_V_lt) --tag=CC $(LIBTOOLFLAGS) --mode=link) \
	$(CCLD) $(AM_CFLAGS) $(CFLAGS) $(AM_LDFLAGS) $(LDFLAGS) -o $@

# pacemaker's daemons, schemas and agents live where Debian's live
pcmkdaemondir = $(libexecdir)/pacemaker
pcmkschemadir = $(datadir)/pacemaker
ocfdir        = $(prefix)/lib/ocf
ocfpcmkdir    = $(ocfdir)/resource.d/pacemaker
alertsdir     = $(datadir)/pacemaker/alerts

bin_PROGRAMS =
sbin_PROGRAMS =
pcmkdaemon_PROGRAMS =
lib_LTLIBRARIES =
noinst_LIBRARIES =
noinst_LTLIBRARIES =
noinst_PROGRAMS =
dist_sbin_SCRIPTS =
dist_ocfpcmk_SCRIPTS =
dist_alerts_DATA =
dist_pcmkschema_DATA =
dist_man_MANS =
nodist_man_MANS =
dist_doc_DATA =
nodist_systemdsystemunit_DATA =
pkgconfigdir = $(libdir)/pkgconfig
nodist_pkgconfig_DATA =
include_HEADERS =
EXTRA_DIST =
CLEANFILES =
BUILT_SOURCES =
check_PROGRAMS =
check_LIBRARIES =
# The tests of `make check`. Those that ./check alone runs are in no list: their headers name a stage.
TESTS =
# Programs on cmocka. Without a list of sources, tests/unit/x/test_y is made from tests/unit/x/test_y.c.
unit_tests =

# Libraries that must stay pure: tests/lint/check-pure.sh fails the build's tests when one of their
# objects references a socket, file, clock, random, process or environment function.
PURE_LIBS =

# file:place pairs: installed where there is none, for an administrator's stay
settings =

# $(call set_python,FILES): these scripts start with the interpreter that configure was given, if any
set_python = $(if $(chosen_python),$(SED) -i '1s|!.*|!$(chosen_python)|' $(1),:)

# daemon:older-name pairs; the older name becomes a link beside the daemon
legacy_links =

# Tests speak TAP; `make check` runs them all.
AM_TESTS_ENVIRONMENT = CMOCKA_MESSAGE_OUTPUT=TAP; export CMOCKA_MESSAGE_OUTPUT; \
	top_srcdir='$(abs_top_srcdir)'; export top_srcdir; \
	top_builddir='$(abs_top_builddir)'; export top_builddir; \
	PURE_LIBS='$(PURE_LIBS)'; export PURE_LIBS;
LOG_DRIVER = env AM_TAP_AWK='$(AWK)' $(SHELL) $(top_srcdir)/build-aux/tap-driver.sh
# cmocka 1.1.5 reports a skipped test as "not ok"
LOG_COMPILER = bash -o pipefail -c '"$$0" "$$@" | sed "s/^not \(ok [0-9]* . SKIP\)/\1/"'
TEST_EXTENSIONS = .sh .py
SH_LOG_DRIVER = $(LOG_DRIVER)
SH_LOG_COMPILER = bash
PY_LOG_DRIVER = $(LOG_DRIVER)
PY_LOG_COMPILER = $(PYTHON)

include lib/identity/identity.mk
include lib/facts/facts.mk
include corosync/totem/totem.mk
include corosync/engine/engine.mk
include corosync/services/services.mk
include corosync/client/client.mk
include lib/common/common.mk
include lib/services/services.mk
include lib/cluster/cluster.mk
include pacemaker/pacemakerd/pacemakerd.mk
include pacemaker/attrd/attrd.mk
include pacemaker/crmd/crmd.mk
include cib/cib.mk
include pengine/pengine.mk
include analysis/analysis.mk
include analysis/plan/plan.mk
include analysis/execution/execution.mk
include lrmd/lrmd.mk
include stonithd/stonithd.mk
include stonithd/libstonithd.mk
include agents/agents.mk
include tools/corosync/corosync.mk
include tools/cib/cib.mk
include tools/cluster/cluster.mk
include tools/check/check.mk
include tools/simulate/simulate.mk
include tools/status/status.mk
include tools/live/live.mk
include tools/admin/admin.mk
include tools/monitor/monitor.mk
include tools/resource/resource.mk
include tools/metrics/metrics.mk
include tools/incidents/incidents.mk
include tools/alerts/alerts.mk
include tools/agent/agent.mk
include tools/quorate/quorate.mk
include tools/configuration/configuration.mk
include tools/reference/reference.mk
include doc/doc.mk
include doc/man/generated.mk
include packaging/packaging.mk
include web/web.mk
include tests/sim/cluster/cluster-sim.mk
include tests/tests.mk

install-data-hook: install-settings install-function-links install-agent-links
	@for pair in $(legacy_links); do \
	    ( cd $(DESTDIR)$(pcmkdaemondir) && $(LN_S) -f $${pair%%:*} $${pair##*:} ) || exit 1; \
	done

EXTRA_DIST += $(foreach pair,$(settings),$(firstword $(subst :, ,$(pair))))
install-settings:
	@for pair in $(settings); do \
	    place=$(DESTDIR)$${pair##*:}; \
	    test -e $$place || { $(MKDIR_P) $${place%/*} && $(INSTALL_DATA) $(srcdir)/$${pair%%:*} $$place; } || exit 1; \
	done

# The tarball has every tracked file (tests/lint/check-dist.sh). These folders go in whole, less what a build
# in the source folder leaves there.
whole_folders = .ci debian doc packaging tests
whole_files = $(shell cd $(srcdir) && find $(whole_folders) \
	'(' -name corpus -o -name .deps -o -name .libs -o -name .dirstamp ')' -prune -o -type f -print)
EXTRA_DIST += .clang-format .clang-tidy .gitattributes .gitignore CONTRIBUTING.md autogen.sh demo \
	package tests/fuzz/corpus $(wildcard $(srcdir)/*/README* $(srcdir)/*/*/README*) \
	$(filter-out $(CLEANFILES) $(check_PROGRAMS) %.a %.o %.pyc %.log %.trs,$(whole_files))
AM_DISTCHECK_CONFIGURE_FLAGS = --with-systemdsystemunitdir='$${prefix}/lib/systemd/system'
# In EXTRA_DIST, make would take the script for the target of that name and run the tests.
dist-hook: dist-check-script dist-links
dist-check-script:
	cp -p $(srcdir)/check $(distdir)/check
# The links to tests/lib stay links: Automake's own command would pack what they lead to.
am__tar = tar --format=posix -cf - "$$tardir"
dist-links:
	cd $(srcdir) && find tests -name .libs -prune -o -type l -print | \
	    xargs cp -P --parents -t $(abspath $(distdir))
.PHONY: dist-check-script dist-links

uninstall-hook: uninstall-function-links uninstall-agent-links
	@for pair in $(legacy_links); do rm -f $(DESTDIR)$(pcmkdaemondir)/$${pair##*:}; done
	@for pair in $(settings); do \
	    place=$(DESTDIR)$${pair##*:}; \
	    if cmp -s $(srcdir)/$${pair%%:*} $$place; then rm -f $$place; fi; \
	done
.PHONY: install-settings

# Substitute installation paths in templates (units, scripts, .pc files).
do_subst = $(SED) -e 's|@sbindir[@]|$(sbindir)|g' -e 's|@bindir[@]|$(bindir)|g' \
	-e 's|@sysconfdir[@]|$(sysconfdir)|g' -e 's|@localstatedir[@]|$(localstatedir)|g' \
	-e 's|@configdir[@]|$(configdir)|g' \
	-e 's|@libdir[@]|$(libdir)|g' -e 's|@includedir[@]|$(includedir)|g' \
	-e 's|@prefix[@]|$(prefix)|g' -e 's|@exec_prefix[@]|$(exec_prefix)|g' \
	-e 's|@ocfdir[@]|$(ocfdir)|g' -e 's|@pcmkdaemondir[@]|$(pcmkdaemondir)|g' \
	-e 's|@daemon_user[@]|$(daemon_user)|g' -e 's|@daemon_group[@]|$(daemon_group)|g' \
	-e 's|@daemon_user_id[@]|$(daemon_user_id)|g' -e 's|@daemon_group_id[@]|$(daemon_group_id)|g' \
	-e 's|@COROSYNC_VERSION[@]|3.1.7|g'
%: %.in Makefile
	$(AM_V_GEN)$(MKDIR_P) $(@D) && $(do_subst) < $< > $@.tmp && mv $@.tmp $@
