package io.lynse.query.plan;

import io.lynse.query.api.QueryException;
import io.lynse.query.api.QueryOutcome;
import io.lynse.query.command.Dedup;
import io.lynse.query.command.Head;
import io.lynse.query.command.ParsedQuery;
import io.lynse.query.command.Pipeline;
import io.lynse.query.command.QueryParser;
import io.lynse.query.command.Reverse;
import io.lynse.query.command.Sort;
import io.lynse.query.command.Tail;
import io.lynse.query.expression.ArrayPath;
import io.lynse.query.expression.Row;
import io.lynse.query.expression.WildcardPattern;
import io.lynse.query.stage.AggregateStage;
import io.lynse.query.stage.RowStage;
import io.lynse.query.stage.SortKey;
import io.lynse.query.stage.Stage;
import io.lynse.query.syntax.QueryEnvironment;
import io.lynse.query.transform.EventSelection;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;

/**
 * Plans queries. The coordinator and each shard plan the same text independently, so a change to
 * the split of a query needs a new protocol version.
 */
public final class QueryPlanner {
    private QueryPlanner() {}

    /** Plans the main pipeline of a query. Throws QueryException if the text is invalid. */
    public static QueryPlan plan(String text) {
        return plan(QueryParser.parse(text).main());
    }

    public static QueryPlan plan(Pipeline pipeline) {
        List<Stage> stages = pipeline.stages();
        List<RowStage> prefix = rowWisePrefix(stages);
        var rest = new ArrayList<>(stages.subList(prefix.size(), stages.size()));
        ShardStep step;
        if (!pipeline.readsStreams()) {
            step = new ShardStep.None();
        } else if (!rest.isEmpty() && rest.getFirst() instanceof AggregateStage first) {
            step = new ShardStep.Aggregate(first.aggregation());
            rest.removeFirst();
        } else {
            List<SortKey> keys = List.of();
            if (!rest.isEmpty() && rest.getFirst() instanceof Sort sort) {
                keys = sort.keys();
                rest.removeFirst();
            }
            Stage next = rest.isEmpty() ? null : rest.getFirst();
            if (next instanceof Reverse) rest.removeFirst();
            if (next instanceof Tail tail) rest.set(0, new Tail(tail.count(), true));
            step =
                    new ShardStep.Scan(
                            new RowOrder(
                                    keys, next instanceof Tail || next instanceof Reverse, false),
                            next instanceof Dedup dedup ? dedup.distinctFields() : List.of(),
                            projection(rest));
        }
        return newPlan(pipeline, pipeline.sourcesOrDefault(), prefix, step, rest);
    }

    /**
     * Plans a live query, whose shards scan in the given order. Throws UNSUPPORTED_COMMAND for a
     * command that needs the end of its input, or unbounded state, and for a time range.
     */
    public static QueryPlan planLive(String text, QueryEnvironment environment, RowOrder order) {
        ParsedQuery query = QueryParser.parse(text, environment);
        Pipeline pipeline = query.main();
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
        for (int i = 0; i < stages.size(); i++) {
            if (stages.get(i) instanceof RowStage || stages.get(i) instanceof Head) continue;
            throw notLive("The command '" + pipeline.commands().get(i) + "'");
        }
        if (query.pipelines().size() > 1)
            throw notLive("A subsearch, an automatic span or similar events=true");
        List<RowStage> prefix = rowWisePrefix(stages);
        return newPlan(
                pipeline,
                text.isBlank() ? List.of("*") : pipeline.sourcesOrDefault(),
                prefix,
                ShardStep.Scan.of(order),
                stages.subList(prefix.size(), stages.size()));
    }

    private static QueryException notLive(String subject) {
        return new QueryException(
                QueryException.Code.UNSUPPORTED_COMMAND,
                subject + " cannot run in a live tail.",
                "Use only head and commands that read one event at a time, such as search, where,"
                        + " eval, rex, parse and fields, or run an ordinary query.");
    }

    private static List<RowStage> rowWisePrefix(List<Stage> stages) {
        var prefix = new ArrayList<RowStage>();
        for (Stage stage : stages) {
            if (!(stage instanceof RowStage rowStage)) break;
            prefix.add(rowStage);
        }
        return prefix;
    }

    /** Returns the fields that the stages read, or null if other fields can reach the result. */
    private static @Nullable List<String> projection(List<Stage> stages) {
        var fields = new LinkedHashSet<String>();
        for (Stage stage : stages) {
            Collection<String> reads = stage.reads();
            if (reads == null) return null;
            fields.addAll(reads);
            if (!stage.dropsOtherFields()) continue;
            // What an alias or an array path refers to depends on the other fields of the row.
            boolean hasAlias =
                    fields.stream()
                            .anyMatch(name ->
                                    !Row.resolveAlias(name).equals(name)
                                            || ArrayPath.of(name) != null);
            return hasAlias ? null : List.copyOf(fields);
        }
        return null;
    }

    private static QueryPlan newPlan(
            Pipeline pipeline,
            List<String> sources,
            List<RowStage> prefix,
            ShardStep step,
            List<Stage> rest) {
        QueryOutcome.Type type = pipeline.type();
        return new QueryPlan(
                pipeline,
                sources.stream().map(WildcardPattern::of).toList(),
                new EventSelection(prefix),
                step,
                List.copyOf(rest),
                type,
                type == QueryOutcome.Type.EVENTS ? List.of() : pipeline.columns());
    }
}
