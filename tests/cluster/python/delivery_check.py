"""Checks that Promtail and Fluent Bit deliver every line across a SIGKILL of Lynse, and that logcli reads them all.

The configurations come from docs/guides/shippers.md. Each output has its own stream, and its own relay to the nodes.
The relays withhold the responses just before the kill, so that every output repeats a batch that is already stored.
Requires the jars (mvn -DskipTests package). Exits with 75 if a program is absent.
"""

import argparse
import json
import os
import re
import shutil
import socket
import subprocess
import sys
import time
import urllib.request
from collections import Counter
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass
from datetime import datetime
from pathlib import Path
from typing import Any

from delivery_relay import Relay
from servers import ROOT, Server, equal_nodes, free_ports, scratch
from shipper_target import READ_KEY, WRITE_KEY

PROGRAMS = ("promtail", "fluent-bit", "logcli")
LINES_PER_STEP = 1000
LINES = 3 * LINES_PER_STEP
WAIT_SECONDS = 600


@dataclass(frozen=True)
class Delivery:
    """One output of a shipper. `changes` replaces the values of settings in the guide."""

    stream: str
    output: str
    changes: dict[str, str]
    exactly_once: bool = False


DELIVERIES = [
    Delivery("promtail", "promtail", {}, exactly_once=True),
    Delivery("http", "http", {}),
    Delivery("http-array", "http", {"format": "json", "compress": "gzip"}),
    Delivery("http-stream", "http", {"format": "json_stream"}),
    Delivery("items-array", "http", {"uri": "/api/v1/ingest", "format": "json"}),
    Delivery("items-stream", "http", {"uri": "/api/v1/ingest", "format": "json_stream", "compress": "gzip"}),
    Delivery("items-lines", "http", {"uri": "/api/v1/ingest"}),
    Delivery("loki", "loki", {}, exactly_once=True),
    Delivery("es", "es", {}, exactly_once=True),
    Delivery("splunk", "splunk", {}),
    Delivery("otlp", "opentelemetry", {}),
    Delivery("otlp-gzip", "opentelemetry", {"compress": "gzip"}),
]


def line(number: int) -> str:
    return f'GET /api/orders café said "hello" }}{{ n={number} end'


def append_lines(folder: Path, step: int) -> None:
    with open(folder / "log/app/orders.log", "a", encoding="utf-8") as log:
        log.writelines(line(step * LINES_PER_STEP + number) + "\n" for number in range(LINES_PER_STEP))


def guide(heading: str, folder: Path) -> str:
    """Returns the configuration blocks of a section of the guide, with paths in the folder."""
    section = (ROOT / "docs/guides/shippers.md").read_text(encoding="utf-8").split(f"\n## {heading}\n")[1].split("\n## ")[0]
    blocks = re.findall(r"```(?:yaml|ini)\n(.*?)```", section, re.DOTALL)
    return "".join(blocks).replace("KEY", WRITE_KEY).replace("/var/", f"{folder}/")


def configure(text: str, delivery: Delivery, relay: Relay) -> str:
    for name, value in delivery.changes.items():
        text, count = re.subn(rf"(?m)^( +{name} +).*$", rf"\g<1>{value}", text)
        assert count == 1, f"The guide does not set {name} for the output {delivery.output}."
    return re.sub(r"\b(3100|shop)\b", lambda found: str(relay.port) if found[0] == "3100" else delivery.stream, text)


def write_configurations(folder: Path, relays: dict[str, Relay]) -> None:
    fluent_bit, *sections = guide("Fluent Bit", folder).split("[OUTPUT]")
    outputs = {section.split()[1]: "[OUTPUT]" + section for section in sections}
    for delivery in DELIVERIES:
        if delivery.output == "promtail":
            (folder / "promtail.yaml").write_text(configure(guide("Promtail", folder), delivery, relays[delivery.stream]))
        else:
            fluent_bit += configure(outputs[delivery.output], delivery, relays[delivery.stream])
    (folder / "fluent-bit.conf").write_text(fluent_bit)


@contextmanager
def running(folder: Path, program: str, *arguments: str) -> Iterator[subprocess.Popen[bytes]]:
    with open(folder / f"{Path(program).name}.log", "wb") as log:
        environment = {"HOSTNAME": socket.gethostname()}
        with subprocess.Popen([program, *arguments], cwd=folder, stdout=log, stderr=log, env=environment) as process:
            try:
                yield process
            finally:
                process.kill()


def start_nodes(folder: Path, count: int) -> list[Server]:
    (folder / "keys").write_text(f"shipper write {WRITE_KEY}\nreader read {READ_KEY}\n")
    flags = ("--api-keys-file", "./keys", "--api-key", "delivery-check-node-key")
    if count == 3:
        return equal_nodes(folder, extra_flags=flags)
    return [Server("node", folder, "server", "--host", "127.0.0.1", "--port", str(free_ports(1)[0]), "--data-dir", "./data", *flags)]


def query(node: Server, text: str) -> dict[str, Any]:
    body = json.dumps({"q": text, "limit": 50_000}).encode()
    headers = {"Authorization": f"Bearer {READ_KEY}", "Content-Type": "application/json"}
    with urllib.request.urlopen(urllib.request.Request(f"{node.uri}/api/v1/query", body, headers), timeout=60) as response:
        return json.load(response)["data"]


def incomplete_streams(node: Server, lines: int) -> list[str]:
    try:
        stored = Counter(row[0] for row in query(node, "from * | stats count by index, n")["rows"])
    except OSError as failure:
        return [f"the query ({failure})"]
    return [delivery.stream for delivery in DELIVERIES if stored[delivery.stream] < lines]


def await_none(what: str, pending: Callable[[], list[str]], shippers: list[subprocess.Popen[bytes]]) -> None:
    deadline = time.monotonic() + WAIT_SECONDS
    while names := pending():
        assert all(shipper.poll() is None for shipper in shippers), "A shipper has exited."
        assert time.monotonic() < deadline, f"Timeout while waiting for {what}: {', '.join(names)}"
        time.sleep(2)
    print(f"Received {what}.", flush=True)


def text_of(raw: str) -> str:
    return json.loads(raw)["log"] if raw.startswith("{") else raw


def verify(delivery: Delivery, node: Server, logcli: str, since: float, written: float) -> None:
    events = query(node, f'from * | where index="{delivery.stream}"')["events"]
    texts = Counter(text_of(event["_raw"]) for event in events)
    assert texts.keys() == {line(number) for number in range(LINES)}, f"{delivery.stream}: wrong lines, such as {events[:1]}"
    duplicates = len(events) - LINES
    assert duplicates == 0 or not delivery.exactly_once, f"{delivery.stream}: {duplicates} duplicates"
    for event in events:
        seconds = datetime.fromisoformat(event["_time"]).timestamp()
        # Lines of the second step that have their arrival time instead of the shipper's would be later.
        latest = written if int(event["n"]) == LINES_PER_STEP else time.time()
        assert since - 1 <= seconds <= latest, f"{delivery.stream}: wrong time in {event}"
        assert delivery.output == "es" or event["host"] == socket.gethostname(), f"{delivery.stream}: wrong host in {event}"

    command = [logcli, "query", "--quiet", "--output=raw", "--limit=0", "--since=1h", f'{{index="{delivery.stream}"}}']
    read = subprocess.run(command, env={"LOKI_ADDR": node.uri, "LOKI_BEARER_TOKEN": READ_KEY}, capture_output=True, check=False)
    assert read.returncode == 0, f"{delivery.stream}: logcli failed: {read.stderr.decode()}"
    missing = texts.keys() ^ set(map(text_of, read.stdout.decode().splitlines()))
    assert not missing, f"{delivery.stream}: logcli differs in {len(missing)} lines"
    print(f"{delivery.stream}: {LINES} lines stored and read by logcli, {duplicates} duplicates", flush=True)


def check(folder: Path, node_count: int, programs: dict[str, str]) -> None:
    for directory in ("log/app", "lib/promtail", "lib/fluent-bit"):
        (folder / directory).mkdir(parents=True)
    nodes = [node.await_ready() for node in start_nodes(folder, node_count)]
    ports = [int(node.option("--port")) for node in nodes]
    relays = {delivery.stream: Relay(ports, first) for first, delivery in enumerate(DELIVERIES)}
    write_configurations(folder, relays)
    since = time.time()
    append_lines(folder, 0)
    with ExitStack() as stack:
        shippers = [
            stack.enter_context(running(folder, programs["promtail"], "-config.file=promtail.yaml", "-config.expand-env")),
            stack.enter_context(running(folder, programs["fluent-bit"], "--config=fluent-bit.conf")),
        ]
        await_none("the first lines", lambda: incomplete_streams(nodes[0], LINES_PER_STEP), shippers)
        for relay in relays.values():
            relay.withhold_responses()
        append_lines(folder, 1)
        await_none("a response to withhold", lambda: [name for name, relay in relays.items() if not relay.unanswered], shippers)
        written = time.time()
        append_lines(folder, 2)
        killed = nodes[0]
        killed.process.kill()
        killed.process.wait()
        for relay in relays.values():
            relay.disconnect()
        nodes[0] = Server(killed.name, folder, *killed.arguments).await_ready()
        await_none("every retry", lambda: [name for name, relay in relays.items() if relay.unanswered], shippers)
        await_none("all lines", lambda: incomplete_streams(nodes[0], LINES), shippers)
        # Fluent Bit keeps a chunk until every output has accepted the response to it.
        await_none("the last chunk", lambda: [chunk.name for chunk in (folder / "lib/fluent-bit").rglob("*.flb")], shippers)
    for number, delivery in enumerate(DELIVERIES):
        verify(delivery, nodes[number % node_count], programs["logcli"], since, written)
    for node in nodes:
        node.stop()


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--nodes", type=int, choices=(1, 3), default=1, help="a single node, or three equal nodes of which one is killed")
    for name in PROGRAMS:
        parser.add_argument(f"--{name}", dest=name, default=name, metavar="FILE", help="default: from PATH")
    options = vars(parser.parse_args())
    programs = {name: os.path.abspath(path) for name in PROGRAMS if (path := shutil.which(options[name]))}
    absent = [name for name in PROGRAMS if name not in programs]
    for name in absent:
        print(f"Nothing was checked, because {options[name]} was not found. Add it to PATH, or pass --{name} FILE.", file=sys.stderr)
    if absent:
        raise SystemExit(75)
    folder = scratch()
    try:
        check(folder, options["nodes"], programs)
    except AssertionError as failure:
        raise SystemExit(f"Failed: {failure}\nThe files are in {folder}.") from failure
    shutil.rmtree(folder)
    print("All shippers delivered every line.")


if __name__ == "__main__":
    main()
