"""The server that the shippers send to, the events that they send, and the checks on the stored events."""

import json
import re
import time
import urllib.request
from dataclasses import dataclass
from datetime import datetime
from pathlib import Path
from typing import Any

from servers import ROOT

WRITE_KEY = "shipper-check-write-key"
READ_KEY = "shipper-check-read-key"
COUNT = 200
WAIT_SECONDS = 120

# One time, as the shippers send it and as the server returns it.
SENT_TIME = "2025-01-15T10:00:00.543+02:00"
STORED_TIME = "2025-01-15T08:00:00.543Z"

# Some shipper escapes each of these texts in JSON.
SEARCHES = ["/api/orders", '"GET /api/orders"', "TERM(/api/orders)", "café", r'"said \"hello\""', '"<nil>"']


def messages(marker: str) -> list[str]:
    """Returns the messages of one delivery. The marker is a word that no other delivery has."""
    return [f'GET /api/orders café said "hello" <nil> {marker} n={number} end' for number in range(COUNT)]


@dataclass(frozen=True)
class Target:
    port: int
    folder: Path
    otlp_grpc_port: int | None = None

    @property
    def uri(self) -> str:
        return f"http://127.0.0.1:{self.port}"

    def guide(self, heading: str) -> str:
        """Returns the first code block of a section of the guide, with this server's port and key."""
        section = (ROOT / "docs/guides/shippers.md").read_text(encoding="utf-8").split(f"\n## {heading}\n")[1]
        block = section.split("```")[1].split("\n", 1)[1]
        actual = {"3100": self.port, "4317": self.otlp_grpc_port, "KEY": WRITE_KEY}
        return re.sub("3100|4317|KEY", lambda found: str(actual[found[0]]), block)

    def query(self, text: str) -> list[dict[str, Any]]:
        body = json.dumps({"q": text, "limit": 2 * COUNT}).encode()
        headers = {"Authorization": f"Bearer {READ_KEY}", "Content-Type": "application/json"}
        with urllib.request.urlopen(urllib.request.Request(f"{self.uri}/api/v1/query", body, headers), timeout=60) as response:
            return json.load(response)["data"]["events"]

    def verify(self, index: str, marker: str, fields: dict[str, Any], since: float | None = None) -> None:
        """Waits for a delivery, and checks that each message is stored once, has the fields, and is found by its text.

        If the shipper sets the time from its clock, `since` is the start of the delivery.
        """
        deadline = time.monotonic() + WAIT_SECONDS
        while len(events := self.query(f"from {index} {marker}")) < COUNT and time.monotonic() < deadline:
            time.sleep(0.2)
        numbers = [int(number) for event in events for number in re.findall(r"n=(\d+) end", event["_raw"])[:1]]
        assert sorted(numbers) == list(range(COUNT)), (marker, len(events), events[:1])
        for event in events:
            assert fields.items() <= event.items(), (marker, fields, event)
            if since is not None:
                assert since - 1 <= datetime.fromisoformat(event["_time"]).timestamp() <= time.time(), (marker, since, event)
        for search in SEARCHES:
            found = len(self.query(f"from {index} {marker} {search}"))
            assert found == COUNT, (marker, search, found, events[0])
        print(f"{marker}: {COUNT} events, such as {events[0]}")
