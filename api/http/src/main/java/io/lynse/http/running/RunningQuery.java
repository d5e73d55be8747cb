package io.lynse.http.running;

import io.lynse.error.LynseError;
import io.lynse.http.auth.Revocation;
import io.lynse.http.error.CancelledQueries;
import io.lynse.model.request.QueryControl;
import io.lynse.model.request.ReadContext.From;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.HexFormat;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** One request that reads data, while it is in the {@link QueryRegistry}. Thread-safe. */
public final class RunningQuery {

    static final ScopedValue<RunningQuery> CURRENT = ScopedValue.newInstance();

    private static final LynseError DISCONNECTED =
            new LynseError.DeadlineExceeded(
                    "The query was cancelled because its client closed the connection.");
    private static final LynseError REVOKED = new LynseError.DeadlineExceeded(Revocation.MESSAGE);

    private final long number = ThreadLocalRandom.current().nextLong();
    private final long startNanos = System.nanoTime();
    private final QueryControl control;
    private final @Nullable String subject;
    private final Revocation revocation;
    private final String address;
    private final String route;
    private final Consumer<RunningQuery> onEnd;
    private final AtomicInteger references = new AtomicInteger(1);
    private volatile QueryDetails details = QueryDetails.NONE;
    private volatile From readFrom = From.UNSPECIFIED;
    private volatile boolean waiting;
    private volatile boolean failed;
    private @Nullable BooleanSupplier clientLeft;

    /**
     * @param key the name of the caller's API key
     * @param clientLeft returns, without blocking, whether the client has disconnected
     */
    RunningQuery(
            String key,
            @Nullable String subject,
            Revocation revocation,
            String address,
            String route,
            BooleanSupplier clientLeft,
            Consumer<RunningQuery> onEnd) {
        this.control = new QueryControl(key);
        this.subject = subject;
        this.revocation = revocation;
        this.address = address;
        this.route = route;
        this.clientLeft = clientLeft;
        this.onEnd = onEnd;
    }

    /**
     * Returns the query that this thread serves.
     *
     * @throws java.util.NoSuchElementException if the request's route is not a query
     */
    public static RunningQuery current() {
        return CURRENT.get();
    }

    /** Returns the control of the query that this thread serves. Other requests have none. */
    public static QueryControl currentControl() {
        return CURRENT.isBound() ? CURRENT.get().control : QueryControl.NONE;
    }

    /** Describes the query that this thread serves. Has no effect on other requests. */
    public static void describe(QueryDetails details) {
        if (CURRENT.isBound()) CURRENT.get().details = details;
    }

    /** Sets the members that may serve the log query of this thread. */
    public static void readFrom(From from) {
        if (CURRENT.isBound()) CURRENT.get().readFrom = from;
    }

    /** Returns the members that may serve the log query of this thread. */
    public static From currentReadFrom() {
        return CURRENT.isBound() ? CURRENT.get().readFrom : From.PRIMARY;
    }

    public String id() {
        return "qry_" + HexFormat.of().toHexDigits(number);
    }

    public QueryControl control() {
        return control;
    }

    /** Returns the name of the caller's API key. */
    public String key() {
        return control.owner();
    }

    /** Returns the user of the caller's token or the tenant of a gateway, or null. */
    @Nullable String subject() {
        return subject;
    }

    /** Marks the time in which the query waits for a slot. */
    public void setWaiting(boolean waiting) {
        this.waiting = waiting;
    }

    /** Records a failure, which the status does not show if the response has already started. */
    public void markFailed() {
        failed = true;
    }

    boolean hasFailed() {
        return failed;
    }

    /**
     * Stops watching the connection. A query that writes calls this so that it completes. A live
     * tail calls it before it reads from the connection itself.
     */
    public synchronized void ignoreDisconnect() {
        clientLeft = null;
    }

    /** The lock keeps the check away from a connection that already serves its next request. */
    void cancelIfClientLeft() {
        synchronized (this) {
            if (clientLeft == null || !clientLeft.getAsBoolean()) return;
            clientLeft = null;
        }
        control.cancel(DISCONNECTED);
    }

    void cancelIfRevoked() {
        if (revocation.hasOccurred()) control.cancel(REVOKED);
    }

    /**
     * Throws if the query is cancelled. A route that streams calls this before each row, so that a
     * revoked key gets no row before the registry's next check.
     */
    public void requireNotCancelled() {
        cancelIfRevoked();
        LynseError reason = control.reason();
        if (reason != null) throw CancelledQueries.errorFor(reason);
    }

    /** Returns whether the query was cancelled because its client left. */
    public boolean wasAbandoned() {
        return DISCONNECTED.equals(control.reason());
    }

    /** Keeps the query registered after its request has ended, until {@link #release}. */
    public void retain() {
        references.incrementAndGet();
    }

    public void release() {
        if (references.decrementAndGet() == 0) onEnd.accept(this);
    }

    String address() {
        return address;
    }

    String route() {
        return route;
    }

    QueryDetails details() {
        return details;
    }

    long startNanos() {
        return startNanos;
    }

    Duration age() {
        return Duration.ofNanos(System.nanoTime() - startNanos);
    }

    String state() {
        if (control.isCancelled()) return "cancelled";
        return waiting ? "waiting" : "running";
    }
}
