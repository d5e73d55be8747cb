# Two releases share a Prometheus. The healthy release must not hide the alerts of the broken one.
rule_files: [../../../../../../helm/lynse/monitoring/alerts.yaml]
evaluation_interval: 15s
tests:
  - name: equal group and node names
    interval: 30s
    input_series:
      - {series: 'up{release="broken",job="lynse-coordinator"}', values: '1x10'}
      - {series: 'lynse_group_leads{release="broken",group="sg0"}', values: '0x10'}
      - {series: 'lynse_group_leads{release="healthy",group="sg0"}', values: '1x10'}
      - {series: 'lynse_coordinator_leads{release="broken"}', values: '0x10'}
      - {series: 'lynse_coordinator_leads{release="healthy"}', values: '1x10'}
      - {series: 'lynse_meta_decides{release="broken"}', values: '0x10'}
      - {series: 'lynse_meta_decides{release="healthy"}', values: '1x10'}
      - {series: 'lynse_replica_state{release="broken",group="sg0",node="n",state="active"}', values: '0x10'}
      - {series: 'lynse_replica_state{release="broken",group="sg0",node="n",state="stale"}', values: '1x10'}
      - {series: 'lynse_replica_state{release="healthy",group="sg0",node="n",state="active"}', values: '1x10'}
    promql_expr_test:
      - eval_time: 4m
        expr: 'count by (alertname, release) (ALERTS{alertstate="firing"})'
        exp_samples:
          - {labels: '{alertname="LynseGroupWithoutPrimary", release="broken"}', value: 1}
          - {labels: '{alertname="LynseNoLeader", release="broken"}', value: 1}
          - {labels: '{alertname="LynseMetadataStuck", release="broken"}', value: 1}
          - {labels: '{alertname="LynseGroupWithoutReplica", release="broken"}', value: 1}
          - {labels: '{alertname="LynseReplicaStale", release="broken"}', value: 1}
  - name: coordinators that are down or are no longer targets
    interval: 30s
    input_series:
      - {series: 'up{release="healthy",job="lynse-coordinator"}', values: '1x10'}
      - {series: 'up{release="down",job="lynse-coordinator"}', values: '0x10'}
      - {series: 'up{release="scaled-to-zero",job="lynse-shard"}', values: '1x10'}
    promql_expr_test:
      - eval_time: 2m
        expr: 'count by (release) (ALERTS{alertname="LynseNoCoordinator", alertstate="firing"})'
        exp_samples:
          - {labels: '{release="down"}', value: 1}
          - {labels: '{release="scaled-to-zero"}', value: 1}
  - name: no targets at all
    interval: 30s
    input_series: []
    promql_expr_test:
      - eval_time: 2m
        expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        exp_samples:
          - {labels: '{alertname="LynseNoCoordinator"}', value: 1}
  - name: a promotion with a known cause in one release and an unknown cause in the other
    interval: 30s
    input_series:
      - {series: 'lynse_promotions_total{release="a",group="sg0",cause="silent"}', values: '0x4 1x10'}
      - {series: 'lynse_group_epoch{release="b",group="sg0"}', values: '1x4 2x10'}
    promql_expr_test:
      - eval_time: 4m
        expr: 'count by (release, cause) (ALERTS{alertname="LynsePrimaryEpochChanged", alertstate="firing"})'
        exp_samples:
          - {labels: '{release="a", cause="silent"}', value: 1}
          - {labels: '{release="b", cause="unknown"}', value: 1}
