package io.lynse.coordinator.search;

import io.lynse.coordinator.format.FormatGate;
import io.lynse.coordinator.routing.GroupCalls;
import io.lynse.memory.RequestMemory;
import io.lynse.metadata.CollectionImage;
import io.lynse.model.filter.Condition;
import io.lynse.model.request.ReadCall;
import io.lynse.model.search.FacetCounter;
import io.lynse.model.search.OrderedId;
import io.lynse.model.search.ValueCount;
import io.lynse.model.search.ValueOrder;
import io.lynse.model.version.FormatLevel;

import org.jspecify.annotations.Nullable;

import java.util.List;

/** Merges the facets and the ordered rows of all shard groups of a collection. */
public final class ValueService {
    private final GroupCalls groups;
    private final FormatGate gate;

    public ValueService(GroupCalls groups, FormatGate gate) {
        this.groups = groups;
        this.gate = gate;
    }

    /**
     * Returns exact counts. Each group returns all of its values, because a value can be frequent
     * in total without being frequent in one group.
     */
    public List<ValueCount> facet(
            CollectionImage collection,
            String path,
            @Nullable Condition where,
            int limit,
            ReadCall call) {
        int groupLimit = collection.table().groups().size() == 1 ? limit : FacetCounter.VALUES_MAX;
        List<ValueCount> counts =
                readAll(
                        collection,
                        where,
                        call,
                        (node, fence, attempt) ->
                                node.values()
                                        .facet(
                                                fence,
                                                collection.id(),
                                                path,
                                                where,
                                                groupLimit,
                                                call.memory(),
                                                attempt));
        var total = new FacetCounter(call.memory());
        for (ValueCount count : counts) total.add(count.value(), count.rows());
        return total.top(limit);
    }

    public List<OrderedId> orderBy(
            CollectionImage collection,
            ValueOrder order,
            @Nullable Condition where,
            int limit,
            ReadCall call) {
        List<OrderedId> rows =
                readAll(
                        collection,
                        where,
                        call,
                        (node, fence, attempt) ->
                                node.values()
                                        .orderBy(
                                                fence,
                                                collection.id(),
                                                order,
                                                where,
                                                limit,
                                                call.memory(),
                                                attempt));
        return rows.stream().sorted(order.comparator()).limit(limit).toList();
    }

    private <T> List<T> readAll(
            CollectionImage collection,
            @Nullable Condition where,
            ReadCall call,
            GroupCalls.ReadAttempt<List<T>> attempt) {
        FormatLevel level = Condition.formatLevel(FormatLevel.ROW_CHANGES, where);
        RequestMemory memory = call.memory();
        List<List<T>> results =
                groups.allOrThrow(
                        collection.table().groups(),
                        group -> {
                            gate.requireForReads(level, group);
                            // Hold the memory, because in-flight reads can outlive an abandoned
                            // request.
                            return memory.whileRetained(() ->
                                    groups.read(
                                            group,
                                            ReadService.FILTERED_TIMEOUTS,
                                            call.reading(),
                                            call.deadline(),
                                            attempt));
                        });
        return results.stream().flatMap(List::stream).toList();
    }
}
