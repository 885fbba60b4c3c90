# Targets of cib/ (cib)
noinst_LIBRARIES += cib/libcibcore.a
PURE_LIBS += cib/libcibcore.a
cib_libcibcore_a_SOURCES = \
	cib/document/acl.c cib/document/acl.h cib/document/acl_cleanup.c \
	cib/document/acl_admit.c cib/document/acl_status.c \
	cib/replication/cib_core.c cib/replication/cib_core.h cib/replication/core_private.h cib/replication/core_commit.c \
	cib/replication/core_exchange.c cib/replication/core_stamp.c cib/replication/core_size.c cib/replication/core_sync.c \
	cib/document/compare.c cib/document/compare.h cib/replication/stamp.c cib/replication/stamp.h \
	cib/replication/stamp_text.c cib/replication/core_calls.c cib/replication/core_log.c \
	cib/document/change_words.c cib/document/change_words.h \
	cib/document/id_index.c cib/document/id_index.h cib/document/id_path.c \
	cib/document/merge.c cib/document/ops.c cib/document/ops.h cib/document/sections.c \
	cib/document/patch.c cib/document/patch.h cib/document/patch1.c cib/document/patch_apply.c \
	cib/document/perform.c cib/document/perform.h \
	cib/document/track.c cib/document/track.h cib/document/transaction.c cib/document/transaction.h \
	cib/document/version.c cib/document/version.h
libcibcore = cib/libcibcore.a $(libpcmkrules)

# Schemas, files and the real world
noinst_LIBRARIES += cib/libcibstore.a
cib_libcibstore_a_SOURCES = \
	cib/document/env.c cib/document/env.h \
	cib/schema/schema.c cib/schema/schema.h cib/schema/schema_fault.c cib/schema/schema_fault.h \
	cib/schema/schema_transform.c cib/schema/schema_transform.h cib/schema/schema_to_3_0.c cib/schema/removed_options.h \
	cib/schema/schema_to_4_0.c cib/schema/schema_to_4_0.h cib/schema/schema_to_4_0_constraints.c cib/schema/schema_references.c \
	cib/schema/schema_files.c cib/schema/schema_files.h \
	cib/document/store.c cib/document/store.h
libcibstore = cib/libcibstore.a $(libcibcore) $(libpcmkcommon)

# What daemons and tools use to talk to the CIB
noinst_LIBRARIES += cib/libcibclient.a
cib_libcibclient_a_SOURCES = \
	cib/cib_client.h cib/client/client.c cib/client/client_daemon.c cib/client/client_file.c \
	cib/client/client_private.h cib/client/client_remote.c cib/cib_view.h cib/client/client_view.c
libcibclient = cib/libcibclient.a $(libcibstore) $(libremotestream)

# The daemon
pcmkdaemon_PROGRAMS += cib/pacemaker-based
legacy_links += pacemaker-based:cib
cib_pacemaker_based_SOURCES = \
	cib/daemon/based.c cib/daemon/based.h cib/daemon/based_disk.c cib/daemon/based_ipc.c \
	cib/daemon/based_files.c cib/daemon/based_peers.c cib/daemon/based_remote.c \
	cib/daemon/based_votes.c cib/daemon/login.c cib/daemon/login.h
cib_pacemaker_based_LDADD = $(libremotestream) $(libaccounts) $(libcibstore) $(libpcmkcluster) $(GNUTLS_LIBS) \
	corosync/client/libvotequorum.la

# Schemas: written by a script, one file a version and component
schema_files = \
	xml/acls-1.2.rng xml/acls-2.0.rng xml/acls-3.8.rng xml/alerts-2.10.rng \
	xml/alerts-2.5.rng xml/alerts-2.9.rng xml/alerts-3.5.rng xml/alerts-3.9.rng \
	xml/cib-1.0.rng xml/cib-1.2.rng xml/constraints-1.0.rng xml/constraints-1.2.rng \
	xml/constraints-2.1.rng xml/constraints-2.2.rng xml/constraints-2.3.rng xml/constraints-2.6.rng \
	xml/constraints-2.9.rng xml/constraints-3.0.rng xml/constraints-3.5.rng xml/constraints-3.6.rng \
	xml/constraints-3.7.rng xml/constraints-3.9.rng xml/constraints-next.rng xml/fencing-1.2.rng \
	xml/fencing-2.4.rng xml/nodes-1.0.rng xml/nodes-1.2.rng xml/nodes-1.3.rng \
	xml/nodes-2.9.rng xml/nodes-3.0.rng xml/nodes-3.4.rng xml/nodes-3.5.rng \
	xml/nodes-3.9.rng xml/nvset-1.3.rng xml/nvset-2.9.rng xml/nvset-3.0.rng \
	xml/nvset-3.4.rng xml/nvset-3.5.rng xml/nvset-3.9.rng xml/nvset.rng \
	xml/options-1.0.rng xml/options-3.0.rng xml/options-3.4.rng xml/options-3.5.rng \
	xml/options-3.9.rng xml/pacemaker-1.0.rng xml/pacemaker-1.2.rng xml/pacemaker-1.3.rng \
	xml/pacemaker-2.0.rng xml/pacemaker-2.1.rng xml/pacemaker-2.10.rng xml/pacemaker-2.2.rng \
	xml/pacemaker-2.3.rng xml/pacemaker-2.4.rng xml/pacemaker-2.5.rng xml/pacemaker-2.6.rng \
	xml/pacemaker-2.7.rng xml/pacemaker-2.8.rng xml/pacemaker-2.9.rng xml/pacemaker-3.0.rng \
	xml/pacemaker-3.1.rng xml/pacemaker-3.2.rng xml/pacemaker-3.3.rng xml/pacemaker-3.4.rng \
	xml/pacemaker-3.5.rng xml/pacemaker-3.6.rng xml/pacemaker-3.7.rng xml/pacemaker-3.8.rng \
	xml/pacemaker-3.9.rng xml/pacemaker-next.rng xml/resources-1.0.rng xml/resources-1.2.rng \
	xml/resources-1.3.rng xml/resources-2.10.rng xml/resources-2.7.rng xml/resources-2.8.rng \
	xml/resources-2.9.rng xml/resources-3.0.rng xml/resources-3.1.rng xml/resources-3.2.rng \
	xml/resources-3.4.rng xml/resources-3.5.rng xml/resources-3.7.rng xml/resources-3.9.rng \
	xml/rule-2.9.rng xml/rule-3.4.rng xml/rule-3.5.rng xml/rule-3.9.rng \
	xml/rule.rng xml/status-1.0.rng xml/tags-1.3.rng xml/tags-3.3.rng \
	xml/alerts-4.0.rng xml/constraints-4.0.rng xml/fencing-4.0.rng xml/nodes-4.0.rng \
	xml/nvset-4.0.rng xml/options-4.0.rng xml/pacemaker-3.10.rng xml/pacemaker-4.0.rng \
	xml/resources-4.0.rng xml/rule-4.0.rng xml/versions.rng
nodist_pcmkschema_DATA = $(schema_files)
EXTRA_DIST += xml/make-schemas.py
CLEANFILES += $(schema_files) xml/schemas.stamp
xml/schemas.stamp: xml/make-schemas.py
	$(AM_V_GEN)$(MKDIR_P) xml && $(PYTHON) $(top_srcdir)/xml/make-schemas.py xml && touch $@
$(schema_files): xml/schemas.stamp

if HAVE_CMOCKA
unit_tests += tests/unit/cib/test_cib_term_cases
tests_unit_cib_test_cib_term_cases_LDADD = $(libcibcore) $(CMOCKA_LIBS)

unit_tests += tests/unit/cib/test_cib_terms
tests_unit_cib_test_cib_terms_LDADD = $(libcibcore) $(CMOCKA_LIBS)

unit_tests += tests/unit/cib/test_change_log
tests_unit_cib_test_change_log_LDADD = $(libcibcore) $(CMOCKA_LIBS)
unit_tests += tests/unit/cib/test_cib_core
tests_unit_cib_test_cib_core_LDADD = $(libcibcore) $(CMOCKA_LIBS)

unit_tests += tests/unit/cib/test_cib_generations
tests_unit_cib_test_cib_generations_LDADD = $(libcibcore) $(CMOCKA_LIBS)

check_LIBRARIES += tests/unit/libcibmanager.a
tests_unit_libcibmanager_a_SOURCES = tests/unit/cib/one_manager.c tests/unit/cib/one_manager.h
libcibmanager = tests/unit/libcibmanager.a $(libcibcore) $(CMOCKA_LIBS)

unit_tests += tests/unit/cib/test_every_change
tests_unit_cib_test_every_change_LDADD = $(libcibmanager)

unit_tests += tests/unit/cib/test_replication_choice
tests_unit_cib_test_replication_choice_LDADD = $(libcibcore) $(CMOCKA_LIBS)

unit_tests += tests/unit/cib/test_replication_commit
tests_unit_cib_test_replication_commit_LDADD = $(libcibmanager)

unit_tests += tests/unit/cib/test_replication_copies
tests_unit_cib_test_replication_copies_LDADD = $(libcibmanager)

unit_tests += tests/unit/cib/test_replication_exchange
tests_unit_cib_test_replication_exchange_LDADD = $(libcibmanager)

unit_tests += tests/unit/cib/test_replication_replies
tests_unit_cib_test_replication_replies_LDADD = $(libcibmanager)

unit_tests += tests/unit/cib/test_replication_requests
tests_unit_cib_test_replication_requests_LDADD = $(libcibmanager)

unit_tests += tests/unit/cib/test_cib_access
tests_unit_cib_test_cib_access_LDADD = $(libcibcore) $(CMOCKA_LIBS)

unit_tests += tests/unit/cib/test_cib_index
tests_unit_cib_test_cib_index_LDADD = $(libcibcore) $(CMOCKA_LIBS)

unit_tests += tests/unit/cib/test_cib_patch
tests_unit_cib_test_cib_patch_LDADD = $(libcibcore) $(CMOCKA_LIBS)

unit_tests += tests/unit/cib/test_cib_schema
tests_unit_cib_test_cib_schema_LDADD = $(libcibstore) $(XSLT_LIBS) $(CMOCKA_LIBS)

unit_tests += tests/unit/cib/test_cib_store
tests_unit_cib_test_cib_store_LDADD = $(libcibstore) $(CMOCKA_LIBS)

unit_tests += tests/unit/cib/test_schema_files
tests_unit_cib_test_schema_files_LDADD = $(libcibstore) $(CMOCKA_LIBS)
endif

TESTS += tests/unit/cib/test_cib_file.sh tests/interop/cib/test_cib_tools.py tests/interop/cib/test_cib_daemon.sh \
	tests/interop/cib/test_cib_access.py tests/interop/cib/test_configuration.py \
	tests/interop/cib/test_mixed_cib.py tests/interop/cib/test_mixed_cib13.py tests/interop/cib/test_cib_remote.sh
check_PROGRAMS += tests/interop/cib/cib_probe
tests_interop_cib_cib_probe_LDADD = $(libcibclient)

sharepkgconfigdir = $(datadir)/pkgconfig
nodist_sharepkgconfig_DATA = cib/pacemaker-schemas.pc
EXTRA_DIST += cib/pacemaker-schemas.pc.in
CLEANFILES += cib/pacemaker-schemas.pc

TESTS += tests/unit/tools/test_schema_fault.py
