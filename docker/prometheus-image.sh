#!/usr/bin/env bash
# Usage: docker/prometheus-image.sh TAG
# Builds an image from the prometheus binary on the PATH (see .ci/tools), for machines without access to a registry:
#   docker/prometheus-image.sh lynse-prometheus:local && PROMETHEUS_IMAGE=lynse-prometheus:local docker compose up
# BASE_IMAGE sets the base image, which needs a C library and wget. The default is eclipse-temurin:25-jre.
set -euo pipefail
[ $# -eq 1 ] || { sed -n '2,5s/^# \{0,1\}//p' "$0" >&2; exit 2; }
program=$(command -v prometheus) || { echo 'docker/prometheus-image.sh: prometheus is not on the PATH. Install it with .ci/tools.' >&2; exit 1; }
context=$(mktemp -d); trap 'rm -rf "$context"' EXIT
install "$program" "$context/prometheus"
cat > "$context/Dockerfile" <<'END'
ARG BASE_IMAGE
FROM ${BASE_IMAGE}
RUN command -v wget >/dev/null || { apt-get update && apt-get install -y --no-install-recommends wget && rm -rf /var/lib/apt/lists/*; }
COPY prometheus /bin/prometheus
RUN mkdir -p /prometheus && chown 65534:65534 /prometheus
USER 65534:65534
VOLUME /prometheus
ENTRYPOINT ["/bin/prometheus"]
END
docker build --quiet --build-arg "BASE_IMAGE=${BASE_IMAGE:-eclipse-temurin:25-jre}" -t "$1" "$context" >/dev/null
