package io.lynse.query.command;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.request.Deadline;
import io.lynse.query.api.QueryException;
import io.lynse.query.budget.CommandMemory;
import io.lynse.query.expression.Values;
import io.lynse.query.lookup.LookupTable;
import io.lynse.query.lookup.LookupTables;
import io.lynse.query.stage.RowOperator;
import io.lynse.query.stage.Stage;
import io.lynse.query.stage.StageContext;
import io.lynse.query.syntax.Arguments;
import io.lynse.query.syntax.Suggestions;
import io.lynse.query.syntax.Word;

import org.jspecify.annotations.Nullable;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The command {@code outputlookup}. It passes its rows on, and keeps them until the whole query has
 * succeeded. An ordinary run refuses it, so only a caller that has checked the permission can
 * write.
 *
 * @param position identifies the command within the query
 * @param rowsMax how many of the first rows are written
 * @param joinsMultivalues whether a multivalue is written as one text
 */
public record OutputLookup(
        String table,
        int position,
        boolean append,
        EmptyResult ifEmpty,
        int rowsMax,
        boolean joinsMultivalues)
        implements Stage {

    /** What a result without rows does to the table. */
    public enum EmptyResult {
        WRITE,
        DELETE,
        KEEP
    }

    private static final Map<String, Boolean> JOINS_BY_FORMAT =
            Map.of("splunk_sv_csv", true, "splunk_mv_csv", false);

    static List<Stage> parse(Arguments arguments) {
        // Splunk's createinapp selects the directory of a new table.
        arguments.options(
                "append",
                "create_empty",
                "override_if_empty",
                "max",
                "output_format",
                "createinapp");
        int position = arguments.here().position();
        String table = Lookup.readTableName(arguments);
        boolean append = arguments.option("append", false);
        boolean creates = arguments.option("create_empty", true);
        boolean overrides = arguments.option("override_if_empty", true);
        boolean _ = arguments.option("createinapp", true);
        EmptyResult ifEmpty = EmptyResult.KEEP;
        if (overrides && creates) ifEmpty = EmptyResult.WRITE;
        else if (overrides && !append) ifEmpty = EmptyResult.DELETE;
        int rowsMax = arguments.option("max", 0);
        Word format = arguments.option("output_format");
        return List.of(
                new OutputLookup(
                        table,
                        position,
                        append,
                        ifEmpty,
                        rowsMax == 0 ? Integer.MAX_VALUE : rowsMax,
                        format != null && format.lookUp("output format", JOINS_BY_FORMAT)));
    }

    /** Returns whether the query has the command, which only its main pipeline can have. */
    public static boolean isIn(ParsedQuery query) {
        return query.stages().stream().anyMatch(OutputLookup.class::isInstance);
    }

    /**
     * Rejects the command among stages that can be skipped, or can receive a part of their input.
     */
    static void requireAbsent(List<Stage> nested, Word start) {
        if (nested.stream().noneMatch(OutputLookup.class::isInstance)) return;
        throw start.invalid(
                "a subquery cannot contain outputlookup",
                "Write the table in the main pipeline, or in a query of its own.");
    }

    @Override
    public @Nullable Collection<String> reads() {
        return null;
    }

    @Override
    public RowOperator operator(StageContext context, RowOperator next) {
        var memory =
                new CommandMemory(
                        context.budget(),
                        "outputlookup",
                        "Select the columns with table first, or write fewer rows.");
        var rows = new RowBuffer(memory);
        var output = new RowGate(next::accept);
        return RowOperator.of(
                fields -> {
                    if (rows.size() < rowsMax) rows.add(fields);
                    // The table needs all rows, even if a later head needs no more.
                    return output.test(fields) || rows.size() < rowsMax;
                },
                () -> {
                    next.finish();
                    List<String> columns =
                            Columns.ordered(context.inputColumns(), rows.fieldNames());
                    LookupTable result = encode(rows, columns, memory);
                    context.lookups()
                            .schedule(
                                    position,
                                    (tables, deadline) -> write(result, tables, memory, deadline));
                });
    }

    /** Encodes the rows at once, so that a table over a limit fails before any table is written. */
    private LookupTable encode(RowBuffer rows, List<String> columns, CommandMemory memory) {
        try {
            var builder = new LookupTable.Builder(columns);
            rows.drain(fields -> {
                var cells = new ArrayList<@Nullable Object>(columns.size());
                for (String column : columns) cells.add(cell(fields.get(column)));
                builder.add(cells);
                return true;
            });
            rows.close();
            memory.reserve(builder.bytes());
            return builder.build(Instant.now());
        } catch (LynseException tooLarge) {
            throw notWritten(tooLarge);
        }
    }

    private @Nullable Object cell(@Nullable Object value) {
        if (!joinsMultivalues || !(value instanceof List<?> values)) return value;
        return values.stream().map(Values::text).collect(Collectors.joining(" "));
    }

    private void write(
            LookupTable result, LookupTables tables, CommandMemory memory, Deadline deadline) {
        boolean isEmpty = result.description().rows() == 0;
        try {
            if (isEmpty && ifEmpty == EmptyResult.KEEP) return;
            if (isEmpty && ifEmpty == EmptyResult.DELETE) {
                boolean _ = tables.delete(table, deadline);
            } else if (append || result.columns().isEmpty()) {
                tables.update(
                        table,
                        stored -> stored == null ? result : merged(stored, result, memory),
                        deadline);
            } else {
                tables.put(table, result, deadline);
            }
        } catch (LynseException failed) {
            if (failed.error() instanceof LynseError.InvalidArgument) throw notWritten(failed);
            if (!(failed.error() instanceof LynseError.OutcomeUnknown)) throw failed;
            throw new QueryException(
                    QueryException.Code.QUERY_TIMEOUT,
                    "The lookup table "
                            + Suggestions.quote(table)
                            + " may or may not have been written: "
                            + failed.getMessage(),
                    "Read the table before you run the query again.");
        }
    }

    /** Returns the result with the stored columns, and after the stored rows if it appends. */
    private LookupTable merged(LookupTable stored, LookupTable result, CommandMemory memory) {
        long bytes = 2L * stored.bytes().length + result.bytes().length;
        memory.reserve(bytes);
        List<String> columns = Columns.union(stored.columns(), result.columns());
        var builder = new LookupTable.Builder(columns);
        for (LookupTable part : append ? List.of(stored, result) : List.of(result)) {
            List<Integer> sources = columns.stream().map(part.columns()::indexOf).toList();
            for (LookupTable.Cursor rows = part.rows(); rows.hasNext(); ) {
                memory.checkDeadline();
                List<@Nullable Object> row = rows.next();
                var cells = new ArrayList<@Nullable Object>(columns.size());
                for (int source : sources) cells.add(source < 0 ? null : row.get(source));
                builder.add(cells);
            }
        }
        memory.release(bytes);
        return builder.build(Instant.now());
    }

    private QueryException notWritten(LynseException limit) {
        return new QueryException(
                QueryException.Code.QUERY_MEMORY_EXCEEDED,
                "The lookup table "
                        + Suggestions.quote(table)
                        + " was not written: "
                        + limit.getMessage()
                        + ".",
                null);
    }
}
