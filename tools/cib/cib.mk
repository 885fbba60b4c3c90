# Tools that read and change the CIB
sbin_PROGRAMS += tools/cibadmin
tools_cibadmin_SOURCES = tools/cib/cibadmin.c tools/cib/access_view.c tools/cib/access_view.h \
	tools/cib/print.c tools/cib/print.h
tools_cibadmin_CFLAGS = $(AM_CFLAGS) $(XML_CFLAGS) $(GLIB_CFLAGS)
tools_cibadmin_LDADD = cib/libcibclient.la $(XML_LIBS) $(GLIB_LIBS)

sbin_PROGRAMS += tools/crm_attribute
tools_crm_attribute_SOURCES = tools/cib/crm_attribute.c
tools_crm_attribute_CFLAGS = $(AM_CFLAGS) $(XML_CFLAGS) $(GLIB_CFLAGS)
tools_crm_attribute_LDADD = pacemaker/common/liboptionlist.la pacemaker/common/libpcmkrules.la \
	tools/libcontrollerclient.la cib/libcibclient.la pacemaker/attrd/libattrdclient.la \
	pacemaker/cluster/libpcmkcluster.la $(XML_LIBS) $(GLIB_LIBS)

sbin_PROGRAMS += tools/crm_diff
tools_crm_diff_SOURCES = tools/cib/crm_diff.c tools/cib/print.c tools/cib/print.h
tools_crm_diff_CFLAGS = $(AM_CFLAGS) $(XML_CFLAGS) $(GLIB_CFLAGS)
tools_crm_diff_LDADD = cib/libcibcore.la pacemaker/common/libpcmkcommon.la $(XML_LIBS) $(GLIB_LIBS)

sbin_PROGRAMS += tools/crm_shadow
tools_crm_shadow_SOURCES = tools/cib/crm_shadow.c tools/cib/patch_text.c tools/cib/patch_text.h \
	tools/cib/print.c tools/cib/print.h
tools_crm_shadow_CFLAGS = $(AM_CFLAGS) $(XML_CFLAGS) $(GLIB_CFLAGS)
tools_crm_shadow_LDADD = cib/libcibclient.la $(XML_LIBS) $(GLIB_LIBS)

sbin_PROGRAMS += tools/crm_verify
tools_crm_verify_SOURCES = tools/cib/crm_verify.c tools/cib/cib_source.c tools/cib/cib_source.h \
	tools/cib/verify_host.c tools/cib/verify_host.h
tools_crm_verify_CFLAGS = $(AM_CFLAGS) $(XML_CFLAGS) $(GLIB_CFLAGS)
tools_crm_verify_LDADD = $(ADVICE_LIBS) pacemaker/services/libservices.la corosync/client/libvotequorum.la \
	corosync/client/libcorosync_common.la $(XML_LIBS) $(GLIB_LIBS)

sbin_PROGRAMS += tools/crm_rule
tools_crm_rule_SOURCES = tools/cib/crm_rule.c tools/cib/cib_source.c tools/cib/cib_source.h
tools_crm_rule_CFLAGS = $(AM_CFLAGS) $(XML_CFLAGS) $(GLIB_CFLAGS)
tools_crm_rule_LDADD = cib/libcibclient.la pacemaker/common/libpcmkrules.la $(XML_LIBS) $(GLIB_LIBS)

dist_sbin_SCRIPTS += tools/cib/crm_standby tools/cib/crm_master tools/cib/crm_failcount tools/cib/cibsecret

sbin_PROGRAMS += tools/iso8601
tools_iso8601_SOURCES = tools/cib/iso8601.c
tools_iso8601_CFLAGS = $(AM_CFLAGS) $(GLIB_CFLAGS) $(XML_CFLAGS)
tools_iso8601_LDADD = pacemaker/common/libpcmkrules.la pacemaker/common/libpcmkcommon.la $(GLIB_LIBS)

sbin_PROGRAMS += tools/crm_ticket
tools_crm_ticket_SOURCES = tools/cib/crm_ticket.c tools/cib/ticket_xml.c tools/cib/ticket_xml.h \
	tools/cib/print.c tools/cib/print.h
tools_crm_ticket_CFLAGS = $(AM_CFLAGS) $(XML_CFLAGS) $(GLIB_CFLAGS)
tools_crm_ticket_LDADD = cib/libcibclient.la pacemaker/common/libpcmkrules.la $(XML_LIBS) $(GLIB_LIBS)

TESTS += tests/interop/tools/test_commands.py tests/interop/tools/test_tool_output.py \
	tests/interop/tools/test_tool_options.py tests/interop/tools/test_user_tools.py \
	tests/interop/tools/test_damaged_files.py tests/interop/tools/test_scripts.sh
TESTS += tests/interop/tools/test_own_words.py
dist_check_SCRIPTS += tests/interop/tools/test_own_words.py
dist_check_SCRIPTS += tests/interop/tools/test_commands.py tests/interop/tools/test_tool_output.py \
	tests/interop/tools/test_tool_options.py tests/interop/tools/test_user_tools.py \
	tests/interop/tools/test_damaged_files.py tests/interop/tools/test_scripts.sh
EXTRA_DIST += tests/interop/tools/commands/cib.xml tests/interop/tools/commands/commands.txt \
	tests/interop/tools/commands/differences.txt
TESTS += tests/unit/tools/test_xml_results.py
dist_check_SCRIPTS += tests/unit/tools/test_xml_results.py
# one file of cases a subject
TESTS += tests/interop/tools/test_commands13.py
dist_check_SCRIPTS += tests/interop/tools/test_commands13.py
EXTRA_DIST += tests/interop/tools/commands13 tests/interop/tools/additions.py
