package io.lynse.engine.filter;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import io.lynse.engine.filter.Expression.Absent;
import io.lynse.engine.filter.Expression.And;
import io.lynse.engine.filter.Expression.Arithmetic;
import io.lynse.engine.filter.Expression.Between;
import io.lynse.engine.filter.Expression.Call;
import io.lynse.engine.filter.Expression.Choice;
import io.lynse.engine.filter.Expression.Compared;
import io.lynse.engine.filter.Expression.Comparison;
import io.lynse.engine.filter.Expression.Constant;
import io.lynse.engine.filter.Expression.Field;
import io.lynse.engine.filter.Expression.Holding;
import io.lynse.engine.filter.Expression.Like;
import io.lynse.engine.filter.Expression.Listed;
import io.lynse.engine.filter.Expression.Not;
import io.lynse.engine.filter.Expression.Numeral;
import io.lynse.engine.filter.Expression.Operation;
import io.lynse.engine.filter.Expression.Or;
import io.lynse.engine.filter.Expression.Regexp;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import org.antlr.v4.runtime.ParserRuleContext;
import org.antlr.v4.runtime.Token;
import org.antlr.v4.runtime.tree.TerminalNode;
import org.jspecify.annotations.Nullable;

/** Builds the {@link Expression} tree of one condition from its parse tree. Each instance is used once. */
final class ExpressionBuilder extends WhereBaseVisitor<Expression> {

    /** Limits arithmetic operations, because each one makes the tree one level deeper. */
    private static final int ARITHMETIC_MAX = 200;

    /** Limits the fields and constants that are evaluated for every row. An {@code IN} list counts as at most one. */
    private static final int VALUES_MAX = 2_000;

    /** Limits the total RE2/J program size of all regular expressions. Matching takes up to this many steps per character. */
    private static final int PATTERN_STEPS_MAX = 10_000;

    private static final Constant NULL = new Constant(null);

    private final List<String> names = new ArrayList<>();
    private int operations;
    private int patternSteps;
    private int values;

    /** Returns the referenced field names, in index order. */
    List<String> names() {
        return List.copyOf(names);
    }

    @Override
    public Expression visitFilter(WhereParser.FilterContext filter) {
        return visit(filter.condition());
    }

    @Override
    public Expression visitCondition(WhereParser.ConditionContext condition) {
        List<Expression> parts = all(condition.conjunction());
        return parts.size() == 1 ? parts.getFirst() : new Or(parts);
    }

    @Override
    public Expression visitConjunction(WhereParser.ConjunctionContext conjunction) {
        List<Expression> parts = all(conjunction.negation());
        return parts.size() == 1 ? parts.getFirst() : new And(parts);
    }

    @Override
    public Expression visitNegation(WhereParser.NegationContext negation) {
        return negation.NOT() != null ? new Not(visit(negation.negation())) : visit(negation.predicate());
    }

    @Override
    public Expression visitPredicate(WhereParser.PredicateContext predicate) {
        Expression value = visit(predicate.operand());
        return switch (predicate.test()) {
            case null -> value;
            case WhereParser.ComparedContext test -> new Compared(value, comparison(test.getStart().getText()), visit(test.operand()));
            case WhereParser.AbsentContext test -> negated(test.NOT(), new Absent(value));
            case WhereParser.HoldingContext test -> new Holding(value, visit(test.operand()));
            case WhereParser.ListedContext test -> negated(test.NOT(), listed(value, test.option()));
            case WhereParser.BetweenContext test -> negated(test.NOT(), new Between(value, visit(test.operand(0)), visit(test.operand(1))));
            case WhereParser.LikeContext test -> negated(test.NOT(), new Like(value, like(test.TEXT().getSymbol())));
            case WhereParser.RegexpContext test -> negated(test.NOT(), new Regexp(value, regexp(test.TEXT().getSymbol())));
            default -> throw new IllegalStateException("unknown predicate: " + predicate.getText());
        };
    }

    @Override
    public Expression visitOperand(WhereParser.OperandContext operand) {
        return leftToRight(operand, operand.product());
    }

    @Override
    public Expression visitProduct(WhereParser.ProductContext product) {
        return leftToRight(product, product.factor());
    }

    @Override
    public Expression visitNegative(WhereParser.NegativeContext negative) {
        Expression value = visit(negative.factor());
        return value instanceof Constant(Number number) ? new Constant(Numbers.minus(0L, number)) : arithmetic(negative.getStart(), new Constant(0L), Operation.MINUS, value);
    }

    @Override
    public Expression visitGrouped(WhereParser.GroupedContext group) {
        return visit(group.condition());
    }

    @Override
    public Expression visitConstant(WhereParser.ConstantContext constant) {
        count(constant.getStart());
        Object value = value(constant.literal());
        return value instanceof String text && Numbers.read(text) instanceof Number number ? new Numeral(text, number) : new Constant(value);
    }

    @Override
    public Expression visitChoice(WhereParser.ChoiceContext choice) {
        List<Expression> values = all(choice.operand());
        int cases = choice.condition().size();
        return new Choice(all(choice.condition()), values.subList(0, cases), values.size() > cases ? values.getLast() : NULL);
    }

    @Override
    public Expression visitCast(WhereParser.CastContext cast) {
        Function function = switch (cast.NAME().getText().toUpperCase(Locale.ROOT)) {
            case "TEXT", "VARCHAR", "STRING" -> Function.TO_TEXT;
            case "INTEGER", "INT", "BIGINT" -> Function.TO_INTEGER;
            case "REAL", "DOUBLE", "FLOAT" -> Function.TO_REAL;
            default -> throw refused(cast.NAME().getSymbol(), "unknown type " + cast.NAME() + "; supported types are TEXT, INTEGER and REAL");
        };
        return new Call(function, List.of(visit(cast.operand())));
    }

    @Override
    public Expression visitCall(WhereParser.CallContext call) {
        String name = call.NAME().getText().toUpperCase(Locale.ROOT);
        Function function = Arrays.stream(Function.values()).filter(each -> each.isCalled && each.name().equals(name)).findFirst()
                .orElseThrow(() -> refused(call.getStart(), "unknown function " + call.NAME() + "; supported functions are " + Arrays.stream(Function.values())
                        .filter(each -> each.isCalled).map(Enum::name).collect(Collectors.joining(", "))));
        int given = call.operand().size();
        if (given < 1 || given > function.argumentsMax) throw refused(call.getStart(), name + " does not accept " + given + " arguments");
        return new Call(function, all(call.operand()));
    }

    @Override
    public Expression visitField(WhereParser.FieldContext field) {
        count(field.getStart());
        String name = field.NAME() != null ? field.NAME().getText() : unquoted(field.QUOTED().getSymbol());
        int place = names.indexOf(name);
        if (place < 0) {
            place = names.size();
            names.add(name);
        }
        return new Field(place);
    }

    private void count(Token value) {
        if (++values > VALUES_MAX) throw refused(value, "the filter has more than " + VALUES_MAX + " fields and constants; use IN (...) for long lists");
    }

    private List<Expression> all(List<? extends ParserRuleContext> parts) {
        var expressions = new ArrayList<Expression>(parts.size()); // A stream would use more stack frames for nested conditions.
        for (ParserRuleContext part : parts) expressions.add(visit(part));
        return List.copyOf(expressions);
    }

    private static Expression negated(@Nullable TerminalNode not, Expression condition) {
        return not == null ? condition : new Not(condition);
    }

    /** Builds a left-associative chain from operands separated by operators. */
    private Expression leftToRight(ParserRuleContext whole, List<? extends ParserRuleContext> parts) {
        Expression result = visit(parts.getFirst());
        for (int i = 1; i < parts.size(); i++) {
            Operation operation = switch (whole.getChild(2 * i - 1).getText()) {
                case "+" -> Operation.PLUS;
                case "-" -> Operation.MINUS;
                case "*" -> Operation.TIMES;
                default -> Operation.DIVIDED_BY;
            };
            result = arithmetic(parts.get(i).getStart(), result, operation, visit(parts.get(i)));
        }
        return result;
    }

    private Expression arithmetic(Token at, Expression left, Operation operation, Expression right) {
        if (++operations > ARITHMETIC_MAX) throw refused(at, "the filter has more than " + ARITHMETIC_MAX + " arithmetic operations");
        return new Arithmetic(left, operation, right);
    }

    private static Comparison comparison(String sign) {
        String usual = sign.equals("!=") ? "<>" : sign;
        return Arrays.stream(Comparison.values()).filter(each -> each.text.equals(usual)).findFirst().orElseThrow();
    }

    private static Listed listed(Expression value, List<WhereParser.OptionContext> given) {
        var options = new HashSet<Object>();
        boolean orNull = false;
        for (WhereParser.OptionContext each : given) {
            Object option = value(each.literal());
            if (each.literal().getStart() != each.getStart()) { // The literal has a minus sign.
                if (!(option instanceof Number number)) throw refused(each.getStart(), "a minus sign must be followed by a number");
                option = Numbers.minus(0L, number);
            }
            Number numeral = option instanceof String text ? Numbers.read(text) : null;
            if (numeral != null) options.add(Numbers.key(numeral));
            if (option == null) orNull = true;
            else options.add(Numbers.key(option));
        }
        return new Listed(value, Set.copyOf(options), orNull);
    }

    private static @Nullable Object value(WhereParser.LiteralContext literal) {
        Token start = literal.getStart();
        return switch (start.getType()) {
            case WhereParser.TRUE -> true;
            case WhereParser.FALSE -> false;
            case WhereParser.NULL -> null;
            case WhereParser.TEXT -> unquoted(start);
            default -> {
                Number number = Numbers.read(literal.getText());
                if (number == null) throw refused(start, "the number is out of range");
                yield number;
            }
        };
    }

    private Pattern regexp(Token token) {
        try {
            Pattern pattern = Patterns.compile(unquoted(token));
            patternSteps += pattern.programSize();
            if (patternSteps > PATTERN_STEPS_MAX) throw refused(token, "the filter's regular expressions are too large in total");
            return pattern;
        } catch (PatternSyntaxException wrong) {
            throw refused(token, String.valueOf(wrong.getMessage()));
        }
    }

    private static Wildcards like(Token token) {
        String pattern = unquoted(token);
        if (pattern.length() > Patterns.CHARS_MAX) throw refused(token, Patterns.TOO_LONG);
        return new Wildcards(pattern);
    }

    /** Removes the enclosing quotes and unescapes doubled quotes. */
    private static String unquoted(Token token) {
        String quoted = token.getText();
        String quote = quoted.substring(0, 1);
        return quoted.substring(1, quoted.length() - 1).replace(quote + quote, quote);
    }

    private static RuntimeException refused(Token at, String reason) {
        return Filter.refused(at.getStartIndex(), reason);
    }
}
