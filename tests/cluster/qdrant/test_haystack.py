"""Compares qdrant-haystack on Lynse with the same code on the in-memory implementation."""

import itertools
from collections.abc import Callable, Iterator
from typing import Any

import pytest
from corpus import ARTICLES, DIMENSION, QUERY, dense, sparse
from haystack import Document
from haystack.dataclasses import SparseEmbedding
from haystack.document_stores.errors import DuplicateDocumentError
from haystack.document_stores.types import DuplicatePolicy
from haystack_integrations.components.retrievers.qdrant import (
    QdrantEmbeddingRetriever,
    QdrantHybridRetriever,
    QdrantSparseEmbeddingRetriever,
)
from haystack_integrations.document_stores.qdrant import QdrantDocumentStore
from targets import Hit, Reference, Remote, Target, compare

Steps = Iterator[tuple[str, Any]]


def where(field: str, operator: str, value: Any) -> dict[str, Any]:
    return {"field": f"meta.{field}", "operator": operator, "value": value}


FILTERS = {
    "equal": where("topic", "==", "search"),
    "not equal": where("author", "!=", "bo"),
    "in": where("year", "in", [2019, 2021, 2024]),
    "not in": where("author", "not in", ["ana", "chen"]),
    "datetime": where("published", ">", "2024-06-15T22:00:00Z"),
    "nested": {
        "operator": "OR",
        "conditions": [where("rating", ">=", 4.5), {"operator": "NOT", "conditions": [where("year", ">", 2019)]}],
    },
}


def create(target: Target, **options: Any) -> Callable[[], QdrantDocumentStore]:
    """Writes the articles, and returns a function that selects the store of the next node."""
    count = len(target.cluster.nodes) if isinstance(target, Remote) else 1
    indexes = [{"field_name": "meta.topic", "field_schema": "keyword"}, {"field_name": "meta.year", "field_schema": "integer"}]
    options = {"embedding_dim": DIMENSION, "progress_bar": False, "payload_fields_to_index": indexes, "scroll_size": 30} | options
    stores = itertools.cycle([QdrantDocumentStore(index=target.name, **target.options(), **options) for _ in range(count)])
    documents = [
        Document(
            id=article.id,
            content=article.text,
            meta=article.metadata,
            embedding=dense(article.text) if number % 10 else None,
            sparse_embedding=SparseEmbedding(*sparse(article.text)) if options.get("use_sparse_embeddings") else None,
        )
        for number, article in enumerate(ARTICLES)
    ]
    assert next(stores).write_documents(documents) == len(ARTICLES)
    return lambda: next(stores)


def hits(result: dict[str, list[Document]]) -> list[Hit]:
    return [Hit(found.id, found.score, (found.content, found.meta, found.embedding)) for found in result["documents"]]


def by_id(documents: list[Document]) -> dict[str, Any]:
    return {document.id: document.to_dict() for document in documents}


def test_document_store(lynse: Remote, reference: Reference) -> None:
    def scenario(target: Target) -> Steps:
        store = create(target, return_embedding=True)
        yield "all", by_id(store().filter_documents())
        for step, filters in FILTERS.items():
            yield step, by_id(store().filter_documents(filters))
            yield f"count: {step}", store().count_documents_by_filter(filters)
        changed = Document(id=ARTICLES[1].id, content="no embedding")
        with pytest.raises(DuplicateDocumentError):
            store().write_documents([changed], DuplicatePolicy.FAIL)
        yield "skip", store().write_documents([changed], DuplicatePolicy.SKIP)
        yield "overwrite", store().write_documents([changed], DuplicatePolicy.OVERWRITE)
        yield "by id", by_id(store().get_documents_by_id([ARTICLES[1].id, ARTICLES[2].id, "missing"]))
        yield "update_by_filter", store().update_by_filter(FILTERS["in"], {"reviewed": True})
        yield "delete_by_filter", store().delete_by_filter(FILTERS["equal"])
        store().delete_documents([article.id for article in ARTICLES[60:]])
        yield "after changes", by_id(store().filter_documents())
        yield "min and max", store().get_metadata_field_min_max("year")
        yield "unique", store().count_unique_metadata_by_filter(FILTERS["not equal"], ["topic", "year"])
        store().delete_all_documents()
        yield "emptied", store().count_documents()

    compare(scenario, lynse, reference)


def test_recreate_index(lynse: Remote) -> None:
    # If the collection has payload indexes, Haystack fails here: it reads the map payload_schema as a list.
    store = create(lynse, payload_fields_to_index=None)
    store().delete_all_documents(recreate_index=True)
    for _ in lynse.cluster.nodes:
        assert store().count_documents() == 0


@pytest.mark.parametrize("similarity", ["cosine", "dot_product", "l2"])
def test_embedding_retriever(lynse: Remote, reference: Reference, similarity: str) -> None:
    def scenario(target: Target) -> Steps:
        store = create(target, similarity=similarity)
        yield "all", hits(QdrantEmbeddingRetriever(store(), top_k=100, return_embedding=True).run(dense(QUERY)))
        for step, filters in FILTERS.items():
            yield step, hits(QdrantEmbeddingRetriever(store()).run(dense(QUERY), filters=filters))
        yield "groups", hits(QdrantEmbeddingRetriever(store(), group_by="meta.year", group_size=2, top_k=4).run(dense(QUERY)))

    compare(scenario, lynse, reference)


@pytest.mark.parametrize("idf", [False, True])
def test_sparse_and_hybrid_retrievers(lynse: Remote, reference: Reference, idf: bool) -> None:
    def scenario(target: Target) -> Steps:
        store = create(target, use_sparse_embeddings=True, sparse_idf=idf)
        words = SparseEmbedding(*sparse(QUERY))
        for filters in (None, FILTERS["not equal"]):
            yield "sparse", hits(QdrantSparseEmbeddingRetriever(store()).run(words, filters=filters))
            yield "hybrid", hits(QdrantHybridRetriever(store()).run(dense(QUERY), words, filters=filters))
        yield "rrf_k", hits(QdrantHybridRetriever(store(), rrf_k=60).run(dense(QUERY), words))
        yield "rrf_weights", hits(QdrantHybridRetriever(store(), rrf_weights=[3.0, 1.0], top_k=30).run(dense(QUERY), words))

    compare(scenario, lynse, reference)
