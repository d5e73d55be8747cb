# Builds the image of one service. The context is the repository root. See docker/README.md.
#   SERVICE        lynse-shard-service, lynse-coordinator-service or lynse-node
#   PREBUILT_JARS  empty: Maven builds the jars in the first stage. 1: the jars in */target are used.
# This file works with BuildKit and with the classic builder.
ARG BASE_IMAGE=eclipse-temurin:25-jre
ARG MAVEN_IMAGE=maven:3.10-eclipse-temurin-25
ARG PREBUILT_JARS=
ARG SERVICE
# The classic builder pulls the image of every stage, even an unused one. So prebuilt jars replace the image itself.
ARG PREBUILT_IMAGE=${PREBUILT_JARS:+$BASE_IMAGE}

# This stage does not depend on SERVICE, so all images share one Maven run.
FROM ${PREBUILT_IMAGE:-$MAVEN_IMAGE} AS jars
ARG PREBUILT_JARS
WORKDIR /src
COPY . .
RUN case "$PREBUILT_JARS" in \
      '') rm -rf lynse-*/target tools/*/target && \
          mvn -Pquick -pl lynse-shard-service,lynse-coordinator-service,lynse-node,tools/bench,tools/cli -am package && \
          cp tools/bench/target/quick/lynse-bench.jar tools/bench/target/ ;; \
      1) ls lynse-*/target/*-app.jar tools/bench/target/lynse-bench.jar || \
          { echo 'PREBUILT_JARS=1 needs the jars. Run: mvn -DskipTests package' >&2; exit 1; } ;; \
      *) echo "PREBUILT_JARS must be 1 or empty, not $PREBUILT_JARS" >&2; exit 1 ;; \
    esac
# COPY keeps a file's mode, which depends on the umask of the clone. The classic builder has no COPY --chmod.
RUN chmod -R a+rX LICENSE bin docker samples tools/release/src/dist/licenses tools/*/target/*.jar

# The command-line client for docker-compose.yml. Select it with both SERVICE and --target, so that the classic builder stops here.
FROM ${BASE_IMAGE} AS lynse-cli
COPY --from=jars /src/tools/cli/target/lynse-cli-app.jar /app/cli.jar
COPY --from=jars /src/docker/cli.sh /app/
COPY --from=jars /src/samples/debian-packages /sample
USER 10001:10001

FROM ${BASE_IMAGE} AS layers
ARG SERVICE
COPY --from=jars /src/${SERVICE}/target/${SERVICE}-app.jar /work/app.jar
RUN java -Djarmode=tools -jar /work/app.jar extract --layers --destination /work/layers
# The shard image also runs `bench engine`. The benchmark jar is small, because it uses the service's libraries.
COPY --from=jars /src/tools/bench/target/lynse-bench.jar /work/bench.jar
RUN [ "$SERVICE" != lynse-shard-service ] || cp /work/bench.jar /work/layers/application/

FROM ${BASE_IMAGE} AS service
# Health checks and the chart's hooks use wget, which the Temurin image does not include.
# Its option -Y off bypasses the proxy that Docker passes to containers. BusyBox has no --no-proxy.
RUN command -v wget >/dev/null || { apt-get update && apt-get install -y --no-install-recommends wget && rm -rf /var/lib/apt/lists/* /var/cache/apt/*; }
ARG SERVICE
WORKDIR /app
COPY --from=jars /src/LICENSE /src/tools/release/src/dist/licenses/ licenses/
# Layers that change least come first. A rebuild then replaces only the service's classes and the CDS archive.
COPY --from=layers /work/layers/dependencies/ ./
COPY --from=layers /work/layers/spring-boot-loader/ ./
COPY --from=layers /work/layers/snapshot-dependencies/ ./
COPY --from=layers /work/layers/application/ ./
COPY --from=jars /src/bin/jvm.options /src/bin/memory.sh /src/docker/start.sh ./
# With a larger default heap, the JVM would give up compressed pointers, and with them the CDS archive. -Xmx overrides the limit.
RUN echo -XX:ErgoHeapSizeLimit=30000m >>jvm.options; \
    [ "$SERVICE" = lynse-coordinator-service ] || echo '--add-modules jdk.incubator.vector' >>jvm.options; \
    [ ! -f bench.jar ] || echo -Dlynse.bench.jar=/app/bench.jar >>jvm.options
# Starts the service once to create a class data sharing (CDS) archive, which halves the startup time. The exit status
# of this run is ignored. The AOT cache of `bin/lynse prepare` would make the image too large. An equal node forms a
# cluster of one.
# The archive is valid only for the options that created it, and it extends the base JVM's archive. If no archive can be
# created, the service starts without one.
RUN set -- --role single; port=0; \
    if [ "$SERVICE" = lynse-coordinator-service ]; then \
      echo '{"shard_groups": [{"name": "none", "primary": "http://127.0.0.1:1"}]}' >/tmp/cluster.json; \
      set -- --role coordinator --cluster-config /tmp/cluster.json --cluster-state /tmp/data --metadata-wait-secs 1; \
    elif [ "$SERVICE" = lynse-node ]; then \
      echo 'cluster: {node_id: training, roles: [meta, ingest, query], seeds: ["127.0.0.1:9400"], groups: 1}' >/tmp/config.yaml; \
      set -- --config /tmp/config.yaml; port=3100; \
    fi; \
    java @jvm.options -Xmx512m -Dlynse.warm-up=false -Dspring.context.exit=onRefresh -XX:ArchiveClassesAtExit=classes.jsa -jar app.jar --port "$port" --data-dir /tmp/data "$@" >/tmp/start.log 2>&1; \
    if [ -f classes.jsa ]; then printf '%s\n' -XX:SharedArchiveFile=/app/classes.jsa '-Xlog:cds*=off' '-Xlog:aot*=off' >>jvm.options; \
    else echo 'no class archive was created:'; tail -n 20 /tmp/start.log; fi; \
    rm -rf /tmp/*
# A numeric user needs no entry in /etc/passwd. The user owns /data before the volume is mounted on it.
RUN mkdir -p /data && chown 10001:10001 /data && chmod 700 /data
USER 10001:10001
VOLUME /data

# The script replaces itself with the JVM, which is then process 1 and receives SIGTERM directly.
ENTRYPOINT ["sh", "start.sh"]
# The stages set only the values that must differ from the services' defaults in a container.
ENV LYNSE_HOST=0.0.0.0 LYNSE_DATA_DIR=/data

FROM service AS lynse-shard-service
ENV LYNSE_PORT=7637
EXPOSE 7637 17637 6333 6334
HEALTHCHECK --interval=5s --timeout=5s --start-period=300s --retries=6 \
  CMD own="127.0.0.1:${LYNSE_PORT}/readyz"; wget -Y off -qO- "http://$own" >/dev/null 2>&1 || wget -Y off -qO- --no-check-certificate "https://$own" >/dev/null || exit 1

FROM lynse-shard-service AS lynse-coordinator-service
ENV LYNSE_CLUSTER_STATE=/data/cluster_state.cache.json

# LYNSE_PORT is not set, because it would override the port of `listen` in the YAML file.
FROM service AS lynse-node
EXPOSE 3100 9400 6333 6334
# The start period is long, because a node opens its HTTP port only after it has joined the cluster.
HEALTHCHECK --interval=5s --timeout=5s --start-period=600s --retries=6 \
  CMD own="127.0.0.1:${LYNSE_PORT:-3100}/readyz"; wget -Y off -qO- "http://$own" >/dev/null 2>&1 || wget -Y off -qO- --no-check-certificate "https://$own" >/dev/null || exit 1

FROM ${SERVICE}
