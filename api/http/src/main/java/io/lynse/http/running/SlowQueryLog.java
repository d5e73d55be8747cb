package io.lynse.http.running;

import io.lynse.model.request.StoreReads;
import io.lynse.model.request.UnindexedScans;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;

import java.time.Duration;

/**
 * Logs the queries that took long, whatever their outcome. An entry has no error message, because a
 * message can quote a deletion.
 *
 * @param threshold zero disables the log
 */
record SlowQueryLog(Duration threshold) {

    private static final Logger log = LoggerFactory.getLogger(SlowQueryLog.class);

    void record(RunningQuery query, int status) {
        Duration age = query.age();
        if (threshold.isZero() || age.compareTo(threshold) <= 0) return;
        QueryDetails details = query.details();
        LoggingEventBuilder event = log.atWarn().addKeyValue("route", query.route());
        event = addIfPresent(event, "database", details.database());
        event = addIfPresent(event, "collection", details.collection());
        event = addIfPresent(event, "k", details.k());
        UnindexedScans scans = query.control().unindexedScans();
        if (!scans.isEmpty()) {
            event =
                    event.addKeyValue("unindexed_rows", scans.rows())
                            .addKeyValue(
                                    "missing_indexes", String.join(",", scans.missingIndexes()));
        }
        StoreReads reads = query.control().storeReads();
        if (!reads.isEmpty()) {
            event =
                    event.addKeyValue("store_gets", reads.gets())
                            .addKeyValue("store_bytes", reads.bytes());
        }
        event = addIfPresent(event, "subject", query.subject());
        addIfPresent(event, "query", details.text())
                .addKeyValue("millis", age.toMillis())
                .addKeyValue("query_id", query.id())
                .addKeyValue("key", query.key())
                .addKeyValue("address", query.address())
                .addKeyValue("status", status)
                .addKeyValue("outcome", outcome(query, status))
                .log("slow_query");
    }

    private static String outcome(RunningQuery query, int status) {
        if (query.wasAbandoned()) return "disconnected";
        if (query.control().isCancelled()) return "cancelled";
        return status >= 400 || query.hasFailed() ? "failed" : "done";
    }

    private static LoggingEventBuilder addIfPresent(
            LoggingEventBuilder event, String key, @Nullable Object value) {
        return value == null ? event : event.addKeyValue(key, value);
    }
}
