# Alert rules for Prometheus on the metrics of crm_mon --output-as=prometheus. Copy the file, change the times and
# severities to yours, and name it under rule_files in prometheus.yml. Give each target the label cluster.
groups:
  - name: ha-cluster
    rules:
      # No node has the status of Pacemaker. With the textfile collector, nodes that are off count for a day.
      - alert: ClusterRunsNowhere
        expr: >
          group by (cluster) (up{job="quorate"} or max_over_time(ha_cluster_scrape_success[1d]))
          unless on (cluster) ha_cluster_pacemaker_stonith_enabled
        for: 3m
        labels: {severity: critical}
        annotations:
          summary: '{{ $labels.cluster }}: The cluster runs on no node, or none can be asked'
      - alert: ClusterWithoutQuorum
        expr: ha_cluster_corosync_quorate == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: '{{ $labels.cluster }}: {{ $labels.instance }} has no quorum: its services are stopped'
      - alert: ClusterNodeDown
        expr: max by (cluster, node) (ha_cluster_pacemaker_nodes{type="member", status="online"}) == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.cluster }}: Node {{ $labels.node }} is offline'
      - alert: ClusterNodeUnclean
        expr: max by (cluster, node) (ha_cluster_pacemaker_nodes{status="unclean"}) == 1
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: '{{ $labels.cluster }}: Node {{ $labels.node }} must be fenced and was not: its services wait'
      - alert: ClusterWouldNotSurvive
        expr: max by (cluster) (ha_cluster_pacemaker_node_attributes{name="survives-node-loss", value!="true"}) == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.cluster }}: A service would or might stay down if a node failed now: see quorate what-if'
      - alert: ClusterFencingDisabled
        expr: max by (cluster) (ha_cluster_pacemaker_stonith_enabled) == 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.cluster }}: Fencing is off: a node that hangs can damage data'
      - alert: ClusterFencingFailed
        expr: >
          max by (cluster, node) (ha_cluster_pacemaker_fencing_last_timestamp_seconds{status="failed"})
          > (max by (cluster, node) (ha_cluster_pacemaker_fencing_last_timestamp_seconds{status="success"})
             or max by (cluster, node) (ha_cluster_pacemaker_fencing_last_timestamp_seconds{status="failed"}) * 0)
        labels: {severity: critical}
        annotations:
          summary: '{{ $labels.cluster }}: Node {{ $labels.node }} could not be fenced'
      # For the next two, choose a time in which your slowest service starts and is promoted. They leave out a node
      # without quorum, which reports each service as down although the other nodes may run it.
      - alert: ClusterServiceDown
        expr: >
          max by (cluster, resource) (ha_cluster_pacemaker_resource_down
            unless on (cluster, instance) ha_cluster_corosync_quorate == 0) == 1
        for: 3m
        labels: {severity: critical}
        annotations:
          summary: '{{ $labels.cluster }}: {{ $labels.resource }} should run and does not'
          description: 'The cause: quorate why {{ $labels.resource }}'
      - alert: ClusterNoPromotedInstance
        expr: >
          max by (cluster, resource) (ha_cluster_pacemaker_resource_lacks_promoted
            unless on (cluster, instance) ha_cluster_corosync_quorate == 0) == 1
        for: 3m
        labels: {severity: critical}
        annotations:
          summary: '{{ $labels.cluster }}: {{ $labels.resource }} has no promoted instance'
          description: 'The cause: quorate why {{ $labels.resource }}'
      - alert: ClusterServiceDegraded
        expr: max by (cluster, resource) (ha_cluster_pacemaker_resource_state{state="degraded"}) == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.cluster }}: {{ $labels.resource }} lacks an instance, or has a replica that cannot take over'
          description: 'The cause: quorate why {{ $labels.resource }}'
      # In a crash loop the state alternates, which restarts the "for" of the rules above. This one counts the failures
      # of ten minutes. A failed start sets the count to 1000000 at once, and is no loop.
      - alert: ClusterResourceKeepsFailing
        expr: >
          max by (cluster, resource, node) (increase((ha_cluster_pacemaker_fail_count < 1000000)[10m:15s])) >= 3
        labels: {severity: critical}
        annotations:
          summary: '{{ $labels.cluster }}: {{ $labels.resource }} keeps failing on {{ $labels.node }}'
          description: 'The cause: quorate why {{ $labels.resource }}'
      - alert: ClusterResourceFailed
        expr: max by (cluster, resource, node) (ha_cluster_pacemaker_resources{status=~"failed|blocked"}) == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: '{{ $labels.cluster }}: {{ $labels.resource }} failed on {{ $labels.node }}'
      - alert: ClusterResourceNearItsLimit
        expr: >
          ha_cluster_pacemaker_fail_count > 0
          and ha_cluster_pacemaker_fail_count >= ha_cluster_pacemaker_migration_threshold - 1
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.cluster }}: {{ $labels.resource }} leaves {{ $labels.node }} with its next failure, or has left it'
      - alert: ClusterSlowMove
        expr: max by (cluster, resource, node) (ha_cluster_pacemaker_move_duration_seconds) > 60
        labels: {severity: info}
        annotations:
          summary: '{{ $labels.cluster }}: {{ $labels.resource }} was down for {{ $value }} s when it moved to {{ $labels.node }}'
      - alert: ClusterSlowRecovery
        expr: >
          max by (cluster, node) (ha_cluster_pacemaker_recovery_duration_seconds) > 60
          and max by (cluster, node) (ha_cluster_pacemaker_node_lost_timestamp_seconds) > time() - 86400
        labels: {severity: info}
        annotations:
          summary: '{{ $labels.cluster }}: Services were down for {{ $value }} s after {{ $labels.node }} was lost'
      - alert: ClusterForgottenMove
        expr: max by (cluster, constraint) (ha_cluster_pacemaker_location_constraints{constraint=~"cli-.*"}) != 0
        for: 1d
        labels: {severity: info}
        annotations:
          summary: '{{ $labels.cluster }}: {{ $labels.constraint }} is still there: crm_resource --clear takes it away'
      - alert: ClusterMaintenance
        expr: >
          max by (cluster) (ha_cluster_pacemaker_maintenance_mode) == 1
          or max by (cluster, node) (ha_cluster_pacemaker_nodes{status="maintenance"}) == 1
        for: 4h
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.cluster }}: Maintenance mode for four hours: nothing is restarted'
      - alert: ClusterConfigurationNotSaved
        expr: max by (cluster, node) (ha_cluster_pacemaker_cib_unsaved) == 1
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: '{{ $labels.cluster }}: The disk of {{ $labels.node }} does not take the cluster configuration'
      - alert: ClusterConfigurationNotDurable
        expr: max by (cluster, node) (ha_cluster_pacemaker_cib_unreplicated) == 1
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.cluster }}: Changes of the configuration are not on a majority of the disks: {{ $labels.node }} lacks them'
      - alert: ClusterLinkFaulty
        expr: ha_cluster_corosync_ring_errors > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.cluster }}: {{ $labels.instance }} has {{ $value }} cluster link(s) without answer'
      - alert: ClusterRetransmits
        expr: rate(ha_cluster_corosync_retransmits_total[5m]) > 10
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.cluster }}: The network of {{ $labels.instance }} loses cluster messages'
      - alert: ClusterTokenLost
        expr: increase(ha_cluster_corosync_token_losses_total[15m]) > 0
        labels: {severity: info}
        annotations:
          summary: '{{ $labels.cluster }}: {{ $labels.instance }} lost the token: a node or the network was away'
      - alert: ClusterStorageDeviceUnhealthy
        expr: ha_cluster_sbd_devices{status="unhealthy"} == 1
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: '{{ $labels.cluster }}: SBD device {{ $labels.device }} of {{ $labels.instance }} cannot be read'
      - alert: ClusterMetricsMissing
        expr: up{job="quorate"} == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.cluster }}: {{ $labels.instance }} gives no metrics: without them, no other rule fires'
      - alert: ClusterMetricsIncomplete
        expr: ha_cluster_scrape_success == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.cluster }}: {{ $labels.instance }} does not get the metrics of {{ $labels.collector }}'
