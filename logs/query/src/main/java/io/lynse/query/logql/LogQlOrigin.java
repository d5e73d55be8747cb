package io.lynse.query.logql;

import io.lynse.query.expression.Values;
import io.lynse.query.logql.metric.MetricExpr;
import io.lynse.query.logql.metric.MetricStage;
import io.lynse.query.logql.metric.RangeScan;
import io.lynse.query.logql.metric.Steps;
import io.lynse.query.logql.pipeline.EntryOutput;
import io.lynse.query.logql.pipeline.FieldOutput;
import io.lynse.query.logql.pipeline.LogSelection;
import io.lynse.query.logql.syntax.LogQlContext;
import io.lynse.query.logql.syntax.LogQlParser;
import io.lynse.query.stage.Stage;
import io.lynse.query.syntax.Arguments;
import io.lynse.query.syntax.QueryNotes;
import io.lynse.query.syntax.Subquery;
import io.lynse.query.syntax.TimeExpression;
import io.lynse.query.syntax.Word;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * The start of a query that embeds LogQL as a string. Shard requests carry text, so this is how
 * LogQL reaches the shards. It is part of the protocol, and not a command of the query language.
 *
 * <pre>
 * | logql entries "QUERY" [shared]
 * | logql fields "QUERY" "LABEL"...
 * | logql metric "QUERY" START END STEP
 * | logql labels "QUERY" [bytes]
 * </pre>
 *
 * @param sources the patterns of the streams that the stages read
 * @param timeBounds empty, except in the subquery of a range function
 */
public record LogQlOrigin(
        List<String> sources, List<Stage> stages, List<QueryNotes.TimeBound> timeBounds) {
    public static final String NAME = "logql";

    private static final Pattern START =
            Pattern.compile("\\| logql (?=entries|fields|metric|labels)");
    private static final Pattern STEPS = Pattern.compile("(?: -?\\d++){3}(?: truncated)?");

    /**
     * Returns null, and consumes nothing, if the query starts in another way.
     *
     * @param subqueries adds a pipeline to the query
     */
    public static @Nullable LogQlOrigin tryParse(
            Arguments text, Function<LogQlOrigin, Subquery> subqueries) {
        if (text.tryMatch(START) == null) return null;
        text.notes().requireThirdVersion();
        text.notes().passed(List.of(), false);
        LogQlOrigin origin =
                text.keyword("metric")
                        ? metric(text, subqueries)
                        : text.keyword("labels") ? labels(text) : events(text);
        if (!text.atEnd()) throw text.unexpected();
        return origin;
    }

    /** Returns a query without the times of its steps, or null if it does not embed LogQL. */
    public static @Nullable String withoutTimes(String query) {
        if (query.startsWith("| logql fields ") || query.startsWith("| logql labels "))
            return query;
        if (!query.startsWith("| logql metric ")) return null;
        int end = query.lastIndexOf('"') + 1;
        return STEPS.matcher(query.substring(end)).matches() ? query.substring(0, end) : null;
    }

    private static LogQlOrigin events(Arguments text) {
        boolean givesEntries = text.keyword("entries");
        if (!givesEntries) text.expectKeyword("fields");
        LogSelection selection =
                LogQlParser.parseLogQuery(text.string().text(), LogQlContext.of(text.notes()));
        var labels = new ArrayList<String>();
        while (!givesEntries && !text.atEnd()) labels.add(text.string().field());
        return new LogQlOrigin(
                List.of(selection.source()),
                selection.stages(
                        givesEntries
                                ? new EntryOutput(text.keyword("shared"))
                                : new FieldOutput(labels, selection)),
                List.of());
    }

    private static LogQlOrigin labels(Arguments text) {
        LogSelection selection =
                LogQlParser.parseLogQuery(text.string().text(), LogQlContext.of(text.notes()));
        var scan = new LabelStatsScan(text.keyword("bytes"));
        return new LogQlOrigin(List.of(selection.source()), scan.stages(selection), List.of());
    }

    private static LogQlOrigin metric(Arguments text, Function<LogQlOrigin, Subquery> subqueries) {
        MetricExpr expression =
                LogQlParser.parseMetricQuery(text.string().text(), LogQlContext.of(text.notes()));
        var steps = new Steps(nanos(text), nanos(text), nanos(text));
        return new LogQlOrigin(
                List.of(),
                List.of(
                        new MetricStage(
                                expression,
                                steps,
                                text.keyword("truncated"),
                                scan -> subqueries.apply(subquery(scan)))),
                List.of());
    }

    private static long nanos(Arguments text) {
        Word word = text.word();
        if (word.value() instanceof Long nanos) return nanos;
        throw word.invalid(word.quoted() + " is not a time", "Use a whole number of nanoseconds.");
    }

    private static LogQlOrigin subquery(RangeScan scan) {
        return new LogQlOrigin(
                List.of(scan.source()),
                scan.stages(),
                List.of(bound(true, scan.fromNanos()), bound(false, scan.toNanos())));
    }

    private static QueryNotes.TimeBound bound(boolean isStart, long nanos) {
        return new QueryNotes.TimeBound(
                isStart,
                Objects.requireNonNull(TimeExpression.parse(Values.instant(nanos).toString())),
                1);
    }
}
