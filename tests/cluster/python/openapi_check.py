"""Runs Schemathesis against a node and a coordinator. Fails on a 5xx, a hang, or a response that the document forbids."""

import json
import os
import shutil
import subprocess
import sys
from pathlib import Path

import servers

CHECKS = "not_a_server_error,status_code_conformance,content_type_conformance,response_schema_conformance"
HANG_SECONDS = 60

EXCLUDED = [
    # Streams until the client disconnects.
    "/api/v1/tail",
    "/loki/api/v1/tail",
    # These remove members or force a failover, after which 503 is the correct response to other requests.
    *(f"/cluster/{name}" for name in ("switchover", "force-promote", "remove-replica", "mark-stale", "rebuild", "restore-group")),
    "/cluster/set-min-active-members",
    "/cluster/set-replication-factor",
    "/cluster/set-retention",
    # A request during a cancellation correctly gets 503.
    "/cluster/reshard",
    # These add nodes, so the coordinator would connect to generated addresses.
    *(f"/cluster/{name}" for name in ("add-replica", "add-group", "move", "change-owners")),
]


def cluster(folder: Path) -> list[servers.Server]:
    """Starts two shard groups of one member. The coordinator comes last."""
    coordinator, *ports = servers.free_ports(3)
    shards = [
        servers.Server(f"sg{n}", folder, "serve", "--host", "127.0.0.1", "--port", str(port), "--data-dir", f"./data/sg{n}")
        for n, port in enumerate(ports)
    ]
    groups = [{"name": shard.name, "primary": shard.uri, "replicas": []} for shard in shards]
    (folder / "cluster.json").write_text(json.dumps({"bucket_count": 64, "shard_groups": groups}))
    options = ("--cluster-config", "./cluster.json", "--cluster-state", "./cluster_state.cache.json")
    return [
        *shards,
        servers.Server("coordinator", folder, "serve", "--role", "coordinator", "--host", "127.0.0.1", "--port", str(coordinator), *options),
    ]


def check(kind: str, options: list[str]) -> bool:
    folder = servers.scratch()
    started = {"node": lambda: [servers.single(folder)], "coordinator": lambda: cluster(folder)}[kind]()
    for server in started:
        server.await_ready()
    uri = started[-1].uri
    command = [
        str(Path(sys.executable).with_name("schemathesis")),
        "run",
        f"{uri}/openapi.json",
        f"--checks={CHECKS}",
        "--phases=examples,coverage,fuzzing",
        "--max-examples=50",
        "--workers=1",
        "--max-redirects=0",
        "--suppress-health-check=all",
        f"--request-timeout={HANG_SECONDS}",
        *(f"--exclude-path={path}" for path in EXCLUDED),
        *options,
    ]
    hooks = {"SCHEMATHESIS_HOOKS": str(Path(__file__).with_name("openapi_hooks.py")), "OPENAPI_CHECK_URI": uri}
    passed = subprocess.run(command, cwd=folder, env=os.environ | hooks, check=False).returncode == 0
    for server in reversed(started):
        server.stop()
    if passed:
        shutil.rmtree(folder)
    else:
        print(f"The {kind} failed. Its logs are in {folder}.")
    return passed


if __name__ == "__main__":
    results = [check(kind, sys.argv[2:]) for kind in sys.argv[1:2] or ["node", "coordinator"]]
    sys.exit(0 if all(results) else 1)
