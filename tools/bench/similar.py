"""Compares the command `similar` with BM25 on the patterns of the stream `loghub`.

Each line of similar-questions.tsv has a question and a regular expression. A pattern is relevant if its example
matches the expression. The questions are model-written and model-labelled.
"""

import argparse
import json
import re
import sqlite3
import statistics
import time
import urllib.request
from pathlib import Path

STOP_WORDS = re.compile(r"(?i)a|an|and|are|being|did|does|for|how|in|is|it|its|of|s|that|the|to|was|were|with")


def query(server: str, command: str) -> list[dict[str, str]]:
    body = json.dumps({"q": f"from loghub | {command}", "limit": 10_000}).encode()
    request = urllib.request.Request(f"{server}/api/v1/query", body, {"Content-Type": "application/json"})
    with urllib.request.urlopen(request, timeout=300) as response:
        data = json.load(response)["data"]
    return [dict(zip(data["columns"], row)) for row in data["rows"]]


def words(text: str) -> list[str]:
    """Splits identifiers as `similar` does, and removes stop words."""
    spaced = re.sub(r"(?<=[a-z])(?=[A-Z])|(?<=[A-Z])(?=[A-Z][a-z]{2})", " ", text)
    return [word.lower() for word in re.findall(r"[A-Za-z]+", spaced) if not STOP_WORDS.fullmatch(word)]


def bm25(patterns: list[dict[str, str]], column: str, questions: list[str]) -> list[list[str]]:
    """Returns the examples of the ten best patterns for each question. Any stemmed word can match."""
    index = sqlite3.connect(":memory:")
    index.execute("CREATE VIRTUAL TABLE patterns USING fts5(words, example UNINDEXED, tokenize=porter)")
    rows = [(" ".join(words(pattern[column])), pattern["example"]) for pattern in patterns]
    index.executemany("INSERT INTO patterns VALUES (?, ?)", rows)
    search = "SELECT example FROM patterns WHERE patterns MATCH ? ORDER BY rank LIMIT 10"
    return [[row[0] for row in index.execute(search, [" OR ".join(words(each))])] for each in questions]


def report(method: str, results: list[list[str]], labels: list[re.Pattern[str]]) -> None:
    ranks = [
        next((rank for rank, example in enumerate(examples, 1) if label.search(example)), float("inf"))
        for examples, label in zip(results, labels)
    ]
    hits = ", ".join(f"top {k}: {sum(rank <= k for rank in ranks)}" for k in (1, 3, 10))
    print(f"{method}: {hits}, MRR@10: {statistics.mean(1 / rank for rank in ranks):.2f}")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("server", help="URL of a server that has an embeddings endpoint")
    server = parser.parse_args().server
    lines = [line.split("\t") for line in Path(__file__).with_name("similar-questions.tsv").read_text().splitlines()]
    questions = [question for question, _ in lines]
    labels = [re.compile(label, re.IGNORECASE) for _, label in lines]
    patterns = query(server, "patterns")
    answerable = sum(any(label.search(pattern["example"]) for pattern in patterns) for label in labels)
    print(f"{len(patterns)} patterns; {answerable} of {len(questions)} questions have a relevant pattern")
    results, seconds = [], []
    for question in questions:
        start = time.monotonic()
        results.append([row["example"] for row in query(server, f"similar {json.dumps(question)}")])
        seconds.append(time.monotonic() - start)
    report("similar", results, labels)
    for column in ("pattern", "example"):
        report(f"BM25 on the {column}", bm25(patterns, column, questions), labels)
    print(f"first query: {seconds[0]:.2f} s, median: {statistics.median(seconds):.2f} s")


if __name__ == "__main__":
    main()
