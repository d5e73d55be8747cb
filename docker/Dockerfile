# Builds the image of one service. The context is the repository root. See docker/README.md.
#   SERVICE        lynse-shard-service or lynse-coordinator-service
#   PREBUILT_JARS  empty: Maven builds the jars in the first stage. 1: the jars in */target are used.
# This file works with BuildKit and with the classic builder.
ARG BASE_IMAGE=eclipse-temurin:25-jre
ARG MAVEN_IMAGE=maven:3.9-eclipse-temurin-25
ARG PREBUILT_JARS=
# The classic builder pulls the image of every stage, even an unused one. So prebuilt jars replace the image itself.
ARG PREBUILT_IMAGE=${PREBUILT_JARS:+$BASE_IMAGE}

# This stage does not depend on SERVICE, so both images share one Maven run.
FROM ${PREBUILT_IMAGE:-$MAVEN_IMAGE} AS jars
ARG PREBUILT_JARS
WORKDIR /src
COPY . .
# The antrun plugin only creates the class archives of bin/lynse. The last stage creates the image's own archive.
RUN case "$PREBUILT_JARS" in \
      '') rm -rf lynse-*/target && \
          mvn -Dmaven.test.skip -Dmaven.antrun.skip -Dspotless.check.skip \
            -pl lynse-shard-service,lynse-coordinator-service,lynse-bench -am package ;; \
      1) ls lynse-*/target/*-app.jar lynse-bench/target/lynse-bench.jar || \
          { echo 'PREBUILT_JARS=1 needs the jars. Run: mvn -DskipTests package' >&2; exit 1; } ;; \
      *) echo "PREBUILT_JARS must be 1 or empty, not $PREBUILT_JARS" >&2; exit 1 ;; \
    esac

FROM ${BASE_IMAGE} AS layers
ARG SERVICE
COPY --from=jars /src/${SERVICE}/target/${SERVICE}-app.jar /work/app.jar
RUN java -Djarmode=tools -jar /work/app.jar extract --layers --destination /work/layers
# The shard image also runs `bench engine`. The benchmark jar is small, because it uses the service's libraries.
COPY --from=jars /src/lynse-bench/target/lynse-bench.jar /work/bench.jar
RUN [ "$SERVICE" != lynse-shard-service ] || cp /work/bench.jar /work/layers/application/

FROM ${BASE_IMAGE}
# Health checks and the chart's hooks ask by wget, which Temurin's image has no more.
RUN command -v wget >/dev/null || { apt-get update && apt-get install -y --no-install-recommends wget && rm -rf /var/lib/apt/lists/* /var/cache/apt/*; }
ARG SERVICE
WORKDIR /app
# What changes least comes first: a new build of the service replaces its own classes and the archive below, and no library.
COPY --from=layers /work/layers/dependencies/ ./
COPY --from=layers /work/layers/spring-boot-loader/ ./
COPY --from=layers /work/layers/snapshot-dependencies/ ./
COPY --from=layers /work/layers/application/ ./
COPY docker/${SERVICE}.options ./jvm.options
# Starts the service once and keeps the classes that it loaded as the JVM lays them out: later starts take half the time. `bin/lynse prepare` has a shard node do a member's
# work as well; those classes would make the image too large. How this start ends does not matter. An archive holds for the options that it was made with, and builds upon that of the base's JVM; where there is none, services start as ever.
RUN set -- --role single; \
    if [ "$SERVICE" = lynse-coordinator-service ]; then \
      echo '{"shard_groups": [{"name": "none", "primary": "http://127.0.0.1:1"}]}' >/tmp/cluster.json; \
      set -- --role coordinator --cluster-config /tmp/cluster.json --cluster-state /tmp/data --metadata-wait-secs 1; \
    fi; \
    java @jvm.options -Xmx512m -Dlynse.warm-up=false -Dspring.context.exit=onRefresh -XX:ArchiveClassesAtExit=classes.jsa -jar app.jar --port 0 --data-dir /tmp/data "$@" >/tmp/start.log 2>&1; \
    if [ -f classes.jsa ]; then printf '%s\n' -XX:SharedArchiveFile=/app/classes.jsa '-Xlog:cds*=off' '-Xlog:aot*=off' >>jvm.options; \
    else echo 'no class archive was made:'; tail -n 20 /tmp/start.log; fi; \
    rm -rf /tmp/*
# A numeric user needs no entry in the image's /etc/passwd; the folder is its own before the volume is laid over it.
RUN mkdir -p /data && chown 10001:10001 /data
USER 10001:10001
VOLUME /data

# The services' own settings and defaults; only what a container must differ in stands here.
ENV LYNSE_HOST=0.0.0.0 LYNSE_PORT=7637 LYNSE_DATA_DIR=/data LYNSE_CLUSTER_STATE=/data/cluster_state.cache.json
# Heap and direct memory are the JVM's own choice, a quarter of the container's memory each, unless JDK_JAVA_OPTIONS says otherwise.
EXPOSE 7637 17637
HEALTHCHECK --interval=5s --timeout=5s --start-period=120s --retries=6 \
  CMD own="127.0.0.1:${LYNSE_PORT}/readyz"; wget -qO- "http://$own" >/dev/null 2>&1 || wget -qO- --no-check-certificate "https://$own" >/dev/null || exit 1
# The JVM is process 1 and gets SIGTERM itself; the shell form would keep it from that.
ENTRYPOINT ["java", "@jvm.options", "-jar", "app.jar"]
