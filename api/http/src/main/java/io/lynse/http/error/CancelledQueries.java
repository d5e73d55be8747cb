package io.lynse.http.error;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.request.QueryControl;
import io.lynse.query.api.QueryException;

import jakarta.servlet.ServletRequest;

/**
 * Gives a cancelled query its own error. Cancellation expires the deadline, so the code below the
 * routes reports a timeout or an unavailable shard, and a client would retry those.
 */
public final class CancelledQueries {

    /** The status of a cancelled query, as in nginx, Loki and gRPC gateways. */
    public static final int STATUS = 499;

    private static final String ATTRIBUTE = QueryControl.class.getName();

    private CancelledQueries() {}

    /** Records the control of the request's query. */
    public static void attach(ServletRequest request, QueryControl control) {
        request.setAttribute(ATTRIBUTE, control);
    }

    /** Returns the error of a query that was cancelled for this reason. */
    public static HttpRejection errorFor(LynseError reason) {
        return reason instanceof LynseError.Overloaded
                ? new HttpRejection(429, ErrorCodes.OVERLOADED, reason.message())
                : new HttpRejection(STATUS, ErrorCodes.QUERY_CANCELLED, reason.message());
    }

    /** Returns the error of the cancellation if that caused the failure, and else the failure. */
    static Throwable explain(ServletRequest request, Throwable failure) {
        if (!(request.getAttribute(ATTRIBUTE) instanceof QueryControl control)) return failure;
        LynseError reason = control.reason();
        boolean reportedBelow =
                failure instanceof QueryException || failure instanceof LynseException;
        return reason != null && reportedBelow ? errorFor(reason) : failure;
    }
}
