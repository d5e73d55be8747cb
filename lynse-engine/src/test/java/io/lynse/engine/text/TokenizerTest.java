package io.lynse.engine.text;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.ArrayList;
import java.util.List;

class TokenizerTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    Red APPLE-pie!  | red apple pie
                    item_3 v1.20    | item 3 v1 20
                    Ärger, Straße   | ärger straße
                    東京タワー、大阪 | 東京タワー 大阪
                    x² Ⅻ ٣          | x² ⅻ ٣
                    ΟΔΟΣ Σ ΣΑΣΑ     | οδος σ σασα
                    İz              | i̇z
                    a😀𐐀b           | a 𐐨b
                    """)
    void splitsAtOtherCharactersAndLowersTheCase(String text, String expected) {
        assertThat(String.join(" ", tokens(text))).isEqualTo(expected);
    }

    @Test
    void punctuationAndUnpairedSurrogatesAreNotTokens() {
        assertThat(tokens(" _-\uD800 ")).isEmpty();
    }

    @Test
    void keepsLongTokensWhole() {
        assertThat(tokens("A".repeat(40_000))).containsExactly("a".repeat(40_000));
    }

    private static List<String> tokens(String text) {
        var tokens = new ArrayList<String>();
        new Tokenizer().split(text, token -> tokens.add(token.utf8ToString()));
        return tokens;
    }
}
