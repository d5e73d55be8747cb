package io.lynse.query.syntax;

import io.lynse.query.syntax.AggregateCall.Kind;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads an {@link AggregateCall}. */
final class AggregateBuilder {
    private static final String PERCENT = "\\d{1,9}(?:\\.\\d{1,9})?";
    private static final Pattern PERCENTILE =
            Pattern.compile("(p|perc|percentile|exactperc|upperperc)(" + PERCENT + ")?");
    private static final Pattern NUMBER = Pattern.compile(PERCENT);
    private static final Pattern EVAL = Pattern.compile("(?i)eval\\s*\\(");
    private static final Pattern UNQUOTED_WILDCARD = Pattern.compile("[^\\s\"'(),|*]*+\\*");

    /** The aggregates of release 0.2.0. */
    private static final Pattern FIRST_VERSION =
            Pattern.compile(
                    "count|sum|avg|min|max|range|dc|stdev|var|earliest|latest|values|p(?:erc)?\\d+");

    /** The commands whose groups are time buckets. */
    private static final Set<String> OVER_TIME = Set.of("timechart", "every");

    static final Map<String, Kind> KINDS = kinds();

    private AggregateBuilder() {}

    private static Map<String, Kind> kinds() {
        var kinds = new HashMap<>(Tokens.byName(Kind.values()));
        kinds.put("c", Kind.COUNT);
        kinds.put("mean", Kind.AVG);
        kinds.put("distinct_count", Kind.DC);
        kinds.put("estdc", Kind.DC);
        kinds.put("median", Kind.PERCENTILE);
        // This entry makes percentiles appear in suggestions.
        kinds.put("perc95", Kind.PERCENTILE);
        return Map.copyOf(kinds);
    }

    static boolean isAggregate(String function) {
        return KINDS.containsKey(function) || PERCENTILE.matcher(function).matches();
    }

    static AggregateCall build(Arguments arguments) {
        Word word = arguments.name();
        String function = Tokens.lowerCase(word.token());
        Matcher percentile = PERCENTILE.matcher(function);
        boolean isPercentile = percentile.matches();
        Kind kind =
                isPercentile
                        ? percentileKind(percentile.group(1))
                        : Tokens.lookUp(word.token(), "aggregate", KINDS);
        if (!FIRST_VERSION.matcher(function).matches()) arguments.notes().requireThirdVersion();
        if (kind.periodSeconds() > 0 && !OVER_TIME.contains(arguments.command())) {
            throw word.invalid(
                    function + " needs time buckets",
                    "Example: timechart span=5m " + function + "(bytes)");
        }
        String percent = isPercentile ? percentile.group(2) : null;
        if (!arguments.symbol("(") || arguments.symbol(")")) {
            if (kind == Kind.COUNT)
                return new AggregateCall(kind, null, 0, arguments.alias(function));
            throw word.invalid(function + " needs a field", "Example: " + function + "(bytes)");
        }
        boolean isPattern = arguments.at(UNQUOTED_WILDCARD);
        Expr argument;
        String text;
        if (arguments.tryMatch(EVAL) != null) {
            int start = arguments.mark();
            argument = evaluated(kind, arguments.expression());
            text = "eval(" + arguments.textFrom(start) + ")";
            arguments.expectSymbol(")");
        } else {
            text = isPattern ? arguments.fieldPattern() : arguments.field();
            argument = new Expr.Field(text);
        }
        if (isPercentile && percent == null) {
            Word number = arguments.symbol(",") ? arguments.tryMatch(NUMBER) : null;
            if (number == null)
                throw word.invalid(function + " needs a percentage", "Example: perc95(bytes)");
            percent = number.text();
            function += percent;
        }
        arguments.expectSymbol(")");
        double rank = percent != null ? percent(percent, word) : kind == Kind.PERCENTILE ? 50 : 0;
        var call = new AggregateCall(kind, argument, rank, function + "(" + text + ")");
        boolean hasWildcard = argument instanceof Expr.Field && text.contains("*");
        if (hasWildcard) return withWildcards(call, text, isPattern, word, arguments);
        return new AggregateCall(kind, argument, rank, arguments.alias(call.name()));
    }

    /** An exact percentile is its own upper bound. */
    private static Kind percentileKind(String prefix) {
        return prefix.startsWith("p") ? Kind.PERCENTILE : Kind.EXACTPERC;
    }

    private static double percent(String text, Word function) {
        double percent = Double.parseDouble(text);
        if (percent > 0 && percent < 100) return percent;
        throw function.invalid(
                "a percentile must be above 0 and below 100", "For the extremes, use min or max.");
    }

    /** Reads the alias of a call whose field has an asterisk. */
    private static AggregateCall withWildcards(
            AggregateCall call,
            String field,
            boolean isUnquoted,
            Word function,
            Arguments arguments) {
        boolean hasAlias = arguments.keyword("as");
        String name = hasAlias ? arguments.fieldPattern() : call.name();
        boolean renamesEach = hasAlias && name.contains("*");

        if (call.kind() == Kind.COUNT && isUnquoted && field.equals("*") && !renamesEach)
            return new AggregateCall(Kind.COUNT, null, 0, name);
        // A stored field can have an asterisk in its name.
        if (!isUnquoted && !renamesEach)
            return new AggregateCall(call.kind(), call.argument(), call.percentile(), name);
        if (!arguments.command().equals("stats") || field.contains("{")) {
            throw function.invalid(
                    "an aggregate can have wildcards only in stats, and not in an array path",
                    "Name each field.");
        }
        if (wildcards(name) != wildcards(field)) {
            throw function.invalid(
                    "the new name must have as many wildcards as the field",
                    "Example: stats sum(bytes_*) as total_*");
        }
        arguments.notes().requireThirdVersion();
        return new AggregateCall(call.kind(), call.argument(), call.percentile(), name, field);
    }

    private static long wildcards(String name) {
        return name.chars().filter(each -> each == '*').count();
    }

    /** Makes the aggregates that count a condition skip the rows in which it is false. */
    private static Expr evaluated(Kind kind, Expr value) {
        if (kind.periodSeconds() > 0) {
            var isCondition = new Expr.Call(ScalarFunction.ISBOOL, List.of(value));
            var one = new Expr.Call(ScalarFunction.TOINT, List.of(value));
            return new Expr.Call(ScalarFunction.IF, List.of(isCondition, one, value));
        }
        if (kind != Kind.COUNT) return value;
        var counted =
                new Expr.Compare(value, ComparisonOperator.NOT_EQUAL, new Expr.Literal(false));
        return new Expr.Call(ScalarFunction.CASE, List.of(counted, new Expr.Literal(true)));
    }
}
