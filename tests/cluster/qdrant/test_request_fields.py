"""Checks the classification of the pinned client's request fields in `request_fields.txt`.

REST and gRPC have the same fields, so the client's protobuf descriptors stand for both.
"""

from collections import deque
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

import grpc
from google.protobuf import message_factory, text_format
from qdrant_client.grpc import (
    collections_service_pb2,
    points_service_pb2,
    qdrant_pb2,
    snapshots_service_pb2,
)
from targets import TIMEOUT_SECONDS, Cluster, Remote

IMPLEMENTED, HARMLESS, REFUSED = "", "~", "!"

# No collection, alias or snapshot can have this name, so a request with it changes nothing.
INVALID_NAME = "in/valid"

# Without these other fields, the request would fail before the server looks at the refused one.
COMPLETE_REQUESTS = {
    "StrictModeConfig.max_resident_memory_percent": "strict_mode_config {enabled: true max_resident_memory_percent: 1}",
    "PointsUpdateOperation.OverwritePayload.key": "operations {overwrite_payload {key: 'a' points_selector {points {ids {num: 1}}}}}",
    "Vector.image": "limit: 1 positive_vectors {image {}}",
    "Vector.object": "limit: 1 positive_vectors {object {}}",
}


@dataclass(frozen=True)
class Part:
    """A method, a field or an enum value, with the shortest way to it from a method's request."""

    name: str
    method: Any
    fields: tuple[Any, ...] = ()
    enum_number: int | None = None


def classification() -> dict[str, str]:
    classes = {}
    for line in Path(__file__).with_name("request_fields.txt").read_text().splitlines():
        if line and not line.startswith("#"):
            owner, members = line.split(": ")
            for member in members.split():
                name = member.lstrip(HARMLESS + REFUSED)
                classes[f"{owner}.{name}"] = member.removesuffix(name)
    return classes


def parts(classes: dict[str, str]) -> Iterator[Part]:
    """Yields every part of the client's requests, except the parts inside a harmless or refused one."""
    modules = (collections_service_pb2, points_service_pb2, snapshots_service_pb2, qdrant_pb2)
    services = [service for module in modules for service in module.DESCRIPTOR.services_by_name.values()]
    pending = deque(Part(f"{service.name}.{method.name}", method) for service in services for method in service.methods)
    visited = set()
    while pending:
        part = pending.popleft()
        yield part
        if classes.get(part.name, IMPLEMENTED) != IMPLEMENTED or part.enum_number is not None:
            continue
        content = (part.fields[-1].message_type or part.fields[-1].enum_type) if part.fields else part.method.input_type
        if is_map(content):
            content = content.fields_by_name["value"].message_type
        if content is None or content.full_name in visited or content.file.package != "qdrant":
            continue
        visited.add(content.full_name)
        owner = content.full_name.removeprefix("qdrant.")
        pending.extend(Part(f"{owner}.{each.name}", part.method, (*part.fields, each)) for each in getattr(content, "fields", ()))
        pending.extend(Part(f"{owner}.{each.name}", part.method, part.fields, each.number) for each in getattr(content, "values", ()))


def is_map(content: Any) -> bool:
    return hasattr(content, "fields") and content.GetOptions().map_entry


def smallest_request(part: Part, collection: str) -> Any:
    request = message_factory.GetMessageClass(part.method.input_type)()
    if hasattr(request, "collection_name"):
        request.collection_name = collection
    if part.name in COMPLETE_REQUESTS:
        return text_format.Merge(COMPLETE_REQUESTS[part.name], request)
    message = request
    for field in part.fields:
        value = getattr(message, field.name)
        if is_map(field.message_type):
            message = value["key"]
        elif field.message_type:
            message = value.add() if field.is_repeated else value
            message.SetInParent()
        else:
            scalar = INVALID_NAME if field.type == field.TYPE_STRING else True if field.type == field.TYPE_BOOL else 1
            scalar = (part.enum_number or 0) if field.enum_type else scalar
            if field.is_repeated:
                value.append(scalar)
            else:
                setattr(message, field.name, scalar)
    return request


def test_every_request_field_of_the_client_is_classified() -> None:
    classes = classification()
    assert {part.name for part in parts(classes)} == set(classes)


def test_the_server_refuses_exactly_the_refused_fields(cluster: Cluster, name: str) -> None:
    remote = Remote(cluster, name, prefer_grpc=False)
    remote.client().create_collection(name, {"size": 1, "distance": "Dot"})
    remote.close()
    node = cluster.next_node()
    classes = classification()
    wrong = {}
    with grpc.insecure_channel(f"{urlsplit(node.url).hostname}:{node.grpc_port}") as channel:
        for part in parts(classes):
            is_refused = classes[part.name] == REFUSED
            request = smallest_request(part, name if is_refused else INVALID_NAME)
            call = channel.unary_unary(f"/{part.method.containing_service.full_name}/{part.method.name}")
            try:
                call(request.SerializeToString(), timeout=TIMEOUT_SECONDS)
                error = ""
            except grpc.RpcError as failure:
                assert failure.code() not in (grpc.StatusCode.INTERNAL, grpc.StatusCode.UNAVAILABLE), f"{part.name}: {failure}"
                error = failure.details()
            if ("Lynse does not support" in error) != is_refused:
                wrong[part.name] = error
    assert wrong == {}
