# Three equal nodes with nginx and SeaweedFS: docker compose -f docker-compose.equal-nodes.yml up --build
# Only nginx and Grafana publish ports, and only on localhost. For offline builds, see docker/README.md.
name: lynse-equal-nodes

x-node: &node
  image: lynse-node:local
  pull_policy: never # the image is built locally and exists in no registry
  command: [--config, /etc/lynse/config.yaml]
  depends_on: &after-settings
    settings: {condition: service_completed_successfully}
  restart: unless-stopped
  read_only: true
  tmpfs: ["/tmp:exec"] # Netty extracts its native library to /tmp
  # Allows time for the primaries to hand over and write a checkpoint before the node exits.
  stop_grace_period: 60s
  # By default, Docker never rotates container logs.
  logging: &logging
    driver: json-file
    options: {max-size: 20m, max-file: "5"}

x-environment: &environment
  # Three JVMs share one machine, so the heap is fixed. By default, each JVM would use a quarter of the memory.
  JDK_JAVA_OPTIONS: -Xmx1g -XX:MaxDirectMemorySize=2g
  # Each container has its own host name, so the nodes would otherwise report separate machines.
  LYNSE_MACHINE: docker-host
  # With an empty S3_BUCKET, the nodes use no object store.
  LYNSE_STORAGE_S3_BUCKET: ${S3_BUCKET-lynse}
  LYNSE_STORAGE_S3_ENDPOINT: http://s3:8333
  LYNSE_STORAGE_S3_FORCE_PATH_STYLE: "true"
  # Docker passes its proxy to every container, but a proxy cannot reach the Compose network.
  no_proxy: s3,${no_proxy:-},${NO_PROXY:-}
  # These example credentials are public. Replace them with your own.
  AWS_ACCESS_KEY_ID: &s3-user example-s3-user
  AWS_SECRET_ACCESS_KEY: &s3-password example-s3-password
  AWS_EC2_METADATA_DISABLED: "true"

# The nodes do not depend on each other, because no node becomes healthy until all seeds are running.
services:
  settings:
    extends: {file: docker/compose.settings.yml, service: settings}
    secrets: [{source: config.yaml, target: /source/node/config.yaml}]
    volumes: ["node-settings:/target/node"]

  node-1:
    <<: *node
    # One service builds the image and the others reuse it: concurrent builds of the same tag race.
    build:
      context: .
      dockerfile: docker/Dockerfile
      args: {SERVICE: lynse-node, PREBUILT_JARS: "${PREBUILT_JARS:-}"}
    environment: {<<: *environment, LYNSE_CLUSTER_NODE_ID: node-1, LYNSE_CLUSTER_ADVERTISE: node-1}
    volumes: ["node-1:/data", "node-settings:/etc/lynse:ro"]
  node-2:
    <<: *node
    environment: {<<: *environment, LYNSE_CLUSTER_NODE_ID: node-2, LYNSE_CLUSTER_ADVERTISE: node-2}
    volumes: ["node-2:/data", "node-settings:/etc/lynse:ro"]
  node-3:
    <<: *node
    environment: {<<: *environment, LYNSE_CLUSTER_NODE_ID: node-3, LYNSE_CLUSTER_ADVERTISE: node-3}
    volumes: ["node-3:/data", "node-settings:/etc/lynse:ro"]

  s3:
    image: ${SEAWEEDFS_IMAGE:-chrislusf/seaweedfs:4.44}
    restart: unless-stopped
    logging: *logging
    entrypoint: [weed, -logtostderr, server]
    command:
      - -dir=/data
      # The master, the volume server and the filer require no credentials, so they listen only on loopback.
      - -ip=127.0.0.1
      - -master.peers=none
      - -master.telemetry=false
      - -master.volumeSizeLimitMB=128
      - -volume.max=0 # as many volumes as fit on the disk
      - -volume.preStopSeconds=0
      - -s3
      - -s3.ip.bind=0.0.0.0
      - -s3.port=8333
      - -s3.port.iceberg=0
    environment: {AWS_ACCESS_KEY_ID: *s3-user, AWS_SECRET_ACCESS_KEY: *s3-password, BUCKET: "${S3_BUCKET:-lynse}"}
    volumes: ["s3:/data", "node-settings:/etc/lynse:ro"]
    # A node lists the bucket before its first upload, so the health check creates a missing bucket.
    healthcheck:
      test:
        - CMD-SHELL
        - >-
          wget -Y off -qO /dev/null http://127.0.0.1:8333/healthz || exit 1;
          wget -Y off -qO /dev/null "http://127.0.0.1:8888/buckets/$$BUCKET/" && exit 0;
          echo "s3.bucket.create -name $$BUCKET" | weed shell -master=127.0.0.1:9333; exit 1
      interval: 3s
      timeout: 20s
      retries: 40

  nginx:
    image: ${NGINX_IMAGE:-nginx:1.30-alpine}
    restart: unless-stopped
    logging: *logging
    ports: ["127.0.0.1:${NGINX_PORT:-3100}:80", "127.0.0.1:${QDRANT_HTTP_PORT:-6333}:6333", "127.0.0.1:${QDRANT_GRPC_PORT:-6334}:6334"]
    volumes: ["./docker/equal-nodes/nginx.conf:/etc/nginx/conf.d/default.conf:ro,z"] # nginx reads this file as root
    depends_on:
      node-1: {condition: service_healthy}
      node-2: {condition: service_healthy}
      node-3: {condition: service_healthy}
    healthcheck:
      test: [CMD-SHELL, "wget -Y off -qO- http://127.0.0.1/readyz >/dev/null || exit 1"]
      interval: 5s
      timeout: 5s
      retries: 24

  # Starts only with --profile grafana.
  grafana:
    extends: {file: docker/grafana/compose.yml, service: grafana}
    profiles: [grafana]
    depends_on: *after-settings
    logging: *logging
    environment: {LYNSE_URL: "http://nginx", NO_PROXY: "nginx,${no_proxy:-},${NO_PROXY:-}"}
    volumes: ["grafana:/var/lib/grafana"]

secrets:
  config.yaml: {file: docker/equal-nodes/config.yaml}

volumes:
  s3:
  node-1:
  node-2:
  node-3:
  grafana:
  node-settings:
  grafana-settings:
  grafana-dashboards:
