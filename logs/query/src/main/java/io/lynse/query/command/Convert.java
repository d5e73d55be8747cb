package io.lynse.query.command;

import io.lynse.events.model.LogEvent;
import io.lynse.query.expression.CompiledExpression;
import io.lynse.query.expression.Multivalues;
import io.lynse.query.expression.Row;
import io.lynse.query.expression.Values;
import io.lynse.query.expression.WildcardPattern;
import io.lynse.query.stage.RowStage;
import io.lynse.query.stage.Stage;
import io.lynse.query.syntax.Arguments;
import io.lynse.query.syntax.Expr;
import io.lynse.query.syntax.ScalarFunction;
import io.lynse.query.syntax.TimeCalls;
import io.lynse.query.syntax.Word;

import org.jspecify.annotations.Nullable;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One conversion of the command {@code convert}.
 *
 * @param source the name of a field, or a pattern with asterisks
 * @param target the name of the result, or null to replace each source
 * @param excluded the patterns of {@code none(...)}
 * @param time for ctime and mktime, the call that converts the field {@link #VALUE}
 */
record Convert(
        Conversion conversion,
        String source,
        @Nullable String target,
        List<String> excluded,
        @Nullable Expr time)
        implements RowStage {
    private static final String VALUE = "value";
    private static final String DEFAULT_FORMAT = "%m/%d/%Y %H:%M:%S";
    private static final Pattern LEADING_NUMBER =
            Pattern.compile("\\s*+([+-]?(?:\\d++(?:\\.\\d++)?|\\.\\d++))");
    private static final Pattern MEMORY =
            Pattern.compile("(?i)\\s*+(\\d{1,15}(?:\\.\\d{1,9})?)\\s*+([kmg]?)b?\\s*+");
    private static final Pattern DURATION =
            Pattern.compile(
                    "(?:(\\d{1,9})\\+)?(?:(?:(\\d{1,9}):)?(\\d{1,9}):)?(\\d{1,12}(?:\\.\\d{1,9})?)");

    enum Conversion {
        AUTO,
        CTIME,
        DUR2SEC,
        MEMK,
        MKTIME,
        MSTIME,
        NONE,
        NUM,
        RMCOMMA,
        RMUNIT
    }

    private record Call(Word name, Conversion conversion, String source, @Nullable String target) {}

    static List<Stage> parse(Arguments arguments) {
        arguments.options("timeformat");
        var calls = new ArrayList<Call>();
        do {
            calls.add(call(arguments));
        } while (arguments.symbol(",") || !arguments.atEnd());
        Word format = arguments.option("timeformat");
        List<String> excluded =
                calls.stream()
                        .filter(call -> call.conversion == Conversion.NONE)
                        .map(Call::source)
                        .toList();
        var stages = new ArrayList<Stage>();
        for (Call call : calls) {
            Expr time = null;
            if (call.conversion == Conversion.CTIME || call.conversion == Conversion.MKTIME) {
                time =
                        TimeCalls.withFormat(
                                call.conversion == Conversion.CTIME
                                        ? ScalarFunction.STRFTIME
                                        : ScalarFunction.STRPTIME,
                                new Expr.Field(VALUE),
                                format == null ? DEFAULT_FORMAT : format.text(),
                                format == null ? call.name : format,
                                arguments.notes());
            }
            stages.add(new Convert(call.conversion, call.source, call.target, excluded, time));
        }
        return stages;
    }

    private static Call call(Arguments arguments) {
        Word name = arguments.name();
        Conversion conversion = name.lookUp("conversion", Conversion.values());
        arguments.expectSymbol("(");
        String source = arguments.fieldPattern();
        arguments.expectSymbol(")");
        String target = arguments.keyword("as") ? arguments.newField() : null;
        if (target != null && source.contains("*"))
            throw name.invalid(
                    "a pattern cannot be converted to one field",
                    "Remove 'as', or name one field.");
        return new Call(name, conversion, source, target);
    }

    private boolean isPattern() {
        return source.contains("*");
    }

    @Override
    public @Nullable Collection<String> reads() {
        return isPattern() ? null : List.of(source);
    }

    @Override
    public List<String> writes() {
        return isPattern() ? List.of() : List.of(target == null ? source : target);
    }

    @Override
    public boolean mayChange(String field) {
        return isPattern() || mayWrite(field);
    }

    @Override
    public Predicate<Row> compile() {
        CompiledExpression call = time == null ? null : CompiledExpression.of(time);
        WildcardPattern pattern = WildcardPattern.of(source);
        List<WildcardPattern> skipped = excluded.stream().map(WildcardPattern::of).toList();
        // A pattern selects the built-in fields only if it starts like them.
        Predicate<String> selected =
                field ->
                        pattern.matches(field)
                                && (source.startsWith("_")
                                        || !(field.startsWith("_") || field.equals(LogEvent.INDEX)))
                                && skipped.stream().noneMatch(each -> each.matches(field));
        return RowStage.changing(row -> {
            List<String> fields =
                    isPattern()
                            ? row.toMap().keySet().stream().filter(selected).toList()
                            : List.of(source);
            for (String field : fields) {
                Object value = row.get(field);
                if (value == null) continue;
                row.set(
                        target == null ? field : target,
                        Multivalues.map(value, each -> convert(each, call)));
            }
        });
    }

    /** Only {@code num} removes a value that it cannot convert. */
    private @Nullable Object convert(Object value, @Nullable CompiledExpression call) {
        String text = Values.text(value);
        Object result =
                switch (conversion) {
                    case CTIME, MKTIME ->
                            Objects.requireNonNull(call)
                                    .evaluate(new Row().reset(Map.of(VALUE, value)));
                    case DUR2SEC, MSTIME -> seconds(text);
                    case MEMK -> kilobytes(text);
                    case RMCOMMA ->
                            Objects.requireNonNullElse(
                                    number(text.replace(",", "")), text.replace(",", ""));
                    case RMUNIT -> leadingNumber(text);
                    case AUTO, NUM -> anyNumber(value, text);
                    case NONE -> value;
                };
        return result != null || conversion == Conversion.NUM ? result : value;
    }

    private static @Nullable Object anyNumber(Object value, String text) {
        Object number = Values.of(Values.exactNumber(value));
        if (number == null && text.matches("[+-]?\\d{1,3}(?:,\\d{3}){1,6}(?:\\.\\d++)?"))
            number = number(text.replace(",", ""));
        if (number == null) number = seconds(text);
        if (number == null) number = kilobytes(text);
        return number != null || !text.matches("[+-]?[\\d.]++\\s*+[\\p{L}%]++")
                ? number
                : leadingNumber(text);
    }

    private static @Nullable Object number(String text) {
        return Values.of(Values.exactNumber(text));
    }

    private static @Nullable Object number(BigDecimal value) {
        return number(value.stripTrailingZeros().toPlainString());
    }

    private static @Nullable Object leadingNumber(String text) {
        Matcher match = LEADING_NUMBER.matcher(text);
        return match.lookingAt() ? number(match.group(1)) : null;
    }

    private static @Nullable Object kilobytes(String text) {
        Matcher match = MEMORY.matcher(text);
        if (!match.matches() || text.matches("(?i)[^kmg]*b\\s*")) return null;
        int power = Math.max(0, "kmg".indexOf(match.group(2).toLowerCase(Locale.ROOT)));
        return number(
                new BigDecimal(match.group(1)).multiply(BigDecimal.valueOf(1L << (10 * power))));
    }

    /** Reads {@code [D+][[HH:]MM:]SS[.FFF]}. */
    private static @Nullable Object seconds(String text) {
        Matcher match = DURATION.matcher(text);
        if (!match.matches()) return null;
        long[] unitSeconds = {86_400, 3_600, 60};
        long whole = 0;
        for (int i = 0; i < unitSeconds.length; i++) {
            if (match.group(i + 1) != null)
                whole += unitSeconds[i] * Long.parseLong(match.group(i + 1));
        }
        return number(new BigDecimal(match.group(4)).add(BigDecimal.valueOf(whole)));
    }
}
