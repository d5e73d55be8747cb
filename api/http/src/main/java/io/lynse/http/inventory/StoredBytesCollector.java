package io.lynse.http.inventory;

import io.lynse.backend.LogBackend;
import io.lynse.backend.status.CollectionInventory;
import io.lynse.backend.status.StreamSizes;
import io.lynse.error.LynseException;
import io.lynse.http.meter.MetricCatalog;
import io.lynse.model.collection.CollectionInfo;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.request.Deadline;
import io.lynse.query.api.QueryException;
import io.lynse.query.source.StreamSummary;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * Exports the stored bytes of the largest collections and streams, and the sum of the others. A
 * scrape starts a measurement in the background and returns the previous one, so it never waits for
 * a shard group. Thread-safe.
 */
public final class StoredBytesCollector implements MultiCollector {
    static final int LABELLED_MAX = 100;

    private static final String OTHER = "(other)";
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Duration INTERVAL_MIN = Duration.ofSeconds(10);
    private static final MetricSnapshots UNKNOWN =
            MetricSnapshots.of(collections(Map.of(), false), streams(Map.of(), false));

    private final CollectionInventory inventory;
    private final LogBackend logs;
    private final BooleanSupplier reports;
    private final AtomicBoolean isMeasuring = new AtomicBoolean();
    private volatile Deadline nextMeasurement = Deadline.after(Duration.ZERO);
    private volatile MetricSnapshots latest = UNKNOWN;

    /**
     * Creates the collector.
     *
     * @param reports returns true only on a standalone node or the leading coordinator
     */
    public StoredBytesCollector(
            CollectionInventory inventory, LogBackend logs, BooleanSupplier reports) {
        this.inventory = inventory;
        this.logs = logs;
        this.reports = reports;
    }

    @Override
    public MetricSnapshots collect() {
        if (!reports.getAsBoolean()) {
            latest = UNKNOWN;
            return MetricSnapshots.of();
        }
        if (nextMeasurement.passed() && isMeasuring.compareAndSet(false, true))
            Thread.ofVirtual().name("lynse-stored-bytes").start(this::measure);
        return latest;
    }

    private void measure() {
        try {
            latest = MetricSnapshots.of(measureCollections(), measureStreams());
        } finally {
            nextMeasurement = Deadline.after(INTERVAL_MIN);
            isMeasuring.set(false);
        }
    }

    private GaugeSnapshot measureCollections() {
        try {
            List<CollectionInfo> all = inventory.collections();
            Map<CollectionName, Long> sizes = inventory.storedBytes(all, Deadline.after(TIMEOUT));
            return collections(sizes, sizes.size() == all.size());
        } catch (LynseException unavailable) {
            return collections(Map.of(), false);
        }
    }

    private GaugeSnapshot measureStreams() {
        try {
            List<StreamSummary> parts =
                    StreamSizes.ofAllGroups(logs::shards, Deadline.after(TIMEOUT));
            return streams(
                    StreamSummary.totalBytes(parts),
                    parts.stream()
                            .noneMatch(
                                    part -> part.bufferedBytes() == StreamSummary.UNKNOWN_BYTES));
        } catch (LynseException | QueryException unavailable) {
            return streams(Map.of(), false);
        }
    }

    static GaugeSnapshot collections(Map<CollectionName, Long> sizes, boolean isComplete) {
        return gauge(
                "lynse_usage_collection_bytes",
                sizes,
                isComplete,
                name -> Labels.of("database", name.database(), "collection", name.collection()),
                Labels.of("database", OTHER, "collection", OTHER));
    }

    static GaugeSnapshot streams(Map<String, Long> sizes, boolean isComplete) {
        return gauge(
                "lynse_usage_stream_bytes",
                sizes,
                isComplete,
                name -> Labels.of("stream", name),
                Labels.of("stream", OTHER));
    }

    private static <T> GaugeSnapshot gauge(
            String metric,
            Map<T, Long> sizes,
            boolean isComplete,
            Function<T, Labels> labels,
            Labels other) {
        GaugeSnapshot.Builder out = MetricCatalog.gauge(metric);
        Comparator<Map.Entry<T, Long>> largestFirst =
                Map.Entry.<T, Long>comparingByValue().reversed();
        int labelled = 0;
        long rest = 0;
        for (Map.Entry<T, Long> size : sizes.entrySet().stream().sorted(largestFirst).toList()) {
            Labels own = labelled++ < LABELLED_MAX ? labels.apply(size.getKey()) : other;
            if (own.equals(other)) rest += size.getValue();
            else out.dataPoint(point(own, (double) size.getValue()));
        }
        return out.dataPoint(point(other, isComplete ? (double) rest : Double.NaN)).build();
    }

    private static GaugeDataPointSnapshot point(Labels labels, double value) {
        return GaugeDataPointSnapshot.builder().labels(labels).value(value).build();
    }
}
