package io.lynse.qdrant.filter;

import io.lynse.model.filter.FilterTerm;

import java.util.List;

/** Counts the conditions of a translated filter, for {@link FilterTranslator#CONDITIONS_MAX}. */
final class TermCounts {
    private TermCounts() {}

    /** Returns the number of operands that the engine counts. */
    static int operands(FilterTerm term) {
        return count(term, 1);
    }

    /** Returns the number of operands that no enclosing term can merge. */
    static int calls(FilterTerm term) {
        return count(term, 0);
    }

    private static int count(FilterTerm term, int mergeableWeight) {
        return switch (term) {
            case FilterTerm.Constant _, FilterTerm.OneOf _ -> mergeableWeight;
            case FilterTerm.Call call -> 1 + sum(call.conditions(), mergeableWeight);
            case FilterTerm.Not(FilterTerm inner) -> count(inner, mergeableWeight);
            case FilterTerm.And(List<FilterTerm> terms) -> sum(terms, mergeableWeight);
            case FilterTerm.Or(List<FilterTerm> terms) -> sum(terms, mergeableWeight);
            case FilterTerm.Compare _, FilterTerm.IsNull _, FilterTerm.Verbatim _ ->
                    throw new IllegalArgumentException("not a translated Qdrant filter: " + term);
        };
    }

    private static int sum(List<FilterTerm> terms, int mergeableWeight) {
        return terms.stream().mapToInt(term -> count(term, mergeableWeight)).sum();
    }
}
