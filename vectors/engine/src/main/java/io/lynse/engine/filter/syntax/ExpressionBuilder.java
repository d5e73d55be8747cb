package io.lynse.engine.filter.syntax;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;

import io.lynse.engine.filter.evaluation.Expression;
import io.lynse.engine.filter.evaluation.Expression.And;
import io.lynse.engine.filter.evaluation.Expression.Arithmetic;
import io.lynse.engine.filter.evaluation.Expression.Between;
import io.lynse.engine.filter.evaluation.Expression.Call;
import io.lynse.engine.filter.evaluation.Expression.Case;
import io.lynse.engine.filter.evaluation.Expression.Compare;
import io.lynse.engine.filter.evaluation.Expression.Comparison;
import io.lynse.engine.filter.evaluation.Expression.Constant;
import io.lynse.engine.filter.evaluation.Expression.Contains;
import io.lynse.engine.filter.evaluation.Expression.Field;
import io.lynse.engine.filter.evaluation.Expression.InList;
import io.lynse.engine.filter.evaluation.Expression.IsNull;
import io.lynse.engine.filter.evaluation.Expression.Like;
import io.lynse.engine.filter.evaluation.Expression.Not;
import io.lynse.engine.filter.evaluation.Expression.NumericString;
import io.lynse.engine.filter.evaluation.Expression.Operation;
import io.lynse.engine.filter.evaluation.Expression.Or;
import io.lynse.engine.filter.evaluation.Expression.Regexp;
import io.lynse.engine.filter.evaluation.Function;
import io.lynse.engine.filter.evaluation.LikePattern;
import io.lynse.engine.filter.evaluation.Numbers;
import io.lynse.engine.filter.evaluation.Patterns;
import io.lynse.engine.filter.evaluation.ValueSet;
import io.lynse.engine.inverted.field.ElementPath;
import io.lynse.engine.inverted.field.FieldPath;
import io.lynse.engine.inverted.field.VectorPresenceKey;
import io.lynse.model.filter.TypedOperator;

import org.antlr.v4.runtime.ParserRuleContext;
import org.antlr.v4.runtime.Token;
import org.antlr.v4.runtime.tree.TerminalNode;
import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Builds the {@link Expression} tree of one condition from its parse tree. Each instance is used
 * once.
 */
public final class ExpressionBuilder extends WhereBaseVisitor<Expression> {

    /** Limits arithmetic operations, because each one makes the tree one level deeper. */
    private static final int ARITHMETIC_MAX = 200;

    /**
     * Limits the total RE2/J program size of all regular expressions. Matching takes up to this
     * many steps per character.
     */
    public static final int PATTERN_STEPS_MAX = 10_000;

    private static final Constant NULL = new Constant(null);

    private final ListSkippingLexer lexer;
    private final int valuesMax;
    private final List<FieldPath> paths = new ArrayList<>();
    private final Set<String> roots = new LinkedHashSet<>();
    private boolean usesRowId;
    private final Set<VectorPresenceKey> vectors = new LinkedHashSet<>();
    private int objectDepth;
    private int operations;
    private int patternSteps;
    private int values;

    /**
     * @param valuesMax limits the fields and constants that are evaluated for every row. A list
     *     counts as at most one.
     */
    public ExpressionBuilder(ListSkippingLexer lexer, int valuesMax) {
        this.lexer = lexer;
        this.valuesMax = valuesMax;
    }

    /** Returns the values at the end of a list or call that are not in the parse tree. */
    ListReader skippedValues(ParserRuleContext list) {
        return lexer.skippedBefore(list.getStop());
    }

    /** Returns the referenced fields, in index order. */
    public List<FieldPath> paths() {
        return List.copyOf(paths);
    }

    /** Returns the top-level fields that the typed operators read. */
    public List<String> roots() {
        return List.copyOf(roots);
    }

    /** Returns the total program size of the regular expressions. */
    public int patternSteps() {
        return patternSteps;
    }

    public boolean usesRowId() {
        return usesRowId;
    }

    public List<VectorPresenceKey> vectors() {
        return List.copyOf(vectors);
    }

    void useVector(TypedOperator operator, @Nullable String name, Token at) {
        if (objectDepth > 0)
            throw invalidFilter(at, operator + " is not allowed inside ANY_OBJECT");
        vectors.add(new VectorPresenceKey(operator == TypedOperator.HAS_SPARSE, name));
    }

    void usePath(ElementPath path) {
        if (objectDepth == 0) roots.add(path.root());
    }

    void useRowId(TypedOperator operator, Token at) {
        if (objectDepth > 0)
            throw invalidFilter(at, operator + " is not allowed inside ANY_OBJECT");
        usesRowId = true;
    }

    /** Builds a condition whose paths start at an object in an array. */
    Expression visitInObject(WhereParser.OperandContext condition) {
        objectDepth++;
        Expression expression = visit(condition);
        objectDepth--;
        return expression;
    }

    /** Builds a constant argument of a typed operator. The whole call counts as one value. */
    Expression visitUncounted(WhereParser.OperandContext argument) {
        int counted = values;
        values = 0;
        Expression expression = visit(argument);
        values = counted;
        return expression;
    }

    @Override
    public Expression visitFilter(WhereParser.FilterContext filter) {
        return visit(filter.condition());
    }

    @Override
    public Expression visitCondition(WhereParser.ConditionContext condition) {
        List<Expression> parts = visitAll(condition.conjunction());
        return parts.size() == 1 ? parts.getFirst() : new Or(parts);
    }

    @Override
    public Expression visitConjunction(WhereParser.ConjunctionContext conjunction) {
        List<Expression> parts = visitAll(conjunction.negation());
        return parts.size() == 1 ? parts.getFirst() : new And(parts);
    }

    @Override
    public Expression visitNegation(WhereParser.NegationContext negation) {
        return negation.NOT() != null
                ? new Not(visit(negation.negation()))
                : visit(negation.predicate());
    }

    @Override
    public Expression visitPredicate(WhereParser.PredicateContext predicate) {
        Expression value = visit(predicate.operand());
        return switch (predicate.test()) {
            case null -> value;
            case WhereParser.ComparedContext test ->
                    new Compare(
                            value, comparison(test.getStart().getText()), visit(test.operand()));
            case WhereParser.AbsentContext test -> negateIf(test.NOT(), new IsNull(value));
            case WhereParser.HoldingContext test -> new Contains(value, visit(test.operand()));
            case WhereParser.ListedContext test -> negateIf(test.NOT(), inList(value, test));
            case WhereParser.BetweenContext test ->
                    negateIf(
                            test.NOT(),
                            new Between(value, visit(test.operand(0)), visit(test.operand(1))));
            case WhereParser.LikeContext test ->
                    negateIf(test.NOT(), new Like(value, like(test.TEXT().getSymbol())));
            case WhereParser.RegexpContext test ->
                    negateIf(test.NOT(), new Regexp(value, regexp(test.TEXT().getSymbol())));
            default -> throw new IllegalStateException("unknown predicate: " + predicate.getText());
        };
    }

    @Override
    public Expression visitOperand(WhereParser.OperandContext operand) {
        return leftAssociative(operand, operand.product());
    }

    @Override
    public Expression visitProduct(WhereParser.ProductContext product) {
        return leftAssociative(product, product.factor());
    }

    @Override
    public Expression visitNegative(WhereParser.NegativeContext negative) {
        Expression value = visit(negative.factor());
        return value instanceof Constant(Number number)
                ? new Constant(Numbers.minus(0L, number))
                : arithmetic(negative.getStart(), new Constant(0L), Operation.MINUS, value);
    }

    @Override
    public Expression visitGrouped(WhereParser.GroupedContext group) {
        return visit(group.condition());
    }

    @Override
    public Expression visitConstant(WhereParser.ConstantContext constant) {
        countValue(constant.getStart());
        Object value = value(constant.literal());
        return value instanceof String text && Numbers.parse(text) instanceof Number number
                ? new NumericString(text, number)
                : new Constant(value);
    }

    @Override
    public Expression visitChoice(WhereParser.ChoiceContext choice) {
        List<Expression> values = visitAll(choice.operand());
        int cases = choice.condition().size();
        return new Case(
                visitAll(choice.condition()),
                values.subList(0, cases),
                values.size() > cases ? values.getLast() : NULL);
    }

    @Override
    public Expression visitCast(WhereParser.CastContext cast) {
        Function function =
                switch (cast.NAME().getText().toUpperCase(Locale.ROOT)) {
                    case "TEXT", "VARCHAR", "STRING" -> Function.TO_TEXT;
                    case "INTEGER", "INT", "BIGINT" -> Function.TO_INTEGER;
                    case "REAL", "DOUBLE", "FLOAT" -> Function.TO_REAL;
                    default ->
                            throw invalidFilter(
                                    cast.NAME().getSymbol(),
                                    "unknown type "
                                            + cast.NAME()
                                            + "; supported types are TEXT, INTEGER and REAL");
                };
        return new Call(function, List.of(visit(cast.operand())));
    }

    @Override
    public Expression visitCall(WhereParser.CallContext call) {
        String name = call.NAME().getText().toUpperCase(Locale.ROOT);
        if (TypedOperator.named(name) instanceof TypedOperator operator) {
            countValue(call.getStart());
            return new TypedCall(operator, call, this).build();
        }
        Function function =
                Arrays.stream(Function.values())
                        .filter(each -> each.isCallable && each.name().equals(name))
                        .findFirst()
                        .orElseThrow(() ->
                                invalidFilter(
                                        call.getStart(),
                                        "unknown function "
                                                + call.NAME()
                                                + "; supported functions are "
                                                + Arrays.stream(Function.values())
                                                        .filter(each -> each.isCallable)
                                                        .map(Enum::name)
                                                        .collect(Collectors.joining(", "))
                                                + " and the typed operators, such as"
                                                + " ANY_IN"));
        int argumentCount = call.operand().size();
        if (argumentCount < 1 || argumentCount > function.argumentsMax) {
            throw invalidFilter(
                    call.getStart(), name + " does not accept " + argumentCount + " arguments");
        }
        return new Call(function, visitAll(call.operand()));
    }

    @Override
    public Expression visitField(WhereParser.FieldContext field) {
        if (objectDepth > 0) {
            throw invalidFilter(
                    field.getStart(),
                    "inside ANY_OBJECT, use a typed operator such as ANY_IN('key', 1) to read a"
                            + " key");
        }
        countValue(field.getStart());
        var keys = new ArrayList<String>();
        keys.add(name(field.getStart()));
        for (WhereParser.KeyContext key : field.key()) keys.add(name(key.getStart()));
        var path = new FieldPath(keys);
        int index = paths.indexOf(path);
        if (index < 0) {
            index = paths.size();
            paths.add(path);
        }
        return new Field(index);
    }

    private static String name(Token token) {
        return token.getType() == WhereParser.QUOTED ? unquote(token) : token.getText();
    }

    private void countValue(Token value) {
        if (++values > valuesMax) {
            throw invalidFilter(
                    value,
                    "the filter has more than "
                            + valuesMax
                            + " fields and constants; use IN (...) for long lists");
        }
    }

    private List<Expression> visitAll(List<? extends ParserRuleContext> parts) {
        // A stream would use more stack frames for nested conditions.
        var expressions = new ArrayList<Expression>(parts.size());
        for (ParserRuleContext part : parts) expressions.add(visit(part));
        return List.copyOf(expressions);
    }

    private static Expression negateIf(@Nullable TerminalNode not, Expression condition) {
        return not == null ? condition : new Not(condition);
    }

    /** Builds a left-associative chain from operands separated by operators. */
    private Expression leftAssociative(
            ParserRuleContext parent, List<? extends ParserRuleContext> parts) {
        Expression result = visit(parts.getFirst());
        for (int i = 1; i < parts.size(); i++) {
            Operation operation =
                    switch (parent.getChild(2 * i - 1).getText()) {
                        case "+" -> Operation.PLUS;
                        case "-" -> Operation.MINUS;
                        case "*" -> Operation.TIMES;
                        default -> Operation.DIVIDED_BY;
                    };
            result = arithmetic(parts.get(i).getStart(), result, operation, visit(parts.get(i)));
        }
        return result;
    }

    private Expression arithmetic(
            Token at, Expression left, Operation operation, Expression right) {
        if (++operations > ARITHMETIC_MAX) {
            throw invalidFilter(
                    at, "the filter has more than " + ARITHMETIC_MAX + " arithmetic operations");
        }
        return new Arithmetic(left, operation, right);
    }

    private static Comparison comparison(String symbol) {
        String canonical = symbol.equals("!=") ? "<>" : symbol;
        return Arrays.stream(Comparison.values())
                .filter(each -> each.symbol.equals(canonical))
                .findFirst()
                .orElseThrow();
    }

    private InList inList(Expression value, WhereParser.ListedContext list) {
        var literals = new ArrayList<@Nullable Object>();
        for (WhereParser.OptionContext each : list.option()) {
            Object option = value(each.literal());
            if (each.literal().getStart() != each.getStart()) { // The literal has a minus sign.
                if (!(option instanceof Number number)) {
                    throw invalidFilter(
                            each.getStart(), "a minus sign must be followed by a number");
                }
                option = Numbers.minus(0L, number);
            }
            literals.add(option);
        }
        for (ListReader rest = skippedValues(list); rest.remaining() > 0; )
            literals.add(rest.next());
        var options = new ValueSet();
        boolean containsNull = false;
        for (Object option : literals) {
            Number numeral = option instanceof String text ? Numbers.parse(text) : null;
            if (numeral != null) options.add(Numbers.key(numeral));
            if (option == null) {
                containsNull = true;
            } else {
                options.add(Numbers.key(option));
            }
        }
        return new InList(value, options, containsNull);
    }

    private static @Nullable Object value(WhereParser.LiteralContext literal) {
        Token start = literal.getStart();
        return switch (start.getType()) {
            case WhereParser.TRUE -> true;
            case WhereParser.FALSE -> false;
            case WhereParser.NULL -> null;
            case WhereParser.TEXT -> unquote(start);
            default -> {
                Number number = Numbers.parse(literal.getText());
                if (number == null) throw invalidFilter(start, "the number is out of range");
                yield number;
            }
        };
    }

    private Pattern regexp(Token token) {
        try {
            Pattern pattern = Patterns.compile(unquote(token));
            patternSteps += pattern.programSize();
            if (patternSteps > PATTERN_STEPS_MAX) {
                throw invalidFilter(
                        token, "the filter's regular expressions are too large in total");
            }
            return pattern;
        } catch (PatternSyntaxException invalid) {
            throw invalidFilter(token, String.valueOf(invalid.getMessage()));
        }
    }

    private static LikePattern like(Token token) {
        String pattern = unquote(token);
        if (pattern.length() > Patterns.CHARS_MAX) throw invalidFilter(token, Patterns.TOO_LONG);
        return new LikePattern(pattern);
    }

    /** Removes the enclosing quotes and unescapes doubled quotes. */
    private static String unquote(Token token) {
        String quoted = token.getText();
        String quote = quoted.substring(0, 1);
        return quoted.substring(1, quoted.length() - 1).replace(quote + quote, quote);
    }

    private static RuntimeException invalidFilter(Token at, String reason) {
        return FilterSyntaxErrors.invalidFilter(at.getStartIndex(), reason);
    }
}
