package io.lynse.model.formula;

import io.lynse.error.LynseException;
import io.lynse.model.change.KeyPath;
import io.lynse.model.field.Timestamp;
import io.lynse.model.filter.Condition;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * One node of a {@link Formula}. Its value is a double. The constructors throw {@link
 * LynseException} with InvalidArgument for a parameter that is out of range.
 */
public sealed interface Term {

    default List<Term> operands() {
        return List.of();
    }

    record Constant(double value) implements Term {
        public Constant {
            requireFinite("a constant", value);
        }

        /** Returns a date or a time as seconds since 1970. */
        public static Constant ofDatetime(String text) {
            Timestamp time = Timestamp.parse(text);
            if (time == null) {
                throw Formula.invalid(
                        "a datetime must have a form such as 2026-04-01T12:00:00Z, but is '"
                                + Formula.abridged(text)
                                + "'");
            }
            return new Constant(FieldType.Datetime.seconds(time));
        }
    }

    /**
     * The score that an earlier search gave the row.
     *
     * @param source the position of that search, from 0
     * @param fallback the value if that search did not return the row
     */
    record Score(int source, double fallback) implements Term {
        public Score {
            if (source < 0) throw Formula.invalid("the index of a score cannot be negative");
            requireFinite("a default", fallback);
        }
    }

    /**
     * The only value at a path. An array stands for its elements, and null for no value.
     *
     * @param fallback the value of this term if the path has no value. Null makes that an error.
     * @param skipsOtherTypes whether a value of another type counts as no value, or is an error
     */
    record Field(KeyPath path, FieldType type, @Nullable Double fallback, boolean skipsOtherTypes)
            implements Term {
        public Field {
            if (path.isRoot()) throw Formula.invalid("a path cannot be empty");
            if (fallback != null) requireFinite("a default", fallback);
        }
    }

    /** Is 1 if the row matches a filter, and 0 otherwise. */
    record Matches(Condition where) implements Term {}

    record Sum(List<Term> operands) implements Term {
        public Sum {
            operands = List.copyOf(operands);
        }
    }

    /** The factors after a factor of 0 are not evaluated, so a condition can guard a field. */
    record Product(List<Term> operands) implements Term {
        public Product {
            operands = List.copyOf(operands);
        }
    }

    /** The largest or the smallest operand. Every operand is evaluated. */
    record Extremum(Kind kind, List<Term> operands) implements Term {
        public enum Kind {
            MAX,
            MIN
        }

        public Extremum {
            if (operands.isEmpty()) throw Formula.invalid("max and min need at least one operand");
            operands = List.copyOf(operands);
        }
    }

    /**
     * If the dividend is 0, the value is 0, and the divisor is not evaluated.
     *
     * @param byZero the value if the divisor is 0. Null makes that an error.
     */
    record Quotient(Term dividend, Term divisor, @Nullable Double byZero) implements Term {
        public Quotient {
            if (byZero != null) requireFinite("by_zero_default", byZero);
        }

        @Override
        public List<Term> operands() {
            return List.of(dividend, divisor);
        }
    }

    record Power(Term base, Term exponent) implements Term {
        @Override
        public List<Term> operands() {
            return List.of(base, exponent);
        }
    }

    record Unary(Function function, Term argument) implements Term {
        public enum Function {
            NEG,
            ABS,
            SQRT,
            EXP,
            LOG10,
            LN,
            ACOSH
        }

        @Override
        public List<Term> operands() {
            return List.of(argument);
        }
    }

    /**
     * Is 1 if {@code x} equals {@code target}, and falls towards 0 with their difference.
     *
     * @param scale the difference at which the value is {@code midpoint}
     */
    record Decay(Shape shape, Term x, Term target, double scale, double midpoint) implements Term {
        public static final double DEFAULT_SCALE = 1;
        public static final double DEFAULT_MIDPOINT = 0.5;

        public enum Shape {
            LIN,
            EXP,
            GAUSS
        }

        public Decay {
            if (!(scale > 0 && Double.isFinite(scale)))
                throw Formula.invalid("the scale of a decay must be positive, but is " + scale);
            boolean isLinear = shape == Shape.LIN;
            if (!(isLinear ? midpoint >= 0 && midpoint <= 1 : midpoint > 0 && midpoint < 1)) {
                throw Formula.invalid(
                        "the midpoint of this decay must be "
                                + (isLinear ? "from 0 to 1" : "above 0 and below 1")
                                + ", but is "
                                + midpoint);
            }
        }

        @Override
        public List<Term> operands() {
            return List.of(x, target);
        }
    }

    private static void requireFinite(String subject, double value) {
        if (!Double.isFinite(value)) throw Formula.invalid(subject + " must be a finite number");
    }
}
