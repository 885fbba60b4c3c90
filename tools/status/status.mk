# The display of a cluster's status, for crm_mon, crm_resource and crm_simulate
noinst_LIBRARIES += tools/libstatus.a
tools_libstatus_a_SOURCES = tools/status/status.h tools/status/status_internal.h tools/status/status_resources.c \
	tools/status/status_resources_xml.c tools/status/status_cluster.c tools/status/status_history.c \
	tools/status/status_fencing.c tools/status/status_fencing.h
libstatus = tools/libstatus.a $(libstonithclient) $(libfencedevice)

# STATUS_STEP=1 compares all recorded states
TESTS += tests/interop/tools/test_status_output.py
