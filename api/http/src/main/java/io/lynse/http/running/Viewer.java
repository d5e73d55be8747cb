package io.lynse.http.running;

import io.lynse.http.auth.Allowance;
import io.lynse.http.auth.Caller;

import jakarta.servlet.http.HttpServletRequest;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Objects;

/**
 * The client that lists or cancels queries, or reads usage.
 *
 * @param keys the name of the client's key, or those of its token's groups
 * @param subject the user of a token or the tenant of a gateway, who shares the keys with others
 * @param isOperator whether the client sees all keys, and not only its own
 * @param delegation the value of {@link #HEADER} in a call to another process
 */
public record Viewer(
        List<String> keys, @Nullable String subject, boolean isOperator, String delegation) {

    /** Only a process key may send this header. Release 0.4.0 ignores it. */
    public static final String HEADER = "X-Lynse-Caller";

    /** Returns the caller, or the client for which another process sent the request. */
    static Viewer resolve(HttpServletRequest request) {
        String delegation = request.getHeader(HEADER);
        if (delegation != null) Caller.actFor(delegation);
        return new Viewer(
                Caller.allowances().stream().map(Allowance::name).toList(),
                Caller.subject(),
                Caller.isOperator(),
                Caller.identityDelegation());
    }

    /** Returns whether the client sees the usage of a key. */
    public boolean sees(@Nullable Object keyName) {
        return isOperator || (keyName != null && keys.contains(keyName));
    }

    /** Returns whether the client sees the queries that a subject runs with a key. */
    public boolean sees(@Nullable Object keyName, @Nullable Object querySubject) {
        return isOperator || (sees(keyName) && Objects.equals(subject, querySubject));
    }
}
