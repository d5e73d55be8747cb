package io.lynse.query.expression;

import io.lynse.query.budget.QueryWork;
import io.lynse.query.syntax.Expr;
import io.lynse.query.syntax.TimeCalls;
import io.lynse.query.syntax.TimeExpression;
import io.lynse.query.syntax.TimeFormat;
import io.lynse.query.syntax.TimePattern;

import org.jspecify.annotations.Nullable;

import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.Objects;

/** The time functions. {@link TimeCalls} describes their last two arguments. */
final class TimeFunctions {
    private static final int PARSE_STEPS = 1024;

    private TimeFunctions() {}

    static Node compile(FunctionCall call) {
        ZoneId zone = ZoneId.of(Objects.requireNonNull(call.literal(2)));
        return switch (call.function()) {
            case STRFTIME -> call.each((time, format) -> format(time, Values.text(format), zone));
            case STRPTIME -> parse(call, zone);
            case RELATIVE_TIME -> relative(call, zone);
            default -> throw call.wrongFamily();
        };
    }

    private static @Nullable String format(Object value, String format, ZoneId zone) {
        Instant time = Values.time(value);
        if (time == null) return null;

        String text = TimeFormat.format(time.atZone(zone), format, TextFunctions.CHARS_MAX);
        TextFunctions.requireWithinLimit(text.length());
        return text;
    }

    private static Node parse(FunctionCall call, ZoneId zone) {
        Object seconds = ((Expr.Literal) call.expressions().getLast()).value();
        ZonedDateTime now = Objects.requireNonNull(Values.time(seconds)).atZone(zone);
        String literal = call.literal(1);
        TimePattern constant = literal == null ? null : TimePattern.compile(literal);
        return call.each((text, format) -> {
            // As in Splunk, a value that is a time already stays that time.
            if (text instanceof Instant) return Values.number(text);
            QueryWork.count(PARSE_STEPS);
            TimePattern pattern =
                    constant != null ? constant : TimePattern.compile(Values.text(format));
            return Values.number(pattern.parse(Values.text(text), now));
        });
    }

    private static Node relative(FunctionCall call, ZoneId zone) {
        String literal = call.literal(1);
        TimeExpression constant = literal == null ? null : TimeExpression.parse(literal);
        return call.each((value, offset) -> {
            Instant time = Values.time(value);
            TimeExpression steps =
                    constant != null ? constant : TimeExpression.parse(Values.text(offset));
            return time == null || steps == null ? null : Values.number(steps.resolve(time, zone));
        });
    }
}
