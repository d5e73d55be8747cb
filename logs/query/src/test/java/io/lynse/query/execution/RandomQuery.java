package io.lynse.query.execution;

import static io.lynse.query.execution.NaiveTable.set;

import io.lynse.query.api.QueryOutcome;
import io.lynse.query.execution.RandomConditions.Generated;

import org.jspecify.annotations.Nullable;

import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A generated query: its text, and the naive evaluation of each of its commands. */
final class RandomQuery {
    private static final DateTimeFormatter TIME_FORMAT =
            DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss").withZone(ZoneOffset.UTC);

    final Random random;
    private final StringBuilder text = new StringBuilder();
    private int lastCommand;
    private final List<UnaryOperator<NaiveTable>> steps = new ArrayList<>();

    /** The fields that later commands may read. Times, arrays and rounded results are left out. */
    final List<String> fields =
            new ArrayList<>(
                    List.of("n", "n", "m", "m", "w", "w", "z", "host", "id", "index", "_source"));

    final RandomConditions generator;
    QueryOutcome.Type type = QueryOutcome.Type.EVENTS;
    boolean hasTime = true;
    int names;

    /** The columns of the last aggregation, or null if a later command may have changed them. */
    @Nullable List<String> columns;

    private Pattern streams = Pattern.compile("main");

    private List<Map<String, Object>> events = List.of();

    /** The zone of the request, or null. */
    @Nullable ZoneId zone;

    private @Nullable RandomQuery outer;

    /** Generates the sources and perhaps a search. The caller adds the commands. */
    private RandomQuery(Random random) {
        this.random = random;
        generator = new RandomConditions(random, fields);
        sources();
        if (random.nextInt(3) == 0) {
            Generated search = generator.search(random.nextInt(3));
            widenIfIndexIsTested(search);
            // Parentheses keep a leading test of the index field from being read as the source.
            text.append(' ')
                    .append(
                            search.text().startsWith("index")
                                    ? "(" + search.text() + ")"
                                    : search.text());
            steps.add(table -> table.filter(search::holds));
        }
    }

    /** Generates a query of any commands. */
    static RandomQuery any(Random random) {
        var query = new RandomQuery(random);
        for (int i = random.nextInt(query.text.isEmpty() ? 1 : 0, 6); i > 0; i--) {
            if (random.nextInt(4) > 0) query.command();
            else RandomEvents.pick(random, CommandModels.all()).add(query);
        }
        return query;
    }

    /** Generates a short query that uses the model. */
    static RandomQuery with(CommandModels.Model model, Random random) {
        var query = new RandomQuery(random);
        if (random.nextBoolean()) query.command();
        model.add(query);
        if (random.nextBoolean()) query.command();
        return query;
    }

    /**
     * Generates the start of a subquery, to which the caller can add commands. Its text is valid in
     * brackets. Evaluate it on {@link #events}.
     */
    RandomQuery subquery() {
        var inner = new RandomQuery(random);
        inner.outer = this;
        if (!inner.text.toString().matches("(?s)(?:from |index=).*"))
            inner.text.insert(0, inner.text.isEmpty() ? "search *" : "search");
        return inner;
    }

    /** Replaces the whole query so far by a command that supplies rows. */
    void restart(String command, UnaryOperator<NaiveTable> source) {
        text.setLength(0);
        steps.clear();
        add(command, source);
    }

    /** Returns all events in the range of the request. Call it only in a step. */
    List<Map<String, Object>> events() {
        return events;
    }

    String text() {
        return text.toString();
    }

    QueryOutcome.Type type() {
        return type;
    }

    @Nullable List<String> columns() {
        return columns;
    }

    NaiveTable evaluate(List<Map<String, Object>> events) {
        this.events = events;
        if (outer != null) zone = outer.zone;
        NaiveTable table = NaiveTable.unordered(events).sort(NaiveTable.order("_time", false));
        for (UnaryOperator<NaiveTable> step : steps) table = step.apply(table);
        return table;
    }

    private void sources() {
        String sources =
                generator.pick(
                        "",
                        "",
                        "from *",
                        "from *",
                        "from *",
                        "index=app",
                        "from app*, main",
                        "from main, m*, none");
        text.append(sources);
        String list = sources.isEmpty() ? "main" : sources.replaceFirst("from |index=", "");
        streams = Pattern.compile(list.replace("*", ".*").replace(", ", "|"));
        steps.add(table ->
                table.filter(row -> streams.matcher(String.valueOf(row.get("index"))).matches()));
    }

    /** A first search that tests the index selects the streams, if the query names none. */
    private void widenIfIndexIsTested(Generated search) {
        if (text.isEmpty() && search.text().contains("index")) streams = Pattern.compile(".*");
    }

    void add(String command, UnaryOperator<NaiveTable> step) {
        lastCommand = text.append(" | ").length();
        text.append(command);
        steps.add(step);
    }

    /** Replaces the matches in the text of the last command, and keeps its evaluation. */
    void respell(String regex, String replacement) {
        String command = text.substring(lastCommand).replaceAll(regex, replacement);
        text.replace(lastCommand, text.length(), command);
    }

    void update(String command, Consumer<Map<String, Object>> change) {
        columns = null;
        add(command, table -> table.update(change));
    }

    void command() {
        int count = random.nextInt(4) == 0 ? 10 : random.nextInt(1, 40);
        String countText = count == 10 ? "" : " " + count;
        switch (random.nextInt(22)) {
            case 0 -> {
                Generated search = generator.search(random.nextInt(3));
                widenIfIndexIsTested(search);
                add("search " + search.text(), table -> table.filter(search::holds));
            }
            case 1, 2 -> {
                Generated condition = generator.condition(random.nextInt(3));
                add(
                        generator.pick("where ", "WHERE ") + condition.text(),
                        table -> table.filter(condition::holds));
            }
            case 3, 4, 5 -> eval();
            case 6, 7, 8 -> stats(0);
            case 9 -> stats(hasTime ? spanSeconds() : 0);
            case 10 -> top(random.nextBoolean(), random.nextBoolean() ? 10 : random.nextInt(1, 5));
            case 11, 12 -> sort();
            case 13 -> add("head" + countText, table -> table.head(count));
            case 14 -> add("tail" + countText, table -> table.tail(count));
            case 15 -> {
                List<String> keys = someFields(1, 2);
                add("dedup " + String.join(", ", keys), table -> table.dedup(keys));
            }
            case 16 -> project();
            case 17 -> rename();
            case 18 -> fillNull();
            case 19 -> rex();
            case 20 -> parse();
            default -> timeCommand();
        }
    }

    List<String> someFields(int min, int max) {
        return Stream.generate(generator::field)
                .limit(random.nextInt(min, max + 1))
                .distinct()
                .toList();
    }

    /** Returns a new or an existing field for a command to assign. */
    String target() {
        String field = random.nextInt(3) == 0 ? generator.field() : "f" + names++;
        fields.add(field);
        return field;
    }

    private void eval() {
        Generated first =
                random.nextInt(4) == 0
                        ? generator.condition(1)
                        : generator.value(random.nextInt(4));
        String a = target();
        Generated second = generator.value(1);
        String b = target();
        update(
                "eval %s = %s, %s = %s".formatted(a, first.text(), b, second.text()),
                row -> {
                    set(row, a, first.on(row));
                    set(row, b, second.on(row));
                });
    }

    void sort() {
        var keys = new ArrayList<>(someFields(1, 3));
        if (hasTime && random.nextInt(3) == 0) keys.set(random.nextInt(keys.size()), "_time");
        var terms = new ArrayList<String>();
        Comparator<Map<String, Object>> order = (_, _) -> 0;
        for (String key : keys) {
            String sign = generator.pick("", "+", "-", "-");
            terms.add(sign + key);
            order = order.thenComparing(NaiveTable.order(key, sign.equals("-")));
        }
        Comparator<Map<String, Object>> complete = order;
        add("sort " + String.join(", ", terms), table -> table.sort(complete));
    }

    private void project() {
        var listed = new ArrayList<>(someFields(1, 4));
        boolean listsTime = hasTime && random.nextBoolean();
        if (listsTime) listed.add("_time");
        String list = String.join(", ", listed);
        if (random.nextInt(3) == 0) {
            update("fields - " + list, row -> listed.forEach(row::remove));
            hasTime &= !listsTime;
        } else {
            update(
                    generator.pick("table ", "fields ") + list,
                    row -> row.keySet().retainAll(listed));
            // One removed field stays readable, to verify that it is null.
            String removed = generator.field();
            fields.retainAll(listed);
            fields.add(removed);
            hasTime = listsTime;
        }
    }

    private void rename() {
        String from = generator.field();
        String to = target();
        update("rename " + from + " as " + to, row -> set(row, to, row.remove(from)));
    }

    private void fillNull() {
        Object value = RandomEvents.pick(random, List.<Object>of(0L, 2.5, "none", "a b"));
        List<String> listed = someFields(1, 2);
        update(
                "fillnull value=" + RandomConditions.quote(value) + " " + String.join(", ", listed),
                row -> listed.forEach(field -> row.putIfAbsent(field, value)));
    }

    private void rex() {
        String source = random.nextBoolean() ? "_raw" : generator.field();
        String name = generator.pick("w", "part");
        fields.add(name);
        String regex =
                generator
                        .pick("(?<%s>\\d+)", "^(?<%s>.)", "=(?<%s>[^ ]*)", "r(?<%s>o)?")
                        .formatted(name);
        Pattern pattern = Pattern.compile(regex);
        update(
                "rex " + (source.equals("_raw") ? "" : "field=" + source) + " \"" + regex + '"',
                row -> {
                    Object value = row.get(source);
                    if (value == null) return;
                    Matcher match = pattern.matcher(NaiveValues.text(value));
                    if (match.find() && match.group(name) != null) row.put(name, match.group(name));
                });
    }

    private void parse() {
        String format = generator.pick("json", "logfmt", "combined");
        String prefix = generator.pick("", "p.");
        fields.addAll(List.of(prefix + "n", prefix + "status"));
        update(
                "parse " + format + "(msg)" + (prefix.isEmpty() ? "" : " as p"),
                row ->
                        RandomEvents.MESSAGES
                                .getOrDefault(String.valueOf(row.get("msg")), Map.of())
                                .getOrDefault(format, Map.of())
                                .forEach((name, value) -> row.put(prefix + name, value)));
    }

    private int spanSeconds() {
        return RandomEvents.pick(random, List.of(7, 300, 420, 3_600, 86_400));
    }

    private static String span(int seconds) {
        if (seconds == 86_400) return "span=1d";
        if (seconds == 3_600) return "span=1h";
        return "span=" + (seconds % 60 == 0 ? seconds / 60 + "m" : seconds + "s");
    }

    static Instant time(Map<String, Object> row) {
        return (Instant) Objects.requireNonNull(row.get("_time"));
    }

    private Instant bucket(Map<String, Object> row, int seconds) {
        if (seconds == 86_400 && zone != null)
            return time(row).atZone(zone).toLocalDate().atStartOfDay(zone).toInstant();
        return Instant.ofEpochSecond(Math.floorDiv(time(row).getEpochSecond(), seconds) * seconds);
    }

    private void timeCommand() {
        if (!hasTime) {
            eval();
        } else if (random.nextInt(4) == 0) {
            Instant bound = RandomEvents.pick(random, RandomEvents.STARTS).plusSeconds(3_600);
            String operator = generator.pick("<", "<=", ">", ">=", "=", "!=");
            String operand =
                    generator.pick("\"" + bound + '"', String.valueOf(bound.getEpochSecond()));
            add(
                    "where _time " + operator + " " + operand,
                    table ->
                            table.filter(row ->
                                    Boolean.TRUE.equals(
                                            NaiveValues.test(time(row), operator, bound))));
        } else if (random.nextInt(3) == 0) {
            String name = target();
            update(
                    "eval " + name + " = strftime(_time, \"%Y-%m-%d %H:%M:%S\")",
                    row ->
                            row.put(
                                    name,
                                    TIME_FORMAT
                                            .withZone(zone == null ? ZoneOffset.UTC : zone)
                                            .format(time(row))));
        } else {
            int seconds = spanSeconds();
            String name = generator.pick("_time", "_time", "bucket");
            update(
                    "bin _time " + span(seconds) + (name.equals("_time") ? "" : " as " + name),
                    row -> row.put(name, bucket(row, seconds)));
        }
    }

    /** Adds stats, or timechart if the span is not 0. */
    void stats(int spanSeconds) {
        var aggregates = new LinkedHashMap<String, Function<NaiveTable, @Nullable Object>>();
        var calls = new ArrayList<String>();
        var readable = new ArrayList<String>();
        var keys = new ArrayList<>(someFields(0, 2));
        if (spanSeconds == 0 && hasTime && random.nextInt(6) == 0) keys.add("_time");
        for (int i = random.nextInt(1, 4); i > 0; i--) {
            AggregateRule aggregate = aggregate();
            String call = aggregate.text();
            boolean named =
                    random.nextBoolean()
                            || call.contains("eval")
                            || aggregates.containsKey(call)
                            || keys.contains(call);
            String column = named ? "f" + names++ : call;
            calls.add(named ? call + " as " + column : call);
            aggregates.put(column, aggregate.rule());
            if (aggregate.readable() && !column.contains("(")) readable.add(column);
        }
        String rest =
                String.join(", ", calls) + (keys.isEmpty() ? "" : " by " + String.join(", ", keys));
        var groupBy = new ArrayList<>(keys);
        if (spanSeconds > 0) {
            groupBy.add("span");
            keys.addFirst("_time");
        }
        add(
                (spanSeconds > 0 ? "timechart " + span(spanSeconds) : "stats") + " " + rest,
                input -> {
                    // The bucket has its own field, because the aggregates read the time of the
                    // event.
                    NaiveTable table =
                            spanSeconds == 0
                                    ? input
                                    : input.update(
                                            row -> row.put("span", bucket(row, spanSeconds)));
                    var rows = new ArrayList<Map<String, Object>>();
                    var inputs = keys.isEmpty() ? List.of(input) : table.groups(groupBy);
                    for (NaiveTable group : inputs) {
                        Map<String, Object> row = group.keys(groupBy);
                        if (spanSeconds > 0) set(row, "_time", row.remove("span"));
                        aggregates.forEach((column, rule) -> set(row, column, rule.apply(group)));
                        rows.add(row);
                    }
                    NaiveTable result = NaiveTable.unordered(rows);
                    return spanSeconds == 0
                            ? result
                            : result.sort(NaiveTable.order("_time", false));
                });
        aggregated(keys, List.copyOf(aggregates.keySet()), readable);
        if (spanSeconds > 0) type = QueryOutcome.Type.TIMECHART;
    }

    record AggregateRule(
            String text, boolean readable, Function<NaiveTable, @Nullable Object> rule) {}

    AggregateRule aggregate() {
        int kind = random.nextInt(10);
        if (kind < 2) return new AggregateRule("count", true, group -> (long) group.rows().size());
        if (kind == 2) {
            Generated test = generator.condition(1);
            return new AggregateRule(
                    "count(eval(" + test.text() + "))",
                    true,
                    group -> (long) group.filter(test::holds).rows().size());
        }
        boolean ofTime = hasTime && kind == 3 && random.nextBoolean();
        String field = ofTime ? "_time" : generator.field();
        String function;
        if (ofTime) function = generator.pick("min", "max");
        else if (hasTime && kind == 4)
            function =
                    generator.pick(
                            "earliest",
                            "latest",
                            "earliest",
                            "latest",
                            "earliest_time",
                            "latest_time",
                            "rate");
        else if (kind == 5)
            function =
                    generator.pick(
                            "first",
                            "last",
                            "list",
                            "mode",
                            "median",
                            "sumsq",
                            "stdevp",
                            "varp",
                            "p99.9",
                            "exactperc12.5");
        else
            function =
                    generator.pick(
                            "count",
                            "dc",
                            "min",
                            "max",
                            "values",
                            "sum",
                            "avg",
                            "range",
                            "stdev",
                            "var",
                            "p" + random.nextInt(1, 100),
                            "perc50");
        boolean readable =
                !ofTime && function.matches("count|dc|min|max|earliest|latest|first|last|mode");
        return new AggregateRule(
                function + "(" + field + ")",
                readable,
                group -> NaiveAggregates.compute(function, field, group));
    }

    void top(boolean rare, int limit) {
        List<String> chosen =
                someFields(1, 2).stream().filter(field -> !field.equals("count")).toList();
        if (chosen.isEmpty()) chosen = List.of("n");
        List<String> keys = chosen;
        String field = keys.getLast();
        List<String> by = keys.subList(0, keys.size() - 1);
        var order = NaiveTable.order("count", !rare).thenComparing(NaiveTable.order(field, false));
        add(
                (rare ? "rare " : "top ")
                        + (limit == 10 ? "" : limit + " ")
                        + field
                        + (by.isEmpty() ? "" : " by " + by.getFirst()),
                table -> {
                    var all = new ArrayList<Map<String, Object>>();
                    for (NaiveTable group :
                            table.filter(row -> row.containsKey(field)).groups(by)) {
                        var rows = new ArrayList<Map<String, Object>>();
                        for (NaiveTable value : group.groups(keys)) {
                            Map<String, Object> row = value.keys(keys);
                            double percent = 100.0 * value.rows().size() / group.rows().size();
                            row.put("count", (long) value.rows().size());
                            row.put("percent", new NaiveAggregates.Rounded(percent, 1e-9));
                            rows.add(row);
                        }
                        all.addAll(NaiveTable.unordered(rows).sort(order).head(limit).fields());
                    }
                    return by.isEmpty()
                            ? NaiveTable.unordered(all).sort(order)
                            : NaiveTable.unordered(all);
                });
        aggregated(keys, List.of("count", "percent"), List.of("count"));
    }

    void aggregated(List<String> keys, List<String> results, List<String> readable) {
        type = QueryOutcome.Type.AGGREGATE;
        hasTime = keys.contains("_time");
        columns = Stream.concat(keys.stream(), results.stream()).toList();
        fields.clear();
        fields.addAll(keys);
        fields.remove("_time");
        fields.addAll(readable);
        if (fields.isEmpty()) fields.add("n");
    }
}
