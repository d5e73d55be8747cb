package io.lynse.metadata;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/**
 * Whether a replica is in sync. Only an active replica can be promoted automatically or serve
 * reads.
 */
public enum ReplicaState {
    /** In sync: the replica has every acknowledged write. */
    ACTIVE,
    /** Out of sync: the replica may lack acknowledged writes. */
    STALE,
    /** Catching up. */
    SYNCING;

    /** Returns the name used in JSON documents and messages. */
    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }

    public static Optional<ReplicaState> named(String text) {
        return Arrays.stream(values()).filter(state -> state.text().equals(text)).findFirst();
    }
}
