package io.lynse.objectstore.layout;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;

class BlockPagesTest {
    @ParameterizedTest
    @CsvSource({"280, 29", "2800, 29", "3000, 1", "30000, 1"})
    void aNewAndAnExpiredBlockChangeFewSegmentsAtAnyRetention(int blocks, int segments) {
        var random = new Random(1);
        var live = new ArrayList<>(LongStream.range(0, blocks).map(n -> n << 20).boxed().toList());
        List<List<Long>> before = BlockPages.divide(live, Long::longValue, _ -> segments);
        long rewritten = 0;
        int rounds = 20;
        for (int round = 0; round < rounds; round++) {
            live.add(live.getLast() + (1 << 20));
            live.remove(round % 2 == 0 ? 0 : random.nextInt(blocks));
            List<List<Long>> after =
                    BlockPages.divide(live.reversed(), Long::longValue, _ -> segments);
            assertThat(after.stream().flatMap(List::stream).toList()).isEqualTo(live);
            assertThat(after).hasSizeLessThan(5 + blocks * segments / 500);
            for (List<Long> page : after) {
                if (!before.contains(page)) rewritten += (long) page.size() * segments;
            }
            before = after;
        }
        assertThat(rewritten / rounds).isLessThan(5000);
    }
}
