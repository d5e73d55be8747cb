package io.lynse.shard.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.shard.metadata.RaftSegment.Tail;

import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.zip.CRC32C;

class RaftSegmentTest {

    private static final int HEADER_BYTES = 8;
    private static final int BODY_BYTES = 200; // needs a length of two bytes
    private static final int ENTRY_BYTES = 2 + BODY_BYTES + 4;
    private static final int LAST_ENTRY = HEADER_BYTES + 2 * ENTRY_BYTES;
    private static final int END = LAST_ENTRY + ENTRY_BYTES;
    private static final int PREALLOCATED = END + 500;

    @Test
    void anIntactSegmentMayEndWithZeros() {
        assertThat(RaftSegment.scan(segment())).isEqualTo(new RaftSegment(3, END, Tail.EMPTY));
        assertThat(RaftSegment.scan(Arrays.copyOf(segment(), END)))
                .isEqualTo(new RaftSegment(3, END, Tail.EMPTY));
        assertThat(RaftSegment.scan(new byte[0])).isEqualTo(new RaftSegment(0, 0, Tail.EMPTY));
        assertThat(RaftSegment.scan(new byte[100])).isEqualTo(new RaftSegment(0, 0, Tail.EMPTY));
    }

    @Test
    void everyPrefixOfTheLastEntryIsTorn() {
        for (int written = LAST_ENTRY + 1; written < END; written++) {
            assertTorn(Arrays.copyOf(segment(), written), 2, LAST_ENTRY);
        }
    }

    @Test
    void everySuffixOfTheLastEntryIsTorn() {
        for (int lost = LAST_ENTRY + 1; lost < END; lost++) {
            byte[] file = segment();
            Arrays.fill(file, LAST_ENTRY, lost, (byte) 0);
            assertTorn(file, 2, LAST_ENTRY);
        }
    }

    @Test
    void everyPrefixOfTheHeaderIsTorn() {
        for (int written = 1; written < HEADER_BYTES; written++) {
            assertTorn(Arrays.copyOf(segment(), written), 0, 0);
        }
    }

    @Test
    void aLengthThatNeverEndsIsTorn() {
        byte[] file = segment();
        Arrays.fill(file, END, END + 20, (byte) 0xFF);
        assertTorn(file, 3, END);
    }

    @Test
    void aFlippedBitIsTornInTheLastEntryAndCorruptAnywhereBeforeIt() {
        for (int bit = 0; bit < 8 * END; bit++) {
            byte[] file = segment();
            file[bit / 8] ^= (byte) (1 << (bit % 8));
            Tail expected = bit / 8 < LAST_ENTRY ? Tail.CORRUPT : Tail.TORN;
            assertThat(RaftSegment.scan(file).tail()).as("bit %d", bit).isEqualTo(expected);
        }
    }

    @Test
    void zerosBeforeAValidEntryAreCorrupt() {
        byte[] file = segment();
        Arrays.fill(file, HEADER_BYTES + ENTRY_BYTES, LAST_ENTRY, (byte) 0);
        assertThat(RaftSegment.scan(file))
                .isEqualTo(new RaftSegment(1, HEADER_BYTES + ENTRY_BYTES, Tail.CORRUPT));
    }

    private static void assertTorn(byte[] file, int entries, int validBytes) {
        var expected = new RaftSegment(entries, validBytes, Tail.TORN);
        assertThat(RaftSegment.scan(file)).as("%d bytes", file.length).isEqualTo(expected);
        assertThat(RaftSegment.scan(Arrays.copyOf(file, PREALLOCATED)))
                .as("followed by zeros")
                .isEqualTo(expected);
    }

    /** Returns a preallocated segment of three entries. */
    private static byte[] segment() {
        var file =
                ByteBuffer.allocate(PREALLOCATED)
                        .put("RaftLog1".getBytes(StandardCharsets.US_ASCII));
        for (int entry = 1; entry <= 3; entry++) {
            int start = file.position();
            file.put((byte) (BODY_BYTES | 0x80)).put((byte) (BODY_BYTES >> 7)).put((byte) 0x08);
            for (int i = 1; i < BODY_BYTES; i++) file.put((byte) (i * entry));
            var checksum = new CRC32C();
            checksum.update(file.array(), start, file.position() - start);
            file.putInt((int) checksum.getValue());
        }
        return file.array();
    }
}
