# The configuration as a file, and the record for undo: for quorate export, plan, apply and undo
noinst_LIBRARIES += tools/libconfigurationcore.a
PURE_LIBS += tools/libconfigurationcore.a
tools_libconfigurationcore_a_SOURCES = tools/configuration/configuration.h tools/configuration/owned.c \
	tools/configuration/placeholders.c tools/configuration/differences.c tools/configuration/delta.c \
	tools/configuration/delta.h tools/configuration/undo.h tools/configuration/undo_record.c \
	tools/configuration/review.c tools/configuration/review.h tools/configuration/steps.c \
	tools/configuration/steps.h tools/configuration/adoption.c

noinst_LIBRARIES += tools/libconfiguration.a
tools_libconfiguration_a_SOURCES = tools/configuration/file.c tools/configuration/undo_file.c
libconfiguration = tools/libconfiguration.a tools/libconfigurationcore.a $(libplan) $(libadvice)

if HAVE_CMOCKA
unit_tests += tests/unit/tools/test_delta
tests_unit_tools_test_delta_LDADD = $(libconfiguration) $(CMOCKA_LIBS)
endif
TESTS += tests/unit/tools/test_configuration_files.py

quorate_SOURCES += tools/quorate/reconfigure.c tools/quorate/reconfigure.h tools/quorate/files.c \
	tools/quorate/crmsh.c tools/quorate/crmsh.h \
	tools/quorate/undo.c tools/cib/verify_host.c tools/cib/verify_host.h
quorate_LDADD += $(libconfiguration) $(libservices) corosync/client/libvotequorum.la \
	corosync/client/libcorosync_common.la
