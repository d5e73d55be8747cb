"""Generated articles, and deterministic embeddings that need no model. No two articles have equal scores."""

import random
import uuid
import zlib
from dataclasses import dataclass
from typing import Any

DIMENSION = 16
WORDS = ["replica", "shard", "vector", "index", "backup", "leader", "quorum", "filter", "segment", "café", "lease", "log"]
QUERY = "replica backup quorum"


@dataclass(frozen=True)
class Article:
    id: str
    text: str
    metadata: dict[str, Any]


def article(number: int) -> Article:
    rng = random.Random(number)
    metadata: dict[str, Any] = {
        "number": number,
        "topic": rng.choice(["storage", "search", "cluster"]),
        "year": rng.randrange(2018, 2026),
        "rating": rng.randrange(10, 50) / 10 + 0.05,
        "published": f"2024-{rng.randrange(1, 13):02}-15T23:30:00+02:00",
        "tags": rng.sample(["new", "long", "draft", "pinned"], rng.randrange(3)),
        "title": " ".join(rng.sample(WORDS, 3)),
    }
    if number % 4:
        metadata["author"] = rng.choice(["ana", "bo", "chen"])
    text = " ".join([*rng.sample(WORDS, 4), f"n{number}"])
    return Article(str(uuid.UUID(int=rng.getrandbits(128), version=4)), text, metadata)


ARTICLES = [article(number) for number in range(80)]


def dense(text: str) -> list[float]:
    """Returns the sum of a random vector for each word."""
    generators = [random.Random(word) for word in text.split()]
    return [sum(rng.uniform(-1, 1) for rng in generators) for _ in range(DIMENSION)]


def sparse(text: str) -> tuple[list[int], list[float]]:
    """Returns the hashes of the words in ascending order, and their weights. Some hashes exceed 2^31."""
    indices = sorted({zlib.crc32(word.encode()) for word in text.split()})
    rng = random.Random(text)
    return indices, [rng.uniform(0.5, 2) for _ in indices]
