# Targets of stonithd/ (stonithd)

# Results and messages; used by the fencer and its clients
noinst_LIBRARIES += stonithd/libfenceresult.a
PURE_LIBS += stonithd/libfenceresult.a
stonithd_libfenceresult_a_SOURCES = stonithd/client/fence_result.c stonithd/client/stonith_client.h \
	stonithd/client/fence_history.c stonithd/client/fence_message.c stonithd/client/fence_message.h
libfenceresult = stonithd/libfenceresult.a $(libagentdata) $(libpcmkpure)

noinst_LIBRARIES += stonithd/libstonithclient.a
stonithd_libstonithclient_a_SOURCES = \
	stonithd/client/stonith_calls.c \
	stonithd/client/stonith_client.c stonithd/client/stonith_client.h \
	stonithd/client/stonith_internal.h
libstonithclient = stonithd/libstonithclient.a $(libservices) $(libfenceresult)

# Fencing operations and topology
noinst_LIBRARIES += stonithd/libfencingcore.a
PURE_LIBS += stonithd/libfencingcore.a
stonithd_libfencingcore_a_SOURCES = \
	stonithd/core/fencing_core.c stonithd/core/fencing_core.h \
	stonithd/core/fencing_history.c \
	stonithd/core/fencing_internal.h \
	stonithd/core/fencing_messages.c \
	stonithd/core/fencing_op.c \
	stonithd/core/fencing_peers.c \
	stonithd/core/fencing_watchdog.c stonithd/core/fencing_watchdog.h \
	stonithd/devices/topology.c stonithd/devices/topology.h
libfencingcore = stonithd/libfencingcore.a $(libfenceresult)

# Devices: configuration and decisions
noinst_LIBRARIES += stonithd/libfencedevice.a
PURE_LIBS += stonithd/libfencedevice.a
stonithd_libfencedevice_a_SOURCES = \
	stonithd/devices/cib_devices.c stonithd/devices/cib_devices.h \
	stonithd/devices/device.c stonithd/devices/device.h \
	stonithd/devices/device_map.c stonithd/devices/device_map.h \
	stonithd/devices/self_fencing.c stonithd/devices/self_fencing.h
libfencedevice = stonithd/libfencedevice.a $(libpengine)

# The whole fencer, for the daemon, the simulator and the tools
noinst_LIBRARIES += stonithd/libfencer.a
PURE_LIBS += stonithd/libfencer.a
stonithd_libfencer_a_SOURCES = \
	stonithd/fencer/agent_error.c stonithd/fencer/agent_error.h \
	stonithd/fencer/commands.c \
	stonithd/fencer/configuration.c \
	stonithd/fencer/device_table.c \
	stonithd/fencer/fencer.c stonithd/fencer/fencer.h stonithd/fencer/fencer_internal.h \
	stonithd/fencer/jobs.c \
	stonithd/fencer/metadata.c \
	stonithd/fencer/peer_messages.c \
	stonithd/fencer/query.c \
	stonithd/fencer/rehearse.c stonithd/fencer/rehearse.h stonithd/fencer/rehearse_internal.h \
	stonithd/fencer/rehearse_shell.c \
	stonithd/fencer/requests.c \
	stonithd/fencer/search.c
libfencer = stonithd/libfencer.a $(libfencingcore) $(libfencedevice) $(libagentdata) $(libpcmkpeers)

pcmkdaemon_PROGRAMS += stonithd/pacemaker-fenced
legacy_links += pacemaker-fenced:stonithd
stonithd_pacemaker_fenced_SOURCES = \
	stonithd/daemon/fenced.c stonithd/daemon/fenced.h \
	stonithd/daemon/fenced_access.c \
	stonithd/daemon/fenced_agents.c \
	stonithd/daemon/fenced_cib.c \
	stonithd/daemon/fenced_clients.c
stonithd_pacemaker_fenced_LDADD = $(libfencedoptions) $(libfencer) $(libstonithclient) \
	$(libcibclient) $(libpcmkcluster)

if HAVE_CMOCKA
check_LIBRARIES += tests/unit/libfencingowner.a
tests_unit_libfencingowner_a_SOURCES = tests/unit/stonithd/core/owner.c tests/unit/stonithd/core/owner.h
libfencingowner = tests/unit/libfencingowner.a $(libfencingcore) $(CMOCKA_LIBS)
check_LIBRARIES += tests/unit/libfencershell.a
tests_unit_libfencershell_a_SOURCES = tests/unit/stonithd/fencer/shell.c tests/unit/stonithd/fencer/shell.h
libfencershell = tests/unit/libfencershell.a $(libfencer) $(CMOCKA_LIBS)

unit_tests += tests/unit/stonithd/core/test_fencing_levels
tests_unit_stonithd_core_test_fencing_levels_LDADD = $(libfencingowner)
unit_tests += tests/unit/stonithd/core/test_fencing_merging
tests_unit_stonithd_core_test_fencing_merging_LDADD = $(libfencingowner)
unit_tests += tests/unit/stonithd/core/test_fencing_peers
tests_unit_stonithd_core_test_fencing_peers_LDADD = $(libfencingowner)
unit_tests += tests/unit/stonithd/core/test_fencing_results
tests_unit_stonithd_core_test_fencing_results_LDADD = $(libfencingowner)
unit_tests += tests/unit/stonithd/core/test_fencing_timeouts
tests_unit_stonithd_core_test_fencing_timeouts_LDADD = $(libfencingowner)
unit_tests += tests/unit/stonithd/core/test_fencing_unfencing
tests_unit_stonithd_core_test_fencing_unfencing_LDADD = $(libfencingowner)
unit_tests += tests/unit/stonithd/core/test_fencing_watchdog
tests_unit_stonithd_core_test_fencing_watchdog_LDADD = $(libfencingowner)
unit_tests += tests/unit/stonithd/core/test_fencing_orders
tests_unit_stonithd_core_test_fencing_orders_LDADD = $(libfencingcore) $(CMOCKA_LIBS)
unit_tests += tests/unit/stonithd/test_fence_message
tests_unit_stonithd_test_fence_message_LDADD = $(libfenceresult) $(CMOCKA_LIBS)
unit_tests += tests/unit/stonithd/fencer/test_fencer_commands
tests_unit_stonithd_fencer_test_fencer_commands_LDADD = $(libfencershell)
unit_tests += tests/unit/stonithd/fencer/test_fencer_configuration
tests_unit_stonithd_fencer_test_fencer_configuration_LDADD = $(libfencershell)
unit_tests += tests/unit/stonithd/fencer/test_fencer_jobs
tests_unit_stonithd_fencer_test_fencer_jobs_LDADD = $(libfencershell)
unit_tests += tests/unit/stonithd/fencer/test_fencer_limits
tests_unit_stonithd_fencer_test_fencer_limits_LDADD = $(libfencershell)
unit_tests += tests/unit/stonithd/fencer/test_fencer_search
tests_unit_stonithd_fencer_test_fencer_search_LDADD = $(libfencershell)
unit_tests += tests/unit/stonithd/devices/test_cib_devices
tests_unit_stonithd_devices_test_cib_devices_LDADD = $(libfencedevice) $(CMOCKA_LIBS)
unit_tests += tests/unit/stonithd/devices/test_device
tests_unit_stonithd_devices_test_device_LDADD = $(libfencedevice) $(CMOCKA_LIBS)
unit_tests += tests/unit/stonithd/devices/test_self_fencing
tests_unit_stonithd_devices_test_self_fencing_LDADD = $(libfencedevice) $(CMOCKA_LIBS)
unit_tests += tests/unit/stonithd/devices/test_topology
tests_unit_stonithd_devices_test_topology_LDADD = $(libfencingcore) $(CMOCKA_LIBS)
unit_tests += tests/unit/stonithd/test_rehearse
tests_unit_stonithd_test_rehearse_LDADD = $(libfencer) $(CMOCKA_LIBS)
unit_tests += tests/unit/stonithd/test_client_waits
tests_unit_stonithd_test_client_waits_LDADD = $(libstonithclient) $(CMOCKA_LIBS)
tests_unit_stonithd_test_client_waits_LDFLAGS = $(AM_LDFLAGS) \
	-Wl,--wrap=ipc_connect_within,--wrap=ipc_disconnect,--wrap=ipc_call,--wrap=ipc_send,--wrap=ipc_conn_fd \
	-Wl,--wrap=ipc_conn_alive,--wrap=ipc_conn_dispatch,--wrap=g_timeout_add_full,--wrap=poll \
	-Wl,--wrap=__poll_chk
unit_tests += tests/unit/stonithd/test_first_read
tests_unit_stonithd_test_first_read_SOURCES = tests/unit/stonithd/test_first_read.c stonithd/daemon/fenced_cib.c
tests_unit_stonithd_test_first_read_LDADD = $(libfencer) $(libcibclient) $(CMOCKA_LIBS)
tests_unit_stonithd_test_first_read_LDFLAGS = $(AM_LDFLAGS) \
	-Wl,--wrap=cib_connect,--wrap=cib_attach,--wrap=cib_subscribe,--wrap=cib_send,--wrap=daemon_exit \
	-Wl,--wrap=fencer_expect_configuration,--wrap=fencer_configure
unit_tests += tests/unit/stonithd/test_agent_error
tests_unit_stonithd_test_agent_error_LDADD = $(libfencer) $(CMOCKA_LIBS)
endif

TESTS += tests/interop/stonithd/test_fencer.sh tests/interop/stonithd/test_fencer_agents.sh \
	tests/interop/stonithd/test_fencer_peers.sh
TESTS += tests/interop/stonithd/test_device_location.py tests/interop/stonithd/test_rehearsed_fencing.py

# For the fencer's metadata and for crm_resource --list-options
noinst_LIBRARIES += stonithd/libfencedoptions.a
stonithd_libfencedoptions_a_SOURCES = stonithd/daemon/fenced_options.c stonithd/daemon/fenced_options.h
libfencedoptions = stonithd/libfencedoptions.a $(libpcmkcommon)
