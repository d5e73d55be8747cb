package io.lynse.http.quota;

import io.lynse.backend.status.StreamSizes;
import io.lynse.model.request.Deadline;
import io.lynse.query.api.QueryShard;
import io.lynse.query.source.StreamSummary;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Measures the streams of each shard group separately. A group that does not respond keeps its last
 * known sizes, so the deletions and the compression in the other groups still count. Thread-safe.
 */
final class StreamMeter {
    private final StreamSizes sizes;
    private final Map<String, Map<String, Long>> bytesByGroup = new ConcurrentHashMap<>();

    StreamMeter(StreamSizes sizes) {
        this.sizes = sizes;
    }

    Measurement measure(List<QueryShard> groups, Deadline deadline) {
        var anyResponded = new AtomicBoolean(groups.isEmpty());
        var isComplete = new AtomicBoolean(true);
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (QueryShard group : groups) {
                threads.execute(() -> {
                    List<StreamSummary> streams = update(group, deadline);
                    if (streams != null) anyResponded.set(true);
                    if (streams == null
                            || streams.stream().anyMatch(StreamMeter::lacksBufferedBytes))
                        isComplete.set(false);
                });
            }
        }
        // The ledger then keeps counting the admitted writes.
        if (!anyResponded.get()) return Measurement.failed(StoredItem.Events.class::isInstance);
        var bytes = new HashMap<StoredItem, Long>();
        for (QueryShard group : groups) {
            bytesByGroup
                    .getOrDefault(group.name(), Map.of())
                    .forEach((stream, size) ->
                            bytes.merge(new StoredItem.Events(stream), size, Long::sum));
        }
        return new Measurement(bytes, _ -> false, isComplete.get());
    }

    /** Returns the streams of a group, or null if it is unavailable. */
    private @Nullable List<StreamSummary> update(QueryShard group, Deadline deadline) {
        List<StreamSummary> streams;
        try {
            streams = sizes.read(group, deadline);
        } catch (RuntimeException unavailable) {
            return null;
        }
        var bytes = new HashMap<String, Long>();
        for (StreamSummary stream : streams)
            bytes.put(stream.name(), stream.storedBytes() + Math.max(0, stream.bufferedBytes()));
        bytesByGroup.put(group.name(), bytes);
        return streams;
    }

    private static boolean lacksBufferedBytes(StreamSummary stream) {
        return stream.bufferedBytes() == StreamSummary.UNKNOWN_BYTES;
    }
}
