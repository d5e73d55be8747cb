package io.lynse.coordinator.reshard;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.model.reshard.KeyHashes;
import io.lynse.model.row.RowId;

import org.junit.jupiter.api.Test;

import java.util.Arrays;
import java.util.List;

class PageDiffTest {

    @Test
    void equalKeysDoNotDifferInWhicheverGroupTheyAre() {
        assertThat(PageDiff.between(List.of(last(1, 2, 3)), List.of(last(2), last(1, 3), last())))
                .isEqualTo(new PageDiff(List.of(), 3, null));
    }

    @Test
    void missingChangedAndSurplusKeysDiffer() {
        var target = new KeyHashes(List.of(entry(2, 99), entry(3, 0), entry(4, 0)), false);
        assertThat(PageDiff.between(List.of(last(1, 2, 3)), List.of(target)))
                .isEqualTo(new PageDiff(ids(1, 2, 4), 3, null));
    }

    @Test
    void comparisonEndsWithTheShortestPageThatHasASuccessor() {
        assertThat(PageDiff.between(List.of(more(1, 9), more(2, 4), last(3)), List.of(last(5))))
                .isEqualTo(new PageDiff(ids(1, 2, 4, 3), 4, RowId.of(4)));
    }

    @Test
    void keysBeyondAPageOfTheTargetAreNotReportedAsMissing() {
        assertThat(PageDiff.between(List.of(last(1, 2, 3)), List.of(more(1, 2))))
                .isEqualTo(new PageDiff(List.of(), 2, RowId.of(2)));
    }

    @Test
    void stringKeysFollowAllIntegerKeys() {
        var text = new KeyHashes(List.of(new KeyHashes.Entry(RowId.of("1"), 0)), true);
        assertThat(PageDiff.between(List.of(text, more(1, 20)), List.of(last(1))))
                .isEqualTo(new PageDiff(ids(20), 2, RowId.of(20)));
    }

    private static KeyHashes last(long... keys) {
        return new KeyHashes(Arrays.stream(keys).mapToObj(key -> entry(key, 0)).toList(), false);
    }

    private static KeyHashes more(long... keys) {
        return new KeyHashes(last(keys).entries(), true);
    }

    private static KeyHashes.Entry entry(long key, long hash) {
        return new KeyHashes.Entry(RowId.of(key), hash);
    }

    private static List<RowId> ids(long... keys) {
        return Arrays.stream(keys).mapToObj(RowId::of).toList();
    }
}
