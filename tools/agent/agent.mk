# quorate-test-agent
sbin_PROGRAMS += tools/quorate-test-agent
tools_quorate_test_agent_SOURCES = tools/agent/test_agent.c tools/agent/tester.h tools/agent/calls.c \
	tools/agent/family.c tools/agent/findings.c tools/agent/freezer.c tools/agent/in_use.c \
	tools/agent/reaction.c tools/agent/steps.c
tools_quorate_test_agent_LDADD = $(libpengine) $(libcibclient) $(libservices)
dist_man_MANS += doc/man/quorate-test-agent.8
