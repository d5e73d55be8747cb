package io.lynse.query.command;

import io.lynse.query.api.QueryException;
import io.lynse.query.api.QueryOutcome;
import io.lynse.query.budget.CommandMemory;
import io.lynse.query.budget.QueryBudget;
import io.lynse.query.budget.QueryWork;
import io.lynse.query.expression.Multivalues;
import io.lynse.query.expression.Row;
import io.lynse.query.expression.Values;
import io.lynse.query.stage.RowOperator;
import io.lynse.query.stage.Stage;
import io.lynse.query.stage.StageContext;
import io.lynse.query.syntax.Arguments;
import io.lynse.query.syntax.Subquery;
import io.lynse.query.syntax.Word;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The command {@code join}. It keeps the rows of the subquery in a hash table, and streams its own
 * input, which is the left side.
 *
 * @param keepsUnmatched whether a left row without a match stays
 * @param matchesMax the number of matches for one left row, or 0 for all
 */
record Join(
        Side left,
        Side right,
        Subquery subquery,
        boolean keepsUnmatched,
        int matchesMax,
        boolean overwrite)
        implements Stage {
    private static final int KEY_BYTES = 144;
    private static final int MATCH_BYTES = 32;
    private static final Map<String, Boolean> TYPES =
            Map.of("inner", false, "left", true, "outer", true);

    /**
     * @param keys empty for the fields that both sides have
     * @param prefix the text before each of this side's field names in the result
     */
    record Side(List<String> keys, String prefix) {
        List<String> prefixed(List<String> names) {
            QueryWork.requireRoom(names.size() * QueryBudget.sizeOf(prefix));
            return names.stream().map(name -> prefix + name).toList();
        }
    }

    static List<Stage> parse(Arguments arguments) {
        arguments.options("type", "max", "overwrite", "usetime", "left", "right");
        var leftKeys = new ArrayList<String>();
        var rightKeys = new ArrayList<String>();
        String leftPrefix = prefix(arguments, "left");
        String rightPrefix = prefix(arguments, "right");
        if (!leftPrefix.isEmpty() || !rightPrefix.isEmpty()) {
            if (leftPrefix.isEmpty() || rightPrefix.isEmpty() || leftPrefix.equals(rightPrefix))
                throw badAliases(arguments.here());
            arguments.expectKeyword("where");
            do {
                Word start = arguments.here();
                String a = arguments.field();
                arguments.expectSymbol("=");
                String b = arguments.field();
                leftKeys.add(withoutPrefix(a.startsWith(leftPrefix) ? a : b, leftPrefix, start));
                rightKeys.add(withoutPrefix(a.startsWith(leftPrefix) ? b : a, rightPrefix, start));
            } while (arguments.keyword("and") || arguments.atField());
        } else if (!arguments.atSubquery()) {
            leftKeys.addAll(arguments.fields());
            rightKeys.addAll(leftKeys);
        }
        Subquery subquery = arguments.subquery();
        if (!leftPrefix.equals(prefix(arguments, "left"))
                || !rightPrefix.equals(prefix(arguments, "right")))
            throw badAliases(arguments.here());
        Word useTime = arguments.option("usetime");
        if (useTime != null && useTime.bool()) {
            throw useTime.invalid(
                    "usetime=true is not supported",
                    "Rename _time in the subsearch, join with max=0, and compare the times.");
        }
        Word type = arguments.option("type");
        return List.of(
                new Join(
                        new Side(List.copyOf(leftKeys), leftPrefix),
                        new Side(List.copyOf(rightKeys), rightPrefix),
                        subquery,
                        type != null && type.lookUp("join type", TYPES),
                        arguments.option("max", 1),
                        arguments.option("overwrite", true)));
    }

    /** Returns a join with the default options. */
    static Stage of(List<String> fields, Subquery subquery, boolean keepsUnmatched) {
        var side = new Side(fields, "");
        return new Join(side, side, subquery, keepsUnmatched, 1, true);
    }

    private static String prefix(Arguments arguments, String option) {
        Word alias = arguments.option(option);
        return alias == null ? "" : alias.field() + ".";
    }

    private static String withoutPrefix(String field, String prefix, Word position) {
        if (!field.startsWith(prefix)) throw badAliases(position);
        return field.substring(prefix.length());
    }

    private static QueryException badAliases(Word position) {
        return position.invalid(
                "join needs two different aliases first, and then a field of each",
                "Example: join left=L right=R where L.user=R.id [from users]");
    }

    @Override
    public @Nullable Collection<String> reads() {
        return left.keys.isEmpty() || !left.prefix.isEmpty() ? null : left.keys;
    }

    @Override
    public List<String> expects() {
        return left.keys;
    }

    @Override
    public List<String> writes() {
        return right.prefixed(subquery.columns());
    }

    @Override
    public boolean mayWrite(String field) {
        return true;
    }

    @Override
    public List<String> columnsAfter(List<String> columns) {
        return Stage.super.columnsAfter(left.prefixed(columns));
    }

    @Override
    public QueryOutcome.Type typeAfter(QueryOutcome.Type input) {
        boolean renamesTime = input == QueryOutcome.Type.TIMECHART && !left.prefix.isEmpty();
        return renamesTime ? QueryOutcome.Type.AGGREGATE : input;
    }

    @Override
    public RowOperator operator(StageContext context, RowOperator next) {
        return new Operator(this, context, next);
    }

    private static final class Operator implements RowOperator {
        private final Join join;
        private final StageContext context;
        private final RowOperator next;
        private final CommandMemory memory;
        private final RowBuffer rightRows;

        /** Only a join without keys needs these, to find the common fields. */
        private final RowBuffer leftRows;

        private final Map<List<Object>, List<Integer>> matches = new HashMap<>();
        private final Row row;
        private boolean hasRightRows;

        Operator(Join join, StageContext context, RowOperator next) {
            this.join = join;
            this.context = context;
            this.next = next;
            row = context.newRow();
            memory =
                    new CommandMemory(
                            context.budget(),
                            "join",
                            "It keeps the rows of the subsearch. Name the join fields, put the"
                                    + " smaller side in the subsearch, and reduce it with stats or"
                                    + " fields.");
            rightRows = new RowBuffer(memory);
            leftRows = new RowBuffer(memory);
        }

        @Override
        public boolean accept(Map<String, Object> fields) {
            if (join.left.keys.isEmpty()) {
                leftRows.add(fields);
                return true;
            }
            if (!hasRightRows) {
                hasRightRows = true;
                runSubquery(each -> {
                    List<Integer> indexes = listWithRoom(each, join.right.keys);
                    if (indexes != null) indexes.add(rightRows.add(each));
                });
            }
            return emit(fields, join.left.keys) && (join.keepsUnmatched || !matches.isEmpty());
        }

        private void runSubquery(Consumer<Map<String, Object>> consumer) {
            List<String> columns =
                    context.run(
                            join.subquery,
                            each -> {
                                consumer.accept(each);
                                return true;
                            });
            List<String> input = context.inputColumns();
            if (input != null) {
                context.declareColumns(
                        Columns.union(join.left.prefixed(input), join.right.prefixed(columns)));
            }
        }

        /** Returns the matches that a right row must be added to, or null if it is never used. */
        private @Nullable List<Integer> listWithRoom(
                Map<String, Object> fields, List<String> keyFields) {
            List<Object> key = key(fields, keyFields);
            if (key == null) return null;
            List<Integer> indexes = matches.get(key);
            if (indexes == null) {
                memory.reserve(KEY_BYTES + QueryBudget.sizeOf(key));
                indexes = new ArrayList<>(1);
                matches.put(key, indexes);
            } else if (indexes.size() == join.matchesMax) {
                return null;
            }
            memory.reserve(MATCH_BYTES);
            return indexes;
        }

        /** Returns null if a key is null, because such a row matches nothing. */
        private @Nullable List<Object> key(Map<String, Object> fields, List<String> keyFields) {
            row.reset(fields);
            var key = new ArrayList<Object>(keyFields.size());
            for (String field : keyFields) {
                Object value = row.get(field);
                if (value instanceof List<?> list) value = Multivalues.of(list);
                value = Values.groupKey(value);
                if (value == null) return null;
                key.add(value);
            }
            return key;
        }

        private boolean emit(Map<String, Object> fields, List<String> keyFields) {
            memory.checkDeadline();
            List<Integer> indexes = matches.get(key(fields, keyFields));
            if (indexes == null)
                return !join.keepsUnmatched || next.accept(combine(fields, Map.of()));
            long mark = QueryWork.mark();
            for (int index : indexes) {
                if (!next.accept(combine(fields, rightRows.get(index)))) return false;
                QueryWork.releaseTo(mark);
            }
            return true;
        }

        private Map<String, Object> combine(Map<String, Object> left, Map<String, Object> right) {
            var combined = new LinkedHashMap<String, Object>();
            if (!join.left.prefix.isEmpty()) {
                QueryWork.allocate(
                        left.size() * QueryBudget.sizeOf(join.left.prefix)
                                + right.size() * QueryBudget.sizeOf(join.right.prefix));
                left.forEach((name, value) -> combined.put(join.left.prefix + name, value));
                right.forEach((name, value) -> combined.put(join.right.prefix + name, value));
                return combined;
            }
            combined.putAll(left);
            right.forEach((name, value) -> {
                if (join.overwrite || !left.containsKey(name)) combined.put(name, value);
            });
            return combined;
        }

        @Override
        public void finish() {
            if (leftRows.size() > 0) joinOnCommonFields();
            matches.clear();
            leftRows.close();
            rightRows.close();
            next.finish();
        }

        private void joinOnCommonFields() {
            runSubquery(rightRows::add);
            var rightNames = new HashSet<String>();
            for (String name : rightRows.fieldNames()) rightNames.add(Row.resolveAlias(name));
            // An alias reads the field under either of its names.
            List<String> common =
                    leftRows.fieldNames().stream()
                            .filter(name -> rightNames.contains(Row.resolveAlias(name)))
                            .map(Columns::aliasOf)
                            .toList();
            if (common.isEmpty() && rightRows.size() > 0) {
                throw new QueryException(
                        QueryException.Code.INVALID_QUERY,
                        "The two sides of join have no field in common.",
                        "Give the key the same name on both sides, with rename.");
            }
            long mark = QueryWork.mark();
            for (int i = 0; i < rightRows.size(); i++) {
                QueryWork.releaseTo(mark);
                List<Integer> indexes = listWithRoom(rightRows.get(i), common);
                if (indexes != null) indexes.add(i);
            }
            leftRows.drain(fields -> emit(fields, common));
        }
    }
}
