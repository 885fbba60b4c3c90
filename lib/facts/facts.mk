# What corosync and pacemakerd report to the recorder of incidents
noinst_LIBRARIES += lib/facts/libfacts.a
lib_facts_libfacts_a_SOURCES = lib/facts/facts.c lib/facts/facts.h
libfacts = lib/facts/libfacts.a
