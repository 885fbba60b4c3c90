# Targets of stonithd/ (stonithd)

# What a fencing command's result is; used by the fencer and its clients
noinst_LTLIBRARIES += stonithd/libfenceresult.la
PURE_LIBS += stonithd/libfenceresult.la
stonithd_libfenceresult_la_SOURCES = stonithd/client/fence_result.c stonithd/client/stonith_client.h
stonithd_libfenceresult_la_CFLAGS = $(AM_CFLAGS) $(XML_CFLAGS) $(GLIB_CFLAGS)
stonithd_libfenceresult_la_LIBADD = pacemaker/common/libpcmkpure.la

noinst_LTLIBRARIES += stonithd/libstonithclient.la
stonithd_libstonithclient_la_SOURCES = \
	stonithd/client/stonith_calls.c \
	stonithd/client/stonith_client.c stonithd/client/stonith_client.h \
	stonithd/client/stonith_internal.h
stonithd_libstonithclient_la_CFLAGS = $(AM_CFLAGS) $(XML_CFLAGS) $(GLIB_CFLAGS) $(GNUTLS_CFLAGS)
stonithd_libstonithclient_la_LIBADD = stonithd/libfenceresult.la pacemaker/services/libservices.la

# Fencing operations and topology
noinst_LTLIBRARIES += stonithd/libfencingcore.la
PURE_LIBS += stonithd/libfencingcore.la
stonithd_libfencingcore_la_SOURCES = \
	stonithd/core/fencing_core.c stonithd/core/fencing_core.h \
	stonithd/core/fencing_history.c \
	stonithd/core/fencing_internal.h \
	stonithd/core/fencing_messages.c \
	stonithd/core/fencing_op.c \
	stonithd/core/fencing_peers.c \
	stonithd/devices/topology.c stonithd/devices/topology.h
stonithd_libfencingcore_la_CFLAGS = $(AM_CFLAGS) $(XML_CFLAGS) $(GLIB_CFLAGS)
stonithd_libfencingcore_la_LIBADD = stonithd/libfenceresult.la

# Devices: configuration and decisions
noinst_LTLIBRARIES += stonithd/libfencedevice.la
PURE_LIBS += stonithd/libfencedevice.la
stonithd_libfencedevice_la_SOURCES = \
	stonithd/daemon/agent_error.c stonithd/daemon/agent_error.h \
	stonithd/devices/cib_devices.c stonithd/devices/cib_devices.h \
	stonithd/devices/device.c stonithd/devices/device.h \
	stonithd/devices/self_fencing.c stonithd/devices/self_fencing.h
stonithd_libfencedevice_la_CFLAGS = $(AM_CFLAGS) $(XML_CFLAGS) $(GLIB_CFLAGS)
stonithd_libfencedevice_la_LIBADD = pengine/libpengine.la $(GLIB_LIBS)

pcmkdaemon_PROGRAMS += stonithd/pacemaker-fenced
legacy_links += pacemaker-fenced:stonithd
stonithd_pacemaker_fenced_SOURCES = \
	stonithd/daemon/fenced.c stonithd/daemon/fenced.h \
	stonithd/daemon/fenced_cib.c \
	stonithd/daemon/fenced_devices.c \
	stonithd/daemon/fenced_exec.c \
	stonithd/daemon/fenced_local.c \
	stonithd/daemon/fenced_metadata.c \
	stonithd/daemon/fenced_peers.c
stonithd_pacemaker_fenced_CFLAGS = $(AM_CFLAGS) $(XML_CFLAGS) $(GLIB_CFLAGS)
stonithd_pacemaker_fenced_LDADD = stonithd/libfencedoptions.la \
	stonithd/libfencingcore.la stonithd/libfencedevice.la stonithd/libstonithclient.la \
	cib/libcibclient.la pacemaker/cluster/libpcmkcluster.la

if HAVE_CMOCKA
check_PROGRAMS += tests/unit/stonithd/test_fencing
TESTS += tests/unit/stonithd/test_fencing
tests_unit_stonithd_test_fencing_SOURCES = tests/unit/stonithd/test_fencing.c
tests_unit_stonithd_test_fencing_CFLAGS = $(AM_CFLAGS) $(XML_CFLAGS) $(GLIB_CFLAGS) $(CMOCKA_CFLAGS)
tests_unit_stonithd_test_fencing_LDADD = stonithd/libfencingcore.la stonithd/libfencedevice.la $(CMOCKA_LIBS)
check_PROGRAMS += tests/unit/stonithd/test_agent_error
TESTS += tests/unit/stonithd/test_agent_error
tests_unit_stonithd_test_agent_error_SOURCES = tests/unit/stonithd/test_agent_error.c
tests_unit_stonithd_test_agent_error_CFLAGS = $(AM_CFLAGS) $(XML_CFLAGS) $(GLIB_CFLAGS) $(CMOCKA_CFLAGS)
tests_unit_stonithd_test_agent_error_LDADD = stonithd/libfencedevice.la $(GLIB_LIBS) $(CMOCKA_LIBS)
endif

TESTS += tests/interop/stonithd/test_fencer.sh tests/interop/stonithd/test_fencer_agents.sh \
	tests/interop/stonithd/test_fencer_peers.sh
dist_check_SCRIPTS += tests/interop/stonithd/test_fencer.sh tests/interop/stonithd/test_fencer_agents.sh \
	tests/interop/stonithd/test_fencer_peers.sh
TESTS += tests/interop/stonithd/test_agent_options.py tests/interop/stonithd/test_device_location.py
EXTRA_DIST += tests/interop/stonithd/test_device_location.py
EXTRA_DIST += tests/interop/stonithd/test_agent_options.py tests/interop/stonithd/agent_library.py
EXTRA_DIST += tests/interop/stonithd/fencer_commands.sh tests/interop/stonithd/fencer_peers_commands.sh

# For the fencer's metadata and for crm_resource --list-options
noinst_LTLIBRARIES += stonithd/libfencedoptions.la
stonithd_libfencedoptions_la_SOURCES = stonithd/daemon/fenced_options.c stonithd/daemon/fenced_options.h
stonithd_libfencedoptions_la_CFLAGS = $(AM_CFLAGS) $(XML_CFLAGS) $(GLIB_CFLAGS)
