package io.lynse.qdrant.strict;

import io.lynse.qdrant.filter.PayloadPath;
import io.qdrant.client.grpc.Common.Condition;
import io.qdrant.client.grpc.Common.Filter;
import io.qdrant.client.grpc.Common.Match;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/** Measures filters. */
final class Filters {
    /**
     * A condition that contains no other condition.
     *
     * @param nesting the innermost nested condition that encloses it
     */
    record Leaf(@Nullable Nesting nesting, Condition condition) {
        /** Returns the normalized payload path, or null if the condition reads no payload. */
        @Nullable String path() {
            String key =
                    switch (condition.getConditionOneOfCase()) {
                        case FIELD -> condition.getField().getKey();
                        case IS_EMPTY -> condition.getIsEmpty().getKey();
                        case IS_NULL -> condition.getIsNull().getKey();
                        default -> null;
                    };
            if (key == null) return null;
            return (nesting == null ? "" : nesting.prefix())
                    + PayloadPath.normalize(KEY_FIELD, key);
        }

        /** Returns the length of the condition's list of ids or values. */
        int size() {
            Match match = condition.getField().getMatch();
            return condition.getHasId().getHasIdCount()
                    + match.getKeywords().getStringsCount()
                    + match.getIntegers().getIntegersCount()
                    + match.getExceptKeywords().getStringsCount()
                    + match.getExceptIntegers().getIntegersCount();
        }
    }

    /** The key of a nested condition. Full paths could take far more memory than the request. */
    record Nesting(@Nullable Nesting outer, String key) {
        String prefix() {
            String path = PayloadPath.normalize(KEY_FIELD, key);
            return (outer == null ? "" : outer.prefix())
                    + path
                    + (path.endsWith("[]") ? "." : "[].");
        }
    }

    private static final String KEY_FIELD = "filter.key";

    private Filters() {}

    static List<Leaf> leaves(Filter filter) {
        var leaves = new ArrayList<Leaf>();
        collect(filter, null, leaves);
        return leaves;
    }

    /** The decoders of both protocols limit the depth of a request. */
    private static void collect(Filter filter, @Nullable Nesting nesting, List<Leaf> leaves) {
        for (List<Condition> clause :
                List.of(
                        filter.getMustList(),
                        filter.getShouldList(),
                        filter.getMustNotList(),
                        filter.getMinShould().getConditionsList())) {
            for (Condition condition : clause) {
                switch (condition.getConditionOneOfCase()) {
                    case FILTER -> collect(condition.getFilter(), nesting, leaves);
                    case NESTED ->
                            collect(
                                    condition.getNested().getFilter(),
                                    new Nesting(nesting, condition.getNested().getKey()),
                                    leaves);
                    case CONDITIONONEOF_NOT_SET -> {}
                    default -> leaves.add(new Leaf(nesting, condition));
                }
            }
        }
    }
}
