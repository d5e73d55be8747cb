package io.lynse.storage.dedup;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.row.Ids;
import io.lynse.storage.dedup.CachedResult.Rejected;
import io.lynse.storage.entry.ApplyResult;
import io.lynse.storage.entry.DecodedEntry;
import io.lynse.storage.entry.Operation;
import io.lynse.storage.entry.WriteId;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.Random;

class DeduplicationTableTest {

    private static final WriteId A = new WriteId(1, 1);
    private static final WriteId B = new WriteId(2, 2);

    private long nanos;
    private final DeduplicationTable table =
            new DeduplicationTable(DeduplicationTable.Image.EMPTY, 10, () -> nanos);

    @Test
    void keepsResultForAWindowOfLsns() {
        table.put(marked(A, 5));
        assertThat(table.find(A, lsn(6))).isEqualTo(marked(A, 5));
        assertThat(table.find(A, lsn(15))).isEqualTo(marked(A, 5));
        assertThat(table.find(A, lsn(16))).isNull();
        assertThat(table.find(B, lsn(6))).isNull();
    }

    @Test
    void sizeIsBoundedByTheWindow() {
        for (int i = 1; i <= 1000; i++) table.put(marked(new WriteId(7, i), i));
        assertThat(table.image().results()).hasSize(10);
        assertThat(table.image().results().getFirst().lsn()).isEqualTo(lsn(991));
    }

    @Test
    void heapEstimateFollowsEvictionsAndReplacements() {
        var random = new Random(1);
        for (int at = 1; at <= 500; at++) {
            var id = new WriteId(7, random.nextInt(40));
            table.put(random.nextBoolean() ? keyed(id, at) : marked(id, at));
            assertThat(table.heapBytes())
                    .isEqualTo(
                            table.image().results().stream()
                                    .mapToLong(CachedResult::heapBytes)
                                    .sum());
        }
    }

    @Test
    void onlyKeysDisplaceKeys() {
        table.put(keyed(A, 1));
        for (int i = 2; i <= 100; i++) table.put(marked(new WriteId(7, i), i));
        for (int i = 101; i <= 109; i++) table.put(keyed(new WriteId(7, i), i));
        assertThat(table.findBeforeAppend(A, lsn(110))).isEqualTo(keyed(A, 1));
        assertThat(table.image().results()).extracting(CachedResult::lsn).hasSize(11).isSorted();
        table.put(keyed(B, 110));
        assertThat(table.findBeforeAppend(A, lsn(111))).isNull();
    }

    /** A member of an older release has only the window of LSNs, and must skip the same entries. */
    @Test
    void applyingSeesExactlyTheWindowOfLsns() {
        var random = new Random(1);
        var applied = new HashMap<WriteId, CachedResult>();
        for (int at = 1; at <= 5000; at++) {
            var id = new WriteId(7, random.nextInt(40));
            CachedResult expected = applied.get(id);
            if (expected != null && at - expected.lsn().value() > 10) expected = null;
            assertThat(table.find(id, lsn(at))).isEqualTo(expected);
            if (expected != null) continue;
            CachedResult result = random.nextInt(5) > 0 ? keyed(id, at) : marked(id, at);
            applied.put(id, result);
            table.put(result);
        }
    }

    @Test
    void keyWindowStartsAtTheLastEvictedKey() {
        for (int i = 1; i <= 25; i++) {
            nanos = i;
            table.put(keyed(new WriteId(7, i), i));
            int kept = Math.min(i, 10);
            assertThat(table.keyWindow())
                    .isEqualTo(new DeduplicationTable.KeyWindow(kept, Duration.ofNanos(kept)));
        }
    }

    @Test
    void expiredIdCanBeReusedWithAFullWindow() {
        table.put(marked(A, 1));
        table.put(marked(B, 8));
        table.put(marked(A, 12));
        table.put(marked(new WriteId(3, 3), 19));
        assertThat(table.find(A, lsn(22))).isEqualTo(marked(A, 12));
        assertThat(table.find(B, lsn(19))).isNull();
    }

    @Test
    void requestWithoutIdIsNeverADuplicate() {
        table.put(marked(WriteId.NONE, 1));
        assertThat(table.find(WriteId.NONE, lsn(2))).isNull();
        assertThat(table.image().results()).isEmpty();
    }

    @Test
    void resolveReplacesOnlyTheUnresolvedResult() {
        DecodedEntry rows = new DecodedEntry(rows(Ids.of(1)), A, 0);
        table.put(CachedResult.unresolved(lsn(3), rows));
        table.resolve(marked(A, 2));
        assertThat(table.find(A, lsn(4))).isEqualTo(CachedResult.unresolved(lsn(3), rows));
        table.resolve(marked(A, 3));
        assertThat(table.find(A, lsn(4))).isEqualTo(marked(A, 3));
        table.resolve(new CachedResult(A, lsn(3), 0, new CachedResult.RowsCompacted(9)));
        assertThat(table.find(A, lsn(4))).isEqualTo(marked(A, 3));
    }

    @Test
    void keepsDuplicateMarkersUntilDiscarded() {
        table.markSkipped(lsn(4));
        table.markSkipped(lsn(9));
        assertThat(table.isSkipped(lsn(4))).isTrue();
        table.discardSkippedUpTo(lsn(4));
        assertThat(table.isSkipped(lsn(4))).isFalse();
        assertThat(table.image().skipped()).containsExactly(lsn(9));
    }

    @Test
    void imageRestoresTheWholeTable() {
        table.put(marked(A, 1));
        table.put(marked(B, 2));
        table.markSkipped(lsn(3));
        var again = new DeduplicationTable(table.image(), 10, () -> nanos);
        assertThat(again.image()).isEqualTo(table.image());
    }

    @Test
    void cachedResultIsSmallForAnyRequest() {
        var ids = Ids.of(4, 5);
        DecodedEntry named = new DecodedEntry(rows(ids), A, 0);
        CachedResult written = CachedResult.of(lsn(1), named, new ApplyResult.RowsWritten(ids));
        assertThat(written.outcome()).isEqualTo(new CachedResult.RowsWritten());
        assertThat(written.resultFor(named, _ -> Optional.empty()))
                .isEqualTo(new ApplyResult(lsn(1), new ApplyResult.RowsWritten(ids)));

        DecodedEntry unnamed = new DecodedEntry(rows(null), A, 0);
        CachedResult generated =
                CachedResult.of(lsn(1), unnamed, new ApplyResult.RowsWritten(Ids.range(7, 2)));
        assertThat(generated.resultFor(unnamed, _ -> Optional.empty()).result())
                .isEqualTo(new ApplyResult.RowsWritten(Ids.range(7, 2)));

        var rejected = new ApplyResult.Rejected(LynseError.invalid("ids", "x".repeat(100_000)));
        assertThat(CachedResult.of(lsn(1), named, rejected).outcome())
                .isInstanceOfSatisfying(
                        Rejected.class,
                        outcome ->
                                assertThat(outcome.error().message())
                                        .hasSize(CachedResult.ERROR_CHARACTERS_MAX)
                                        .startsWith("xx")
                                        .endsWith("x…"));
    }

    @Test
    void rejectsKeyReusedForAnotherRequest() {
        DecodedEntry first = new DecodedEntry(rows(Ids.of(1, 2)), A, 77);
        CachedResult written =
                CachedResult.of(lsn(1), first, new ApplyResult.RowsWritten(Ids.of(1, 2)));
        assertThat(written.resultFor(first, _ -> Optional.empty()).result())
                .isInstanceOf(ApplyResult.RowsWritten.class);
        ApplyResult other =
                written.resultFor(new DecodedEntry(first.entry(), A, 78), _ -> Optional.empty());
        assertThat(other.result())
                .isInstanceOfSatisfying(
                        ApplyResult.Rejected.class,
                        outcome ->
                                assertThat(outcome.error().message())
                                        .contains("used for another request"));
    }

    @Test
    void everyOutcomeRoundTripsThroughCodec() throws LynseException {
        List<CachedResult.Outcome> all =
                List.of(
                        new CachedResult.RowsWritten(),
                        new CachedResult.RowsGenerated(new Ids.Range(3, 4)),
                        new CachedResult.RowsMarked(),
                        new CachedResult.RowsCompacted(0),
                        new CachedResult.DatabaseChanged(),
                        new CachedResult.CollectionChanged(new CollectionId(5)),
                        new Rejected(LynseError.invalid("ids", "no")),
                        new CachedResult.Unresolved());
        for (CachedResult.Outcome outcome : all) {
            var cached = new CachedResult(A, lsn(8), 9, outcome);
            assertThat(CachedResultCodec.decode(CachedResultCodec.encode(cached)))
                    .isEqualTo(cached);
        }
    }

    private static Operation rows(@Nullable Ids ids) {
        return new Operation() {
            @Override
            public @Nullable Ids suppliedIds() {
                return ids;
            }
        };
    }

    private static CachedResult keyed(WriteId id, long lsn) {
        return new CachedResult(id, lsn(lsn), 1, new CachedResult.RowsMarked());
    }

    private static CachedResult marked(WriteId id, long lsn) {
        return new CachedResult(id, lsn(lsn), 0, new CachedResult.RowsMarked());
    }

    /** The covered range leaves a margin for entries that are appended before the retry. */
    @Test
    void coversLessThanTheFullWindow() {
        assertThat(DeduplicationTable.covers(lsn(1), lsn(55_536))).isTrue();
        assertThat(DeduplicationTable.covers(lsn(1), lsn(55_537))).isFalse();
    }

    private static Lsn lsn(long value) {
        return new Lsn(value);
    }
}
