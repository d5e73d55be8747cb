global:
  scrape_interval: 5s
  evaluation_interval: 5s
rule_files: [/etc/prometheus/alerts.yaml]
scrape_configs:
  # Alerts and dashboards expect these two job names, and the same release label on all targets of a cluster.
  - job_name: lynse-shard
    authorization: {credentials_file: /etc/prometheus/shard.key}
    static_configs:
      - targets: ['sg0-primary:7638', 'sg0-replica:7639', 'sg1-primary:7640', 'sg1-replica:7641']
        labels: {release: compose}
  - job_name: lynse-coordinator
    static_configs:
      - targets: ['coordinator:7637', 'coordinator-2:7637']
        labels: {release: compose}
