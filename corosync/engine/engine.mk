# Targets of corosync/engine/ and corosync/net/: the daemon

# synchronisation protocol: pure
noinst_LIBRARIES += corosync/engine/libsynccore.a
PURE_LIBS += corosync/engine/libsynccore.a
corosync_engine_libsynccore_a_SOURCES = corosync/engine/sync_core.h corosync/engine/sync_core.c
libsynccore = corosync/engine/libsynccore.a

# cmap store and configuration: used by the daemon and by tests
noinst_LIBRARIES += corosync/engine/libengineconf.a
corosync_engine_libengineconf_a_SOURCES = \
	corosync/engine/conf/icmap.h corosync/engine/conf/low_bytes.h corosync/engine/conf/icmap.c \
	corosync/engine/conf/conf_parse.h corosync/engine/conf/conf_parse.c \
	corosync/engine/conf/conf_digest.h corosync/engine/conf/conf_digest.c \
	corosync/engine/conf/conf_keys.h corosync/engine/conf/conf_keys.c \
	corosync/engine/conf/conf_lint.h corosync/engine/conf/conf_lint.c \
	corosync/engine/conf/conf_check.h corosync/engine/conf/conf_check.c \
	corosync/engine/conf/conf_notes.h corosync/engine/conf/conf_notes.c \
	corosync/engine/conf/local_node.c \
	corosync/engine/conf/deadline.h corosync/engine/conf/names.h corosync/engine/conf/names.c \
	corosync/engine/conf/totem_conf.h corosync/engine/conf/totem_conf.c corosync/engine/conf/totem_validate.c \
	corosync/net/net_conf.h corosync/net/net_conf.c
libengineconf = corosync/engine/libengineconf.a $(libtotemcore) $(libnearestname)

noinst_LIBRARIES += corosync/net/libnet.a
corosync_net_libnet_a_SOURCES = \
	corosync/net/net.h corosync/net/net.c corosync/net/transport.h \
	corosync/net/knet.h corosync/net/knet.c corosync/net/knet_links.c corosync/net/knet_worker.c \
	corosync/net/dscp.c corosync/net/dscp.h \
	corosync/net/knet_stats.c \
	corosync/net/nozzle.h corosync/net/nozzle.c corosync/net/nozzle_library.h corosync/net/nozzle_library.c \
	corosync/net/paths.h corosync/net/paths.c corosync/net/pieces.c \
	corosync/net/udp.c
libnet = corosync/net/libnet.a $(libengineconf) $(QB_LIBS) $(KNET_LIBS) $(LTDL_LIBS)

# service.h's users outside the engine take log.h and libqb with it
sbin_PROGRAMS += corosync/engine/corosync
corosync_engine_corosync_SOURCES = \
	corosync/engine/engine.h corosync/engine/service.h corosync/engine/log.h \
	corosync/engine/main.c \
	corosync/engine/backlog.c \
	corosync/engine/clock.h corosync/engine/clock.c \
	corosync/engine/conf_log.c \
	corosync/engine/ipc.c \
	corosync/engine/leftovers.c \
	corosync/engine/loader.c \
	corosync/engine/log_writer.h corosync/engine/log_writer.c \
	corosync/engine/logconf.c \
	corosync/engine/members.c \
	corosync/engine/process.c \
	corosync/engine/reload.c \
	corosync/engine/ring.c \
	corosync/engine/ring_id.c \
	corosync/engine/stats.c \
	corosync/engine/timer.c
corosync/engine/%.o: AM_CFLAGS += -fmacro-prefix-map=$(srcdir)/corosync/engine/=
corosync_engine_corosync_LDADD = $(libidentity) $(libengineservices) $(libnet) $(libsynccore) $(SYSTEMD_LIBS) \
	$(libfacts) $(libwritten)

# corosync.conf as the daemon reads it, for quorate-check
pcmkdaemon_PROGRAMS += corosync/engine/quorate-check-conf
corosync_engine_quorate_check_conf_SOURCES = corosync/engine/conf_print.c
corosync_engine_quorate_check_conf_LDADD = $(libnet) $(libwritten)

# unit, example configuration, defaults, log rotation; directories of state and configuration
nodist_systemdsystemunit_DATA += corosync/engine/dist/corosync.service
EXTRA_DIST += corosync/engine/dist/corosync.service.in
CLEANFILES += corosync/engine/dist/corosync.service
corosyncconfdir = $(sysconfdir)/corosync
dist_corosyncconf_DATA = corosync/engine/dist/corosync.conf.example
settings += corosync/engine/dist/corosync.default:$(configdir)/corosync \
	corosync/engine/dist/corosync.logrotate:$(sysconfdir)/logrotate.d/corosync
install-data-hook: install-corosync-folders
install-corosync-folders:
	$(MKDIR_P) $(DESTDIR)$(sysconfdir)/corosync/uidgid.d $(DESTDIR)$(localstatedir)/lib/corosync \
		$(DESTDIR)$(localstatedir)/log/corosync
.PHONY: install-corosync-folders

TESTS += tests/interop/corosync/test_loaded_libraries.sh
TESTS += tests/unit/corosync/test_conf_mistakes.py

if HAVE_CMOCKA
unit_tests += tests/unit/corosync/test_icmap tests/unit/corosync/test_corosync_conf \
	tests/unit/corosync/test_reload tests/unit/corosync/test_ring_id tests/unit/corosync/test_sync_core
tests_unit_corosync_test_icmap_LDADD = $(libengineconf) $(CMOCKA_LIBS)
tests_unit_corosync_test_corosync_conf_LDADD = $(libengineconf) $(CMOCKA_LIBS)
tests_unit_corosync_test_reload_SOURCES = tests/unit/corosync/test_reload.c corosync/engine/reload.c \
	corosync/engine/conf_log.c
tests_unit_corosync_test_reload_LDADD = $(libengineconf) $(CMOCKA_LIBS) $(QB_LIBS)
unit_tests += tests/unit/corosync/test_net_paths
tests_unit_corosync_test_net_paths_SOURCES = tests/unit/corosync/test_net_paths.c corosync/net/paths.c \
	corosync/net/pieces.c
tests_unit_corosync_test_net_paths_LDADD = $(libengineconf) $(CMOCKA_LIBS) $(QB_LIBS)
tests_unit_corosync_test_ring_id_SOURCES = tests/unit/corosync/test_ring_id.c corosync/engine/ring_id.c
tests_unit_corosync_test_ring_id_LDADD = $(CMOCKA_LIBS) $(QB_LIBS)
tests_unit_corosync_test_sync_core_LDADD = $(libsynccore) $(CMOCKA_LIBS)
endif

# the daemon as a process, and rings of our daemons and Debian's
check_PROGRAMS += tests/interop/corosync/ipc_damage
tests_interop_corosync_ipc_damage_LDADD = $(QB_LIBS)
check_PROGRAMS += tests/interop/corosync/small_corosync
tests_interop_corosync_small_corosync_SOURCES = tests/interop/corosync/small_machine.c
tests_interop_corosync_small_corosync_LDFLAGS = $(AM_LDFLAGS) -Wl,--wrap=sysconf
tests_interop_corosync_small_corosync_LDADD = $(corosync_engine_corosync_OBJECTS) \
	$(corosync_engine_corosync_LDADD)
tests_interop_corosync_small_corosync_DEPENDENCIES = corosync/engine/corosync
TESTS += tests/interop/corosync/test_daemon.sh tests/interop/corosync/test_mixed_ring.sh tests/interop/corosync/test_nozzle.sh \
	tests/interop/corosync/test_leaving.sh
TESTS += tests/interop/corosync/test_links.py tests/interop/corosync/test_bad_links.py \
	tests/interop/corosync/test_conf_files.py

check_PROGRAMS += tests/unit/corosync/test_knet_restart
TESTS += tests/unit/corosync/test_knet_restart
tests_unit_corosync_test_knet_restart_LDADD = $(libnet)
