package io.lynse.events.model;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.Arrays;

class ByteWordsTest {

    @Test
    void rangesAreEqualUnlessAByteInsideThemDiffers() {
        for (int length = 0; length <= 20; length++) {
            for (int offset = 0; offset + length <= 24; offset++) {
                for (int changed = 0; changed < 24; changed++) {
                    var right = new byte[24];
                    right[changed] = (byte) 0x80;
                    assertThat(ByteWords.equal(new byte[24], 1, right, offset, length))
                            .isEqualTo(changed < offset || changed >= offset + length);
                }
            }
        }
    }

    @Test
    void firstMarkIsAtTheFirstByteThatPasses() {
        for (int value = 0; value < 256; value++) {
            for (int at = 0; at < Long.BYTES; at++) {
                var bytes = new byte[Long.BYTES];
                Arrays.fill(bytes, (byte) 0xC3);
                Arrays.fill(bytes, at, bytes.length, (byte) value);
                long word = ByteWords.get(bytes, 0);
                assertThat(ByteWords.firstMarked(ByteWords.markEqual(word, '"')))
                        .isEqualTo(value == '"' ? at : Long.BYTES);
                assertThat(ByteWords.firstMarked(ByteWords.markBelow(word, ' ')))
                        .isEqualTo(value < ' ' ? at : Long.BYTES);
            }
        }
    }
}
