# For quorate-check and quorate-roll: what may run on each node, how each is fenced, and the limits of a mixed cluster
pcmkdaemon_PROGRAMS += tools/quorate-check-nodes
tools_quorate_check_nodes_SOURCES = tools/check/check_nodes.c tools/check/parts.h tools/check/agents.c \
	tools/check/resources.c tools/check/fencing.c tools/check/generations.c \
	tools/cib/cib_source.c tools/cib/cib_source.h
tools_quorate_check_nodes_LDADD = $(libdiagnosis) $(libcibstore) $(libcibclient) $(libservices) $(JANSSON_LIBS)
TESTS += tests/unit/tools/test_check_nodes.py tests/unit/tools/test_check_agents.py
TESTS += tests/unit/tools/test_who_can_fence.py tests/unit/tools/test_check_generations.py
TESTS += tests/interop/tools/test_upgrade_preview.py
