# The Grafana service that both Compose files extend. Each of them sets LYNSE_URL.
services:
  grafana:
    image: ${GRAFANA_IMAGE:-grafana/grafana:12.4.15}
    restart: unless-stopped
    ports: ["127.0.0.1:${GRAFANA_PORT:-3000}:3000"]
    environment:
      GF_ANALYTICS_REPORTING_ENABLED: "false"
      GF_ANALYTICS_CHECK_FOR_UPDATES: "false"
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /etc/grafana/dashboards/logs.json
    volumes:
      - grafana-settings:/etc/grafana/provisioning:ro
      - grafana-dashboards:/etc/grafana/dashboards:ro
