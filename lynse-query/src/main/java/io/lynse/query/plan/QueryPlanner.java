package io.lynse.query.plan;

import io.lynse.query.aggregate.Aggregation;
import io.lynse.query.api.QueryException;
import io.lynse.query.api.QueryOutcome;
import io.lynse.query.expression.Row;
import io.lynse.query.expression.WildcardPattern;
import io.lynse.query.syntax.Pipeline;
import io.lynse.query.syntax.QueryParser;
import io.lynse.query.syntax.Stage;
import io.lynse.query.transform.EventSelection;
import io.lynse.query.transform.RowTransform;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;

/**
 * Plans queries. The coordinator and each shard plan the same text independently, so a change to
 * the split of a query needs a new protocol version.
 */
public final class QueryPlanner {
    private QueryPlanner() {}

    /** Plans a query. Throws QueryException if the text is invalid. */
    public static QueryPlan plan(String text) {
        Pipeline pipeline = QueryParser.parse(text);
        List<Stage> stages = pipeline.stages();
        List<Stage.RowWise> prefix = rowWisePrefix(stages);
        List<Stage> rest = stages.subList(prefix.size(), stages.size());
        Aggregation aggregation = rest.isEmpty() ? null : Aggregation.of(rest.getFirst());
        ShardStep step;
        if (aggregation != null) {
            step = new ShardStep.Aggregate(aggregation);
            rest = rest.subList(1, rest.size());
        } else {
            List<Stage.SortKey> keys = List.of();
            if (!rest.isEmpty() && rest.getFirst() instanceof Stage.Sort sort) {
                keys = sort.keys();
                rest = rest.subList(1, rest.size());
            }
            step = scan(keys, rest);
        }
        return withColumns(pipeline.sourcesOrDefault(), prefix, step, rest, pipeline);
    }

    /**
     * Plans a live query, whose shards scan in the given order. Throws UNSUPPORTED_COMMAND for a
     * command that needs the end of its input, or unbounded state, and for a time range.
     */
    public static QueryPlan planLive(String text, RowOrder order) {
        Pipeline pipeline = QueryParser.parse(text);
        List<Stage> stages = pipeline.stages();
        if (!pipeline.timeBounds().isEmpty()) {
            throw new QueryException(
                    QueryException.Code.UNSUPPORTED_COMMAND,
                    "The time range at position "
                            + pipeline.timeBounds().getFirst().position()
                            + " cannot apply to a live tail.",
                    "Remove it. The parameter 'from' limits the stored events that are sent"
                            + " first.");
        }
        for (Stage stage : stages) {
            if (stage instanceof Stage.RowWise || stage instanceof Stage.Head) continue;
            throw new QueryException(
                    QueryException.Code.UNSUPPORTED_COMMAND,
                    "The command '" + stage.command() + "' cannot run in a live tail.",
                    "Use only search, where, eval, rex, parse, fields, table, rename, fillnull, bin"
                            + " and head, or run an ordinary query.");
        }
        List<Stage.RowWise> prefix = rowWisePrefix(stages);
        return withColumns(
                text.isBlank() ? List.of("*") : pipeline.sourcesOrDefault(),
                prefix,
                ShardStep.Scan.of(order),
                stages.subList(prefix.size(), stages.size()),
                pipeline);
    }

    private static List<Stage.RowWise> rowWisePrefix(List<Stage> stages) {
        return stages.stream()
                .takeWhile(Stage.RowWise.class::isInstance)
                .map(Stage.RowWise.class::cast)
                .toList();
    }

    private static ShardStep.Scan scan(List<Stage.SortKey> keys, List<Stage> rest) {
        Stage next = rest.isEmpty() ? null : rest.getFirst();
        return new ShardStep.Scan(
                new RowOrder(keys, next instanceof Stage.Tail, false),
                next instanceof Stage.Dedup dedup ? dedup.fields() : List.of(),
                projection(rest));
    }

    /** Returns the fields that the stages read, or null if other fields can reach the result. */
    private static @Nullable List<String> projection(List<Stage> stages) {
        var fields = new LinkedHashSet<String>();
        for (Stage stage : stages) {
            fields.addAll(reads(stage));
            boolean dropsOtherFields =
                    stage instanceof Stage.Table || Aggregation.of(stage) != null;
            if (!dropsOtherFields) continue;
            // What an alias refers to depends on the other fields of the row.
            boolean hasAlias =
                    fields.stream().anyMatch(name -> !Row.resolveAlias(name).equals(name));
            return hasAlias ? null : List.copyOf(fields);
        }
        return null;
    }

    static Collection<String> reads(Stage stage) {
        return switch (stage) {
            case Stage.RowWise rowWise -> RowTransform.of(rowWise).reads();
            case Stage.Sort sort -> sort.keys().stream().map(Stage.SortKey::field).toList();
            case Stage.Dedup dedup -> dedup.fields();
            case Stage.Head _, Stage.Tail _ -> List.of();
            case Stage.Stats _, Stage.Timechart _, Stage.Top _ ->
                    Objects.requireNonNull(Aggregation.of(stage)).reads();
        };
    }

    private static QueryPlan withColumns(
            List<String> sources,
            List<Stage.RowWise> prefix,
            ShardStep step,
            List<Stage> rest,
            Pipeline pipeline) {
        QueryOutcome.Type type = QueryOutcome.Type.EVENTS;
        List<String> columns = List.of();
        for (Stage stage : pipeline.stages()) {
            Aggregation aggregation = Aggregation.of(stage);
            if (aggregation != null) {
                type =
                        aggregation.isTimechart()
                                ? QueryOutcome.Type.TIMECHART
                                : QueryOutcome.Type.AGGREGATE;
                columns = aggregation.columns();
            } else if (type != QueryOutcome.Type.EVENTS && stage instanceof Stage.RowWise rowWise) {
                columns = RowTransform.of(rowWise).columnsAfter(columns);
            }
        }
        return new QueryPlan(
                pipeline,
                sources.stream().map(WildcardPattern::of).toList(),
                new EventSelection(prefix),
                step,
                rest,
                type,
                columns);
    }
}
