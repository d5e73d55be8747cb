package io.lynse.query.expression;

import io.lynse.query.budget.QueryBudget;
import io.lynse.query.budget.QueryWork;
import io.lynse.query.syntax.ComparisonOperator;
import io.lynse.query.syntax.Expr;

import org.jspecify.annotations.Nullable;

import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** An expression that is ready for evaluation. Thread-safe. */
public final class CompiledExpression {
    private final Set<String> fields = new LinkedHashSet<>();
    private final Node root;

    private CompiledExpression(Expr expression) {
        // The caller charges the result of the root.
        root = compileUncharged(expression);
    }

    public static CompiledExpression of(Expr expression) {
        return new CompiledExpression(expression);
    }

    /** Returns the names of the fields that the expression reads, as written. */
    public Set<String> fields() {
        return Collections.unmodifiableSet(fields);
    }

    /** Returns the value. Throws QUERY_MEMORY_EXCEEDED if a computed string is too long. */
    public @Nullable Object evaluate(FieldLookup row) {
        long mark = QueryWork.mark();
        Object value = root.evaluate(row);
        QueryWork.releaseTo(mark);
        return value;
    }

    public boolean isTrue(FieldLookup row) {
        return evaluate(row) instanceof Boolean result && result;
    }

    private Node compile(Expr expression) {
        QueryWork.count(QueryWork.ITEM_STEPS);
        Node node = compileUncharged(expression);
        return switch (expression) {
            case Expr.Call _, Expr.In _, Expr.Like _ -> charged(node);
            case Expr.Compare(Expr.Field _, var _, Expr.Literal _) -> node;
            case Expr.Compare _ -> charged(node);
            default -> node;
        };
    }

    /** Charges the result of a node in place of its operands, which are garbage by then. */
    private static Node charged(Node node) {
        return row -> {
            long mark = QueryWork.mark();
            Object value = node.evaluate(row);
            QueryWork.replaceSince(mark, QueryBudget.sizeOf(value));
            return value;
        };
    }

    private Node compileUncharged(Expr expression) {
        return switch (expression) {
            case Expr.Literal literal -> {
                Object value = Values.of(literal.value());
                yield _ -> value;
            }
            case Expr.Field(String name) -> {
                fields.add(name);
                yield row -> row.get(name);
            }
            case Expr.Or(var operands) -> logic(compileAll(operands), true);
            case Expr.And(var operands) -> logic(compileAll(operands), false);
            case Expr.Not(var operand) -> {
                Node condition = compile(operand);
                yield row -> condition.evaluate(row) instanceof Boolean is ? !is : null;
            }
            case Expr.Compare(var left, var operator, var right) ->
                    FunctionCall.anyPair(
                            compile(left),
                            compile(right),
                            (a, b) -> Values.compare(a, operator, b));
            case Expr.Like(var value, var pattern) ->
                    FunctionCall.anyPair(
                            compile(value),
                            compile(pattern),
                            (a, b) -> TextFunctions.like(Values.text(a), Values.text(b)));
            case Expr.Matches(var condition) -> {
                CompiledSearch search = CompiledSearch.of(condition);
                fields.addAll(search.fields());
                yield search::matches;
            }
            case Expr.In(var value, var options) -> in(compile(value), compileAll(options));
            case Expr.Calculate(var first, var steps) -> calculate(compile(first), steps);
            case Expr.Bucket(var value, var span) -> {
                Node time = compile(value);
                yield row -> Buckets.start(time.evaluate(row), span);
            }
            case Expr.Call(var function, var arguments) ->
                    new FunctionCall(function, arguments, List.of(compileAll(arguments))).compile();
        };
    }

    private Node[] compileAll(List<Expr> expressions) {
        return expressions.stream().map(this::compile).toArray(Node[]::new);
    }

    /** Three-valued logic, in which one operand with the deciding value outweighs any null. */
    private static Node logic(Node[] operands, boolean deciding) {
        return row -> {
            boolean unknown = false;
            for (Node operand : operands) {
                if (!(operand.evaluate(row) instanceof Boolean value)) unknown = true;
                else if (value == deciding) return deciding;
            }
            return unknown ? null : !deciding;
        };
    }

    private static Node in(Node operand, Node[] options) {
        return row -> {
            Object value = operand.evaluate(row);
            boolean unknown = false;
            for (Node option : options) {
                Boolean equal =
                        Values.compare(value, ComparisonOperator.EQUAL, option.evaluate(row));
                if (equal == null) unknown = true;
                else if (equal) return true;
            }
            return unknown ? null : false;
        };
    }

    private Node calculate(Node first, List<Expr.Step> steps) {
        Node[] operands = compileAll(steps.stream().map(Expr.Step::operand).toList());
        return row -> {
            long mark = QueryWork.mark();
            Object result = first.evaluate(row);
            for (int i = 0; i < operands.length && result != null; i++) {
                Object operand = operands[i].evaluate(row);
                if (operand == null) return null;
                result = Arithmetic.apply(result, steps.get(i).operator(), operand);
                QueryWork.replaceSince(mark, QueryBudget.sizeOf(result));
            }
            return result;
        };
    }
}
