# One Makefile; each folder describes its targets in a fragment of its own.
ACLOCAL_AMFLAGS = -I m4
AUTOMAKE_OPTIONS = subdir-objects

# libtool links our client libraries again when they are installed, and does not look for those they need
# in DESTDIR when libdir is one of the system's own folders
export LIBRARY_PATH := $(DESTDIR)$(libdir):$(LIBRARY_PATH)

AM_CFLAGS = $(WARN_CFLAGS) $(SAN_FLAGS) -std=gnu11 -fvisibility=default
AM_LDFLAGS = $(SAN_FLAGS)
AM_CPPFLAGS = -I$(top_srcdir) -I$(top_srcdir)/include \
	-DSYSCONFDIR='"$(sysconfdir)"' -DLOCALSTATEDIR='"$(localstatedir)"' \
	-DSBINDIR='"$(sbindir)"' -DDATADIR='"$(datadir)"' \
	-DPCMK_DAEMON_DIR='"$(pcmkdaemondir)"' -DPCMK_SCHEMA_DIR='"$(pcmkschemadir)"' \
	-DOCF_ROOT='"$(ocfdir)"'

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
check_LTLIBRARIES =
dist_check_SCRIPTS =
TESTS =
# Run by ./check alone. Those of --full that boot whole hosts; those of --rest that do, and take an installed
# tree as --build; and the others of --rest, most of which build the sources again.
LAB_TESTS =
LONG_LAB_TESTS =
LONG_TESTS =

# Libraries that must stay pure: tests/check-pure fails the build's tests when one of their
# objects references a socket, file, clock, random, process or environment function.
PURE_LIBS =

# file:place pairs: installed where there is none, for an administrator's stay
settings =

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

include identity/identity.mk
include corosync/totem/totem.mk
include corosync/engine/engine.mk
include corosync/services/services.mk
include corosync/client/client.mk
include pacemaker/common/common.mk
include pacemaker/services/services.mk
include pacemaker/cluster/cluster.mk
include pacemaker/pacemakerd/pacemakerd.mk
include pacemaker/attrd/attrd.mk
include pacemaker/crmd/crmd.mk
include cib/cib.mk
include pengine/pengine.mk
include lrmd/lrmd.mk
include stonithd/stonithd.mk
include stonithd/libstonithd.mk
include agents/agents.mk
include tools/corosync/corosync.mk
include tools/cib/cib.mk
include tools/cluster/cluster.mk
include tools/simulate/simulate.mk
include tools/status/status.mk
include tools/live/live.mk
include tools/admin/admin.mk
include tools/monitor/monitor.mk
include tools/resource/resource.mk
include tools/metrics/metrics.mk
include tools/incidents/incidents.mk
include tools/reference/reference.mk
include doc/doc.mk
include doc/man/generated.mk
include packaging/packaging.mk
include web/web.mk
include tests/sim/cluster/cluster-sim.mk
include tests/tests.mk

install-data-hook: install-settings install-function-links
	@for pair in $(legacy_links); do \
	    ( cd $(DESTDIR)$(pcmkdaemondir) && $(LN_S) -f $${pair%%:*} $${pair##*:} ) || exit 1; \
	done

EXTRA_DIST += $(foreach pair,$(settings),$(firstword $(subst :, ,$(pair))))
install-settings:
	@for pair in $(settings); do \
	    place=$(DESTDIR)$${pair##*:}; \
	    test -e $$place || { $(MKDIR_P) $${place%/*} && $(INSTALL_DATA) $(srcdir)/$${pair%%:*} $$place; } || exit 1; \
	done

# The tarball has every tracked file (tests/lint/check-dist.sh). Folders without compiled code go in whole.
whole_folders = .ci debian doc packaging tests/conformance tests/lab
EXTRA_DIST += .gitattributes .gitignore CONTRIBUTING.md autogen.sh demo package \
	$(filter-out $(CLEANFILES) %.pyc %.log %.trs,$(shell cd $(srcdir) && find $(whole_folders) -type f)) \
	$(wildcard $(addprefix $(srcdir)/,*/README* */*/README* tests/*.py tests/*.sh tests/*/*.py tests/*/*.sh \
	    tests/*/*/*.py tests/*/*/*.sh))
AM_DISTCHECK_CONFIGURE_FLAGS = --with-systemdsystemunitdir='$${prefix}/lib/systemd/system'
# In EXTRA_DIST, make would take the script for the target of that name and run the tests.
dist-hook: dist-check-script
dist-check-script:
	cp -p $(srcdir)/check $(distdir)/check
.PHONY: dist-check-script

uninstall-hook: uninstall-function-links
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
	-e 's|@COROSYNC_VERSION[@]|3.1.7|g'
%: %.in Makefile
	$(AM_V_GEN)$(MKDIR_P) $(@D) && $(do_subst) < $< > $@.tmp && mv $@.tmp $@
