package io.lynse.tests.simulation.reshard;

import io.lynse.metadata.CollectionImage;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.collection.CollectionId;
import io.lynse.tests.oracle.CollectionHistory;
import io.lynse.tests.oracle.CollectionHistory.State;
import io.lynse.tests.oracle.Violation;
import io.lynse.tests.simulation.World;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Keeps the history of each key, whichever generation applied the writes, and checks against it.
 */
final class ReshardOracle {

    private record WrittenKey(long write, Key key) {}

    private final World world;
    private final ModelMetadata metadata;
    private final Map<CollectionId, CollectionHistory<Key, Value>> histories = new HashMap<>();
    private final Map<WrittenKey, State<Value>> applied = new HashMap<>();
    private final Set<WrittenKey> refused = new HashSet<>();
    private final Map<Long, CollectionId> firstGenerations = new HashMap<>();
    private final Map<CollectionId, Map<Key, Value>> snapshotsByLoad = new HashMap<>();
    private final Set<Long> retried = new HashSet<>();

    ReshardOracle(World world, ModelMetadata metadata) {
        this.world = world;
        this.metadata = metadata;
    }

    void onStarted(Write write, CollectionImage collection) {
        firstGenerations.put(write.number(), collection.id());
    }

    void onLoadStarted(CollectionId hidden, Map<Key, Value> snapshot) {
        snapshotsByLoad.put(hidden, snapshot);
    }

    void onLoadSwitched(CollectionId replacedOrigin, CollectionImage loaded) {
        histories.put(
                loaded.origin(),
                history(replacedOrigin)
                        .load(
                                Objects.requireNonNull(snapshotsByLoad.get(loaded.id())),
                                key -> Key.partition(loaded, List.of(key)).keySet()));
    }

    void onLoadAcknowledged(CollectionImage loaded) {
        history(loaded.origin()).loadedStates().forEach(state -> state.acknowledge(world.now()));
    }

    void onRetried(Write write) {
        retried.add(write.number());
    }

    void onKeyRejected(Write write) {
        if (!isRetriedAfterGracePeriod(write))
            throw new Violation("a retry can reuse its key", write.toString());
    }

    /** A key protects a client's retry only until the first generation that it met is dropped. */
    private boolean isRetriedAfterGracePeriod(Write write) {
        CollectionId first = firstGenerations.get(write.number());
        return retried.contains(write.number())
                && metadata.image().collectionByOrigin(write.origin()).stream()
                        .flatMap(collection -> collection.generations().stream())
                        .noneMatch(generation -> generation.id().equals(first));
    }

    void onApplied(
            ShardGroupId group, Write write, Key key, @Nullable Value old, @Nullable Value next) {
        var written = new WrittenKey(write.number(), key);
        if (applied.containsKey(written) && !isRetriedAfterGracePeriod(write))
            throw new Violation("a write is applied at most once", write + " to " + key);
        if (refused.contains(written))
            throw new Violation("a refused write is never applied", write + " to " + key);
        requireLatest(write.origin(), key, old);
        applied.putIfAbsent(written, history(write.origin()).write(key, next, Set.of(group)));
    }

    void onAcknowledged(Write write, List<Key> keys) {
        for (Key key : keys) {
            State<Value> state = applied.get(new WrittenKey(write.number(), key));
            if (state == null)
                throw new Violation("an acknowledged write was applied", write + " to " + key);
            state.acknowledge(world.now());
        }
    }

    void onRefused(Write write, List<Key> keys) {
        for (Key key : keys) {
            var written = new WrittenKey(write.number(), key);
            if (applied.containsKey(written))
                throw new Violation("a refused write is never applied", write + " to " + key);
            refused.add(written);
        }
    }

    /** Checks that the contents of a generation reflect every applied write. */
    void requireLatest(CollectionId origin, Map<Key, Value> contents) {
        for (Key key : ModelClients.KEYS) requireLatest(origin, key, contents.get(key));
    }

    private void requireLatest(CollectionId origin, Key key, @Nullable Value actual) {
        Value expected = history(origin).latest(key);
        if (Objects.equals(actual, expected)) return;
        throw new Violation(
                isVisible(actual) && !isVisible(expected)
                        ? "no deleted row returns"
                        : "no write is lost",
                key + " is " + actual + " instead of " + expected);
    }

    /** Checks that each key reflects at least the writes that were acknowledged before a time. */
    void requireAsOf(
            String invariant,
            CollectionId origin,
            List<Key> keys,
            Map<Key, Value> contents,
            long time) {
        history(origin).require(invariant, keys, contents, _ -> time);
    }

    CollectionHistory<Key, Value> history(CollectionId origin) {
        return histories.computeIfAbsent(origin, _ -> new CollectionHistory<>(ModelClients.KEYS));
    }

    private static boolean isVisible(@Nullable Value value) {
        return value != null && !value.deleted();
    }
}
