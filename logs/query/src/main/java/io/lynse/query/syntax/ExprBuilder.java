package io.lynse.query.syntax;

import io.lynse.query.api.QueryException;
import io.lynse.query.syntax.PipelineParser.BetweenTestContext;
import io.lynse.query.syntax.PipelineParser.CallFactorContext;
import io.lynse.query.syntax.PipelineParser.ComparisonTestContext;
import io.lynse.query.syntax.PipelineParser.ConcatenationContext;
import io.lynse.query.syntax.PipelineParser.ConjunctionContext;
import io.lynse.query.syntax.PipelineParser.DisjunctionContext;
import io.lynse.query.syntax.PipelineParser.ExclusionContext;
import io.lynse.query.syntax.PipelineParser.ExpressionContext;
import io.lynse.query.syntax.PipelineParser.FieldFactorContext;
import io.lynse.query.syntax.PipelineParser.FormatFactorContext;
import io.lynse.query.syntax.PipelineParser.GroupedFactorContext;
import io.lynse.query.syntax.PipelineParser.LikeTestContext;
import io.lynse.query.syntax.PipelineParser.ListTestContext;
import io.lynse.query.syntax.PipelineParser.LiteralFactorContext;
import io.lynse.query.syntax.PipelineParser.NegationContext;
import io.lynse.query.syntax.PipelineParser.NegativeFactorContext;
import io.lynse.query.syntax.PipelineParser.NullTestContext;
import io.lynse.query.syntax.PipelineParser.ProductContext;
import io.lynse.query.syntax.PipelineParser.RegexTestContext;
import io.lynse.query.syntax.PipelineParser.SumContext;

import org.antlr.v4.runtime.CommonToken;
import org.antlr.v4.runtime.ParserRuleContext;
import org.antlr.v4.runtime.Token;
import org.antlr.v4.runtime.tree.TerminalNode;
import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Converts the parse tree of an expression to an {@link Expr}. */
sealed class ExprBuilder extends PipelineParserBaseVisitor<Expr> permits FormulaBuilder {
    static final Map<String, ScalarFunction> FUNCTIONS = functions();

    /** The functions that become other nodes than a call. */
    static final Set<String> OPERATOR_FUNCTIONS = Set.of("in", "like", "searchmatch");

    private static final Pattern PLACEHOLDER =
            Pattern.compile(
                    "\\{\\{|}}|\\{\\s*(?<field>[\\p{L}_@][\\p{L}\\p{M}\\p{N}_@.]*+)\\s*}|[{}]");

    private final QueryNotes notes;

    /** The fields that were read so far, in the order of the text. */
    private final List<String> fieldsRead = new ArrayList<>();

    ExprBuilder(QueryNotes notes) {
        this.notes = notes;
    }

    private static Map<String, ScalarFunction> functions() {
        var functions = new HashMap<>(Tokens.byName(ScalarFunction.values()));
        // These are only operators.
        functions.remove("xor");
        functions.remove("between");
        functions.put("ceiling", ScalarFunction.CEIL);
        functions.put("length", ScalarFunction.LEN);
        functions.put("isnumeric", ScalarFunction.ISNUM);
        functions.put("json_delete", ScalarFunction.JSON_REMOVE);
        return Map.copyOf(functions);
    }

    /** Returns the call that an operator stands for. */
    private Expr operator(ScalarFunction function, List<Expr> operands) {
        notes.requireThirdVersion();
        return new Expr.Call(function, operands);
    }

    private List<Expr> visitAll(List<? extends ParserRuleContext> rules) {
        return rules.stream().map(this::visit).toList();
    }

    @Override
    public Expr visitExpression(ExpressionContext expression) {
        List<Expr> operands = visitAll(expression.exclusion());
        return operands.size() == 1
                ? operands.getFirst()
                : operator(ScalarFunction.COALESCE, operands);
    }

    @Override
    public Expr visitExclusion(ExclusionContext exclusion) {
        List<DisjunctionContext> operands = exclusion.disjunction();
        return operands.size() == 1
                ? visit(operands.getFirst())
                : operator(ScalarFunction.XOR, conditions(operands));
    }

    @Override
    public Expr visitDisjunction(DisjunctionContext disjunction) {
        List<ConjunctionContext> operands = disjunction.conjunction();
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
        Expr value = visit(negation.concatenation());
        return switch (negation.test()) {
            case ComparisonTestContext test -> comparison(value, test);
            case LikeTestContext test ->
                    negateIf(test.NOT(), like(value, test.concatenation(), test.NOT() != null));
            case BetweenTestContext test -> negateIf(test.NOT(), between(value, test));
            case RegexTestContext test -> regex(value, test);
            case ListTestContext test -> {
                if (test.COMMA().size() == test.concatenation().size()) notes.requireThirdVersion();
                yield negateIf(test.NOT(), new Expr.In(value, visitAll(test.concatenation())));
            }
            case NullTestContext test ->
                    negateIf(test.NOT(), new Expr.Call(ScalarFunction.ISNULL, List.of(value)));
            case null, default -> value;
        };
    }

    private Expr comparison(Expr left, ComparisonTestContext test) {
        var operator = ComparisonOperator.of(test.getStart().getText());
        Token token = test.concatenation().getStart();
        Expr right = visit(test.concatenation());
        if (operator != ComparisonOperator.EQUAL && operator != ComparisonOperator.NOT_EQUAL)
            right = withOffset(left, right);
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

    private Expr withOffset(Expr value, Expr bound) {
        return value instanceof Expr.Field(String field)
                        && bound instanceof Expr.Literal(String text)
                ? new Expr.Literal(notes.withOffset(field, text))
                : bound;
    }

    private Expr like(Expr value, ParserRuleContext rule, boolean isNegated) {
        Expr pattern = visit(rule);
        if (pattern instanceof Expr.Literal(String text) && text.contains("*")) {
            notes.doubt(
                    rule.getStart(),
                    isNegated,
                    "has an asterisk, which is not a wildcard in like",
                    "Use % for any text.");
        }
        return new Expr.Like(value, pattern);
    }

    private Expr between(Expr value, BetweenTestContext test) {
        List<Expr> bounds =
                visitAll(test.concatenation()).stream()
                        .map(bound -> withOffset(value, bound))
                        .toList();
        for (Expr bound : bounds) {
            if (value instanceof Expr.Field(String field) && bound instanceof Expr.Literal literal)
                notes.checkTimeComparison(field, String.valueOf(literal.value()), test.getStart());
        }
        return operator(ScalarFunction.BETWEEN, List.of(value, bounds.get(0), bounds.get(1)));
    }

    private Expr regex(Expr value, RegexTestContext test) {
        Expr pattern = visit(test.concatenation());
        checkRegex(pattern, test.concatenation().getStart());
        Expr match = operator(ScalarFunction.MATCH, List.of(value, pattern));
        return test.getStart().getText().equals("!~") ? new Expr.Not(match) : match;
    }

    /** A computed pattern is checked for each row. */
    private void checkRegex(Expr pattern, Token token) {
        if (pattern instanceof Expr.Literal(String regex)) RegexValidator.compile(regex, token);
        else notes.requireThirdVersion();
    }

    private static Expr negateIf(@Nullable TerminalNode not, Expr condition) {
        return not == null ? condition : new Expr.Not(condition);
    }

    @Override
    public Expr visitConcatenation(ConcatenationContext concatenation) {
        List<Expr> operands = visitAll(concatenation.sum());
        return operands.size() == 1
                ? operands.getFirst()
                : operator(ScalarFunction.CONCAT, operands);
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
        if (literal.OPEN() != null) notes.requireThirdVersion();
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
        if (OPERATOR_FUNCTIONS.contains(Tokens.lowerCase(name))) return operatorCall(call);
        if (Tokens.lowerCase(name).equals("random")) {
            throw SyntaxErrors.invalid(
                    name,
                    "random() is not supported, because a row can be evaluated more than once",
                    "To sample events, test a hash, as in where md5(_raw) like \"0%\".");
        }
        ScalarFunction function = Tokens.lookUp(name, "function", FUNCTIONS);
        int count = call.expression().size();
        if (!function.accepts(count)) throw wrongArguments(call, function.describeArguments());
        if (!function.isInFirstVersion(count)) notes.requireThirdVersion();
        if (function == ScalarFunction.MVFILTER || function == ScalarFunction.MVMAP)
            return forEachElement(function, call);
        List<Expr> arguments = visitAll(call.expression());
        if (function.takesRegex()) checkRegex(arguments.get(1), call.expression(1).getStart());
        if (function.family() == ScalarFunction.Family.TIME) {
            Token last = count == 0 ? name : call.expression(count - 1).getStart();
            return TimeCalls.build(function, arguments, last, notes);
        }
        return new Expr.Call(function, arguments);
    }

    @Override
    public Expr visitFieldFactor(FieldFactorContext field) {
        var name = new StringBuilder(Tokens.fieldName(field.getStart()));
        for (TerminalNode member : field.NAME()) {
            notes.requireThirdVersion();
            name.append('.').append(member.getText());
        }
        Expr value = field(name.toString());
        return field.QUESTION() == null
                ? value
                : operator(ScalarFunction.ISNOTNULL, List.of(value));
    }

    private Expr field(String name) {
        notes.checkField(name);
        fieldsRead.add(name);
        return new Expr.Field(name);
    }

    @Override
    public Expr visitFormatFactor(FormatFactorContext format) {
        String quoted = format.getText().substring(1);
        String text = Tokens.text(new CommonToken(PipelineLexer.STRING, quoted));
        var parts = new ArrayList<Expr>();
        int copied = 0;
        for (Matcher match = PLACEHOLDER.matcher(text); match.find(); copied = match.end()) {
            String field = match.group("field");
            if (match.group().length() == 1) {
                throw SyntaxErrors.invalid(
                        format.getStart(),
                        "braces in a format string must hold the name of a field",
                        "Write {{ or }} for a brace. Join other values with the operator '.'.");
            }
            parts.add(
                    new Expr.Literal(
                            text.substring(copied, match.start() + (field == null ? 1 : 0))));
            if (field != null) parts.add(field(field));
        }
        parts.add(new Expr.Literal(text.substring(copied)));
        return operator(ScalarFunction.CONCAT, List.copyOf(parts));
    }

    private static QueryException wrongArguments(CallFactorContext call, String expected) {
        Token name = call.getStart();
        return SyntaxErrors.invalid(
                name,
                "wrong number of arguments for " + name.getText() + ": " + call.expression().size(),
                "Pass " + expected + ".");
    }

    private Expr operatorCall(CallFactorContext call) {
        notes.requireThirdVersion();
        List<ExpressionContext> arguments = call.expression();
        if (call.IN() != null) {
            if (arguments.size() < 2) throw wrongArguments(call, "at least 2 arguments");
            return new Expr.In(
                    visit(arguments.getFirst()), visitAll(arguments.subList(1, arguments.size())));
        }
        if (call.LIKE() != null) {
            if (arguments.size() != 2) throw wrongArguments(call, "2 arguments");
            return like(visit(arguments.getFirst()), arguments.getLast(), false);
        }
        if (arguments.size() != 1
                || !(visit(arguments.getFirst()) instanceof Expr.Literal(String text))) {
            throw SyntaxErrors.invalid(
                    call.getStart(),
                    "searchmatch takes one string literal",
                    "Example: searchmatch(\"level=error timeout\")");
        }
        return new Expr.Matches(SearchBuilder.parse(text, arguments.getFirst().getStart(), notes));
    }

    /**
     * Returns a call with the elements, the expression, and the field that stands for an element.
     */
    private Expr forEachElement(ScalarFunction function, CallFactorContext call) {
        int before = fieldsRead.size();
        Expr first = visit(call.expression(0));
        List<String> fields = fieldsRead.stream().skip(before).distinct().toList();
        boolean filters = function == ScalarFunction.MVFILTER;
        if (fields.isEmpty() || (filters && fields.size() > 1)) {
            throw SyntaxErrors.invalid(
                    call.expression(0).getStart(),
                    filters
                            ? "the condition of mvfilter must read exactly one field"
                            : "the first argument of mvmap must read a field",
                    "Example: mvmap(sizes, if(sizes > limit, sizes, null()))");
        }
        var name = new Expr.Literal(fields.getFirst());
        return new Expr.Call(
                function,
                filters
                        ? List.of(new Expr.Field(fields.getFirst()), first, name)
                        : List.of(first, visit(call.expression(1)), name));
    }
}
