package io.lynse.query.syntax;

import io.lynse.query.syntax.PipelineParser.CallFactorContext;
import io.lynse.query.syntax.PipelineParser.ComparisonTestContext;
import io.lynse.query.syntax.PipelineParser.ConjunctionContext;
import io.lynse.query.syntax.PipelineParser.ExpressionContext;
import io.lynse.query.syntax.PipelineParser.FieldFactorContext;
import io.lynse.query.syntax.PipelineParser.GroupedFactorContext;
import io.lynse.query.syntax.PipelineParser.LikeTestContext;
import io.lynse.query.syntax.PipelineParser.ListTestContext;
import io.lynse.query.syntax.PipelineParser.LiteralFactorContext;
import io.lynse.query.syntax.PipelineParser.NegationContext;
import io.lynse.query.syntax.PipelineParser.NegativeFactorContext;
import io.lynse.query.syntax.PipelineParser.NullTestContext;
import io.lynse.query.syntax.PipelineParser.ProductContext;
import io.lynse.query.syntax.PipelineParser.SumContext;

import org.antlr.v4.runtime.ParserRuleContext;
import org.antlr.v4.runtime.Token;
import org.antlr.v4.runtime.tree.TerminalNode;
import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Converts the parse tree of an expression to an {@link Expr}. */
final class ExprBuilder extends PipelineParserBaseVisitor<Expr> {
    private static final Map<String, ScalarFunction> FUNCTIONS =
            Tokens.byName(ScalarFunction.values());

    private List<Expr> visitAll(List<? extends ParserRuleContext> rules) {
        return rules.stream().map(this::visit).toList();
    }

    @Override
    public Expr visitExpression(ExpressionContext expression) {
        List<Expr> operands = visitAll(expression.conjunction());
        return operands.size() == 1 ? operands.getFirst() : new Expr.Or(operands);
    }

    @Override
    public Expr visitConjunction(ConjunctionContext conjunction) {
        List<Expr> operands = visitAll(conjunction.negation());
        return operands.size() == 1 ? operands.getFirst() : new Expr.And(operands);
    }

    @Override
    public Expr visitNegation(NegationContext negation) {
        if (negation.NOT() != null) return new Expr.Not(visit(negation.negation()));
        Expr value = visit(negation.sum());
        return switch (negation.test()) {
            case ComparisonTestContext test ->
                    new Expr.Compare(
                            value,
                            ComparisonOperator.of(test.getStart().getText()),
                            visit(test.sum()));
            case LikeTestContext test ->
                    negateIf(test.NOT(), new Expr.Like(value, visit(test.sum())));
            case ListTestContext test ->
                    negateIf(test.NOT(), new Expr.In(value, visitAll(test.sum())));
            case NullTestContext test ->
                    negateIf(test.NOT(), new Expr.Call(ScalarFunction.ISNULL, List.of(value)));
            case null, default -> value;
        };
    }

    private static Expr negateIf(@Nullable TerminalNode not, Expr condition) {
        return not == null ? condition : new Expr.Not(condition);
    }

    @Override
    public Expr visitSum(SumContext sum) {
        return calculate(visitAll(sum.product()), sum.operators);
    }

    @Override
    public Expr visitProduct(ProductContext product) {
        return calculate(visitAll(product.factor()), product.operators);
    }

    private static Expr calculate(List<Expr> operands, List<Token> operators) {
        if (operators.isEmpty()) return operands.getFirst();
        var steps = new ArrayList<Expr.Step>();
        for (int i = 0; i < operators.size(); i++)
            steps.add(new Expr.Step(operators.get(i).getText().charAt(0), operands.get(i + 1)));
        return new Expr.Calculate(operands.getFirst(), List.copyOf(steps));
    }

    @Override
    public Expr visitNegativeFactor(NegativeFactorContext negative) {
        Token operand = negative.factor().getStart();
        // The smallest 64-bit integer has no positive counterpart.
        if (operand.getType() == PipelineLexer.NUMBER) return number("-", operand);
        return new Expr.Calculate(
                new Expr.Literal(-1L), List.of(new Expr.Step('*', visit(negative.factor()))));
    }

    @Override
    public Expr visitGroupedFactor(GroupedFactorContext group) {
        return visit(group.expression());
    }

    @Override
    public Expr visitLiteralFactor(LiteralFactorContext literal) {
        Token token = literal.getStart();
        return switch (token.getType()) {
            case PipelineLexer.NUMBER -> number("", token);
            case PipelineLexer.STRING -> new Expr.Literal(Tokens.text(token));
            case PipelineLexer.NULL -> new Expr.Literal(null);
            default -> new Expr.Literal(token.getType() == PipelineLexer.TRUE);
        };
    }

    private static Expr number(String sign, Token token) {
        Number number = DecimalText.parse(sign + token.getText());
        if (number == null)
            throw SyntaxErrors.invalid(token, "the number is too large", "The limit is 1.7e308.");
        return new Expr.Literal(number);
    }

    @Override
    public Expr visitCallFactor(CallFactorContext call) {
        Token name = call.getStart();
        ScalarFunction function = Tokens.lookUp(name, "function", FUNCTIONS);
        List<Expr> arguments = visitAll(call.expression());
        if (!function.accepts(arguments.size())) {
            throw SyntaxErrors.invalid(
                    name,
                    "wrong number of arguments for " + name.getText() + ": " + arguments.size(),
                    "Pass " + function.describeArguments() + ".");
        }
        if (function == ScalarFunction.MATCH) {
            Token pattern = call.expression(1).getStart();
            if (!(arguments.get(1) instanceof Expr.Literal(String regex))) {
                throw SyntaxErrors.invalid(
                        pattern,
                        "the regular expression must be a string literal",
                        "Example: match(uri, \"^/api/\")");
            }
            RegexValidator.compile(regex, pattern);
        }
        return new Expr.Call(function, arguments);
    }

    @Override
    public Expr visitFieldFactor(FieldFactorContext field) {
        return new Expr.Field(Tokens.fieldName(field.getStart()));
    }
}
