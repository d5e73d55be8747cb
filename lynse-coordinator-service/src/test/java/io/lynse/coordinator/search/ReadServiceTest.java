package io.lynse.coordinator.search;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.coordinator.routing.RowPartition.Part;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowId;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.stream.IntStream;

class ReadServiceTest {

    private static final ShardGroupId SG0 = new ShardGroupId("sg0");

    @Test
    void splitsLongTextIdsIntoSeveralCalls() {
        Ids ids =
                Ids.of(
                        IntStream.range(0, 100)
                                .mapToObj(i -> RowId.of(i + "x".repeat(30_000)))
                                .toList());
        int[] rows = IntStream.range(20, 100).toArray();

        List<Part> parts = ReadService.splitBySize(new Part(SG0, rows), ids).toList();

        assertThat(parts).hasSizeBetween(7, 8).allMatch(part -> part.group().equals(SG0));
        assertThat(parts.stream().flatMapToInt(part -> IntStream.of(part.rows())).toArray())
                .isEqualTo(rows);
    }

    @Test
    void sendsIntegerIdsInOneCall() {
        int[] rows = IntStream.range(0, 1000).toArray();
        assertThat(ReadService.splitBySize(new Part(SG0, rows), Ids.range(0, 1000)))
                .singleElement()
                .satisfies(part -> assertThat(part.rows()).isEqualTo(rows));
    }
}
