package io.lynse.coordinator.shardclient;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Calls many nodes in parallel, so that a hung node does not delay the other calls. */
public final class AllAtOnce {

    private AllAtOnce() {}

    /**
     * Runs a call for each target and waits for all of them.
     *
     * @param question must enforce its own timeout and must not throw
     * @return the results in the order of the targets
     */
    public static <K, V extends @Nullable Object> Map<K, V> ask(Collection<K> whom, Function<K, V> question) {
        var answers = new LinkedHashMap<K, Future<V>>();
        try (var callers = Executors.newVirtualThreadPerTaskExecutor()) {
            for (K each : whom) answers.put(each, callers.submit(() -> question.apply(each)));
        }
        var said = new LinkedHashMap<K, V>();
        answers.forEach((each, answer) -> said.put(each, answer.resultNow()));
        return said;
    }
}
