package io.lynse.http.logs;

import io.lynse.http.limit.BodyFilter;
import io.lynse.maintenance.retention.ActiveLogSettings;
import io.lynse.maintenance.retention.RetentionStatus;
import io.lynse.model.logs.LogSettings;
import io.lynse.model.request.Deadline;
import io.lynse.model.version.ProductVersion;
import io.lynse.query.api.LogQueries;
import io.lynse.query.api.LogQueries.ShardStreams;
import io.lynse.query.api.LogQuery;
import io.lynse.query.api.QueryException;
import io.lynse.query.source.StreamSummary;
import io.lynse.query.syntax.TimeExpression;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.stream.Collectors;

/**
 * Serves {@code /sources}, {@code /indexes}, {@code /stats} and {@code /status}. The last three are
 * used for monitoring, so the limit on concurrent queries does not apply to them.
 */
final class StatusRoutes {

    private static final String SOURCES =
            "from * | stats count as event_count, min(_time) as first_event, max(_time) as"
                    + " last_event by _source | rename _source as name | sort -event_count, name";
    private static final String SOURCE_COUNTS =
            "from * | stats count by _source | rename _source as name | sort -count, name";

    private final LogQueries queries;
    private final QueryGate gate;
    private final ActiveLogSettings settings;
    private final IntSupplier replicationFactor;
    private final BooleanSupplier degraded;
    private final long startNanos = System.nanoTime();

    StatusRoutes(
            LogQueries queries,
            QueryGate gate,
            ActiveLogSettings settings,
            IntSupplier replicationFactor,
            BooleanSupplier degraded) {
        this.queries = queries;
        this.gate = gate;
        this.settings = settings;
        this.replicationFactor = replicationFactor;
        this.degraded = degraded;
    }

    void sources(HttpServletRequest request, HttpServletResponse response) throws IOException {
        List<Map<String, Object>> sources =
                gate.run(deadline -> rows(LogQuery.of(SOURCES), request, deadline));
        LogEnvelope.send(response, Map.of("sources", sources));
    }

    void indexes(HttpServletResponse response) throws IOException {
        var indexes = new ArrayList<Map<String, @Nullable Object>>();
        List<ShardStreams> shards = queries.streams(gate.deadline());
        List<StreamSummary> parts =
                shards.stream().flatMap(shard -> shard.streams().stream()).toList();
        Map<String, Long> storedBytes = StreamSummary.totalBytes(parts);
        Map<String, Long> rawBytes =
                parts.stream()
                        .collect(
                                Collectors.toMap(
                                        StreamSummary::name, StreamSummary::rawBytes, Long::sum));
        LogSettings current = settings.current();
        for (String name : StreamTotals.of(shards).names()) {
            var index = new LinkedHashMap<String, @Nullable Object>();
            index.put("name", name);
            index.put("retention_period", CatalogueText.goDuration(current.retentionOf(name)));
            index.put("replication_factor", replicationFactor.getAsInt());
            index.put("stored_bytes", storedBytes.get(name));
            current.ruleFor(name)
                    .ifPresent(rule -> {
                        index.put("retention_rule", RetentionStatus.ruleJson(rule));
                        index.put("raw_bytes", rawBytes.getOrDefault(name, 0L));
                    });
            current.ingestRateFor(name)
                    .ifPresent(rate -> index.put("ingest_bytes_per_second", rate.bytesPerSecond()));
            indexes.add(index);
        }
        LogEnvelope.send(response, Map.of("indexes", indexes));
    }

    void stats(HttpServletRequest request, HttpServletResponse response) throws IOException {
        Deadline deadline = gate.deadline();
        StreamTotals totals = StreamTotals.of(queries.streams(deadline));
        var data = new LinkedHashMap<String, @Nullable Object>();
        data.put("uptime_seconds", uptimeSeconds());
        data.put("storage_bytes", totals.storedBytes());
        data.put("total_events", totals.events());
        data.put("events_today", eventsToday(request, deadline));
        data.put("index_count", totals.names().size());
        data.put("segment_count", totals.segments());
        data.put("buffered_events", totals.bufferedEvents());
        data.put("oldest_event", totals.oldestEvent());
        try {
            data.put("sources", rows(LogQuery.of(SOURCE_COUNTS), request, deadline));
        } catch (QueryException failure) {
            if (failure.code() != QueryException.Code.QUERY_MEMORY_EXCEEDED) throw failure;
            // Lines can set their own source, so the number of sources is unbounded.
            data.put("sources", List.of());
            LogEnvelope.send(response, data, Map.of("sources_omitted", true));
            return;
        }
        LogEnvelope.send(response, data);
    }

    void status(HttpServletRequest request, HttpServletResponse response) throws IOException {
        Deadline deadline = gate.deadline();
        StreamTotals totals = StreamTotals.of(queries.streams(deadline));
        var events = new LinkedHashMap<String, Object>();
        events.put("total", totals.events());
        events.put("today", eventsToday(request, deadline));
        var data = new LinkedHashMap<String, Object>();
        data.put("version", ProductVersion.number());
        data.put("uptime_seconds", uptimeSeconds());
        data.put("health", degraded.getAsBoolean() ? "degraded" : "healthy");
        data.put("storage", Map.of("used_bytes", totals.storedBytes()));
        data.put("events", events);
        data.put("queries", Map.of("active", gate.active()));
        data.put("retention", Collections.singletonMap("oldest_event", totals.oldestEvent()));
        LogEnvelope.send(response, data);
    }

    /** Counts the events whose time is in the current UTC day. */
    private Object eventsToday(HttpServletRequest request, Deadline deadline) {
        Instant midnight = Instant.now().truncatedTo(ChronoUnit.DAYS);
        var query =
                new LogQuery(
                        "from * | stats count",
                        TimeExpression.nanos(midnight),
                        TimeExpression.nanos(midnight.plus(Duration.ofDays(1))),
                        false);
        return Objects.requireNonNull(rows(query, request, deadline).getFirst().get("count"));
    }

    private List<Map<String, Object>> rows(
            LogQuery query, HttpServletRequest request, Deadline deadline) {
        var buffer =
                new RowBuffer(
                        BodyFilter.memory(request),
                        "List the sources with /api/v1/query/stream: from * | stats count by"
                                + " _source");
        queries.run(query, 0, Long.MAX_VALUE, buffer, deadline);
        return buffer.rows();
    }

    private long uptimeSeconds() {
        return TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos);
    }
}
