"""Compares langchain-qdrant on Lynse with the same code on the in-memory implementation."""

from collections.abc import Iterator
from typing import Any

import pytest
from corpus import ARTICLES, QUERY, dense, sparse
from langchain_core.documents import Document
from langchain_core.embeddings import Embeddings
from langchain_qdrant import (
    QdrantVectorStore,
    RetrievalMode,
    SparseEmbeddings,
    SparseVector,
)
from qdrant_client import models as m
from targets import Hit, Reference, Remote, Target, compare

FILTERS = {
    "match": m.Filter(must=[m.FieldCondition(key="metadata.topic", match=m.MatchValue(value="search"))]),
    "missing field": m.Filter(must_not=[m.FieldCondition(key="metadata.author", match=m.MatchAny(any=["ana", "bo"]))]),
    "array or range": m.Filter(
        should=[
            m.FieldCondition(key="metadata.tags", match=m.MatchValue(value="pinned")),
            m.FieldCondition(key="metadata.rating", range=m.Range(gt=4)),
        ]
    ),
}


class Dense(Embeddings):
    def embed_documents(self, texts: list[str]) -> list[list[float]]:
        return [dense(text) for text in texts]

    def embed_query(self, text: str) -> list[float]:
        return dense(text)


class Sparse(SparseEmbeddings):
    def embed_documents(self, texts: list[str]) -> list[SparseVector]:
        return [self.embed_query(text) for text in texts]

    def embed_query(self, text: str) -> SparseVector:
        indices, values = sparse(text)
        return SparseVector(indices=indices, values=values)


def embeddings(mode: RetrievalMode) -> dict[str, Any]:
    return {
        "retrieval_mode": mode,
        "embedding": None if mode == RetrievalMode.SPARSE else Dense(),
        "sparse_embedding": None if mode == RetrievalMode.DENSE else Sparse(),
    }


def create(target: Target, mode: RetrievalMode, **options: Any) -> QdrantVectorStore:
    documents = [Document(article.text, id=article.id, metadata=article.metadata) for article in ARTICLES]
    return QdrantVectorStore.from_documents(
        documents, collection_name=target.name, **embeddings(mode), **target.options(), **options
    )


def reopen(store: QdrantVectorStore, target: Target) -> QdrantVectorStore:
    """Returns a store for the same collection on the next node."""
    if isinstance(target, Reference):
        return store
    return QdrantVectorStore(target.client(), target.name, vector_name=store.vector_name, **embeddings(store.retrieval_mode))


def hits(results: list[tuple[Document, float]]) -> list[Hit]:
    return [Hit(document.metadata["_id"], score, (document.page_content, document.metadata)) for document, score in results]


@pytest.mark.parametrize("mode", list(RetrievalMode))
def test_search_replace_and_delete(lynse: Remote, reference: Reference, mode: RetrievalMode) -> None:
    def scenario(target: Target) -> Iterator[tuple[str, Any]]:
        created = create(target, mode)

        def store() -> QdrantVectorStore:
            return reopen(created, target)

        yield "search", hits(store().similarity_search_with_score(QUERY, k=8))
        for step, condition in FILTERS.items():
            yield step, hits(store().similarity_search_with_score(QUERY, k=8, filter=condition))
        yield "threshold", hits(store().similarity_search_with_score(QUERY, k=50, score_threshold=0.3))
        store().add_texts([QUERY], [{"replaced": True}], [ARTICLES[0].id])
        yield "delete", store().delete([article.id for article in ARTICLES[1:40]])
        yield "search after changes", hits(store().similarity_search_with_score(QUERY, k=8))
        found = store().get_by_ids([ARTICLES[number].id for number in (0, 1, 50)])
        yield "get_by_ids", {document.metadata["_id"]: document.model_dump() for document in found}

    compare(scenario, lynse, reference)


@pytest.mark.parametrize("vector_name", ["", "named"])
def test_maximal_marginal_relevance(lynse: Remote, reference: Reference, vector_name: str) -> None:
    def scenario(target: Target) -> Iterator[tuple[str, Any]]:
        created = create(target, RetrievalMode.DENSE, vector_name=vector_name)
        for weight in (0.2, 0.5, 0.9):
            for condition in (None, FILTERS["missing field"]):
                options = {"k": 6, "fetch_k": 25, "lambda_mult": weight, "filter": condition}
                retriever = reopen(created, target).as_retriever(search_type="mmr", search_kwargs=options)
                yield f"lambda {weight}", [document.page_content for document in retriever.invoke(QUERY)]

    compare(scenario, lynse, reference)


def test_force_recreate_discards_the_documents(lynse: Remote) -> None:
    create(lynse, RetrievalMode.HYBRID)
    store = QdrantVectorStore.from_texts([QUERY], Dense(), collection_name=lynse.name, force_recreate=True, **lynse.options())
    for _ in lynse.cluster.nodes:
        assert [document.page_content for document in reopen(store, lynse).similarity_search(QUERY)] == [QUERY]
