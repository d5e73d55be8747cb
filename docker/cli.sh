#!/bin/sh
# The entry point of the service cli in docker-compose.yml. Runs a client command of bin/lynse against the coordinator.
# The command load-sample reads the sample from the image, and also shows a search.
set -eu

lynse() {
  java -XX:TieredStopAtLevel=1 --enable-native-access=ALL-UNNAMED -jar /app/cli.jar "$@" --url http://coordinator:7637
}

if [ "${1:-}" != load-sample ]; then
  lynse "$@"
  exit
fi

lynse "$@" --data /sample
printf '\nThe packages that are most similar to row 1:\n'
lynse search demo/packages --id 1 -k 5 --fields name,description
