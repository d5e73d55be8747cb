package io.lynse.maintenance.retention;

import io.lynse.model.request.Deadline;
import io.lynse.query.api.QueryShard;
import io.lynse.query.execution.DistributedQueries;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/**
 * The responses of the shard groups to one request.
 *
 * @param byGroup the responses, by the group's name
 * @param failures the errors of the groups that failed or did not respond within a few seconds
 */
record GroupReads<T>(Map<String, T> byGroup, Map<String, Throwable> failures) {
    static final Duration GROUP_TIMEOUT = Duration.ofSeconds(5);
    private static final long MEMORY_BYTES_MAX = 16 << 20;

    /** Calls the groups in parallel. Blocks. */
    static <T> GroupReads<T> read(
            Supplier<List<QueryShard>> shards,
            BiFunction<DistributedQueries, Deadline, T> request,
            Deadline deadline) {
        var reads = new LinkedHashMap<String, Future<T>>();
        QueryShard.inRounds(
                shards,
                round -> {
                    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
                        for (QueryShard shard : round) {
                            var queries =
                                    new DistributedQueries(() -> List.of(shard), MEMORY_BYTES_MAX);
                            reads.put(
                                    shard.name(),
                                    threads.submit(() ->
                                            request.apply(
                                                    queries, deadline.atMost(GROUP_TIMEOUT))));
                        }
                    }
                });
        var byGroup = new LinkedHashMap<String, T>();
        var failures = new LinkedHashMap<String, Throwable>();
        reads.forEach((group, read) -> {
            if (read.state() == Future.State.SUCCESS) {
                byGroup.put(group, read.resultNow());
            } else {
                failures.put(group, read.exceptionNow());
            }
        });
        return new GroupReads<>(byGroup, failures);
    }

    List<String> unavailableGroups() {
        return List.copyOf(failures.keySet());
    }
}
