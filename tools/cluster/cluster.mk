# Tools that ask the daemons
noinst_LIBRARIES += tools/libcontrollerclient.a
tools_libcontrollerclient_a_SOURCES = tools/cluster/controller_client.c tools/cluster/controller_client.h
libcontrollerclient = tools/libcontrollerclient.a $(libpcmkcommon)

sbin_PROGRAMS += attrd_updater crm_error crm_node crmadmin
attrd_updater_SOURCES = tools/cluster/attrd_updater.c
attrd_updater_LDADD = $(libattrdclient)

crm_error_SOURCES = tools/cluster/crm_error.c
crm_error_LDADD = $(libpcmkcommon)

crm_node_SOURCES = tools/cluster/crm_node.c
crm_node_LDADD = $(libcontrollerclient) $(libattrdclient) $(libcibclient)

crmadmin_SOURCES = tools/cluster/crmadmin.c
crmadmin_LDADD = $(libcontrollerclient) $(libcibclient)

sbin_PROGRAMS += stonith_admin
stonith_admin_SOURCES = tools/cluster/stonith_admin.c
stonith_admin_LDADD = $(libfencedevice) $(libstonithclient) $(liblrmdclient)

dist_sbin_SCRIPTS += tools/cluster/crm_report
pcmkdaemon_PROGRAMS += tools/quorate-mask
tools_quorate_mask_SOURCES = tools/cluster/mask.c
tools_quorate_mask_LDADD = $(libservices)

dist_man_MANS += doc/man/attrd_updater.8 doc/man/crm_error.8 doc/man/crm_node.8 doc/man/crmadmin.8 \
	doc/man/stonith_admin.8

TESTS += tests/unit/tools/test_known_faults.py
