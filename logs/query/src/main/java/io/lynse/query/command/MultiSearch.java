package io.lynse.query.command;

import io.lynse.events.model.LogEvent;
import io.lynse.query.api.QueryOutcome;
import io.lynse.query.budget.CommandMemory;
import io.lynse.query.expression.Values;
import io.lynse.query.stage.SourceStage;
import io.lynse.query.stage.Stage;
import io.lynse.query.stage.StageContext;
import io.lynse.query.syntax.Arguments;
import io.lynse.query.syntax.Subquery;

import org.jspecify.annotations.Nullable;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * The command {@code multisearch}, and {@code union} at the start of a pipeline. If all subqueries
 * return events, it merges them by time. Otherwise one follows the other.
 */
record MultiSearch(Datasets datasets) implements SourceStage {
    static List<Stage> parse(Arguments arguments) {
        return List.of(new MultiSearch(Datasets.readSeveral(arguments)));
    }

    private boolean returnsEvents() {
        return datasets.subqueries().stream()
                .allMatch(subquery -> subquery.type() == QueryOutcome.Type.EVENTS);
    }

    @Override
    public List<String> writes() {
        return datasets.columns();
    }

    @Override
    public boolean mayWrite(String field) {
        return true;
    }

    @Override
    public QueryOutcome.Type typeAfter(QueryOutcome.Type input) {
        return returnsEvents() ? QueryOutcome.Type.EVENTS : QueryOutcome.Type.AGGREGATE;
    }

    @Override
    public void generate(StageContext context, Predicate<Map<String, Object>> consumer) {
        if (!returnsEvents()) {
            context.declareColumns(datasets.runInOrder(context, new RowGate(consumer)));
            return;
        }
        var memory =
                new CommandMemory(
                        context.budget(), "multisearch", "Use fewer subsearches, or use append.");
        var cursors = new ArrayList<RowCursor>();
        try {
            for (Subquery subquery : datasets.subqueries())
                cursors.add(
                        new RowCursor(
                                rows -> datasets.run(subquery, context, rows),
                                context.budget(),
                                memory));
            for (RowCursor cursor = earliest(cursors);
                    cursor != null && consumer.test(cursor.take());
                    cursor = earliest(cursors)) memory.checkDeadline();
        } finally {
            cursors.forEach(RowCursor::close);
            memory.releaseAll();
        }
    }

    /** A row without a time is the earliest. Of equal times, the first subquery has precedence. */
    private static @Nullable RowCursor earliest(List<RowCursor> cursors) {
        RowCursor best = null;
        Instant bestTime = Instant.MAX;
        for (RowCursor cursor : cursors) {
            Map<String, Object> row = cursor.peek();
            if (row == null) continue;
            Instant time = Values.time(row.get(LogEvent.TIME));
            if (time == null) return cursor;
            if (!time.isBefore(bestTime)) continue;
            best = cursor;
            bestTime = time;
        }
        return best;
    }
}
