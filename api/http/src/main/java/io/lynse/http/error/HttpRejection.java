package io.lynse.http.error;

import org.jspecify.annotations.Nullable;

import java.time.Duration;

/**
 * A client error that exists only in HTTP and therefore has no {@link io.lynse.error.LynseError}.
 */
public final class HttpRejection extends RuntimeException {

    private static final long serialVersionUID = 1;

    private final int status;
    private final String code;
    private final String reason;
    private final @Nullable Duration retryAfter;

    /**
     * Creates a rejection whose error body has the given {@code code}, and {@code reason} as its
     * message.
     */
    public HttpRejection(int status, String code, String reason) {
        this(status, code, reason, Duration.ofSeconds(1));
    }

    /**
     * Creates a rejection with status 429 or 503.
     *
     * @param retryAfter the time after which a retry can succeed, or null if it never can
     */
    public HttpRejection(int status, String code, String reason, @Nullable Duration retryAfter) {
        super(reason, null, false, false);
        this.status = status;
        this.code = code;
        this.reason = reason;
        this.retryAfter = retryAfter;
    }

    public int status() {
        return status;
    }

    public String code() {
        return code;
    }

    public String reason() {
        return reason;
    }

    /** Returns the value of {@code Retry-After}, rounded up to whole seconds. */
    @Nullable Duration retryAfter() {
        if (retryAfter == null) return null;
        return Duration.ofSeconds(Math.max(1, retryAfter.plusNanos(999_999_999).toSeconds()));
    }
}
