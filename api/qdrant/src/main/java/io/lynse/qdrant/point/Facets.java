package io.lynse.qdrant.point;

import io.lynse.model.search.FacetCounter;
import io.lynse.model.search.ValueCount;
import io.lynse.qdrant.filter.PayloadPath;
import io.lynse.qdrant.model.PointIds;
import io.lynse.qdrant.model.Schema;
import io.qdrant.client.grpc.Collections.PayloadSchemaType;

import java.util.HashMap;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.Predicate;

/** Limits a facet to the values that have the type of the key's payload index, as Qdrant does. */
final class Facets {
    private Facets() {}

    /**
     * Returns the most frequent values. If the path has no suitable index, every type counts.
     *
     * @param path the normalized path
     * @param read returns up to the given number of most frequent values, of all types
     */
    static List<ValueCount> top(
            Schema schema, String path, int limit, IntFunction<List<ValueCount>> read) {
        Predicate<PayloadSchemaType> hasIndex =
                type -> PayloadPath.index(schema, path, type) != null;
        if (hasIndex.test(PayloadSchemaType.Uuid))
            return topUuids(read.apply(FacetCounter.VALUES_MAX), limit);
        if (hasIndex.test(PayloadSchemaType.Keyword)) return topOf(String.class, limit, read);
        if (hasIndex.test(PayloadSchemaType.Integer)) return topOf(Long.class, limit, read);
        if (hasIndex.test(PayloadSchemaType.Bool)) return topOf(Boolean.class, limit, read);
        return read.apply(limit);
    }

    private static List<ValueCount> topOf(
            Class<?> type, int limit, IntFunction<List<ValueCount>> read) {
        Predicate<ValueCount> hasType = each -> type.isInstance(each.value());
        List<ValueCount> values = read.apply(limit);
        if (values.size() == limit && !values.stream().allMatch(hasType))
            values = read.apply(FacetCounter.VALUES_MAX);
        return values.stream().filter(hasType).limit(limit).toList();
    }

    /** Merges the spellings of each UUID and drops other values, as Qdrant's uuid index does. */
    private static List<ValueCount> topUuids(List<ValueCount> all, int limit) {
        var rows = new HashMap<String, Long>();
        for (ValueCount each : all) {
            String uuid = PointIds.uuidOrNull(each.value().toString());
            if (uuid != null) rows.merge(uuid, each.rows(), Long::sum);
        }
        return rows.entrySet().stream()
                .map(entry -> new ValueCount(entry.getKey(), entry.getValue()))
                .sorted(ValueCount.ORDER)
                .limit(limit)
                .toList();
    }
}
