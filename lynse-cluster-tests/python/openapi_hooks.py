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
RETRY_SECONDS = 120

# These routes can remove the seeded data, so the next route starts with a fresh copy.
DESTRUCTIVE = re.compile(r"drop|delete|create|required|restore|import|compact|add|upsert|index")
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
    post("/create_database", NAMES | {"drop_if_exists": True})
    post("/required_collection", NAMES | {"dim": 2})
    post("/add", NAMES | {"ids": ids, "vectors": vectors, "fields": [{"year": 2010 + n, "title": f"red shoes {n}"} for n in ids]})
    post("/create_vector_field", NAMES | {"field_name": "image", "dim": 2})
    post("/add_named_vectors", NAMES | {"field_name": "image", "ids": ids[10:], "vectors": vectors[10:]})
    post("/add_sparse_vectors", NAMES | {"ids": ids, "vectors": [{"indices": [7, 8 + n], "values": [0.5, 1]} for n in ids]})
    post("/delete", NAMES | {"ids": [19]})
    post("/write_blob?database_name=shop&collection_name=items&key=model", "content")
    post("/api/v1/ingest", [{"event": f"level=ERROR n={n}", "host": f"web-{n % 3}"} for n in ids])


def redirect(values: dict[str, Any]) -> None:
    """Rewrites seven of eight requests. The choice depends only on the request, so that a failure is reproducible."""
    if zlib.crc32(ascii(values).encode()) % 8 == 0:
        return
    for key, seeded in SEEDED.items():
        if isinstance(values.get(key), str) and VALID_NAME.fullmatch(values[key]):
            values[key] = seeded
    for vector in [values.get("vector"), *(values["vectors"] if isinstance(values.get("vectors"), list) else [])]:
        if isinstance(vector, list) and vector:
            vector[:] = (vector * 2)[:2]


def confine_paths(values: dict[str, Any]) -> None:
    """Keeps generated paths inside the temporary directory, even if the server's own check is broken."""
    for key in ("snapshot_path", "export_path"):
        if isinstance(values.get(key), str):
            values[key] = re.sub(r"^[\s\x00-\x20/~]+", "", values[key].replace("..", "__"))


@schemathesis.serializer("application/x-ndjson")
def serialize_lines(context: Any, value: Any) -> bytes:
    data = getattr(value, "data", value)  # Schemathesis wraps generated binary values.
    return data if isinstance(data, bytes) else str(data).encode(errors="replace")


@schemathesis.hook
def before_call(context: Any, case: Any, kwargs: Any) -> None:
    global previous_path
    if previous_path is None or (case.path != previous_path and DESTRUCTIVE.search(previous_path)):
        seed()
    previous_path = case.path
    for values in (case.body, case.query):
        if isinstance(values, dict):
            redirect(values)
            confine_paths(values)
