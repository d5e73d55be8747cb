package io.lynse.streams.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.streams.segment.ByteRange;
import io.lynse.streams.segment.ChunkLayout.ColumnName;

import org.junit.jupiter.api.Test;

import java.util.List;

class ReadPlanningTest {
    private static final ColumnName HOST = new ColumnName(true, "host");
    private static final ColumnName PATH = new ColumnName(true, "path");

    private final ScanPattern pattern = new ScanPattern();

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

    private void read(int skippedChunks, ColumnName column) {
        for (int i = 0; i <= skippedChunks; i++) pattern.onChunkVisited();
        pattern.onChunkRead();
        pattern.onColumnRead(column);
    }

    @Test
    void aQueryIsAScanOnlyWhileItReadsManyOfItsChunks() {
        for (int i = 0; i < 10; i++) read(20, HOST);
        assertThat(pattern.scannedColumns()).isEmpty();

        for (int i = 0; i < 3; i++) read(5, HOST);
        assertThat(pattern.scannedColumns()).containsExactly(HOST);

        read(40, HOST);
        assertThat(pattern.scannedColumns()).isEmpty();
    }

    @Test
    void aScanForgetsAColumnThatItNoLongerReads() {
        read(0, PATH);
        for (int i = 0; i < 3; i++) read(0, HOST);
        assertThat(pattern.scannedColumns()).containsExactlyInAnyOrder(HOST, PATH);

        read(0, HOST);
        assertThat(pattern.scannedColumns()).containsExactly(HOST);
    }
}
