package io.lynse.tests.loki;

import static io.lynse.tests.loki.GeneratedLogs.pick;

import io.lynse.testkit.http.Api;

import tools.jackson.databind.JsonNode;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A random log query with its naive evaluation. The model follows Loki's documentation, and shares
 * no code with the product.
 *
 * @param pipeline returns the transformed entry, or nothing if the query drops the entry
 */
record LogModel(String text, Function<Entry, Optional<Entry>> pipeline) {
    static final String ERROR = "__error__";

    private static final List<String> FIELDS =
            List.of("method", "status", "took", "size", "req_cost");
    private static final Pattern ACCESS =
            Pattern.compile("^(\\w+) (\\d+) \\[(.*)\\] (\\S+) (\\S+) #");
    private static final Pattern PAIR = Pattern.compile("(\\w+)=(?:\"([^\"]*)\"|(\\S*))");
    private static final Pattern QUANTITY = Pattern.compile("([-\\d.e]+)(ms|s|m|B|KB|KiB|)");

    private record Condition(String text, Predicate<Entry> test) {}

    List<Entry> apply(List<Entry> entries) {
        return entries.stream().flatMap(entry -> pipeline.apply(entry).stream()).toList();
    }

    LogModel map(String stage, UnaryOperator<Entry> change) {
        return new LogModel(text + " " + stage, pipeline.andThen(entry -> entry.map(change)));
    }

    LogModel filter(String stage, Predicate<Entry> test) {
        return new LogModel(text + " " + stage, pipeline.andThen(entry -> entry.filter(test)));
    }

    static LogModel random(String index, Random random) {
        if (random.nextInt(3) == 0) return select(index, ".+", random);
        LogModel query = parsed(index, random);
        for (int i = random.nextInt(3); i > 0; i--) query = query.rewrite(random);
        return query;
    }

    /** Returns a query that extracts the fields of one line format. */
    static LogModel parsed(String index, Random random) {
        LogModel query =
                switch (random.nextInt(4)) {
                    case 0 -> select(index, "json", random).map("| json", LogModel::json);
                    case 1 -> select(index, "logfmt", random).map("| logfmt", LogModel::logfmt);
                    case 2 ->
                            select(index, "access", random)
                                    .map(
                                            "| regexp `^(?P<method>\\w+) (?P<status>\\d+)"
                                                    + " \\[(?P<took>.*)\\] (?P<size>\\S+)"
                                                    + " (?P<req_cost>\\S+) #`",
                                            LogModel::access);
                    default ->
                            select(index, "access", random)
                                    .filter("|= `#`", entry -> entry.line().contains("#"))
                                    .map(
                                            "| pattern `<method> <status> [<took>] <size>"
                                                    + " <req_cost> #<_>`",
                                            LogModel::access);
                };
        for (int i = random.nextInt(3); i > 0; i--)
            query = random.nextBoolean() ? query.textFilter(random) : query.numberFilter(random);
        // The text of an error's details is not specified.
        return query.map("| drop __error_details__", entry -> entry);
    }

    private static LogModel select(String index, String apps, Random random) {
        Condition extra =
                matcher(
                        random,
                        pick(
                                random,
                                "env",
                                "env",
                                "host",
                                "level",
                                "detected_level",
                                "absent",
                                "trace"));
        var query =
                new LogModel(
                        "{index=\"%s\", service_name=~\"%s\", %s}"
                                .formatted(index, apps, extra.text),
                        entry ->
                                Optional.of(entry)
                                        // A selector does not see metadata.
                                        .filter(_ -> extra.test.test(entry.with("trace", "")))
                                        .filter(_ -> entry.label("service_name").matches(apps)));
        return random.nextBoolean() ? query : query.lineFilter(random);
    }

    private static Condition matcher(Random random, String label) {
        String value =
                switch (label) {
                    case "env" ->
                            pick(random, "prod", "prod.*", "(?i)prod", "7", "007", "a*", "", ".+");
                    case "host" -> pick(random, "web-1", "web-[0-3]", "web", "WEB-1");
                    case "level", "detected_level" -> pick(random, "info", "error", "warn|error");
                    case "method" -> pick(random, "GET", "G.T|POST", "");
                    case "req_cost" -> pick(random, "1.50", "1.5", "1e2");
                    default -> pick(random, "", ".*", "t1");
                };
        String operator = pick(random, "=", "!=", "=~", "!~", "!=");
        Predicate<String> test =
                operator.endsWith("~") ? Pattern.compile(value).asMatchPredicate() : value::equals;
        return new Condition(
                label + operator + quote(value, random),
                entry -> test.test(entry.label(label)) != operator.startsWith("!"));
    }

    /** Unlike in a selector, an empty regular expression matches every value. */
    private static Condition labelFilter(Random random, String label) {
        Condition matcher = matcher(random, label);
        if (!matcher.text.matches("\\w+[=!]~(``|\"\")")) return matcher;
        return new Condition(matcher.text, _ -> matcher.text.contains("=~"));
    }

    private static String quote(String text, Random random) {
        return random.nextBoolean() ? "`" + text + "`" : Api.JSON.writeValueAsString(text);
    }

    private LogModel lineFilter(Random random) {
        String operator = pick(random, "|=", "!=", "|~", "!~");
        List<String> values =
                Stream.generate(() ->
                                pick(
                                        random, "GET", "ET", "00", "(?i)get", "a.b*", "öß", "\\d$",
                                        "\"", "1.5", ":\\t", "i"))
                        .limit(pick(random, 1, 1, 2))
                        .toList();
        BiPredicate<String, String> test =
                operator.endsWith("~")
                        ? (line, value) -> Pattern.compile(value).matcher(line).find()
                        : String::contains;
        return filter(
                operator
                        + " "
                        + values.stream()
                                .map(value -> quote(value, random))
                                .collect(Collectors.joining(" or ")),
                entry ->
                        values.stream().anyMatch(value -> test.test(entry.line(), value))
                                != operator.startsWith("!"));
    }

    private LogModel textFilter(Random random) {
        Condition first = labelFilter(random, pick(random, "method", "req_cost", "trace"));
        if (random.nextBoolean()) return filter("| " + first.text, first.test);
        Condition second = labelFilter(random, pick(random, "env", "method"));
        String operator = pick(random, " or ", " or ", " and ", ", ");
        return filter(
                "| " + first.text + operator + second.text,
                operator.equals(" or ") ? first.test.or(second.test) : first.test.and(second.test));
    }

    /** An entry whose value cannot be converted passes the filter, and gets an error label. */
    private LogModel numberFilter(Random random) {
        String[] operands =
                pick(random, "status 404", "req_cost 1.5", "took 1500ms", "size 1KB").split(" ", 2);
        String label = operands[0];
        String operator = pick(random, "==", "!=", "<", "<=", ">", ">=");
        return filter(
                        "| " + label + " " + operator + " " + operands[1],
                        entry -> {
                            double value = quantity(entry.label(label));
                            return entry.labels().containsKey(label)
                                    && (Double.isNaN(value)
                                            || compare(value, operator, quantity(operands[1])));
                        })
                .map(
                        "",
                        entry ->
                                Double.isNaN(quantity(entry.label(label)))
                                        ? entry.with(ERROR, "LabelFilterErr")
                                        : entry);
    }

    private LogModel rewrite(Random random) {
        return switch (random.nextInt(7)) {
            case 0 ->
                    map(
                            "| drop host, status, trace",
                            entry -> entry.with("host", "").with("status", "").with("trace", ""));
            case 1 ->
                    map(
                            "| drop method=\"GET\"",
                            entry ->
                                    entry.label("method").equals("GET")
                                            ? entry.with("method", "")
                                            : entry);
            case 2 ->
                    map(
                            "| keep env, status",
                            entry ->
                                    new Entry(
                                            entry.timeNanos(),
                                            entry.line(),
                                            Map.of(
                                                    "env",
                                                    entry.label("env"),
                                                    "status",
                                                    entry.label("status"),
                                                    ERROR,
                                                    entry.label(ERROR))));
            case 3 ->
                    map(
                            "| line_format \"{{.method}} in {{ .env }}\"",
                            entry ->
                                    new Entry(
                                            entry.timeNanos(),
                                            entry.label("method") + " in " + entry.label("env"),
                                            entry.labels()));
            case 4 ->
                    map(
                            "| label_format route=`{{.host}}/{{.status}}`",
                            entry ->
                                    entry.with(
                                            "route",
                                            entry.label("host") + "/" + entry.label("status")));
            case 5 -> textFilter(random);
            // Directly after drop or keep, != would continue the last label.
            default -> filter("|= ``", _ -> true).lineFilter(random);
        };
    }

    private static Entry json(Entry entry) {
        return entry.line().startsWith("{")
                ? flatten(
                        entry,
                        "",
                        Api.JSON.readTree(entry.line().replaceAll(":(-?\\d[\\d.e]*)", ":\"$1\"")))
                : entry.with(ERROR, "JSONParserErr");
    }

    private static Entry flatten(Entry entry, String prefix, JsonNode object) {
        for (var member : object.properties()) {
            String name = prefix + member.getKey();
            if (member.getValue().isObject()) entry = flatten(entry, name + "_", member.getValue());
            if (member.getValue().isString())
                entry = extract(entry, name, member.getValue().asString());
        }
        return entry;
    }

    private static Entry logfmt(Entry entry) {
        for (Matcher pair = PAIR.matcher(entry.line()); pair.find(); )
            entry = extract(entry, pair.group(1), pair.group(pair.group(2) == null ? 3 : 2));
        return entry;
    }

    private static Entry access(Entry entry) {
        Matcher match = ACCESS.matcher(entry.line());
        if (!match.find()) return entry;
        for (int i = 0; i < FIELDS.size(); i++)
            entry = extract(entry, FIELDS.get(i), match.group(i + 1));
        return entry;
    }

    private static Entry extract(Entry entry, String name, String value) {
        // A parser replaces metadata. Only the lines of pushed entries have an index.
        boolean collides =
                entry.labels().containsKey(name) && !List.of("trace", "index").contains(name);
        return entry.with(collides ? name + "_extracted" : name, value);
    }

    /** Returns a number, seconds or bytes, or NaN for any other text. */
    static double quantity(String text) {
        Matcher parts = QUANTITY.matcher(text);
        if (!parts.matches()) return Double.NaN;
        double number = Double.parseDouble(parts.group(1));
        return switch (parts.group(2)) {
            case "ms" -> number / 1000;
            case "m" -> number * 60;
            case "KB" -> number * 1000;
            case "KiB" -> number * 1024;
            default -> number;
        };
    }

    static boolean compare(double left, String operator, double right) {
        return switch (operator) {
            case "==" -> left == right;
            case "!=" -> left != right;
            case "<" -> left < right;
            case "<=" -> left <= right;
            case ">" -> left > right;
            case ">=" -> left >= right;
            default -> throw new IllegalArgumentException(operator);
        };
    }
}
