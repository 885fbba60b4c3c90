# What the daemons of this node add to the diagnosis
noinst_LTLIBRARIES += tools/liblivefacts.la
tools_liblivefacts_la_SOURCES = tools/live/live_facts.c tools/live/live_facts.h tools/live/live_votes.c \
	tools/live/live_votes.h
tools_liblivefacts_la_CFLAGS = $(AM_CFLAGS) $(XML_CFLAGS) $(GLIB_CFLAGS)
LIVE_DIAGNOSIS_LIBS = tools/liblivefacts.la $(DIAGNOSIS_LIBS) tools/libcontrollerclient.la tools/libstatus.la \
	cib/libcibclient.la corosync/client/libvotequorum.la corosync/client/libcmap.la corosync/client/libcfg.la \
	corosync/client/libcorosync_common.la
