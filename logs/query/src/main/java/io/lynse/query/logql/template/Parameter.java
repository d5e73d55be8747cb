package io.lynse.query.logql.template;

/** The type of a function's parameter. As in Go, only a literal number is converted to it. */
public enum Parameter {
    STRING("string"),
    INT("int"),
    FLOAT("float64"),
    TIME("time.Time"),
    DURATION("time.Duration"),
    LOCATION("*time.Location"),
    ANY("any");

    private final String goName;

    Parameter(String goName) {
        this.goName = goName;
    }

    /** Throws TemplateException if the value has another type. */
    Object require(Object value) {
        if (this == ANY || Values.typeName(value).equals(goName)) return value;
        throw new TemplateException("expected " + goName + ", but got " + Values.typeName(value));
    }

    /** Converts a literal, such as 2.0 for an integer. */
    Object fromLiteral(Object literal) {
        if (!(literal instanceof Number number)) return literal;
        boolean isWhole =
                literal instanceof Long || number.doubleValue() == (double) number.longValue();
        return switch (this) {
            case FLOAT -> Double.valueOf(number.doubleValue());
            case INT -> isWhole ? Long.valueOf(number.longValue()) : literal;
            case DURATION -> isWhole ? TypedInteger.duration(number.longValue()) : literal;
            default -> literal;
        };
    }
}
