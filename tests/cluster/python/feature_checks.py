"""Checks text, sparse, hybrid and named-vector search, blobs, snapshots and administration through the client."""

import math
import uuid
from collections.abc import Callable
from typing import Any

import numpy as np
from lynse import VectorDBClient
from lynse.api.http_api.client_api import ExecutionError

DATABASE = "feature_check"
IDS: list[int | str] = [10, "b", 30, "d", 50, "f"]
TITLES = ["red apple", "green apple pie", "red red wine", "blue sky", "apple", "green tea"]
# The inner product with QUERY is the row's position.
VECTORS = np.array([[n, 1] for n in range(len(IDS))], dtype=np.float32)
QUERY = [1.0, 0.0]


def sample(uri: str) -> tuple[Any, Any, Any]:
    """Returns a client, a fresh database and a collection with the sample rows."""
    client = VectorDBClient(uri)
    rows = client.create_collection(DATABASE, "rows", dim=2, drop_database_if_exists=True)
    rows.add(ids=IDS, vectors=VECTORS, fields=[{"title": title, "n": n} for n, title in enumerate(TITLES)])
    return client, client.get_database(DATABASE), rows


def assert_hits(result: Any, expected: dict[Any, float]) -> None:
    assert list(result.ids) == list(expected), (result.ids, expected)
    np.testing.assert_allclose(result.distances, list(expected.values()), rtol=1e-5, atol=1e-7)


def assert_refused(call: Callable[[], object], text: str = "") -> None:
    try:
        call()
    except ExecutionError as error:
        assert text in str(error), repr(error)
    else:
        raise AssertionError(f"expected an error that contains {text!r}")


def bm25(term: str, positions: range) -> dict[int | str, float]:
    """Returns the scores of one term among the titles at these positions, best first."""
    documents = {IDS[n]: TITLES[n].split() for n in positions}
    matches = {row: words for row, words in documents.items() if term in words}
    average = sum(map(len, documents.values())) / len(documents)
    idf = math.log((len(documents) - len(matches) + 0.5) / (len(matches) + 0.5) + 1)
    scores = {
        row: idf * words.count(term) * 2.2 / (words.count(term) + 1.2 * (0.25 + 0.75 * len(words) / average))
        for row, words in matches.items()
    }
    return dict(sorted(scores.items(), key=lambda hit: -hit[1]))


def text_search(uri: str) -> None:
    _, _, rows = sample(uri)
    assert_hits(rows.bm25_search("Apple!"), bm25("apple", range(6)))
    assert_hits(rows.bm25_search("red", text_fields=["title"], where="n < 4"), bm25("red", range(4)))
    assert rows.bm25_search("wine", return_fields=True).fields == [{"title": "red red wine", "n": 2}]
    rows.delete([10])
    assert_hits(rows.bm25_search("apple"), bm25("apple", range(1, 6)))


def hybrid_search(uri: str) -> None:
    _, _, rows = sample(uri)
    assert_hits(rows.hybrid_search(QUERY, "red", k=3), {30: 1 / 64 + 1 / 61, 10: 1 / 66 + 1 / 62, "f": 1 / 61})
    weighted = rows.hybrid_search(QUERY, "red", k=3, fusion="weighted", text_weight=2)
    assert_hits(weighted, {30: 2.4, "f": 1.0, 50: 0.8})
    assert_hits(rows.hybrid_search(text="wine"), {30: 1 / 61})


def sparse_search(uri: str) -> None:
    _, _, rows = sample(uri)
    rows.add_sparse_vectors([{1: 1.0, 7: 2.0}, {7: 5.0}, [(9, 1.0)]], ids=[10, 30, 50])
    assert_hits(rows.search_sparse({1: 1.0, 7: 1.0}), {30: 5.0, 10: 3.0})
    assert_hits(rows.search_sparse({7: 1.0}, where="n = 0"), {10: 2.0})
    rows.add_sparse_vectors([{9: 4.0}], ids=[30])
    assert_hits(rows.search_sparse({7: 1.0, 9: 0.25}), {10: 2.0, 30: 1.0, 50: 0.25})
    assert_refused(lambda: rows.add_sparse_vectors([{1: 1.0}], ids=[99]), "99")


def named_vectors(uri: str) -> None:
    _, _, rows = sample(uri)

    def index_modes() -> dict[str, str]:
        return {field["name"]: field["index_mode"] for field in rows.list_vector_fields()}

    rows.create_vector_field("image", dim=3, metric="l2")
    rows.add_named_vectors("image", [[1, 0, 0], [0, 2, 0], [0, 0, 3]], ids=[10, "b", 30])
    nearest = {"b": 1.0, 10: 2.0, 30: 10.0}
    assert_hits(rows.search([0, 1, 0], vector_field="image"), nearest)
    rows.build_index("HNSW-L2", field_name="image")
    assert index_modes() == {"default": "FLAT-IP", "image": "HNSW-L2"}, index_modes()
    assert_hits(rows.search([0, 1, 0], vector_field="image"), nearest)
    rows.remove_index(field_name="image")
    assert index_modes()["image"] == "FLAT-L2", index_modes()
    assert_refused(lambda: rows.add_named_vectors("image", [[1, 1, 1]], ids=[10]), "already")
    assert_refused(lambda: rows.search([0, 1, 0], vector_field="audio"), "does not exist")


def range_and_profile(uri: str) -> None:
    _, _, rows = sample(uri)
    assert_hits(rows.search_range(QUERY, threshold=3), {"f": 5.0, 50: 4.0, "d": 3.0})
    profiled = rows.search_profile(QUERY, k=2, where="n < 3")
    assert profiled["items"]["ids"] == [30, "b"], profiled
    assert profiled["profile"]["filter_matches"] == 3, profiled


def blobs(uri: str) -> None:
    _, _, rows = sample(uri)
    key, value = "models/größe & more", bytes(range(256)) * 400
    assert rows.read_blob(key) is None
    rows.write_blob(key, value)
    assert rows.read_blob(key) == value
    assert rows.read_blob_range(key, offset=255, length=300) == value[255:555]
    assert rows.delete_blob(key) is True
    assert rows.delete_blob(key) is False
    assert rows.read_blob(key) is None


def unused_path() -> str:
    """Returns a path relative to the server's snapshot root."""
    return uuid.uuid4().hex


def collection_snapshots(uri: str) -> None:
    _, db, rows = sample(uri)
    rows.add_sparse_vectors([{3: 2.0}], ids=[30])
    rows.write_blob("key", b"value")
    rows.delete(["b"])
    first, second = unused_path(), unused_path()
    rows.snapshot_to(first)
    db.snapshot_collection("rows", second)
    db.restore_collection("copy", first)
    assert_refused(lambda: db.restore_collection("copy", second), "already exists")
    db.restore_collection("copy", second, overwrite=True)
    copy = db.get_collection("copy")
    assert list(copy.head(10).ids) == IDS
    assert copy.list_deleted_ids() == ["b"]
    assert_hits(copy.search_sparse({3: 1.0}), {30: 2.0})
    assert copy.read_blob("key") == b"value"
    assert_refused(lambda: rows.snapshot_to("../outside"), "--snapshot-root")


def exports(uri: str) -> None:
    _, db, rows = sample(uri)
    first, second = unused_path(), unused_path()
    rows.export_to(first)
    rows.delete([10])
    db.export_collection("rows", second)
    for path, start in ((first, 0), (second, 1)):
        db.import_collection("imported", path, overwrite=True)
        imported = db.get_collection("imported").head(10)
        assert list(imported.ids) == IDS[start:], imported.ids
        assert [fields["title"] for fields in imported.fields] == TITLES[start:], imported.fields
        np.testing.assert_array_equal(imported.vectors, VECTORS[start:])


def database_snapshots(uri: str) -> None:
    client, db, rows = sample(uri)
    first, second = unused_path(), unused_path()
    client.snapshot_database(DATABASE, first)
    rows.delete([10])
    db.snapshot_database(second)
    db.restore_database(first, overwrite=True)
    assert db.get_collection("rows").stats()["n_live"] == 6
    client.drop_database("feature_copy")
    client.restore_database("feature_copy", second)
    assert client.get_database("feature_copy").get_collection("rows").stats()["n_live"] == 5
    client.drop_database("feature_copy")
    assert "feature_copy" not in client.list_databases()


def administration(uri: str) -> None:
    client, db, rows = sample(uri)
    assert db.database_exists()["params"]["exists"] is True
    assert rows.exists() is True
    assert rows.vector_dtype == "float32"
    assert sorted(rows.list_fields()) == ["n", "title"], rows.list_fields()
    assert rows.get_collection_path()
    rows.update_description("six rows")
    assert "six rows" in str(db.show_collections_details()), db.show_collections_details()
    for call in (rows.flush, rows.checkpoint, rows.close):
        assert call()["status"] == "success"
    assert tuple(db.get_collection("rows").shape) == (6, 2)
    # LynseDB's own server has no routes for these two methods either. The 404 has no body.
    assert_refused(db.get_environment)
    assert_refused(lambda: db.set_environment({"LYNSE_LOG_LEVEL": "INFO"}))
    db.close()
    client.close()


CHECKS = (text_search, hybrid_search, sparse_search, named_vectors, range_and_profile, blobs, collection_snapshots,
          exports, database_snapshots, administration)
