"""Schemathesis hooks for openapi_check.py. They seed a collection, and direct most generated requests to it."""

import json
import os
import re
import time
import urllib.error
import urllib.request
import zlib
from typing import Any

import schemathesis

NAMES = {"database_name": "shop", "collection_name": "items"}
SEEDED = NAMES | {"field_name": "image", "group": "sg0"}
VALID_NAME = re.compile(r"[A-Za-z0-9._-]{1,128}")
VALID_COLLECTION_NAME = re.compile(r'[^<>:"/\\|?*\x00-\x1F]{1,255}')
RETRY_SECONDS = 120

# These routes can remove the seeded data, so the next route starts with a fresh copy.
DESTRUCTIVE = re.compile(r"drop|delete|create|required|restore|import|compact|add|upsert|index")
# Each route that reads a directory, with the route that writes one, and the key of the path.
COPIES = {
    "/restore_collection": ("/snapshot_collection", "snapshot_path"),
    "/restore_database": ("/snapshot_database", "snapshot_path"),
    "/import_collection": ("/export_collection", "export_path"),
}
# A path with such a segment is no document route. It gets the empty 404 of any unknown route.
NOT_A_DOCUMENT = {
    "index": re.compile(r"_.*", re.DOTALL),
    "id": re.compile(r"(\.|%2[eE]){1,2}|_(bulk|count|m?search|mget|mappings?|(delete|update)_by_query)"),
}

previous_path: str | None = None


def post(path: str, body: Any) -> None:
    """Retries a 503, because a coordinator is ready before its shard groups have primaries."""
    request = urllib.request.Request(os.environ["OPENAPI_CHECK_URI"] + path, json.dumps(body).encode(), {"Content-Type": "application/json"})
    deadline = time.monotonic() + RETRY_SECONDS
    while True:
        try:
            with urllib.request.urlopen(request, timeout=RETRY_SECONDS):
                return
        except urllib.error.HTTPError as error:
            if error.code != 503 or time.monotonic() > deadline:
                raise RuntimeError(f"seeding failed at {path}: {error.code} {error.read()!r}") from error
            time.sleep(0.2)


def seed() -> None:
    ids = list(range(20))
    vectors = [[n / 20, 1 - n / 20] for n in ids]
    post("/create_database", {"database_name": NAMES["database_name"], "drop_if_exists": True})
    post("/required_collection", NAMES | {"dim": 2})
    post("/add", NAMES | {"ids": ids, "vectors": vectors, "fields": [{"year": 2010 + n, "title": f"red shoes {n}"} for n in ids]})
    post("/create_vector_field", NAMES | {"field_name": "image", "dim": 2})
    post("/add_named_vectors", NAMES | {"field_name": "image", "ids": ids[10:], "vectors": vectors[10:]})
    post("/add_sparse_vectors", NAMES | {"ids": ids, "vectors": [{"indices": [7, 8 + n], "values": [0.5, 1]} for n in ids]})
    post("/delete", NAMES | {"ids": [19]})
    post("/write_blob?database_name=shop&collection_name=items&key=model", "content")
    post("/api/v1/ingest", [{"event": f"level=ERROR n={n}", "host": f"web-{n % 3}"} for n in ids])


def redirect(values: dict[str, Any]) -> None:
    """Substitutes the seeded names, and gives vectors and parallel arrays the lengths that the server requires."""
    for key, seeded in SEEDED.items():
        valid = VALID_COLLECTION_NAME if key == "collection_name" else VALID_NAME
        if isinstance(values.get(key), str) and valid.fullmatch(values[key]):
            values[key] = seeded
    for vector in [values.get("vector"), *(values["vectors"] if isinstance(values.get("vectors"), list) else [])]:
        if isinstance(vector, list) and vector:
            vector[:] = (vector * 2)[:2]
    if isinstance(values.get("ids"), list) and isinstance(values.get("vectors"), list):
        values["ids"] = values["ids"] or [1]
        count = len(values["ids"])
        for key in ("vectors", "fields"):
            if isinstance(values.get(key), list):
                values[key] = (values[key] * count)[:count]


def satisfy_preconditions(path: str, values: dict[str, Any]) -> None:
    """Gives a restore an existing source, and an insert ids that the seeded rows do not use."""
    if path in COPIES:
        writer, key = COPIES[path]
        values[key] = writer.lstrip("/")
    if path == "/add" and isinstance(values.get("ids"), list):
        values["ids"] = [row + 100 if type(row) is int and 0 <= row < 100 else row for row in values["ids"]]


def fit_binary_body(case: Any) -> None:
    """Makes the request of a binary route describe one vector of the seeded dimension."""
    data = getattr(case.body, "data", case.body)
    if "dim" not in case.query or not isinstance(data, bytes):
        return
    case.query.update({"dim": 2, "n_vectors": 1, "n_queries": 1, "vector_encoding": "float32"})
    has_id = "search" not in case.path and "bulk" not in case.path and case.query.get("ids_encoding") != "range"
    size = 16 if has_id else 8
    case.body = data.ljust(size, b"\0")[:size]


def confine_paths(values: dict[str, Any]) -> None:
    """Keeps generated paths inside the temporary directory, even if the server's own check is broken."""
    for key in ("snapshot_path", "export_path"):
        if isinstance(values.get(key), str):
            values[key] = re.sub(r"^[\s\x00-\x20/~]+", "", values[key].replace("..", "__"))


def keep_document_route(segments: dict[str, Any]) -> None:
    for key, reserved in NOT_A_DOCUMENT.items():
        if isinstance(segments.get(key), str) and reserved.fullmatch(segments[key]):
            segments[key] = "x" + segments[key]


@schemathesis.serializer("application/x-ndjson")
def serialize_lines(context: Any, value: Any) -> bytes:
    data = getattr(value, "data", value)  # Schemathesis wraps generated binary values.
    return data if isinstance(data, bytes) else str(data).encode(errors="replace")


@schemathesis.hook
def before_call(context: Any, case: Any, kwargs: Any) -> None:
    global previous_path
    if previous_path is None or (case.path != previous_path and DESTRUCTIVE.search(previous_path)):
        seed()
    if previous_path is None:
        for writer, key in COPIES.values():
            post(writer, NAMES | {key: writer.lstrip("/")})
    previous_path = case.path
    parts = [values for values in (case.body, case.query) if isinstance(values, dict)]
    # One request in four stays as generated. The choice depends only on the request, so that a failure is reproducible.
    if zlib.crc32(ascii(parts).encode()) % 4 != 0:
        for values in parts:
            redirect(values)
            satisfy_preconditions(case.path, values)
        if case.query:
            fit_binary_body(case)
    for values in parts:
        confine_paths(values)
    if "/_doc" in case.path:
        keep_document_route(case.path_parameters)
