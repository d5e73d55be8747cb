"""Loads the events of `lynse bench logs` into ClickHouse, and measures that benchmark's queries.

ClickHouse runs in this process, from the package `chdb`. Every answer is compared with one that this script computes
from the file. The last line of the output is one JSON object with the keys of `lynse bench logs`.
"""

import argparse
import importlib
import json
import math
import re
import resource
import statistics
import sys
import tempfile
import time
from bisect import bisect_right
from collections import Counter, defaultdict
from collections.abc import Callable
from concurrent.futures import ProcessPoolExecutor
from dataclasses import dataclass, field
from functools import partial
from itertools import accumulate
from pathlib import Path

WARM_UP_ROUNDS = 5
TRACE_SAMPLES = 1_000
BLOCK_BYTES = 32 << 20
RANK_ERROR_MAX = 0.01

# The sort key and the index follow the log table of ClickHouse's OpenTelemetry exporter.
SCHEMA = """
CREATE TABLE logs (
    timestamp DateTime64(3, 'UTC') CODEC(Delta, LZ4),
    level LowCardinality(String),
    host LowCardinality(String),
    service LowCardinality(String),
    method LowCardinality(String),
    path LowCardinality(String),
    status UInt16,
    duration_ms UInt32,
    user_id UInt32,
    trace_id String,
    message LowCardinality(String)
    {index}
) ENGINE = MergeTree ORDER BY (service, timestamp)
"""
TRACE_INDEX = ", INDEX trace trace_id TYPE bloom_filter(0.001) GRANULARITY 1"
SETTINGS = [
    "use_query_cache = 0",
    "use_query_condition_cache = 0",
    "date_time_input_format = 'best_effort'",
    "storage_file_read_method = 'pread'",  # a mapped input file would count as resident memory
]
TIMECHART = "SELECT toStartOfTenMinutes(timestamp) AS bucket, count() FROM logs {} GROUP BY bucket ORDER BY bucket"

Rows = list[list[str]]
Query = Callable[[str], Rows]
# A query, and the check of its result.
CheckedQuery = tuple[str, Callable[[Rows], bool]]


@dataclass
class Answers:
    """Counts of the events in a part of the file."""

    # The keys are the time up to the tens of its minutes, and the level.
    times: Counter[tuple[bytes, bytes]] = field(default_factory=Counter)
    hosts: Counter[bytes] = field(default_factory=Counter)
    # The keys are the path, the status and the duration.
    requests: Counter[tuple[bytes, bytes, bytes]] = field(default_factory=Counter)
    keywords: int = 0


def count_block(events: Path, start: int) -> Answers:
    """Counts the lines that start after the byte `start` and within one block of it. Block 0 has the first line."""
    with events.open("rb") as file:
        file.seek(start)
        block = file.read(BLOCK_BYTES) + file.readline()
    if start > 0:
        block = block.partition(b"\n")[2]
    return Answers(
        Counter(re.findall(rb'"timestamp":"(.{15}).{9}","level":"(\w+)', block)),
        Counter(re.findall(rb'"host":"([^"]+)', block)),
        Counter(re.findall(rb'"path":"([^"]+)","status":(\d+),"duration_ms":(\d+)', block)),
        block.count(b"timeout"),
    )


def count_file(events: Path) -> Answers:
    total = Answers()
    with ProcessPoolExecutor() as pool:
        for part in pool.map(partial(count_block, events), range(0, events.stat().st_size, BLOCK_BYTES)):
            total.times.update(part.times)
            total.hosts.update(part.hosts)
            total.requests.update(part.requests)
            total.keywords += part.keywords
    return total


def lookup(events: Path, number: int) -> CheckedQuery:
    """Returns a search for one event. The prime stride spreads the searches over the file."""
    with events.open("rb") as file:
        file.seek(events.stat().st_size * (number * 7_919 % TRACE_SAMPLES) // (TRACE_SAMPLES + 1))
        file.readline()
        event = json.loads(file.readline())
    event["timestamp"] = event["timestamp"].replace("T", " ").removesuffix("Z")
    expected = [[str(value) for value in event.values()]]
    return f"SELECT {', '.join(event)} FROM logs WHERE trace_id = '{event['trace_id']}'", lambda rows: rows == expected


def has_counts(expected: Counter[str], rows: Rows) -> bool:
    return len(rows) == len(expected) and {key: int(count) for key, count in rows} == expected


def has_top_counts(expected: Counter[str], rows: Rows) -> bool:
    """Accepts ties in any order."""
    counts = [int(count) for _, count in rows]
    return counts == [count for _, count in expected.most_common(10)] == [expected[key] for key in dict(rows)]


def is_p95(histogram: Counter[int], result: float) -> bool:
    """Allows an error of 1% of the rank, also in a small group, for which Lynse must be exact."""
    values = sorted(histogram)
    ranks = list(accumulate(histogram[value] for value in values))
    lowest = values[bisect_right(ranks, math.floor((ranks[-1] - 1) * (0.95 - RANK_ERROR_MAX)))]
    highest = values[bisect_right(ranks, math.ceil((ranks[-1] - 1) * (0.95 + RANK_ERROR_MAX)))]
    return lowest <= result <= highest


def has_p95s(histograms: dict[str, Counter[int]], rows: Rows) -> bool:
    paths = sorted(path for path, _ in rows)
    return paths == sorted(histograms) and all(is_p95(histograms[path], float(p95)) for path, p95 in rows)


def aggregations(answers: Answers, quantiles: list[str]) -> dict[str, CheckedQuery]:
    hosts = Counter({host.decode(): count for host, count in answers.hosts.items()})
    buckets: Counter[str] = Counter()
    errors: Counter[str] = Counter()
    for (prefix, level), count in answers.times.items():
        bucket = prefix.decode().replace("T", " ") + "0:00"
        buckets[bucket] += count
        if level == b"error":
            errors[bucket] += count
    statuses: Counter[str] = Counter()
    durations: dict[str, Counter[int]] = defaultdict(Counter)
    for (path, status, duration), count in answers.requests.items():
        statuses[status.decode()] += count
        durations[path.decode()][int(duration)] += count
    keywords = [[str(answers.keywords)]]
    queries: dict[str, CheckedQuery] = {
        "top_hosts_ms": (
            "SELECT host, count() AS events FROM logs GROUP BY host ORDER BY events DESC LIMIT 10",
            partial(has_top_counts, hosts),
        ),
        "keyword_count_ms": ("SELECT count() FROM logs WHERE message ILIKE '%timeout%'", lambda rows: rows == keywords),
        "error_timechart_ms": (TIMECHART.format("WHERE level = 'error'"), partial(has_counts, errors)),
        "count_by_status_ms": ("SELECT status, count() FROM logs GROUP BY status", partial(has_counts, statuses)),
        "timechart_ms": (TIMECHART.format(""), partial(has_counts, buckets)),
    }
    for function in quantiles:
        key = "p95_by_path_ms" if function == quantiles[0] else f"p95_by_path_{function}_ms"
        queries[key] = (
            f"SELECT path, {function}(0.95)(duration_ms) FROM logs GROUP BY path",
            partial(has_p95s, durations),
        )
    return queries


def verified_millis(query: Query, checked: CheckedQuery) -> float:
    text, is_correct = checked
    start = time.perf_counter()
    rows = query(text)
    millis = (time.perf_counter() - start) * 1000
    if not is_correct(rows):
        sys.exit(f"wrong answer to {text}: {rows[:20]}")
    return millis


def measure(query: Query, events: Path, answers: Answers, options: argparse.Namespace) -> dict[str, object]:
    results: dict[str, object] = {"server": "clickhouse", "version": query("SELECT version()")[0][0]}
    trials = {"trace_field_ms": [lookup(events, 2 * each) for each in range(WARM_UP_ROUNDS + options.rounds)]}
    for key, checked in aggregations(answers, options.quantiles).items():
        trials[key] = [checked] * (WARM_UP_ROUNDS + options.rounds)
    count = answers.hosts.total()

    query(f"SET {', '.join(SETTINGS)}")
    query(SCHEMA.format(index="" if options.no_index else TRACE_INDEX))
    literal = str(events).replace("\\", "\\\\").replace("'", "\\'")
    start = time.perf_counter()
    query(f"INSERT INTO logs FROM INFILE '{literal}' FORMAT JSONEachRow")
    verified_millis(query, ("SELECT count() FROM logs", lambda rows: rows == [[str(count)]]))
    seconds = time.perf_counter() - start
    results |= {"events": count, "ingest_seconds": round(seconds, 2), "ingest_events_per_s": round(count / seconds)}

    for key, rounds in trials.items():
        millis = [verified_millis(query, checked) for checked in rounds]
        results[f"first_{key}"] = round(millis[0], 2)
        if key == "trace_field_ms":
            results[f"first_five_{key}"] = [round(each, 2) for each in millis[:WARM_UP_ROUNDS]]
        results[key] = round(statistics.median(millis[WARM_UP_ROUNDS:]), 2)
    stored = query("SELECT sum(bytes_on_disk) FROM system.parts WHERE active AND table = 'logs'")
    results["segments_mb"] = round(int(stored[0][0]) / 1e6, 1)
    results["peak_rss_mb"] = round(resource.getrusage(resource.RUSAGE_SELF).ru_maxrss * 1024 / 1e6)  # KiB on Linux
    return results


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("events", type=Path, help="the benchmark's events, one JSON object per line")
    parser.add_argument("--rounds", type=int, default=21, help="measured runs of each query")
    parser.add_argument("--scratch", type=Path, help="directory for the temporary table")
    parser.add_argument("--no-index", action="store_true", help="omit the Bloom filter of the trace ids")
    parser.add_argument(
        "--quantiles",
        nargs="+",
        default=["quantileTiming", "quantile"],
        metavar="FUNCTION",
        help="the functions for p95; the first gives p95_by_path_ms",
    )
    options = parser.parse_args()
    events = options.events.resolve()
    # This also brings the file into the page cache. It forks, so it must precede the import of chdb.
    answers = count_file(events)
    with tempfile.TemporaryDirectory(prefix="clickhouse-peer-", dir=options.scratch) as directory:
        session = importlib.import_module("chdb.session").Session(directory)

        def query(text: str) -> Rows:
            output: bytes = session.query(text, "TabSeparated").bytes()
            return [line.split("\t") for line in output.decode().splitlines()]

        try:
            results = measure(query, events, answers, options)
        finally:
            session.close()
    for key, value in results.items():
        print(f"{key:40} {value}")
    print(json.dumps(results))


if __name__ == "__main__":
    main()
