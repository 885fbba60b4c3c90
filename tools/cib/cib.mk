# Tools that read and change the CIB
sbin_PROGRAMS += tools/cibadmin
tools_cibadmin_SOURCES = tools/cib/cibadmin.c tools/cib/access_view.c tools/cib/access_view.h \
	tools/cib/print.c tools/cib/print.h
tools_cibadmin_LDADD = $(libcibclient)

sbin_PROGRAMS += tools/crm_attribute
tools_crm_attribute_SOURCES = tools/cib/crm_attribute.c tools/cib/pairs.c tools/cib/pairs.h
tools_crm_attribute_LDADD = $(liboptionlist) $(libcontrollerclient) $(libcibclient) $(libattrdclient) \
	$(libpcmkcluster)

sbin_PROGRAMS += tools/crm_diff
tools_crm_diff_SOURCES = tools/cib/crm_diff.c tools/cib/print.c tools/cib/print.h
tools_crm_diff_LDADD = $(libcibcore) $(libpcmkcommon)

sbin_PROGRAMS += tools/crm_shadow
tools_crm_shadow_SOURCES = tools/cib/crm_shadow.c tools/cib/patch_text.c tools/cib/patch_text.h \
	tools/cib/print.c tools/cib/print.h
tools_crm_shadow_LDADD = $(libcibclient)

sbin_PROGRAMS += tools/crm_verify
tools_crm_verify_SOURCES = tools/cib/crm_verify.c tools/cib/cib_source.c tools/cib/cib_source.h \
	tools/cib/verify_host.c tools/cib/verify_host.h
tools_crm_verify_LDADD = $(libadvice) $(libcibclient) $(libservices) corosync/client/libvotequorum.la \
	corosync/client/libcorosync_common.la

sbin_PROGRAMS += tools/crm_rule
tools_crm_rule_SOURCES = tools/cib/crm_rule.c tools/cib/cib_source.c tools/cib/cib_source.h
tools_crm_rule_LDADD = $(libcibclient)

dist_sbin_SCRIPTS += tools/cib/crm_standby tools/cib/crm_master tools/cib/crm_failcount tools/cib/cibsecret

sbin_PROGRAMS += tools/iso8601
tools_iso8601_SOURCES = tools/cib/iso8601.c
tools_iso8601_LDADD = $(libpcmkcommon)

sbin_PROGRAMS += tools/crm_ticket
tools_crm_ticket_SOURCES = tools/cib/crm_ticket.c tools/cib/ticket_xml.c tools/cib/ticket_xml.h \
	tools/cib/print.c tools/cib/print.h
tools_crm_ticket_LDADD = $(libcibclient)

TESTS += tests/interop/tools/test_commands.py tests/interop/tools/test_tool_output.py \
	tests/interop/tools/test_tool_options.py tests/interop/tools/test_user_tools.py \
	tests/interop/tools/test_damaged_files.py tests/interop/tools/test_scripts.sh
TESTS += tests/interop/tools/test_own_words.py tests/interop/tools/test_own_messages.py
TESTS += tests/unit/tools/test_xml_results.py
