package io.lynse.http.auth;

import io.lynse.http.error.HttpRejection;

import java.time.Instant;
import java.time.InstantSource;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Detects that a running request's key or token has expired, has been removed, or has lost a role
 * or some data. A check costs a few volatile reads, unless the keys file was reloaded or the expiry
 * has passed. Thread-safe.
 */
public final class Revocation {
    /** For work whose key is not in the keys file. */
    public static final Revocation NEVER =
            new Revocation(
                    KeyGrant.PROCESS_KEY,
                    () -> 0,
                    InstantSource.system(),
                    () -> KeyGrant.PROCESS_KEY);

    /** Fits into the close message of a WebSocket. */
    public static final String MESSAGE =
            "The request was stopped because its API key was removed or narrowed, or its key or"
                    + " token expired.";

    private final KeyGrant original;
    private final LongSupplier reloads;
    private final InstantSource clock;
    private final Supplier<KeyGrant> current;
    private volatile long checkedReloads = -1;
    private volatile Instant expiry;
    private volatile boolean revoked;

    /**
     * @param reloads returns how often the keys have been replaced
     * @param current derives the grant again, or throws {@link HttpRejection}; never blocks
     */
    Revocation(
            KeyGrant original,
            LongSupplier reloads,
            InstantSource clock,
            Supplier<KeyGrant> current) {
        this.original = original;
        this.reloads = reloads;
        this.clock = clock;
        this.current = current;
        this.expiry = original.expiry();
    }

    public boolean hasOccurred() {
        if (!revoked && (reloads.getAsLong() != checkedReloads || hasExpired())) check();
        return revoked;
    }

    private boolean hasExpired() {
        Instant end = expiry;
        return !end.equals(KeyGrant.NO_EXPIRY) && !clock.instant().isBefore(end);
    }

    private synchronized void check() {
        long latest = reloads.getAsLong();
        try {
            KeyGrant grant = current.get();
            if (!grant.covers(original)) revoked = true;
            expiry = grant.expiry();
        } catch (HttpRejection unusable) {
            revoked = true;
        }
        checkedReloads = latest;
    }
}
