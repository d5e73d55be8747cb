# What is worth a message or a call; docs/operations/monitor.md tells what to do. Compose and the chart both use this file.
# Scrape jobs are named lynse-shard and lynse-coordinator. critical: requests fail or rows are at risk; warning: they may soon; info: ask why.
# The target label `release` separates clusters that share a Prometheus, so every aggregation keeps it.
# Every selector matches any release. The chart replaces that matcher with its own release.
groups:
  - name: lynse-processes
    rules:
      - alert: LynseShardDown
        expr: up{job="lynse-shard",release=~".*"} == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "shard node {{ $labels.instance }} does not answer a scrape"
          description: "Its process, machine or network is away, or the key for scraping is wrong. Its group goes on with another member, if it has one that is active."
      - alert: LynseShardNotReady
        expr: lynse_ready{job="lynse-shard",release=~".*"} == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "shard node {{ $labels.instance }} is not ready"
          description: "GET /readyz there names the trouble."
      - alert: LynseShardUnhealthy
        expr: min by (release, group, node) (lynse_node_healthy{release=~".*"}) == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "coordinators do not take {{ $labels.node }} of group {{ $labels.group }} for healthy"
          description: "GET /cluster_info tells its state and the reason: silent, a wrong key, another cluster's node, gRPC that is blocked."
      - alert: LynseCoordinatorDown
        expr: up{job="lynse-coordinator",release=~".*"} == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "coordinator {{ $labels.instance }} does not answer a scrape"
          description: "Clients that know its address alone are cut off."
      - alert: LynseNoCoordinator
        # Fires for a release that has targets but no coordinator that is up, or if there are no targets at all.
        expr: >-
          count by (release) (up{job=~"lynse-shard|lynse-coordinator",release=~".*"})
            unless on (release) up{job="lynse-coordinator",release=~".*"} == 1
            or absent(up{job=~"lynse-shard|lynse-coordinator",release=~".*"})
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "no coordinator answers"
          description: "No client is served, and nothing fails over."
  - name: lynse-leadership
    rules:
      - alert: LynseGroupWithoutPrimary
        expr: max by (release, group) (lynse_group_leads{release=~".*"}) == 0
        for: 15s
        labels: {severity: critical}
        annotations:
          summary: "shard group {{ $labels.group }} has no leading primary"
          description: "Its rows take no writes. GET /cluster_info tells the reason."
      - alert: LynsePrimaryEpochChanged
        # The coordinator that had it decided tells the cause. Where that one ended before it was scraped, the epoch alone tells of it, a minute later.
        expr: >-
          sum by (release, group, cause) (increase(lynse_promotions_total{release=~".*"}[10m])) > 0
            or on (release, group) label_replace(
              max by (release, group) (changes(lynse_group_epoch{release=~".*"}[8m] offset 1m)) > 0,
              "cause", "unknown", "", "")
        labels: {severity: info}
        annotations:
          summary: "shard group {{ $labels.group }} got a new primary epoch in the last 10 minutes: {{ $labels.cause }}"
          description: "docs/operations/monitor.md tells what each cause means. Expected when a node was stopped or started, or an operator asked for it."
      - alert: LynseNoLeader
        expr: max by (release) (lynse_coordinator_leads{release=~".*"}) == 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "no coordinator leads"
          description: "Data is served, but nothing fails over and nothing can be created, dropped or changed. Usually a majority of the metadata's owners is away."
      - alert: LynseLeaderChanged
        expr: max by (release) (changes(lynse_lease_epoch{release=~".*"}[10m])) > 0
        labels: {severity: info}
        annotations:
          summary: "another coordinator took the lead in the last 10 minutes"
          description: "Expected when a coordinator was restarted. Often without that: look for pauses of the JVM, and at the network between coordinators and owners."
      - alert: LynseMetadataDegraded
        expr: max by (release) (lynse_metadata_degraded{release=~".*"}) == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "an owner of the cluster's metadata is away or without its copy"
          description: "With one more of three, nothing fails over. GET /coordinator_status names it under metadata.degraded_reasons."
      - alert: LynseMetadataStuck
        expr: max by (release) (lynse_meta_decides{release=~".*"}) == 0
        for: 15s
        labels: {severity: critical}
        annotations:
          summary: "the cluster's metadata cannot change"
          description: "A majority of its owners is away: data is served, but nothing fails over. Bring owners back; docs/metadata.md tells what to do when they are lost."
  - name: lynse-data
    rules:
      - alert: LynseReplicaStale
        expr: max by (release, group, node) (lynse_replica_state{state="stale",release=~".*"}) == 1
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "replica {{ $labels.node }} of group {{ $labels.group }} is stale"
          description: "It cannot take over. It comes back by itself while it runs and reaches its primary; a copy of files takes its time."
      - alert: LynseGroupWithoutReplica
        # One that was never given a replica is no news: each replica has one of the states.
        expr: >-
          max by (release, group) (lynse_replica_state{state="active",release=~".*"}) == 0
            and max by (release, group) (lynse_replica_state{release=~".*"}) == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "shard group {{ $labels.group }} has no active replica"
          description: "Its newest rows are on one disk, and nobody can take over."
      - alert: LynseReplicaLags
        expr: max by (release, group, node) (lynse_replication_lag_seconds{release=~".*"}) > 30
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} of group {{ $labels.group }} is {{ $value | humanizeDuration }} behind"
          description: "Look at its disk, its CPU and the network. One that falls too far behind is filled from files (docs/limits.md)."
      - alert: LynseMembersDiffer
        expr: max by (release, group, node) (lynse_replica_differs{release=~".*"}) == 1
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.node }} of group {{ $labels.group }} has other rows than its primary"
          description: "Each has what was written to its disk, so nobody but a person can tell which copy is wrong. GET /cluster_info names the collections; docs/damage.md tells what to do."
      - alert: LynseCopyDamaged
        expr: lynse_quarantined{release=~".*"} == 1
        labels: {severity: critical}
        annotations:
          summary: "the copy on {{ $labels.instance }} is damaged and serves nothing"
          description: "GET /readyz there tells what was found; docs/damage.md what to do."
      - alert: LynseCopyGivenUp
        expr: lynse_copy_given_up{release=~".*"} == 1
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "the copy on {{ $labels.instance }} is known to be bad and waits for another member's files"
          description: "Its disk altered something, or it holds other rows than its primary. It is filled anew by itself while its group has another member; the log tells what was found."
      - alert: LynseCollectionUnavailable
        expr: lynse_unavailable_collections{release=~".*"} > 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} collection(s) on {{ $labels.instance }} answer nothing"
          description: "GET /readyz there names them with the reason."
      - alert: LynseDiskLow
        expr: lynse_disk_level{level="low",release=~".*"} == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "the disk of {{ $labels.instance }} is below its soft mark"
          description: "Give it room before the hard mark, below which writes are refused. docs/limits.md has the marks."
      - alert: LynseDiskFull
        expr: lynse_disk_level{level="full",release=~".*"} == 1 or lynse_log_stalled{release=~".*"} == 1
        labels: {severity: critical}
        annotations:
          summary: "the disk of {{ $labels.instance }} is full: writes are refused"
          description: "Reads, deletes and compaction go on. Give it room: a larger disk, or drop what is not needed."
  - name: lynse-requests
    rules:
      - alert: LynseSlowQueries
        expr: >-
          sum by (release, job, instance, route) (rate(lynse_http_route_seconds_sum{route=~"/(batch_)?search.*",release=~".*"}[5m]))
            / sum by (release, job, instance, route) (rate(lynse_http_route_seconds_count{route=~"/(batch_)?search.*",release=~".*"}[5m])) > 0.5
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.route }} takes {{ $value | humanizeDuration }} on average at {{ $labels.instance }}"
          description: "Look at CPU, at collections that are scanned for lack of an index (lynse_index_state), and at k."
      - alert: LynseRequestsFail
        expr: sum by (release, job, instance) (increase(lynsedb_http_request_errors_by_kind_total{kind=~"server_5xx|handler_failure",release=~".*"}[5m])) > 5
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} failed {{ $value | humanize }} requests in 5 minutes"
          description: "Reads or writes that clients saw fail. Each answer, and the log, names the group, the node and the reason."
      - alert: LynseRequestMemoryShort
        expr: sum by (release, job, instance, kind) (increase(lynse_request_memory_refused_total{release=~".*"}[5m])) > 5
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} had no {{ $labels.kind }} memory for {{ $value | humanize }} requests in 5 minutes"
          description: "Clients got 429. Fewer or smaller requests at a time, or more memory: docs/limits.md."
