package io.lynse.query.syntax;

/** The functions of expressions, with the number of arguments that each one accepts. */
public enum ScalarFunction {
    IF(3, 3),
    CASE(2, Integer.MAX_VALUE),
    COALESCE(1, Integer.MAX_VALUE),
    ISNULL(1, 1),
    ISNOTNULL(1, 1),
    TONUMBER(1, 1),
    TOSTRING(1, 1),
    LEN(1, 1),
    LOWER(1, 1),
    UPPER(1, 1),
    SUBSTR(2, 3),
    STARTSWITH(2, 2),
    ENDSWITH(2, 2),
    CONTAINS(2, 2),
    MATCH(2, 2),
    ABS(1, 1),
    CEIL(1, 1),
    FLOOR(1, 1),
    SQRT(1, 1),
    LN(1, 1),
    ROUND(1, 2),
    STRFTIME(2, 2);

    private final int argumentsMin;
    private final int argumentsMax;

    ScalarFunction(int argumentsMin, int argumentsMax) {
        this.argumentsMin = argumentsMin;
        this.argumentsMax = argumentsMax;
    }

    boolean accepts(int arguments) {
        return arguments >= argumentsMin
                && arguments <= argumentsMax
                && (this != CASE || arguments % 2 == 0);
    }

    String describeArguments() {
        if (this == CASE) return "pairs of a condition and a value";
        if (argumentsMax == Integer.MAX_VALUE) return "at least " + argumentsMin + " argument";
        if (argumentsMax == 1) return "1 argument";
        return (argumentsMin == argumentsMax ? "" : argumentsMin + " or ")
                + argumentsMax
                + " arguments";
    }
}
