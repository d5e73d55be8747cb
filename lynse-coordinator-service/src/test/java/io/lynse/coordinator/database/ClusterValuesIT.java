package io.lynse.coordinator.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.error.LynseError;
import io.lynse.memory.RequestMemory;
import io.lynse.model.request.ReadCall;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowId;
import io.lynse.model.search.OrderedId;
import io.lynse.model.search.ValueCount;
import io.lynse.model.search.ValueOrder;
import io.lynse.model.version.FormatLevel;

import org.junit.jupiter.api.Test;

import java.util.List;

/** Tests the merge of facets and ordered rows from two shard groups. */
class ClusterValuesIT extends TwoGroupTestBase {
    private final RequestMemory memory = RequestMemory.unbounded();

    @Test
    void mergesTheValuesOfAllGroups() {
        // Each batch has the values 0, 1, ... in the field n.
        for (int size = 1; size <= 9; size++) add(Ids.range(10L * size, size), vectors(size));
        cluster.a.reportFormatLevel(FormatLevel.ROW_CHANGES);
        cluster.b.reportFormatLevel(FormatLevel.ROW_CHANGES);
        await().ignoreExceptions().until(() -> !facet(1).isEmpty());

        assertThat(facet(3))
                .containsExactly(
                        new ValueCount(0L, 9), new ValueCount(1L, 8), new ValueCount(2L, 7));
        var order = new ValueOrder("n", ValueOrder.Kind.NUMBER, true, 7L);
        assertThat(
                        cluster.backend
                                .values()
                                .orderBy(
                                        DOCS,
                                        order,
                                        null,
                                        4,
                                        ReadCall.defaults(memory, deadline())))
                .containsExactly(
                        new OrderedId(RowId.of(97), 7L),
                        new OrderedId(RowId.of(87), 7L),
                        new OrderedId(RowId.of(96), 6L),
                        new OrderedId(RowId.of(86), 6L));

        cluster.b.reportFormatLevel(FormatLevel.CLUSTER_SETTINGS);
        await().untilAsserted(() ->
                assertThatError(() -> facet(1)).isInstanceOf(LynseError.Unavailable.class));
    }

    private List<ValueCount> facet(int limit) {
        return cluster.backend
                .values()
                .facet(DOCS, "n", null, limit, ReadCall.defaults(memory, deadline()));
    }
}
