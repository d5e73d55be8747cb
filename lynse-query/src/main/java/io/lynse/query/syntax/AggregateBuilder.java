package io.lynse.query.syntax;

import io.lynse.query.syntax.AggregateCall.Kind;
import io.lynse.query.syntax.PipelineParser.AggregateContext;
import io.lynse.query.syntax.PipelineParser.CallContext;

import org.antlr.v4.runtime.Token;
import org.antlr.v4.runtime.misc.Interval;
import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Converts the parse tree of an aggregate to an {@link AggregateCall}. */
final class AggregateBuilder {
    private static final Pattern PERCENTILE = Pattern.compile("(?:p|perc)(\\d{1,9})");
    private static final Map<String, Kind> KINDS = kinds();

    private AggregateBuilder() {}

    private static Map<String, Kind> kinds() {
        var kinds = new HashMap<>(Tokens.byName(Kind.values()));
        kinds.remove("percentile");
        // This entry makes percentiles appear in suggestions.
        kinds.put("perc95", Kind.PERCENTILE);
        return Map.copyOf(kinds);
    }

    static AggregateCall build(AggregateContext aggregate, ExprBuilder expressions) {
        CallContext call = aggregate.call();
        Token function = call.getStart();
        int percentile = percentile(function);
        Kind kind = percentile > 0 ? Kind.PERCENTILE : Tokens.lookUp(function, "aggregate", KINDS);
        String name =
                aggregate.alias() == null
                        ? defaultName(call)
                        : PipelineBuilder.field(aggregate.alias().field());
        return new AggregateCall(kind, argument(kind, call, expressions), percentile, name);
    }

    /** Returns 0 if the function is not a percentile. */
    private static int percentile(Token function) {
        Matcher name = PERCENTILE.matcher(Tokens.lowerCase(function));
        if (!name.matches()) return 0;
        int percentile = Integer.parseInt(name.group(1));
        if (percentile < 1 || percentile > 99) {
            throw SyntaxErrors.invalid(
                    function,
                    "a percentile must be from 1 to 99",
                    "For the extremes, use min or max.");
        }
        return percentile;
    }

    private static @Nullable Expr argument(Kind kind, CallContext call, ExprBuilder expressions) {
        if (call.field() != null) return new Expr.Field(PipelineBuilder.field(call.field()));
        if (call.expression() != null) {
            Expr value = expressions.visit(call.expression());
            if (kind != Kind.COUNT) return value;
            var counted =
                    new Expr.Compare(value, ComparisonOperator.NOT_EQUAL, new Expr.Literal(false));
            return new Expr.Call(ScalarFunction.CASE, List.of(counted, new Expr.Literal(true)));
        }
        if (kind == Kind.COUNT) return null;
        String function = Tokens.lowerCase(call.getStart());
        throw SyntaxErrors.invalid(
                call.getStart(), function + " needs a field", "Example: " + function + "(bytes)");
    }

    private static String defaultName(CallContext call) {
        String function = Tokens.lowerCase(call.getStart());
        if (call.field() != null) return function + "(" + PipelineBuilder.field(call.field()) + ")";
        if (call.expression() == null) return function;
        var text =
                Interval.of(
                        call.expression().getStart().getStartIndex(),
                        call.expression().getStop().getStopIndex());
        return function + "(eval(" + call.getStart().getInputStream().getText(text) + "))";
    }
}
