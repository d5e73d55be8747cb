package io.lynse.query.logql;

import static io.lynse.query.logql.template.Parameter.ANY;
import static io.lynse.query.logql.template.Parameter.STRING;

import static java.util.Map.entry;

import io.lynse.query.logql.label.Quantities;
import io.lynse.query.logql.template.Call;
import io.lynse.query.logql.template.TemplateException;
import io.lynse.query.logql.template.TemplateFunction;
import io.lynse.query.logql.template.time.GoTime;

import java.time.Instant;
import java.util.Locale;
import java.util.Map;
import java.util.function.DoubleFunction;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The functions that Prometheus adds to Go's templates, except those that run or link to a query.
 */
final class PrometheusFunctions {
    /** Matches a word from its first letter. */
    private static final Pattern WORD = Pattern.compile("(\\p{L})([\\p{L}\\p{N}_'.:]*)");

    private static final Pattern HOST_AND_PORT =
            Pattern.compile("(?:\\[([^\\[\\]]*)]|([^:\\[\\]]*)):([^:\\[\\]]*)");
    private static final Pattern IP_ADDRESS =
            Pattern.compile("\\d{1,3}(\\.\\d{1,3}){3}|[\\p{XDigit}.]*:[\\p{XDigit}:.]*");

    static final Map<String, TemplateFunction> ALL =
            Map.ofEntries(
                    entry("humanize", humanizing(Humanizer::decimal)),
                    entry("humanize1024", humanizing(Humanizer::binary)),
                    entry("humanizeDuration", humanizing(Humanizer::duration)),
                    entry(
                            "humanizePercentage",
                            humanizing(value -> new Humanizer.Scaled(value * 100, "%"))),
                    entry(
                            "humanizeTimestamp",
                            TemplateFunction.of(PrometheusFunctions::humanizeTimestamp, ANY)),
                    entry("toTime", TemplateFunction.of(call -> time(number(call)), ANY)),
                    entry(
                            "now",
                            TemplateFunction.of(call ->
                                    ((GoTime) call.invoke("now")).sinceEpoch(1_000_000) / 1000.0)),
                    entry(
                            "parseDuration",
                            TemplateFunction.of(call -> seconds(call.string(0)), STRING)),
                    entry(
                            "toUpper",
                            TemplateFunction.of(
                                    call -> call.invoke("upper", call.string(0)), STRING)),
                    entry(
                            "toLower",
                            TemplateFunction.of(
                                    call -> call.invoke("lower", call.string(0)), STRING)),
                    entry("title", ofText(PrometheusFunctions::title)),
                    entry("safeHtml", ofText(UnaryOperator.identity())),
                    entry("stripPort", ofText(PrometheusFunctions::stripPort)),
                    entry("stripDomain", ofText(PrometheusFunctions::stripDomain)),
                    entry(
                            "urlQueryEscape",
                            TemplateFunction.of(
                                    call -> call.invoke("urlquery", call.string(0)), STRING)),
                    entry(
                            "match",
                            TemplateFunction.of(
                                    call ->
                                            ((Number)
                                                                    call.invoke(
                                                                            "count",
                                                                            call.string(0),
                                                                            call.string(1)))
                                                            .longValue()
                                                    > 0,
                                    STRING,
                                    STRING)),
                    entry(
                            "reReplaceAll",
                            TemplateFunction.of(
                                    call ->
                                            call.invoke(
                                                    "regexReplaceAll",
                                                    call.string(0),
                                                    call.string(2),
                                                    call.string(1)),
                                    STRING,
                                    STRING,
                                    STRING)),
                    entry("externalURL", TemplateFunction.of(_ -> "")),
                    entry("pathPrefix", TemplateFunction.of(_ -> "")));

    private PrometheusFunctions() {}

    private static TemplateFunction ofText(UnaryOperator<String> function) {
        return TemplateFunction.of(call -> function.apply(call.string(0)), STRING);
    }

    private static TemplateFunction humanizing(DoubleFunction<Humanizer.Text> humanizer) {
        return TemplateFunction.of(
                call ->
                        switch (humanizer.apply(number(call))) {
                            case Humanizer.Scaled(double value, String unit) ->
                                    call.invoke("printf", "%.4g%s", value, unit);
                            case Humanizer.Complete(String text) -> text;
                        },
                ANY);
    }

    /** Accepts a text too, so that a label can be the argument. */
    private static double number(Call call) {
        Object argument = call.plain(0);
        if (argument instanceof Number number) return number.doubleValue();
        Double parsed = argument instanceof String text ? Quantities.number(text) : null;
        if (parsed == null) throw new TemplateException("the argument is not a number");
        return parsed;
    }

    private static Object humanizeTimestamp(Call call) {
        double seconds = number(call);
        return call.invoke("print", Double.isFinite(seconds) ? time(seconds) : seconds);
    }

    private static Instant time(double seconds) {
        double nanos = seconds * 1e9;
        if (!(Math.abs(nanos) < 0x1p63))
            throw new TemplateException("the number is not a Unix time");
        return Instant.ofEpochMilli((long) nanos / 1_000_000);
    }

    private static double seconds(String text) {
        boolean negative = text.startsWith("-");
        long millis =
                PrometheusDuration.millis(negative ? text.substring(1) : text)
                        .orElseThrow(() -> new TemplateException("the argument is not a duration"));
        return (negative ? -millis : millis) / 1000.0;
    }

    private static String title(String text) {
        return WORD.matcher(text)
                .replaceAll(word -> word.group(1).toUpperCase(Locale.ROOT) + word.group(2));
    }

    private static String stripPort(String address) {
        Matcher parts = HOST_AND_PORT.matcher(address);
        if (!parts.matches()) return address;
        return parts.group(parts.group(1) == null ? 2 : 1);
    }

    private static String stripDomain(String address) {
        String host = stripPort(address);
        int dot = host.indexOf('.');
        if (dot < 0 || IP_ADDRESS.matcher(host).matches()) return address;
        return host.substring(0, dot)
                + (host.equals(address) ? "" : address.substring(address.lastIndexOf(':')));
    }
}
