#!/usr/bin/env bash
# Usage: docker/equal-nodes/image.sh nginx|weed TAG
# Builds an image for docker-compose.equal-nodes.yml from the program on the PATH, for machines without access to a
# registry. Pass TAG to Compose in NGINX_IMAGE or SEAWEEDFS_IMAGE.
# BASE_IMAGE sets the base image, which needs a shell and wget. The default is eclipse-temurin:25-jre.
set -euo pipefail
[ $# -eq 2 ] && [[ $1 =~ ^(nginx|weed)$ ]] || { sed -n '2,5s/^# //p' "$0" >&2; exit 2; }
program=$(command -v "$1") || { echo "docker/equal-nodes/image.sh: $1 is not on the PATH" >&2; exit 1; }
context=$(mktemp -d); trap 'rm -rf "$context"' EXIT
root=$context/root

install -D "$program" "$root/usr/bin/$1"
# The libraries keep their paths, so that the dynamic loader finds them. A static program has none.
for library in $(ldd "$program" 2>/dev/null | grep -o '/[^ ]*\.so[^ ]*'); do
  install -D "$library" "$root$library"
done
printf '%s\n' 'ARG BASE_IMAGE' 'FROM ${BASE_IMAGE}' 'COPY root /' >"$context/Dockerfile"

if [ "$1" = nginx ]; then
  mkdir -p "$root"/{etc/nginx/conf.d,run,var/lib/nginx}
  cat >"$root/etc/nginx/nginx.conf" <<'END'
user root;
error_log stderr;
events {}
http {
    access_log off;
    include /etc/nginx/conf.d/*.conf;
}
END
  echo 'CMD ["nginx", "-c", "/etc/nginx/nginx.conf", "-g", "daemon off;"]' >>"$context/Dockerfile"
fi
docker build --quiet --build-arg "BASE_IMAGE=${BASE_IMAGE:-eclipse-temurin:25-jre}" -t "$2" "$context" >/dev/null
