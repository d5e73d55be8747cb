"""Compares qdrant-client over REST and gRPC with its in-memory implementation."""

import asyncio
import random
from collections.abc import Iterator
from typing import Any

import grpc
import httpx
import pytest
from corpus import ARTICLES, DIMENSION, QUERY, WORDS, dense, sparse
from qdrant_client import AsyncQdrantClient, QdrantClient
from qdrant_client import models as m
from qdrant_client.http.exceptions import UnexpectedResponse
from targets import (
    SHARDS,
    TIMEOUT_SECONDS,
    Cluster,
    Hit,
    Reference,
    Remote,
    Target,
    assert_same,
    compare,
)

Steps = Iterator[tuple[str, Any]]


def sparse_vector(text: str) -> m.SparseVector:
    indices, values = sparse(text)
    return m.SparseVector(indices=indices, values=values)


def match(key: str, value: str | int) -> m.Filter:
    return m.Filter(must=[m.FieldCondition(key=key, match=m.MatchValue(value=value))])


def substring(key: str, part: str) -> m.Filter:
    return m.Filter(must=[m.FieldCondition(key=key, match=m.MatchSubstring(substring=part))])


def content(point: m.ScoredPoint | m.Record) -> dict[str, Any]:
    """Over gRPC, the client cannot distinguish an empty payload from an absent one."""
    return point.model_dump(include={"id", "vector"}) | {"payload": point.payload or {}}


def hits(points: list[m.ScoredPoint]) -> list[Hit]:
    return [Hit(point.id, point.score, content(point)) for point in points]


def records(points: list[m.Record]) -> list[dict[str, Any]]:
    return [content(point) for point in points]


def contents(client: QdrantClient, name: str) -> list[dict[str, Any]]:
    return records(client.scroll(name, limit=999_999_999, with_vectors=True)[0])


def load(target: Target) -> None:
    """Creates a collection with two dense vectors and a sparse vector. Every tenth point has no vector `text`."""
    target.client().create_collection(
        target.name,
        vectors_config={
            "text": m.VectorParams(size=DIMENSION, distance=m.Distance.COSINE),
            "title": m.VectorParams(size=DIMENSION, distance=m.Distance.EUCLID),
        },
        sparse_vectors_config={"words": m.SparseVectorParams(modifier=m.Modifier.IDF)},
        shard_number=SHARDS,
    )
    points = []
    for number, article in enumerate(ARTICLES):
        vectors: dict[str, Any] = {"title": dense(f"t{number}"), "words": sparse_vector(article.text)}
        if number % 10:
            vectors["text"] = dense(article.text)
        points.append(m.PointStruct(id=number, vector=vectors, payload=article.metadata))
    target.client().upload_points(target.name, points, wait=True)


def place_points(target: Target) -> None:
    """Gives every second point a location in Europe."""
    rng = random.Random(0)
    places = {number: {"lat": rng.uniform(40, 60), "lon": rng.uniform(0, 20)} for number in range(0, len(ARTICLES), 2)}
    updates = [m.SetPayload(payload={"place": place}, points=[number]) for number, place in places.items()]
    target.client().batch_update_points(target.name, [m.SetPayloadOperation(set_payload=update) for update in updates])


@pytest.mark.parametrize("distance", list(m.Distance))
def test_scores_of_each_distance(lynse: Remote, reference: Reference, distance: m.Distance) -> None:
    def scenario(target: Target) -> Steps:
        client, name = target.client, target.name
        client().create_collection(name, m.VectorParams(size=DIMENSION, distance=distance), shard_number=SHARDS)
        client().upsert(name, m.Batch(ids=[a.id for a in ARTICLES], vectors=[dense(a.text) for a in ARTICLES]))
        best = client().query_points(name, dense(QUERY), with_vectors=True).points
        yield "nearest", hits(best)
        yield "offset", hits(client().query_points(name, dense(QUERY), offset=7, limit=5).points)
        threshold = (best[3].score + best[4].score) / 2
        yield "threshold", hits(client().query_points(name, dense(QUERY), score_threshold=threshold).points)
        yield "by id", hits(client().query_points(name, ARTICLES[0].id).points)

    compare(scenario, lynse, reference)


def test_queries(lynse: Remote, reference: Reference) -> None:
    prefetch = [
        m.Prefetch(query=dense(QUERY), using="text", limit=20),
        m.Prefetch(query=sparse_vector(QUERY), using="words", limit=20),
    ]
    requests: dict[str, dict[str, Any]] = {
        "filtered": {"query": dense(QUERY), "using": "text", "query_filter": match("topic", "search")},
        "second vector": {"query": dense(QUERY), "using": "title", "with_vectors": ["text"], "with_payload": ["year"]},
        "sparse": {"query": sparse_vector(QUERY), "using": "words", "with_vectors": True},
        "rrf": {"prefetch": prefetch, "query": m.FusionQuery(fusion=m.Fusion.RRF)},
        "dbsf": {"prefetch": prefetch, "query": m.FusionQuery(fusion=m.Fusion.DBSF)},
        "weighted dbsf": {"prefetch": prefetch, "query": m.DbsfQuery(dbsf=m.Dbsf(weights=[0.3, 2]))},
        "dbsf without weights": {"prefetch": prefetch, "query": m.DbsfQuery(dbsf=m.Dbsf())},
        "substring": {"query": dense(QUERY), "using": "text", "query_filter": substring("title", "fé l")},
        "substring in an array": {"query": dense(QUERY), "using": "text", "query_filter": substring("tags", "n")},
        "rescore": {"prefetch": prefetch, "query": dense(QUERY), "using": "title"},
        "mmr": {"query": m.NearestQuery(nearest=dense(QUERY), mmr=m.Mmr(diversity=0.6, candidates_limit=30)), "using": "text"},
        "recommend": {"query": m.RecommendQuery(recommend=m.RecommendInput(positive=[1, 2], negative=[3])), "using": "text"},
    }

    def scenario(target: Target) -> Steps:
        client, name = target.client, target.name
        load(target)
        for step, request in requests.items():
            yield step, hits(client().query_points(name, **request).points)
        batch = [m.QueryRequest(query=dense(word), using="text", limit=3) for word in QUERY.split()]
        yield "batch", [hits(response.points) for response in client().query_batch_points(name, batch)]
        groups = client().query_points_groups(name, "author", dense(QUERY), using="text", group_size=2).groups
        yield "groups", [(group.id, hits(group.hits)) for group in groups]

    compare(scenario, lynse, reference)


def test_formulas(lynse: Remote, reference: Reference) -> None:
    prefetch = [
        m.Prefetch(query=dense(QUERY), using="text", limit=30),
        m.Prefetch(query=dense(QUERY), using="title", limit=30),
    ]
    recent = m.DecayParamsExpression(
        x=m.DatetimeKeyExpression(datetime_key="published"), target=m.DatetimeExpression(datetime="2024-12-31"), scale=1e7
    )
    nearby = m.DecayParamsExpression(
        x=m.GeoDistance(geo_distance=m.GeoDistanceParams(origin=m.GeoPoint(lat=50, lon=10), to="place")), scale=5e5, midpoint=0.3
    )
    terms: dict[str, Any] = {
        "condition": m.MultExpression(mult=[match("topic", "search"), "rating"]),
        "quotient": m.DivExpression(div=m.DivParams(left="rating", right=m.SumExpression(sum=["year", -2020]), by_zero_default=3)),
        "power": m.PowExpression(pow=m.PowParams(base=m.AbsExpression(abs=m.NegExpression(neg="rating")), exponent=0.7)),
        "logarithms": m.SumExpression(sum=[m.LnExpression(ln="rating"), m.Log10Expression(log10="year")]),
        "root": m.SqrtExpression(sqrt=m.ExpExpression(exp="rating")),
        "clamp": m.MaxExpression(max=[2, m.MinExpression(min=["rating", 4]), m.MultExpression(mult=[5, substring("topic", "ear")])]),
        "acosh": m.AcoshExpression(acosh="rating"),
        "recent": m.ExpDecayExpression(exp_decay=recent),
        "nearby": m.GaussDecayExpression(gauss_decay=nearby),
        "linear": m.LinDecayExpression(lin_decay=m.DecayParamsExpression(x="number", target=40, scale=20)),
    }

    def query(term: Any) -> m.FormulaQuery:
        formula = m.SumExpression(sum=["$score", m.MultExpression(mult=[-0.1, "$score[1]"]), term])
        return m.FormulaQuery(formula=formula, defaults={"$score[1]": 5, "place": {"lat": 0, "lon": 0}})

    def scenario(target: Target) -> Steps:
        client, name = target.client, target.name
        load(target)
        place_points(target)
        for step, term in terms.items():
            yield step, hits(client().query_points(name, query(term), prefetch=prefetch).points)
        boosted = m.Prefetch(prefetch=prefetch, query=query("rating"), limit=15)
        yield "as a prefetch", hits(client().query_points(name, dense(QUERY), using="title", prefetch=boosted).points)

    compare(scenario, lynse, reference)


def test_text_queries(lynse: Remote, reference: Reference) -> None:
    rng = random.Random(0)
    # Each body has another length, so that scores differ. Some are arrays of strings.
    bodies = [" ".join(rng.choices(WORDS, k=1 + number % 9) + ["Filler"] * number) for number in range(len(ARTICLES))]
    text = m.TextQuery(text=f"{QUERY} Café, replica absent")
    nearest = m.Prefetch(query=dense(QUERY), using="text", limit=20)

    def tuned(k: float, b: float) -> m.TextQuery:
        return m.TextQuery(text=m.TextQueryInput(query=QUERY, scoring=m.Bm25Scoring(bm25=m.Bm25Params(k=k, b=b))))

    def scenario(target: Target) -> Steps:
        client, name = target.client, target.name

        def search(query: m.TextQuery, **options: Any) -> list[Hit]:
            return hits(client().query_points(name, query, using="page.body", **options).points)

        load(target)
        pages = [m.SetPayload(payload={"page": {"body": body if n % 3 else body.split()}}, points=[n]) for n, body in enumerate(bodies) if n % 7]
        client().batch_update_points(name, [m.SetPayloadOperation(set_payload=page) for page in pages])
        client().delete(name, [1, 2])
        client().create_payload_index(name, "page.body", m.TextIndexParams(type=m.TextIndexType.TEXT, scoring=True))
        best = search(text)
        yield "plain", best
        yield "offset", search(text, offset=3, limit=4, with_vectors=["title"])
        yield "threshold", search(text, score_threshold=(best[3].score + best[4].score) / 2)
        yield "filtered", search(text, query_filter=match("topic", "search"))
        yield "rescoring", search(text, prefetch=nearest, limit=20)
        yield "parameters", search(tuned(2.5, 1))
        yield "presence only", search(tuned(0, 0), limit=100)
        hybrid = [nearest, m.Prefetch(query=text, using="page.body", limit=20)]
        yield "hybrid", hits(client().query_points(name, m.FusionQuery(fusion=m.Fusion.DBSF), prefetch=hybrid).points)
        groups = client().query_points_groups(name, "author", text, using="page.body", group_size=2).groups
        yield "groups", [(group.id, hits(group.hits)) for group in groups]

    compare(scenario, lynse, reference)


def test_prefetch_scores_and_errors_of_single_queries(lynse: Remote, reference: Reference) -> None:
    nearest = [m.Prefetch(query=dense(QUERY), using=using, limit=12) for using in ("text", "title")]
    prefetch = [m.Prefetch(prefetch=nearest, query=dense("log"), using="text"), m.Prefetch(filter=match("topic", "search"))]
    batch = [
        m.QueryRequest(query=5000, using="text"),
        m.QueryRequest(query=m.TextQuery(text=QUERY), using="unindexed"),
        m.QueryRequest(query=10, using="text"),  # the point lacks this vector
        m.QueryRequest(query=dense(QUERY), using="text", prefetch=nearest, with_prefetch_scores=True),
    ]

    def traces(points: list[m.ScoredPoint]) -> list[dict[str, Any]]:
        return [point.model_dump(include={"id", "prefetch"}) for point in points]

    def scenario(target: Target) -> Steps:
        client, name = target.client, target.name
        load(target)
        for wanted in (True, False):
            found = client().query_points(name, dense(QUERY), using="title", prefetch=prefetch, limit=20, with_prefetch_scores=wanted)
            yield f"prefetch scores {wanted}", traces(found.points)
        for number, response in enumerate(client().query_batch_points(name, batch, on_error=m.BatchErrorMode.QUERY)):
            error = response.error
            yield f"query {number}", (traces(response.points), error and (error.code, error.point_id))

    compare(scenario, lynse, reference)
    with pytest.raises((UnexpectedResponse, grpc.RpcError)):
        lynse.client().query_batch_points(lynse.name, batch, on_error=m.BatchErrorMode.BATCH)
    with pytest.raises((UnexpectedResponse, grpc.RpcError)):
        lynse.client().query_batch_points(f"{lynse.name}_absent", batch, on_error=m.BatchErrorMode.QUERY)


def test_distance_matrices(lynse: Remote, reference: Reference) -> None:
    def scenario(target: Target) -> Steps:
        client, name = target.client, target.name
        load(target)
        for using in ("text", "title", "words"):
            options: dict[str, Any] = {"query_filter": match("topic", "search"), "sample": 100, "limit": 2, "using": using}
            yield f"pairs of {using}", client().search_matrix_pairs(name, **options).model_dump()
            yield f"offsets of {using}", client().search_matrix_offsets(name, **options).model_dump()

    compare(scenario, lynse, reference)


def test_discovery(lynse: Remote, reference: Reference) -> None:
    pairs = [m.ContextPair(positive=number, negative=dense(f"not{number}")) for number in range(1, 9)]

    def scenario(target: Target) -> Steps:
        client, name = target.client, target.name
        load(target)
        for using in ("text", "title"):
            discover = m.DiscoverQuery(discover=m.DiscoverInput(target=dense(QUERY), context=pairs))
            yield f"discover in {using}", hits(client().query_points(name, discover, using=using).points)
            # Many points can tie for the best score of a context, so the limit cuts none off.
            yield f"context in {using}", hits(client().query_points(name, m.ContextQuery(context=pairs), using=using, limit=100).points)

    compare(scenario, lynse, reference)


@pytest.mark.parametrize("distance", [m.Distance.COSINE, m.Distance.DOT])
def test_multivectors(lynse: Remote, reference: Reference, distance: m.Distance) -> None:
    def tokens(text: str) -> list[list[float]]:
        return [dense(f"{word} {word}-{text}") for word in text.split()]

    def scenario(target: Target) -> Steps:
        client, name = target.client, target.name
        max_sim = m.MultiVectorConfig(comparator=m.MultiVectorComparator.MAX_SIM)
        config = {
            "text": m.VectorParams(size=DIMENSION, distance=distance),
            "tokens": m.VectorParams(size=DIMENSION, distance=distance, multivector_config=max_sim),
        }
        client().create_collection(name, config, shard_number=SHARDS)
        client().upsert(name, [m.PointStruct(id=a.id, vector={"text": dense(a.text), "tokens": tokens(a.text)}) for a in ARTICLES[:30]])
        yield "search", hits(client().query_points(name, tokens(QUERY), using="tokens", with_vectors=True).points)
        prefetch = m.Prefetch(query=dense(QUERY), using="text", limit=15)
        yield "rescore", hits(client().query_points(name, tokens(QUERY), using="tokens", prefetch=prefetch).points)
        yield "matrix", client().search_matrix_offsets(name, sample=30, using="tokens").model_dump()

    compare(scenario, lynse, reference)


def test_polygon_with_a_hole(lynse: Remote, reference: Reference) -> None:
    def ring(*corners: tuple[float, float]) -> m.GeoLineString:
        return m.GeoLineString(points=[m.GeoPoint(lat=lat, lon=lon) for lat, lon in (*corners, corners[0])])

    polygon = m.GeoPolygon(exterior=ring((41, 1), (59, 4), (55, 19), (44, 16)), interiors=[ring((46, 6), (54, 7), (50, 14))])

    def scenario(target: Target) -> Steps:
        load(target)
        place_points(target)
        inside = m.Filter(must=[m.FieldCondition(key="place", geo_polygon=polygon)])
        yield "inside", records(target.client().scroll(target.name, inside, limit=100)[0])

    compare(scenario, lynse, reference)


def test_reads(lynse: Remote, reference: Reference) -> None:
    def scenario(target: Target) -> Steps:
        client, name = target.client, target.name
        load(target)
        client().create_payload_index(name, "number", m.PayloadSchemaType.INTEGER)
        client().create_payload_index(name, "tags", m.PayloadSchemaType.KEYWORD)
        yield "retrieve", records(client().retrieve(name, [10, 11, 5000], with_vectors=True))
        yield "count", client().count(name, match("tags", "new")).count
        yield "points_count", client().get_collection(name).points_count
        yield "facet", [(hit.value, hit.count) for hit in client().facet(name, "tags", exact=True).hits]
        descending = m.OrderBy(key="number", direction=m.Direction.DESC, start_from=50)
        yield "order_by", records(client().scroll(name, order_by=descending)[0])
        offset = None
        while True:
            page, offset = client().scroll(name, m.Filter(must_not=[match("author", "bo")]), limit=17, offset=offset)
            yield "page", (records(page), offset)
            if offset is None:
                break

    compare(scenario, lynse, reference)


def test_updates(lynse: Remote, reference: Reference) -> None:
    def scenario(target: Target) -> Steps:
        client, name = target.client, target.name
        load(target)
        client().set_payload(name, {"seen": True, "year": None}, points=match("topic", "search"))
        client().set_payload(name, {"city": "Oslo", "zip": 150, "area": {"code": None}}, points=[1, 2, 9], key="place")
        client().set_payload(name, {"zip": None}, points=[9], key="place")
        client().overwrite_payload(name, {"only": [1, 2.5, {"a": "b"}]}, points=[3])
        client().delete_payload(name, ["tags", "place.city"], points=[2, 4])
        client().clear_payload(name, [5])
        yield "payloads", contents(client(), name)
        client().update_vectors(name, [m.PointVectors(id=10, vector={"text": dense(QUERY), "words": sparse_vector(QUERY)})])
        client().delete_vectors(name, ["text", "words"], [6, 7])
        yield "vectors", contents(client(), name)
        yield "search", hits(client().query_points(name, dense(QUERY), using="text", limit=100).points)
        client().delete(name, match("author", "ana"))
        client().batch_update_points(
            name,
            [
                m.DeleteOperation(delete=m.PointIdsList(points=[8, 12])),
                m.UpsertOperation(upsert=m.PointsList(points=[m.PointStruct(id=8, vector={}), m.PointStruct(id=16, vector={})])),
                m.SetPayloadOperation(set_payload=m.SetPayload(payload={"again": 1}, points=[8])),
            ],
        )
        for year in (1900, ARTICLES[20].metadata["year"]):
            replacement = m.PointStruct(id=20, vector={}, payload={"replaced": year})
            client().upsert(name, [replacement], update_filter=match("year", year))
            yield "conditional upsert", contents(client(), name)

    compare(scenario, lynse, reference)


def test_every_node_changes_collections_and_aliases(lynse: Remote) -> None:
    clients = [lynse.client() for _ in lynse.cluster.nodes]
    alias = f"{lynse.name}_alias"
    for size, writer in enumerate(clients, start=2):
        # The name is reused with another dimension, which reveals a stale definition on another node.
        assert writer.create_collection(lynse.name, m.VectorParams(size=size, distance=m.Distance.DOT))
        writer.create_payload_index(lynse.name, f"field{size}", m.PayloadSchemaType.KEYWORD)
        writer.update_collection_aliases(
            [m.CreateAliasOperation(create_alias=m.CreateAlias(collection_name=lynse.name, alias_name=alias))]
        )
        for count, client in enumerate(clients, start=1):
            client.upsert(alias, [m.PointStruct(id=count, vector=[1.0] * size)])
            assert client.count(lynse.name).count == count
            assert list(client.get_collection(alias).payload_schema) == [f"field{size}"]
            assert [entry.alias_name for entry in client.get_collection_aliases(lynse.name).aliases] == [alias]
        assert writer.delete_collection(lynse.name)
        for client in clients:
            assert not client.collection_exists(lynse.name)
            assert alias not in [entry.alias_name for entry in client.get_aliases().aliases]


def test_errors_have_the_status_that_clients_expect(lynse: Remote) -> None:
    def status(method: str, *arguments: Any) -> object:
        with pytest.raises((UnexpectedResponse, grpc.RpcError, ValueError)) as raised:
            getattr(lynse.client(), method)(lynse.name, *arguments)
        error: Any = raised.value
        return error.code().name if lynse.prefer_grpc else error.status_code

    config = m.VectorParams(size=2, distance=m.Distance.DOT)
    assert status("count") in (404, "NOT_FOUND")
    lynse.client().create_collection(lynse.name, config)
    for _ in lynse.cluster.nodes:
        assert status("create_collection", config) in (409, "ALREADY_EXISTS")
    points = [m.PointStruct(id=1, vector=[1.0, 2.0]), m.PointStruct(id=2, vector=[1.0])]
    assert status("upsert", points) in (400, "INVALID_ARGUMENT")
    assert lynse.client().count(lynse.name).count == 0


def test_migrate_in_both_directions(lynse: Remote, reference: Reference) -> None:
    load(reference)
    expected = contents(reference.client(), reference.name)

    reference.client().migrate(lynse.client(), batch_size=30)
    assert_same(contents(lynse.client(), lynse.name), expected, "imported")

    exported = QdrantClient(":memory:")
    lynse.client().migrate(exported, [lynse.name])
    assert_same(contents(exported, lynse.name), expected, "exported")
    expected_params = reference.client().get_collection(lynse.name).config.params
    params = exported.get_collection(lynse.name).config.params
    assert (params.vectors, params.sparse_vectors) == (expected_params.vectors, expected_params.sparse_vectors)


def test_concurrent_requests_of_the_async_client(lynse: Remote) -> None:
    async def run() -> list[object]:
        client = AsyncQdrantClient(**lynse.options())
        await client.create_collection(lynse.name, m.VectorParams(size=DIMENSION, distance=m.Distance.COSINE))
        await asyncio.gather(*(client.upsert(lynse.name, [m.PointStruct(id=a.id, vector=dense(a.text))]) for a in ARTICLES))
        responses = await asyncio.gather(*(client.query_points(lynse.name, dense(a.text), limit=1) for a in ARTICLES))
        await client.close()
        return [response.points[0].id for response in responses]

    assert asyncio.run(run()) == [article.id for article in ARTICLES]


def test_schema_changes(lynse: Remote) -> None:
    client, name = lynse.client, lynse.name
    client().create_collection(name, vectors_config={"first": m.VectorParams(size=2, distance=m.Distance.DOT)})

    assert client().update_collection(name, hnsw_config=m.HnswConfigDiff(m=24))
    assert client().get_collection(name).config.hnsw_config.m == 24

    client().create_vector_name(name, "second", m.DenseVectorNameConfig(dense=m.DenseVectorConfig(size=1, distance=m.Distance.DOT)))
    client().upsert(name, [m.PointStruct(id=1, vector={"first": [1.0, 2.0], "second": [3.0]})])
    assert [(point.id, point.score) for point in client().query_points(name, [2.0], using="second").points] == [(1, 6.0)]

    for field in ("kept", "dropped"):
        client().create_payload_index(name, field, m.PayloadSchemaType.KEYWORD)
    client().delete_payload_index(name, "dropped")
    assert list(client().get_collection(name).payload_schema) == ["kept"]


@pytest.mark.parametrize("route", ["search", "recommend"])
def test_deprecated_routes_answer_like_queries(cluster: Cluster, name: str, route: str) -> None:
    """The client has dropped these methods, but older clients still send the requests."""
    lynse = Remote(cluster, name, prefer_grpc=False)
    load(lynse)
    query: Any
    body: dict[str, Any]
    if route == "search":
        query, body = dense(QUERY), {"vector": {"name": "text", "vector": dense(QUERY)}, "limit": 3}
    else:
        query = m.RecommendQuery(recommend=m.RecommendInput(positive=[1, 2], negative=[3]))
        body = {"positive": [1, 2], "negative": [3], "using": "text", "limit": 3}
    points = lynse.client().query_points(name, query, using="text", limit=3).points
    groups = lynse.client().query_points_groups(name, "author", query, using="text", limit=3, group_size=2).groups
    lynse.close()

    def post(suffix: str, request: dict[str, Any]) -> Any:
        url = f"{cluster.next_node().url}/collections/{name}/points/{route}{suffix}"
        return httpx.post(url, json=request, timeout=TIMEOUT_SECONDS, trust_env=False).raise_for_status().json()["result"]

    def scores(found: list[dict[str, Any]]) -> list[tuple[object, float]]:
        return [(point["id"], point["score"]) for point in found]

    expected = [(point.id, point.score) for point in points]
    assert (len(points), len(groups)) == (3, 3)
    assert_same(scores(post("", body)), expected, "single")
    assert_same([scores(found) for found in post("/batch", {"searches": [body, body | {"limit": 1}]})], [expected, expected[:1]], "batch")
    found_groups = post("/groups", body | {"group_by": "author", "group_size": 2})["groups"]
    expected_groups = [(group.id, [(point.id, point.score) for point in group.hits]) for group in groups]
    assert_same([(group["id"], scores(group["hits"])) for group in found_groups], expected_groups, "groups")


def test_no_strict_mode_setting_of_the_client_is_dropped(lynse: Remote, name: str) -> None:
    settings: dict[str, Any] = dict.fromkeys(m.StrictModeConfig.model_fields, 1)  # also a valid boolean
    settings |= {"multivector_config": {"a": {"max_vectors": 1}}, "sparse_config": {"b": {"max_length": 1}}}
    del settings["max_resident_memory_percent"]  # refused by name
    client = lynse.client()
    client.create_collection(name, {}, strict_mode_config=m.StrictModeConfig(**settings))

    stored = client.get_collection(name).config.strict_mode_config
    assert stored is not None
    assert stored.model_dump(exclude_none=True) == settings
