package io.lynse.shard.metrics;

import io.lynse.query.source.StreamSummary;
import io.lynse.shard.stream.ReplicaStreams;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;

import java.util.function.ToLongFunction;

/**
 * Exports the sizes of one replica's log streams. A value is NaN while the replica cannot read
 * them.
 */
final class StreamMetrics implements MeterBinder {
    private final ReplicaStreams streams;
    private final Tags tags;

    StreamMetrics(ReplicaStreams streams, Tags tags) {
        this.streams = streams;
        this.tags = tags;
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        bindSum(registry, "lynse.streams", _ -> 1, "log streams");
        bindSum(
                registry,
                "lynse.stream.events",
                StreamSummary::events,
                "stored log events, including buffered ones");
        bindSum(
                registry,
                "lynse.stream.buffered.events",
                StreamSummary::bufferedEvents,
                "log events that are not in a segment yet");
        bindSum(
                registry,
                "lynse.stream.raw.bytes",
                StreamSummary::rawBytes,
                "size of the raw lines of the stored events");
        bindSum(
                registry,
                "lynse.stream.stored.bytes",
                StreamSummary::storedBytes,
                "size of the segment files of log streams");
        bindSum(registry, "lynse.stream.blocks", StreamSummary::blocks, "blocks of log streams");
        bindSum(
                registry,
                "lynse.stream.segments",
                StreamSummary::segments,
                "segment files of log streams");
    }

    private void bindSum(
            MeterRegistry registry,
            String name,
            ToLongFunction<StreamSummary> value,
            String description) {
        Gauge.builder(
                        name,
                        () ->
                                streams.summaries()
                                        .map(all -> (double) all.stream().mapToLong(value).sum())
                                        .orElse(Double.NaN))
                .description(description)
                .tags(tags)
                .register(registry);
    }
}
