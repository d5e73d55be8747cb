package io.lynse.http.logs;

import io.lynse.http.auth.Caller;
import io.lynse.http.codec.IncompleteRequestException;
import io.lynse.http.codec.JsonOut;
import io.lynse.http.error.LogErrors;
import io.lynse.http.limit.BodyFilter;
import io.lynse.http.origin.OriginFilter;
import io.lynse.http.routetable.Access;
import io.lynse.http.running.RunningQuery;
import io.lynse.model.request.StoreReads;
import io.lynse.query.api.DeletionOutcome;
import io.lynse.query.api.LogQueries;
import io.lynse.query.api.LogQuery;
import io.lynse.query.api.QueryException;
import io.lynse.query.api.QueryHint;
import io.lynse.query.api.QueryOutcome;
import io.lynse.query.api.RowSink;
import io.lynse.query.command.CommandKind;
import io.lynse.query.source.LostBlock;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;

import java.io.IOException;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Serves {@code /query}, {@code /query/stream} and {@code /query/explain}. */
final class QueryRoutes {
    private static final int LISTED_BLOCKS_MAX = 100;

    private static final int LIMIT_DEFAULT = 1_000;
    private static final int LIMIT_MAX = 50_000;

    /** An empty cell takes no memory, but it takes time and bytes to send. */
    private static final long CELLS_MAX = 10_000_000;

    /** No result has this many rows. The cap keeps the sum of offset and limit within a long. */
    private static final long OFFSET_MAX = Long.MAX_VALUE / 2;

    private final LogQueries queries;
    private final QueryGate gate;
    private final DeleteRoute deletions;

    QueryRoutes(LogQueries queries, QueryGate gate, DeleteRoute deletions) {
        this.deletions = deletions;
        this.queries = queries;
        this.gate = gate;
    }

    /** Collects all rows before it responds, so that every failure has its own status. */
    void query(HttpServletRequest request, HttpServletResponse response) throws IOException {
        long start = System.nanoTime();
        LogParameters parameters = LogParameters.of(request);
        LogQuery query = parameters.query();
        long limit = parameters.integer("limit", LIMIT_DEFAULT, 0, LIMIT_MAX);
        long offset = parameters.integer("offset", 0, 0, OFFSET_MAX);
        if (deletions.serves(request, query)) {
            boolean dryRun = parameters.flag("dry_run");
            DeletionOutcome outcome = deletions.run(request, parameters, query, dryRun);
            sendCounts(response, outcome, dryRun ? "matched" : "deleted", offset, limit, start);
            return;
        }
        var buffer =
                new RowBuffer(
                        BodyFilter.memory(request),
                        "Lower the limit, select fewer fields, or use /api/v1/query/stream.");
        QueryOutcome outcome = run(request, parameters, query, offset, limit, buffer);
        requireFewCells(buffer.rows().size(), outcome.columns().size());
        Map<String, Object> meta = meta(outcome, start);
        meta.put("query_id", RunningQuery.current().id());
        LogEnvelope.send(response, data(outcome, buffer.rows(), offset), meta);
    }

    private static void requireFewCells(long rows, long columns) {
        if (rows * columns <= CELLS_MAX) return;
        throw new QueryException(
                QueryException.Code.QUERY_TOO_LARGE,
                "The response would have %d rows of %d columns. The limit is %d cells."
                        .formatted(rows, columns, CELLS_MAX),
                "Lower the limit, select fewer columns, or use /api/v1/query/stream.");
    }

    private static void sendCounts(
            HttpServletResponse response,
            DeletionOutcome deletion,
            String column,
            long offset,
            long limit,
            long startNanos)
            throws IOException {
        List<Map<String, Object>> rows =
                deletion.eventsByStream().entrySet().stream()
                        .skip(offset)
                        .limit(limit)
                        .map(each ->
                                Map.<String, Object>of(
                                        "index", each.getKey(), column, each.getValue()))
                        .toList();
        var outcome =
                new QueryOutcome(
                        QueryOutcome.Type.AGGREGATE,
                        List.of("index", column),
                        deletion.eventsByStream().size(),
                        deletion.scanned(),
                        false,
                        0,
                        List.of(),
                        List.of(),
                        List.of());
        Map<String, Object> meta = meta(outcome, startNanos);
        meta.put(column, deletion.events());
        meta.put("query_id", RunningQuery.current().id());
        LogEnvelope.send(response, data(outcome, rows, offset), meta);
    }

    private QueryOutcome run(
            HttpServletRequest request,
            LogParameters parameters,
            LogQuery query,
            long offset,
            long limit,
            RowSink sink) {
        if (!request.getMethod().equals("POST") || !queries.writesLookups(query))
            return gate.run(deadline -> queries.run(query, offset, limit, sink, deadline));
        Caller.requireOnAnyData(Access.WRITE, "The command outputlookup");
        parameters.requireStrict(request);
        if (parameters.flag("dry_run"))
            throw LogErrors.validation(
                    "dry_run applies only to delete: remove outputlookup to see the rows");
        OriginFilter.refuseFromBrowser(request, "outputlookup", "Run the query with lynse query.");
        return gate.runWrite(deadline -> queries.runAndWrite(query, offset, limit, sink, deadline));
    }

    private static Map<String, Object> data(
            QueryOutcome outcome, List<Map<String, Object>> rows, long offset) {
        var data = new LinkedHashMap<String, Object>();
        data.put("type", outcome.type().name().toLowerCase(Locale.ROOT));
        if (outcome.type() == QueryOutcome.Type.EVENTS) {
            data.put("events", rows);
            data.put("total", outcome.total());
        } else {
            data.put("columns", outcome.columns());
            data.put("rows", (JsonOut.Part) out -> writeTable(out, outcome.columns(), rows));
            data.put("total_rows", outcome.total());
        }
        data.put("has_more", offset + rows.size() < outcome.total());
        return data;
    }

    private static void writeTable(
            JsonOut out, List<String> columns, List<Map<String, Object>> rows) {
        out.raw("[");
        for (int row = 0; row < rows.size(); row++) {
            out.raw(row == 0 ? "[" : ",[");
            for (int column = 0; column < columns.size(); column++) {
                if (column > 0) out.raw(",");
                out.value(rows.get(row).get(columns.get(column)));
            }
            out.raw("]");
        }
        out.raw("]");
    }

    private static Map<String, Object> meta(QueryOutcome outcome, long startNanos) {
        var meta = new LinkedHashMap<String, Object>();
        meta.put("took_ms", TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos));
        meta.put("scanned", outcome.scanned());
        StoreReads reads = RunningQuery.currentControl().storeReads();
        if (!reads.isEmpty()) {
            meta.put("store_gets", reads.gets());
            meta.put("store_bytes", reads.bytes());
        }
        if (outcome.approximate()) meta.put("approximate", true);
        if (outcome.isPartial()) {
            meta.put("partial", true);
            meta.put("shards_total", outcome.shardCount());
            meta.put("shards_failed", outcome.failedShards().size());
        }
        if (!outcome.skippedBlocks().isEmpty()) {
            meta.put("blocks_failed", outcome.skippedBlocks().size());
            meta.put(
                    "failed_blocks",
                    outcome.skippedBlocks().stream()
                            .limit(LISTED_BLOCKS_MAX)
                            .map(QueryRoutes::block)
                            .toList());
        }
        if (!outcome.hints().isEmpty()) {
            meta.put("hints", outcome.hints().stream().map(QueryRoutes::hint).toList());
        }
        return meta;
    }

    private static Map<String, Object> block(QueryOutcome.SkippedBlock skipped) {
        LostBlock block = skipped.block();
        var json = new LinkedHashMap<String, Object>();
        json.put("shard", skipped.shard());
        json.put("index", block.stream());
        json.put("events", block.events());
        json.put("earliest", Instant.EPOCH.plusNanos(block.minTimeNanos()).toString());
        json.put("latest", Instant.EPOCH.plusNanos(block.maxTimeNanos()).toString());
        json.put("object", block.object());
        return json;
    }

    private static Map<String, String> hint(QueryHint hint) {
        var object = new LinkedHashMap<String, String>();
        object.put("code", hint.code().name());
        object.put("message", hint.message());
        object.put("suggestion", hint.suggestion());
        return object;
    }

    /**
     * Sends each row as a line. A failure before the first row is an ordinary error response, and a
     * later one is the last line.
     */
    void stream(HttpServletRequest request, HttpServletResponse response) throws IOException {
        long start = System.nanoTime();
        LogParameters parameters = LogParameters.of(request);
        for (String name : List.of("limit", "offset", "wait")) {
            if (parameters.has(name)) {
                throw LogErrors.validation(
                        name
                                + " is not allowed: /query/stream returns all rows. To get fewer,"
                                + " end the query with head.");
            }
        }
        LogQuery query = parameters.query();
        response.setContentType("application/x-ndjson");
        var lines = new RowLines(new BackgroundOutput(response.getOutputStream()));
        try {
            QueryOutcome outcome = run(request, parameters, query, 0, Long.MAX_VALUE, lines);
            Map<String, Object> meta = meta(outcome, start);
            meta.put("total", outcome.total());
            lines.out.object(Map.of("__meta", meta));
        } catch (IncompleteRequestException disconnected) {
            lines.drain();
            return;
        } catch (RuntimeException failure) {
            if (!lines.started) throw failure;
            if (!lines.drain()) return;
            LogErrors.describe(request, response, failure)
                    .writeTo(lines.out.raw("{\"__error\":"))
                    .raw("}");
        }
        lines.out.raw("\n");
        if (lines.drain()) lines.out.finish(response);
    }

    private static final class RowLines implements RowSink {
        final RunningQuery query = RunningQuery.current();
        final BackgroundOutput blocks;
        final JsonOut out;
        boolean started;

        RowLines(BackgroundOutput blocks) {
            this.blocks = blocks;
            out = new JsonOut(4096, blocks);
        }

        /** Returns false if the client has disconnected. */
        boolean drain() {
            try {
                blocks.drain();
                return true;
            } catch (IncompleteRequestException disconnected) {
                return false;
            }
        }

        @Override
        public void accept(Map<String, Object> row) {
            blocks.awaitReady();
            query.requireNotCancelled();
            started = true;
            out.object(row).raw("\n");
        }
    }

    void explain(HttpServletRequest request, HttpServletResponse response) throws IOException {
        String text = LogParameters.of(request).requiredQueryText();
        List<Map<String, String>> errors = List.of();
        try {
            queries.validate(text);
        } catch (QueryException invalid) {
            if (!invalid.isCausedByText()) throw invalid;
            var error = new LinkedHashMap<String, String>();
            error.put("message", String.valueOf(invalid.getMessage()));
            String suggestion = invalid.suggestion();
            if (suggestion != null) error.put("suggestion", suggestion);
            errors = List.of(error);
        }
        var data = new LinkedHashMap<String, Object>();
        data.put("is_valid", errors.isEmpty());
        data.put("errors", errors);
        if (errors.isEmpty() && CommandKind.writes(text)) data.put("writes", true);
        if (errors.isEmpty())
            queries.omittedStreams(text).ifPresent(hint -> data.put("hints", List.of(hint(hint))));
        LogEnvelope.send(response, data);
    }
}
