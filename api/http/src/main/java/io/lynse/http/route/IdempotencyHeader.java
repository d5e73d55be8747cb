package io.lynse.http.route;

import io.lynse.model.IdempotencyKey;

import jakarta.servlet.http.HttpServletRequest;

import org.jspecify.annotations.Nullable;

import java.util.Enumeration;

/**
 * Reads the {@code Idempotency-Key} header of a write. All other routes are idempotent and ignore
 * it.
 */
public final class IdempotencyHeader {

    private IdempotencyHeader() {}

    /**
     * Returns the request's key, or null if it has none.
     *
     * @throws io.lynse.error.LynseException InvalidArgument if the header is invalid or repeated
     */
    public static @Nullable IdempotencyKey key(HttpServletRequest request) {
        Enumeration<String> values = request.getHeaders(IdempotencyKey.HEADER);
        if (!values.hasMoreElements()) return null;
        var key = new IdempotencyKey(values.nextElement().strip());
        if (values.hasMoreElements()) {
            throw RouteContext.invalid(
                    IdempotencyKey.HEADER, "Idempotency-Key: the header appears more than once");
        }
        return key;
    }
}
