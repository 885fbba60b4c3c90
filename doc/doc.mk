# The guide and what it links to. The folders stay as in the sources, so that the links work.
nobase_dist_doc_DATA = README.md NEWS SECURITY.md CONTRIBUTING.md \
	doc/architecture.md \
	doc/claims.md doc/remote-nodes.md doc/transitions.md doc/web-design.md \
	doc/compatibility.md \
	doc/differences.md \
	doc/guide.md \
	doc/guide/agents.md doc/guide/migration.md doc/guide/monitoring.md doc/guide/operation.md \
	doc/guide/postgresql.md doc/guide/quorum-device.md doc/guide/remote-access.md doc/guide/sbd.md \
	doc/guide/troubleshooting.md doc/guide/automation.md doc/guide/by-hand.md doc/guide/drbd-nfs.md \
	doc/guide/gfs2.md doc/guide/iscsi.md doc/guide/two-nodes.md \
	doc/guide/resources.md doc/guide/constraints.md doc/guide/failures.md doc/guide/remote-nodes.md \
	doc/guide/access-control.md doc/guide/nodes.md doc/guide/backup.md \
	doc/reference/cluster-options.md doc/reference/environment.md doc/reference/fence-parameters.md \
	doc/reference/meta-attributes.md doc/reference/operations.md \
	doc/incidents.md \
	doc/limits.md \
	doc/performance.md doc/performance-design.md \
	doc/platforms.md \
	doc/advice.md doc/diagnosis.md doc/safety.md doc/terms.md \
	doc/simulation.md doc/twin.md doc/web-view.png \
	doc/status.md \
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
	doc/protocol/executor.md \
	doc/protocol/fencer.md \
	doc/protocol/generations.md \
	doc/protocol/messaging.md \
	doc/protocol/scheduler-decisions.md \
	doc/protocol/scheduler-input.md \
	doc/protocol/services.md \
	doc/protocol/totem.md
