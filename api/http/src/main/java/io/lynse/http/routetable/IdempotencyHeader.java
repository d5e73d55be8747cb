package io.lynse.http.routetable;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.request.IdempotencyKey;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;

import org.jspecify.annotations.Nullable;

import java.util.Enumeration;

/**
 * Reads the {@code Idempotency-Key} header of a write. The response states whether the route uses
 * the key. A key counts as ignored until a route reads it, so a new route needs no code for that.
 */
public final class IdempotencyHeader {

    private static final String STATUS = "X-Lynse-Idempotency";

    private IdempotencyHeader() {}

    /** States in the response that the request's key has no effect, if the request has one. */
    public static void markIgnored(HttpServletRequest request, HttpServletResponse response) {
        if (request.getHeader(IdempotencyKey.HEADER) != null) response.setHeader(STATUS, "ignored");
    }

    /**
     * Returns the request's key, or null if it has none. The caller must use the key, or call
     * {@link #markIgnored}.
     *
     * @throws LynseException InvalidArgument if the header is invalid or repeated
     */
    public static @Nullable IdempotencyKey key(
            HttpServletRequest request, HttpServletResponse response) {
        Enumeration<String> values = request.getHeaders(IdempotencyKey.HEADER);
        if (!values.hasMoreElements()) return null;
        var key = new IdempotencyKey(values.nextElement().strip());
        if (values.hasMoreElements()) {
            throw new LynseException(
                    LynseError.invalid(
                            IdempotencyKey.HEADER,
                            "Idempotency-Key: the header appears more than once"));
        }
        response.setHeader(STATUS, "accepted");
        return key;
    }
}
