# What the daemons of this node add to the diagnosis
noinst_LIBRARIES += tools/liblivefacts.a
tools_liblivefacts_a_SOURCES = tools/live/live_facts.c tools/live/live_facts.h tools/live/live_votes.c \
	tools/live/live_votes.h
liblivefacts = tools/liblivefacts.a $(libcibclient) $(libdiagnosis) $(libstonithclient) $(libcontrollerclient) \
	corosync/client/libvotequorum.la corosync/client/libcmap.la corosync/client/libcfg.la \
	corosync/client/libcorosync_common.la

noinst_LIBRARIES += tools/libjudgementjson.a
tools_libjudgementjson_a_SOURCES = tools/live/judgement_json.c tools/live/judgement_json.h
libjudgementjson = tools/libjudgementjson.a $(librehearsal) $(JANSSON_LIBS)
TESTS += tests/unit/tools/test_status.py
