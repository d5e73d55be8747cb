package io.lynse.streams.summary;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;

class IdKeysTest {
    private static List<String> keys(String text) {
        var keys = new ArrayList<String>();
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        new IdKeys((key, hex) -> keys.add((hex ? "x" : "") + Integer.toHexString(key)))
                .add(bytes, 0, bytes.length);
        return keys;
    }

    @Test
    void storedKeysDoNotChange() {
        assertThat(
                        String.join(
                                " ",
                                keys(
                                        "4BF92F35-77b3-4da6-a3ce-929d0e0e4736"
                                                + " 01ARZ3NDEKTSV4RRFFQ69G5FAV")))
                .isEqualTo(
                        "x4783893d x566323ae xb117beb7 xa9912b63 x1ee15230 53502a90 abb71235"
                                + " 8da32958");
    }

    @Test
    void wordsAndTimestampsHaveNoKeys() {
        assertThat(keys("2025-01-02T03:04:05.123456789Z IllegalArgumentException 0123456789abcde"))
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"01", "0123456789abcdef-", "aAbBcCdDeEfF0123456789g- é", "abcdefghijklm1"})
    void aTextHasTheKeysOfEachSubstring(String alphabet) {
        var random = new Random(1);
        var text = new StringBuilder();
        random.ints(2000, 0, alphabet.length()).forEach(each -> text.append(alphabet.charAt(each)));
        for (int from = 0; from < 1900; from++) {
            String outer = text.substring(from, from + 80);
            int start = random.nextInt(40);
            String inner = outer.substring(start, start + 16 + random.nextInt(25));
            assertThat(keys(inner.toUpperCase(Locale.ROOT))).as(inner).isSubsetOf(keys(outer));
        }
        assertThat(keys(text.toString())).hasSizeBetween(100, 600);
    }
}
