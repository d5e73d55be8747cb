#!/usr/bin/env python3
"""Writes the data directories that the compatibility tests open. See tests/cluster/RELEASED.md.

Usage: make_fixtures.py BUILT_RELEASE_CHECKOUT OUTPUT_FOLDER [ARCHIVE...]

ARCHIVE is node.zip, cluster.zip, equal-nodes.zip, streams.zip, object-store.zip, attachments-node.zip,
attachments-cluster.zip, event-ids.zip, log-settings.zip, changes-node.zip, changes-cluster.zip, lifecycle-node.zip,
lifecycle-cluster.zip, indexes.zip, options.zip, logql-rules.zip, loki-pushes.zip, multivectors-node.zip,
multivectors-cluster.zip, resharding.zip, loads.zip, removals.zip, erasures.zip, finalized-cluster.zip,
many-collections.zip, block-summaries.zip, many-streams.zip, long-slices.zip or growing-groups.zip.
The default is all of them.

The script starts the release, writes rows, restarts it cleanly, writes more rows and kills it with SIGKILL. Each
archive holds the resulting directories and expected.json, which lists requests and the release's responses.
It needs Linux and the Python standard library. resharding.zip also needs the debugger jdb of JDK 25 on the PATH.
finalized-cluster.zip needs the output of ".ci/previous-release 0.5.0" in the variable PREVIOUS_RELEASE.
long-slices.zip needs a build with a format level from 14 to 17 in that variable, such as release 0.6.0.
"""

import hashlib
import json
import os
import random
import shutil
import struct
import subprocess
import sys
import tempfile
import threading
import time
import urllib.error
import urllib.parse
import urllib.request
import zipfile
from collections.abc import Callable
from dataclasses import dataclass, field
from functools import partial
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path
from typing import Any

Json = dict[str, Any]
RowId = int | str

# The cluster's metadata stores its members' addresses. No other test uses this loopback address.
HOST = "127.76.0.1"
NODE_PORT = 8590
SHARD_PORTS = {"sg0-primary": 8591, "sg0-replica": 8592, "sg1-primary": 8593}
COORDINATOR_PORT = 8594
QDRANT_PORT = 8595
DEBUGGER_PORT = 8596
EQUAL_NODE_PORTS = {"node-1": 8601, "node-2": 8602, "node-3": 8603}
CLUSTER_PORT_OFFSET = 10
DATABASE = "released"
DIMENSION = 8
FIELD_DIMENSION = 5
WIDE_DIMENSION = 4_096  # With the least build memory, one graph has at most 4,096 rows of this dimension.
SPARSE_INDICES = [0, 1, 7, 300, 70_000, 2**31, 2**32 - 1]
GRAPH_ROWS_PER_GROUP = 2_200  # A node builds no graph for fewer than 2,048 rows.
BLOCK_EVENTS = 250  # This many lines exceed the flush threshold of start_log_node, so they seal a block.
ZSTD_MAGIC = bytes.fromhex("28b52ffd")
CHANGE_SAVED_OBJECT, DROP_STREAM, APPLY_RETENTION, DELETE_EVENTS, REPLACE_REMOTE_BLOCK = 28, 37, 38, 39, 40  # log.proto
CREATE_HIDDEN_COLLECTION, DEFINE_HIDDEN_COLLECTION, SWITCH_COLLECTION = 51, 52, 53
REMOVE_VECTORS, PURGE_VECTORS, ERASE_ROWS = 55, 56, 60
TIMEOUT_SECONDS = 180
HTTP = urllib.request.build_opener(urllib.request.ProxyHandler({}))


def uri(port: int) -> str:
    return f"http://{HOST}:{port}"


def send(port: int, path: str, body: Json | bytes | None = None, key: str | None = None,
         more_headers: dict[str, str] | None = None, method: str | None = None) -> bytes:
    headers = {"Content-Type": "application/octet-stream" if isinstance(body, bytes) else "application/json"}
    headers |= more_headers or {}
    if key:
        headers["Idempotency-Key"] = key
    data = json.dumps(body).encode() if isinstance(body, dict) else body
    request = urllib.request.Request(uri(port) + path, data, headers, method=method)
    try:
        with HTTP.open(request, timeout=TIMEOUT_SECONDS) as response:
            return bytes(response.read())
    except urllib.error.HTTPError as error:
        raise OSError(f"{path} on port {port} returned {error.code}: {error.read().decode()}") from error


def call(port: int, path: str, body: Json | bytes | None = None, key: str | None = None) -> Json:
    return dict(json.loads(send(port, path, body, key))["params"])


def metric(port: int, name: str) -> int:
    """Returns the sum of all series of a metric."""
    series = [line.rsplit(" ", 1) for line in send(port, "/metrics").decode().splitlines() if line[:1] != "#"]
    return int(sum(float(value) for labelled, value in series if labelled.split("{")[0] == name))


def require(condition: bool, problem: str) -> None:
    if not condition:
        raise RuntimeError(problem)


def wait_until(what: str, condition: Callable[[], object], interval_seconds: float = 0.2) -> None:
    deadline = time.monotonic() + TIMEOUT_SECONDS
    cause = "the condition is false"
    while time.monotonic() < deadline:
        try:
            if condition():
                return
        except OSError as error:
            cause = str(error)
        time.sleep(interval_seconds)
    raise TimeoutError(f"timed out waiting until {what}: {cause}")


@dataclass
class Servers:
    """The running processes of the release, by port."""

    release: Path
    folder: Path
    running: dict[int, subprocess.Popen[bytes]] = field(default_factory=dict)
    variables: dict[str, str] = field(default_factory=dict)

    def start(self, port: int, *flags: str) -> None:
        self.launch(port, "serve", "--host", HOST, "--port", str(port), *flags)

    def launch(self, port: int, *arguments: str) -> None:
        command = [str(self.release / "bin/lynse"), *arguments]
        self.running[port] = subprocess.Popen([*command, "--log-level", "error"], cwd=self.folder,
                                              env=os.environ | self.variables)

    def await_ready(self) -> None:
        def ready() -> bool:
            require(all(process.poll() is None for process in self.running.values()), "a server exited")
            return all(send(port, "/readyz") for port in self.running)

        wait_until("all servers are ready", ready)

    def stop(self) -> None:
        """Stops the servers cleanly, which commits Lucene segments and writes a Raft snapshot."""
        for process in self.running.values():
            process.terminate()
        self.await_exit()

    def kill(self) -> None:
        for process in self.running.values():
            process.kill()
        self.await_exit()

    def await_exit(self) -> None:
        for process in self.running.values():
            process.wait(TIMEOUT_SECONDS)
        self.running.clear()


@dataclass
class Collection:
    """A collection on a server, with a model of the rows that it must hold."""

    port: int
    name: str
    rows: dict[RowId, tuple[list[float], Json]] = field(default_factory=dict)
    deleted: set[RowId] = field(default_factory=set)
    keyed_writes: list[Json] = field(default_factory=list)

    def __post_init__(self) -> None:
        self.random = random.Random(self.name)

    def request(self, **arguments: Any) -> Json:
        return {"database_name": DATABASE, "collection_name": self.name, **arguments}

    def call(self, path: str, **arguments: Any) -> Json:
        return call(self.port, path, self.request(**arguments))

    def create(self, dtype: str) -> None:
        self.call("/required_collection", dim=DIMENSION, dtypes=dtype, description=f"{dtype} rows, Größe 八")

    def vector(self) -> list[float]:
        """Returns components that float16 represents exactly."""
        return [self.random.randint(-255, 255) / 256 for _ in range(DIMENSION)]

    def fields(self) -> Json:
        number = len(self.rows)
        fields: Json = {"n": number, "group": f"g{number % 7}"}
        if number % 20 == 0:
            fields |= {"ratio": number + 0.5, "flag": number % 40 == 0, "none": None, "text": "Größe 八 🙂",
                       "large": 2**53 + 1, "negative": -number, "list": [1, "two", [3.5]], "object": {"a": {"b": 1}}}
        return fields

    def write(self, path: str, ids: list[RowId], key: str | None = None) -> None:
        for row_id in ids:
            self.rows[row_id] = (self.vector(), self.fields())
        body = self.request(ids=ids, vectors=[self.rows[i][0] for i in ids], fields=[self.rows[i][1] for i in ids])
        response = call(self.port, path, body, key)
        if key:
            self.keyed_writes.append({"path": path, "key": key, "request": body, "response": response})

    def add_with_generated_ids(self, count: int) -> None:
        vectors = [self.vector() for _ in range(count)]
        query = f"database_name={DATABASE}&collection_name={self.name}&dim={DIMENSION}&n_vectors={count}"
        body = b"".join(struct.pack(f"<{DIMENSION}f", *vector) for vector in vectors)
        call(self.port, f"/bulk_add_binary?{query}", body)
        ids = sorted(set(self.call("/query", return_ids_only=True)["result"]) - set(self.rows))
        self.rows |= {row_id: (vector, {}) for row_id, vector in zip(ids, vectors, strict=True)}

    def delete(self, ids: list[RowId]) -> None:
        self.call("/delete", ids=ids)
        self.deleted |= set(ids)

    def restore(self, ids: list[RowId]) -> None:
        self.call("/restore", ids=ids)
        self.deleted -= set(ids)

    def record(self) -> list[Json]:
        """Verifies the stored rows against the model, and returns requests with the release's responses."""
        vectors, ids, fields = self.call("/query_vectors")["result"]
        stored = {i: (struct.pack(f"{DIMENSION}f", *v), f or {}) for i, v, f in zip(ids, vectors, fields, strict=True)}
        model = {i: (struct.pack(f"{DIMENSION}f", *v), f) for i, (v, f) in self.rows.items()}
        require(stored == model, f"{self.name} does not hold the rows that were written")
        require(set(self.call("/list_deleted_ids")["ids"]) == self.deleted, f"{self.name} has other deleted rows")
        reads: list[tuple[str, Json]] = [(path, {}) for path in (
            "/query_vectors", "/list_deleted_ids", "/stats", "/index_mode", "/list_fields", "/get_collection_config")]
        reads.append(("/query", {"filter_ids": list(self.rows)[::25]}))  # Depends on the routing of ids to groups.
        reads.append(("/query", {"where": "n < 30 AND \"group\" = 'g3'"}))
        # The wide beam makes an HNSW search return the exact result, however the graph is traversed.
        search = {"k": 5, "nprobe": 400, "return_fields": True}
        reads += [("/search", {"vector": self.rows[i][0], **search}) for i in sorted(self.deleted, key=str)]
        reads += [("/search", {"vector": self.vector(), **search}) for _ in range(5)]
        reads.append(("/search", {"vector": self.vector(), "where": "n >= 10", **search}))
        return self.keyed_writes + [exchange(self.port, path, self.request(**more)) for path, more in reads]


def exchange(port: int, path: str, request: Json) -> Json:
    return {"path": path, "request": request, "response": call(port, path, request)}


def mixed_ids(start: int, end: int) -> list[RowId]:
    return [n if n % 2 == 0 else f"row-{n}-é" for n in range(start, end)]


class Workload:
    """The writes for collections with and without HNSW graphs."""

    def __init__(self, port: int, groups: int) -> None:
        self.port = port
        self.graph_rows = GRAPH_ROWS_PER_GROUP * groups
        self.graphs = [Collection(port, "hnsw32"), Collection(port, "hnsw16")]
        self.flat = [Collection(port, "flat32"), Collection(port, "flat16")]
        self.generated = Collection(port, "generated")
        self.late = Collection(port, "log_only")

    def write_flushed_part(self) -> None:
        call(self.port, "/create_database", {"database_name": DATABASE})
        for collection in self.graphs + self.flat:
            collection.create("float16" if collection.name.endswith("16") else "float32")
            collection.write("/add", mixed_ids(0, self.graph_rows if collection in self.graphs else 60))
            collection.write("/add", [2**40, "7"], key="flushed")
        self.graphs[0].call("/build_index", index_mode="HNSW-L2")
        self.graphs[1].call("/build_index", index_mode="HNSW-COS")
        self.flat[1].call("/build_index", index_mode="FLAT-L2")
        for collection in self.graphs + self.flat:
            collection.delete(mixed_ids(10, 14))
        self.generated.create("float32")
        self.generated.add_with_generated_ids(20)

    def write_unflushed_part(self) -> None:
        self.late.create("float16")
        self.late.write("/add", mixed_ids(0, 40))
        self.late.delete(mixed_ids(2, 4))
        self.generated.add_with_generated_ids(5)
        for collection in self.graphs + self.flat:
            collection.write("/add", mixed_ids(10_000, 10_020), key="unflushed")
            collection.write("/upsert", mixed_ids(20, 24))
            collection.delete(mixed_ids(30, 32) + mixed_ids(10_000, 10_002))
            collection.restore(mixed_ids(10, 12))

    def record(self) -> list[Json]:
        collections = [*self.graphs, *self.flat, self.generated, self.late]
        listing = exchange(self.port, "/show_collections", {"database_name": DATABASE})
        return [listing, *(recorded for collection in collections for recorded in collection.record())]


@dataclass
class AttachmentCollection(Collection):
    """A collection whose model includes sparse vectors, named vectors and blobs."""

    named: dict[str, dict[RowId, list[float]]] = field(default_factory=dict)
    sparse: dict[RowId, dict[int, float]] = field(default_factory=dict)
    blobs: dict[str, bytes] = field(default_factory=dict)
    attach_writes: list[Json] = field(default_factory=list)

    def create_field(self, name: str, dtype: str) -> None:
        self.call("/create_vector_field", field_name=name, dim=FIELD_DIMENSION, metric="ip", dtypes=dtype)
        self.named[name] = {}

    def attach_named(self, name: str, ids: list[RowId]) -> None:
        self.named[name] |= {row_id: self.vector()[:FIELD_DIMENSION] for row_id in ids}
        path, key = "/add_named_vectors", f"{name}-{len(self.attach_writes)}"
        body = self.request(field_name=name, ids=ids, vectors=[self.named[name][i] for i in ids])
        self.attach_writes.append(
            {"path": path, "key": key, "request": body, "response": call(self.port, path, body, key)})

    def attach_sparse(self, ids: list[RowId]) -> None:
        for row_id in ids:
            indices = sorted(self.random.sample(SPARSE_INDICES, 3))
            self.sparse[row_id] = {index: self.random.randint(1, 255) / 256 for index in indices}
        self.call("/add_sparse_vectors", ids=ids,
                  vectors=[{"indices": list(self.sparse[i]), "values": list(self.sparse[i].values())} for i in ids])

    def remove_sparse(self, row_id: RowId) -> None:
        self.call("/add_sparse_vectors", ids=[row_id], vectors=[{"indices": [], "values": []}])
        del self.sparse[row_id]

    def delete_group(self, group: str) -> None:
        self.call("/delete", where=f"\"group\" = '{group}'")
        self.deleted |= {row_id for row_id, (_, fields) in self.rows.items() if fields["group"] == group}

    def write_blob(self, key: str, size: int) -> None:
        """The content repeats after 251 bytes, so it compresses well and consecutive chunks differ."""
        self.blobs[key] = (self.random.randbytes(251) * (size // 251 + 1))[:size]
        call(self.port, f"/write_blob?{self.blob_query(key)}", self.blobs[key])

    def delete_blob(self, key: str) -> None:
        self.call("/delete_blob", key=key)
        self.blobs[key] = b""

    def blob_query(self, key: str) -> str:
        return urllib.parse.urlencode(self.request(key=key))

    def record_search(self, path: str, scores: dict[RowId, float], **arguments: Any) -> Json:
        """Records a search that returns every live row of `scores`, and verifies the result."""
        recorded = exchange(self.port, path, self.request(k=len(self.rows), **arguments))
        items = recorded["response"]["items"]
        found = dict(zip(items["ids"], items["scores"], strict=True))
        require(set(found) == set(scores) - self.deleted, f"{path} {arguments} returns other rows")
        require(all(abs(score - scores[i]) < 1e-5 for i, score in found.items()), f"{path} returns other scores")
        return recorded

    def record_attachments(self) -> list[Json]:
        """Verifies the attached vectors and the blobs against the model, and returns the reads."""
        reads = [exchange(self.port, "/list_vector_fields", self.request())]
        for name, vectors in self.named.items():
            query = self.vector()[:FIELD_DIMENSION]
            scores = {i: sum(a * b for a, b in zip(query, vector, strict=True)) for i, vector in vectors.items()}
            reads.append(self.record_search("/search", scores, vector=query, vector_field=name))
        weights = {index: self.random.randint(1, 255) / 256 for index in SPARSE_INDICES}
        scores = {i: sum(weights[index] * value for index, value in v.items()) for i, v in self.sparse.items()}
        reads.append(self.record_search(
            "/sparse_search", scores, vector={"indices": list(weights), "values": list(weights.values())}))
        for key, content in self.blobs.items():
            query_string = self.blob_query(key)
            require(send(self.port, f"/read_blob?{query_string}") == content, f"the blob {key} has other bytes")
            reads.append({"path": "/read_blob", "query": query_string, "sha256": hashlib.sha256(content).hexdigest()})
        return reads

    def record(self) -> list[Json]:
        # The retried writes come last, because they would replace lost vectors.
        return self.record_attachments() + super().record() + self.attach_writes


class AttachmentWorkload:
    """Writes each log entry type of format version 5, both before and after the last checkpoint."""

    def __init__(self, port: int) -> None:
        self.port = port
        self.collection = AttachmentCollection(port, "attachments")
        self.generated = Collection(port, "generated")

    def write_flushed_part(self) -> None:
        call(self.port, "/create_database", {"database_name": DATABASE})
        self.generated.create("float32")
        self.generated.add_with_generated_ids(5)
        collection = self.collection
        collection.create("float32")
        collection.write("/add", mixed_ids(0, 40))
        collection.create_field("named32", "float32")
        collection.create_field("named16", "float16")
        collection.attach_named("named32", mixed_ids(0, 20))
        collection.attach_named("named16", mixed_ids(10, 30))
        collection.attach_sparse(mixed_ids(5, 25))
        collection.delete_group("g1")
        for key, size in {"Größe/八": 100, "three-chunks": 140_000, "shortened": 70_000, "deleted-early": 10,
                          "deleted-late": 10}.items():
            collection.write_blob(key, size)
        collection.delete_blob("deleted-early")

    def write_unflushed_part(self) -> None:
        collection = self.collection
        collection.write("/add", mixed_ids(40, 50))
        collection.write("/upsert", mixed_ids(12, 14))  # These rows keep their attached vectors.
        collection.create_field("log_only", "float16")
        collection.call("/build_vector_field_index", field_name="named32", index_mode="HNSW-IP")
        for name in collection.named:
            collection.attach_named(name, mixed_ids(35, 45))
        collection.attach_sparse(mixed_ids(20, 45))
        collection.remove_sparse(6)
        collection.delete_group("g2")
        collection.write_blob("log-only", 70_000)
        collection.write_blob("shortened", 50)
        collection.delete_blob("deleted-late")

    def write_snapshot(self) -> Json:
        """Writes a collection snapshot, and returns the reads that a restored collection must reproduce."""
        collection = self.collection
        collection.call("/snapshot_collection", snapshot_path="released")
        rows = [exchange(self.port, path, collection.request()) for path in ("/query_vectors", "/list_deleted_ids")]
        return {"exchanges": rows + collection.record_attachments()}

    def record(self) -> list[Json]:
        listing = exchange(self.port, "/show_collections", {"database_name": DATABASE})
        return [listing, *self.collection.record(), *self.generated.record()]


@dataclass
class ChangedCollection(AttachmentCollection):
    """A collection whose rows are also written by /replace and /update."""

    def replace(self, ids: list[RowId], key: str) -> None:
        for row_id in ids:
            self.rows[row_id] = (self.vector(), self.fields() | {"tags": ["new", key]})
            self.named["named16"][row_id] = self.vector()[:FIELD_DIMENSION]
            self.sparse.pop(row_id, None)
        self.deleted -= set(ids)
        body = self.request(ids=ids, vectors=[self.rows[i][0] for i in ids], fields=[self.rows[i][1] for i in ids],
                            attachments=[{"named": {"named16": self.named["named16"][i]}} for i in ids])
        self.keyed_writes.append(
            {"path": "/replace", "key": key, "request": body, "response": call(self.port, "/replace", body, key)})

    def update(self, ids: list[RowId], tag: str) -> None:
        """Changes only the rows whose field n is at least 3."""
        vectors = [self.vector() for _ in ids]
        self.call("/update", ids=ids, vectors=vectors, set={"tags": [tag]}, unset=["text"],
                  attachments=[{"named": {"named16": None}} for _ in ids], where="any_range('n', '>=', 3)")
        for row_id, vector in zip(ids, vectors, strict=True):
            fields = self.rows[row_id][1]
            if fields["n"] >= 3 and row_id not in self.deleted:
                self.rows[row_id] = (vector, {k: v for k, v in fields.items() if k != "text"} | {"tags": [tag]})
                self.named["named16"].pop(row_id, None)

    def delete_tag(self, tag: str) -> None:
        self.call("/delete", where=f"any_in('tags', '{tag}')")
        self.deleted |= {row_id for row_id, (_, fields) in self.rows.items() if tag in fields.get("tags", [])}


class PartialRows:
    """A collection with named sparse vectors and rows without a main vector, and a model of their attachments."""

    def __init__(self, port: int) -> None:
        self.collection = Collection(port, "partial")
        self.attachments: dict[RowId, Json] = {}

    def write(self, ids: list[RowId]) -> None:
        for number, row_id in enumerate(ids):
            sparse = {"words": {"indices": [1, 7, 2**32 - 1], "values": [0.0, number + 0.5, -1.0]},
                      "empty": {"indices": [], "values": []}}
            self.attachments[row_id] = {"named_sparse": sparse} | ({"no_vector": True} if number % 3 == 0 else {})
        self.collection.call("/replace", ids=ids, vectors=[self.collection.vector() for _ in ids],
                             attachments=[self.attachments[i] for i in ids])
        self.collection.call("/update", ids=[ids[1]],
                             attachments=[{"no_vector": True, "named_sparse": {"empty": None}}])
        self.attachments[ids[1]]["no_vector"] = True
        del self.attachments[ids[1]]["named_sparse"]["empty"]

    def record(self) -> list[Json]:
        search = {"vector": self.collection.vector(), "k": 100}
        reads = [exchange(self.collection.port, path, self.collection.request(**more)) for path, more in (
            ("/query_vectors", {"include_attachments": True, "limit": 100}), ("/search", search),
            ("/query", {"where": "has_sparse('empty') AND NOT has_vector()", "return_ids_only": True}))]
        page = reads[0]["response"]
        require(dict(zip(page["result"][1], page["attachments"], strict=True)) == self.attachments,
                "the rows have other attachments")
        with_vector = {row_id for row_id, attached in self.attachments.items() if "no_vector" not in attached}
        require(set(reads[1]["response"]["items"]["ids"]) == with_vector, "the search returns other rows")
        return reads


class ChangeWorkload:
    """Writes each log entry type and metadata command of format version 8, before and after the last checkpoint."""

    def __init__(self, port: int) -> None:
        self.port = port
        self.collection = ChangedCollection(port, "changes")
        self.generated = Collection(port, "generated")
        self.template = Collection(port, "template")
        self.partial = PartialRows(port)
        self.others: list[Collection] = []

    def change_aliases(self, *actions: Json) -> None:
        call(self.port, "/change_aliases", {"database_name": DATABASE, "actions": list(actions)})

    def write_flushed_part(self) -> None:
        call(self.port, "/create_database", {"database_name": DATABASE})
        self.generated.create("float32")
        self.generated.add_with_generated_ids(5)
        self.collection.create("float32")
        self.collection.create_field("named16", "float16")
        self.template.call("/required_collection", dim=DIMENSION, auto_compact=True)
        self.template.call("/build_index", index_mode="FLAT-L2")
        self.template.call("/create_vector_field", field_name="image", dim=FIELD_DIMENSION)
        self.template.call("/snapshot_collection", snapshot_path="template")
        self.partial.collection.create("float32")
        self.write_part("flushed", 0)

    def write_unflushed_part(self) -> None:
        self.write_part("unflushed", 30)
        self.collection.replace(mixed_ids(8, 10), "restores-deleted-rows")
        self.collection.update(mixed_ids(20, 22), "flushed-rows")
        self.change_aliases({"action": "rename", "alias_name": "flushed-alias", "new_alias_name": "renamed"})

    def write_part(self, name: str, first: int) -> None:
        collection = self.collection
        collection.write("/add", mixed_ids(first, first + 20))
        collection.attach_named("named16", mixed_ids(first, first + 15))
        collection.attach_sparse(mixed_ids(first + 5, first + 20))
        collection.replace(mixed_ids(first + 15, first + 25), name)
        collection.update(mixed_ids(first, first + 6), "kept")
        collection.update(mixed_ids(first + 8, first + 11), "deleted")
        collection.delete_tag("deleted")
        self.partial.write(mixed_ids(first, first + 10))
        self.change_aliases({"action": "create", "alias_name": f"{name}-alias", "collection_name": collection.name})
        # These collections have no deleted rows, which an automatic compaction could remove at any time.
        narrow, defined = Collection(self.port, f"{name}-narrow"), Collection(self.port, f"{name}-defined")
        narrow.call("/required_collection", dim=DIMENSION, shards=1, auto_compact=True)
        # The restore of an empty collection with properties creates it with one entry.
        defined.call("/restore_collection", snapshot_path="template")
        for other in (narrow, defined):
            other.write("/add", mixed_ids(0, 10))
            self.others.append(other)

    def record_definition(self, collection: Collection) -> list[Json]:
        reads = [exchange(self.port, path, collection.request())
                 for path in ("/get_collection_config", "/list_vector_fields")]
        require(reads[0]["response"]["config"]["properties"] == {"auto_compact": "true"}, "a property is missing")
        return reads

    def record(self) -> list[Json]:
        database = {"database_name": DATABASE}
        reads = [exchange(self.port, path, database) for path in ("/show_collections", "/list_aliases")]
        require(set(reads[1]["response"]["aliases"]) == {"renamed", "unflushed-alias"}, "there are other aliases")
        by_alias = self.collection.request(collection_name="renamed", where="any_in('tags', 'kept', 'new')")
        reads.append(exchange(self.port, "/query", by_alias))
        for other in self.others:
            reads += self.record_definition(other) + other.record()
        return [*reads, *self.partial.record(), *self.collection.record(), *self.generated.record()]


class MultivectorWorkload:
    """Writes the log entries of format level 7, before and after the last checkpoint."""

    def __init__(self, port: int) -> None:
        self.port = port
        self.collection = Collection(port, "multivectors")
        self.template = Collection(port, "multivector-template")
        self.defined = Collection(port, "multivector-defined")
        self.generated = Collection(port, "generated")
        self.unicode = [Collection(port, f"Größe 八 {part}") for part in ("flushed", "unflushed")]
        self.named: dict[RowId, Json] = {}

    def matrix(self) -> list[list[float]]:
        return [self.collection.vector() for _ in range(self.collection.random.randint(1, 4))]

    def write_flushed_part(self) -> None:
        call(self.port, "/create_database", {"database_name": DATABASE})
        self.collection.create("float32")
        self.template.call("/required_collection", dim=DIMENSION, auto_compact=True)
        self.template.call("/build_index", index_mode="FLAT-L2")
        self.template.call("/create_vector_field", field_name="tokens", dim=DIMENSION, multivector=True)
        self.template.call("/snapshot_collection", snapshot_path="multivector-template")
        self.generated.create("float32")
        self.generated.add_with_generated_ids(5)
        self.write_part("float32", 0)
        self.write_unicode_collection(self.unicode[0])

    def write_unflushed_part(self) -> None:
        self.write_part("float16", 20)
        self.write_unicode_collection(self.unicode[1])
        self.collection.call("/update", ids=[0], attachments=[{"named": {"float32": None}}])
        del self.named[0]["float32"]
        # The restore of an empty collection with properties creates it with one entry.
        self.defined.call("/restore_collection", snapshot_path="multivector-template")

    def write_part(self, dtype: str, first: int) -> None:
        """Creates a field that is named after its element type, and writes it by a replacement and an update."""
        self.collection.call("/create_vector_field", field_name=dtype, dim=DIMENSION, dtypes=dtype, multivector=True)
        ids = mixed_ids(first, first + 20)
        self.named |= {row_id: {dtype: self.matrix()} for row_id in ids}
        self.collection.call("/replace", ids=ids, vectors=[self.collection.vector() for _ in ids],
                             attachments=[{"named": self.named[i]} for i in ids])
        self.named[0][dtype] = self.matrix()
        self.collection.call("/update", ids=[0], attachments=[{"named": {dtype: self.named[0][dtype]}}])

    def write_unicode_collection(self, collection: Collection) -> None:
        """Writes the entries for Unicode names, for ordered steps by id, and for a delete by analyzed text."""
        collection.create("float32")
        action = {"action": "create", "alias_name": f"別名 {collection.name}", "collection_name": collection.name}
        call(self.port, "/change_aliases", {"database_name": DATABASE, "actions": [action]})
        ids = mixed_ids(0, 12)
        collection.write("/add", ids)
        titles = {row_id: ("walks", "Running totals", "runs")[number % 3] for number, row_id in enumerate(ids)}
        collection.call("/update", ids=ids, changes=[{"set": {"title": titles[row_id]}} for row_id in ids])
        for row_id in ids:
            collection.rows[row_id][1]["title"] = titles[row_id]
        collection.call("/delete", where="text_match('title', 'all', 'run', 'stemmer=english') AND in_slice(0, 1)")
        collection.deleted |= {row_id for row_id in ids if titles[row_id] != "walks"}

    def record_rows(self) -> list[Json]:
        reads = [exchange(self.port, path, self.collection.request(**more)) for path, more in (
            ("/query_vectors", {"include_attachments": True, "limit": 100}), ("/list_vector_fields", {}),
            ("/score_search", {"vector_field": "float32", "query": self.matrix(), "k": 5}))]
        page = reads[0]["response"]

        def exact(named: Json) -> Json:
            return {name: [struct.pack(f"{DIMENSION}f", *row) for row in rows] for name, rows in named.items()}

        stored = {i: exact(each["named"]) for i, each in zip(page["result"][1], page["attachments"], strict=True)}
        require(stored == {i: exact(named) for i, named in self.named.items()}, "the rows have other multivectors")
        return reads

    def record(self) -> list[Json]:
        return [exchange(self.port, "/show_collections", {"database_name": DATABASE}),
                exchange(self.port, "/list_vector_fields", self.defined.request()), *self.record_rows(),
                exchange(self.port, "/list_aliases", {"database_name": DATABASE}),
                *(read for collection in self.unicode for read in collection.record())]


AnyWorkload = Workload | AttachmentWorkload | ChangeWorkload | MultivectorWorkload


def lucene_commits(folder: Path) -> set[Path]:
    return set(folder.glob("**/collections/*/segments_*"))


def catalogs(folder: Path) -> list[bytes]:
    return [path.read_bytes() for path in folder.glob("node/catalog*") if path.suffix != ".tmp"]


def shard_node_state(name: str, port: int) -> Json:
    linked = metric(port, "lynse_index_linked_rows")
    require(linked >= 2 * 2_048, f"{name} does not have two HNSW graphs")
    require(metric(port, "lynse_index_builds_total") == 0, f"{name} did not load its graphs from disk")
    return {"port": port, "linked_rows": linked, "last_lsn": metric(port, "lynse_last_lsn")}


def graphless_node_state(_name: str, port: int) -> Json:
    return {"port": port, "linked_rows": 0, "last_lsn": metric(port, "lynse_last_lsn")}


def equal_node_state(name: str, port: int) -> Json:
    members = metric(port, "lynse_host_members_running")
    require(members > 0, f"{name} hosts no member")
    return {"port": port, "members": members, "last_lsn_sum": metric(port, "lynse_member_last_lsn")}


def finish(servers: Servers, workload: AnyWorkload, ports: dict[str, int], archive: Path,
           node_state: Callable[[str, int], Json] = shard_node_state, **more: Any) -> None:
    """Writes the rows that stay in the log, kills the servers and archives their directories."""
    folder = servers.folder
    commits = lucene_commits(folder)
    workload.write_unflushed_part()
    exchanges = workload.record()
    nodes = {name: node_state(name, port) for name, port in ports.items()}
    servers.kill()
    require(bool(commits) and commits == lucene_commits(folder), "the last writes were flushed; run the script again")
    write_archive(folder, archive, {"host": HOST, "nodes": nodes, "exchanges": exchanges, **more})


def write_archive(folder: Path, archive: Path, expected: Json) -> None:
    (folder / "expected.json").write_text(json.dumps(expected, separators=(",", ":")))
    with zipfile.ZipFile(archive, "x", zipfile.ZIP_DEFLATED, compresslevel=9) as output:
        for path in sorted(folder.rglob("*")):
            # The coordinator's lock file identifies the machine that ran this script.
            if not path.name.endswith("cache.json.lock"):
                output.write(path, path.relative_to(folder))
    print(f"{archive}: {archive.stat().st_size} bytes, {len(expected['exchanges'])} exchanges")


def make_node(servers: Servers, archive: Path) -> None:
    def start() -> None:
        servers.start(NODE_PORT, "--data-dir", "node")
        servers.await_ready()

    workload = Workload(NODE_PORT, groups=1)
    start()
    workload.write_flushed_part()
    servers.stop()
    start()
    workload.flat[0].call("/checkpoint")  # Pins a checkpoint, so that the directory also serves as a backup.
    finish(servers, workload, {"node": NODE_PORT}, archive)


def make_attachments_node(servers: Servers, archive: Path) -> None:
    def start() -> None:
        servers.start(NODE_PORT, "--data-dir", "node")
        servers.await_ready()

    workload = AttachmentWorkload(NODE_PORT)
    start()
    workload.write_flushed_part()
    snapshot = workload.write_snapshot()
    servers.stop()
    start()
    finish(servers, workload, {"node": NODE_PORT}, archive, graphless_node_state, snapshot=snapshot)


def make_changes_node(servers: Servers, archive: Path) -> None:
    def start() -> None:
        servers.start(NODE_PORT, "--data-dir", "node")
        servers.await_ready()

    workload = ChangeWorkload(NODE_PORT)
    start()
    workload.write_flushed_part()
    workload.partial.collection.call("/snapshot_collection", snapshot_path="partial")
    snapshot = {"exchanges": workload.record_definition(workload.template) + workload.partial.record()}
    servers.stop()
    start()
    finish(servers, workload, {"node": NODE_PORT}, archive, graphless_node_state, snapshot=snapshot)


def make_multivectors_node(servers: Servers, archive: Path) -> None:
    def start() -> None:
        servers.start(NODE_PORT, "--data-dir", "node")
        servers.await_ready()

    workload = MultivectorWorkload(NODE_PORT)
    start()
    workload.write_flushed_part()
    workload.collection.call("/snapshot_collection", snapshot_path="multivectors")
    snapshot = {"exchanges": workload.record_rows()}
    servers.stop()
    start()
    finish(servers, workload, {"node": NODE_PORT}, archive, graphless_node_state, snapshot=snapshot)


def make_multivectors_cluster(servers: Servers, archive: Path) -> None:
    write_cluster(servers, archive, MultivectorWorkload(COORDINATOR_PORT), graphless_node_state)


def make_cluster(servers: Servers, archive: Path) -> None:
    def graphs_built() -> bool:
        return all(metric(port, "lynse_index_linked_rows") >= 2 * 2_048 for port in SHARD_PORTS.values())

    write_cluster(servers, archive, Workload(COORDINATOR_PORT, groups=2), shard_node_state,
                  before_restart=lambda: wait_until("every member has its graphs", graphs_built))


def make_attachments_cluster(servers: Servers, archive: Path) -> None:
    write_cluster(servers, archive, AttachmentWorkload(COORDINATOR_PORT), graphless_node_state)


def make_changes_cluster(servers: Servers, archive: Path) -> None:
    write_cluster(servers, archive, ChangeWorkload(COORDINATOR_PORT), graphless_node_state)


def write_cluster(servers: Servers, archive: Path, workload: AnyWorkload,
                  node_state: Callable[[str, int], Json], before_restart: Callable[[], None] = lambda: None) -> None:
    primary, replica, other = (uri(port) for port in SHARD_PORTS.values())
    (servers.folder / "cluster.json").write_text(json.dumps({
        "shard_groups": [{"name": "sg0", "primary": primary, "replicas": [replica]}, {"name": "sg1", "primary": other}],
        "metadata_owners": [primary, replica, other],
    }))

    def info() -> Json:
        return call(COORDINATOR_PORT, "/cluster_info?tables=false")

    def in_sync() -> bool:
        return not info()["degraded"]

    def start() -> None:
        for name, port in SHARD_PORTS.items():
            servers.start(port, "--data-dir", name)
        servers.start(COORDINATOR_PORT, "--role", "coordinator", "--cluster-config", "cluster.json",
                      "--cluster-state", "cache.json")
        servers.await_ready()
        wait_until("the replica is in sync", in_sync)

    start()
    workload.write_flushed_part()
    before_restart()
    coordinator = servers.running.pop(COORDINATOR_PORT)  # Stops first, so that it promotes no replica.
    coordinator.terminate()
    coordinator.wait(TIMEOUT_SECONDS)
    servers.stop()
    start()
    require(len(list(servers.folder.glob("*/metadata/*/sm/*.md5"))) >= 3, "a node has no Raft snapshot")
    finish(servers, workload, SHARD_PORTS, archive, node_state, cluster_id=info()["cluster_id"])


def make_equal_nodes(servers: Servers, archive: Path) -> None:
    """Two groups of two members keep the archive small, and give the three nodes different sets of members."""
    seeds = [f"{HOST}:{port + CLUSTER_PORT_OFFSET}" for port in EQUAL_NODE_PORTS.values()]
    for name, port in EQUAL_NODE_PORTS.items():
        (servers.folder / f"{name}.yaml").write_text(f"""\
listen: "{HOST}:{port}"
data_dir: "{name}"
cluster:
  node_id: "{name}"
  roles: [meta, ingest, query]
  seeds: {json.dumps(seeds)}
  grpc_port: {port + CLUSTER_PORT_OFFSET}
  zone: "zone-of-{name}"
  groups: 2
  replication_factor: 2
""")
    first = EQUAL_NODE_PORTS["node-1"]

    def info() -> Json:
        return call(first, "/cluster_info?tables=false")

    def healthy() -> bool:
        status = json.loads(send(first, "/api/v1/cluster/status"))["data"]
        return status["status"] == "healthy" and not status["moves"] and not info()["degraded"]

    def start() -> None:
        for name, port in EQUAL_NODE_PORTS.items():
            servers.launch(port, "server", "--config", f"{name}.yaml")
        servers.await_ready()
        wait_until("the cluster is healthy", healthy)

    def graphs_built() -> bool:
        """Counts files, because an equal node does not export the index metrics of its members."""
        collections = {graph.parent for graph in servers.folder.glob("*/members/*/collections/*/*.vex")}
        return len(collections) == 4 * len(workload.graphs)

    workload = Workload(first, groups=2)
    start()
    workload.write_flushed_part()
    wait_until("every member has its graphs", graphs_built)
    servers.stop()
    start()
    require(graphs_built(), "a member lost a graph in the restart")
    require(len(list(servers.folder.glob("*/metadata/*/sm/*.md5"))) >= 3, "a node has no Raft snapshot")
    finish(servers, workload, EQUAL_NODE_PORTS, archive, equal_node_state,
           cluster_id=info()["cluster_id"], topology=info()["topology"])


def log_line(number: int) -> str:
    """Returns a JSON, key=value or plain line. Each line has its own timestamp, so the order of events is defined."""
    timestamp = f"2026-01-15T08:{number // 60:02}:{number % 60:02}.{number % 997:03}Z"
    host, level = f"web-{number % 4}", "error" if number % 7 == 0 else "info"
    if number % 3 == 0:
        event: Json = {"time": timestamp, "host": host, "level": level, "n": number,
                       "http": {"status": 200 + number % 5}}
        if number % 10 == 0:
            event |= {"ratio": number + 0.5, "flag": number % 20 == 0, "none": None, "text": "Größe 八 🙂",
                      "large": 2**53 + 1, "negative": -number, "list": [1, "two"]}
        return json.dumps(event, ensure_ascii=False)
    if number % 3 == 1:
        return f'{timestamp} host={host} level={level} n={number} ratio=unknown text="order {number % 11} was paid"'
    return f"{timestamp} worker {number % 13} {'hit a timeout' if level == 'error' else 'finished'} in the export job"


class LogWorkload:
    """Two log streams and a vector collection on a single node, with a model of the stored lines."""

    QUERIES = (
        "from app timeout",
        "from app, system level=error n>=100 | table _time, index, host, n, text",
        "from app, system | stats count, sum(n) as total by index, level | sort index, level",
        "from system | timechart span=5m count",
    )

    def __init__(self) -> None:
        self.lines: list[str] = []
        self.keyed_writes: list[Json] = []
        self.collection = Collection(NODE_PORT, "flat32")

    def ingest(self, stream: str, count: int, key: str | None = None) -> None:
        lines = [log_line(len(self.lines) + offset) for offset in range(count)]
        self.lines += lines
        path, body, headers = "/api/v1/ingest/raw", "\n".join(lines), {"X-Index": stream, "Content-Type": "text/plain"}
        response = json.loads(send(NODE_PORT, path, body.encode(), key, headers))["data"]
        if key:
            self.keyed_writes.append({"path": path, "key": key, "headers": headers,
                                      "request": body, "response": response})

    def write_segments(self, servers: Servers, *flags: str) -> None:
        """Gives each stream sealed blocks and an open block, with segments of both codecs. Stops the node."""
        start_log_node(servers, "--storage-compression", "lz4", *flags)
        call(NODE_PORT, "/create_database", {"database_name": DATABASE})
        self.collection.create("float32")
        self.collection.write("/add", mixed_ids(0, 40))
        for stream in ("app", "system"):
            self.ingest(stream, BLOCK_EVENTS)
        self.ingest("system", 40, key="flushed")
        servers.stop()
        start_log_node(servers, "--storage-compression", "zstd", *flags)
        self.ingest("app", BLOCK_EVENTS)
        for stream in ("app", "system"):
            self.ingest(stream, 40)
        servers.stop()
        zstd = {ZSTD_MAGIC in segment.read_bytes() for segment in servers.folder.glob("node/**/*.seg")}
        require(zstd == {True, False}, "the node does not have segments of both codecs")

    def write_more(self, key: str) -> None:
        self.ingest("app", 20, key)
        self.ingest("system", 20)
        self.collection.write("/add", mixed_ids(len(self.lines), len(self.lines) + 5), key)

    def record(self) -> Json:
        """Verifies the stored events against the model, and returns requests with the release's responses."""
        path = "/api/v1/query"
        requests: list[Json] = [{"q": query, "limit": 5_000} for query in ("from app, system", *self.QUERIES)]
        queries: list[Json] = [
            {"path": path, "request": request, "response": json.loads(send(NODE_PORT, path, request))["data"]}
            for request in requests]
        require([event["_raw"] for event in queries[0]["response"]["events"]] == self.lines,
                "the streams do not hold the lines that were written")
        require(all(query["response"].get("events") or query["response"].get("rows") for query in queries),
                "a query has no result")
        return {"events": len(self.lines), "exchanges": self.keyed_writes + queries + self.collection.record()}

    def finish(self, servers: Servers, archive: Path, write_last: Callable[[], None] = lambda: None,
               **more: Any) -> None:
        """Writes the entries that stay in the log, kills the node and archives its directories."""
        def manifests() -> set[Path]:
            return {*servers.folder.glob("node/**/manifest_*"), *servers.folder.glob("store/**/manifests/*")}

        before = manifests()
        write_last()
        self.write_more("unflushed")
        expected = self.record()
        servers.kill()
        require(bool(before) and before == manifests(), "the last writes were flushed; run the script again")
        write_archive(servers.folder, archive, expected | more)


def start_log_node(servers: Servers, *flags: str) -> None:
    servers.launch(NODE_PORT, "server", "--host", HOST, "--port", str(NODE_PORT), "--data-dir", "node",
                   "--storage-flush-threshold", "16kb", *flags)
    servers.await_ready()


def make_streams(servers: Servers, archive: Path) -> None:
    workload = LogWorkload()
    workload.write_segments(servers)
    start_log_node(servers)
    workload.finish(servers, archive)


def make_event_ids(servers: Servers, archive: Path) -> None:
    """The first half of the ids is in the manifest, and the second half only in the log."""
    documents: list[str] = []

    def bulk(count: int) -> None:
        for _ in range(count):
            n = len(documents)
            line = json.dumps({"time": 1_800_000_000 + n, "n": n})
            documents.append(json.dumps({"create": {"_index": "app", "_id": f"id-{n}-é"}}) + "\n" + line + "\n")
        require(not json.loads(send(NODE_PORT, "/_bulk", "".join(documents[-count:]).encode()))["errors"],
                "a document was not stored")

    start_log_node(servers)
    bulk(20)
    servers.stop()
    start_log_node(servers)
    manifests = set(servers.folder.glob("node/**/manifest_*"))
    bulk(20)
    request = {"q": "from app"}
    query = {"path": "/api/v1/query", "request": request,
             "response": json.loads(send(NODE_PORT, "/api/v1/query", request))["data"]}
    servers.kill()
    require(bool(manifests) and manifests == set(servers.folder.glob("node/**/manifest_*")),
            "the last writes were flushed; run the script again")
    write_archive(servers.folder, archive, {"events": len(documents), "exchanges": [query], "bulk": "".join(documents)})


def make_loki_pushes(servers: Servers, archive: Path) -> None:
    """Content ids in an id file, in the manifest and only in the log. Three services fill several chunks."""
    services, start, in_file, in_manifest, total = ("api", "db", "web"), 1_800_000_000, 9_000, 9_030, 9_060

    def push_of(first: int, end: int) -> Json:
        return {"streams": [
            {"stream": {"index": "app", "service_name": service},
             "values": [[f"{start + n}000000000", f"Größe n={n}", {"trace": f"t{n % 5}"}]
                        for n in range(first + offset, end, len(services))]}
            for offset, service in enumerate(services)]}

    def record(route: str, **parameters: str | int) -> Json:
        path = f"/loki/api/v1/{route}?{urllib.parse.urlencode(parameters)}"
        result = json.loads(send(NODE_PORT, path))["data"]["result"]
        require(bool(result), f"{path} has no result")
        return {"path": path, "response": {"result": result}}

    for first, end in ((0, in_file), (in_file, in_manifest)):
        start_log_node(servers)
        send(NODE_PORT, "/loki/api/v1/push", push_of(first, end))
        servers.stop()
    require(any(servers.folder.glob("node/**/*.ids")), "the node has no id file")
    start_log_node(servers)
    manifests = set(servers.folder.glob("node/**/manifest_*"))
    send(NODE_PORT, "/loki/api/v1/push", push_of(in_manifest, total))
    queries = []
    for service in services:
        selector = f'{{service_name="{service}"}}'
        count = record("query", query=f"sum(count_over_time({selector}[1d]))", time=start + total)
        require(int(count["response"]["result"][0]["value"][1]) == total // len(services), "a selector misses lines")
        queries += [count, record("query_range", query=f'{selector} | trace="t1"', start=start, end=start + total)]
    servers.kill()
    require(bool(manifests) and manifests == set(servers.folder.glob("node/**/manifest_*")),
            "the last writes were flushed; run the script again")
    write_archive(servers.folder, archive, {"events": total, "exchanges": queries, "push": push_of(0, total)})


def write_single_node_cluster(folder: Path, groups: int | None) -> None:
    port = EQUAL_NODE_PORTS["node-1"]
    fixed_groups = "" if groups is None else f"  groups: {groups}\n"
    (folder / "node-1.yaml").write_text(f"""\
listen: "{HOST}:{port}"
data_dir: "node-1"
cluster:
  node_id: "node-1"
  roles: [meta, ingest, query]
  seeds: ["{HOST}:{port + CLUSTER_PORT_OFFSET}"]
  grpc_port: {port + CLUSTER_PORT_OFFSET}
{fixed_groups}""")


def make_log_settings(servers: Servers, archive: Path) -> None:
    """A standalone node and a cluster of one equal node, each after a clean stop and after a kill."""
    port = EQUAL_NODE_PORTS["node-1"]
    directories = {NODE_PORT: "node", port: "node-1"}
    write_single_node_cluster(servers.folder, groups=1)
    lines = [log_line(number) for number in range(20)]

    def start() -> None:
        servers.launch(port, "server", "--config", "node-1.yaml", "--retention", "30d",
                       "--cluster-partition-count", "8")
        start_log_node(servers, "--retention", "30d")

    def is_recorded(node: int, retention: str) -> bool:
        data = json.loads(send(node, "/api/v1/cluster/retention"))["data"]
        return bool(data["recorded"] and data["retention"] == retention)

    def keep(state: str, retention: str, end: Callable[[], None]) -> None:
        wait_until("the retention is recorded", lambda: all(is_recorded(node, retention) for node in directories))
        end()
        for name in directories.values():
            shutil.copytree(servers.folder / name, servers.folder / state / name)

    start()
    for node in directories:
        send(node, "/api/v1/ingest/raw", "\n".join(lines).encode(), None, {"X-Index": "app"})
    keep("stopped", "30d", servers.stop)
    require(any(servers.folder.glob("node-1/metadata/*/sm/*.md5")), "the node has no Raft snapshot")
    start()
    for node in directories:
        request = {"retention": "90d", "confirm": True}
        wait_until("the retention is set", partial(call, node, "/cluster/set-retention", request))
    keep("killed", "90d", servers.kill)
    for name in directories.values():
        shutil.rmtree(servers.folder / name)
    write_archive(servers.folder, archive, {"host": HOST, "port": port, "events": len(lines), "exchanges": [],
                                            "partition_count": 8, "retention": {"stopped": "30d", "killed": "90d"}})


def make_object_store(servers: Servers, archive: Path) -> None:
    """The backup, the restore point and the data directory hold three successive states."""
    def await_pending_uploads(count: int) -> None:
        wait_until(f"{count} uploads are pending", lambda: metric(NODE_PORT, "lynse_pending_uploads") == count)

    def block_objects() -> int:
        return sum(path.is_file() for path in servers.folder.glob("store/**/blocks/*.seg"))

    def upload_checkpoint() -> None:
        workload.collection.call("/checkpoint")
        await_pending_uploads(0)

    def move_a_block() -> None:
        """Leaves the entry that records a remote block only in the write-ahead log."""
        before = block_objects()
        workload.ingest("app", BLOCK_EVENTS)
        wait_until("the block is in the store", lambda: block_objects() > before)
        await_pending_uploads(1)  # The checkpoint stays pending.

    flags = ("--storage-object-store-dir", "store", "--storage-upload-interval", "1h")
    workload = LogWorkload()
    workload.write_segments(servers, *flags)
    start_log_node(servers, *flags)
    wait_until("three blocks are in the store", lambda: block_objects() >= 3)
    upload_checkpoint()
    job = {"job": call(NODE_PORT, "/cluster/backup/create", {"name": "released"})["job"]}
    wait_until("the backup exists", lambda: call(NODE_PORT, "/cluster/backup/progress", job)["state"] == "done")
    backup = workload.record()
    workload.write_more("uploaded")
    upload_checkpoint()
    workload.finish(servers, archive, move_a_block, backup=backup, restore_point=workload.record())


def unflushed_entry_types(directory: Path) -> set[int]:
    """Returns the types of the log entries after the last stream manifest of each member. See file-formats.md."""
    types = set()
    for segment in directory.glob("**/log/*"):
        log = segment.read_bytes()
        manifests = segment.parent.parent.glob("collections/*/manifest_*")
        flushed = max((struct.unpack_from(">q", manifest.read_bytes(), 20)[0] for manifest in manifests), default=0)
        offset = 128
        while log.startswith(b"LYNSEWAL") and log[offset:offset + 8] == log[16:24]:
            lsn, entry_type, size = struct.unpack_from("<8xq28xi4xi", log, offset)
            if lsn > flushed:
                types.add(entry_type)
            offset += 64 + (size + 7) // 8 * 8
    return types


class LifecycleWorkload:
    """Uses each feature of format version 9, and keeps a model of the streams and the saved objects.

    A drop or a deletion starts a checkpoint at once. The archive therefore has several states, and the node is
    killed directly after the last write of each. The responses are recorded after the following start.
    """

    SIZE_LIMIT = 1024
    RULES: tuple[Json, ...] = ({"stream": "audit", "retention": "36000d"},
                               {"stream": "sized-*", "retention": "35000d", "max_size": "1kb"})

    def __init__(self, servers: Servers, port: int, directories: list[str], start: Callable[[], None]) -> None:
        self.servers = servers
        self.port = port
        self.directories = directories
        self.start = start
        self.line_count = 0
        self.streams: dict[str, list[str]] = {}
        self.saved_queries: list[str] = []
        self.teams: list[list[Any]] = []
        self.bulk = ""
        self.states: Json = {}

    def api(self, path: str, body: Json | bytes | None = None, method: str | None = None) -> Any:
        response = send(self.port, f"/api/v1/{path}", body, method=method)
        return json.loads(response)["data"] if response else None

    def read(self, path: str, query: str | None = None) -> Json:
        request = {"request": {"q": query}} if query else {}
        return {"path": f"/api/v1/{path}", **request, "response": self.api(path, request.get("request"))}

    def next_lines(self, stream: str, count: int) -> list[str]:
        lines = [log_line(self.line_count + offset) for offset in range(count)]
        self.line_count += count
        self.streams.setdefault(stream, []).extend(lines)
        return lines

    def ingest(self, stream: str, count: int) -> None:
        body = "\n".join(self.next_lines(stream, count)).encode()
        send(self.port, "/api/v1/ingest/raw", body, None, {"X-Index": stream, "Content-Type": "text/plain"})

    def write_events(self) -> None:
        self.ingest("audit", 5)
        self.ingest("app", BLOCK_EVENTS)
        self.ingest("app", 40)
        for stream in ("gone", "kept"):
            for number in range(3):
                line = json.dumps({"time": 1_800_000_000 + number, "n": number})
                self.streams.setdefault(stream, []).append(line)
                self.bulk += json.dumps({"create": {"_index": stream, "_id": f"id-{number}"}}) + f"\n{line}\n"
        require(not json.loads(send(self.port, "/_bulk", self.bulk.encode()))["errors"], "a document was not stored")

    def write_saved_objects(self) -> None:
        for name in ("Größe 八", "timeouts", "deleted"):
            saved = self.api("queries", {"name": name, "q": "from app timeout", "from": "-1h", "source": "fixture",
                                         "metadata": {"tags": [1, "two"]}})
        self.api(f"queries/{saved['id']}", method="DELETE")
        self.saved_queries = ["timeouts", "Größe 八"]
        self.teams = [["web-0", "Größe 八", 2**53 + 1], ["web-1", "007", 1.5], ["web-2", None, -3]]
        rows = [["host", "team", "weight"], *self.teams]
        table = "".join(",".join("" if cell is None else str(cell) for cell in row) + "\n" for row in rows).encode()
        for name in ("teams", "deleted"):
            self.api(f"lookups/{name}", table, "PUT")
        self.api("lookups/deleted", method="DELETE")
        # This table has the cell types that a CSV file cannot give.
        self.api("query", {"q": "from app | stats min(_time) as _time, values(level) as levels, count by host"
                                " | eval many = count > 40 | sort host | outputlookup hosts"})

    def write_rules(self) -> None:
        for rule in self.RULES:
            wait_until("the rule is set", partial(call, self.port, "/cluster/set-retention", rule | {"confirm": True}))
        for _ in range(20):
            self.ingest("sized-a", 1)
        wait_until("the stream fits its limit", lambda: any(
            index["name"] == "sized-a" and index["raw_bytes"] <= self.SIZE_LIMIT
            for index in self.api("indexes")["indexes"]))
        kept = self.stored_lines(self.read("query", "from sized-a"))
        require(0 < len(kept) < 20 and set(kept) < set(self.streams["sized-a"]), "the size limit kept other lines")
        self.streams["sized-a"] = kept

    def drop_stream(self) -> None:
        del self.streams["gone"]
        self.api("indexes/gone", method="DELETE")

    def delete_events(self, word: str) -> None:
        self.streams["app"] = [line for line in self.streams["app"] if word not in line]
        self.api("query", {"q": f"from app {word} | delete"})

    @staticmethod
    def stored_lines(read: Json) -> list[str]:
        return [event["_raw"] for event in read["response"]["events"]]

    def record(self) -> Json:
        """Verifies the node against the model, and returns requests with the release's responses."""
        indexes, queries, lookups, settings = map(self.read, ("indexes", "queries", "lookups", "cluster/retention"))
        settings["response"] = {key: settings["response"][key] for key in ("retention", "rules")}
        require(len(settings["response"]["rules"]) == len(self.RULES), "there are other rules")
        require({index["name"] for index in indexes["response"]["indexes"]} - {"main"} == set(self.streams),
                "there are other streams")
        require({query["name"] for query in queries["response"]} == set(self.saved_queries), "there are other queries")
        require([table["name"] for table in lookups["response"]["lookups"]] == ["hosts", "teams"],
                "there are other lookup tables")
        teams = self.read("query", "| inputlookup teams")
        require(teams["response"]["rows"] == self.teams, "the lookup table has other rows")
        reads = [indexes, queries, lookups, settings, teams, self.read("query", "| inputlookup hosts"),
                 self.read("query", "from app | lookup teams host OUTPUT team | stats count by team | sort team"),
                 self.read("query", "index=* | stats count by index | sort index")]
        for stream in {"gone": [], **self.streams}:
            reads.append(self.read("query", f"from {stream}"))
            require(self.stored_lines(reads[-1]) == self.streams.get(stream, []), f"{stream} has other lines")
        return {"exchanges": reads, "bulk_statuses": [409 if "gone" in self.streams else 201] * 3 + [409] * 3}

    def copy(self, state: str) -> None:
        for name in self.directories:
            shutil.copytree(self.servers.folder / name, self.servers.folder / state / name)

    def unflushed_entry_types(self) -> set[int]:
        return unflushed_entry_types(self.servers.folder / self.directories[0])

    def keep_killed(self, state: str, *entry_types: int) -> None:
        self.servers.kill()
        missing = set(entry_types) - self.unflushed_entry_types()
        require(not missing, f"the entries of the types {missing} were flushed; run the script again")
        self.copy(state)
        self.start()
        self.states[state] = self.record()

    def write_until_drop(self) -> None:
        self.start()
        self.write_events()
        self.write_saved_objects()
        self.write_rules()
        self.keep_killed("rules-and-objects", CHANGE_SAVED_OBJECT, APPLY_RETENTION)
        self.drop_stream()
        self.keep_killed("dropped", DROP_STREAM)

    def finish(self, archive: Path, **more: Any) -> None:
        """Adds the state after a clean stop, in which checkpoints and Raft snapshots have everything."""
        self.states["stopped"] = self.record()
        self.servers.stop()
        self.copy("stopped")
        for name in self.directories:
            shutil.rmtree(self.servers.folder / name)
        write_archive(self.servers.folder, archive,
                      {"states": list(self.states), **self.states, "exchanges": [], "bulk": self.bulk, **more})


def make_lifecycle_node(servers: Servers, archive: Path) -> None:
    """The deletions affect a remote block, so the store gets rewritten segments."""
    def start() -> None:
        start_log_node(servers, "--retention", "36500d", "--storage-object-store-dir", "store",
                       "--storage-upload-interval", "1h")

    workload = LifecycleWorkload(servers, NODE_PORT, ["node", "store"], start)
    workload.write_until_drop()
    wait_until("a block is in the store", lambda: any(servers.folder.glob("store/**/blocks/*")))
    wait_until("only the checkpoint is pending", lambda: metric(NODE_PORT, "lynse_pending_uploads") <= 1)
    workload.delete_events("timeout")
    workload.keep_killed("deleted", DELETE_EVENTS)
    workload.delete_events("paid")
    wait_until("a remote block is replaced", lambda: REPLACE_REMOTE_BLOCK in workload.unflushed_entry_types(),
               interval_seconds=0.001)
    workload.keep_killed("rewritten", REPLACE_REMOTE_BLOCK)
    workload.finish(archive)


def make_lifecycle_cluster(servers: Servers, archive: Path) -> None:
    """One equal node with two shard groups. They usually flush a deletion before it returns, so no kill follows it."""
    port = EQUAL_NODE_PORTS["node-1"]

    def start() -> None:
        servers.launch(port, "server", "--config", "node-1.yaml", "--retention", "36500d")
        servers.await_ready()
        wait_until("both groups serve reads", lambda: send(port, "/api/v1/query", {"q": "index=* | stats count"}))

    write_single_node_cluster(servers.folder, groups=2)
    workload = LifecycleWorkload(servers, port, ["node-1"], start)
    workload.write_until_drop()
    workload.delete_events("timeout")
    workload.finish(archive, host=HOST, port=port)


def write_two_graphs(servers: Servers) -> list[Json]:
    """Returns searches whose results are exact. Most components are zero, so that the archive is small."""
    collection = Collection(NODE_PORT, "graphs")
    collection.call("/required_collection", dim=WIDE_DIMENSION, dtypes="float16")
    padding = [0] * (WIDE_DIMENSION - DIMENSION)
    vectors = [collection.vector() for _ in range(2 * GRAPH_ROWS_PER_GROUP)]
    for end in (GRAPH_ROWS_PER_GROUP, 2 * GRAPH_ROWS_PER_GROUP):
        ids = list(range(end - GRAPH_ROWS_PER_GROUP, end))
        collection.call("/add", ids=ids, vectors=[vectors[i] + padding for i in ids], fields=[{"n": i} for i in ids])
        collection.call("/flush")
        if end == GRAPH_ROWS_PER_GROUP:
            collection.call("/build_index", index_mode="HNSW-L2")
        wait_until("the rows are linked", partial(lambda n: metric(NODE_PORT, "lynse_index_linked_rows") == n, end))
    servers.stop()
    start_log_node(servers)
    require(len(list(servers.folder.glob("node/collections/*/*.vex"))) == 2, "the collection does not have two graphs")

    searches = []
    for first in (0, 0, 0, 1_000):
        query = collection.vector()
        distances = {i: sum((a - b) ** 2 for a, b in zip(query, vectors[i], strict=True))
                     for i in range(first, len(vectors))}
        where = {"where": f"n >= {first}"} if first else {}
        searches.append(exchange(NODE_PORT, "/search",
                                 collection.request(vector=query + padding, k=10, nprobe=400, **where)))
        found = searches[-1]["response"]["items"]["ids"]
        require(found == sorted(distances, key=distances.__getitem__)[:10], "the search returns other rows")
        require(min(found) < GRAPH_ROWS_PER_GROUP <= max(found), "the results come from one graph")
    return searches


def write_free_text() -> tuple[list[str], list[str]]:
    """Returns the lines, and words to search. The templates and the field `note` get word filters."""
    generator = random.Random("words")
    vocabulary = ["".join(generator.choices("ghijklmnoprstuvw", k=7)) for _ in range(40)]
    rare = {100: "Quarantined", 101: "overflowing", 300: "4bf92f3577b34da6a3ce929d", 301: "00f067aa0ba902b7c1d2e3f4"}
    lines = []
    for number in range(800):
        timestamp = f"2026-01-15T08:{number // 60:02}:{number % 60:02}Z"
        text = " ".join([*generator.choices(vocabulary, k=12), rare.get(number, "done")])
        lines.append(json.dumps({"time": timestamp, "note": text}) if number % 2 else f"{timestamp} {text}")
    send(NODE_PORT, "/api/v1/ingest/raw", "\n".join(lines).encode(), None,
         {"X-Index": "app", "Content-Type": "text/plain"})
    return lines, [*rare.values(), "quarantined", "absent"]


def make_indexes(servers: Servers, archive: Path) -> None:
    """A collection with two graphs, and a log segment with word filters."""
    servers.variables["LYNSE_GRAPH_BUILD_MEMORY"] = "16MB"
    start_log_node(servers)
    call(NODE_PORT, "/create_database", {"database_name": DATABASE})
    lines, words = write_free_text()
    exchanges = write_two_graphs(servers)
    for word in words:
        request = {"q": f'from app "{word}"'}
        response = json.loads(send(NODE_PORT, "/api/v1/query", request))["data"]
        require([event["_raw"] for event in response["events"]]
                == [line for line in lines if word.lower() in line.lower()], f"{word} matches other lines")
        exchanges.append({"path": "/api/v1/query", "request": request, "response": response})
    nodes = {"node": shard_node_state("node", NODE_PORT)}
    servers.kill()
    write_archive(servers.folder, archive, {"nodes": nodes, "events": len(lines), "exchanges": exchanges})


class UnavailableWebhook(BaseHTTPRequestHandler):
    """Refuses every notification, so that the node stores it as undelivered."""

    def do_POST(self) -> None:
        self.rfile.read(int(self.headers["Content-Length"]))
        self.send_error(503)

    def log_message(self, *_: Any, **__: Any) -> None:
        pass


def write_alert_rules() -> None:
    """The first rule fires for as long as the fixture exists. The second rule uses the remaining fields."""
    rules: Json = {
        "Silent": {"query": "from app heartbeat", "condition": "count == 0", "window": "7d", "interval": "7d",
                   "delay": "0s", "labels": {"severity": "page"}, "annotations": {"summary": "{{value}} Größe 八"}},
        "Disabled": {"query": "from app | stats count by host, level", "condition": "count > 10", "group_by": ["host"],
                     "window": "10m", "interval": "2m", "for": "4m", "delay": "45s", "enabled": False}}
    send(NODE_PORT, "/api/v1/ingest/raw", log_line(0).encode(), None, {"X-Index": "app", "Content-Type": "text/plain"})
    for name, rule in rules.items():
        send(NODE_PORT, f"/api/v1/alerts/rules/{name}", rule, method="PUT")
    wait_until("the alert fires", lambda: metric(NODE_PORT, "lynse_alert_notifications_queued") == 1)


def record_alert_rules() -> Json:
    """Omits the values that depend on the clock, or change with the delivery."""
    rules = json.loads(send(NODE_PORT, "/api/v1/alerts"))["data"]["rules"]
    require([(rule["state"], rule.pop("undelivered")) for rule in rules] == [("disabled", 0), ("firing", 1)],
            "the rules have other states")
    del rules[1]["evaluated_through"]
    since = rules[1]["alerts"][0].pop("since")
    return {"path": "/api/v1/alerts", "response": {"rules": rules}, "firing_since": since}


def write_qdrant_collection() -> None:
    send(QDRANT_PORT, "/collections/points", {
        "vectors": {"text": {"size": 2, "distance": "Dot"}, "image": {"size": 3, "distance": "Euclid"}},
        "sparse_vectors": {"words": {"modifier": "idf"}}, "hnsw_config": {"m": 24}}, method="PUT")
    send(QDRANT_PORT, "/collections/points/index?wait=true", {"field_name": "city", "field_schema": "keyword"},
         method="PUT")
    points = [{"id": point_id, "payload": {"city": city},
               "vector": {"text": [n, 0.5], "image": [0.25, n, 1], "words": {"indices": [7], "values": [n + 1]}}}
              for n, (point_id, city) in enumerate({1: "Köln", 2**63 + 1: "Oslo",
                                                    "5c56c793-69f3-4fbf-87e6-c4bf54c28c26": "Oslo"}.items())]
    send(QDRANT_PORT, "/collections/points/points?wait=true", {"points": points}, method="PUT")


def record_qdrant_collection() -> Json:
    info = json.loads(send(QDRANT_PORT, "/collections/points"))["result"]
    query = {"query": [1, 1], "using": "text", "with_payload": True, "with_vector": True}
    points = json.loads(send(QDRANT_PORT, "/collections/points/points/query", query))["result"]
    require([point["score"] for point in points["points"]] == [2.5, 1.5, 0.5], "the query returns other points")
    require(info["config"]["hnsw_config"]["m"] == 24 and "city" in info["payload_schema"], "a setting is missing")
    return {"info": {key: info[key] for key in ("config", "payload_schema")}, "query": query, "points": points}


def make_options(servers: Servers, archive: Path) -> None:
    """Collection options, the settings of a Qdrant collection, and alert rules. The last expiry stays in the log."""
    options = {"language": {"language": "en"},
               "embedded": {"embed_field": "title", "embedding_model": "released-model"},
               "retained": {"expire_field": "meta.time", "expire_after": "36500d"},
               "expiring": {}}
    collections = {name: Collection(NODE_PORT, name) for name in options}
    expiring = collections["expiring"]
    fields = [{"title": "Apple pies", "meta": {"time": "2020-01-01T00:00:00Z"}},
              {"title": "The pie", "meta": {"time": 1_600_000_000}},
              {"title": "The juice", "meta": {"time": "2200-01-01T00:00:00Z"}}]

    with HTTPServer((HOST, 0), UnavailableWebhook) as webhook:
        threading.Thread(target=webhook.serve_forever, daemon=True).start()
        flags = ("--qdrant-http-port", str(QDRANT_PORT), "--alerts-webhook-url", uri(webhook.server_port))
        start_log_node(servers, *flags)
        call(NODE_PORT, "/create_database", {"database_name": DATABASE})
        for name, collection in collections.items():
            collection.call("/required_collection", dim=DIMENSION, **options[name])
            collection.call("/add", ids=[0, 1, 2], vectors=[collection.vector() for _ in fields], fields=fields)
        write_qdrant_collection()
        write_alert_rules()
        servers.stop()
        start_log_node(servers, *flags)
        alerts, qdrant = record_alert_rules(), record_qdrant_collection()
        search = exchange(NODE_PORT, "/bm25_search",
                          collections["language"].request(text="the pie", text_fields=["title"]))
        require(set(search["response"]["items"]["ids"]) == {0, 1}, "the text search ignores the language")

        commits = lucene_commits(servers.folder)
        expiring.call("/required_collection", expire_field="meta.time")
        wait_until("two rows have expired", lambda: expiring.call("/list_deleted_ids")["ids"] == [0, 1],
                   interval_seconds=0.01)
        reads = [exchange(NODE_PORT, path, collection.request())
                 for collection in collections.values() for path in ("/get_collection_config", "/list_deleted_ids")]
        require(collections["retained"].call("/list_deleted_ids")["ids"] == [], "a row has expired early")
        nodes = {"node": graphless_node_state("node", NODE_PORT)}
        servers.kill()
        webhook.shutdown()
    require(commits == lucene_commits(servers.folder), "the last writes were flushed; run the script again")
    write_archive(servers.folder, archive, {"nodes": nodes, "firing_since": alerts.pop("firing_since"),
                                            "qdrant": qdrant, "exchanges": [*reads, search, alerts]})


def make_logql_rules(servers: Servers, archive: Path) -> None:
    """A disabled native rule, and an imported rule with every field that fires for as long as the fixture exists."""
    rule = {"alert": "Größe: silent", "expr": 'absent_over_time({app="shop"}[1h])', "keep_firing_for": "3m",
            "labels": {"owner": "{{ $labels.app }}-ops"}, "annotations": {"summary": "{{ $value | humanize }} 八"}}
    group = {"name": "api", "interval": "1w", "query_offset": "5s", "limit": 9, "rules": [rule]}
    request = {"files": {"shop.yaml": json.dumps({"groups": [group]})}, "stream": "app",
               "external_labels": {"site": "oslo"}}
    with HTTPServer((HOST, 0), UnavailableWebhook) as webhook:
        threading.Thread(target=webhook.serve_forever, daemon=True).start()
        start_log_node(servers, "--alerts-webhook-url", uri(webhook.server_port))
        send(NODE_PORT, "/api/v1/alerts/rules/Disabled", {"query": "from app", "enabled": False}, method="PUT")
        send(NODE_PORT, "/api/v1/alerts/import", request, method="PUT")
        wait_until("the alert fires", lambda: metric(NODE_PORT, "lynse_alert_notifications_queued") == 1)
        alerts = record_alert_rules()
        nodes = {"node": graphless_node_state("node", NODE_PORT)}
        servers.kill()
        webhook.shutdown()
    write_archive(servers.folder, archive, {"nodes": nodes, "firing_since": alerts.pop("firing_since"),
                                            "import": request, "exchanges": [alerts]})


def write_resharded_collection(port: int, name: str) -> AttachmentCollection:
    """Creates a collection on one shard group, with each kind of content that a resharding copies."""
    collection = AttachmentCollection(port, name)
    collection.call("/required_collection", dim=DIMENSION, shards=1, description="Größe 八")
    collection.write("/add", mixed_ids(0, 40), key="before")
    collection.create_field("named16", "float16")
    collection.attach_named("named16", mixed_ids(10, 30))
    collection.attach_sparse(mixed_ids(5, 25))
    collection.delete_group("g1")
    collection.write_blob("Größe/八", 100)
    collection.write_blob("three-chunks", 140_000)
    return collection


def kill_while_sealed(servers: Servers, start_resharding: Callable[[], object]) -> None:
    """Kills the node before the second change of access, when the source is sealed and the target is not open."""
    with subprocess.Popen(["jdb", "-attach", f"{HOST}:{DEBUGGER_PORT}"], stdin=subprocess.PIPE,
                          stdout=subprocess.PIPE, text=True) as debugger:
        def send_and_await(command: str, response: str) -> None:
            assert debugger.stdin and debugger.stdout
            print(command, file=debugger.stdin, flush=True)
            require(any(response in line for line in debugger.stdout), f"jdb ended before it printed {response}")

        send_and_await("stop in io.lynse.coordinator.reshard.Step$SetAccess.<init>", "breakpoint")
        start_resharding()
        send_and_await("", "Breakpoint hit")
        send_and_await("cont", "Breakpoint hit")
        servers.kill()


def make_resharding(servers: Servers, archive: Path) -> None:
    """One equal node with two shard groups, and collections in three states of a resharding."""
    port = EQUAL_NODE_PORTS["node-1"]

    def start() -> None:
        servers.launch(port, "server", "--config", "node-1.yaml", "--retention", "36500d")
        servers.await_ready()
        wait_until("the node leads", lambda: call(port, "/create_database", {"database_name": DATABASE}))

    def stages() -> Json:
        return {each["collection_name"]: each["stage"] for each in call(port, "/cluster/reshard")["reshardings"]}

    write_single_node_cluster(servers.folder, groups=2)
    agent = f"-agentlib:jdwp=transport=dt_socket,server=y,suspend=n,address={HOST}:{DEBUGGER_PORT}"
    servers.variables["LYNSE_JAVA_OPTS"] = f"{os.environ.get('LYNSE_JAVA_OPTS', '')} -Xshare:auto {agent}"
    start()
    finished, switched, sealed = (write_resharded_collection(port, name) for name in ("finished", "switched", "sealed"))
    for collection in (finished, switched):
        collection.call("/cluster/reshard", shards=2)
    wait_until("both have switched", lambda: stages() == {"finished": "grace_period", "switched": "grace_period"})
    finished.call("/cluster/reshard/finish")
    wait_until("one source is dropped", lambda: "finished" not in stages())
    # Only the source has the results of the earlier writes.
    finished.keyed_writes.clear()
    finished.attach_writes.clear()
    call(port, "/cluster/set-replication-factor", {"replication_factor": 2, "confirm": True})
    send(port, "/api/v1/ingest/raw", b"the first event records the log settings", more_headers={"X-Index": "app"})
    cache = servers.folder / "node-1/cluster_state.cache.json"
    wait_until("the time slices of Loki entries are recorded", lambda: "sliced_from" in cache.read_text())
    servers.stop()

    start()
    call(port, "/cluster/set-replication-factor", {"replication_factor": 1, "confirm": True})
    for collection in (finished, switched):
        collection.write("/add", mixed_ids(40, 50), key="after")
    # The switch changes the bucket table in the configuration.
    exchanges = [*finished.record(), *switched.record(),
                 *(each for each in sealed.record() if each["path"] != "/get_collection_config")]
    commits = lucene_commits(servers.folder)
    kill_while_sealed(servers, lambda: sealed.call("/cluster/reshard", shards=2))
    require(commits <= lucene_commits(servers.folder), "the last writes were flushed; run the script again")
    write_archive(servers.folder, archive, {"host": HOST, "port": port, "exchanges": exchanges})


def make_loads(servers: Servers, archive: Path) -> None:
    """Two collections that a snapshot has replaced. One load is in the checkpoint, and the other is only in the log."""
    flushed, logged = Collection(NODE_PORT, "flushed"), Collection(NODE_PORT, "log_only")
    start_log_node(servers)
    call(NODE_PORT, "/create_database", {"database_name": DATABASE})
    flushed.create("float32")
    logged.call("/required_collection", dim=DIMENSION, dtypes="float16", language="en")
    exchanges = []
    for collection in (flushed, logged):
        collection.write("/add", mixed_ids(0, 40))
        collection.delete(mixed_ids(10, 14))
        collection.call("/snapshot_collection", snapshot_path=collection.name)
        exchanges += collection.record()
        collection.write("/add", mixed_ids(40, 50))  # The load discards these rows.
    exchanges.append(exchange(NODE_PORT, "/show_collections", {"database_name": DATABASE}))
    flushed.call("/restore_collection", snapshot_path=flushed.name, overwrite=True)
    servers.stop()

    start_log_node(servers)
    nodes = {"node": graphless_node_state("node", NODE_PORT)}
    before = catalogs(servers.folder)
    logged.call("/restore_collection", snapshot_path=logged.name, overwrite=True)
    servers.kill()  # A switch starts a checkpoint.
    require(bool(before) and before == catalogs(servers.folder), "the last load was flushed; run the script again")
    require({CREATE_HIDDEN_COLLECTION, DEFINE_HIDDEN_COLLECTION, SWITCH_COLLECTION}
            & unflushed_entry_types(servers.folder) > {SWITCH_COLLECTION}, "the log does not have the load")
    write_archive(servers.folder, archive, {"nodes": nodes, "exchanges": exchanges})


def make_removals(servers: Servers, archive: Path) -> None:
    """Removed vectors and the parameter on_disk, each in the checkpoint and in the log after it."""
    unpurged = "has_vector() OR has_vector('old')"

    def create(name: str, rows: int) -> AttachmentCollection:
        collection = AttachmentCollection(NODE_PORT, name)
        collection.create("float32")
        collection.write("/add", mixed_ids(0, rows))
        for vector in ("old", "new"):
            collection.create_field(vector, "float32")
            collection.attach_named(vector, mixed_ids(5, 35))
        collection.attach_sparse(mixed_ids(10, 30))
        del collection.named["old"]
        return collection

    def remove(collection: AttachmentCollection, unpurged_max: int) -> None:
        for vector in ("old", "default"):
            collection.call("/remove_vector_field", field_name=vector)
        wait_until("rows are purged", lambda: collection.call("/count", where=unpurged)["count"] <= unpurged_max, 0.002)

    def map_graph(collection: Collection) -> list[Json]:
        collection.call("/build_index", index_mode="HNSW-L2", params={"on_disk": True})
        return collection.record()

    start_log_node(servers)
    call(NODE_PORT, "/create_database", {"database_name": DATABASE})
    flushed, logged = create("flushed", 40), create("log_only", 4_000)
    mapped = [Collection(NODE_PORT, name) for name in ("mapped_flushed", "mapped_log_only")]
    for collection in mapped:
        collection.create("float32")
        collection.write("/add", mixed_ids(0, 10))
    remove(flushed, unpurged_max=0)
    exchanges = flushed.record_attachments() + map_graph(mapped[0])
    exchanges.append(exchange(NODE_PORT, "/query_vectors", flushed.request(include_attachments=True, limit=100)))
    time.sleep(2)  # The end of this purge must not start a checkpoint after the restart.
    for collection in (flushed, mapped[0]):
        collection.call("/snapshot_collection", snapshot_path=collection.name)
    servers.stop()
    require(any(b"LynseNonZeroVectors" in path.read_bytes() for path in servers.folder.glob("node/collections/*/_*")),
            "no segment omits the main vector")

    start_log_node(servers)
    commits = lucene_commits(servers.folder)
    exchanges += map_graph(mapped[1])
    exchanges += [each for each in logged.record_attachments() if each["path"] != "/list_vector_fields"]
    exchanges.append(exchange(NODE_PORT, "/count", logged.request()))
    exchanges.append({"path": "/count", "request": logged.request(where=unpurged), "response": {"count": 0}})
    nodes = {"node": graphless_node_state("node", NODE_PORT)}
    remove(logged, unpurged_max=len(logged.rows) - 1)
    servers.kill()  # The end of a purge starts a checkpoint.
    require(commits == lucene_commits(servers.folder), "the last writes were flushed; run the script again")
    require({REMOVE_VECTORS, PURGE_VECTORS} <= unflushed_entry_types(servers.folder), "the log has no removal")
    write_archive(servers.folder, archive, {"nodes": nodes, "exchanges": exchanges})


def make_erasures(servers: Servers, archive: Path) -> None:
    """One erasure is in the catalog and in a commit, and the other is only in the log."""
    def erase(collection: Collection) -> Json:
        started = collection.call("/erase")
        return {"path": "/erasure_status", "request": collection.request(),
                "response": {"erasure_id": started["erasure_id"]}}

    flushed, logged = Collection(NODE_PORT, "flushed"), Collection(NODE_PORT, "log_only")
    start_log_node(servers)
    call(NODE_PORT, "/create_database", {"database_name": DATABASE})
    exchanges = []
    for collection in (flushed, logged):
        collection.create("float32")
        collection.write("/add", mixed_ids(0, 40))
        collection.call("/flush")
        collection.write("/upsert", mixed_ids(10, 12))
        exchanges += collection.record()
    exchanges.append(erase(flushed))
    servers.stop()
    require(any(b"lynse.erase_below" in path.read_bytes() for path in lucene_commits(servers.folder)),
            "no commit records the erasure")

    start_log_node(servers)
    nodes = {"node": graphless_node_state("node", NODE_PORT)}
    before = catalogs(servers.folder)
    exchanges.append(erase(logged))
    servers.kill()
    require(before == catalogs(servers.folder), "the last erasure was flushed; run the script again")
    require(ERASE_ROWS in unflushed_entry_types(servers.folder), "the log has no erasure")
    write_archive(servers.folder, archive, {"nodes": nodes, "exchanges": exchanges})


def make_finalized_cluster(servers: Servers, archive: Path) -> None:
    """One upgraded equal node, with skipped ids and a drop record in both the Raft snapshot and the Raft log."""
    port = EQUAL_NODE_PORTS["node-1"]
    release = servers.release

    def start(installation: Path) -> None:
        servers.release = installation
        servers.launch(port, "server", "--config", "node-1.yaml", "--retention", "36500d")
        servers.await_ready()
        wait_until("the node leads", lambda: call(port, "/create_database", {"database_name": DATABASE}))

    def create_and_drop(name: str) -> list[Json]:
        kept, dropped = Collection(port, name), Collection(port, "dropped")
        for collection in (kept, dropped):
            collection.create("float32")
            collection.write("/add", mixed_ids(0, 40))
        dropped.call("/drop_collection")
        return kept.record()

    def cached() -> Json:
        return dict(json.loads((servers.folder / "node-1/cluster_state.cache.json").read_text()))

    write_single_node_cluster(servers.folder, groups=2)
    start(Path(os.environ["PREVIOUS_RELEASE"]))
    servers.stop()
    start(release)
    wait_until("the upgrade is finalized", lambda: call(port, "/cluster/finalize-upgrade", {}))
    exchanges = create_and_drop("flushed")
    servers.stop()
    start(release)
    exchanges += create_and_drop("log_only")
    exchanges.append(exchange(port, "/show_collections", {"database_name": DATABASE}))
    wait_until("the cache has both drops", lambda: len(cached()["dropped_ids"]) == 2)
    servers.kill()
    recorded = {key: cached()[key] for key in ("dropped_ids", "label_routing_from_millis")}
    write_archive(servers.folder, archive, {"host": HOST, "port": port, "exchanges": exchanges, **recorded})


def make_many_collections(servers: Servers, archive: Path) -> None:
    """One stopped equal node with summaries. Its directory, its restore point and its backup have the same rows."""
    port, folder = EQUAL_NODE_PORTS["node-1"], servers.folder
    write_single_node_cluster(folder, groups=1)
    servers.launch(port, "server", "--config", "node-1.yaml", "--storage-object-store-dir", "store",
                   "--storage-upload-interval", "1h")
    servers.await_ready()
    wait_until("the node leads", lambda: call(port, "/create_database", {"database_name": DATABASE}))
    exchanges = []
    for number in range(16):  # A replica with more than 16 collections saves their summaries.
        small = Collection(port, f"small{number}")
        small.create("float16" if number % 2 else "float32")
        small.write("/add", mixed_ids(0, 5))
        small.delete([2])
        exchanges += [each for each in small.record() if number < 2 or each["path"] != "/search"]
    indexed, ids = Collection(port, "indexed"), list(range(70))  # An index file needs 1 MiB of fields.
    indexed.call("/required_collection", dim=DIMENSION,
                 properties={"lynse.index.n": "value", "lynse.bm25.main": "title"})
    indexed.call("/add", ids=ids, vectors=[indexed.vector() for _ in ids],
                 fields=[{"n": n, "title": f"word{n}", "padding": "-" * 16_000} for n in ids])
    indexed.call("/flush")
    wait_until("the index file exists", lambda: any(folder.glob("node-1/**/*.index")))
    exchanges += [exchange(port, "/query", indexed.request(where="n >= 60")),
                  exchange(port, "/bm25_search", indexed.request(text="word7", text_fields=["title"])),
                  exchange(port, "/query_vectors", indexed.request()),
                  exchange(port, "/show_collections", {"database_name": DATABASE})]
    job = {"job": call(port, "/cluster/backup/create", {"name": "released"})["job"]}
    wait_until("the backup exists", lambda: call(port, "/cluster/backup/progress", job)["state"] == "done")
    servers.stop()
    for pattern in ("node-1/**/summaries", "node-1/**/*.cfs", "store/*/images/*"):
        require(any(folder.glob(pattern)), f"no file matches {pattern}")
    times = {str(path.relative_to(folder)): path.stat().st_mtime_ns for path in sorted(lucene_commits(folder))}
    write_archive(folder, archive, {"host": HOST, "port": port, "exchanges": exchanges, "modified_nanos": times})


def make_block_summaries(servers: Servers, archive: Path) -> None:
    """Two remote blocks of Loki entries with ids. Only the log has the entry that records the second one."""
    start, per_block = 1_800_000_000, 1_200

    def trace(n: int) -> str:
        return hashlib.sha256(str(n).encode()).hexdigest()[:32]

    def push_block(block: int) -> None:
        send(NODE_PORT, "/loki/api/v1/push", {"streams": [
            {"stream": {"index": "app", "service_name": service},
             "values": [[f"{start + 10 * n}000000000", f"order {n * 7919} has the trace {trace(n)}"]
                        for n in range(block * per_block + offset, (block + 1) * per_block, 2)]}
            for offset, service in enumerate(("api", "db"))]})
        wait_until("the summary is in the store", lambda: len(list(servers.folder.glob("store/**/*.sum"))) > block)
        wait_until("the block is remote", lambda: metric(NODE_PORT, "lynse_pending_uploads") <= 1)

    def record(query: str, step: int = 60) -> Json:
        parameters = {"query": query, "start": start - 3600, "end": start + 86_400, "step": step}
        path = f"/loki/api/v1/query_range?{urllib.parse.urlencode(parameters)}"
        result = json.loads(send(NODE_PORT, path))["data"]["result"]
        require(bool(result), f"{path} has no result")
        return {"path": path, "response": {"result": result}}

    flags = ("--storage-object-store-dir", "store", "--storage-upload-interval", "1h")
    start_log_node(servers, *flags)
    push_block(0)
    servers.stop()
    start_log_node(servers, *flags)
    push_block(1)
    queries = [record(f'{{index="app"}} |= "{trace(n)[n % 17:][:16]}"') for n in range(0, 2 * per_block, 199)]
    queries += [record(f'sum by (service_name) ({function}({{index="app"}}[{step}s]))', step)
                for function in ("count_over_time", "bytes_over_time") for step in (600, 3600, 86_400)]
    servers.kill()
    require(34 in unflushed_entry_types(servers.folder / "node"), "the last block was flushed; run the script again")
    for pattern in ("node/**/*.blocks", "store/**/*-block-lists-*", "store/**/*.sum"):
        require(any(servers.folder.glob(pattern)), f"no file matches {pattern}; run the script again")
    write_archive(servers.folder, archive, {"events": 2 * per_block, "exchanges": queries})


def make_many_streams(servers: Servers, archive: Path) -> None:
    """More streams than the earlier entry types allow, and an ingest rate. Only the log has the streams."""
    names = ["app", *(f"tenant-{n}" for n in range(1_001))]
    push = {"streams": [{"stream": {"index": name}, "values": [["1800000000000000000", f"first line of {name}"]]}
                        for name in names]}

    def record(path: str, key: str) -> Json:
        return {"path": path, "response": {key: json.loads(send(NODE_PORT, path))["data"][key]}}

    start_log_node(servers, "--retention", "36500d")
    rate = {"stream": "tenant-*", "ingest_bytes_per_second": "10mb", "confirm": True}
    wait_until("the rate is set", partial(call, NODE_PORT, "/cluster/set-retention", rate))
    send(NODE_PORT, "/loki/api/v1/push", push)
    send(NODE_PORT, "/api/v1/ingest/raw", b"a line without an id", more_headers={"X-Index": "system"})
    query = urllib.parse.urlencode({"q": "from * | stats count by index | stats count, sum(count)"})
    exchanges = [record(f"/api/v1/query?{query}", "rows"), record("/api/v1/cluster/retention", "ingest_rates")]
    require(exchanges[0]["response"]["rows"] == [[len(names) + 1] * 2], "the node has other streams")
    servers.kill()
    require(42 in unflushed_entry_types(servers.folder / "node"), "the streams were flushed; run the script again")
    write_archive(servers.folder, archive, {"events": 2, "push": push, "exchanges": exchanges})


def make_long_slices(servers: Servers, archive: Path) -> None:
    """One upgraded equal node, with Loki entries on both sides of the start of the long slices."""
    port = EQUAL_NODE_PORTS["node-1"]
    release = servers.release
    cache = servers.folder / "node-1/cluster_state.cache.json"
    pushes: list[Json] = []

    def start(installation: Path) -> None:
        servers.release = installation
        servers.launch(port, "server", "--config", "node-1.yaml", "--retention", "36500d")
        servers.await_ready()
        wait_until("the node leads", lambda: call(port, "/create_database", {"database_name": DATABASE}))

    def await_recorded(key: str) -> int:
        wait_until(f"the cache has {key}", lambda: key in cache.read_text())
        document = json.loads(cache.read_text())
        return int((document | document["log_settings"])[key])

    def push(times_millis: range) -> None:
        values = [[f"{millis}000000", f"line at {millis}"] for millis in times_millis]
        pushes.append({"streams": [{"stream": {"index": "app", **labels}, "values": values}
                                   for labels in ({"node": "a"}, {"pod": "b"}, {"job": "without-host"})]})
        send(port, "/loki/api/v1/push", pushes[-1])

    write_single_node_cluster(servers.folder, groups=3)
    start(Path(os.environ["PREVIOUS_RELEASE"]))
    push(range(1_700_000_000_000, 1_700_000_020_000, 4_000))
    sliced_from = await_recorded("sliced_from_millis")
    push(range(sliced_from - 6_000, sliced_from + 15_000, 3_000))
    push(range(sliced_from + 3_600_000, sliced_from + 15 * 3_600_000, 3_600_000))  # Senders with a wrong time zone.
    servers.stop()
    start(release)
    wait_until("the upgrade is finalized", lambda: call(port, "/cluster/finalize-upgrade", {}))
    long_from = await_recorded("long_slices_from_millis")
    push(range(long_from - 15_000, long_from + 15_000, 3_000))
    servers.stop()
    start(release)
    push(range(long_from + 1, long_from + 86_400_000, 1_800_000))
    finish_pushes(servers, archive, port, pushes)


def make_growing_groups(servers: Servers, archive: Path) -> None:
    """One equal node that has added shard groups twice, with Loki entries on both sides of each start."""
    port = EQUAL_NODE_PORTS["node-1"]
    pushes: list[Json] = []

    def start() -> None:
        servers.launch(port, "server", "--config", "node-1.yaml", "--retention", "36500d")
        servers.await_ready()
        wait_until("the node leads", lambda: call(port, "/create_database", {"database_name": DATABASE}))

    def grow_and_push(groups: int) -> None:
        call(port, "/required_collection",
             {"database_name": DATABASE, "collection_name": f"shards-{groups}", "dim": 2, "shards": groups})
        from_millis = call(port, "/cluster_info")["topology"]["growth"]["steps"][-1]["from_millis"]
        values = [[f"{millis}000000", f"line at {millis}"] for millis in range(from_millis - 2, from_millis + 2)]
        pushes.append({"streams": [{"stream": {"index": "app", "node": f"node-{number}"}, "values": values}
                                   for number in range(8)]})
        send(port, "/loki/api/v1/push", pushes[-1])

    write_single_node_cluster(servers.folder, groups=None)
    start()
    grow_and_push(2)
    servers.stop()
    start()
    grow_and_push(3)
    finish_pushes(servers, archive, port, pushes)


def finish_pushes(servers: Servers, archive: Path, port: int, pushes: list[Json]) -> None:
    """Checks that the node has every pushed entry once, kills the node, and writes the archive."""
    query = urllib.parse.urlencode({"q": "from app | stats count", "from": "2020-01-01T00:00:00Z",
                                    "to": "2200-01-01T00:00:00Z"})
    path = f"/api/v1/query?{query}"
    rows = json.loads(send(port, path))["data"]["rows"]
    entries = sum(len(stream["values"]) for each in pushes for stream in each["streams"])
    require(rows == [[entries]], f"the node has {rows} events instead of {entries}")
    servers.kill()
    write_archive(servers.folder, archive, {"host": HOST, "port": port, "pushes": pushes,
                                            "exchanges": [{"path": path, "response": {"rows": rows}}]})


def main() -> None:
    makers = {"node.zip": make_node, "cluster.zip": make_cluster, "equal-nodes.zip": make_equal_nodes,
              "streams.zip": make_streams, "object-store.zip": make_object_store,
              "attachments-node.zip": make_attachments_node, "attachments-cluster.zip": make_attachments_cluster,
              "event-ids.zip": make_event_ids, "log-settings.zip": make_log_settings,
              "changes-node.zip": make_changes_node, "changes-cluster.zip": make_changes_cluster,
              "lifecycle-node.zip": make_lifecycle_node, "lifecycle-cluster.zip": make_lifecycle_cluster,
              "indexes.zip": make_indexes, "options.zip": make_options, "logql-rules.zip": make_logql_rules,
              "loki-pushes.zip": make_loki_pushes, "resharding.zip": make_resharding, "loads.zip": make_loads,
              "multivectors-node.zip": make_multivectors_node, "multivectors-cluster.zip": make_multivectors_cluster,
              "removals.zip": make_removals, "erasures.zip": make_erasures,
              "finalized-cluster.zip": make_finalized_cluster, "many-collections.zip": make_many_collections,
              "block-summaries.zip": make_block_summaries, "many-streams.zip": make_many_streams,
              "long-slices.zip": make_long_slices, "growing-groups.zip": make_growing_groups}
    names = sys.argv[3:] or list(makers)
    if len(sys.argv) < 3 or not set(names) <= set(makers):
        sys.exit(__doc__)
    release, output = (Path(argument).resolve() for argument in sys.argv[1:3])
    output.mkdir(parents=True, exist_ok=True)
    for name in names:
        if (output / name).exists():
            print(f"{output / name} exists and is kept")
            continue
        with tempfile.TemporaryDirectory() as folder:
            # A kill would leave the temporary collection of the warm-up in the archive.
            servers = Servers(release, Path(folder), variables={"LYNSE_WARM_UP": "false"})
            try:
                makers[name](servers, output / name)
            finally:
                servers.kill()


if __name__ == "__main__":
    main()
