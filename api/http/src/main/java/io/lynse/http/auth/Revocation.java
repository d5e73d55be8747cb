package io.lynse.http.auth;

import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Detects that a running request's key has been removed, or has lost a role or some data. A check
 * costs two volatile reads unless the keys file was reloaded. Thread-safe.
 */
public final class Revocation {
    /** For work whose key is not in the keys file. */
    public static final Revocation NEVER =
            new Revocation(KeyGrant.PROCESS_KEY, () -> 0, () -> KeyGrant.PROCESS_KEY);

    /** Fits into the close message of a WebSocket. */
    public static final String MESSAGE =
            "The request was stopped because its API key was removed or narrowed.";

    private final KeyGrant original;
    private final LongSupplier reloads;
    private final Supplier<KeyGrant> current;
    private volatile long checkedReloads = -1;
    private volatile boolean revoked;

    /**
     * @param reloads returns how often the keys have been replaced
     * @param current authenticates the request again
     */
    Revocation(KeyGrant original, LongSupplier reloads, Supplier<KeyGrant> current) {
        this.original = original;
        this.reloads = reloads;
        this.current = current;
    }

    public boolean hasOccurred() {
        long latest = reloads.getAsLong();
        if (latest != checkedReloads) {
            if (!current.get().covers(original)) revoked = true;
            checkedReloads = latest;
        }
        return revoked;
    }
}
