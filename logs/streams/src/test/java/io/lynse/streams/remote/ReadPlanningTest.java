package io.lynse.streams.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.streams.segment.ByteRange;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;

class ReadPlanningTest {

    @Test
    void coalescesRangesAcrossShortGapsInAnyOrder() {
        List<ByteRange> ranges =
                List.of(
                        new ByteRange(41, 9),
                        new ByteRange(20, 10),
                        new ByteRange(0, 10),
                        new ByteRange(22, 3),
                        new ByteRange(50, 1));

        assertThat(RangeRequests.coalesce(ranges, 10))
                .containsExactly(new ByteRange(0, 30), new ByteRange(41, 10));
    }

    @Test
    void limitsTheLengthOfACoalescedRange() {
        List<ByteRange> large = List.of(new ByteRange(0, 5 << 20), new ByteRange(5 << 20, 5 << 20));

        assertThat(RangeRequests.coalesce(large, 10)).isEqualTo(large);
    }

    @Test
    void aTableFindsEveryRangeWithinAnAddedOne() {
        var random = new Random(1);
        var table = new RangeTable();
        var added = new ArrayList<ByteRange>();
        for (int round = 0; round < 300; round++) {
            added.add(new ByteRange(random.nextInt(900), 1 + random.nextInt(30)));
            table.add(added.getLast(), 1000L * round);
            for (int probe = 0; probe < 30; probe++) {
                var wanted = new ByteRange(random.nextInt(900), 1 + random.nextInt(20));
                long position = table.find(wanted);
                assertThat(position >= 0)
                        .isEqualTo(added.stream().anyMatch(each -> each.contains(wanted)));
                if (position < 0) continue;
                ByteRange source = added.get((int) (position / 1000));
                assertThat(source.contains(wanted)).isTrue();
                assertThat(source.offset() + position % 1000).isEqualTo(wanted.offset());
            }
        }
    }
}
