# The display of a cluster's status, for crm_mon, crm_resource and crm_simulate
noinst_LTLIBRARIES += tools/libstatus.la
tools_libstatus_la_SOURCES = tools/status/status.h tools/status/status_internal.h tools/status/status_resources.c \
	tools/status/status_resources_xml.c tools/status/status_cluster.c tools/status/status_history.c \
	tools/status/status_fencing.c tools/status/status_fencing.h
tools_libstatus_la_CFLAGS = $(AM_CFLAGS) $(GLIB_CFLAGS) $(XML_CFLAGS)
tools_libstatus_la_LIBADD = stonithd/libstonithclient.la stonithd/libfencedevice.la \
	pacemaker/common/libpcmkcommon.la

# STATUS_STEP=1 compares all recorded states
TESTS += tests/interop/tools/test_status_output.py
dist_check_SCRIPTS += tests/interop/tools/test_status_output.py
