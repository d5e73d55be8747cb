package io.lynse.query.syntax;

import org.jspecify.annotations.Nullable;

/** The functions of expressions, with the number of arguments that each one accepts. */
public enum ScalarFunction {
    IF(Family.CONDITION, 3, 3),
    CASE(Family.CONDITION, 2, Integer.MAX_VALUE),
    VALIDATE(Family.CONDITION, 2, Integer.MAX_VALUE),
    COALESCE(Family.CONDITION, 1, Integer.MAX_VALUE),
    NULLIF(Family.CONDITION, 2, 2),
    XOR(Family.CONDITION, 2, Integer.MAX_VALUE),
    BETWEEN(Family.CONDITION, 3, 3),
    ISNULL(Family.CONDITION, 1, 1),
    ISNOTNULL(Family.CONDITION, 1, 1),
    ISNUM(Family.CONDITION, 1, 1),
    ISINT(Family.CONDITION, 1, 1),
    ISSTR(Family.CONDITION, 1, 1),
    ISBOOL(Family.CONDITION, 1, 1),
    ISMV(Family.CONDITION, 1, 1),
    TYPEOF(Family.CONDITION, 1, 1),

    TONUMBER(Family.CONVERSION, 1, 2),
    TOSTRING(Family.CONVERSION, 1, 2),
    TOINT(Family.CONVERSION, 1, 2),
    TODOUBLE(Family.CONVERSION, 1, 1),
    TOBOOL(Family.CONVERSION, 1, 1),
    PRINTF(Family.CONVERSION, 1, Integer.MAX_VALUE),

    LEN(Family.TEXT, 1, 1),
    LOWER(Family.TEXT, 1, 1),
    UPPER(Family.TEXT, 1, 1),
    SUBSTR(Family.TEXT, 2, 3),
    TRIM(Family.TEXT, 1, 2),
    LTRIM(Family.TEXT, 1, 2),
    RTRIM(Family.TEXT, 1, 2),
    CONCAT(Family.TEXT, 1, Integer.MAX_VALUE),
    STARTSWITH(Family.TEXT, 2, 2),
    ENDSWITH(Family.TEXT, 2, 2),
    CONTAINS(Family.TEXT, 2, 2),
    ILIKE(Family.TEXT, 2, 2),
    MATCH(Family.TEXT, 2, 2),
    REPLACE(Family.TEXT, 3, 3),
    URLDECODE(Family.TEXT, 1, 1),
    MD5(Family.TEXT, 1, 1),
    SHA1(Family.TEXT, 1, 1),
    SHA256(Family.TEXT, 1, 1),
    SHA512(Family.TEXT, 1, 1),

    NOW(Family.TIME, 0, 0),
    TIME(Family.TIME, 0, 0),
    RELATIVE_TIME(Family.TIME, 2, 2),
    STRFTIME(Family.TIME, 2, 2),
    STRPTIME(Family.TIME, 2, 2),
    TIME_BUCKET(Family.TIME, 2, 2),

    ABS(Family.MATH, 1, 1),
    CEIL(Family.MATH, 1, 1),
    FLOOR(Family.MATH, 1, 1),
    ROUND(Family.MATH, 1, 2),
    EXACT(Family.MATH, 1, 1),
    SQRT(Family.MATH, 1, 1),
    LN(Family.MATH, 1, 1),
    LOG(Family.MATH, 1, 2),
    EXP(Family.MATH, 1, 1),
    POW(Family.MATH, 2, 2),
    PI(Family.MATH, 0, 0),
    SIN(Family.MATH, 1, 1),
    COS(Family.MATH, 1, 1),
    TAN(Family.MATH, 1, 1),
    ASIN(Family.MATH, 1, 1),
    ACOS(Family.MATH, 1, 1),
    ATAN(Family.MATH, 1, 1),
    SINH(Family.MATH, 1, 1),
    COSH(Family.MATH, 1, 1),
    TANH(Family.MATH, 1, 1),
    ASINH(Family.MATH, 1, 1),
    ACOSH(Family.MATH, 1, 1),
    ATANH(Family.MATH, 1, 1),
    ATAN2(Family.MATH, 2, 2),
    HYPOT(Family.MATH, 2, 2),
    BIT_AND(Family.MATH, 2, Integer.MAX_VALUE),
    BIT_OR(Family.MATH, 2, Integer.MAX_VALUE),
    BIT_XOR(Family.MATH, 2, Integer.MAX_VALUE),
    MIN(Family.MATH, 1, Integer.MAX_VALUE),
    MAX(Family.MATH, 1, Integer.MAX_VALUE),
    SUM(Family.MATH, 1, Integer.MAX_VALUE),
    AVG(Family.MATH, 1, Integer.MAX_VALUE),

    SPLIT(Family.MULTIVALUE, 2, 2),
    MVAPPEND(Family.MULTIVALUE, 1, Integer.MAX_VALUE),
    MVCOUNT(Family.MULTIVALUE, 1, 1),
    MVINDEX(Family.MULTIVALUE, 2, 3),
    MVJOIN(Family.MULTIVALUE, 2, 2),
    MVDEDUP(Family.MULTIVALUE, 1, 1),
    MVREVERSE(Family.MULTIVALUE, 1, 1),
    MVSORT(Family.MULTIVALUE, 1, 1),
    MVZIP(Family.MULTIVALUE, 2, 3),
    MVFIND(Family.MULTIVALUE, 2, 2),
    MVRANGE(Family.MULTIVALUE, 2, 3),
    MVFILTER(Family.MULTIVALUE, 1, 1),
    MVMAP(Family.MULTIVALUE, 2, 2),

    SPATH(Family.JSON, 2, 2),
    JSON(Family.JSON, 1, 1),
    JSON_EXTRACT(Family.JSON, 1, Integer.MAX_VALUE),
    JSON_KEYS(Family.JSON, 1, 2),
    JSON_ARRAY_LENGTH(Family.JSON, 1, 2),
    JSON_TYPE(Family.JSON, 1, 2),
    JSON_VALID(Family.JSON, 1, 1),
    ISOBJECT(Family.JSON, 1, 1),
    ISARRAY(Family.JSON, 1, 1),
    JSON_OBJECT(Family.JSON, 0, Integer.MAX_VALUE),
    JSON_ARRAY(Family.JSON, 0, Integer.MAX_VALUE),
    JSON_ARRAY_TO_MV(Family.JSON, 1, 1),
    MV_TO_JSON_ARRAY(Family.JSON, 1, 2),
    JSON_SET(Family.JSON, 3, Integer.MAX_VALUE),
    JSON_APPEND(Family.JSON, 3, Integer.MAX_VALUE),
    JSON_EXTEND(Family.JSON, 3, Integer.MAX_VALUE),
    JSON_REMOVE(Family.JSON, 2, Integer.MAX_VALUE),
    JSON_MERGE(Family.JSON, 2, Integer.MAX_VALUE),

    CIDRMATCH(Family.ADDRESS, 2, 2),
    IPMASK(Family.ADDRESS, 2, 2);

    /** Each family has one class in the package {@code expression}, such as TextFunctions. */
    public enum Family {
        CONDITION,
        CONVERSION,
        TEXT,
        TIME,
        MATH,
        MULTIVALUE,
        JSON,
        ADDRESS
    }

    private final Family family;
    private final int argumentsMin;
    private final int argumentsMax;

    ScalarFunction(Family family, int argumentsMin, int argumentsMax) {
        this.family = family;
        this.argumentsMin = argumentsMin;
        this.argumentsMax = argumentsMax;
    }

    public Family family() {
        return family;
    }

    boolean accepts(int arguments) {
        return arguments >= argumentsMin
                && arguments <= argumentsMax
                && (describePairs() == null || (arguments - argumentsMin) % 2 == 0);
    }

    /** Returns whether the second argument is a regular expression. */
    boolean takesRegex() {
        return this == MATCH || this == REPLACE || this == MVFIND;
    }

    /** Returns whether release 0.2.0 accepts the call. */
    boolean isInFirstVersion(int arguments) {
        return switch (this) {
            case IF, CASE, COALESCE, ISNULL, ISNOTNULL, LEN, LOWER, UPPER, SUBSTR -> true;
            case STARTSWITH, ENDSWITH, CONTAINS, MATCH, ABS, CEIL, FLOOR, SQRT, LN, ROUND -> true;
            case STRFTIME -> true;
            case TONUMBER, TOSTRING -> arguments == 1;
            default -> false;
        };
    }

    private @Nullable String describePairs() {
        return switch (this) {
            case CASE, VALIDATE -> "pairs of a condition and a value";
            case JSON_OBJECT -> "pairs of a name and a value";
            case JSON_SET, JSON_APPEND, JSON_EXTEND -> "JSON text, and pairs of a path and a value";
            default -> null;
        };
    }

    String describeArguments() {
        String pairs = describePairs();
        if (pairs != null) return pairs;
        if (argumentsMax == Integer.MAX_VALUE) return "at least " + count(argumentsMin);
        return (argumentsMin == argumentsMax ? "" : argumentsMin + " or ") + count(argumentsMax);
    }

    private static String count(int arguments) {
        return arguments + (arguments == 1 ? " argument" : " arguments");
    }
}
