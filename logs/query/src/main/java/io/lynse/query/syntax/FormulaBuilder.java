package io.lynse.query.syntax;

import io.lynse.query.api.QueryException;
import io.lynse.query.syntax.PipelineParser.CallFactorContext;
import io.lynse.query.syntax.PipelineParser.FieldFactorContext;
import io.lynse.query.syntax.PipelineParser.FormatFactorContext;

import org.antlr.v4.runtime.ParserRuleContext;

import java.util.List;
import java.util.function.Function;

/** Builds an expression whose operands are aggregates, as in {@code sum(bytes) / count}. */
final class FormulaBuilder extends ExprBuilder {
    private final Function<ParserRuleContext, AggregateCall> reader;
    private final List<AggregateCall> aggregates;

    /**
     * @param reader reads the text of a rule as an aggregate
     * @param aggregates receives the operands, under names that the expression reads as fields
     */
    FormulaBuilder(
            QueryNotes notes,
            Function<ParserRuleContext, AggregateCall> reader,
            List<AggregateCall> aggregates) {
        super(notes);
        this.reader = reader;
        this.aggregates = aggregates;
    }

    @Override
    public Expr visitCallFactor(CallFactorContext call) {
        // With several arguments, min, max, sum and avg are functions.
        boolean isFunction =
                call.expression().size() > 1
                        || !AggregateBuilder.isAggregate(Tokens.lowerCase(call.getStart()));
        return isFunction ? super.visitCallFactor(call) : operand(call);
    }

    @Override
    public Expr visitFieldFactor(FieldFactorContext field) {
        if (field.getText().equalsIgnoreCase("count")) return operand(field);
        throw notAggregated(field);
    }

    @Override
    public Expr visitFormatFactor(FormatFactorContext format) {
        throw notAggregated(format);
    }

    private static QueryException notAggregated(ParserRuleContext rule) {
        return SyntaxErrors.invalid(
                rule.getStart(),
                SyntaxErrors.quote(rule.getText()) + " is not an aggregate",
                "Example: eval(sum(bytes) / count) as mean");
    }

    private Expr operand(ParserRuleContext rule) {
        AggregateCall call = reader.apply(rule);
        String name = "operand " + (aggregates.size() + 1) + " of eval";
        aggregates.add(new AggregateCall(call.kind(), call.argument(), call.percentile(), name));
        return new Expr.Field(name);
    }
}
