# The service that both Compose files extend to copy settings and keys from /source into the volumes in /target.
# A mounted file keeps its owner, mode and SELinux label, so the unprivileged services may be unable to read it directly.
services:
  settings:
    image: ${SETTINGS_IMAGE:-eclipse-temurin:25-jre}
    user: "0:0"
    network_mode: none
    read_only: true
    security_opt: ["label=disable"] # Compose cannot relabel a secret for SELinux
    entrypoint: [sh, -euc]
    # Each file is replaced atomically, because other services may be running.
    command:
      - |
        umask 022
        cd /target
        find . -type f | while read -r file; do [ -e "/source/$$file" ] || rm "$$file"; done
        cd /source
        find . -type f | while read -r file; do
          mkdir -p "/target/$${file%/*}"
          cat "$$file" >"/target/$$file.new"
          mv "/target/$$file.new" "/target/$$file"
        done
    volumes:
      - ./grafana/datasource.yaml:/source/grafana-settings/datasources/lynse.yaml:ro
      - ./grafana/dashboards.yaml:/source/grafana-settings/dashboards/lynse.yaml:ro
      - ./grafana/dashboards:/source/grafana-dashboards:ro
      - grafana-settings:/target/grafana-settings
      - grafana-dashboards:/target/grafana-dashboards
