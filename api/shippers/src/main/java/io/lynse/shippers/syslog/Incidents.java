package io.lynse.shippers.syslog;

import io.lynse.model.request.Deadline;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

/**
 * Counts what a sender cannot be informed of, and logs each kind at most once per interval.
 * Thread-safe.
 */
final class Incidents {
    private static final Logger log = LoggerFactory.getLogger(Incidents.class);
    private static final Duration LOG_INTERVAL = Duration.ofSeconds(30);

    enum Kind {
        QUEUE_FULL(
                "dropped.messages",
                "syslog messages over UDP were dropped because the queue is full; use TCP or raise"
                        + " --syslog-max-memory"),
        REFUSED("dropped.messages", "syslog messages were dropped because they cannot be stored"),
        TRUNCATED(
                "truncated.messages",
                "syslog messages were incomplete or exceeded --syslog-max-message-size; their start"
                        + " is stored"),
        CONNECTION_LIMIT(
                "failed.connections",
                "syslog connections were reset; raise --syslog-max-connections"),
        TLS(
                "failed.connections",
                "TLS failed on a syslog connection; check the sender's port and CA certificate"),
        NETWORK("failed.connections", "reading from a syslog socket failed"),
        UNAVAILABLE("retries", "syslog messages cannot be stored at the moment; retrying");

        private final String metric;
        private final String message;

        Kind(String metric, String message) {
            this.metric = metric;
            this.message = message;
        }
    }

    private final Map<Kind, Counter> counters = new EnumMap<>(Kind.class);
    private final Map<Kind, Deadline> nextLogs = new EnumMap<>(Kind.class);

    Incidents(MeterRegistry registry) {
        for (Kind kind : Kind.values())
            counters.put(
                    kind,
                    registry.counter(
                            "lynse.syslog." + kind.metric,
                            "reason",
                            kind.name().toLowerCase(Locale.ROOT)));
    }

    /**
     * Records incidents of one kind.
     *
     * @param detail the sender's address or the cause, but never the text of a message
     */
    void record(Kind kind, int count, String detail) {
        Counter counter = Objects.requireNonNull(counters.get(kind));
        counter.increment(count);
        if (mayLog(kind))
            log.atWarn()
                    .addKeyValue("total", (long) counter.count())
                    .addKeyValue("detail", detail)
                    .log(kind.message);
    }

    private synchronized boolean mayLog(Kind kind) {
        Deadline next = nextLogs.get(kind);
        if (next != null && !next.passed()) return false;
        nextLogs.put(kind, Deadline.after(LOG_INTERVAL));
        return true;
    }
}
