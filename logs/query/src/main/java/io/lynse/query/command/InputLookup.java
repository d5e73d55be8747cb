package io.lynse.query.command;

import io.lynse.query.api.QueryOutcome;
import io.lynse.query.expression.Row;
import io.lynse.query.lookup.LookupTable;
import io.lynse.query.stage.RowOperator;
import io.lynse.query.stage.SourceStage;
import io.lynse.query.stage.Stage;
import io.lynse.query.stage.StageContext;
import io.lynse.query.syntax.Arguments;
import io.lynse.query.syntax.Word;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * The command {@code inputlookup}, which supplies the rows of a table.
 *
 * @param start the number of the table's rows to skip
 * @param rowsMax how many rows that meet the condition are supplied
 * @param strict whether a table that does not exist is an error
 */
record InputLookup(String table, @Nullable Search where, int start, int rowsMax, boolean strict)
        implements SourceStage {

    static List<Stage> parse(Arguments arguments) {
        arguments.options("append", "start", "max", "strict");
        String table = Lookup.readTableName(arguments);
        boolean hasCondition = arguments.keyword("where");
        boolean appends = arguments.option("append", false) && !arguments.startsPipeline();
        int start = arguments.option("start", 0);
        int rowsMax = arguments.option("max", Integer.MAX_VALUE);
        boolean strict = arguments.option("strict", true);
        var source =
                new InputLookup(
                        table, hasCondition ? condition(arguments) : null, start, rowsMax, strict);
        return List.of(appends ? new Appending(source) : source);
    }

    private static Search condition(Arguments arguments) {
        if (arguments.atEnd()) throw arguments.unexpected();
        Word position = arguments.here();
        int bounds = arguments.notes().timeBounds().size();
        var search = new Search(arguments.search());
        if (arguments.notes().timeBounds().size() > bounds)
            throw position.invalid(
                    "a time range does not apply to a lookup table", "Compare a column instead.");
        return search;
    }

    @Override
    public boolean mayWrite(String field) {
        return true;
    }

    @Override
    public QueryOutcome.Type typeAfter(QueryOutcome.Type input) {
        return QueryOutcome.Type.AGGREGATE;
    }

    private @Nullable LookupTable load(StageContext context) {
        return strict ? context.lookups().require(table) : context.lookups().find(table);
    }

    @Override
    public void generate(StageContext context, Predicate<Map<String, Object>> consumer) {
        LookupTable stored = load(context);
        if (stored == null) return;
        context.declareColumns(stored.columns());
        emit(stored, context, consumer);
    }

    private void emit(
            LookupTable stored, StageContext context, Predicate<Map<String, Object>> consumer) {
        Predicate<Row> test = where == null ? _ -> true : where.compile();
        var row = new Row();
        LookupTable.Cursor rows = stored.rows();
        for (int index = 0, supplied = 0; rows.hasNext() && supplied < rowsMax; index++) {
            context.budget().checkDeadline(index);
            List<@Nullable Object> cells = rows.next();
            if (index < start) continue;
            var fields = new LinkedHashMap<String, Object>();
            for (int i = 0; i < cells.size(); i++)
                Columns.set(fields, stored.columns().get(i), cells.get(i));
            if (!test.test(row.reset(fields))) continue;
            supplied++;
            if (!consumer.test(fields)) return;
        }
    }

    /** The form with {@code append=true}, whose rows follow its input. */
    private record Appending(InputLookup source) implements Stage {
        @Override
        public Collection<String> reads() {
            return List.of();
        }

        @Override
        public boolean mayWrite(String field) {
            return true;
        }

        @Override
        public QueryOutcome.Type typeAfter(QueryOutcome.Type input) {
            return Append.afterNewRows(input);
        }

        @Override
        public RowOperator operator(StageContext context, RowOperator next) {
            LookupTable stored = source.load(context);
            if (stored == null) return next;
            var output = new RowGate(next::accept);
            return RowOperator.of(
                    output,
                    () -> {
                        Columns.declareAfterInput(context, stored.columns());
                        if (output.isOpen()) source.emit(stored, context, output);
                        next.finish();
                    });
        }
    }
}
