#!/usr/bin/env python3
"""Tests the cluster of docker-compose.equal-nodes.yml through nginx, and then removes it.

Requires Docker with Compose and the jars (mvn -DskipTests package). Fails if an image cannot be pulled.
"""

import argparse
import json
import os
import pathlib
import subprocess
import sys
import urllib.request

import check_sample
import clients

COMPOSE_FILE = pathlib.Path(__file__).parent.parent / "docker-compose.equal-nodes.yml"
COMPOSE = ["docker", "compose", "--progress", "quiet", "-f", str(COMPOSE_FILE), "-p", "lynse-check-equal-nodes"]
WRITES = {"database_name": check_sample.NAMES["database_name"], "collection_name": "writes"}
# For each service with a third-party image: the variable that replaces the image, and the program in it.
IMAGES = {"nginx": ("NGINX_IMAGE", "nginx"), "s3": ("SEAWEEDFS_IMAGE", "weed")}


def compose(*arguments: str) -> str:
    return subprocess.run([*COMPOSE, *arguments], check=True, stdout=subprocess.PIPE, text=True).stdout.strip()


def prepare_image(service: str, offline: bool) -> bool:
    """Pulls or builds the image of a service, and returns whether it is the Compose file's default image."""
    variable, program = IMAGES[service]
    if os.environ.get(variable):
        return False
    if offline:
        os.environ[variable] = f"lynse-{service}:local"
        subprocess.run([COMPOSE_FILE.parent / "docker/equal-nodes/image.sh", program, os.environ[variable]], check=True)
        return False
    image = json.loads(compose("config", "--format", "json"))["services"][service]["image"]
    # A cached image would hide that the registry no longer has it.
    if subprocess.run(["docker", "pull", "--quiet", image], check=False).returncode != 0:
        raise SystemExit(f"cannot pull {image}. Correct {COMPOSE_FILE.name}, or use --offline if no registry is reachable.")
    return True


def is_healthy(base: str) -> bool:
    with urllib.request.urlopen(base + "/health", timeout=check_sample.DEADLINE_SECONDS) as response:
        return not json.load(response)["data"]["degraded"]


def check_restart(base: str) -> None:
    """Stops and starts a node. No request may fail, and every acknowledged row must be readable afterwards."""
    written: list[int] = []

    def write(count: int) -> None:
        check_sample.post(base, "/add", **WRITES, ids=[count], vectors=[[count, 1]])
        written.append(count)

    check_sample.post(base, "/required_collection", **WRITES, dim=2)
    with clients.Clients(write, clients.reader(base), pause_seconds=0.05) as load:
        clients.await_that("the first write", lambda: written or load.failures)
        compose("stop", "node-1")
        target = len(written) + 30
        clients.await_that("writes while node-1 is stopped", lambda: len(written) >= target or load.failures)
        check_sample.search(base)
        compose("up", "-d", "--wait", "--wait-timeout", "300", "node-1")
        clients.await_that("a healthy cluster", lambda: is_healthy(base))
    print("node-1 stopped and started:", load.result())
    lost = [row for row in written if not check_sample.post(base, "/read_by_only_id", **WRITES, id=row)["item"]]
    if lost:
        raise SystemExit(f"acknowledged rows are missing: {lost}")


def check_backup(base: str) -> None:
    """Writes a backup to the S3 server, and reads it back."""
    for action in ("create", "verify"):
        job = check_sample.post(base, f"/cluster/backup/{action}", name="check")
        while job["state"] == "running":
            job = check_sample.post(base, "/cluster/backup/progress", job=job["job"])
        if job["state"] != "done":
            raise SystemExit(f"backup {action} failed: {job}")


def check() -> None:
    compose("build", "--quiet")
    compose("up", "-d", "--wait", "--wait-timeout", "300")
    # The JVM silently ignores a CDS archive that does not match its options.
    compose("exec", "-T", "node-1", "grep", "-q", "/app/classes.jsa", "/proc/1/maps")
    base = "http://" + compose("port", "nginx", "80")
    clients.await_that("a healthy cluster", lambda: is_healthy(base))
    check_sample.load(base)
    check_sample.search(base)
    check_backup(base)
    check_restart(base)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--offline", action="store_true", help="build substitute images from nginx and weed on the PATH")
    offline = parser.parse_args().offline
    # Docker selects free ports.
    os.environ.update(PREBUILT_JARS="1", NGINX_PORT="0", QDRANT_HTTP_PORT="0", QDRANT_GRPC_PORT="0")
    replaced = [service for service in IMAGES if not prepare_image(service, offline)]
    try:
        check()
    except BaseException:
        print(compose("logs", "--no-color", "--tail", "40"), file=sys.stderr)
        raise
    finally:
        compose("down", "-v", "--timeout", "20")
    print("docker/check_equal_nodes.py: all checks passed")
    if replaced:
        print(f"NOT VERIFIED: the published images of {' and '.join(replaced)}. The checks used substitutes.")
    return 0


if __name__ == "__main__":
    sys.exit(main())
