package io.lynse.query.source;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.nio.charset.StandardCharsets;
import java.util.Random;

class AsciiSearchPropertyTest {
    private static final long SEED = Long.getLong("lynse.seed", 1);

    /** Pairs that differ only in the case bit, of which only the letters are equal. */
    private static final byte[] ALPHABET = {
        'a', 'A', 'z', 'Z', '@', '`', '[', '{', 0, ' ', (byte) 0xC1, (byte) 0xE1
    };

    @Test
    void findsTheSameOffsetAsStringSearch() {
        var random = new Random(SEED);
        for (int i = 0; i < 20_000; i++) {
            byte[] bytes = randomBytes(random, random.nextInt(60));
            String text = lowerCase(randomBytes(random, 1 + random.nextInt(3)));
            int to = random.nextInt(bytes.length + 1);
            int from = random.nextInt(to + 1);
            assertThat(
                            AsciiSearch.indexOf(
                                    bytes, from, to, text.getBytes(StandardCharsets.ISO_8859_1)))
                    .as("lynse.seed=%d", SEED)
                    .isEqualTo(lowerCase(bytes).substring(0, to).indexOf(text, from));
        }
    }

    @Test
    void convertsOnlyAsciiLettersToLowerCase() {
        var bytes = new byte[256 + 7];
        for (int i = 0; i < bytes.length; i++) bytes[i] = (byte) (i + 'A');
        String expected = lowerCase(bytes);
        AsciiSearch.toLowerCase(bytes);
        assertThat(new String(bytes, StandardCharsets.ISO_8859_1)).isEqualTo(expected);
    }

    private static byte[] randomBytes(Random random, int length) {
        var bytes = new byte[length];
        for (int i = 0; i < length; i++) bytes[i] = ALPHABET[random.nextInt(ALPHABET.length)];
        return bytes;
    }

    private static String lowerCase(byte[] bytes) {
        var text = new StringBuilder();
        for (byte each : bytes)
            text.append((char) (each >= 'A' && each <= 'Z' ? each + 32 : each & 0xFF));
        return text.toString();
    }
}
