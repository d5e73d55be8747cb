package io.lynse.query.command;

import io.lynse.model.text.Embedder;
import io.lynse.query.aggregate.GroupSource;
import io.lynse.query.api.QueryOutcome;
import io.lynse.query.budget.CommandMemory;
import io.lynse.query.budget.QueryBudget;
import io.lynse.query.expression.Row;
import io.lynse.query.lookup.LookupSession;
import io.lynse.query.stage.RowOperator;
import io.lynse.query.stage.Stage;
import io.lynse.query.stage.StageContext;
import io.lynse.query.stage.StageScope;
import io.lynse.query.syntax.Arguments;
import io.lynse.query.syntax.Subquery;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** The command {@code appendpipe}, which adds the output of some stages for the same input. */
record AppendPipe(List<Stage> stages) implements Stage {
    static List<Stage> parse(Arguments arguments) {
        // There are no previews, so this option has no effect.
        arguments.options("run_in_preview");
        return List.of(new AppendPipe(PipelineBuilder.stagesInBrackets(arguments)));
    }

    @Override
    public @Nullable Collection<String> reads() {
        var fields = new LinkedHashSet<String>();
        for (Stage stage : stages) {
            Collection<String> read = stage.reads();
            if (read == null) return null;
            fields.addAll(read);
            if (stage.dropsOtherFields()) break;
        }
        return fields;
    }

    @Override
    public List<String> expects() {
        return stages.isEmpty() ? List.of() : stages.getFirst().expects();
    }

    @Override
    public List<String> writes() {
        return columnsAfter(List.of());
    }

    @Override
    public boolean mayWrite(String field) {
        return stages.stream().anyMatch(stage -> stage.mayWrite(field));
    }

    @Override
    public List<String> columnsAfter(List<String> columns) {
        List<String> added = columns;
        for (Stage stage : stages) added = stage.columnsAfter(added);
        return Columns.union(columns, added);
    }

    @Override
    public QueryOutcome.Type typeAfter(QueryOutcome.Type input) {
        return Append.afterNewRows(input);
    }

    @Override
    public RowOperator operator(StageContext context, RowOperator next) {
        var added =
                new RowBuffer(
                        new CommandMemory(
                                context.budget(),
                                "appendpipe",
                                "It keeps the rows that it adds. Reduce them with stats or head."));
        var contexts = new ArrayList<InnerContext>();
        Supplier<@Nullable List<String>> columns = context::inputColumns;
        for (Stage stage : stages) {
            contexts.add(new InnerContext(context, stage, columns));
            columns = contexts.getLast()::outputColumns;
        }
        Supplier<@Nullable List<String>> addedColumns = columns;
        RowOperator inner = RowOperator.of(row -> added.add(row) >= 0, () -> {});
        for (int i = stages.size() - 1; i >= 0; i--)
            inner = contexts.get(i).scope.around(stages.get(i).operator(contexts.get(i), inner));
        RowOperator first = inner;
        var copies = new RowGate(row -> first.accept(new LinkedHashMap<>(row)));
        var output = new RowGate(next::accept);
        return RowOperator.of(
                row -> {
                    copies.test(row);
                    return output.test(row);
                },
                () -> {
                    if (output.isOpen()) {
                        first.finish();
                        Columns.declareAfterInput(
                                context, Objects.requireNonNullElse(addedColumns.get(), List.of()));
                        added.drain(output);
                    }
                    added.close();
                    next.finish();
                });
    }

    /** The context of a stage in the brackets, which has columns of its own. */
    private static final class InnerContext implements StageContext {
        private final StageContext outer;
        private final Stage stage;
        private final StageScope scope = new StageScope();
        private final Supplier<@Nullable List<String>> input;
        private @Nullable List<String> declared;

        InnerContext(StageContext outer, Stage stage, Supplier<@Nullable List<String>> input) {
            this.outer = outer;
            this.stage = stage;
            this.input = input;
        }

        @Nullable List<String> outputColumns() {
            if (declared != null) return declared;
            List<String> columns = input.get();
            if (columns != null) return stage.columnsAfter(columns);
            return stage.dropsOtherFields() ? stage.columnsAfter(List.of()) : null;
        }

        @Override
        public QueryBudget budget() {
            return outer.budget();
        }

        @Override
        public Row newRow() {
            return scope.newRow();
        }

        @Override
        public Embedder embedder() {
            return outer.embedder();
        }

        @Override
        public LookupSession lookups() {
            return outer.lookups();
        }

        @Override
        public long rowsWanted() {
            return Long.MAX_VALUE;
        }

        @Override
        public @Nullable List<String> inputColumns() {
            return input.get();
        }

        @Override
        public void declareColumns(List<String> columns) {
            if (!columns.isEmpty()) declared = List.copyOf(columns);
        }

        @Override
        public void markApproximate() {
            outer.markApproximate();
        }

        @Override
        public List<String> run(Subquery subquery, Predicate<Map<String, Object>> consumer) {
            return outer.run(subquery, consumer);
        }

        @Override
        public GroupSource groupsOf(Subquery subquery) {
            return outer.groupsOf(subquery);
        }
    }
}
