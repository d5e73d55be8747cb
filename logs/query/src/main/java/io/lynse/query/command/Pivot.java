package io.lynse.query.command;

import io.lynse.query.budget.CommandMemory;
import io.lynse.query.budget.QueryBudget;
import io.lynse.query.budget.QueryWork;
import io.lynse.query.expression.Multivalues;
import io.lynse.query.expression.Row;
import io.lynse.query.expression.Values;
import io.lynse.query.stage.RowOperator;
import io.lynse.query.stage.Stage;
import io.lynse.query.stage.StageContext;
import io.lynse.query.stage.TableStage;
import io.lynse.query.syntax.Arguments;
import io.lynse.query.syntax.Word;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;

/**
 * The command {@code xyseries}, and the last stage of {@code chart}. It returns a row for each
 * value of {@code x}, with a column for each data field and each value of {@code y}.
 *
 * @param format the name of a column, with placeholders for the data field and the series
 * @param counts the data fields whose empty cells are 0
 * @param lastSeries the series whose columns follow the sorted ones
 */
record Pivot(
        String command,
        String x,
        String y,
        List<String> data,
        String format,
        List<String> counts,
        List<String> lastSeries)
        implements TableStage {
    private static final String FIELD = "$AGG$";
    private static final String SERIES = "$VAL$";
    private static final int ROW_BYTES = 224;
    private static final int CELL_BYTES = 72;
    private static final int COLUMN_BYTES = 192;

    /** The values of the data fields in one row, by series. */
    private record Cells(Object x, Map<String, List<@Nullable Object>> bySeries) {}

    static List<Stage> parse(Arguments arguments) {
        // In Splunk, grouped only declares that the input is sorted.
        arguments.options("sep", "format", "grouped");
        String x = arguments.field();
        arguments.symbol(",");
        String y = arguments.field();
        arguments.symbol(",");
        List<String> data = arguments.fields();
        String format = readFormat(arguments, data.size());
        return List.of(new Pivot(arguments.command(), x, y, data, format, List.of(), List.of()));
    }

    /** The options only apply if there are several data fields. */
    static String readFormat(Arguments arguments, int fieldCount) {
        if (fieldCount == 1) return SERIES;
        Word format = arguments.option("format");
        if (format == null) return FIELD + arguments.option("sep", ": ") + SERIES;
        if (isOnce(FIELD, format.text()) && isOnce(SERIES, format.text())) return format.text();
        throw format.invalid(
                "the format must contain $AGG$ and $VAL$ once", "Example: format=$VAL$_$AGG$");
    }

    private static boolean isOnce(String part, String text) {
        return text.contains(part) && text.indexOf(part) == text.lastIndexOf(part);
    }

    @Override
    public Collection<String> reads() {
        return Columns.union(List.of(x, y), data);
    }

    @Override
    public boolean mayWrite(String field) {
        return true;
    }

    @Override
    public List<String> columnsAfter(List<String> columns) {
        return List.of(x);
    }

    @Override
    public RowOperator operator(StageContext context, RowOperator next) {
        return new Operator(this, context, next);
    }

    private static final class Operator implements RowOperator {
        private final Pivot pivot;
        private final StageContext context;
        private final RowOperator next;
        private final CommandMemory memory;
        private final Map<@Nullable Object, Cells> rows = new LinkedHashMap<>();

        /** Each name maps to itself, so that all rows share one string. */
        private final Map<String, String> series = new HashMap<>();

        private final Row row;

        Operator(Pivot pivot, StageContext context, RowOperator next) {
            this.pivot = pivot;
            this.context = context;
            this.next = next;
            row = context.newRow();
            memory =
                    new CommandMemory(
                            context.budget(),
                            pivot.command,
                            "It keeps the whole table. Use fields with fewer values.");
        }

        @Override
        public boolean accept(Map<String, Object> fields) {
            Object x = row.reset(fields).get(pivot.x);
            List<Object> names = Multivalues.elements(row.get(pivot.y));
            if (x == null || names.isEmpty()) return true;
            Cells cells = rows.get(Values.groupKey(x));
            if (cells == null) {
                memory.reserve(ROW_BYTES + 2 * QueryBudget.sizeOf(x));
                cells = new Cells(x, new HashMap<>());
                rows.put(Values.groupKey(x), cells);
            }
            List<@Nullable Object> values = new ArrayList<>(pivot.data.size());
            for (String field : pivot.data) values.add(row.get(field));
            long bytes = CELL_BYTES + QueryBudget.sizeOf(values);
            for (Object name : names) {
                memory.checkDeadline();
                memory.reserve(bytes);
                String shared = series.computeIfAbsent(Values.text(name), this::newSeries);
                List<@Nullable Object> replaced = cells.bySeries.put(shared, values);
                if (replaced != null) memory.release(CELL_BYTES + QueryBudget.sizeOf(replaced));
            }
            return true;
        }

        private String newSeries(String name) {
            memory.reserve(COLUMN_BYTES + QueryBudget.sizeOf(name));
            return name;
        }

        @Override
        public void finish() {
            var sorted = new ArrayList<>(series.keySet());
            sorted.sort(
                    Comparator.<String>comparingInt(pivot.lastSeries::indexOf)
                            .thenComparing((a, b) -> Values.compareForSort(a, b, false))
                            .thenComparing(Values::compareText));
            List<String> columns = columns(sorted);
            context.declareColumns(columns);
            var ranks = new HashMap<String, Integer>();
            for (String name : sorted) ranks.put(name, ranks.size());
            for (Cells cells : rows.values()) {
                if (!next.accept(toRow(cells, sorted, ranks, columns))) break;
            }
            rows.clear();
            series.clear();
            memory.releaseAll();
            next.finish();
        }

        private List<String> columns(List<String> sortedSeries) {
            var columns = new LinkedHashSet<>(List.of(pivot.x));
            for (String field : pivot.data) {
                for (String name : sortedSeries) {
                    memory.checkDeadline();
                    String template = pivot.format.replace(FIELD, field);
                    // The name of the field can contain the placeholder too.
                    long places = template.split(Pattern.quote(SERIES), -1).length - 1L;
                    QueryWork.requireRoom(places * QueryBudget.sizeOf(name));
                    String column = template.replace(SERIES, name);
                    memory.reserve(COLUMN_BYTES + QueryBudget.sizeOf(column));
                    if (!columns.add(column)) throw Columns.duplicate(pivot.command, column);
                }
            }
            return List.copyOf(columns);
        }

        /** Visits the empty cells only if they are 0, because a large table is mostly empty. */
        private Map<String, Object> toRow(
                Cells cells,
                List<String> sortedSeries,
                Map<String, Integer> ranks,
                List<String> columns) {
            var result = new LinkedHashMap<String, Object>();
            result.put(columns.getFirst(), cells.x);
            var filled = new ArrayList<>(cells.bySeries.keySet());
            filled.sort(Comparator.comparing(ranks::get));
            for (int i = 0; i < pivot.data.size(); i++) {
                boolean counts = pivot.counts.contains(pivot.data.get(i));
                for (String name : counts ? sortedSeries : filled) {
                    memory.checkDeadline();
                    List<@Nullable Object> values = cells.bySeries.get(name);
                    int column = 1 + i * ranks.size() + Objects.requireNonNull(ranks.get(name));
                    Columns.set(
                            result,
                            columns.get(column),
                            values == null ? Long.valueOf(0) : values.get(i));
                }
            }
            return result;
        }
    }
}
