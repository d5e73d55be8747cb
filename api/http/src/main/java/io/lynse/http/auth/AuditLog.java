package io.lynse.http.auth;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Logs admin requests and denied requests as {@code audit} events. Denials are limited per minute,
 * because a caller needs no key to cause them. The statuses 401 and 403 have separate limits, so
 * that callers without a key cannot hide the denials of a valid key.
 */
public final class AuditLog {

    static final int DENIALS_PER_MINUTE_MAX = 60;

    private static final Logger log = LoggerFactory.getLogger(AuditLog.class);

    private final boolean enabled;
    private final LongSupplier nanoClock;
    private final DenialLimit unauthenticated = new DenialLimit();
    private final DenialLimit forbidden = new DenialLimit();

    public AuditLog(boolean enabled, LongSupplier nanoClock) {
        this.enabled = enabled;
        this.nanoClock = nanoClock;
    }

    void completed(Caller caller, String action, int status) {
        if (enabled) event(caller, action, status < 400 ? "done" : "failed", status).log("audit");
    }

    void denied(Caller caller, String action, int status) {
        if (!enabled) return;
        DenialLimit limit = status == 401 ? unauthenticated : forbidden;
        long suppressed = limit.admit(nanoClock.getAsLong());
        if (suppressed < 0) return;
        LoggingEventBuilder event = event(caller, action, "denied", status);
        if (suppressed > 0) event = event.addKeyValue("suppressed", suppressed);
        event.log("audit");
    }

    private static LoggingEventBuilder event(
            Caller caller, String action, String outcome, int status) {
        return caller.describe(log.atInfo().addKeyValue("action", action))
                .addKeyValue("outcome", outcome)
                .addKeyValue("status", status);
    }

    private static final class DenialLimit {
        private long windowStartNanos;
        private int logged;
        private long suppressed;

        /** Returns the denials suppressed since the last logged one, or -1 to suppress this one. */
        synchronized long admit(long nowNanos) {
            if (logged == 0 || nowNanos - windowStartNanos >= TimeUnit.MINUTES.toNanos(1)) {
                windowStartNanos = nowNanos;
                logged = 0;
            }
            if (logged == DENIALS_PER_MINUTE_MAX) {
                suppressed++;
                return -1;
            }
            logged++;
            long earlier = suppressed;
            suppressed = 0;
            return earlier;
        }
    }
}
