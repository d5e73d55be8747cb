package io.lynse.engine.memtable;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.engine.row.RowKey;
import io.lynse.model.row.RowId;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.util.Random;
import java.util.function.LongFunction;

class IdBloomFilterTest {

    private static final int IDS = 50_000;
    private static final long MIB = 1 << 20;

    enum Kind {
        ASCENDING(RowId::of),
        SCATTERED(i -> RowId.of(new Random(i).nextLong() >>> 1)),
        TEXTS(i -> RowId.of("document/" + i));

        private final LongFunction<RowId> id;

        Kind(LongFunction<RowId> id) {
            this.id = id;
        }
    }

    @ParameterizedTest
    @EnumSource
    void hasNoFalseNegativesAndFewFalsePositives(Kind kind) {
        var filter = filled(kind, new IdBloomFilter(IDS, MIB));
        assertThat(countFalsePositives(kind, filter)).isLessThan(IDS / 100);
    }

    @ParameterizedTest
    @EnumSource
    void respectsSizeLimitWithoutFalseNegatives(Kind kind) {
        var filter = filled(kind, new IdBloomFilter(IDS, 16 << 10));
        assertThat(filter.bytes()).isEqualTo(16 << 10);
        assertThat(countFalsePositives(kind, filter)).isBetween(IDS / 10, IDS);
    }

    private static IdBloomFilter filled(Kind kind, IdBloomFilter filter) {
        for (int i = 0; i < IDS; i++) filter.add(RowKey.of(kind.id.apply(i)));
        for (int i = 0; i < IDS; i++) {
            assertThat(filter.mightContain(RowKey.of(kind.id.apply(i)))).isTrue();
        }
        return filter;
    }

    private static int countFalsePositives(Kind kind, IdBloomFilter filter) {
        int passed = 0;
        for (int i = IDS; i < 2 * IDS; i++) {
            if (filter.mightContain(RowKey.of(kind.id.apply(i)))) passed++;
        }
        return passed;
    }
}
