package io.lynse.backend.status;

import io.lynse.error.LynseException;
import io.lynse.model.request.Deadline;
import io.lynse.query.api.QueryException;
import io.lynse.query.api.QueryShard;
import io.lynse.query.source.StreamSummary;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Counts the streams, segments and events of all shard groups for the cluster status. The status
 * must stay fast during an outage, so a group that does not respond promptly keeps its last known
 * counts. Thread-safe.
 */
public final class StreamCensus {
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    /** The FNV-1a hash of the empty string. */
    private static final long HASH_WITHOUT_HOST = 2166136261L;

    private final Supplier<List<QueryShard>> shards;
    private final Predicate<QueryShard> isAvailable;
    private final StreamSizes sizes;
    private final IntSupplier partitionCount;
    private final Map<String, List<StreamSummary>> lastKnown = new ConcurrentHashMap<>();

    /**
     * Creates the census.
     *
     * @param isAvailable returns false for a group that is known to be down, which is then not
     *     called
     */
    public StreamCensus(
            Supplier<List<QueryShard>> shards,
            Predicate<QueryShard> isAvailable,
            StreamSizes sizes,
            IntSupplier partitionCount) {
        this.shards = shards;
        this.isAvailable = isAvailable;
        this.sizes = sizes;
        this.partitionCount = partitionCount;
    }

    /** Reads all groups in parallel. Blocks for about a second at most. */
    public StreamDistribution take() {
        Deadline deadline = Deadline.after(TIMEOUT);
        var reads = new ArrayList<Future<StreamDistribution.GroupStreams>>();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (QueryShard shard : shards.get())
                reads.add(threads.submit(() -> read(shard, deadline)));
        }
        return new StreamDistribution(
                reads.stream().map(Future::resultNow).toList(),
                (int) (HASH_WITHOUT_HOST % partitionCount.getAsInt()) % reads.size());
    }

    private StreamDistribution.GroupStreams read(QueryShard shard, Deadline deadline) {
        boolean current = isAvailable.test(shard) && refresh(shard, deadline);
        return new StreamDistribution.GroupStreams(
                shard.name(), lastKnown.getOrDefault(shard.name(), List.of()), current);
    }

    private boolean refresh(QueryShard shard, Deadline deadline) {
        try {
            lastKnown.put(shard.name(), sizes.read(shard, deadline));
            return true;
        } catch (LynseException | QueryException unavailable) {
            return false;
        }
    }
}
