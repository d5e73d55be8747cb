#!/bin/sh
# Measures the CPU cost of HTTP: see docs/internals/benchmark-methods.md. Run it from the repository root.
# usage: sh tools/bench/http-cost.sh [connections] [warm-up requests] [rounds] [seconds per round]
set -eu
JAVA=${LYNSE_JAVA:-java}
PORT=${PORT:-19384}
mvn -B -ntp -q ${MVN_FLAGS:-} -Dmaven.test.skip -pl tools/bench -am package
"$JAVA" -Djarmode=tools -jar tools/bench/target/lynse-bench-app.jar extract --force --destination tools/bench/target/http-cost
CP=tools/bench/target/http-cost/lynse-bench-app.jar
"$JAVA" -Xms512m -Xmx512m --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow -cp "$CP" io.lynse.bench.http.HttpCostServer "$PORT" >tools/bench/target/http-cost.out &
SERVER=$!
trap 'kill $SERVER' EXIT
until grep -q ready tools/bench/target/http-cost.out; do sleep 0.2; done
"$JAVA" -cp "$CP" io.lynse.bench.http.HttpCostLoad "$PORT" "$SERVER" "${1:-4}" "${2:-40000}" "${3:-12}" "${4:-1}"
