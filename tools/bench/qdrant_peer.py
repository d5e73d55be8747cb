#!/usr/bin/env python3
"""Measures Qdrant on the rows and queries of Lynse's vector benchmarks, and prints one JSON object per result.

Qdrant runs as an embedded shard, which opens no connection. Install it with `pip install qdrant-edge-py==0.9.0 numpy`.
docs/internals/benchmark-methods.md describes the method.
"""

import argparse
import gzip
import json
import multiprocessing
import os
import statistics
import sys
import time
from collections.abc import Iterator
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any

import numpy as np
import qdrant_edge as qdrant

K = 10
BATCH_ROWS = 1_000
TIMED_QUERIES = 300
TIMED_ROUNDS = 5
BEAM_STEP = 8
BEAM_MAX = 8_192
FULL_SPEED = 0.9
RESTART_SECONDS_MAX = 120

# The rows must match those of ScaledDataSet.java and SearchWorkload.java.
NOISE = 0.5
SHARE_FIELD = "share"


def random_ints(seeds: np.ndarray, count: int) -> np.ndarray:
    """Returns the first unsigned values of Java's SplittableRandom.nextInt, with one row per seed."""
    z = seeds.astype(np.uint64)[:, None] + np.arange(1, count + 1, dtype=np.uint64) * np.uint64(0x9E3779B97F4A7C15)
    z = (z ^ (z >> np.uint64(33))) * np.uint64(0x62A9D9ED799705F5)
    return ((z ^ (z >> np.uint64(28))) * np.uint64(0xCB24D0A5C88C35B3)) >> np.uint64(32)


def shares(ids: np.ndarray) -> np.ndarray:
    """Returns each row's value of the random field. A value is the percentage of the rows that have it."""
    percentile = random_ints(~ids, 1)[:, 0] % 100
    return np.select([percentile < 1, percentile < 4, percentile < 14], ["1", "3", "10"], "86")


class DataSet:
    """The rows of `lynse bench cluster --scale`, up to float32 rounding."""

    def __init__(self, directory: Path, scale: int) -> None:
        with gzip.open(directory / "base.meta.jsonl.gz", "rt", encoding="utf-8") as lines:
            self.fields: list[dict[str, Any]] = [json.loads(line) for line in lines]
        self.base = np.fromfile(directory / "base.f16", "<f2").reshape(len(self.fields), -1)
        self.dimension = self.base.shape[1]
        self.queries = np.fromfile(directory / "queries.f16", "<f2").reshape(-1, self.dimension).astype("f4")
        self.rows = len(self.fields) * scale

    def batches(self, ids: np.ndarray) -> Iterator[tuple[np.ndarray, np.ndarray]]:
        """Yields the ids in batches, each with its vectors."""
        for start in range(0, len(ids), BATCH_ROWS):
            batch = ids[start : start + BATCH_ROWS]
            vectors = self.base[batch % len(self.base)].astype("f4")
            is_copy = batch >= len(self.base)
            copies = vectors[is_copy]
            lengths = np.linalg.norm(copies, axis=1, keepdims=True)
            uniform = (random_ints(batch[is_copy], self.dimension) >> np.uint64(8)).astype("f4") / 2**24
            copies += NOISE * (3 / self.dimension) ** 0.5 * lengths * (2 * uniform - 1)
            vectors[is_copy] = copies * (lengths / np.linalg.norm(copies, axis=1, keepdims=True).clip(1e-30))
            yield batch, vectors

    def matching(self, condition: str) -> np.ndarray:
        """Returns the ids that match FIELD=VALUE, or all ids for an empty condition."""
        ids = np.arange(self.rows)
        if not condition:
            return ids
        field, value = condition.split("=", 1)
        if field == SHARE_FIELD:
            return ids[shares(ids) == value]
        return ids[np.array([row.get(field) == value for row in self.fields])[ids % len(self.fields)]]

    def nearest(self, ids: np.ndarray, queries: int) -> np.ndarray:
        """Returns the exact K best of the ids by inner product, for each of the first queries."""
        best_ids = np.zeros((queries, K), np.int64)
        best_scores = np.full((queries, K), -np.inf, "f4")
        for batch, vectors in self.batches(ids):
            scores = self.queries[:queries] @ vectors.T
            for query in np.flatnonzero(scores.max(axis=1) > best_scores[:, -1]):
                merged = np.concatenate([best_scores[query], scores[query]])
                order = np.argsort(-merged, kind="stable")[:K]
                best_ids[query] = np.concatenate([best_ids[query], batch])[order]
                best_scores[query] = merged[order]
        return best_ids


@dataclass(frozen=True)
class Setting:
    """The parameters of a search. A beam of 0 means exact search."""

    beam: int
    acorn: bool = False
    oversampling: int = 2

    def requests(self, queries: np.ndarray, condition: str) -> list[qdrant.SearchRequest]:
        parameters = qdrant.SearchParams(
            hnsw_ef=self.beam or None,
            exact=self.beam == 0,
            quantization=qdrant.QuantizationSearchParams(rescore=True, oversampling=self.oversampling),
            acorn=qdrant.AcornSearchParams(enable=self.acorn),
        )
        where = None
        if condition:
            field, value = condition.split("=", 1)
            where = qdrant.Filter(must=[qdrant.FieldCondition(field, match=qdrant.MatchValue(value))])
        return [
            qdrant.SearchRequest(qdrant.Query.Nearest(query.tolist()), K, filter=where, params=parameters)
            for query in queries
        ]


class Trial:
    """Searches with one filter. It remembers the recall and the mean time of each setting."""

    def __init__(self, shard: qdrant.EdgeShard, queries: np.ndarray, condition: str, truth: np.ndarray) -> None:
        self.shard = shard
        self.queries = queries
        self.condition = condition
        self.truth = [set(ids) for ids in truth.tolist()]
        self.recalls: dict[Setting, float] = {}
        self.seconds: dict[Setting, float] = {}

    def recall(self, setting: Setting) -> float:
        if setting not in self.recalls:
            requests = setting.requests(self.queries, self.condition)
            start = time.perf_counter()
            results = [self.shard.search(request) for request in requests]
            self.seconds[setting] = (time.perf_counter() - start) / len(requests)
            found = sum(hit.id in wanted for hits, wanted in zip(results, self.truth, strict=True) for hit in hits)
            self.recalls[setting] = found / K / len(requests)
        return self.recalls[setting]

    def smallest_beam(self, setting: Setting, recall: float, seconds_max: float) -> Setting | None:
        """Returns None if every beam with that recall is too wide, or takes longer than the limit per query."""
        low, high = BEAM_STEP, 2 * BEAM_STEP
        while self.recall(replace(setting, beam=high)) < recall:
            if high >= BEAM_MAX or self.seconds[replace(setting, beam=high)] > seconds_max:
                return None
            low, high = high, 2 * high
        while high - low > max(BEAM_STEP, high // 16):
            middle = (low + high) // 2
            if self.recall(replace(setting, beam=middle)) < recall:
                low = middle
            else:
                high = middle
        return replace(setting, beam=high)

    def fastest(self, recall: float) -> Setting:
        """Returns the fastest setting that reaches the recall: a plain traversal, ACORN, or else exact search."""
        best = Setting(0)
        seconds = self.median_seconds(best, queries=5, rounds=1)
        # Rescoring more candidates can allow a narrower beam for a high recall.
        variants = [Setting(0, oversampling=4), Setting(0)] if recall >= 0.99 else [Setting(0)]
        if self.condition:
            variants.append(replace(variants[0], acorn=True))
        for variant in variants:
            found = self.smallest_beam(variant, recall, 1.5 * seconds)
            if found and (found_seconds := self.median_seconds(found, queries=100, rounds=1)) < seconds:
                best, seconds = found, found_seconds
        return best

    def median_seconds(self, setting: Setting, queries: int, rounds: int) -> float:
        """Returns the median latency, after one round that is not measured."""
        requests = setting.requests(self.queries[:queries], self.condition)
        times = []
        for request in requests * (rounds + 1):
            start = time.perf_counter()
            self.shard.search(request)
            times.append(time.perf_counter() - start)
        return statistics.median(times[len(requests) :])


def report(step: str, **figures: object) -> None:
    print(json.dumps({"system": "Qdrant", "step": step, **figures}), flush=True)


def files(directory: Path) -> list[Path]:
    return [path for path in directory.rglob("*") if path.is_file()]


def anonymous_mib() -> int:
    status = Path("/proc/self/status").read_text()
    return int(status.split("RssAnon:")[1].split()[0]) >> 10


def build(options: argparse.Namespace, data: DataSet) -> None:
    path = options.directory / "shard"
    path.mkdir(parents=True)
    config = qdrant.EdgeConfig(
        vectors=qdrant.EdgeVectorParams(
            data.dimension, qdrant.Distance.Dot, memory=qdrant.Memory.Cold if options.on_disk else None
        ),
        # The threshold, in KB, is Qdrant's default.
        hnsw_config=qdrant.HnswIndexConfig(16, 128, 10_000, max_indexing_threads=os.cpu_count() or 1),
        quantization_config=qdrant.ScalarQuantizationConfig(qdrant.ScalarType.Int8, memory=qdrant.Memory.Pinned),
        optimizers=qdrant.EdgeOptimizersConfig(default_segment_number=1, max_segment_size=1 << 30),
    )
    shard = qdrant.EdgeShard.create(str(path), config)
    indexed = sorted({condition.split("=")[0] for condition in options.filter})
    for field in indexed:
        schema = qdrant.KeywordIndexParams(enable_hnsw=not options.no_filter_links)
        shard.update(qdrant.UpdateOperation.create_field_index(field, schema))
    load_seconds = 0.0
    for ids, vectors in data.batches(np.arange(data.rows)):
        points = []
        for row, vector, share in zip(ids.tolist(), vectors.tolist(), shares(ids).tolist(), strict=True):
            payload = dict(data.fields[row % len(data.fields)]) if indexed else None
            if payload is not None and SHARE_FIELD in indexed:
                payload[SHARE_FIELD] = share
            points.append(qdrant.Point(row, vector, payload))
        operation = qdrant.UpdateOperation.upsert_points(points)
        start = time.perf_counter()
        shard.update(operation)
        load_seconds += time.perf_counter() - start
    start = time.perf_counter()
    shard.flush()
    loaded = time.perf_counter()
    shard.optimize()
    built = time.perf_counter()
    info = shard.info()
    shard.close()
    (options.directory / "built.json").write_text(json.dumps({"rows": data.rows, "indexed": indexed}))
    report(
        "build",
        rows=data.rows,
        indexed_rows=info.indexed_vectors_count,
        payload_indexes=indexed,
        filter_links=bool(indexed) and not options.no_filter_links,
        load_s=round(load_seconds + loaded - start, 1),
        build_s=round(built - loaded, 2),
        disk_mib=sum(file.stat().st_blocks for file in files(path)) >> 11,
    )


def ground_truth(options: argparse.Namespace, data: DataSet, condition: str, ids: np.ndarray) -> np.ndarray:
    """Computes the nearest rows once, and keeps them next to the shard."""
    path = options.directory / f"nearest-{options.queries}-{condition.encode().hex()}.npy"
    if not path.exists():
        np.save(path, data.nearest(ids, options.queries))
    return np.load(path)


def search(options: argparse.Namespace, data: DataSet) -> None:
    shard = qdrant.EdgeShard.load(str(options.directory / "shard"))
    for condition in ["", *options.filter]:
        ids = data.matching(condition)
        trial = Trial(shard, data.queries[: options.queries], condition, ground_truth(options, data, condition, ids))
        for target in [None] if options.beam else options.recall:
            setting = Setting(options.beam) if target is None else trial.fastest(target)
            recall = trial.recall(setting)
            # Slow searches get fewer rounds, so that each setting takes about two seconds.
            rounds = min(TIMED_ROUNDS, 1 + int(2 / TIMED_QUERIES / trial.seconds[setting]))
            report(
                "search",
                filter=condition or None,
                matching_percent=round(100 * len(ids) / data.rows, 1),
                target=target,
                beam=setting.beam or "exact",
                acorn=setting.acorn,
                oversampling=setting.oversampling,
                recall=round(recall, 4),
                p50_ms=round(1e3 * trial.median_seconds(setting, TIMED_QUERIES, rounds), 3),
            )
    report("memory", anonymous_mib=anonymous_mib())
    shard.close()


def rates(shard: qdrant.EdgeShard, requests: list[qdrant.SearchRequest]) -> Iterator[float]:
    """Searches in a closed loop, and yields the rate of each second."""
    sent = 0
    while True:
        start, first = time.monotonic(), sent
        while time.monotonic() < start + 1:
            shard.search(requests[sent % len(requests)])
            sent += 1
        yield (sent - first) / (time.monotonic() - start)


def recover(path: Path, queries: np.ndarray, setting: Setting, rate_before: float, launched: float) -> None:
    """Runs in the new process of a restart."""
    shard = qdrant.EdgeShard.load(str(path))
    requests = setting.requests(queries, "")
    shard.search(requests[-1])
    first_response = time.monotonic() - launched
    windows = []
    for rate in rates(shard, requests):
        windows.append(round(rate))
        seconds = time.monotonic() - launched
        if rate >= FULL_SPEED * rate_before or seconds > RESTART_SECONDS_MAX:
            break
    report(
        "restart",
        beam=setting.beam,
        qps_before=round(rate_before),
        first_response_s=round(first_response, 1),
        full_speed_s=round(seconds, 1) if rate >= FULL_SPEED * rate_before else None,
        qps_by_window=windows,
    )
    shard.close()


def restart(options: argparse.Namespace, data: DataSet) -> None:
    path = options.directory / "shard"
    setting = Setting(options.beam)
    shard = qdrant.EdgeShard.load(str(path))
    windows = rates(shard, setting.requests(data.queries, ""))
    rate_before = statistics.mean([next(windows) for _ in range(14)][8:])
    shard.close()
    # The kernel keeps pages that are dirty or mapped, so the shard is closed and each file is fsynced first.
    for file in files(path):
        with file.open("rb") as opened:
            os.fsync(opened.fileno())
            os.posix_fadvise(opened.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)
    arguments = (path, data.queries, setting, rate_before, time.monotonic())
    process = multiprocessing.get_context("spawn").Process(target=recover, args=arguments)
    process.start()
    process.join()
    if process.exitcode != 0:
        sys.exit(f"the restarted process failed with status {process.exitcode}")


def parse_options() -> tuple[argparse.Namespace, DataSet]:
    parser = argparse.ArgumentParser(description=__doc__)
    add = parser.add_argument
    add("--data", type=Path, required=True, help="directory of the data set")
    add("--directory", type=Path, required=True, help="directory of the shard, which is kept")
    add("--steps", default="build,search", help="any of build, search and restart; default: %(default)s")
    add("--scale", type=int, default=1, help="as for lynse bench cluster")
    add("--filter", action="append", default=[], metavar="FIELD=VALUE", help="a build stores and indexes the field")
    add("--no-filter-links", action="store_true", help="build the payload indexes without additional links")
    add("--on-disk", action="store_true", help="build a shard that keeps the full vectors on disk")
    add("--recall", type=float, nargs="+", default=[0.98], help="search with the fastest setting for each recall")
    add("--beam", type=int, default=0, help="search with this beam instead; required for a restart")
    add("--queries", type=int, default=1_000, help="number of queries for the recall; default: %(default)s")
    options = parser.parse_args()
    options.steps = options.steps.split(",")
    if not set(options.steps) <= {"build", "search", "restart"}:
        parser.error("--steps accepts build, search and restart")
    if options.scale < 1 or options.queries < 1 or options.beam < 0:
        parser.error("--scale, --queries and --beam must be positive")
    if "restart" in options.steps and not options.beam:
        parser.error("the restart step requires --beam")
    try:
        data = DataSet(options.data, options.scale)
    except (OSError, ValueError) as error:
        parser.error(f"cannot read the data set: {error}")
    options.queries = min(options.queries, len(data.queries))
    for condition in options.filter:
        if "=" not in condition or len(data.matching(condition)) < K:
            parser.error(f"--filter {condition} must have the form FIELD=VALUE, and match at least {K} rows")
    summary = options.directory / "built.json"
    if "build" in options.steps:
        if (options.directory / "shard").exists():
            parser.error(f"{options.directory} already has a shard: delete the directory, or omit the build step")
    elif not summary.exists():
        parser.error(f"{options.directory} has no complete shard: run the build step")
    else:
        built = json.loads(summary.read_text())
        if built["rows"] != data.rows or any(each.split("=")[0] not in built["indexed"] for each in options.filter):
            parser.error(f"--scale or --filter does not match the shard, which was built with {built}")
    return options, data


def main() -> None:
    options, data = parse_options()
    for name, step in {"build": build, "search": search, "restart": restart}.items():
        if name in options.steps:
            step(options, data)


if __name__ == "__main__":
    main()
