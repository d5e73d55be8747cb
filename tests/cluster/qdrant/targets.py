"""The two targets of a scenario, Lynse and qdrant-client's in-memory implementation, and the comparison of their results."""

import itertools
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from typing import Any

import pytest
from qdrant_client import QdrantClient

TIMEOUT_SECONDS = 120
TOLERANCE = 1e-4
# On three equal nodes, a collection has one shard by default, and no test would merge the results of several.
SHARDS = 2


@dataclass(frozen=True)
class Node:
    url: str
    grpc_port: int


class Cluster:
    """Selects the nodes in turn, so that most requests go to a node that is not the leader."""

    def __init__(self, nodes: list[Node]) -> None:
        self.nodes = nodes
        self._cycle = itertools.cycle(nodes)

    def next_node(self) -> Node:
        return next(self._cycle)


class Remote:
    """Lynse over one protocol. Each call of `client` or `options` addresses the next node."""

    def __init__(self, cluster: Cluster, name: str, prefer_grpc: bool) -> None:
        self.cluster = cluster
        self.name = name
        self.prefer_grpc = prefer_grpc
        self._clients: dict[str, QdrantClient] = {}

    def options(self) -> dict[str, Any]:
        node = self.cluster.next_node()
        return {"url": node.url, "grpc_port": node.grpc_port, "prefer_grpc": self.prefer_grpc, "timeout": TIMEOUT_SECONDS}

    def client(self) -> QdrantClient:
        options = self.options()
        if options["url"] not in self._clients:
            self._clients[options["url"]] = QdrantClient(**options)
        return self._clients[options["url"]]

    def close(self) -> None:
        for client in self._clients.values():
            client.close()


class Reference:
    """The in-memory implementation."""

    def __init__(self, name: str) -> None:
        self.name = name
        self._client = QdrantClient(":memory:")

    def options(self) -> dict[str, Any]:
        return {"location": ":memory:"}

    def client(self) -> QdrantClient:
        return self._client


Target = Remote | Reference


@dataclass(frozen=True)
class Hit:
    id: object
    score: float
    content: object = None


def compare(scenario: Callable[[Target], Iterator[tuple[str, Any]]], lynse: Remote, reference: Reference) -> None:
    """Runs a scenario on both targets, and compares each of the named results that it yields."""
    for (step, expected), (_, actual) in zip(scenario(reference), scenario(lynse), strict=True):
        assert expected not in ([], {}), f"{step}: the reference returns nothing, so this step checks nothing"
        assert_same(actual, expected, step)


def assert_same(actual: Any, expected: Any, path: str) -> None:
    if isinstance(expected, dict):
        assert isinstance(actual, dict) and actual.keys() == expected.keys(), f"{path}: {actual} != {expected}"
        for key in expected:
            assert_same(actual[key], expected[key], f"{path}.{key}")
    elif isinstance(expected, list) and expected and isinstance(expected[0], Hit):
        assert_same_ranking(actual, expected, path)
    elif isinstance(expected, list | tuple):
        assert isinstance(actual, list | tuple) and len(actual) == len(expected), f"{path}: {actual} != {expected}"
        for index, pair in enumerate(zip(actual, expected, strict=True)):
            assert_same(pair[0], pair[1], f"{path}[{index}]")
    elif isinstance(expected, float):
        assert actual == pytest.approx(expected, rel=TOLERANCE, abs=TOLERANCE), path
    else:
        assert actual == expected and type(actual) is type(expected), f"{path}: {actual!r} != {expected!r}"


def assert_same_ranking(actual: list[Hit], expected: list[Hit], path: str) -> None:
    """Compares two rankings. Equal scores have no defined order, and the limit can cut a tie for the last place."""
    assert_same([hit.score for hit in actual], [hit.score for hit in expected], f"{path}.scores")
    assert len({hit.id for hit in actual}) == len(actual), f"{path}: duplicate ids in {actual}"
    by_id = {hit.id: hit for hit in expected}
    for hit in actual:
        if hit.id in by_id:
            assert_same((hit.score, hit.content), (by_id[hit.id].score, by_id[hit.id].content), f"{path}[{hit.id}]")
        else:
            ties_for_last = hit.score == pytest.approx(expected[-1].score, rel=1e-6)
            assert ties_for_last and is_fusion_score(hit.score), f"{path}: unexpected {hit}"


def is_fusion_score(score: float) -> bool:
    """Returns whether the score is a reciprocal rank. The corpus has no ties among other scores."""
    return score > 0 and 1 / score == pytest.approx(round(1 / score), rel=1e-5)
