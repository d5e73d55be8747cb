package io.lynse.query.logql;

import static io.lynse.events.query.QueryArgument.number;
import static io.lynse.events.query.QueryArgument.string;

import io.lynse.events.model.LogEvent;
import io.lynse.events.query.QueryArgument;
import io.lynse.events.query.QueryBuilder;
import io.lynse.model.request.Deadline;
import io.lynse.query.aggregate.LabelSetAccumulator;
import io.lynse.query.api.LogQueries;
import io.lynse.query.api.LogQuery;
import io.lynse.query.api.QueryException;
import io.lynse.query.api.QueryOutcome;
import io.lynse.query.api.RowSink;
import io.lynse.query.api.TailSession;
import io.lynse.query.expression.LabelColumns;
import io.lynse.query.logql.label.DetectedLevel;
import io.lynse.query.logql.label.EventLevels;
import io.lynse.query.logql.label.Labels;
import io.lynse.query.logql.label.StoredLabel;
import io.lynse.query.logql.metric.MetricExpr;
import io.lynse.query.logql.metric.MetricStage;
import io.lynse.query.logql.metric.Steps;
import io.lynse.query.logql.pipeline.FieldOutput;
import io.lynse.query.logql.pipeline.LabelFilter;
import io.lynse.query.logql.syntax.LogQlParser;
import io.lynse.query.logql.syntax.TenantSelectors;
import io.lynse.query.source.ChunkReader;
import io.lynse.query.source.LabelCounts;
import io.lynse.query.syntax.TimeExpression;

import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/**
 * Runs LogQL by embedding it in a native query. Unless a method documents otherwise, its result is
 * complete and exact, or the method throws {@link QueryException}. Stateless and thread-safe.
 */
public final class LogQl {
    /** For {@link #aggregate}: the {@link Labels} text of the stream labels. */
    public static final String STREAM = FieldOutput.STREAM;

    /** For {@link #aggregate}: the size of the line in UTF-8. */
    public static final String BYTES = FieldOutput.BYTES;

    /**
     * For {@link #aggregate}: allows wrong aggregates in the groups of pushed events, because the
     * caller reads only their keys. A label table without counts then suffices. For a shard of
     * release 0.6.0 or older, this is an absent label.
     */
    public static final String KEYS_ONLY = FieldOutput.KEYS_ONLY;

    /** The label with the level of an entry. */
    public static final String LEVEL = DetectedLevel.LABEL;

    /** Identifies the rules that give an event its level. */
    public static final int LEVEL_RULES_VERSION = DetectedLevel.RULES_VERSION;

    /** The limit of series in a result. */
    public static final int SERIES_MAX = MetricStage.SERIES_MAX;

    /** The type of a query's result. */
    public enum Kind {
        LOG,
        VECTOR,
        SCALAR
    }

    public enum Direction {
        FORWARD,
        BACKWARD
    }

    private final LogQueries queries;
    private final Supplier<List<String>> tenants;
    private final BooleanSupplier sharesLabels;
    private final boolean truncatesSeries;

    public LogQl(LogQueries queries) {
        this(queries, List::of);
    }

    /**
     * @param queries must see no stream but those of the tenants
     * @param tenants returns the tenants of the query that the calling thread starts, if it has any
     */
    public LogQl(LogQueries queries, Supplier<List<String>> tenants) {
        this(queries, tenants, () -> true);
    }

    /**
     * @param sharesLabels returns whether every shard can send each label set of a page once
     */
    public LogQl(LogQueries queries, Supplier<List<String>> tenants, BooleanSupplier sharesLabels) {
        this(queries, tenants, sharesLabels, false);
    }

    private LogQl(
            LogQueries queries,
            Supplier<List<String>> tenants,
            BooleanSupplier sharesLabels,
            boolean truncatesSeries) {
        this.sharesLabels = sharesLabels;
        this.queries = queries;
        this.tenants = tenants;
        this.truncatesSeries = truncatesSeries;
    }

    /**
     * Returns an instance whose metric queries return their first {@link #SERIES_MAX} series
     * instead of failing. Those series have all their points.
     */
    public LogQl truncatingSeries() {
        return new LogQl(queries, tenants, sharesLabels, true);
    }

    /** Validates a query, and returns the type of its result. */
    public static Kind kind(String query) {
        if (!LogQlParser.isLogQuery(query))
            return LogQlParser.parseMetricQuery(query) instanceof MetricExpr.Scalar
                    ? Kind.SCALAR
                    : Kind.VECTOR;
        LogQlParser.parseLogQuery(query);
        return Kind.LOG;
    }

    /** Returns the names in the selector of a log query. */
    public static List<String> selectorLabels(String query) {
        return LogQlParser.parseLogQuery(query).selector().stream()
                .map(LabelFilter.Text::name)
                .distinct()
                .toList();
    }

    /**
     * Delivers the first matches in {@code [fromNanos, toNanos)}. The others are not counted.
     * Entries with equal times are ordered by sequence number, and then by shard.
     */
    public QueryOutcome entries(
            String query,
            long fromNanos,
            long toNanos,
            int limit,
            Direction direction,
            Consumer<LogEntry> sink,
            Deadline deadline) {
        var reader = new EntryReader();
        QueryBuilder entries = entriesOf(query);
        if (direction == Direction.BACKWARD) entries = entries.pipe("reverse");
        return run(
                entries.pipe("head ?", number(limit)),
                fromNanos,
                toNanos,
                row -> sink.accept(reader.read(row)),
                deadline);
    }

    /** Starts a live log query. {@link LogEntry#of} converts its rows. */
    public TailSession tail(String query, int catchUpCount, long catchUpFromNanos) {
        return queries.tail(entriesOf(query).text(), catchUpCount, catchUpFromNanos);
    }

    public MetricResult instant(String query, long timeNanos, Deadline deadline) {
        boolean sorts = sorts(LogQlParser.parseMetricQuery(query));
        return metric(
                query,
                new Steps(timeNanos, timeNanos, 1),
                sorts ? new LinkedHashMap<>() : new TreeMap<>(),
                deadline);
    }

    private static boolean sorts(MetricExpr expression) {
        return switch (expression) {
            case MetricExpr.Aggregate aggregate -> aggregate.function().onlySorts();
            case MetricExpr.Binary binary -> sorts(binary.left()) || sorts(binary.right());
            default -> false;
        };
    }

    /** Evaluates a metric query at the start, and after each step up to and including the end. */
    public MetricResult range(
            String query, long startNanos, long endNanos, long stepNanos, Deadline deadline) {
        return metric(query, new Steps(startNanos, endNanos, stepNanos), new TreeMap<>(), deadline);
    }

    private MetricResult metric(
            String query, Steps steps, Map<Labels, Series> series, Deadline deadline) {
        QueryBuilder points =
                QueryBuilder.command(
                        "logql metric ? ? ? ?",
                        embedded(query),
                        number(steps.startNanos()),
                        number(steps.endNanos()),
                        number(steps.stepNanos()));
        var truncated = new AtomicBoolean();
        RowSink sink =
                row -> {
                    if (!row.equals(MetricStage.TOO_MANY_SERIES)) addPoint(row, series);
                    else truncated.set(true);
                };
        QueryOutcome outcome;
        try {
            outcome =
                    run(
                            truncatesSeries ? points.clause("truncated") : points,
                            Long.MIN_VALUE,
                            Long.MAX_VALUE,
                            sink,
                            deadline);
        } catch (QueryException failure) {
            // A shard of release 0.5.0 or older cannot parse the clause.
            if (!truncatesSeries || failure.code() != QueryException.Code.INVALID_QUERY)
                throw failure;
            series.clear();
            outcome = run(points, Long.MIN_VALUE, Long.MAX_VALUE, sink, deadline);
        }
        return new MetricResult(List.copyOf(series.values()), outcome.scanned(), truncated.get());
    }

    private static void addPoint(Map<String, Object> row, Map<Labels, Series> series) {
        var labels = new Labels((String) Objects.requireNonNull(row.get(MetricStage.LABELS)));
        var time = (Instant) Objects.requireNonNull(row.get(LogEvent.TIME));
        var value = (String) Objects.requireNonNull(row.get(MetricStage.VALUE));
        series.computeIfAbsent(labels, Series::new)
                .add(TimeExpression.nanos(time), Double.parseDouble(value));
    }

    /**
     * Runs native commands on the events that a log query selects in {@code [fromNanos, toNanos)}.
     *
     * @param labels the labels to set as fields, which are null if empty; also {@link #STREAM} and
     *     {@link #BYTES}
     * @param commands such as {@code stats count by host}
     */
    public QueryOutcome aggregate(
            String query,
            List<String> labels,
            QueryBuilder commands,
            long fromNanos,
            long toNanos,
            RowSink sink,
            Deadline deadline) {
        for (String label : labels) {
            if (label.isEmpty() || !LabelColumns.spelling(label).equals(label)) {
                throw new QueryException(
                        QueryException.Code.INVALID_QUERY,
                        "The name of a label is invalid.",
                        "Use ASCII letters, digits and underscores, and do not start with a"
                                + " digit.");
            }
        }
        QueryBuilder events =
                QueryBuilder.command(
                        "logql fields ? ?", embedded(query), QueryArgument.strings(labels));
        return run(events.pipe(commands), fromNanos, toNanos, sink, deadline);
    }

    /**
     * Returns the totals of the entries that a log query selects in {@code [fromNanos, toNanos)}.
     *
     * @param measuresBytes whether to read the lines for their size
     * @param reserve charges the bytes that are held outside the query's budget
     */
    public LabelStats labelStats(
            String query,
            boolean measuresBytes,
            long fromNanos,
            long toNanos,
            LongConsumer reserve,
            Deadline deadline) {
        QueryBuilder totals = QueryBuilder.command("logql labels ?", embedded(query));
        var row = new HashMap<String, Object>();
        QueryOutcome outcome;
        try {
            outcome =
                    run(
                            measuresBytes ? totals.clause("bytes") : totals,
                            fromNanos,
                            toNanos,
                            row::putAll,
                            deadline);
        } catch (QueryException failure) {
            // A shard of release 0.5.0 or older cannot parse the text. Invalid LogQL fails again.
            if (failure.code() != QueryException.Code.INVALID_QUERY) throw failure;
            return labelStatsFromGroups(
                    query, measuresBytes, fromNanos, toNanos, reserve, deadline);
        }
        LabelSetAccumulator.Counts counts =
                LabelSetAccumulator.countsOf(
                        (List<?>) Objects.requireNonNull(row.get(LabelStatsScan.LABELS)));
        return new LabelStats(
                counts.labelSets(),
                counts.valuesByLabel(),
                total(row, LabelStatsScan.ENTRIES),
                total(row, LabelStatsScan.BYTES),
                outcome.scanned());
    }

    /** Computes the same totals from one group for each label set. */
    private LabelStats labelStatsFromGroups(
            String query,
            boolean measuresBytes,
            long fromNanos,
            long toNanos,
            LongConsumer reserve,
            Deadline deadline) {
        var labelSets = new LabelSetAccumulator(reserve);
        var entries = new LongAdder();
        var bytes = new LongAdder();
        RowSink sink =
                row -> {
                    labelSets.add(streamLabels(row));
                    entries.add(total(row, "entries"));
                    if (measuresBytes) bytes.add(total(row, "bytes"));
                };
        QueryBuilder groups =
                QueryBuilder.command(
                        "stats count as entries, sum(?) as bytes by ?",
                        QueryArgument.field(BYTES),
                        QueryArgument.field(STREAM));
        List<String> labels = measuresBytes ? List.of(STREAM, BYTES) : List.of(STREAM);
        QueryOutcome outcome = aggregate(query, labels, groups, fromNanos, toNanos, sink, deadline);
        LabelSetAccumulator.Counts counts = labelSets.counts();
        return new LabelStats(
                counts.labelSets(),
                counts.valuesByLabel(),
                entries.sum(),
                bytes.sum(),
                outcome.scanned());
    }

    private static long total(Map<String, Object> row, String column) {
        return row.get(column) instanceof Number total ? total.longValue() : 0;
    }

    /** Returns the names of a pushed event's stream labels, from its stored list of sent labels. */
    public static List<String> pushedLabelNames(String storedList) {
        return List.copyOf(StoredLabel.namesOfPushed(storedList));
    }

    /**
     * Returns the fields that a selector reads of a pushed event, with that of the service first.
     */
    public static List<String> pushedLabelFields(String storedList) {
        return StoredLabel.fieldsOfPushed(storedList);
    }

    /**
     * Returns a function that takes each event of a chunk in order, and gives its {@link
     * LabelCounts#LEVELS}.
     */
    public static Function<LogEvent, List<String>> levelReader(ChunkReader chunk) {
        return new EventLevels(chunk)::next;
    }

    /** Returns the labels in the column {@link #STREAM} of a row, in a new map. */
    public static SortedMap<String, String> streamLabels(Map<String, Object> row) {
        return new Labels((String) Objects.requireNonNull(row.get(STREAM))).toMap();
    }

    private QueryArgument embedded(String query) {
        return string(TenantSelectors.add(query, tenants.get()));
    }

    private QueryBuilder entriesOf(String query) {
        QueryBuilder entries = QueryBuilder.command("logql entries ?", embedded(query));
        return sharesLabels.getAsBoolean() ? entries.clause("shared") : entries;
    }

    private QueryOutcome run(
            QueryBuilder query, long fromNanos, long toNanos, RowSink sink, Deadline deadline) {
        return queries.run(
                new LogQuery(query.text(), fromNanos, toNanos, false),
                0,
                Long.MAX_VALUE,
                sink,
                deadline);
    }
}
