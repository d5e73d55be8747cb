package io.lynse.model.formula;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.filter.Condition;
import io.lynse.model.filter.PathSyntax;

import java.util.ArrayList;
import java.util.List;

/** A tree of {@link Term}s of limited size, which gives a row a score. Higher is better. */
public record Formula(Term root) {
    /** The maximum number of terms inside each other. */
    public static final int DEPTH_MAX = 48;

    public static final int TERMS_MAX = 10_000;

    /** The maximum length of all filters and paths together. */
    public static final int CHARS_MAX = Condition.CHARS_MAX;

    private static final int QUOTED_MAX = 100;

    /**
     * Validates the size.
     *
     * @throws LynseException InvalidArgument if the formula exceeds a limit
     */
    public Formula {
        var size = new Size();
        var terms = new ArrayList<Term>();
        collect(root, 1, size, terms);
        terms.forEach(size::addText);
    }

    /** Counts the parts of a formula, so that a reader can stop as soon as it exceeds a limit. */
    public static final class Size {
        private int terms;
        private long chars;

        /** Counts one term. The root has the depth 1. */
        public void addTerm(int depth) {
            if (depth > DEPTH_MAX)
                throw invalid("expressions can be nested at most " + DEPTH_MAX + " deep");
            if (++terms > TERMS_MAX)
                throw invalid("a formula can have at most " + TERMS_MAX + " expressions");
        }

        /** Counts the filter or the path of a term, without its operands. */
        public void addText(Term term) {
            if (term instanceof Term.Matches(Condition where)) chars += where.text().length();
            if (term instanceof Term.Field field)
                chars += PathSyntax.format(field.path().segments()).length();
            if (chars > CHARS_MAX) {
                throw invalid(
                        "the conditions and paths of a formula can have at most "
                                + CHARS_MAX
                                + " characters in total");
            }
        }
    }

    /** Returns all terms, each before its operands. */
    public List<Term> terms() {
        var terms = new ArrayList<Term>();
        collect(root, 1, new Size(), terms);
        return terms;
    }

    public List<Condition> conditions() {
        var conditions = new ArrayList<Condition>();
        for (Term term : terms()) {
            if (term instanceof Term.Matches(Condition where)) conditions.add(where);
        }
        return conditions;
    }

    /** Returns whether the formula uses max, min or acosh, which release 0.6.0 refuses. */
    public boolean usesNewerOperators() {
        return terms().stream()
                .anyMatch(term ->
                        term instanceof Term.Extremum
                                || (term instanceof Term.Unary unary
                                        && unary.function() == Term.Unary.Function.ACOSH));
    }

    private static void collect(Term term, int depth, Size size, List<Term> into) {
        size.addTerm(depth);
        into.add(term);
        for (Term operand : term.operands()) collect(operand, depth + 1, size, into);
    }

    /** Returns the error for a formula that is invalid, or that fails on a row. */
    public static LynseException invalid(String reason) {
        return new LynseException(
                LynseError.invalid("formula", "Invalid argument: formula: " + reason));
    }

    /** Shortens a client's text, because an error must fit into gRPC trailers. */
    public static String abridged(String text) {
        return text.length() <= QUOTED_MAX ? text : text.substring(0, QUOTED_MAX) + "...";
    }
}
