# Two shard groups in containers: docker compose up --build. For offline builds, see docker/README.md.
# Ports are published only on localhost. gRPC (HTTP port + 10000) is reachable only inside the Compose network.
name: lynse

# One service builds each image and the others reuse it: concurrent builds of the same tag race.
x-build: &build
  context: .
  dockerfile: docker/Dockerfile

x-service: &service
  pull_policy: never # the images are built locally and exist in no registry
  restart: unless-stopped
  read_only: true
  tmpfs: ["/tmp:exec"] # Netty extracts its native library to /tmp
  # Allows time for a primary to hand over and write a checkpoint before it exits.
  stop_grace_period: 30s
  # By default, Docker never rotates container logs.
  logging: &logging
    driver: json-file
    options: {max-size: 20m, max-file: "5"}

# Six JVMs share one machine, so the heap is fixed. By default, each JVM would use a quarter of the memory.
x-memory: &memory
  JDK_JAVA_OPTIONS: -Xmx512m -XX:MaxDirectMemorySize=2g

x-shard-environment: &shard-environment
  <<: *memory
  # Each container has its own host name, so the nodes would otherwise report separate machines.
  LYNSE_MACHINE: docker-host

x-shard: &shard
  <<: *service
  image: lynse-shard:local
  command: [--config, /etc/lynse/shard.json]
  depends_on: &after-settings
    settings: {condition: service_completed_successfully}

x-coordinator: &coordinator
  <<: *service
  image: lynse-coordinator:local
  command: [--config, /etc/lynse/coordinator.json]
  depends_on:
    <<: *after-settings
    sg0-primary: {condition: service_started} # the coordinator itself waits for the nodes to respond
    sg0-replica: {condition: service_started}
    sg1-primary: {condition: service_started}
    sg1-replica: {condition: service_started}

services:
  settings:
    extends: {file: docker/compose.settings.yml, service: settings}
    secrets:
      - {source: shard.json, target: /source/shard/shard.json}
      - {source: coordinator.json, target: /source/coordinator/coordinator.json}
      - {source: shard.key, target: /source/prometheus/shard.key}
    volumes:
      - ./docker/cluster.json:/source/coordinator/cluster.json:ro
      - ./docker/prometheus.yml:/source/prometheus/prometheus.yml:ro
      - ./helm/lynse/monitoring/alerts.yaml:/source/prometheus/alerts.yaml:ro
      - shard-settings:/target/shard
      - coordinator-settings:/target/coordinator
      - prometheus-settings:/target/prometheus

  sg0-primary:
    <<: *shard
    build:
      <<: *build
      args: {SERVICE: lynse-shard-service, PREBUILT_JARS: "${PREBUILT_JARS:-}"}
    environment: {<<: *shard-environment, LYNSE_PORT: "7638"}
    ports: ["127.0.0.1:7638:7638"]
    volumes: ["sg0-primary:/data", "shard-settings:/etc/lynse:ro"]
  sg0-replica:
    <<: *shard
    environment: {<<: *shard-environment, LYNSE_PORT: "7639"}
    ports: ["127.0.0.1:7639:7639"]
    volumes: ["sg0-replica:/data", "shard-settings:/etc/lynse:ro"]
  sg1-primary:
    <<: *shard
    environment: {<<: *shard-environment, LYNSE_PORT: "7640"}
    ports: ["127.0.0.1:7640:7640"]
    volumes: ["sg1-primary:/data", "shard-settings:/etc/lynse:ro"]
  sg1-replica:
    <<: *shard
    environment: {<<: *shard-environment, LYNSE_PORT: "7641"}
    ports: ["127.0.0.1:7641:7641"]
    volumes: ["sg1-replica:/data", "shard-settings:/etc/lynse:ro"]

  coordinator:
    <<: *coordinator
    build:
      <<: *build
      args: {SERVICE: lynse-coordinator-service, PREBUILT_JARS: "${PREBUILT_JARS:-}"}
    environment:
      <<: *memory
      LYNSE_ROLE: coordinator
      LYNSE_CLUSTER_CONFIG: /etc/lynse/cluster.json
      LYNSE_COORDINATOR_URI: http://coordinator:7637
      LYNSE_QDRANT_HTTP_PORT: "6333"
      LYNSE_QDRANT_GRPC_PORT: "6334"
    ports: ["127.0.0.1:7637:7637", "127.0.0.1:${QDRANT_HTTP_PORT:-6333}:6333", "127.0.0.1:${QDRANT_GRPC_PORT:-6334}:6334"]
    volumes: ["coordinator:/data", "coordinator-settings:/etc/lynse:ro"]
  coordinator-2:
    <<: *coordinator
    environment:
      <<: *memory
      LYNSE_ROLE: coordinator
      LYNSE_CLUSTER_CONFIG: /etc/lynse/cluster.json
      LYNSE_COORDINATOR_URI: http://coordinator-2:7637
      LYNSE_QDRANT_HTTP_PORT: "6333"
      LYNSE_QDRANT_GRPC_PORT: "6334"
    ports: ["127.0.0.1:7642:7637", "127.0.0.1:${QDRANT_HTTP_PORT_2:-6343}:6333", "127.0.0.1:${QDRANT_GRPC_PORT_2:-6344}:6334"]
    volumes: ["coordinator-2:/data", "coordinator-settings:/etc/lynse:ro"]

  # Runs only on request: docker compose run --rm cli status. With depends_on, each command would restart stopped nodes.
  cli:
    <<: *service
    image: lynse-cli:local
    build:
      <<: *build
      target: lynse-cli
      args: {SERVICE: lynse-cli, PREBUILT_JARS: "${PREBUILT_JARS:-}"}
    profiles: [cli]
    restart: "no"
    init: true
    environment: {TINI_KILL_PROCESS_GROUP: "1"} # signals must reach the JVM, which is a child of the script
    entrypoint: [sh, /app/cli.sh]

  # Prometheus does not depend on the nodes, because it must run while they are down.
  prometheus:
    image: ${PROMETHEUS_IMAGE:-prom/prometheus:v3.13.2}
    restart: unless-stopped
    logging: *logging
    command: [--config.file=/etc/prometheus/prometheus.yml, --storage.tsdb.path=/prometheus]
    ports: ["127.0.0.1:9090:9090"]
    depends_on: *after-settings
    volumes: ["prometheus:/prometheus", "prometheus-settings:/etc/prometheus:ro"]
    healthcheck:
      test: [CMD-SHELL, "wget -Y off -qO- http://127.0.0.1:9090/-/ready >/dev/null || exit 1"]
      interval: 5s
      timeout: 5s
      retries: 24

  # Starts only with --profile grafana.
  grafana:
    extends: {file: docker/grafana/compose.yml, service: grafana}
    profiles: [grafana]
    depends_on: *after-settings
    logging: *logging
    environment: {LYNSE_URL: "http://coordinator:7637", NO_PROXY: "coordinator,${no_proxy:-},${NO_PROXY:-}"}
    volumes: ["grafana:/var/lib/grafana"]

# These example keys are public. Replace the files with your own.
secrets:
  shard.key: {file: docker/secrets/shard.key}
  shard.json: {file: docker/secrets/shard.json}
  coordinator.json: {file: docker/secrets/coordinator.json}

volumes:
  sg0-primary:
  sg0-replica:
  sg1-primary:
  sg1-replica:
  coordinator:
  coordinator-2:
  prometheus:
  grafana:
  shard-settings:
  coordinator-settings:
  prometheus-settings:
  grafana-settings:
  grafana-dashboards:
