package io.lynse.query.syntax;

import io.lynse.query.api.QueryException;

import org.antlr.v4.runtime.Token;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;

/**
 * Builds the calls of time functions. Each call gets the zone and the start of the query as two
 * more arguments, so that it depends on its arguments alone.
 */
public final class TimeCalls {
    private TimeCalls() {}

    /**
     * Returns a call of {@code strftime} or {@code strptime} with a constant format.
     *
     * @param position where to report an invalid format
     */
    public static Expr withFormat(
            ScalarFunction function, Expr value, String format, Word position, QueryNotes notes) {
        return build(function, List.of(value, new Expr.Literal(format)), position.token(), notes);
    }

    /**
     * @param token the start of the last argument
     */
    static Expr build(
            ScalarFunction function, List<Expr> arguments, Token token, QueryNotes notes) {
        if (function == ScalarFunction.NOW) return new Expr.Literal(notes.now().getEpochSecond());
        if (function == ScalarFunction.TIME)
            return new Expr.Literal(ChronoUnit.MICROS.between(Instant.EPOCH, notes.now()) / 1e6);
        Expr last = arguments.getLast();
        String literal = last instanceof Expr.Literal(String text) ? text : null;
        long now = 0;
        if (function == ScalarFunction.STRFTIME) {
            checkFormat(last, token, notes);
        } else if (function == ScalarFunction.STRPTIME) {
            if (literal == null || needsToday(literal, token)) now = notes.now().getEpochSecond();
        } else if (literal != null && function == ScalarFunction.RELATIVE_TIME) {
            TimeExpression.parse(literal, token, "");
        } else if (function == ScalarFunction.TIME_BUCKET) {
            if (literal == null)
                throw SyntaxErrors.invalid(
                        token, "the span must be a string literal", "Example: \"1h\"");
            return new Expr.Bucket(arguments.getFirst(), Spans.parse(new Word(token), notes));
        }
        var all = new ArrayList<>(arguments);
        all.add(new Expr.Literal(notes.zone().getId()));
        all.add(new Expr.Literal(now));
        return new Expr.Call(function, List.copyOf(all));
    }

    private static boolean needsToday(String format, Token token) {
        try {
            return TimePattern.compile(format).needsToday();
        } catch (QueryException invalid) {
            throw SyntaxErrors.invalid(
                    token,
                    "strptime cannot read the format " + SyntaxErrors.quote(format),
                    invalid.getMessage() + " " + invalid.suggestion());
        }
    }

    /** Checks each literal that the expression can return. Other formats are checked per row. */
    private static void checkFormat(Expr format, Token token, QueryNotes notes) {
        switch (format) {
            case Expr.Literal(String text) -> {
                int unknown = TimeFormat.indexOfUnknownDirective(text);
                if (unknown >= 0) throw TimeFormat.unknownDirective(text, unknown, token);
                if (!TimeFormat.isInFirstVersion(text)) notes.requireSecondVersion();
            }
            case Expr.Literal _ -> {}
            case Expr.Call(var function, var arguments) when function == ScalarFunction.IF ->
                    arguments.subList(1, 3).forEach(each -> checkFormat(each, token, notes));
            case Expr.Call(var function, var arguments) when function == ScalarFunction.CASE -> {
                for (int i = 1; i < arguments.size(); i += 2)
                    checkFormat(arguments.get(i), token, notes);
            }
            default -> notes.requireSecondVersion();
        }
    }
}
