package io.lynse.model;

import org.jspecify.annotations.Nullable;

import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;

/**
 * The read options of one request, and whether its response must be marked as unconfirmed. A
 * standalone node can ignore them, because its reads need no confirmation.
 *
 * <p>This class is thread-safe.
 */
public final class ReadContext {

    public enum Consistency {
        /**
         * The read sees every acknowledged write, unless the primary was replaced without knowing
         * it, or the response is marked as unconfirmed.
         */
        DEFAULT,
        /** The read sees every acknowledged write, or fails. */
        STRONG
    }

    /** Which members may serve the read. Strong reads always go to the primary. */
    public enum From {
        /** The primary, or another in-sync member if the primary is unresponsive. */
        PRIMARY,
        /**
         * Any in-sync member, which spreads the load. A replica confirms the read with the primary.
         */
        ANY
    }

    private final Consistency consistency;
    private final From from;
    private final AtomicReference<@Nullable String> unconfirmed = new AtomicReference<>();

    public ReadContext(Consistency consistency, From from) {
        this.consistency = consistency;
        this.from = from;
    }

    /** Returns the context of a request without read options. */
    public static ReadContext defaults() {
        return new ReadContext(Consistency.DEFAULT, From.PRIMARY);
    }

    public Consistency consistency() {
        return consistency;
    }

    public From from() {
        return from;
    }

    /**
     * Records that part of the response may lack acknowledged writes.
     *
     * @param reason a human-readable reason; only the first one is kept
     */
    public void unconfirmed(String reason) {
        unconfirmed.compareAndSet(null, reason);
    }

    /** Returns why the response may lack acknowledged writes, or empty if it is confirmed. */
    public Optional<String> unconfirmed() {
        return Optional.ofNullable(unconfirmed.get());
    }
}
