#!/usr/bin/env bash
# Usage: docker/collector/image.sh TAG
# Builds an image of the OpenTelemetry Collector from its Go modules, for machines without access to a registry.
# Requires Go 1.27 or newer. The first build takes several minutes.
set -euo pipefail
[ $# -eq 1 ] || { sed -n '2,4s/^# //p' "$0" >&2; exit 2; }
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
work=$(mktemp -d); trap 'rm -rf "$work"' EXIT

release=v0.165.0
go run -C "$work" go.opentelemetry.io/collector/cmd/builder@$release --config "$here/builder.yaml" --skip-get-modules --skip-compilation
# The builder would also download the modules that only the components' tests need.
{
  printf '%s\n' 'module otelcol' 'go 1.27.0' "require go.opentelemetry.io/collector/otelcol $release"
  sed -n 's/.*- gomod:/require/p' "$here/builder.yaml"
} >"$work/sources/go.mod"
mkdir "$work/image"
# The compiler flags disable optimization and debug information, which shortens the build.
CGO_ENABLED=0 go build -C "$work/sources" -mod=mod -trimpath -gcflags='all=-N -l -dwarf=false' -ldflags='-s -w' -o ../image/otelcol
printf '%s\n' 'FROM scratch' 'COPY otelcol /' 'USER 10001:10001' 'ENTRYPOINT ["/otelcol"]' >"$work/image/Dockerfile"
docker build --quiet -t "$1" "$work/image" >/dev/null
