package io.lynse.query.execution;

import io.lynse.events.model.LogEvent;
import io.lynse.memory.MemoryBudget;
import io.lynse.model.request.Deadline;
import io.lynse.query.api.LogQueries;
import io.lynse.query.api.LogQuery;
import io.lynse.query.api.QueryHint;
import io.lynse.query.api.QueryShard;
import io.lynse.query.budget.QueryBudget;
import io.lynse.query.command.ParsedQuery;
import io.lynse.query.command.Pipeline;
import io.lynse.query.command.QueryParser;
import io.lynse.query.expression.ArrayPath;
import io.lynse.query.expression.WildcardPattern;
import io.lynse.query.plan.FieldUses;
import io.lynse.query.plan.QueryPlan;
import io.lynse.query.plan.ShardStep;
import io.lynse.query.syntax.QueryNotes;
import io.lynse.query.syntax.Suggestions;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Explains the result of one query. Hints that follow from the text are free. The shards are called
 * only if the result is empty, or has a column without values. Not thread-safe.
 */
final class ResultHints {
    private static final int HINTS_MAX = 10;
    private static final int FIELDS_MAX = 50;
    private static final int NAMES_SHOWN_MAX = 10;
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /** The first round. It finds a common field, such as the trace id of a search without hits. */
    private static final int SAMPLE_CHUNKS = 8;

    /** The second round, which runs only if the query itself has read every chunk. */
    private static final int CHUNKS_MAX = 1024;

    private final LogQuery query;
    private final QueryPlan plan;
    private final Pipeline pipeline;
    private final ShardRequest.Scope scope;
    private final FieldUses fields;
    private final List<QueryHint> hints = new ArrayList<>();

    /** The expected columns in which no row has had a value other than null or a count of 0. */
    private final Set<String> blankColumns;

    private boolean hasSeenRows;

    ResultHints(LogQuery query, QueryPlan plan, ShardRequest.Scope scope) {
        this.query = query;
        this.plan = plan;
        this.scope = scope;
        pipeline = plan.pipeline();
        fields = new FieldUses(pipeline.stages());
        blankColumns = new HashSet<>(fields.columns());
    }

    void observe(Map<String, Object> row) {
        hasSeenRows = true;
        if (blankColumns.isEmpty()) return;
        blankColumns.removeIf(column -> {
            Object value = row.get(column);
            return value != null && !(value instanceof Number number && number.doubleValue() == 0);
        });
    }

    /**
     * Returns the hints. A failed call only omits some.
     *
     * @param total the number of rows in the result
     * @param scanned the number of events that the shards considered
     * @param shards empty if the query skipped a shard, which may have the missing names
     */
    List<QueryHint> find(
            long total,
            long scanned,
            List<QueryShard> shards,
            MemoryBudget memory,
            Deadline deadline) {
        boolean isBlank = total == 0 || (hasSeenRows && !blankColumns.isEmpty());
        explainTimeRange();
        if (!scope.environment().derivesLevel()) {
            add(
                    QueryHint.Code.UNKNOWN_FIELD,
                    "Only events that store the field 'detected_level' have it, because the upgrade"
                            + " of the cluster is not finalized.",
                    "To derive it for all events, run: lynse cluster finalize-upgrade");
        }
        for (QueryNotes.Doubt doubt : QueryParser.parse(scope.text()).doubts()) {
            if (isBlank || doubt.evenWithRows()) hints.add(doubt.hint());
        }
        fields.dropped().entrySet().stream()
                .limit(HINTS_MAX)
                .forEach(each -> explainDropped(each.getKey(), each.getValue()));
        if (isBlank && !shards.isEmpty() && pipeline.readsStreams()) {
            Deadline soon = deadline.atMost(TIMEOUT);
            var calls = new ShardCalls(() -> shards, false, soon);
            try (var budget = new QueryBudget(memory, soon)) {
                explainStreams(calls, scanned);
                explainFields(calls, budget, hasReadEveryChunk(total));
            } catch (RuntimeException failure) {
                // The result is complete without hints. A shard of release 0.2.0 ends up here.
            }
        }
        return List.copyOf(hints.subList(0, Math.min(HINTS_MAX, hints.size())));
    }

    private boolean hasReadEveryChunk(long total) {
        return plan.shardStep() instanceof ShardStep.Aggregate
                || (total == 0 && plan.inputRowsMax() == Long.MAX_VALUE)
                || (total == 0 && plan.keepsRowCount() && plan.inputRowsMax() > 0)
                || (total == 0 && plan.isReversedTail() && plan.coordinatorStages().size() == 1);
    }

    private void explainTimeRange() {
        if (pipeline.timeBounds().isEmpty()) return;
        long from = plan.startNanos(query.now(), query.zoneOrUtc());
        long to = plan.endNanos(query.now(), query.zoneOrUtc());
        if (from >= to) {
            add(
                    QueryHint.Code.TIME_RANGE,
                    "The time range in the query is empty.",
                    "The start must be before the end, as in earliest=-2h latest=-1h.");
        } else if ((from != Long.MIN_VALUE && query.fromNanos() > from)
                || (to != Long.MAX_VALUE && query.toNanos() < to)
                || scope.minTimeNanos() > scope.maxTimeNanos()) {
            add(
                    QueryHint.Code.TIME_RANGE,
                    "The time range of the request excludes events in the time range of the query."
                            + " Both ranges apply.",
                    "Widen or remove the time range of the request.");
        }
    }

    private void explainDropped(String field, List<String> columns) {
        add(
                QueryHint.Code.UNKNOWN_FIELD,
                "The field "
                        + Suggestions.quote(field)
                        + " is not among the columns that an earlier command keeps.",
                nearestOrAll(field, columns, "columns"));
    }

    private void explainStreams(ShardCalls calls, long scanned) {
        boolean testsOrigin =
                pipeline.sources().isEmpty()
                        && Stream.of(LogEvent.INDEX, LogEvent.SOURCE, LogEvent.SOURCE_TYPE)
                                .anyMatch(fields::readsBuiltIn);
        if (scanned > 0 && pipeline.sources().size() <= 1 && !testsOrigin) return;
        Set<String> streams = streamNames(calls);
        if (streams.isEmpty()) return;
        if (pipeline.sources().isEmpty()) {
            if (testsOrigin || !streams.contains(Pipeline.DEFAULT_SOURCE))
                defaultStream("The query", streams).ifPresent(hints::add);
            return;
        }
        pipeline.sources().stream()
                .filter(source -> streams.stream().noneMatch(WildcardPattern.of(source)::matches))
                .limit(HINTS_MAX)
                .forEach(source ->
                        add(
                                QueryHint.Code.UNKNOWN_STREAM,
                                (source.contains("*")
                                                ? "No stream matches "
                                                : "No stream is named ")
                                        + Suggestions.quote(source)
                                        + ".",
                                nearestOrAll(source, streams, "streams")));
    }

    /** Implements {@link LogQueries#omittedStreams}. */
    static Optional<QueryHint> omittedStreams(
            ParsedQuery query, Supplier<List<QueryShard>> shards) {
        if (query.pipelines().values().stream().noneMatch(Pipeline::readsDefaultSource))
            return Optional.empty();
        String subject = query.main().readsDefaultSource() ? "The query" : "A subquery";
        try {
            var calls = new ShardCalls(shards, false, Deadline.after(TIMEOUT));
            return defaultStream(subject, streamNames(calls));
        } catch (RuntimeException failure) {
            return Optional.of(defaultStream(subject, ".", "The other streams cannot be listed."));
        }
    }

    private static Set<String> streamNames(ShardCalls calls) {
        var streams = new TreeSet<String>();
        calls.callAll(
                new ShardRequest.Streams(),
                (_, response) ->
                        ShardResponse.readStreams(response)
                                .forEach(each -> streams.add(each.name())));
        return streams;
    }

    private static Optional<QueryHint> defaultStream(String subject, Set<String> streams) {
        var others = new TreeSet<>(streams);
        String ending = others.remove(Pipeline.DEFAULT_SOURCE) ? "." : ", which does not exist.";
        if (others.isEmpty()) return Optional.empty();
        return Optional.of(defaultStream(subject, ending, list("other streams", others)));
    }

    private static QueryHint defaultStream(String subject, String ending, String others) {
        return new QueryHint(
                QueryHint.Code.DEFAULT_STREAM,
                subject + " names no stream, so it reads only 'main'" + ending,
                "Start it with from NAME or from *. " + others);
    }

    private void explainFields(ShardCalls calls, QueryBudget budget, boolean mayReadAll) {
        var missing = new ArrayList<>(fields.stored().stream().limit(FIELDS_MAX).toList());
        if (missing.isEmpty()) return;
        Sample sample = sample(calls, budget, missing, SAMPLE_CHUNKS);
        missing.removeIf(sample::has);
        if (!missing.isEmpty() && !sample.isComplete && mayReadAll) {
            sample = sample(calls, budget, missing, CHUNKS_MAX);
            missing.removeIf(sample::has);
        }
        // Without events, every field is missing, and that is not the cause.
        if (sample.events == 0) return;
        var known = new HashSet<>(sample.names);
        known.addAll(FieldUses.BUILT_IN);
        known.addAll(fields.created());
        String events =
                sample.isComplete ? "no event" : "none of " + sample.events + " recent events";
        for (String field : missing) {
            known.remove(field);
            add(
                    QueryHint.Code.UNKNOWN_FIELD,
                    "The field "
                            + Suggestions.quote(ArrayPath.arrayOf(field))
                            + " exists in "
                            + events
                            + " of the query's streams and time range.",
                    suggestField(field, known));
        }
    }

    private static String suggestField(String field, Set<String> known) {
        for (int dot = field.indexOf('.'); dot > 0; dot = field.indexOf('.', dot + 1)) {
            String array = field.substring(0, dot);
            if (known.contains(array) && ArrayPath.of(field) == null)
                return "If "
                        + Suggestions.quote(array)
                        + " is an array, write "
                        + Suggestions.quote(array + "{}" + field.substring(dot))
                        + ". If it is other JSON text, use parse json.";
        }
        Optional<String> nearest =
                Suggestions.nearest(ArrayPath.arrayOf(field), known)
                        .or(() ->
                                known.stream()
                                        .filter(name -> name.startsWith(field + "-"))
                                        .sorted()
                                        .findFirst());
        return nearest.map(Suggestions::didYouMean)
                .orElse(
                        "If it is text, put it in double quotes. To extract it from the line, use"
                                + " parse or rex.");
    }

    /** The field names in some events, and whether these are all events of the query. */
    private record Sample(Set<String> names, long events, boolean isComplete) {
        boolean has(String field) {
            return names.contains(field) || names.contains(ArrayPath.arrayOf(field));
        }
    }

    private Sample sample(
            ShardCalls calls, QueryBudget budget, List<String> wanted, int chunksMax) {
        var counts = new FieldCounts(budget);
        var events = new AtomicLong();
        var isComplete = new AtomicBoolean(true);
        calls.callAll(
                new ShardRequest.FindFields(
                        scope, wanted.stream().map(ArrayPath::arrayOf).toList(), chunksMax),
                (_, response) -> {
                    if (!response.readBoolean()) isComplete.set(false);
                    events.addAndGet(response.readLong());
                    counts.merge(response);
                });
        var names = new HashSet<String>();
        counts.toList().forEach(field -> names.add(field.name()));
        return new Sample(names, events.get(), isComplete.get());
    }

    private static String nearestOrAll(String name, Collection<String> known, String kind) {
        return Suggestions.nearest(name, known)
                .map(Suggestions::didYouMean)
                .orElseGet(() -> list(kind, known));
    }

    private static String list(String kind, Collection<String> names) {
        List<String> shown = names.stream().limit(NAMES_SHOWN_MAX).map(Suggestions::quote).toList();
        return "The "
                + kind
                + (names.size() > shown.size() ? " include " : " are ")
                + String.join(", ", shown)
                + ".";
    }

    private void add(QueryHint.Code code, String message, String suggestion) {
        hints.add(new QueryHint(code, message, suggestion));
    }
}
