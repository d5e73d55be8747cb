package io.lynse.query.logql.metric;

/** The binary operators. A symbol precedes its own prefixes. */
public enum Operator {
    OR("or", 1),
    AND("and", 2),
    UNLESS("unless", 2),
    EQUAL("==", 3),
    NOT_EQUAL("!=", 3),
    AT_LEAST(">=", 3),
    AT_MOST("<=", 3),
    GREATER(">", 3),
    LESS("<", 3),
    ADD("+", 4),
    SUBTRACT("-", 4),
    MULTIPLY("*", 5),
    DIVIDE("/", 5),
    REMAINDER("%", 5),
    POWER("^", 6);

    private final String symbol;
    private final int precedence;

    Operator(String symbol, int precedence) {
        this.symbol = symbol;
        this.precedence = precedence;
    }

    public String symbol() {
        return symbol;
    }

    public int precedence() {
        return precedence;
    }

    public boolean isSetOperator() {
        return precedence < EQUAL.precedence;
    }

    public boolean isComparison() {
        return precedence == EQUAL.precedence;
    }

    /** A comparison gives 1 or 0. */
    public double apply(double left, double right) {
        return switch (this) {
            case ADD -> left + right;
            case SUBTRACT -> left - right;
            case MULTIPLY -> left * right;
            case DIVIDE -> right == 0 ? Double.NaN : left / right;
            case REMAINDER -> left % right;
            case POWER ->
                    // Unlike Java, Go and IEEE 754 define these powers.
                    left == 1 || (left == -1 && Double.isInfinite(right))
                            ? 1
                            : Math.pow(left, right);
            case EQUAL -> left == right ? 1 : 0;
            case NOT_EQUAL -> left != right ? 1 : 0;
            case AT_LEAST -> left >= right ? 1 : 0;
            case AT_MOST -> left <= right ? 1 : 0;
            case GREATER -> left > right ? 1 : 0;
            case LESS -> left < right ? 1 : 0;
            case OR, AND, UNLESS ->
                    throw new IllegalStateException(symbol + " does not apply to numbers");
        };
    }
}
