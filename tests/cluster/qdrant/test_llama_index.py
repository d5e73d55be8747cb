"""Compares LlamaIndex's Qdrant store on Lynse with the same code on the in-memory implementation."""

import asyncio
from collections.abc import Iterator
from typing import Any

import pytest
from corpus import ARTICLES, QUERY, dense, sparse
from llama_index.core import StorageContext, VectorStoreIndex
from llama_index.core.embeddings import BaseEmbedding
from llama_index.core.schema import NodeRelationship, RelatedNodeInfo, TextNode
from llama_index.core.vector_stores import (
    MetadataFilter,
    MetadataFilters,
    VectorStoreQuery,
)
from llama_index.vector_stores.qdrant import QdrantVectorStore
from qdrant_client import AsyncQdrantClient
from targets import Hit, Reference, Remote, Target, compare


def where(*conditions: tuple[str, str, Any], joined_by: str = "and") -> MetadataFilters:
    filters = [MetadataFilter(key=key, operator=operator, value=value) for key, operator, value in conditions]
    return MetadataFilters(filters=filters, condition=joined_by)


FILTERS = {
    "equal": where(("topic", "==", "search")),
    "equal float": where(("rating", "==", ARTICLES[7].metadata["rating"])),
    "not equal": where(("author", "!=", "bo")),
    "range": where(("year", ">=", 2020), ("year", "<", 2023)),
    "in": where(("tags", "in", ["new", "draft"])),
    "not in": where(("year", "nin", [2019, 2020])),
    "text": where(("title", "text_match", "quorum")),
    "empty": where(("tags", "is_empty", None), ("author", "is_empty", None), joined_by="or"),
    "not": where(("author", "==", "ana"), joined_by="not"),
}


class Dense(BaseEmbedding):
    def _get_text_embedding(self, text: str) -> list[float]:
        return dense(text)

    def _get_query_embedding(self, query: str) -> list[float]:
        return dense(query)

    async def _aget_query_embedding(self, query: str) -> list[float]:
        return dense(query)


def encode_sparse(texts: list[str]) -> tuple[list[list[int]], list[list[float]]]:
    vectors = [sparse(text) for text in texts]
    return [indices for indices, _ in vectors], [values for _, values in vectors]


def nodes() -> list[TextNode]:
    return [
        TextNode(
            id_=article.id,
            text=article.text,
            metadata=article.metadata,
            excluded_embed_metadata_keys=list(article.metadata),
            relationships={NodeRelationship.SOURCE: RelatedNodeInfo(node_id=f"source-{number % 5}")},
        )
        for number, article in enumerate(ARTICLES)
    ]


def open_store(target: Target, hybrid: bool) -> QdrantVectorStore:
    encoders = {"sparse_doc_fn": encode_sparse, "sparse_query_fn": encode_sparse} if hybrid else {}
    return QdrantVectorStore(target.name, client=target.client(), enable_hybrid=hybrid, **encoders)


def create(store: QdrantVectorStore) -> None:
    context = StorageContext.from_defaults(vector_store=store)
    VectorStoreIndex(nodes(), storage_context=context, embed_model=Dense(), transformations=[Dense()])


@pytest.mark.parametrize("mode", ["default", "sparse", "hybrid"])
def test_retrieve_and_delete(lynse: Remote, reference: Reference, mode: str) -> None:
    def scenario(target: Target) -> Iterator[tuple[str, Any]]:
        def store() -> QdrantVectorStore:
            return open_store(target, hybrid=mode != "default")

        def retrieve(filters: MetadataFilters | None = None) -> list[Hit]:
            index = VectorStoreIndex.from_vector_store(store(), embed_model=Dense(), transformations=[Dense()])
            retriever = index.as_retriever(vector_store_query_mode=mode, similarity_top_k=8, sparse_top_k=8, filters=filters)
            return [Hit(hit.node_id, hit.score, (hit.text, hit.metadata)) for hit in retriever.retrieve(QUERY)]

        create(store())
        yield "search", retrieve()
        for step, filters in FILTERS.items():
            yield f"get_nodes: {step}", [node.node_id for node in store().get_nodes(filters=filters)]
            if step != "equal float":
                yield step, retrieve(filters)
        store().delete("source-2")
        store().delete_nodes([article.id for article in ARTICLES[:10]])
        store().delete_nodes(filters=FILTERS["equal"])
        yield "search after deletes", retrieve()
        yield "remaining", [(node.node_id, node.text, node.embedding) for node in store().get_nodes()]
        store().clear()
        yield "cleared", target.client().collection_exists(target.name)

    compare(scenario, lynse, reference)


def test_two_stores_create_the_same_collection(lynse: Remote) -> None:
    """The second store recognizes the conflict by the text of the error."""
    for store in [open_store(lynse, hybrid=False) for _ in range(2)]:
        create(store)
    assert lynse.client().count(lynse.name).count == len(ARTICLES)


def test_async_store(lynse: Remote) -> None:
    async def run() -> list[str]:
        client = AsyncQdrantClient(**lynse.options())
        store = QdrantVectorStore(lynse.name, aclient=client)
        await store.async_add(Dense()(nodes()))
        result = await store.aquery(VectorStoreQuery(query_embedding=dense(ARTICLES[9].text), similarity_top_k=1))
        await client.close()
        return result.ids

    assert asyncio.run(run()) == [ARTICLES[9].id]
