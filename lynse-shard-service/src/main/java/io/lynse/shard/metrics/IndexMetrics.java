package io.lynse.shard.metrics;

import io.lynse.engine.Engine;
import io.lynse.engine.collection.IndexStats;
import io.lynse.engine.derived.lifecycle.IndexState;
import io.lynse.engine.resources.BudgetUsage;
import io.lynse.engine.vector.hnsw.GraphBuildCounter;
import io.lynse.error.LynseException;
import io.lynse.http.meter.MetricCatalog;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionInfo;
import io.lynse.model.collection.CollectionName;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/**
 * Exports per-collection index metrics at {@code /metrics}. The metrics are rebuilt at every scrape
 * because collections are created and dropped. The collector is therefore registered directly with
 * Prometheus: Micrometer meters would stay until removed explicitly. A collection without an index
 * exports only its state.
 *
 * <p>If the process has more collections than it keeps open, a closed collection without a problem
 * appears only in the totals.
 */
public final class IndexMetrics implements MultiCollector {

    /** One available collection of a member. */
    record Sample(Labels member, CollectionName name, boolean open, IndexStats stats) {}

    private final Supplier<Map<Labels, Engine>> engines;

    /**
     * Creates the collector.
     *
     * @param engines supplies the open engines, each under the labels of its member
     */
    public IndexMetrics(Supplier<Map<Labels, Engine>> engines) {
        this.engines = engines;
    }

    @Override
    public MetricSnapshots collect() {
        var serving = new LinkedHashMap<>(engines.get());
        serving.values().removeIf(engine -> engine.quarantine() != null);
        if (serving.isEmpty()) return MetricSnapshots.of();
        List<Sample> samples = sample(serving);
        // All engines of a process share these limits.
        Map<Labels, IndexStats> all =
                exported(samples, serving.firstEntry().getValue().health().openCollectionsMax());
        double heapMax = (double) serving.firstEntry().getValue().indexes().heapMax();
        Map<String, BudgetUsage> budgets = serving.firstEntry().getValue().health().indexMemory();
        return MetricSnapshots.of(
                states(all),
                totals(samples),
                MetricCatalog.gauge("lynse_collections_unverified")
                        .dataPoint(
                                point(
                                        serving.values().stream()
                                                .mapToInt(engine ->
                                                        engine.health().verifying().size())
                                                .sum(),
                                        Labels.EMPTY))
                        .build(),
                MetricCatalog.gauge("lynse_collections_open")
                        .dataPoint(
                                point(
                                        (double) samples.stream().filter(Sample::open).count(),
                                        Labels.EMPTY))
                        .build(),
                budgetGauge("lynse_index_memory_bytes", budgets, BudgetUsage::bytes),
                budgetGauge("lynse_index_memory_max_bytes", budgets, BudgetUsage::bytesMax),
                refusals(budgets),
                unindexedRows(serving.firstEntry().getValue().health().unindexedRows()),
                gauge("lynse_index_build_progress", all, stats -> stats.builds().progress()),
                gauge("lynse_index_linked_rows", all, stats -> stats.state().linked()),
                gauge("lynse_index_unlinked_rows", all, IndexStats::unlinked),
                problems(all),
                counter("lynse_index_builds", all, GraphBuildCounter.Counts::completed),
                counter("lynse_index_build_failures", all, GraphBuildCounter.Counts::failed),
                counter("lynse_index_build_seconds", all, builds -> builds.spent().toNanos() / 1e9),
                MetricCatalog.gauge("lynse_index_build_heap_max_bytes")
                        .dataPoint(point(heapMax, Labels.EMPTY))
                        .build());
    }

    /** Selects the collections that get their own series. */
    static Map<Labels, IndexStats> exported(List<Sample> samples, int openMax) {
        var exported = new LinkedHashMap<Labels, IndexStats>();
        for (Sample each : samples) {
            if (samples.size() <= openMax || each.open() || each.stats().state().problem() != null)
                exported.put(each.member().merge(labels(each.name())), each.stats());
        }
        return exported;
    }

    private static List<Sample> sample(Map<Labels, Engine> serving) {
        var all = new ArrayList<Sample>();
        serving.forEach((member, engine) -> {
            Set<CollectionId> open = new HashSet<>(engine.health().openCollections());
            for (CollectionInfo info : collections(engine)) {
                try {
                    IndexStats stats = engine.indexes().stats(info.id());
                    all.add(new Sample(member, info.name(), open.contains(info.id()), stats));
                } catch (LynseException unavailable) {
                    // The collection was just dropped or is corrupt. Export the others.
                }
            }
        });
        return all;
    }

    private static List<CollectionInfo> collections(Engine engine) {
        try {
            return List.copyOf(engine.catalog().collections());
        } catch (LynseException closed) {
            return List.of();
        }
    }

    private static GaugeSnapshot states(Map<Labels, IndexStats> all) {
        var out = MetricCatalog.gauge("lynse_index_state");
        all.forEach((labels, stats) -> {
            for (IndexState.Phase phase : IndexState.Phase.values()) {
                out.dataPoint(
                        point(
                                stats.state().phase() == phase ? 1 : 0,
                                labels.add("state", phase.text())));
            }
        });
        return out.build();
    }

    private static GaugeSnapshot totals(List<Sample> samples) {
        var out = MetricCatalog.gauge("lynse_index_collections");
        for (IndexState.Phase phase : IndexState.Phase.values()) {
            long count =
                    samples.stream().filter(each -> each.stats().state().phase() == phase).count();
            out.dataPoint(point((double) count, Labels.of("state", phase.text())));
        }
        return out.build();
    }

    private static GaugeSnapshot problems(Map<Labels, IndexStats> all) {
        var out = MetricCatalog.gauge("lynse_index_problem");
        all.forEach((labels, stats) -> {
            IndexState.Problem problem = stats.state().problem();
            if (problem != null) {
                out.dataPoint(point(1, labels.add("cause", problem.cause().text())));
            }
        });
        return out.build();
    }

    private static GaugeSnapshot budgetGauge(
            String name, Map<String, BudgetUsage> budgets, ToDoubleFunction<BudgetUsage> value) {
        var out = MetricCatalog.gauge(name);
        budgets.forEach((kind, usage) ->
                out.dataPoint(point(value.applyAsDouble(usage), Labels.of("kind", kind))));
        return out.build();
    }

    private static CounterSnapshot unindexedRows(long rows) {
        return MetricCatalog.counter("lynse_unindexed_rows_scanned")
                .dataPoint(CounterDataPointSnapshot.builder().value((double) rows).build())
                .build();
    }

    private static CounterSnapshot refusals(Map<String, BudgetUsage> budgets) {
        var out = MetricCatalog.counter("lynse_index_memory_refused");
        budgets.forEach((kind, usage) ->
                out.dataPoint(
                        CounterDataPointSnapshot.builder()
                                .value((double) usage.refusals())
                                .labels(Labels.of("kind", kind))
                                .build()));
        return out.build();
    }

    private static GaugeSnapshot gauge(
            String name, Map<Labels, IndexStats> all, ToDoubleFunction<IndexStats> value) {
        var out = MetricCatalog.gauge(name);
        all.forEach((labels, stats) -> {
            if (hasIndex(stats)) {
                out.dataPoint(point(value.applyAsDouble(stats), labels));
            }
        });
        return out.build();
    }

    private static CounterSnapshot counter(
            String name,
            Map<Labels, IndexStats> all,
            ToDoubleFunction<GraphBuildCounter.Counts> value) {
        var out = MetricCatalog.counter(name);
        all.forEach((labels, stats) -> {
            if (hasIndex(stats)) {
                out.dataPoint(
                        CounterDataPointSnapshot.builder()
                                .value(value.applyAsDouble(stats.builds()))
                                .labels(labels)
                                .build());
            }
        });
        return out.build();
    }

    private static boolean hasIndex(IndexStats stats) {
        return stats.state().phase() != IndexState.Phase.NONE;
    }

    private static GaugeDataPointSnapshot point(double value, Labels labels) {
        return GaugeDataPointSnapshot.builder().value(value).labels(labels).build();
    }

    private static Labels labels(CollectionName name) {
        return Labels.of("database", name.database(), "collection", name.collection());
    }
}
