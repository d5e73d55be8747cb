package io.lynse.query.logql.template;

import static io.lynse.query.logql.template.Parameter.ANY;
import static io.lynse.query.logql.template.Parameter.STRING;
import static io.lynse.query.logql.template.Parameter.TIME;

import io.lynse.query.logql.template.time.GoTime;
import io.lynse.query.logql.template.time.TimeFormatter;
import io.lynse.query.logql.template.time.TimeParser;
import io.lynse.query.logql.template.time.Zone;

import java.math.BigInteger;
import java.util.Map;
import java.util.regex.Pattern;

/** The functions that create, parse and format times. The local zone is UTC on every node. */
final class TimeFunctions {
    static final Map<String, TemplateFunction> ALL =
            Map.of(
                    "now", TemplateFunction.of(call -> call.evaluation().now()),
                    "date",
                            TemplateFunction.of(
                                    call -> format(timeOf(call).in(Zone.LOCAL), call), STRING, ANY),
                    "toDate",
                            TemplateFunction.of(
                                    call ->
                                            TimeParser.parse(
                                                    call.string(0), call.string(1), Zone.LOCAL),
                                    STRING,
                                    STRING),
                    "toDateInZone",
                            TemplateFunction.of(
                                    call ->
                                            TimeParser.parse(
                                                    call.string(0),
                                                    call.string(2),
                                                    Zone.named(call.string(1))),
                                    STRING,
                                    STRING,
                                    STRING),
                    "unixEpoch", sinceEpoch(1_000_000_000),
                    "unixEpochMillis", sinceEpoch(1_000_000),
                    "unixEpochNanos", sinceEpoch(1),
                    "unixToTime", TemplateFunction.of(call -> fromEpoch(call.string(0)), STRING));

    private static final Pattern EPOCH = Pattern.compile("[+-]?\\d{4,19}");

    private TimeFunctions() {}

    /** Formats a time in the layout that is the first argument of the call. */
    static String format(GoTime time, Call call) {
        TextBuffer out = call.newBuffer();
        TimeFormatter.format(time, call.string(0), out::add);
        return out.toString();
    }

    private static GoTime timeOf(Call call) {
        return switch (call.get(1)) {
            case GoTime time -> time;
            case Long seconds -> GoTime.ofSeconds(seconds);
            case TypedInteger(var type, long seconds) when type == TypedInteger.Type.INT64 ->
                    GoTime.ofSeconds(seconds);
            default -> call.evaluation().now();
        };
    }

    private static TemplateFunction sinceEpoch(long unitNanos) {
        return TemplateFunction.of(call -> Long.toString(call.time(0).sinceEpoch(unitNanos)), TIME);
    }

    /** The length of the text selects the unit. */
    private static GoTime fromEpoch(String text) {
        if (!EPOCH.matcher(text).matches() || new BigInteger(text).bitLength() >= Long.SIZE)
            throw invalidEpoch();
        long number = Long.parseLong(text);
        return switch (text.length()) {
            case 5 -> GoTime.ofSeconds(number * 86_400);
            case 10 -> GoTime.ofSeconds(number);
            case 13 -> GoTime.ofNanos(number * 1_000_000);
            case 16 -> GoTime.ofNanos(number * 1_000);
            case 19 -> GoTime.ofNanos(number);
            default -> throw invalidEpoch();
        };
    }

    private static TemplateException invalidEpoch() {
        return new TemplateException("the argument is not a number of 5, 10, 13, 16 or 19 digits");
    }
}
