# Targets of pacemaker/attrd/ (attrd)
noinst_LIBRARIES += pacemaker/attrd/libattrdclient.a
pacemaker_attrd_libattrdclient_a_SOURCES = pacemaker/attrd/attrd_client.c pacemaker/attrd/attrd_client.h \
	pacemaker/attrd/attrd_queue.c pacemaker/attrd/attrd_queue.h
libattrdclient = pacemaker/attrd/libattrdclient.a $(libpcmkcommon)

noinst_LIBRARIES += pacemaker/attrd/libattrdcore.a
PURE_LIBS += pacemaker/attrd/libattrdcore.a
pacemaker_attrd_libattrdcore_a_SOURCES = \
	pacemaker/attrd/attrd_core.h pacemaker/attrd/attrd_private.h \
	pacemaker/attrd/attrd_deleted.c \
	pacemaker/attrd/attrd_erase.c \
	pacemaker/attrd/attrd_peer.c \
	pacemaker/attrd/attrd_request.c \
	pacemaker/attrd/attrd_return.c \
	pacemaker/attrd/attrd_stale.c \
	pacemaker/attrd/attrd_sync.c \
	pacemaker/attrd/attrd_update.c \
	pacemaker/attrd/attrd_values.c \
	pacemaker/attrd/attrd_wait.c \
	pacemaker/attrd/attrd_write.c
libattrdcore = pacemaker/attrd/libattrdcore.a $(libpcmkpeers)

pcmkdaemon_PROGRAMS += pacemaker-attrd
legacy_links += pacemaker-attrd:attrd
pacemaker_attrd_SOURCES = pacemaker/attrd/attrd.c pacemaker/attrd/attrd_alerts.c pacemaker/attrd/attrd_alerts.h \
	pacemaker/attrd/attrd_access.c pacemaker/attrd/attrd_access.h
pacemaker_attrd_LDADD = $(libattrdcore) $(libcibclient) $(libpcmkcluster)

if HAVE_CMOCKA
unit_tests += tests/unit/pacemaker/test_attrd
tests_unit_pacemaker_test_attrd_LDADD = $(libattrdcore) $(CMOCKA_LIBS)
unit_tests += tests/unit/pacemaker/test_attrd_access
tests_unit_pacemaker_test_attrd_access_SOURCES = tests/unit/pacemaker/test_attrd_access.c \
	pacemaker/attrd/attrd_access.c
tests_unit_pacemaker_test_attrd_access_LDADD = $(libcibclient) $(CMOCKA_LIBS)
unit_tests += tests/unit/pacemaker/test_slow_server
tests_unit_pacemaker_test_slow_server_LDADD = $(libattrdclient) $(CMOCKA_LIBS)
endif

TESTS += tests/interop/pacemaker/test_pacemaker_tools.sh tests/interop/pacemaker/test_mixed_attributes.sh
TESTS += tests/interop/pacemaker/test_stand_alone.sh
