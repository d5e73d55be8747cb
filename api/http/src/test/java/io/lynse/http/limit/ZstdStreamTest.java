package io.lynse.http.limit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.memory.RequestMemory;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.zip.ZipException;

class ZstdStreamTest {
    private static final String TEXT = "first line\nsecond line\n".repeat(2);

    /** The text from {@code zstd -19} on a pipe: with a checksum, a window of 8 MiB and no size. */
    private static final String FRAME =
            "28b52ffd0468d50000886669727374206c696e650a7365636f6e6402003a2b78ac2c0112e6da37";

    private static final String MAGIC = "28b52ffd";
    private static final String SKIPPABLE = "5a2a4d18" + "02000000" + "abcd";
    private static final String EMPTY = MAGIC + "2000" + "010000";
    private static final String FIVE_TIMES_A = MAGIC + "2005" + "2b0000" + "61";

    private static String decompress(String hex) throws IOException {
        var compressed = new ByteArrayInputStream(HexFormat.of().parseHex(hex));
        try (var in =
                new ZstdStream(compressed, RequestMemory.unbounded(), new ParsePacer(() -> 0))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @Test
    void joinsFramesAndSkipsThoseWithoutContent() throws IOException {
        assertThat(decompress(SKIPPABLE + FRAME + EMPTY + FIVE_TIMES_A + FRAME + SKIPPABLE))
                .isEqualTo(TEXT + "aaaaa" + TEXT);
        assertThat(decompress(EMPTY.repeat(1000))).isEmpty();
    }

    @Test
    void dataThatEndsInsideAnyFrameIsTruncated() {
        assertThatThrownBy(() -> decompress("")).isInstanceOf(EOFException.class);
        for (String frame : new String[] {FRAME, SKIPPABLE, FIVE_TIMES_A}) {
            for (int end = 2; end < frame.length(); end += 2) {
                String truncated = FRAME + frame.substring(0, end);
                assertThatThrownBy(() -> decompress(truncated))
                        .as(truncated)
                        .isInstanceOf(EOFException.class);
            }
        }
    }

    @Test
    void noChangedBitChangesTheTextUnnoticed() throws IOException {
        for (int bit = 0; bit < 4 * FRAME.length(); bit++) {
            byte[] changed = HexFormat.of().parseHex(FRAME);
            changed[bit / 8] ^= (byte) (1 << (bit % 8));
            String text;
            try {
                text = decompress(HexFormat.of().formatHex(changed));
            } catch (ZipException | EOFException refused) {
                continue;
            }
            assertThat(text).as("bit %d", bit).isEqualTo(TEXT);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "0069,window",
        "00ff,window",
        "a001008000,window",
        "e0ffffffffffffffff,window",
        "210705,dictionaries",
        "0000fbffff61,too large",
        "20062b000061,size",
        "20052b00006100000000,magic"
    })
    void refusesAFrameByItsCause(String afterMagic, String cause) {
        assertThatThrownBy(() -> decompress(MAGIC + afterMagic))
                .isInstanceOf(ZipException.class)
                .hasMessageContaining(cause);
    }

    @Test
    void refusesManySmallBlocksAfterALargeWindow() {
        String frame = MAGIC + "0068" + "02001061".repeat(64) + "0a000061".repeat(9000) + "010000";
        var frames =
                new ZstdFrames(
                        new ByteArrayInputStream(HexFormat.of().parseHex(frame)),
                        RequestMemory.unbounded(),
                        new ParsePacer(() -> 0));
        assertThatThrownBy(frames::readAllBytes).hasMessageContaining("too many blocks");
    }
}
