package io.lynse.streams.block;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;

class BlockTreeTest {
    @ParameterizedTest
    @ValueSource(longs = {4, 300, Long.MAX_VALUE})
    void behavesLikeASortedMap(long keyBound) {
        var random = new Random(keyBound);
        long[] keys = random.longs(100, 1, keyBound).toArray();
        var model = new TreeMap<Long, EventBlock>();
        BlockTree tree = BlockTree.EMPTY;
        for (int step = 0; step < 1000; step++) {
            long key = keys[random.nextInt(keys.length)];
            assertThat(tree.find(key)).isSameAs(model.get(key));
            if (random.nextBoolean()) {
                EventBlock block = EventBlock.empty("main", key, step);
                tree = tree.with(block);
                model.put(key, block);
            } else {
                tree = tree.without(key);
                model.remove(key);
            }

            Map.Entry<Long, EventBlock> lower = model.lowerEntry(key);
            assertThat(tree.floor(key - 1)).isSameAs(lower == null ? null : lower.getValue());
            assertThat(tree.select(_ -> true)).isEqualTo(List.copyOf(model.values()));
            assertThat(tree.totals().blocks()).isEqualTo(model.size());
        }
    }

    @ParameterizedTest
    @CsvSource({"1000, 23", "10000, 31"})
    void aSearchVisitsOnlyThePathToItsBlock(int blocks, int visitsMax) {
        BlockTree tree = BlockTree.EMPTY;
        for (long i = 0; i < blocks; i++)
            tree = tree.with(EventBlock.empty("main", 1 + 1000 * i, i).seal());
        var visits = new AtomicInteger();

        List<EventBlock> oldest =
                tree.select(totals -> {
                    visits.incrementAndGet();
                    return totals.oldestArrivalMillis() < 1;
                });

        assertThat(oldest).extracting(EventBlock::firstSequence).containsExactly(1L);
        assertThat(visits).hasValueLessThanOrEqualTo(visitsMax);
    }
}
