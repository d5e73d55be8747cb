package io.lynse.http.running;

import io.lynse.http.auth.Caller;

import jakarta.servlet.http.HttpServletRequest;

import org.jspecify.annotations.Nullable;

/**
 * The client that lists or cancels queries, or reads usage.
 *
 * @param isOperator whether the client sees all keys, and not only its own
 * @param delegation the value of {@link #HEADER} in a call to another process
 */
public record Viewer(String key, boolean isOperator, String delegation) {

    /** Only a process key may send this header. Release 0.4.0 ignores it. */
    public static final String HEADER = "X-Lynse-Caller";

    /** Returns the caller, or the client for which another process sent the request. */
    static Viewer resolve(HttpServletRequest request) {
        String delegation = request.getHeader(HEADER);
        if (delegation != null) Caller.actFor(delegation);
        return new Viewer(Caller.keyName(), Caller.isOperator(), Caller.identityDelegation());
    }

    public boolean sees(@Nullable Object keyName) {
        return isOperator || key.equals(keyName);
    }
}
