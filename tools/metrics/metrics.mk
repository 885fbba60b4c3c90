# Metrics for Prometheus
noinst_LIBRARIES += tools/libmetrics.a
tools_libmetrics_a_SOURCES = tools/metrics/metrics.h tools/metrics/metrics_internal.h tools/metrics/metrics_program.h \
	tools/metrics/metrics.c tools/metrics/metrics_cluster.c tools/metrics/metrics_corosync.c tools/metrics/metrics_drbd.c \
	tools/metrics/metrics_diagnosis.c tools/metrics/metrics_history.c tools/metrics/metrics_program.c tools/metrics/metrics_sbd.c
tools/metrics/%.o: AM_CPPFLAGS += -DCONFIGDIR='"$(configdir)"'
libmetrics = tools/libmetrics.a $(liblivefacts) $(libstatus) -lm
TESTS += tests/unit/tools/test_metrics.py tests/unit/tools/test_diagnosis_monitor.py
