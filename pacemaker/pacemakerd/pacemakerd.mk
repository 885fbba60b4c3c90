# Targets of pacemaker/pacemakerd/ (pacemakerd)
noinst_LTLIBRARIES += pacemaker/pacemakerd/liblauncher.la
PURE_LIBS += pacemaker/pacemakerd/liblauncher.la
pacemaker_pacemakerd_liblauncher_la_SOURCES = \
	pacemaker/pacemakerd/launcher.c pacemaker/pacemakerd/launcher.h
pacemaker_pacemakerd_liblauncher_la_CFLAGS = $(AM_CFLAGS) $(XML_CFLAGS) $(GLIB_CFLAGS)
pacemaker_pacemakerd_liblauncher_la_LIBADD = pacemaker/common/libpcmkpure.la

sbin_PROGRAMS += pacemakerd
pacemakerd_SOURCES = \
	pacemaker/pacemakerd/host.c pacemaker/pacemakerd/host.h \
	pacemaker/pacemakerd/pacemakerd.c \
	pacemaker/pacemakerd/process.c pacemaker/pacemakerd/process.h \
	pacemaker/pacemakerd/service.c pacemaker/pacemakerd/service.h
pacemakerd_CFLAGS = $(AM_CFLAGS) $(XML_CFLAGS) $(GLIB_CFLAGS)
pacemakerd_LDADD = pacemaker/pacemakerd/liblauncher.la pacemaker/common/libpcmkcommon.la \
	pacemaker/common/libpcmkrules.la \
	corosync/client/libcfg.la corosync/client/libcmap.la corosync/client/libcpg.la \
	corosync/client/libcorosync_common.la $(GLIB_LIBS)

nodist_systemdsystemunit_DATA += pacemaker/pacemakerd/pacemaker.service
EXTRA_DIST += pacemaker/pacemakerd/pacemaker.service.in
CLEANFILES += pacemaker/pacemakerd/pacemaker.service
settings += pacemaker/pacemakerd/default/pacemaker:$(configdir)/pacemaker \
	pacemaker/pacemakerd/pacemaker.logrotate:$(sysconfdir)/logrotate.d/pacemaker

nodist_man_MANS += doc/man/pacemakerd.8
CLEANFILES += doc/man/pacemakerd.8

if HAVE_CMOCKA
check_PROGRAMS += tests/unit/pacemaker/test_launcher
TESTS += tests/unit/pacemaker/test_launcher
tests_unit_pacemaker_test_launcher_SOURCES = tests/unit/pacemaker/test_launcher.c tests/unit/pacemaker/story.h
tests_unit_pacemaker_test_launcher_CFLAGS = $(AM_CFLAGS) $(XML_CFLAGS) $(CMOCKA_CFLAGS)
tests_unit_pacemaker_test_launcher_LDADD = pacemaker/pacemakerd/liblauncher.la $(CMOCKA_LIBS)
endif
