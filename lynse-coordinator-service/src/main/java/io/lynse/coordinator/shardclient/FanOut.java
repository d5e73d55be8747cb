package io.lynse.coordinator.shardclient;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Function;

/** Calls many nodes in parallel, so that a hung node does not delay the other calls. */
public final class FanOut {

    private FanOut() {}

    /**
     * Runs a call for each target and waits for all of them.
     *
     * @param call must enforce its own timeout and must not throw
     * @return the results in the order of the targets
     */
    public static <K, V extends @Nullable Object> Map<K, V> callAll(
            Collection<K> targets, Function<K, V> call) {
        var futures = new LinkedHashMap<K, Future<V>>();
        try (var callers = Executors.newVirtualThreadPerTaskExecutor()) {
            for (K each : targets) futures.put(each, callers.submit(() -> call.apply(each)));
        }
        var results = new LinkedHashMap<K, V>();
        futures.forEach((each, future) -> results.put(each, future.resultNow()));
        return results;
    }
}
