package io.lynse.qdrant.point;

import io.lynse.http.error.HttpRejection;
import io.lynse.model.filter.Condition;
import io.lynse.qdrant.filter.FilterTranslator;
import io.lynse.qdrant.model.QdrantErrors;
import io.lynse.qdrant.model.Schema;
import io.qdrant.client.grpc.Common;
import io.qdrant.client.grpc.Common.FieldCondition;
import io.qdrant.client.grpc.Common.Filter;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.stream.Stream;

/**
 * Translates the filter of a write. The engine decides whether a part of the translated filter is
 * empty. This class refuses the parts that the translation drops. The outermost filter may be
 * empty: clients send it to select all points.
 */
final class WriteFilters {
    private WriteFilters() {}

    /**
     * Returns the condition, or null if the filter matches every point.
     *
     * @throws HttpRejection if the filter is invalid or has an empty part
     */
    static @Nullable Condition translate(Filter filter, Schema schema) {
        // The translation limits the depth, so it comes first.
        Condition condition = FilterTranslator.translateForWrite(filter, schema);
        conditions(filter).forEach(WriteFilters::check);
        return condition;
    }

    private static Stream<Common.Condition> conditions(Filter filter) {
        return Stream.of(
                        filter.getMustList(),
                        filter.getShouldList(),
                        filter.getMustNotList(),
                        filter.getMinShould().getConditionsList())
                .flatMap(List::stream);
    }

    private static void check(Common.Condition condition) {
        switch (condition.getConditionOneOfCase()) {
            case CONDITIONONEOF_NOT_SET -> throw refused("an empty condition");
            case FILTER -> checkInner(condition.getFilter());
            case NESTED -> checkInner(condition.getNested().getFilter());
            case FIELD -> check(condition.getField());
            default -> {}
        }
    }

    private static void checkInner(Filter filter) {
        if (filter.equals(Filter.getDefaultInstance())) throw refused("an empty inner filter");
        conditions(filter).forEach(WriteFilters::check);
    }

    private static void check(FieldCondition field) {
        // The message has the key, and one field for each test.
        if (field.toBuilder().clearKey().getAllFields().size() > 1)
            throw refused("several tests in one condition, of which Qdrant requires only one");
        // The engine also refuses these parts, but not on a shard of release 0.4.0.
        if ((field.hasRange() && field.getRange().getAllFields().isEmpty())
                || (field.hasDatetimeRange() && field.getDatetimeRange().getAllFields().isEmpty())
                || (field.hasValuesCount() && field.getValuesCount().getAllFields().isEmpty()))
            throw refused("a range without a bound");
        if (field.getMatch().hasPrefix() && field.getMatch().getPrefix().isEmpty())
            throw refused("an empty prefix");
        if (field.getMatch().hasSubstring() && field.getMatch().getSubstring().isEmpty())
            throw refused("an empty substring");
    }

    private static HttpRejection refused(String part) {
        return QdrantErrors.badRequest(
                "filter: the filter of a write cannot have " + part + ". Correct or remove it.");
    }
}
