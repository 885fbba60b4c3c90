# Metrics for Prometheus
noinst_LTLIBRARIES += tools/libmetrics.la
tools_libmetrics_la_SOURCES = tools/metrics/metrics.h tools/metrics/metrics_internal.h tools/metrics/metrics_program.h \
	tools/metrics/metrics.c tools/metrics/metrics_cluster.c tools/metrics/metrics_corosync.c tools/metrics/metrics_drbd.c \
	tools/metrics/metrics_diagnosis.c tools/metrics/metrics_history.c tools/metrics/metrics_program.c tools/metrics/metrics_sbd.c
tools_libmetrics_la_CFLAGS = $(AM_CFLAGS) $(GLIB_CFLAGS) $(XML_CFLAGS) -DCONFIGDIR='"$(configdir)"'
tools_libmetrics_la_LIBADD = tools/libstatus.la corosync/client/libvotequorum.la corosync/client/libcfg.la \
	corosync/client/libcmap.la -lm
TESTS += tests/unit/tools/test_metrics.py tests/unit/tools/test_diagnosis_monitor.py
dist_check_SCRIPTS += tests/unit/tools/test_metrics.py tests/unit/tools/test_diagnosis_monitor.py
EXTRA_DIST += tests/unit/tools/metrics_cib.xml
