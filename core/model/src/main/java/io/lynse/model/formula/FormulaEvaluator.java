package io.lynse.model.formula;

import io.lynse.error.LynseException;
import io.lynse.model.change.KeyPath;
import io.lynse.model.filter.Condition;
import io.lynse.model.filter.PathSyntax;
import io.lynse.model.row.RowId;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Locale;

/**
 * Computes the score of one row. It uses {@link StrictMath}, so that all replicas agree. Qdrant's
 * clients recognize the two kinds of error by a phrase of their messages.
 */
public final class FormulaEvaluator {

    /** What a formula can read of one row. */
    public interface Row {
        RowId id();

        /** Returns the score from an earlier search, or NaN if that did not return the row. */
        float score(int source);

        /** Returns the values at a path, with each array replaced by its elements. */
        List<@Nullable Object> elements(KeyPath path);

        boolean matches(Condition where);
    }

    private final Row row;

    private FormulaEvaluator(Row row) {
        this.row = row;
    }

    /**
     * Returns a finite score.
     *
     * @throws LynseException InvalidArgument if a field lacks a usable value, or if a result is not
     *     finite
     */
    public static float score(Formula formula, Row row) {
        var evaluator = new FormulaEvaluator(row);
        double value = evaluator.value(formula.root());
        if (!Float.isFinite((float) value)) throw evaluator.notFinite(value + " as float32");
        return (float) value + 0f; // -0 would sort after 0
    }

    private double value(Term term) {
        return switch (term) {
            case Term.Constant(double value) -> value;
            case Term.Score(int source, double fallback) -> {
                float score = row.score(source);
                yield Float.isNaN(score) ? fallback : score;
            }
            case Term.Field field -> field(field);
            case Term.Matches(Condition where) -> row.matches(where) ? 1 : 0;
            case Term.Sum(List<Term> terms) -> {
                double sum = 0;
                for (Term each : terms) sum += value(each);
                yield sum;
            }
            case Term.Product(List<Term> factors) -> product(factors);
            case Term.Extremum extremum -> extremum(extremum);
            case Term.Quotient quotient -> quotient(quotient);
            case Term.Power power -> power(value(power.base()), value(power.exponent()));
            case Term.Unary unary -> apply(unary.function(), value(unary.argument()));
            case Term.Decay decay -> decay(decay);
        };
    }

    private double field(Term.Field field) {
        Double found = null;
        for (Object element : row.elements(field.path())) {
            if (element == null) continue;
            Double number = field.type().convert(element);
            if (number == null && field.skipsOtherTypes()) continue;
            if (number == null) throw unusable(field, "has a value of another type");
            if (found != null) throw unusable(field, "has several values");
            found = number;
        }
        if (found != null) return found;
        if (field.fallback() != null) return field.fallback();
        throw unusable(field, "has none, and there is no default of that type");
    }

    private double product(List<Term> factors) {
        double product = 1;
        for (Term factor : factors) {
            double value = value(factor);
            if (value == 0) return 0;
            product *= value;
        }
        return product;
    }

    private double extremum(Term.Extremum extremum) {
        boolean isMax = extremum.kind() == Term.Extremum.Kind.MAX;
        double result = isMax ? Double.NEGATIVE_INFINITY : Double.POSITIVE_INFINITY;
        for (Term operand : extremum.operands()) {
            double value = value(operand);
            result = isMax ? Math.max(result, value) : Math.min(result, value);
        }
        return result;
    }

    private double quotient(Term.Quotient quotient) {
        double dividend = value(quotient.dividend());
        if (dividend == 0) return 0;
        double divisor = value(quotient.divisor());
        if (divisor == 0 && quotient.byZero() != null) return quotient.byZero();
        double result = dividend / divisor;
        if (!Double.isFinite(result)) throw notFinite(dividend + "/" + divisor);
        return result;
    }

    private double power(double base, double exponent) {
        double result = StrictMath.pow(base, exponent);
        if (!Double.isFinite(result)) throw notFinite(base + "^" + exponent);
        return result;
    }

    private double apply(Term.Unary.Function function, double x) {
        double result =
                switch (function) {
                    case NEG -> -x;
                    case ABS -> Math.abs(x);
                    case SQRT -> StrictMath.sqrt(x);
                    case EXP -> StrictMath.exp(x);
                    case LOG10 -> StrictMath.log10(x);
                    case LN -> StrictMath.log(x);
                    case ACOSH -> acosh(x);
                };
        if (!Double.isFinite(result))
            throw notFinite(function.name().toLowerCase(Locale.ROOT) + "(" + x + ")");
        return result;
    }

    /**
     * Computes {@code ln(x + sqrt(x * x - 1))} in a form that is precise near 1 and has no square.
     */
    private static double acosh(double x) {
        return 2
                * StrictMath.log1p(
                        StrictMath.sqrt((x - 1) / 2) + (StrictMath.sqrt((x + 1) / 2) - 1));
    }

    private double decay(Term.Decay decay) {
        double scales = Math.abs(value(decay.x()) - value(decay.target())) / decay.scale();
        return switch (decay.shape()) {
            case LIN -> Math.max(0, 1 - (1 - decay.midpoint()) * scales);
            case EXP -> StrictMath.pow(decay.midpoint(), scales);
            case GAUSS -> StrictMath.pow(decay.midpoint(), scales * scales);
        };
    }

    private LynseException unusable(Term.Field field, String problem) {
        return Formula.invalid(
                "Expected "
                        + field.type().description()
                        + " value for "
                        + Formula.abridged(PathSyntax.format(field.path().segments()))
                        + " in the payload and/or in the formula defaults. The row with the id "
                        + Formula.abridged(row.id().toString())
                        + " "
                        + problem
                        + ".");
    }

    private LynseException notFinite(String expression) {
        return Formula.invalid(
                "The expression "
                        + expression
                        + " produced a non-finite number for the row with the id "
                        + Formula.abridged(row.id().toString())
                        + ".");
    }
}
