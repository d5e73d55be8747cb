package io.lynse.query.command;

import io.lynse.events.model.LogEvent;
import io.lynse.query.api.QueryException;
import io.lynse.query.budget.CommandMemory;
import io.lynse.query.budget.QueryBudget;
import io.lynse.query.budget.QueryWork;
import io.lynse.query.command.TransactionGrouper.Event;
import io.lynse.query.command.TransactionGrouper.Group;
import io.lynse.query.command.TransactionGrouper.Limits;
import io.lynse.query.expression.Arithmetic;
import io.lynse.query.expression.CompiledSearch;
import io.lynse.query.expression.Multivalues;
import io.lynse.query.expression.Row;
import io.lynse.query.expression.Values;
import io.lynse.query.stage.RowOperator;
import io.lynse.query.stage.Stage;
import io.lynse.query.stage.StageContext;
import io.lynse.query.syntax.Arguments;
import io.lynse.query.syntax.SearchCondition;
import io.lynse.query.syntax.Word;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The command {@code transaction}, which combines related events into one row. It keeps its whole
 * input, because {@link TransactionGrouper} needs the events newest first.
 *
 * @param keepsEvicted whether transactions that lack their start or their end stay
 * @param keepsOrphans whether the events outside the resulting transactions stay
 */
record Transaction(
        List<String> fields,
        Limits limits,
        @Nullable SearchCondition startsWith,
        @Nullable SearchCondition endsWith,
        boolean keepsEvicted,
        boolean keepsOrphans,
        Rendering rendering)
        implements Stage {
    private static final String DURATION = "duration";
    private static final String EVENT_COUNT = "eventcount";
    private static final String CLOSED = "closed_txn";
    private static final String ORPHAN = "_txn_orphan";
    private static final int EVENT_BYTES = 72;
    private static final int FIELD_BYTES = 192;
    private static final int VALUE_BYTES = 64;
    private static final Pattern BOUNDARY = Pattern.compile("(?i)(?:starts|ends)with\\s*+=");
    private static final Pattern EVAL = Pattern.compile("(?i)eval\\s*+\\(");
    private static final Pattern PARENTHESES = Pattern.compile(parentheses(8));
    private static final Pattern TERM =
            Pattern.compile("(?:[^\\s|\"]++|\"(?:[^\"\\\\]|\\\\.)*+\")++");
    private static final Pattern OPERATORS =
            Pattern.compile("[=<>\"]|\\b(?:AND|OR|NOT|IN|TERM|CASE)\\b");
    private static final Pattern BOOLEAN = Pattern.compile("(?i)true|false|t|f|0|1");

    /**
     * How the values of the events are combined.
     *
     * @param listsAll whether every field has one value per event
     * @param listed the fields that have one value per event
     * @param missing the value in such a list for an event without the field
     * @param listsLines whether {@code _raw} is a multivalue
     */
    record Rendering(boolean listsAll, Set<String> listed, String missing, boolean listsLines) {
        boolean lists(String field) {
            return listsAll || listed.contains(field) || listed.contains(Columns.aliasOf(field));
        }
    }

    static List<Stage> parse(Arguments arguments) {
        // The last two set when Splunk gives up open transactions, which never happens here.
        arguments.options(
                "maxspan",
                "maxpause",
                "maxevents",
                "connected",
                "keepevicted",
                "keeporphans",
                "mvlist",
                "mvraw",
                "nullstr",
                "maxopentxn",
                "maxopenevents");
        var fields = new LinkedHashSet<String>();
        var boundaries = new HashMap<Boolean, SearchCondition>();
        while (!arguments.atEnd()) {
            Word name = arguments.tryMatch(BOUNDARY);
            if (name == null) {
                if (!arguments.atField()) throw arguments.unexpected();
                fields.add(arguments.field());
                arguments.symbol(",");
                continue;
            }
            boolean isStart = name.text().regionMatches(true, 0, "s", 0, 1);
            if (boundaries.put(isStart, readCondition(arguments)) != null)
                throw name.invalid("this option is given twice", "Combine the searches with OR.");
        }
        return List.of(
                new Transaction(
                        List.copyOf(fields),
                        new Limits(
                                limit(arguments.option("maxspan")),
                                limit(arguments.option("maxpause")),
                                eventsMax(arguments.option("maxevents")),
                                arguments.option("connected", true)),
                        boundaries.get(true),
                        boundaries.get(false),
                        arguments.option("keepevicted", false),
                        arguments.option("keeporphans", false),
                        readRendering(arguments)));
    }

    private static String parentheses(int depth) {
        String nested = depth == 0 ? "" : "|" + parentheses(depth - 1);
        return "\\((?:[^()\"]++|\"(?:[^\"\\\\]|\\\\.)*+\"" + nested + ")*+\\)";
    }

    private static SearchCondition readCondition(Arguments arguments) {
        if (arguments.tryMatch(EVAL) != null) {
            var condition = new SearchCondition.Holds(arguments.condition());
            arguments.expectSymbol(")");
            return condition;
        }
        if (!arguments.atSymbol('"')) {
            Word search = arguments.tryMatch(arguments.atSymbol('(') ? PARENTHESES : TERM);
            if (search == null) throw arguments.unexpected();
            return arguments.search(search);
        }
        Word quoted = arguments.string();
        if (quoted.text().isBlank() || OPERATORS.matcher(quoted.text()).find())
            return arguments.search(quoted);
        // Splunk's operators are in upper case, so "not found" is two words.
        return new SearchCondition.All(
                Stream.of(quoted.text().strip().split("\\s+", -1))
                        .<SearchCondition>map(SearchCondition.Text::new)
                        .toList());
    }

    private static @Nullable Duration limit(@Nullable Word option) {
        if (option == null || option.text().matches("-\\d+[smhd]?")) return null;
        if (option.text().matches("0+[smhd]?")) return Duration.ZERO;
        return Duration.ofNanos(option.durationNanos());
    }

    private static int eventsMax(@Nullable Word option) {
        if (option == null || option.text().matches("-\\d+")) return 0;
        if (option.count() > 0) return option.count();
        throw option.invalid("maxevents must be at least 1", "Remove it for no limit.");
    }

    private static Rendering readRendering(Arguments arguments) {
        Word list = arguments.option("mvlist");
        boolean isBoolean = list == null || BOOLEAN.matcher(list.text()).matches();
        return new Rendering(
                list != null && isBoolean && list.bool(),
                list == null || isBoolean
                        ? Set.of()
                        : Set.copyOf(List.of(list.text().split("[,\\s]+", -1))),
                arguments.option("nullstr", "NULL"),
                arguments.option("mvraw", false));
    }

    @Override
    public Collection<String> reads() {
        var read = new LinkedHashSet<>(fields);
        read.add(LogEvent.TIME);
        if (startsWith != null) read.addAll(CompiledSearch.of(startsWith).fields());
        if (endsWith != null) read.addAll(CompiledSearch.of(endsWith).fields());
        return read;
    }

    @Override
    public List<String> writes() {
        return keepsOrphans
                ? List.of(DURATION, EVENT_COUNT, CLOSED, ORPHAN)
                : List.of(DURATION, EVENT_COUNT, CLOSED);
    }

    @Override
    public RowOperator operator(StageContext context, RowOperator next) {
        return new Operator(this, context, next);
    }

    private static final class Operator implements RowOperator {
        private static final Comparator<Event> OLDEST_FIRST =
                Comparator.comparing((Event event) -> event.time)
                        .thenComparingInt(event -> event.row);

        private final Transaction stage;
        private final RowOperator next;
        private final CommandMemory memory;

        /** The memory of the transaction that is being combined. */
        private final CommandMemory valueMemory;

        private final RowBuffer rows;
        private final List<Event> events = new ArrayList<>();

        Operator(Transaction stage, StageContext context, RowOperator next) {
            this.stage = stage;
            this.next = next;
            String advice =
                    "It keeps all events. Narrow the time range or the search, remove fields before"
                            + " it, or use stats with min(_time), max(_time) and values.";
            memory = new CommandMemory(context.budget(), "transaction", advice);
            valueMemory = new CommandMemory(context.budget(), "transaction", advice);
            rows = new RowBuffer(memory);
        }

        @Override
        public boolean accept(Map<String, Object> fields) {
            Instant time = Values.time(fields.get(LogEvent.TIME));
            if (time == null) {
                throw new QueryException(
                        QueryException.Code.INVALID_QUERY,
                        "The command transaction has received a row without _time.",
                        "Keep the field _time in the commands before it.");
            }
            memory.reserve(EVENT_BYTES);
            events.add(new Event(rows.add(fields), time));
            return true;
        }

        @Override
        public void finish() {
            events.sort((a, b) -> {
                QueryWork.count(16);
                return OLDEST_FIRST.compare(a, b);
            });
            if (!events.isEmpty()) group();
            for (Event event : events) {
                Group group = event.startOf;
                if (group != null && !next.accept(combine(group))) break;
                valueMemory.releaseAll();
                if (event.isKept || !stage.keepsOrphans) continue;
                Map<String, Object> orphan = rows.take(event.row);
                orphan.put(ORPHAN, 1L);
                if (!next.accept(orphan)) break;
            }
            events.clear();
            rows.close();
            valueMemory.releaseAll();
            next.finish();
        }

        private void group() {
            var grouper =
                    new TransactionGrouper(stage.fields.size(), stage.limits, memory, this::keep);
            CompiledSearch starts = compile(stage.startsWith);
            CompiledSearch ends = compile(stage.endsWith);
            var row = new Row();
            long mark = QueryWork.mark();
            for (Event event : events.reversed()) {
                QueryWork.releaseTo(mark);
                row.reset(rows.get(event.row));
                var keys = new ArrayList<Set<Object>>();
                for (String field : stage.fields) {
                    var values = new HashSet<Object>();
                    for (Object value : Multivalues.elements(row.get(field))) {
                        if (values.add(Values.groupKey(value))) QueryWork.allocate(VALUE_BYTES);
                    }
                    keys.add(values);
                }
                if (!keys.isEmpty() && keys.stream().allMatch(Set::isEmpty)) continue;
                grouper.add(
                        event,
                        keys,
                        starts != null && starts.matches(row),
                        ends != null && ends.matches(row));
            }
            grouper.finish(events.getFirst().time);
        }

        private static @Nullable CompiledSearch compile(@Nullable SearchCondition condition) {
            return condition == null ? null : CompiledSearch.of(condition);
        }

        /** As in Splunk, transactions are only dropped if there is a start condition. */
        private void keep(Group group) {
            if (stage.startsWith != null && !isClosed(group) && !stage.keepsEvicted) return;
            group.first.startOf = group;
            for (Event event = group.first; event != null; event = event.next) event.isKept = true;
        }

        private boolean isClosed(Group group) {
            if (stage.startsWith == null && stage.endsWith == null) return group.reachedLimit;
            return (stage.startsWith == null || group.hasStart)
                    && (stage.endsWith == null || group.hasEnd);
        }

        private Map<String, Object> combine(Group group) {
            var values = new LinkedHashMap<String, FieldValues>();
            int position = 0;
            for (Event event = group.first; event != null; event = event.next) {
                Map<String, Object> fields = rows.take(event.row);
                fields.remove(LogEvent.TIME);
                for (Map.Entry<String, Object> field : fields.entrySet()) {
                    values.computeIfAbsent(field.getKey(), FieldValues::new)
                            .add(position, field.getValue());
                }
                position++;
            }
            var combined = new LinkedHashMap<String, Object>();
            combined.put(LogEvent.TIME, group.first.time);
            values.forEach((name, each) -> Columns.set(combined, name, each.result(group.size)));
            Columns.set(
                    combined, DURATION, Arithmetic.apply(group.last.time, '-', group.first.time));
            combined.put(EVENT_COUNT, (long) group.size);
            combined.put(CLOSED, isClosed(group) ? 1L : 0L);
            return combined;
        }

        /** The values of one field in the events of one transaction. */
        private final class FieldValues {
            private final boolean isLine;
            private final boolean isListed;
            private final List<Object> values = new ArrayList<>();
            private final Set<@Nullable Object> seen = new HashSet<>();
            private int eventCount;

            FieldValues(String field) {
                valueMemory.reserve(FIELD_BYTES);
                isLine = field.equals(LogEvent.RAW);
                isListed = !isLine && stage.rendering.lists(field);
            }

            void add(int position, Object value) {
                fillUpTo(position);
                eventCount++;
                for (Object element : Multivalues.elements(value)) {
                    if (!isLine && !isListed && !seen.add(Values.groupKey(element))) continue;
                    // Joining the lines copies them.
                    valueMemory.reserve(
                            VALUE_BYTES + (isLine ? 2 : 1) * QueryBudget.sizeOf(element));
                    values.add(element);
                }
            }

            private void fillUpTo(int position) {
                if (!isListed) return;
                valueMemory.reserve(2L * Long.BYTES * (position - eventCount));
                for (; eventCount < position; eventCount++) values.add(stage.rendering.missing);
            }

            @Nullable Object result(int size) {
                fillUpTo(size);
                if (isLine && !stage.rendering.listsLines)
                    return values.stream().map(Values::text).collect(Collectors.joining("\n"));
                if (!isLine && !isListed)
                    values.sort(Comparator.comparing(Values::text, Values::compareText));
                return Multivalues.of(values);
            }
        }
    }
}
