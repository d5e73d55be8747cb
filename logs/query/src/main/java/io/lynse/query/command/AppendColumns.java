package io.lynse.query.command;

import io.lynse.query.budget.CommandMemory;
import io.lynse.query.stage.RowOperator;
import io.lynse.query.stage.Stage;
import io.lynse.query.stage.StageContext;
import io.lynse.query.syntax.Arguments;

import java.util.Collection;
import java.util.List;
import java.util.Map;

/**
 * The command {@code appendcols}, which adds the fields of the subquery's rows to the input rows at
 * the same positions.
 *
 * @param override whether the subquery's value replaces the input's
 */
record AppendColumns(Datasets datasets, boolean override) implements Stage {
    static List<Stage> parse(Arguments arguments) {
        Datasets datasets = Datasets.readOne(arguments, "override");
        return List.of(new AppendColumns(datasets, arguments.option("override", false)));
    }

    private static boolean isInternal(String field) {
        return field.startsWith("_");
    }

    private static List<String> withoutInternal(List<String> fields) {
        return fields.stream().filter(field -> !isInternal(field)).toList();
    }

    @Override
    public Collection<String> reads() {
        return List.of();
    }

    @Override
    public List<String> writes() {
        return withoutInternal(datasets.columns());
    }

    @Override
    public boolean mayWrite(String field) {
        return true;
    }

    @Override
    public RowOperator operator(StageContext context, RowOperator next) {
        return new Operator(this, context, next);
    }

    private static final class Operator implements RowOperator {
        private final AppendColumns stage;
        private final StageContext context;
        private final RowOperator next;
        private final RowGate output;
        private final RowBuffer added;
        private boolean hasRun;
        private int position;

        Operator(AppendColumns stage, StageContext context, RowOperator next) {
            this.stage = stage;
            this.context = context;
            this.next = next;
            output = new RowGate(next::accept);
            added =
                    new RowBuffer(
                            new CommandMemory(
                                    context.budget(),
                                    "appendcols",
                                    "It keeps the rows of the subsearch. Reduce them with stats,"
                                            + " head or fields."));
        }

        private void runSubqueryOnce() {
            if (hasRun) return;
            hasRun = true;
            var keep =
                    new RowGate(row -> {
                        row.keySet().removeIf(AppendColumns::isInternal);
                        added.add(row);
                        return true;
                    });
            Columns.declareAfterInput(
                    context, withoutInternal(stage.datasets.runInOrder(context, keep)));
        }

        @Override
        public boolean accept(Map<String, Object> row) {
            runSubqueryOnce();
            if (position < added.size()) {
                Map<String, Object> fields = added.take(position++);
                if (stage.override) row.putAll(fields);
                else fields.forEach(row::putIfAbsent);
            }
            return output.test(row);
        }

        @Override
        public void finish() {
            runSubqueryOnce();
            while (output.isOpen() && position < added.size()) output.test(added.take(position++));
            added.close();
            next.finish();
        }
    }
}
