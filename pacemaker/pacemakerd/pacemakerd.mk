# Targets of pacemaker/pacemakerd/ (pacemakerd)
noinst_LIBRARIES += pacemaker/pacemakerd/liblauncher.a
PURE_LIBS += pacemaker/pacemakerd/liblauncher.a
pacemaker_pacemakerd_liblauncher_a_SOURCES = \
	pacemaker/pacemakerd/launcher.c pacemaker/pacemakerd/launcher.h
liblauncher = pacemaker/pacemakerd/liblauncher.a $(libpcmkpure)

sbin_PROGRAMS += pacemakerd
pacemakerd_SOURCES = \
	pacemaker/pacemakerd/host.c pacemaker/pacemakerd/host.h \
	pacemaker/pacemakerd/keepalive.c pacemaker/pacemakerd/keepalive.h \
	pacemaker/pacemakerd/pacemakerd.c \
	pacemaker/pacemakerd/process.c pacemaker/pacemakerd/process.h \
	pacemaker/pacemakerd/service.c pacemaker/pacemakerd/service.h
pacemakerd_LDADD = $(liblauncher) $(libpcmkcommon) corosync/client/libcfg.la corosync/client/libcmap.la \
	corosync/client/libcpg.la corosync/client/libcorosync_common.la $(libfacts)

nodist_systemdsystemunit_DATA += pacemaker/pacemakerd/pacemaker.service
EXTRA_DIST += pacemaker/pacemakerd/pacemaker.service.in
CLEANFILES += pacemaker/pacemakerd/pacemaker.service
settings += pacemaker/pacemakerd/default/pacemaker:$(configdir)/pacemaker \
	pacemaker/pacemakerd/pacemaker.logrotate:$(sysconfdir)/logrotate.d/pacemaker

nodist_man_MANS += doc/man/pacemakerd.8
CLEANFILES += doc/man/pacemakerd.8

if HAVE_CMOCKA
unit_tests += tests/unit/pacemaker/test_launcher
tests_unit_pacemaker_test_launcher_LDADD = $(liblauncher) $(CMOCKA_LIBS)
endif
