"""Compares generated filters and group queries with qdrant-client's in-memory implementation.

Set FILTER_SEED to generate other points and requests.
"""

import os
import uuid
from collections.abc import Callable, Iterator
from datetime import UTC, datetime, timedelta, timezone
from functools import cache
from random import Random
from typing import Any

import grpc
import pytest
from qdrant_client import QdrantClient
from qdrant_client import models as m
from qdrant_client.http.exceptions import UnexpectedResponse
from targets import SHARDS, Cluster, Remote

SEED = int(os.environ.get("FILTER_SEED", "1"))
NAME = f"filters_{os.urandom(6).hex()}"
FILTERS = 120
GROUP_QUERIES = 40
# Field indexes cover only segments. A collection with a graph is flushed at 1,000 changes, in each of two shard groups.
POINTS = 2_400
DIMENSION = 4

LONG = "x" * 64  # A field index holds only this much of a string.
STRINGS = ["red", "Red", "green", "5", "true", "", "it's", "日本", "a\\b", LONG, LONG + "a", LONG + "b"]
INTEGERS = [-3, 0, 1, 2, 5, 2**53, 2**53 + 1, -(2**63), 2**63 - 1]
FLOATS = [-0.0, 0.5, 1.0, 2.5, 5.0, -1e300]
BOUNDS = [-3, 0, 0.5, 1, 2, 2.5, 5, 1e15]
WORDS = ["fox", "Fox", "foxes", "dog", "Ärger", "42", "lazy"]
NOON = datetime(2024, 2, 29, 12, tzinfo=UTC)
STEPS = [timedelta(microseconds=1), timedelta(seconds=1), timedelta(hours=6)]
OFFSETS = [timedelta(0), timedelta(hours=5, minutes=30), timedelta(hours=-11)]

PATHS = ["value", "list", "object.value", "object.inner.value", '"odd.key"', "list[0]", "items[1].value", "absent",
         "list[]", "list[][]", "items[].value", "items[].parts[].value", "items.value", "value[]"]
ITEM_PATHS = ["value", "kind", "parts[].value", "absent"]
GROUP_PATHS = ["skewed", "tags", "kinds", "value", "list", "items[].kind", "object.value", "absent"]

VECTORS = {"main": m.VectorParams(size=DIMENSION, distance=m.Distance.DOT),
           "other": m.VectorParams(size=DIMENSION, distance=m.Distance.EUCLID)}

pytestmark = pytest.mark.filterwarnings("ignore:Local mode performs exact")


def point_id(index: int) -> int | str:
    return index if index % 5 else str(uuid.UUID(int=index * 0x9E3779B97F4A7C15F39CC0605CEDC835 % 2**128))


class Generator(Random):
    """Draws from small sets of values, so that conditions often match, and often hit a bound exactly."""

    def call_one(self, *choices: Callable[[], Any]) -> Any:
        return self.choice(choices)()

    def several(self, make: Callable[[], Any], most: int = 3, least: int = 0) -> list[Any]:
        return [make() for _ in range(self.randint(least, most))]

    def one_or_several(self, make: Callable[[], Any]) -> Any:
        return self.choices([make, lambda: self.several(make), self.scalar], [6, 3, 1])[0]()

    def some_of(self, **fields: Any) -> dict[str, Any]:
        return {key: value for key, value in fields.items() if self.random() < 0.8}

    def scalar(self) -> Any:
        types: list[list[Any]] = [STRINGS, INTEGERS, FLOATS, [True, False], [None]]
        return self.choice(self.choices(types, [4, 4, 2, 1, 1])[0])

    def value(self) -> Any:
        kinds: list[Any] = [self.scalar, lambda: self.several(self.scalar), lambda: self.several(self.value, 2), dict]
        return self.choices(kinds, [6, 3, 1, 1])[0]()

    def time(self) -> datetime:
        return (NOON + self.randint(-3, 3) * self.choice(STEPS)).astimezone(timezone(self.choice(OFFSETS)))

    def time_text(self) -> str:
        time = self.time()
        formats = ["%Y-%m-%dT%H:%M:%S.%f%z", "%Y-%m-%dT%H:%M:%SZ", "%Y-%m-%d %H:%M:%S", "%Y-%m-%d %H:%M", "%Y-%m-%d", "%d.%m.%Y"]
        return time.isoformat() if self.random() < 0.5 else time.strftime(self.choice(formats))

    def place(self) -> dict[str, Any]:
        return {"lat": self.choice([-89.5, -10, 0, 48.1, 48.2, 90]), "lon": self.choice([-179.9, -20, 0, 11.5, 11.6, 180])}

    def text(self, most: int) -> str:
        return self.choice([" ", ", ", "-"]).join(self.several(lambda: self.choice(WORDS), most, 1))

    def vector(self) -> list[float]:
        return [self.uniform(-1, 1) for _ in range(DIMENSION)]

    def item(self) -> dict[str, Any]:
        parts = self.several(lambda: self.some_of(value=self.scalar()), 2)
        return self.some_of(value=self.value(), kind=self.choice(STRINGS[:4]), parts=parts)

    def payload(self) -> dict[str, Any]:
        return self.some_of(
            value=self.value(),
            scalar=self.scalar(),
            list=self.several(self.value),
            object=self.some_of(value=self.value(), inner=self.some_of(value=self.scalar())),
            items=self.one_or_several(self.item) if self.random() < 0.2 else self.several(self.item),
            time=self.one_or_several(self.time_text),
            place=self.one_or_several(lambda: self.place() if self.random() < 0.9 else {"lat": "0", "lon": 0}),
            text=self.text(5) if self.random() < 0.9 else self.scalar(),
            unindexed=self.one_or_several(lambda: self.text(4)),
            skewed=int(self.paretovariate(2)),
            tags=self.several(lambda: f"tag {int(self.paretovariate(1))}"),
            kinds=self.several(lambda: self.choice([1, "1", -1, "a", 7]), 2),
            **{"odd.key": self.scalar()},
        )

    def point(self, index: int) -> m.PointStruct:
        vectors = self.some_of(main=self.vector(), other=self.vector())
        return m.PointStruct(id=point_id(index), vector=vectors, payload=self.payload())

    def ids(self, most: int) -> list[Any]:
        return self.several(lambda: point_id(self.randrange(POINTS + 100)), most)

    def bounds(self, make: Callable[[], Any]) -> dict[str, Any]:
        return {operator: make() for operator in self.sample(["gt", "gte", "lt", "lte"], self.randint(1, 2))}

    def match(self) -> m.Match:
        values: Any = self.choice([STRINGS, INTEGERS])
        return self.call_one(
            lambda: m.MatchValue(value=self.choice([*values, True, False])),
            lambda: m.MatchAny(any=self.sample(values, self.randint(0, 4))),
            lambda: m.MatchExcept(**{"except": self.sample(values, self.randint(0, 4))}),
            lambda: m.MatchPrefix(prefix=self.choice(STRINGS)[: self.choice([1, 65])]),
        )

    def text_match(self) -> m.Match:
        text = self.text(2)
        return self.choice([m.MatchText(text=text), m.MatchTextAny(text_any=text), m.MatchPhrase(phrase=text)])

    def value_condition(self, paths: list[str]) -> m.Condition:
        key = self.choice(paths)
        return self.call_one(
            lambda: m.FieldCondition(key=key, match=self.match()),
            lambda: m.FieldCondition(key=key, match=self.match()),
            lambda: m.FieldCondition(key=key, range=m.Range(**self.bounds(lambda: self.choice(BOUNDS)))),
            lambda: m.FieldCondition(key=key, values_count=m.ValuesCount(**self.bounds(lambda: self.randint(0, 3)))),
            lambda: m.FieldCondition(key=key, **{self.choice(["is_empty", "is_null"]): self.random() < 0.5}),
            lambda: m.IsNullCondition(is_null=m.PayloadField(key=key)),
            lambda: m.IsEmptyCondition(is_empty=m.PayloadField(key=key)),
        )

    def special_condition(self) -> m.Condition:
        radius = m.GeoRadius(center=m.GeoPoint(**self.place()), radius=self.choice([1, 12_000, 60_000, 6_000_000]))
        box = m.GeoBoundingBox(top_left=m.GeoPoint(**self.place()), bottom_right=m.GeoPoint(**self.place()))
        return self.call_one(
            lambda: m.FieldCondition(key="time", range=m.DatetimeRange(**self.bounds(self.time))),
            lambda: m.FieldCondition(key=self.choice(["text", "unindexed"]), match=self.text_match()),
            lambda: m.FieldCondition(key="place", geo_radius=radius),
            lambda: m.FieldCondition(key="place", geo_bounding_box=box),
            lambda: m.HasIdCondition(has_id=self.ids(200)),
            lambda: m.HasVectorCondition(has_vector=self.choice(list(VECTORS))),
        )

    def condition(self, depth: int, is_nested: bool) -> m.Condition:
        draw = self.random()
        if depth > 0 and draw < 0.15:
            return self.filter(depth - 1, is_nested)
        if depth > 0 and draw < 0.3:
            key = "parts" if is_nested else self.choice(["items", "items[]", "items[].parts", "object"])
            return m.NestedCondition(nested=m.Nested(key=key, filter=self.filter(depth - 1, is_nested=True)))
        if is_nested:
            return self.value_condition(ITEM_PATHS)
        return self.value_condition(PATHS) if draw < 0.65 else self.special_condition()

    def filter(self, depth: int = 2, is_nested: bool = False) -> m.Filter:
        clauses: dict[str, Any] = {}
        for clause in self.sample(["must", "should", "must_not", "min_should"], self.choice([1, 1, 2])):
            least, most = {"must": (1, 2), "should": (0, 3), "must_not": (1, 2), "min_should": (2, 4)}[clause]
            conditions = self.several(lambda: self.condition(depth, is_nested), most, least)
            is_counted = clause == "min_should"
            clauses[clause] = m.MinShould(conditions=conditions, min_count=self.randint(1, 2)) if is_counted else conditions
        return m.Filter(**clauses)

    def group_query(self) -> dict[str, Any]:
        return {
            "query": self.vector(),
            "using": self.choice(list(VECTORS)),
            "group_by": self.choice(GROUP_PATHS),
            "limit": self.choice([1, 3, 10, 100]),
            "group_size": self.choice([1, 2, 5, 20]),
            "query_filter": self.filter(1) if self.random() < 0.4 else None,
        }


def load(client: QdrantClient) -> None:
    """Writes the points and then changes some, so that the segments contain outdated and deleted rows."""
    generator = Generator(SEED)
    client.create_collection(NAME, vectors_config=VECTORS, shard_number=SHARDS)
    client.create_payload_index(NAME, "text", m.TextIndexParams(type=m.TextIndexType.TEXT, phrase_matching=True))
    client.upsert(NAME, [generator.point(index) for index in range(POINTS)])
    changed = [point_id(index) for index in generator.sample(range(POINTS), 200)]
    client.set_payload(NAME, {"value": "red", "skewed": 99}, changed[:50])
    client.delete_payload(NAME, ["list", "object.value"], changed[50:100])
    client.delete_vectors(NAME, ["main"], changed[100:150])
    client.delete(NAME, changed[150:])
    client.upsert(NAME, [generator.point(index) for index in generator.sample(range(POINTS), 100)])


@cache
def reference() -> QdrantClient:
    client = QdrantClient(":memory:")
    load(client)
    return client


@pytest.fixture(scope="module", params=["rest", "grpc"])
def loaded(request: pytest.FixtureRequest, cluster: Cluster) -> Iterator[Remote]:
    remote = Remote(cluster, NAME, prefer_grpc=request.param == "grpc")
    load(remote.client())
    yield remote
    remote.client().delete_collection(NAME)
    remote.close()


def matching_ids(client: QdrantClient, name: str, where: m.Filter) -> list[Any]:
    return [point.id for point in client.scroll(name, where, limit=POINTS, with_payload=False)[0]]


@cache
def expected_ids() -> list[tuple[m.Filter, list[Any]]]:
    generator = Generator(f"filters {SEED}")
    filters = [generator.filter() for _ in range(FILTERS)]
    return [(where, matching_ids(reference(), NAME, where)) for where in filters]


def test_generated_filters_select_the_same_points(loaded: Remote) -> None:
    total = reference().count(NAME).count
    assert sum(0 < len(ids) < total for _, ids in expected_ids()) > FILTERS / 2, "too many filters are trivial"
    with_vector = set(matching_ids(reference(), NAME, m.Filter(must=m.HasVectorCondition(has_vector="main"))))
    for where, expected in expected_ids():
        case = f"seed {SEED}: {where.model_dump_json(exclude_none=True, by_alias=True)}"
        assert matching_ids(loaded.client(), NAME, where) == expected, case
        assert loaded.client().count(NAME, where).count == len(expected), case
        found = loaded.client().query_points(NAME, [1.0] * DIMENSION, "main", query_filter=where, limit=20, with_payload=False)
        searchable = with_vector.intersection(expected)
        ids = {point.id for point in found.points}
        assert ids <= searchable and len(ids) == min(20, len(searchable)), case


def groups(client: QdrantClient, query: dict[str, Any]) -> list[m.PointGroup]:
    return client.query_points_groups(NAME, **query, with_payload=False, search_params=m.SearchParams(exact=True)).groups


@cache
def expected_groups() -> list[tuple[dict[str, Any], list[m.PointGroup]]]:
    """Returns all groups, because the limit can cut between groups that have the same best point."""
    generator = Generator(f"groups {SEED}")
    queries = [generator.group_query() for _ in range(GROUP_QUERIES)]
    return [(query, groups(reference(), query | {"limit": POINTS})) for query in queries]


def test_generated_group_queries_return_the_same_groups(loaded: Remote) -> None:
    for query, expected in expected_groups():
        case = f"seed {SEED}: {query}"
        actual = groups(loaded.client(), query)
        best = [group.hits[0].score for group in expected[: query["limit"]]]
        assert [group.hits[0].score for group in actual] == pytest.approx(best, abs=1e-5), case
        assert len({group.id for group in actual}) == len(actual), case
        scores = {group.id: [hit.score for hit in group.hits] for group in expected}
        for group in actual:
            assert [hit.score for hit in group.hits] == pytest.approx(scores.get(group.id), abs=1e-5), f"{group.id!r}, {case}"


def test_groups_with_more_points_than_one_search_returns(lynse: Remote) -> None:
    count = 10_100  # The default of --max-top-k is 10,000.
    payloads: list[dict[str, Any]] = [{"key": ["a", 1] if index else "b", "price": 0.5} for index in range(count)]
    lynse.client().create_collection(lynse.name, vectors_config=m.VectorParams(size=1, distance=m.Distance.DOT))
    lynse.client().upsert(lynse.name, m.Batch(ids=list(range(count)), vectors=[[id_] for id_ in range(count)], payloads=payloads))

    found = lynse.client().query_points_groups(lynse.name, "key", [1.0], group_size=2, search_params=m.SearchParams(exact=True))
    best = [count - 1, count - 2]
    assert {group.id: [hit.id for hit in group.hits] for group in found.groups} == {"a": best, 1: best, "b": [0]}
    with pytest.raises((UnexpectedResponse, grpc.RpcError), match="group_by"):
        lynse.client().query_points_groups(lynse.name, "price", [1.0])


def test_conditions_that_depend_on_an_index(lynse: Remote) -> None:
    """The in-memory implementation has no indexes, so the expected ids follow Qdrant's server."""
    key = uuid.UUID(int=0xABCDEF << 100)
    payloads: list[dict[str, Any]] = [
        {"plain": ["red", "fox"], "words": ["red", "fox"], "key": key.hex},
        {"plain": "Fox, red", "words": "Fox, red", "key": str(key).upper()},
        {"plain": "red foxes", "words": "red foxes", "key": str(uuid.UUID(int=1))},
    ]
    lynse.client().create_collection(lynse.name, vectors_config={})
    lynse.client().create_payload_index(lynse.name, "words", m.PayloadSchemaType.TEXT)
    lynse.client().create_payload_index(lynse.name, "key", m.PayloadSchemaType.UUID)
    lynse.client().upsert(lynse.name, [m.PointStruct(id=id_, vector={}, payload=each) for id_, each in enumerate(payloads)])

    cases: list[tuple[dict[str, Any], list[int]]] = [
        ({"key": "plain", "match": {"text": "red fox"}}, [1]),
        ({"key": "words", "match": {"text": "red fox"}}, [0, 1]),
        ({"key": "key", "match": {"value": str(key)}}, [0, 1]),
        ({"key": "key", "match": {"except": [key.hex]}}, [2]),
    ]
    for condition, expected in cases:
        assert matching_ids(lynse.client(), lynse.name, m.Filter.model_validate({"must": [condition]})) == expected, condition
    counts = [(hit.value, hit.count) for hit in lynse.client().facet(lynse.name, "key", limit=1).hits]
    assert counts == [(str(key), 2)]
