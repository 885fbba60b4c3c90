# What corosync and pacemakerd report to the recorder of incidents
noinst_LIBRARIES += facts/libfacts.a
facts_libfacts_a_SOURCES = facts/facts.c facts/facts.h
libfacts = facts/libfacts.a
