package io.lynse.http.error;

/**
 * A client error that exists only in HTTP and therefore has no {@link io.lynse.error.LynseError}.
 */
public final class HttpRejection extends RuntimeException {

    private static final long serialVersionUID = 1;

    private final int status;
    private final String code;
    private final String reason;

    /**
     * Creates a rejection whose error body has the given {@code code}, and {@code reason} as its
     * message.
     */
    public HttpRejection(int status, String code, String reason) {
        super(reason, null, false, false);
        this.status = status;
        this.code = code;
        this.reason = reason;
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
}
