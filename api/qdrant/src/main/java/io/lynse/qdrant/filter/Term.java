package io.lynse.qdrant.filter;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A condition in the native filter language that is never null. The factory methods remove
 * constants and merge lists, so a constant is never a part of another term.
 */
sealed interface Term {
    Term TRUE = new Constant(true);
    Term FALSE = new Constant(false);

    record Constant(boolean value) implements Term {}

    /**
     * @param arguments the literals, which precede the conditions
     */
    record Call(String function, List<String> arguments, List<Term> conditions) implements Term {}

    /**
     * A call that is true if one of its options matches.
     *
     * @param head the text of the call before its first option
     */
    record OneOf(String head, List<String> options) implements Term {}

    record Not(Term term) implements Term {}

    record And(List<Term> terms) implements Term {}

    record Or(List<Term> terms) implements Term {}

    /** Returns the literal of a string. Every text from a client must pass through this method. */
    static String quote(String text) {
        return "'" + text.replace("'", "''") + "'";
    }

    static Term call(String function, List<String> arguments) {
        return new Call(function, arguments, List.of());
    }

    static Term call(String function, String... arguments) {
        return call(function, List.of(arguments));
    }

    static Term oneOf(String head, List<String> options) {
        return options.isEmpty() ? FALSE : new OneOf(head, options);
    }

    static Term not(Term term) {
        return switch (term) {
            case Constant(boolean value) -> new Constant(!value);
            case Not(Term inner) -> inner;
            default -> new Not(term);
        };
    }

    static Term all(List<Term> terms) {
        var kept = new ArrayList<Term>();
        var excluded = new ArrayList<Term>();
        for (Term outer : terms) {
            for (Term term : outer instanceof And(List<Term> inner) ? inner : List.of(outer)) {
                if (term.equals(FALSE)) return FALSE;
                if (term instanceof Not(Term inner)) {
                    excluded.add(inner);
                } else if (!term.equals(TRUE)) {
                    kept.add(term);
                }
            }
        }
        if (!excluded.isEmpty()) kept.add(not(any(excluded)));
        return kept.isEmpty() ? TRUE : kept.size() == 1 ? kept.getFirst() : new And(kept);
    }

    static Term any(List<Term> terms) {
        var kept = new ArrayList<Term>();
        var lists = new LinkedHashMap<String, List<String>>();
        for (Term outer : terms) {
            for (Term term : outer instanceof Or(List<Term> inner) ? inner : List.of(outer)) {
                if (term.equals(TRUE)) return TRUE;
                if (term instanceof OneOf(String head, List<String> options)) {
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
     * @param count an unsigned number
     */
    static Term atLeast(long count, List<Term> terms) {
        if (Long.compareUnsigned(count, terms.size()) > 0) return FALSE;
        long needed = count - terms.stream().filter(TRUE::equals).count();
        List<Term> open = terms.stream().filter(term -> !(term instanceof Constant)).toList();
        if (needed <= 0) return TRUE;
        if (needed == 1) return any(open);
        return needed == open.size()
                ? all(open)
                : new Call("at_least", List.of(Long.toString(needed)), open);
    }

    /** Returns the number of operands that the engine counts. */
    default int operands() {
        return switch (this) {
            case Constant _, OneOf _ -> 1;
            case Call call -> 1 + operands(call.conditions());
            case Not(Term term) -> term.operands();
            case And(List<Term> terms) -> operands(terms);
            case Or(List<Term> terms) -> operands(terms);
        };
    }

    /** Returns the number of operands that no enclosing term can merge. */
    default int calls() {
        return switch (this) {
            case Constant _, OneOf _ -> 0;
            case Call call -> 1 + calls(call.conditions());
            case Not(Term term) -> term.calls();
            case And(List<Term> terms) -> calls(terms);
            case Or(List<Term> terms) -> calls(terms);
        };
    }

    private static int calls(List<Term> terms) {
        return terms.stream().mapToInt(term -> term.calls()).sum();
    }

    private static int operands(List<Term> terms) {
        return terms.stream().mapToInt(term -> term.operands()).sum();
    }

    default String text() {
        return switch (this) {
            case Constant(boolean value) -> Boolean.toString(value);
            case OneOf(String head, List<String> options) -> head + String.join(",", options) + ")";
            case Call(String function, List<String> arguments, List<Term> conditions) ->
                    Stream.concat(arguments.stream(), conditions.stream().map(Term::asOperand))
                            .collect(Collectors.joining(",", function + "(", ")"));
            case Not(Term term) -> "NOT " + term.asOperand();
            case And(List<Term> terms) -> join(" AND ", terms);
            case Or(List<Term> terms) -> join(" OR ", terms);
        };
    }

    private static String join(String operator, List<Term> terms) {
        return terms.stream()
                .map(term -> term instanceof Not ? term.text() : term.asOperand())
                .collect(Collectors.joining(operator));
    }

    private String asOperand() {
        return this instanceof Not || this instanceof And || this instanceof Or
                ? "(" + text() + ")"
                : text();
    }
}
