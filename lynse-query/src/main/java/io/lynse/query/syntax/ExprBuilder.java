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

    private final QueryNotes notes;

    ExprBuilder(QueryNotes notes) {
        this.notes = notes;
    }

    private List<Expr> visitAll(List<? extends ParserRuleContext> rules) {
        return rules.stream().map(this::visit).toList();
    }

    @Override
    public Expr visitExpression(ExpressionContext expression) {
        List<ConjunctionContext> operands = expression.conjunction();
        return operands.size() == 1
                ? visit(operands.getFirst())
                : new Expr.Or(conditions(operands));
    }

    @Override
    public Expr visitConjunction(ConjunctionContext conjunction) {
        List<NegationContext> operands = conjunction.negation();
        return operands.size() == 1
                ? visit(operands.getFirst())
                : new Expr.And(conditions(operands));
    }

    private List<Expr> conditions(List<? extends ParserRuleContext> rules) {
        return rules.stream().map(this::condition).toList();
    }

    /** Rejects a number or a string, as in {@code status = 500 or 502}, which is never true. */
    Expr condition(ParserRuleContext rule) {
        Expr condition = visit(rule);
        if (condition instanceof Expr.Literal(Object value)
                && (value instanceof Number || value instanceof String)) {
            throw SyntaxErrors.invalid(
                    rule.getStart(),
                    SyntaxErrors.quote(rule.getText()) + " is a value, not a condition",
                    "Compare a field with it, as in status in (500, 502). To find text in the"
                            + " line, use the search command.");
        }
        return condition;
    }

    @Override
    public Expr visitNegation(NegationContext negation) {
        if (negation.NOT() != null) return new Expr.Not(visit(negation.negation()));
        Expr value = visit(negation.sum());
        return switch (negation.test()) {
            case ComparisonTestContext test -> comparison(value, test);
            case LikeTestContext test -> negateIf(test.NOT(), like(value, test));
            case ListTestContext test ->
                    negateIf(test.NOT(), new Expr.In(value, visitAll(test.sum())));
            case NullTestContext test ->
                    negateIf(test.NOT(), new Expr.Call(ScalarFunction.ISNULL, List.of(value)));
            case null, default -> value;
        };
    }

    private Expr comparison(Expr left, ComparisonTestContext test) {
        var operator = ComparisonOperator.of(test.getStart().getText());
        Token token = test.sum().getStart();
        Expr right = visit(test.sum());
        if (left instanceof Expr.Field(String field) && right instanceof Expr.Literal literal) {
            if (literal.value() == null) {
                notes.doubt(
                        token,
                        true,
                        "makes the comparison null, so it is never true",
                        "Write FIELD is null, or FIELD is not null.");
            } else {
                notes.checkTimeComparison(field, String.valueOf(literal.value()), token);
            }
            if (literal.value() instanceof String text && text.contains("*")) {
                notes.doubt(
                        token,
                        operator == ComparisonOperator.NOT_EQUAL,
                        "has an asterisk, which is not a wildcard in an expression",
                        "Use like with %, as in host like \"web-%\".");
            }
        } else if (right instanceof Expr.Field
                && token.getType() == PipelineLexer.QUOTED_NAME
                && left instanceof Expr.Field) {
            notes.doubt(
                    token,
                    false,
                    "is a field name, because it is in single quotes",
                    "Put text in double quotes.");
        } else if (left instanceof Expr.Literal(String _) && right instanceof Expr.Literal) {
            notes.doubt(
                    test.getParent().getStart(),
                    true,
                    "is text, because it is in double quotes",
                    "In an expression, put a field name in single quotes.");
        }
        return new Expr.Compare(left, operator, right);
    }

    private Expr like(Expr value, LikeTestContext test) {
        Expr pattern = visit(test.sum());
        if (pattern instanceof Expr.Literal(String text) && text.contains("*")) {
            notes.doubt(
                    test.sum().getStart(),
                    test.NOT() != null,
                    "has an asterisk, which is not a wildcard in like",
                    "Use % for any text.");
        }
        return new Expr.Like(value, pattern);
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
        if (function == ScalarFunction.STRFTIME)
            checkTimeFormat(arguments.get(1), call.expression(1).getStart());
        return new Expr.Call(function, arguments);
    }

    /** Checks each literal that the expression can return. Other formats are checked per row. */
    private void checkTimeFormat(Expr format, Token token) {
        switch (format) {
            case Expr.Literal(String text) -> {
                int unknown = TimeFormat.indexOfUnknownDirective(text);
                if (unknown >= 0) throw TimeFormat.unknownDirective(text, unknown, token);
                if (!TimeFormat.isInFirstVersion(text)) notes.requireSecondVersion();
            }
            case Expr.Literal _ -> {}
            case Expr.Call(var function, var arguments) when function == ScalarFunction.IF ->
                    arguments.subList(1, 3).forEach(each -> checkTimeFormat(each, token));
            case Expr.Call(var function, var arguments) when function == ScalarFunction.CASE -> {
                for (int i = 1; i < arguments.size(); i += 2)
                    checkTimeFormat(arguments.get(i), token);
            }
            default -> notes.requireSecondVersion();
        }
    }

    @Override
    public Expr visitFieldFactor(FieldFactorContext field) {
        return new Expr.Field(Tokens.fieldName(field.getStart()));
    }
}
