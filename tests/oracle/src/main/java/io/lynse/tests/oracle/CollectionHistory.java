package io.lynse.tests.oracle;

import io.lynse.model.cluster.ShardGroupId;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/**
 * Records every state that each key of one collection has had, or may have had. A null value stands
 * for an absent key. Times have any one unit. Not thread-safe.
 */
public final class CollectionHistory<K, V> {

    /** The state of a key after one write. */
    public static final class State<V> {
        private final @Nullable V value;
        private final Set<ShardGroupId> groups;
        private long acknowledgedAt = Long.MAX_VALUE;

        private State(@Nullable V value, Set<ShardGroupId> groups) {
            this.value = value;
            this.groups = Set.copyOf(groups);
        }

        public void acknowledge(long time) {
            acknowledgedAt = Math.min(acknowledgedAt, time);
        }

        private boolean isPromised(ToLongFunction<ShardGroupId> completeUntil) {
            return groups.stream()
                    .allMatch(group -> acknowledgedAt < completeUntil.applyAsLong(group));
        }
    }

    private final Map<K, List<State<V>>> states = new LinkedHashMap<>();
    private final @Nullable CollectionHistory<K, V> replaced;

    /** Creates the history of an empty collection, whose writes use only these keys. */
    public CollectionHistory(List<K> keys) {
        this(keys, Map.of(), _ -> Set.of(), null);
    }

    private CollectionHistory(
            List<K> keys,
            Map<K, V> contents,
            Function<K, Set<ShardGroupId>> groups,
            @Nullable CollectionHistory<K, V> replaced) {
        this.replaced = replaced;
        for (K key : keys)
            states.put(
                    key,
                    new ArrayList<>(List.of(new State<V>(contents.get(key), groups.apply(key)))));
    }

    /**
     * Records a write. Until it is acknowledged, a reader may also see the previous state.
     *
     * @param groups the shard group that applied the write, or all candidates if that is unknown
     */
    public State<V> write(K key, @Nullable V value, Set<ShardGroupId> groups) {
        var state = new State<V>(value, groups);
        statesOf(key).add(state);
        return state;
    }

    /** Returns the history that continues this one with the atomic load of a snapshot. */
    public CollectionHistory<K, V> load(Map<K, V> contents, Function<K, Set<ShardGroupId>> groups) {
        return new CollectionHistory<>(keys(), contents, groups, this);
    }

    /** Returns the states that the load has written. */
    public List<State<V>> loadedStates() {
        return states.values().stream().map(List::getFirst).toList();
    }

    /** Returns whether this history is the other one, or follows it after some loads. */
    public boolean continues(CollectionHistory<K, V> other) {
        return this == other || (replaced != null && replaced.continues(other));
    }

    public List<K> keys() {
        return List.copyOf(states.keySet());
    }

    public @Nullable V latest(K key) {
        return statesOf(key).getLast().value;
    }

    /** Returns the keys that exist after all recorded writes. */
    public Map<K, V> latest() {
        var contents = new HashMap<K, V>();
        for (K key : states.keySet()) {
            V value = latest(key);
            if (value != null) contents.put(key, value);
        }
        return contents;
    }

    /**
     * Checks that each key reflects every write that a group acknowledged before its time, and that
     * the contents do not mix states from before and after a load.
     *
     * @throws Violation of the named invariant otherwise
     */
    public void require(
            String invariant,
            List<K> keys,
            Map<K, V> contents,
            ToLongFunction<ShardGroupId> completeUntil) {
        if (!states.keySet().containsAll(contents.keySet()))
            throw new Violation(invariant, "some keys were never written: " + contents.keySet());
        Optional<String> mismatch =
                keys.stream()
                        .flatMap(key -> mismatch(key, contents.get(key), completeUntil).stream())
                        .findFirst();
        if (mismatch.isEmpty()) return;
        // If no state since the last load is promised, the whole load may be missing.
        if (replaced == null
                || keys.stream()
                        .flatMap(key -> statesOf(key).stream())
                        .anyMatch(state -> state.isPromised(completeUntil)))
            throw new Violation(invariant, mismatch.get());
        replaced.require(invariant, keys, contents, completeUntil);
    }

    private Optional<String> mismatch(
            K key, @Nullable V actual, ToLongFunction<ShardGroupId> completeUntil) {
        for (State<V> state : statesOf(key).reversed()) {
            if (Objects.equals(state.value, actual)) return Optional.empty();
            if (state.isPromised(completeUntil))
                return Optional.of(
                        "%s is %s, but %s acknowledged %s at %d"
                                .formatted(
                                        key,
                                        actual,
                                        state.groups,
                                        state.value,
                                        state.acknowledgedAt));
        }
        return Optional.of(key + " is " + actual + ", which it never was since the load");
    }

    private List<State<V>> statesOf(K key) {
        return Objects.requireNonNull(states.get(key));
    }
}
