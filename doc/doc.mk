# The guide and what it links to. The folders stay as in the sources, so that the links work.
nobase_dist_doc_DATA = README.md NEWS SECURITY.md CONTRIBUTING.md \
	doc/README.md doc/guide.md \
	doc/advice.md doc/diagnosis.md doc/differences.md doc/incidents.md doc/known-faults.md \
	doc/performance.md doc/platforms.md doc/safety.md doc/testing.md doc/web-view.png \
	doc/guide/access-control.md doc/guide/agents.md doc/guide/automation.md doc/guide/backup.md \
	doc/guide/application.md doc/guide/configuration-in-git.md \
	doc/guide/constraints.md doc/guide/drbd-nfs.md doc/guide/failures.md doc/guide/gfs2.md doc/guide/iscsi.md \
	doc/guide/migration.md doc/guide/monitoring.md doc/guide/nodes.md doc/guide/operation.md doc/guide/pcs.md \
	doc/guide/postgresql.md doc/guide/quorum-device.md doc/guide/remote-access.md doc/guide/remote-nodes.md \
	doc/guide/resources.md doc/guide/sbd.md doc/guide/troubleshooting.md doc/guide/two-nodes.md \
	doc/guide/last-node.md doc/guide/links.md doc/guide/outage.md doc/guide/report.md doc/guide/whole-cluster.md \
	doc/guide/virtual-fencing.md doc/guide/virtual-machines.md doc/guide/watchdog.md \
	doc/guide/corosync-conf.md doc/guide/status.md doc/reference/limits.md doc/design/bad-links.md \
	doc/reference/cluster-options.md doc/reference/environment.md doc/reference/fence-parameters.md \
	doc/reference/meta-attributes.md doc/reference/operations.md \
	doc/reference/acls.md doc/reference/alerts.md doc/reference/bundles.md doc/reference/configuration.md \
	doc/reference/constraints.md doc/reference/fencing-levels.md doc/reference/nodes.md \
	doc/reference/resources.md doc/reference/rules.md doc/reference/tickets.md \
	doc/concepts.md doc/guide/alerts.md doc/guide/bundles.md doc/guide/tickets.md \
	doc/design/own-rules.md doc/design/values.md doc/design/hints.md doc/design/execution.md doc/design/plans.md \
	doc/design/README.md doc/design/history.md doc/design/packaging.md doc/design/reasons.md doc/design/waits.md \
	doc/design/architecture.md doc/design/cib-stamps.md doc/design/claims.md doc/design/remote-connections.md \
	doc/design/configuration-files.md doc/design/departures.md \
	doc/design/costs.md doc/design/fencing.md doc/design/scheduler.md doc/design/speed.md doc/design/transitions.md \
	doc/examples/counter-agent doc/examples/leader-agent \
	doc/examples/grafana-dashboard.json \
	doc/examples/prometheus-alerts.yml \
	doc/examples/web-cluster.crm \
	doc/examples/web-cluster.xml \
	doc/protocol/README.md \
	doc/protocol/agents-and-tools.md \
	doc/protocol/cib.md \
	doc/protocol/config-and-tools.md \
	doc/protocol/controller.md \
	doc/protocol/differences.md \
	doc/protocol/executor.md \
	doc/protocol/fencer.md \
	doc/protocol/generations.md \
	doc/protocol/messaging.md \
	doc/protocol/scheduler-decisions.md \
	doc/protocol/scheduler-input.md \
	doc/protocol/services.md \
	doc/protocol/totem.md
