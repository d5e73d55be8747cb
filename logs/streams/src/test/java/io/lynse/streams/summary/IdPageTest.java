package io.lynse.streams.summary;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.streams.codec.ByteCursor;
import io.lynse.streams.codec.ByteSink;

import org.junit.jupiter.api.Test;

import java.util.BitSet;
import java.util.HexFormat;

class IdPageTest {
    /** Eight chunks, of which 7 is omitted. The key -2 is common, and the key 5 has an entry. */
    private static final String STORED = "08" + "0180" + "00" + "01feffffff010b" + "01005400";

    private static BitSet candidates(int key, boolean hexadecimal) {
        byte[] padded = HexFormat.of().parseHex(STORED + "00".repeat(Long.BYTES));
        return IdPage.candidates(new ByteCursor(padded, 0), key, hexadecimal);
    }

    @Test
    void theStoredFormDoesNotChange() {
        long[] entries = {
            IdPage.entry(-2, 0, 8),
            IdPage.entry(-2, 1, 8),
            IdPage.entry(5, 2, 8),
            IdPage.entry(-2, 3, 8)
        };

        ByteSink page =
                IdPage.encode(8, BitSet.valueOf(new long[] {1 << 7}), new BitSet(), entries, 4);

        assertThat(HexFormat.of().formatHex(page.array(), 0, page.size())).isEqualTo(STORED);
    }

    @Test
    void aKeyHasItsOwnChunksAndTheOmittedOnes() {
        assertThat(candidates(-2, true).stream()).containsExactly(0, 1, 3, 7);
        assertThat(candidates(5, false).stream()).containsExactly(2);
        assertThat(candidates(-1, true).stream()).containsExactly(7);
    }
}
