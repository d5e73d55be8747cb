"""Sends events with each shipper of docs/guides/shippers.md, and queries them back. Run by shippers.sh."""

import json
import logging
import shutil
import subprocess
import time
import urllib.request
from pathlib import Path
from typing import Any

from elasticsearch import Elasticsearch, helpers
from opentelemetry.exporter.otlp.proto.http import Compression
from opentelemetry.exporter.otlp.proto.http.log_exporter import OTLPLogExporter
from opentelemetry.sdk.logs import LoggerProvider
from opentelemetry.sdk.logs.export import BatchLogRecordProcessor
from opentelemetry.sdk.resources import Resource
from servers import Server, free_ports, scratch
from splunk_handler import SplunkHandler

KEY = "shipper-check-key"
COUNT = 1000
WAIT_SECONDS = 120
MESSAGES = [f'café "order" n={number}' for number in range(COUNT)]

RSYSLOG_CONFIG = """
global(workDirectory="{folder}")
module(load="imfile")
input(type="imfile" file="{folder}/app.log" tag="app")

module(load="omelasticsearch")
template(name="lynse" type="list" option.jsonf="on") {{
  property(outname="@timestamp" name="timereported" dateFormat="rfc3339" format="jsonf")
  property(outname="host" name="hostname" format="jsonf")
  property(outname="source" name="programname" format="jsonf")
  property(outname="level" name="syslogseverity-text" format="jsonf")
  property(outname="message" name="msg" format="jsonf")
}}
action(type="omelasticsearch" server="127.0.0.1" serverport="{port}"
       template="lynse" searchIndex="syslog" bulkmode="on"
       uid="lynse" pwd="{key}" errorFile="{folder}/rsyslog-errors.json"
       queue.type="linkedlist" queue.dequeueBatchSize="300" action.resumeRetryCount="-1")
"""


def query(uri: str, index: str) -> list[dict[str, Any]]:
    body = json.dumps({"q": f"from {index}", "limit": 2 * COUNT}).encode()
    headers = {"Authorization": f"Bearer {KEY}", "Content-Type": "application/json"}
    with urllib.request.urlopen(urllib.request.Request(f"{uri}/api/v1/query", body, headers), timeout=60) as response:
        return json.load(response)["data"]["events"]


def verify(uri: str, index: str, message_field: str, expected: dict[str, Any]) -> None:
    """Waits for the events, and checks that each message is stored once, with the expected fields."""
    deadline = time.monotonic() + WAIT_SECONDS
    while len(events := query(uri, index)) < COUNT and time.monotonic() < deadline:
        time.sleep(0.2)
    assert sorted(event[message_field] for event in events) == sorted(MESSAGES), (index, len(events), events[:1])
    for event in events:
        assert expected.items() <= event.items(), (expected, event)
    print(f"{index}: {len(events)} events, such as {events[0]}")


def check_rsyslog(uri: str, port: int, folder: Path) -> None:
    (folder / "app.log").write_text("\n".join(MESSAGES) + "\n", encoding="utf-8")
    config = folder / "rsyslog.conf"
    config.write_text(RSYSLOG_CONFIG.format(folder=folder, port=port, key=KEY))
    with subprocess.Popen(["rsyslogd", "-n", "-f", config, "-i", "NONE"]) as rsyslog:
        try:
            verify(uri, "syslog", "message", {"_source": "app", "level": "notice"})
        finally:
            rsyslog.terminate()
    errors = folder / "rsyslog-errors.json"
    assert not errors.exists(), errors.read_text()[:2000]


def check_elasticsearch(uri: str) -> None:
    client = Elasticsearch(uri, basic_auth=("lynse", KEY), http_compress=True)
    assert client.ping()
    assert client.info()["version"]["number"] == "8.15.0"
    assert client.indices.exists(index="app")
    documents = ({"@timestamp": "2025-01-15T08:00:00.543Z", "host": {"name": "web-01"}, "message": text} for text in MESSAGES)
    assert helpers.bulk(client, documents, index="app", max_retries=5) == (COUNT, [])
    stored, errors = helpers.bulk(client, [{"_op_type": "delete", "_index": "app", "_id": "1"}], raise_on_error=False)
    assert stored == 0 and errors[0]["delete"]["status"] == 400, errors
    verify(uri, "app", "message", {"_time": "2025-01-15T08:00:00.543Z", "host": "web-01"})


def check_opentelemetry(uri: str) -> None:
    headers = {"Authorization": f"Bearer {KEY}", "X-Index": "otel"}
    exporter = OTLPLogExporter(endpoint=f"{uri}/v1/logs", headers=headers, compression=Compression.Gzip)
    provider = LoggerProvider(resource=Resource.create({"service.name": "shop", "host.name": "web-01"}))
    provider.add_log_record_processor(BatchLogRecordProcessor(exporter))
    logger = provider.get_logger("shop")
    for message in MESSAGES:
        logger.emit(body=message, severity_text="WARN", attributes={"attempt": 3})
    provider.shutdown()
    verify(uri, "otel", "_raw", {"_source": "shop", "host": "web-01", "level": "warn", "attempt": 3})


def check_splunk(uri: str, port: int) -> None:
    handler = SplunkHandler(host="127.0.0.1", port=port, protocol="http", verify=False, token=KEY, index="hec", hostname="web-01", source="shop")
    logger = logging.getLogger("shop")
    logger.addHandler(handler)
    for message in MESSAGES:
        logger.warning(message)
    handler.force_flush()
    verify(uri, "hec", "_raw", {"_source": "shop", "host": "web-01"})


def main() -> None:
    folder = scratch()
    port = free_ports(1)[0]
    server = Server("node", folder, "server", "--host", "127.0.0.1", "--port", str(port), "--data-dir", "./data", "--api-key", KEY)
    uri = server.await_ready().uri
    check_elasticsearch(uri)
    check_opentelemetry(uri)
    check_splunk(uri, port)
    check_rsyslog(uri, port, folder)
    server.stop()
    shutil.rmtree(folder)
    print("All shippers delivered their events.")


if __name__ == "__main__":
    main()
