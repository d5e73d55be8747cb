package io.lynse.qdrant.strict;

import io.lynse.model.collection.CollectionId;
import io.qdrant.client.grpc.Collections.StrictModeConfig;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.concurrent.atomic.AtomicReference;

/** The rate limiters and size samples of the recently used collections. Thread-safe. */
final class CollectionStates {
    static final int COLLECTIONS_MAX = 10_000;

    /** The state of one collection in this process. A limiter is null if the rate is unlimited. */
    record State(
            StrictModeConfig limits,
            @Nullable RequestRateLimiter reads,
            @Nullable RequestRateLimiter writes,
            AtomicReference<SizeSample> sample) {}

    private final LinkedHashMap<CollectionId, State> states = new LinkedHashMap<>(16, 0.75f, true);

    /** Returns the state of a collection. A change of its limits resets the state, as in Qdrant. */
    synchronized State of(CollectionId id, StrictModeConfig allLimits) {
        // The limits of single vectors need no state, and their number is not bounded.
        StrictModeConfig limits =
                allLimits.toBuilder().clearSparseConfig().clearMultivectorConfig().build();
        State state = states.get(id);
        if (state != null && state.limits().equals(limits)) return state;
        state =
                new State(
                        limits,
                        limiter("Read", limits.getReadRateLimit()),
                        limiter("Write", limits.getWriteRateLimit()),
                        new AtomicReference<>(SizeSample.EMPTY));
        states.put(id, state);
        if (states.size() > COLLECTIONS_MAX) states.pollFirstEntry();
        return state;
    }

    private static @Nullable RequestRateLimiter limiter(String kind, int tokensPerMinute) {
        return tokensPerMinute == 0
                ? null
                : new RequestRateLimiter(
                        kind, Integer.toUnsignedLong(tokensPerMinute), System::nanoTime);
    }
}
