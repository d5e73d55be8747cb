package io.lynse.query.command;

import io.lynse.query.budget.CommandMemory;
import io.lynse.query.budget.QueryBudget;
import io.lynse.query.expression.Row;
import io.lynse.query.expression.Values;
import io.lynse.query.stage.RowOperator;
import io.lynse.query.stage.Stage;
import io.lynse.query.stage.StageContext;
import io.lynse.query.stage.TableStage;
import io.lynse.query.syntax.Arguments;
import io.lynse.query.syntax.Word;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The command {@code transpose}, which turns rows into columns.
 *
 * @param rowsMax how many of the first rows to use, or 0 for all
 * @param nameColumn the column for the names of the fields
 * @param headerField the field whose values name the other columns, or null to number them
 * @param includesEmpty whether a field without values gives a row
 */
record Transpose(
        int rowsMax, String nameColumn, @Nullable String headerField, boolean includesEmpty)
        implements TableStage {
    private static final int DEFAULT_ROWS = 5;
    private static final int COLUMN_BYTES = 256;

    static List<Stage> parse(Arguments arguments) {
        arguments.options("column_name", "header_field", "include_empty");
        int rowsMax = arguments.count(DEFAULT_ROWS);
        Word name = arguments.option("column_name");
        Word header = arguments.option("header_field");
        var transpose =
                new Transpose(
                        rowsMax,
                        name == null ? "column" : name.field(),
                        header == null ? null : header.field(),
                        arguments.option("include_empty", true));
        return List.of(transpose);
    }

    @Override
    public @Nullable Collection<String> reads() {
        return null;
    }

    @Override
    public List<String> writes() {
        return List.of(nameColumn);
    }

    @Override
    public boolean mayWrite(String field) {
        return true;
    }

    @Override
    public RowOperator operator(StageContext context, RowOperator next) {
        var memory =
                new CommandMemory(
                        context.budget(),
                        "transpose",
                        "It keeps its rows. Use fewer, as in transpose 100.");
        var rowsByHeader = new LinkedHashMap<String, Map<String, Object>>();
        return RowOperator.of(
                fields -> {
                    memory.checkDeadline();
                    memory.reserve(COLUMN_BYTES + QueryBudget.sizeOf(fields));
                    String header = takeHeader(fields, rowsByHeader.size() + 1);
                    if (header.equals(nameColumn) || rowsByHeader.put(header, fields) != null)
                        throw Columns.duplicate("transpose", header);
                    return rowsByHeader.size() != rowsMax;
                },
                () -> {
                    if (!rowsByHeader.isEmpty()) emit(rowsByHeader, context, memory, next);
                    rowsByHeader.clear();
                    memory.releaseAll();
                    next.finish();
                });
    }

    private String takeHeader(Map<String, Object> fields, int number) {
        Object header = null;
        if (headerField != null) {
            boolean isAlias = !fields.containsKey(headerField);
            header = fields.remove(isAlias ? Row.resolveAlias(headerField) : headerField);
        }
        return header == null ? "row " + number : Values.text(header);
    }

    private void emit(
            Map<String, Map<String, Object>> rowsByHeader,
            StageContext context,
            CommandMemory memory,
            RowOperator next) {
        var names = new HashSet<String>();
        rowsByHeader.values().forEach(fields -> names.addAll(fields.keySet()));
        context.declareColumns(Columns.union(writes(), rowsByHeader.keySet()));
        for (String name : Columns.ordered(context.inputColumns(), names)) {
            if (name.equals(headerField)) continue;
            var row = new LinkedHashMap<String, Object>();
            rowsByHeader.forEach((header, fields) -> {
                memory.checkDeadline();
                Columns.set(row, header, fields.get(name));
            });
            if (!includesEmpty && row.values().stream().allMatch(""::equals)) continue;
            row.putFirst(nameColumn, name);
            if (!next.accept(row)) return;
        }
    }
}
