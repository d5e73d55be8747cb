package io.lynse.qdrant.query;

import io.lynse.compute.ComputePool;
import io.lynse.model.change.KeyPath;
import io.lynse.model.field.Fields;
import io.lynse.model.row.RowId;
import io.lynse.qdrant.filter.PayloadPath;
import io.lynse.qdrant.model.QdrantErrors;
import io.qdrant.client.grpc.Common;
import io.qdrant.client.grpc.Common.Filter;
import io.qdrant.client.grpc.Common.IsEmptyCondition;
import io.qdrant.client.grpc.Points.GroupId;
import io.qdrant.client.grpc.Points.QueryPointGroups;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * How a request groups its hits. The key of a group is a String or a Long.
 *
 * @param field the path as the client wrote it
 * @param limit the maximum number of groups
 * @param size the maximum number of hits in a group
 */
record Grouping(String field, KeyPath path, int limit, int size) {
    private static final int SIZE_DEFAULT = 3;

    /** A hit with the keys of all groups that it belongs to. */
    record Member(Hit hit, Set<Object> keys) {
        /** Covers a key in the set, and the group that it may start. */
        private static final long KEY_BYTES = 192;

        long heapBytes() {
            long bytes = Hit.HEAP_BYTES;
            for (Object key : keys) {
                bytes +=
                        KEY_BYTES
                                + (key instanceof String text
                                        ? (long) text.length() * Character.BYTES
                                        : 0);
            }
            return bytes;
        }
    }

    static Grouping of(QueryPointGroups request) {
        long limit = request.hasLimit() ? request.getLimit() : Planner.DEFAULT_LIMIT;
        long size = request.hasGroupSize() ? request.getGroupSize() : SIZE_DEFAULT;
        QdrantErrors.requireAtLeast("limit", limit, 1);
        QdrantErrors.requireAtLeast("group_size", size, 1);
        return new Grouping(
                request.getGroupBy(),
                PayloadPath.parse("group_by", request.getGroupBy()),
                QueryLimits.saturate(limit),
                QueryLimits.saturate(size));
    }

    static GroupId toId(Object key) {
        GroupId.Builder id = GroupId.newBuilder();
        if (!(key instanceof Long number)) return id.setStringValue((String) key).build();
        return (number < 0 ? id.setIntegerValue(number) : id.setUnsignedValue(number)).build();
    }

    /**
     * Returns the strings and integers at the path. As in Qdrant, a point that also has a value of
     * another type there belongs to no group.
     */
    Set<Object> keysOf(Fields payload) {
        Stream<?> values = Stream.of(payload.toMap());
        for (KeyPath.Segment segment : path.segments())
            values = values.flatMap(value -> step(value, segment));
        var keys = new LinkedHashSet<Object>();
        for (Object value : values.toList()) {
            for (Object element :
                    value instanceof List<?> list ? list : Collections.singletonList(value)) {
                if (!(element instanceof String || element instanceof Long)) return Set.of();
                keys.add(element);
            }
        }
        return keys;
    }

    private static Stream<?> step(@Nullable Object value, KeyPath.Segment segment) {
        return switch (segment) {
            case KeyPath.Key(String name) ->
                    value instanceof Map<?, ?> object && object.containsKey(name)
                            ? Stream.<@Nullable Object>of(object.get(name))
                            : Stream.empty();
            case KeyPath.Index(int index) ->
                    value instanceof List<?> list
                            ? list.stream().skip(index).limit(1)
                            : Stream.empty();
            case KeyPath.Every() -> value instanceof List<?> list ? list.stream() : Stream.empty();
        };
    }

    /** Returns the first groups of a ranking whose keys are wanted, each with its first hits. */
    Map<Object, List<Hit>> collect(List<Member> ranking, Predicate<Object> wanted) {
        var groups = new LinkedHashMap<Object, List<Hit>>();
        var seen = new HashSet<RowId>();
        for (Member member : ranking) {
            ComputePool.checkpoint();
            // An ordering by value returns a point once for each of its values.
            if (!seen.add(member.hit().id())) continue;
            for (Object key : member.keys()) {
                if (!wanted.test(key) || (groups.size() == limit && !groups.containsKey(key)))
                    continue;
                List<Hit> hits = groups.computeIfAbsent(key, _ -> new ArrayList<>());
                if (hits.size() < size) hits.add(member.hit());
            }
        }
        return groups;
    }

    boolean isComplete(Map<Object, List<Hit>> groups) {
        return groups.size() == limit
                && groups.values().stream().allMatch(hits -> hits.size() == size);
    }

    /** Returns a filter for the points that have a value at the path. */
    Filter hasValue() {
        return Filter.newBuilder()
                .addMustNot(
                        Common.Condition.newBuilder()
                                .setIsEmpty(IsEmptyCondition.newBuilder().setKey(field)))
                .build();
    }
}
