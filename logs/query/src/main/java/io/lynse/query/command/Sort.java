package io.lynse.query.command;

import io.lynse.query.budget.QueryBudget;
import io.lynse.query.budget.QueryWork;
import io.lynse.query.expression.Row;
import io.lynse.query.stage.RowOperator;
import io.lynse.query.stage.SortKey;
import io.lynse.query.stage.Stage;
import io.lynse.query.stage.StageContext;
import io.lynse.query.syntax.Arguments;
import io.lynse.query.syntax.Word;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** The command {@code sort}. It is stable. If it is the first, each shard sorts its part. */
public record Sort(List<SortKey> keys) implements Stage {
    private static final int ENTRY_BYTES = 128;
    private static final Pattern BY = Pattern.compile("(?i)by\\s++[^,|]");
    private static final Pattern TYPE = Pattern.compile("(?i)(?:auto|num|str|ip)(?=\\()");

    static List<Stage> parse(Arguments arguments) {
        arguments.options("limit");
        Integer count = arguments.tryCount();
        boolean hasBy = arguments.at(BY) && arguments.keyword("by");
        if (count != null || hasBy) arguments.notes().requireThirdVersion();
        var sort = new Sort(keys(arguments, hasBy));
        int limit = Head.limit(arguments, count, 0);
        return limit == 0 ? List.of(sort) : List.of(sort, new Head(limit));
    }

    /**
     * Reads the keys. As in SQL, {@code desc} reverses the key before it. But if the only direction
     * follows the last key, it reverses all keys, as in Splunk.
     *
     * @param alwaysPerKey whether the rule of SQL applies in that case too
     */
    static List<SortKey> keys(Arguments arguments, boolean alwaysPerKey) {
        var keys = new ArrayList<SortKey>();
        boolean perKey = alwaysPerKey;
        while (true) {
            keys.add(key(arguments));
            boolean reverses = arguments.keyword("desc", "d");
            boolean hasDirection = reverses || arguments.keyword("asc");
            boolean hasComma = arguments.symbol(",");
            boolean continues =
                    hasComma
                            || arguments.atSymbol('-')
                            || arguments.atSymbol('+')
                            || arguments.atField();
            if (hasDirection || (continues && !hasComma)) arguments.notes().requireThirdVersion();
            perKey |= hasDirection && continues;
            if (reverses && perKey) keys.add(keys.removeLast().reversed());
            else if (reverses) keys.replaceAll(SortKey::reversed);
            if (!continues) return List.copyOf(keys);
        }
    }

    private static SortKey key(Arguments arguments) {
        boolean descending = !arguments.symbol("+") && arguments.symbol("-");
        Word type = arguments.tryMatch(TYPE);
        if (type == null) return new SortKey(arguments.field(), descending);
        arguments.notes().requireThirdVersion();
        arguments.expectSymbol("(");
        String field = arguments.field();
        arguments.expectSymbol(")");
        return new SortKey(field, descending, type.lookUp("type", SortKey.Type.values()));
    }

    @Override
    public Collection<String> reads() {
        return keys.stream().map(SortKey::field).toList();
    }

    @Override
    public RowOperator operator(StageContext context, RowOperator next) {
        return new Operator(keys, context, next);
    }

    private record Entry(List<@Nullable Object> keys, Map<String, Object> fields, long bytes) {}

    private static final class Operator implements RowOperator {
        private final List<SortKey> keys;
        private final long rowsMax;
        private final QueryBudget budget;
        private final RowOperator next;
        private final List<Entry> entries = new ArrayList<>();
        private final Row row;

        Operator(List<SortKey> keys, StageContext context, RowOperator next) {
            this.keys = keys;
            this.next = next;
            rowsMax = context.rowsWanted();
            budget = context.budget();
            row = context.newRow();
        }

        @Override
        public boolean accept(Map<String, Object> fields) {
            long mark = QueryWork.mark();
            List<@Nullable Object> values = SortKey.valuesOf(keys, row.reset(fields));
            long keyBytes = QueryWork.mark() - mark + (long) Long.BYTES * keys.size();
            long bytes = ENTRY_BYTES + keyBytes + QueryBudget.sizeOf(fields);
            budget.reserve(bytes);
            entries.add(new Entry(values, fields, bytes));
            if (entries.size() / 2 > rowsMax) sortAndTruncate();
            return true;
        }

        private void sortAndTruncate() {
            entries.sort((a, b) -> SortKey.compare(keys, a.keys, b.keys));
            while (entries.size() > rowsMax) budget.release(entries.removeLast().bytes);
        }

        @Override
        public void finish() {
            sortAndTruncate();
            Collections.reverse(entries);
            for (boolean wanted = true; wanted && !entries.isEmpty(); ) {
                budget.checkDeadline(entries.size());
                Entry entry = entries.removeLast();
                wanted = next.accept(entry.fields);
                budget.release(entry.bytes);
            }
            next.finish();
        }
    }
}
