package io.lynse.events.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.model.logs.GroupCounts;
import io.lynse.model.request.IdempotencyKey;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

class RotationTest {
    private static final int GROUPS = 12;

    private static IngestPart part(int shard, int events, int bytes, int idBytes) {
        return new IngestPart(
                shard,
                0,
                List.of(
                        new IngestPart.StreamEvents(
                                "app",
                                events,
                                ByteBuffer.allocate(bytes),
                                ByteBuffer.allocate(idBytes))),
                IdKind.GIVEN);
    }

    private static int[] rotations(int keys, boolean rotatable, IngestPart... parts) {
        return IntStream.range(0, keys)
                .mapToObj(n ->
                        new Ingest(
                                List.of(parts),
                                n,
                                new IdempotencyKey("key-" + n),
                                0,
                                false,
                                rotatable,
                                IngestRouting.fixed(GROUPS)))
                .mapToInt(ingest -> Rotation.of(ingest, ingest.routing()))
                .toArray();
    }

    @ParameterizedTest
    @CsvSource({
        "49 0 0,false",
        "50 0 0,true",
        "0 0 50,true",
        "100 50 50,false",
        "101 50 50,true",
        "900 900 0,false",
        "5000,false"
    })
    void aRequestIsSkewedIfOneGroupHasManyEventsAndTwiceTheOthers(String events, boolean skewed) {
        int[] counts = Arrays.stream(events.split(" ")).mapToInt(Integer::parseInt).toArray();
        List<IngestPart> parts =
                IntStream.range(0, counts.length)
                        .mapToObj(shard -> part(shard, counts[shard], 1, 0))
                        .toList();
        assertThat(Rotation.spreads(parts, IngestRouting.fixed(counts.length))).isEqualTo(skewed);
    }

    @Test
    void fewLargeEventsAndSeveralPartsCountToo() {
        assertThat(
                        Rotation.spreads(
                                List.of(part(0, 1, Rotation.BYTES_MIN, 0)), IngestRouting.fixed(2)))
                .isTrue();
        assertThat(
                        Rotation.spreads(
                                List.of(part(0, 1, Rotation.BYTES_MIN - 1, 0)),
                                IngestRouting.fixed(2)))
                .isFalse();
        assertThat(
                        Rotation.spreads(
                                List.of(part(0, 25, 1, 0), part(0, 25, 1, 0)),
                                IngestRouting.fixed(2)))
                .isTrue();
    }

    @Test
    void anEvenRequestLeavesItsHomeGroupsOnceTheClusterHasGrown() {
        List<IngestPart> even = List.of(part(0, 50, 1, 0), part(1, 50, 1, 0), part(2, 50, 1, 0));
        var grown = new IngestRouting(GroupCounts.growingFrom(3).grownTo(4, 0), 4, Long.MIN_VALUE);

        assertThat(Rotation.spreads(even, grown)).isTrue();
        assertThat(Rotation.spreads(even, grown.withGroups(3))).isFalse();
        assertThat(Rotation.spreads(List.of(part(0, 49, 1, 0)), grown)).isFalse();
    }

    @Test
    void keysSpreadEvenly() {
        int[] requests = new int[GROUPS];
        for (int rotation : rotations(200 * GROUPS, true, part(3, 100, 1, 0))) requests[rotation]++;
        assertThat(Arrays.stream(requests))
                .allSatisfy(count -> assertThat(count).isBetween(150, 250));
    }

    @Test
    void theRuleIsTheSameInEveryVersion() {
        assertThat(rotations(6, true, part(3, 100, 1, 0))).containsExactly(9, 0, 3, 6, 2, 8);
    }

    @Test
    void smallFixedAndIdentifiedRequestsStay() {
        assertThat(rotations(20, true, part(3, 49, 1, 0))).containsOnly(0);
        assertThat(rotations(20, false, part(3, 100, 1, 0))).containsOnly(0);
        assertThat(rotations(20, true, part(3, 100, 1, 0), part(4, 1, 1, EventId.BYTES)))
                .containsOnly(0);
    }
}
