# Targets of agents/ (agents)
dist_ocfpcmk_SCRIPTS += \
	agents/ocf/ClusterMon \
	agents/ocf/Dummy \
	agents/ocf/HealthCPU \
	agents/ocf/HealthIOWait \
	agents/ocf/HealthSMART \
	agents/ocf/Stateful \
	agents/ocf/SysInfo \
	agents/ocf/attribute \
	agents/ocf/controld \
	agents/ocf/ifspeed \
	agents/ocf/o2cb \
	agents/ocf/ping \
	agents/ocf/remote

# fence_dummy is for tests: the package fence-agents has one of that name
dist_sbin_SCRIPTS += agents/fence/fence_legacy agents/fence/fence_watchdog
EXTRA_DIST += agents/fence/fence_dummy

dist_alerts_DATA += \
	agents/alerts/alert_file.sh.sample \
	agents/alerts/alert_smtp.sh.sample \
	agents/alerts/alert_snmp.sh.sample

dist_alerts_SCRIPTS = agents/alerts/alert_webhook.sh

TESTS += tests/unit/agents/test_agents.sh
TESTS += tests/unit/agents/test_webhook.py
TESTS += tests/interop/tools/test_agent_parameters.py
