package io.lynse.query.command;

import io.lynse.query.api.QueryOutcome;
import io.lynse.query.stage.RowOperator;
import io.lynse.query.stage.Stage;
import io.lynse.query.stage.StageContext;
import io.lynse.query.syntax.Arguments;

import java.util.Collection;
import java.util.List;

/**
 * The command {@code append}, and {@code union} after other commands. The rows of the subqueries
 * follow the input, and are not kept.
 */
record Append(Datasets datasets) implements Stage {
    static List<Stage> parse(Arguments arguments) {
        return List.of(new Append(Datasets.readOne(arguments)));
    }

    static List<Stage> parseUnion(Arguments arguments) {
        Datasets datasets = Datasets.readSeveral(arguments);
        boolean suppliesAllRows = arguments.startsPipeline() && datasets.subqueries().size() > 1;
        return List.of(suppliesAllRows ? new MultiSearch(datasets) : new Append(datasets));
    }

    @Override
    public Collection<String> reads() {
        return List.of();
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
        return afterNewRows(input);
    }

    /** Returns the type of a result to which a command has added rows. These may have no time. */
    static QueryOutcome.Type afterNewRows(QueryOutcome.Type input) {
        return input == QueryOutcome.Type.TIMECHART ? QueryOutcome.Type.AGGREGATE : input;
    }

    @Override
    public RowOperator operator(StageContext context, RowOperator next) {
        var output = new RowGate(next::accept);
        return RowOperator.of(
                output,
                () -> {
                    Columns.declareAfterInput(context, datasets.runInOrder(context, output));
                    next.finish();
                });
    }
}
