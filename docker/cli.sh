#!/bin/sh
# The entry point of the service cli in docker-compose.yml. Runs a client command of bin/lynse against the coordinator.
# The additional command load-sample writes samples/debian-packages to demo/packages, and searches it.
set -eu

lynse() {
  java -XX:TieredStopAtLevel=1 --enable-native-access=ALL-UNNAMED -jar /app/cli.jar "$@" --url http://coordinator:7637
}

if [ "${1:-}" != load-sample ]; then
  lynse "$@"
  exit
fi

# base.f16 is a bare array. A header of 128 bytes turns it into a NumPy file, which the import command reads.
dimensions=384
rows=$(($(wc -c </sample/base.f16) / dimensions / 2))
{
  printf '\223NUMPY\001\000\166\000%-117s\n' "{'descr': '<f2', 'fortran_order': False, 'shape': ($rows, $dimensions), }"
  cat /sample/base.f16
} >/tmp/packages.npy
lynse import demo/packages /tmp/packages.npy --companion /sample/base.meta.jsonl.gz
printf '\nThe packages that are most similar to row 1:\n'
lynse search demo/packages --id 1 -k 5 --fields name,description
