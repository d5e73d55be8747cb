package io.lynse.events.model;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ByteLiteralTest {
    @Test
    void onlyAByteInsideTheLiteralPreventsAMatch() {
        var source = new byte[24];
        for (int i = 0; i < source.length; i++) source[i] = (byte) (0xF0 + i);
        for (int length = 0; length <= 20; length++) {
            for (int from = 0; from + length <= source.length; from += 3) {
                var literal = new ByteLiteral(source, from, from + length);
                assertThat(literal.isBetween(source, from, from + length + 1)).isFalse();
                for (int changed = 0; changed < source.length; changed++) {
                    byte[] text = source.clone();
                    text[changed] ^= (byte) 0x80;
                    assertThat(literal.isBetween(text, from, from + length))
                            .isEqualTo(changed < from || changed >= from + length);
                }
            }
        }
    }
}
