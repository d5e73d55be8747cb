package io.lynse.query.execution;

import io.lynse.events.model.LogEvent;
import io.lynse.query.api.QueryException;
import io.lynse.query.budget.QueryBudget;
import io.lynse.query.expression.Values;
import io.lynse.query.syntax.Subquery;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Collects the distinct rows of a subquery whose result is sent to the shards. Not thread-safe. */
final class SubsearchRows {
    /** A list of values is one hash lookup, so it can be long. */
    static final int ROWS_MAX = 50_000;

    /** Each row with several fields is a separate test of every event. */
    static final int WIDE_ROWS_MAX = 10_000;

    static final int CHARS_MAX = 2 << 20;

    private final Subquery subquery;
    private final QueryBudget budget;
    private final Set<Map<String, Object>> rows = new LinkedHashSet<>();
    private int wideRows;
    private long chars;

    SubsearchRows(Subquery subquery, QueryBudget budget) {
        this.subquery = subquery;
        this.budget = budget;
    }

    /** Always returns true. Throws QUERY_MEMORY_EXCEEDED at a limit. */
    boolean add(Map<String, Object> row) {
        Map<String, Object> kept = subquery.isProbe() ? row : searched(row);
        if (!rows.add(kept)) return true;
        budget.reserve(QueryBudget.sizeOf(kept));
        kept.forEach((field, value) -> chars += field.length() + Values.text(value).length());
        if (kept.size() > 1 || kept.containsKey("query") || kept.containsKey("search")) wideRows++;
        if (rows.size() > ROWS_MAX) throw exceeded(ROWS_MAX + " different rows");
        if (wideRows > WIDE_ROWS_MAX)
            throw exceeded(
                    WIDE_ROWS_MAX + " different rows that have several fields or are searches");
        if (chars > CHARS_MAX) throw exceeded(CHARS_MAX + " characters");
        return true;
    }

    /** Returns the values as text. As in Splunk, the time and the line are not searched for. */
    private Map<String, Object> searched(Map<String, Object> row) {
        var texts = new TreeMap<String, Object>();
        row.forEach((field, value) ->
                texts.put(
                        field,
                        value instanceof List<?> list
                                ? list.stream().map(Values::text).toList()
                                : Values.text(value)));
        if (subquery.columns().size() != 1) {
            texts.remove(LogEvent.TIME);
            texts.remove(LogEvent.RAW);
        }
        return texts;
    }

    private QueryException exceeded(String limit) {
        return new QueryException(
                QueryException.Code.QUERY_MEMORY_EXCEEDED,
                "The subsearch at position "
                        + Math.abs(subquery.position())
                        + " returns more than "
                        + limit
                        + ".",
                "End it with | fields NAME, narrow its search, or use join or stats instead.");
    }

    /**
     * Refuses rows with which a deletion would match more than equal values. The messages quote no
     * value, because a value can be the secret that is to be deleted.
     *
     * @param resultColumns the columns that the subquery reported after it had run
     */
    void requireLiteralValues(List<String> resultColumns) {
        if (subquery.isProbe() || rows.isEmpty()) return;
        List<String> columns = resultColumns.isEmpty() ? subquery.columns() : resultColumns;
        if (columns.isEmpty())
            throw refused("does not name its columns", "End it with | fields NAME.");
        for (String column : columns) {
            if (column.equals("search") || column.equals("query")) {
                throw refused(
                        "has the column '" + column + "', whose values would be read as searches",
                        "Remove format and return $FIELD. To compare a field of this name, rename"
                                + " the column and write FIELD IN [search ...].");
            }
            for (Map<String, Object> row : rows) requireLiteralValue(column, row.get(column));
        }
    }

    private void requireLiteralValue(String column, @Nullable Object value) {
        if (value == null) {
            throw refused(
                    "has a row without a value to compare in the column '" + column + "'",
                    "Check the spelling, or add | where isnotnull(FIELD) to the subsearch. _time"
                            + " and _raw are compared only as the single column.");
        }
        for (Object element : value instanceof List<?> list ? list : List.of(value)) {
            String text = String.valueOf(element);
            if (text.isBlank() || text.contains("*")) {
                throw refused(
                        "has a blank value or a value with * in the column '" + column + "'",
                        "Exclude that row from the subsearch. Then delete its events with"
                                + " | where FIELD = \"VALUE\", which has no wildcards.");
            }
        }
    }

    private QueryException refused(String problem, String suggestion) {
        return new QueryException(
                QueryException.Code.INVALID_QUERY,
                "Nothing was deleted, because the subsearch at position %d %s."
                        .formatted(subquery.position(), problem),
                suggestion);
    }

    List<Map<String, Object>> toList() {
        return List.copyOf(rows);
    }
}
