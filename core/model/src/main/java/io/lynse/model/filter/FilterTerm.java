package io.lynse.model.filter;

import io.lynse.error.LynseException;
import io.lynse.model.row.RowId;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;

/**
 * A row filter as a tree. Log entries and requests between nodes carry its {@link #text}. The
 * factory methods remove constants and merge lists, so {@code AND}, {@code OR} and {@code NOT}
 * never contain a constant.
 */
public sealed interface FilterTerm {
    FilterTerm TRUE = new Constant(true);
    FilterTerm FALSE = new Constant(false);

    record Constant(boolean value) implements FilterTerm {}

    /**
     * A call of a typed operator.
     *
     * @param arguments the constants, which precede the conditions
     */
    record Call(TypedOperator operator, List<Operand> arguments, List<FilterTerm> conditions)
            implements FilterTerm {}

    /**
     * A call that is true if one of its options matches.
     *
     * @param head the call without its options
     */
    record OneOf(Call head, List<Operand> options) implements FilterTerm {}

    /** A test of two operands. If an operand is null, neither the test nor its negation matches. */
    record Compare(Operand left, Comparison comparison, Operand right) implements FilterTerm {}

    record IsNull(Operand value) implements FilterTerm {}

    /** A filter that is already text, such as a client's. It is not parsed or validated. */
    record Verbatim(String filter) implements FilterTerm {}

    record Not(FilterTerm term) implements FilterTerm {}

    record And(List<FilterTerm> terms) implements FilterTerm {}

    record Or(List<FilterTerm> terms) implements FilterTerm {}

    enum Comparison {
        EQUAL("="),
        LESS_OR_EQUAL("<="),
        /** The right operand is a string constant with a regular expression. */
        REGEXP("REGEXP");

        final String symbol;

        Comparison(String symbol) {
            this.symbol = symbol;
        }
    }

    static FilterTerm call(TypedOperator operator, List<Operand> arguments) {
        return new Call(operator, arguments, List.of());
    }

    static FilterTerm call(TypedOperator operator, Operand... arguments) {
        return call(operator, List.of(arguments));
    }

    /** Matches the rows that have one of the strings, integers or booleans at a path. */
    static FilterTerm anyIn(Operand path, List<Operand> values) {
        return oneOf(TypedOperator.ANY_IN, List.of(path), values);
    }

    /** Like {@link #anyIn}, but a UUID also matches its other {@link UuidSpellings}. */
    static FilterTerm anyUuidIn(Operand path, List<Operand> values) {
        return oneOf(TypedOperator.ANY_UUID_IN, List.of(path), values);
    }

    static FilterTerm hasId(Collection<RowId> ids) {
        return oneOf(TypedOperator.HAS_ID, List.of(), ids.stream().map(Operand::of).toList());
    }

    private static FilterTerm oneOf(
            TypedOperator operator, List<Operand> arguments, List<Operand> options) {
        if (options.isEmpty()) return FALSE;
        return new OneOf(new Call(operator, arguments, List.of()), options);
    }

    static FilterTerm compare(Operand left, Comparison comparison, Operand right) {
        return new Compare(left, comparison, right);
    }

    /** Matches the rows in which a field is missing or null. */
    static FilterTerm isNull(Operand field) {
        return new IsNull(field);
    }

    static FilterTerm verbatim(String filter) {
        return new Verbatim(filter);
    }

    static FilterTerm not(FilterTerm term) {
        return switch (term) {
            case Constant(boolean value) -> new Constant(!value);
            case Not(FilterTerm inner) -> inner;
            default -> new Not(term);
        };
    }

    static FilterTerm all(FilterTerm... terms) {
        return all(List.of(terms));
    }

    /** Returns the conjunction. Negated terms move to the end, and the others keep their order. */
    static FilterTerm all(List<FilterTerm> terms) {
        var kept = new ArrayList<FilterTerm>();
        var excluded = new ArrayList<FilterTerm>();
        for (FilterTerm outer : terms) {
            for (FilterTerm term : outer instanceof And(var inner) ? inner : List.of(outer)) {
                if (term.equals(FALSE)) return FALSE;
                if (term instanceof Not(FilterTerm inner)) {
                    excluded.add(inner);
                } else if (!term.equals(TRUE)) {
                    kept.add(term);
                }
            }
        }
        if (!excluded.isEmpty()) kept.add(not(any(excluded)));
        return kept.isEmpty() ? TRUE : kept.size() == 1 ? kept.getFirst() : new And(kept);
    }

    static FilterTerm any(FilterTerm... terms) {
        return any(List.of(terms));
    }

    /** Returns the disjunction. Lists of ids, or of values at one path, merge into one call. */
    static FilterTerm any(List<FilterTerm> terms) {
        var kept = new ArrayList<FilterTerm>();
        var lists = new LinkedHashMap<Call, List<Operand>>();
        for (FilterTerm outer : terms) {
            for (FilterTerm term : outer instanceof Or(var inner) ? inner : List.of(outer)) {
                if (term.equals(TRUE)) return TRUE;
                if (term instanceof OneOf(Call head, List<Operand> options)) {
                    lists.computeIfAbsent(head, _ -> new ArrayList<>()).addAll(options);
                } else if (!term.equals(FALSE)) {
                    kept.add(term);
                }
            }
        }
        lists.forEach((head, options) -> kept.add(new OneOf(head, options)));
        return kept.isEmpty() ? FALSE : kept.size() == 1 ? kept.getFirst() : new Or(kept);
    }

    /**
     * Matches the rows that satisfy a minimum number of the terms.
     *
     * @param count an unsigned number
     */
    static FilterTerm atLeast(long count, List<FilterTerm> terms) {
        if (Long.compareUnsigned(count, terms.size()) > 0) return FALSE;
        long needed = count - terms.stream().filter(TRUE::equals).count();
        List<FilterTerm> open = terms.stream().filter(term -> !(term instanceof Constant)).toList();
        if (needed <= 0) return TRUE;
        if (needed == 1) return any(open);
        return needed == open.size()
                ? all(open)
                : new Call(TypedOperator.AT_LEAST, List.of(Operand.of(needed)), open);
    }

    default String text() {
        return FilterPrinter.print(this);
    }

    /**
     * Returns the text as a condition.
     *
     * @throws LynseException InvalidArgument if the text is too long or not valid Unicode
     */
    default Condition toCondition() {
        return new Condition(text());
    }
}
