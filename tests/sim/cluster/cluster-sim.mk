# The whole stack in one process, tests/sim/README.md
check_PROGRAMS += tests/sim/cluster/cluster-sim
TESTS += tests/sim/cluster/cluster-sim
tests_sim_cluster_cluster_sim_SOURCES = \
	tests/sim/totem/sim.h \
	tests/sim/totem/app.c \
	tests/sim/totem/check.c \
	tests/sim/totem/device.c \
	tests/sim/totem/events.c \
	tests/sim/totem/layers.c \
	tests/sim/totem/names.h \
	tests/sim/totem/network.c \
	tests/sim/totem/node.c \
	tests/sim/totem/promptness.c \
	tests/sim/totem/quorum.c \
	tests/sim/totem/trace.c \
	tests/sim/cluster/cluster.h tests/sim/cluster/controld.h \
	tests/sim/cluster/admin.c \
	tests/sim/cluster/agents.c \
	tests/sim/cluster/attrd.c \
	tests/sim/cluster/based.c \
	tests/sim/cluster/busy/busy.h tests/sim/cluster/busy/delay.c tests/sim/cluster/busy/run.c \
	tests/sim/cluster/by_hand.c tests/sim/cluster/by_hand.h \
	tests/sim/cluster/caution.c tests/sim/cluster/caution.h \
	tests/sim/cluster/changes.c \
	tests/sim/cluster/claims.c tests/sim/cluster/claims.h \
	tests/sim/cluster/config.c \
	tests/sim/cluster/controld.c \
	tests/sim/cluster/controld_parts.c \
	tests/sim/cluster/disks.c \
	tests/sim/cluster/excuses.c tests/sim/cluster/excuses.h \
	tests/sim/cluster/execd.c \
	tests/sim/cluster/faults.c \
	tests/sim/cluster/fence_agents.c \
	tests/sim/cluster/fence_plans.c \
	tests/sim/cluster/fence_rehearsals.c \
	tests/sim/cluster/fence_repeats.c \
	tests/sim/cluster/fence_reports.c \
	tests/sim/cluster/fence_seeds.c \
	tests/sim/cluster/fenced.c tests/sim/cluster/fencing.h \
	tests/sim/cluster/forecasts/command.c tests/sim/cluster/forecasts/compare.c \
	tests/sim/cluster/forecasts/access.c tests/sim/cluster/forecasts/mishaps.c \
	tests/sim/cluster/forecasts/results.c tests/sim/cluster/forecasts/parts.h \
	tests/sim/cluster/forecasts/forecasts.h tests/sim/cluster/forecasts/world.c \
	tests/sim/cluster/graphs.c \
	tests/sim/cluster/groups.c \
	tests/sim/cluster/guests.c \
	tests/sim/cluster/healthy/agents.c \
	tests/sim/cluster/healthy/configuration.c \
	tests/sim/cluster/healthy/exceptions.c \
	tests/sim/cluster/healthy/failure.c \
	tests/sim/cluster/healthy/generate.c \
	tests/sim/cluster/healthy/harm.c \
	tests/sim/cluster/healthy/healthy.h \
	tests/sim/cluster/healthy/model.c \
	tests/sim/cluster/healthy/model.h \
	tests/sim/cluster/healthy/notifications.c \
	tests/sim/cluster/healthy/orders.c \
	tests/sim/cluster/healthy/requests.c \
	tests/sim/cluster/healthy/routines.c \
	tests/sim/cluster/healthy/run.c \
	tests/sim/cluster/healthy/stacks.c \
	tests/sim/cluster/healthy/waiting.c \
	tests/sim/cluster/host.c \
	tests/sim/cluster/idle.c tests/sim/cluster/idle.h \
	tests/sim/cluster/incidents.c tests/sim/cluster/incidents.h \
	tests/sim/cluster/invariants.c \
	tests/sim/cluster/main.c \
	tests/sim/cluster/memory.c tests/sim/cluster/memory.h \
	tests/sim/cluster/pauses.c tests/sim/cluster/pauses.h \
	tests/sim/cluster/pending/calls.c \
	tests/sim/cluster/pending/configuration.c \
	tests/sim/cluster/pending/events.c \
	tests/sim/cluster/pending/exceptions.c \
	tests/sim/cluster/pending/operations.c \
	tests/sim/cluster/pending/pending.h \
	tests/sim/cluster/pending/table.c \
	tests/sim/cluster/pending/trial.h \
	tests/sim/cluster/pending/verdict.c \
	tests/sim/cluster/power.c \
	tests/sim/cluster/rehearsals.c tests/sim/cluster/rehearsals.h \
	tests/sim/cluster/answers.c \
	tests/sim/cluster/record_disks.c tests/sim/cluster/record_disks.h \
	tests/sim/cluster/recorders.c tests/sim/cluster/recorders.h \
	tests/sim/cluster/remote.c \
	tests/sim/cluster/repeats.c \
	tests/sim/cluster/sbd.c \
	tests/sim/cluster/scenario.c \
	tests/sim/cluster/scenarios/again.c \
	tests/sim/cluster/scenarios/by_hand.c \
	tests/sim/cluster/scenarios/cib.c \
	tests/sim/cluster/scenarios/common.c tests/sim/cluster/scenarios/common.h \
	tests/sim/cluster/scenarios/daemons.c \
	tests/sim/cluster/scenarios/devices.c tests/sim/cluster/scenarios/devices.h \
	tests/sim/cluster/scenarios/disks.c \
	tests/sim/cluster/scenarios/fencing.c \
	tests/sim/cluster/scenarios/known_daemons.c \
	tests/sim/cluster/scenarios/known_fencing.c \
	tests/sim/cluster/scenarios/known_remote.c \
	tests/sim/cluster/scenarios/known_resources.c \
	tests/sim/cluster/scenarios/levels.c \
	tests/sim/cluster/scenarios/what_if.c \
	tests/sim/cluster/scenarios/lists.c \
	tests/sim/cluster/scenarios/losses.c \
	tests/sim/cluster/scenarios/membership.c \
	tests/sim/cluster/scenarios/migration.c \
	tests/sim/cluster/scenarios/orders.c \
	tests/sim/cluster/scenarios/reasons.c tests/sim/cluster/reasons.h \
	tests/sim/cluster/scenarios/refencing.c \
	tests/sim/cluster/scenarios/remote.c \
	tests/sim/cluster/scenarios/remote_stop.c \
	tests/sim/cluster/scenarios/resources.c \
	tests/sim/cluster/scenarios/restarts.c \
	tests/sim/cluster/scenarios/scenarios.c tests/sim/cluster/scenarios/scenarios.h \
	tests/sim/cluster/scenarios/shutdown.c \
	tests/sim/cluster/scenarios/supervisor.c \
	tests/sim/cluster/scenarios/transitions.c \
	tests/sim/cluster/scenarios/unprobed.c \
	tests/sim/cluster/scenarios/known_watchdog.c \
	tests/sim/cluster/scenarios/values.c \
	tests/sim/cluster/scenarios/waits.c \
	tests/sim/cluster/scenarios/watchdog_left.c \
	tests/sim/cluster/scenarios/watchdog.c \
	tests/sim/cluster/schedulerd.c \
	tests/sim/cluster/statuses.c tests/sim/cluster/statuses.h \
	tests/sim/cluster/shapes.c tests/sim/cluster/shapes.h \
	tests/sim/cluster/statements.c tests/sim/cluster/statements.h \
	tests/sim/cluster/sweep.c \
	tests/sim/cluster/tasks.c \
	tests/sim/cluster/texts.c tests/sim/cluster/texts.h \
	tests/sim/cluster/traffic.c \
	tests/sim/cluster/trees.c \
	tests/sim/cluster/truth.c tests/sim/cluster/truth.h \
	tests/sim/cluster/unattended/exceptions.c \
	tests/sim/cluster/unattended/lasting.c \
	tests/sim/cluster/unattended/run.c \
	tests/sim/cluster/unattended/services.c \
	tests/sim/cluster/unattended/unattended.h
tests_sim_cluster_cluster_sim_LDFLAGS = $(AM_LDFLAGS) -Wl,--wrap=xml_parse,--wrap=xml_digest_v2
tests_sim_cluster_cluster_sim_LDADD = tools/libconfigurationcore.a $(libexecution) $(libincidents) \
	$(libreasons) $(libsynccore) $(libcpgcore) $(libvotequorumcore) $(libtotemcore) \
	$(libcrmdcore) $(libattrdcore) $(liblauncher) $(libcibcore) $(libexecutorcore) $(librehearsal) $(libfencer)
TESTS += tests/sim/test_names.sh tests/sim/test_healthy_schema.py
