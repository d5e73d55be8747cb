package io.lynse.http.search;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.http.search.Fusion.Fused;
import io.lynse.http.search.Fusion.Ranking;
import io.lynse.model.field.FieldBlock;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowId;
import io.lynse.model.search.Hits;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.function.IntFunction;

class HybridRankingTest {
    private static final int ROWS = 200;

    @ParameterizedTest
    @CsvSource({"1, 10000, false", "7, 10000, true", "10, 200, false", "10, 200, true"})
    void pagesContainEveryRowOnce(int k, int candidatesMax, boolean approximate) {
        IntFunction<List<Ranking>> searches =
                depth -> {
                    assertThat(depth).isLessThanOrEqualTo(candidatesMax);
                    return List.of(
                            hitsWithTies(approximate ? depth : 1, Math.min(depth, ROWS)),
                            hitsWithTies(2, Math.min(depth, ROWS / 2)));
                };
        for (Fusion fusion : List.of(new Fusion.ReciprocalRank(60), new Fusion.Weighted())) {
            var ranking = new HybridRanking(fusion, 4 * k, candidatesMax);
            var pages = new ArrayList<Fused>();
            for (int offset = 0; offset < ROWS; offset += k) {
                ranking.first(offset + k, searches).stream().skip(offset).forEach(pages::add);
            }
            assertThat(pages).extracting(Fused::id).hasSize(ROWS).doesNotHaveDuplicates();
            assertThat(pages)
                    .extracting(Fused::score)
                    .isSortedAccordingTo(Comparator.reverseOrder());
            assertThat(pages.subList(0, 4 * k))
                    .usingElementComparator(
                            Comparator.comparing(Fused::id, RowId.ORDER)
                                    .thenComparingDouble(Fused::score))
                    .isEqualTo(fusion.fuse(searches.apply(4 * k), 4 * k));
        }
    }

    private static Ranking hitsWithTies(int seed, int count) {
        long[] ids = new Random(seed).longs(0, ROWS).distinct().limit(count).toArray();
        var scores = new float[count];
        for (int i = 0; i < count; i++) scores[i] = ROWS - i + i % 6;
        return new Ranking(new Hits(Ids.of(ids), scores, FieldBlock.NONE), 1);
    }
}
