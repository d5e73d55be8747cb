package io.lynse.query.logql.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.Random;
import java.util.function.BiConsumer;

/** Compares the shortcuts for regular expressions with RE2/J. */
class RegexShortcutsPropertyTest {
    private static final long SEED = Long.getLong("lynse.seed", 1);
    private static final int EXPRESSIONS = Integer.getInteger("lynse.cases", 500);
    private static final List<String> TOKENS =
            List.of(
                    "a", "a", "b", "B", "k", "s", "é", "\\.", "\\|", "\\\\", "\\d", "\\b", ".*",
                    ".*", ".*?", ".", "|", "|", "(", "(?:", "(?i:", "(?P<n>", ")", ")", "(?i)",
                    "(a|b)", "*", "+", "?", "{0}", "{2}", "{", "]", "[ab]", "[]a]", "[^|(]", "^",
                    "$", "\\x61", "\\Qa\\E");
    private static final List<String> CHARACTERS =
            List.of(
                    "a", "a", "A", "b", "b", "B", "k", "\u212A", "S", "\u017F", "é", ".", "|", "\\",
                    "1", "\n", "{", "]");

    @Test
    void aListOfLiteralsMatchesLikeItsExpression() {
        forEachCase((regex, text) -> {
            LiteralRegex literals = LiteralRegex.parse(regex.pattern());
            if (literals != null)
                assertThat(literals.matches(text))
                        .as("seed %d: %s on %s", SEED, regex, text)
                        .isEqualTo(regex.matches(text));
        });
    }

    @Test
    void wildcardsMatchLikeTheirExpression() {
        var random = new Random(SEED);
        List<String> tokens =
                List.of(
                        "a", "a", "b", "ab", "\\.", ".*", ".*", ".+", ".+?", "|", "^", "$", "{",
                        "}");
        List<String> characters = List.of("a", "a", "b", "ab", ".", "{", "😀", "\n");
        for (int i = 0; i < EXPRESSIONS; i++) {
            Pattern regex = Pattern.compile(join(tokens, random));
            for (int j = 0; j < 10; j++) assertSameMatches(regex, join(characters, random));
        }
        forEachCase(RegexShortcutsPropertyTest::assertSameMatches);
    }

    private static void assertSameMatches(Pattern regex, String text) {
        assertThat(
                        List.of(
                                WildcardRegex.test(regex.pattern(), regex, true).test(text),
                                WildcardRegex.test(regex.pattern(), regex, false).test(text)))
                .as("seed %d: %s on %s", SEED, regex, text)
                .containsExactly(regex.matcher(text).find(), regex.matches(text));
    }

    @Test
    void eachMatchContainsANeedle() {
        forEachCase((regex, text) -> {
            if (regex.matcher(text).find())
                assertThat(RegexNeedles.of(regex.pattern()))
                        .as("seed %d: %s on %s", SEED, regex, text)
                        .anyMatch(
                                text.replace('A', 'a').replace('B', 'b').replace('S', 's')
                                        ::contains);
        });
    }

    @Test
    void eachMatchPassesThePrefilter() {
        forEachCase((regex, text) -> {
            if (regex.matcher(text).find())
                assertThat(LiteralRegex.prefilter(regex.pattern()))
                        .as("seed %d: %s", SEED, regex)
                        .accepts(text);
        });
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '→',
            textBlock =
                    """
                    code=(404|5\\d\\d) → [code=]
                    (?i)(^|[ (])(Panic|abort)\\b → [panic, abort]
                    colou?r|gr[ae]yish → [colo, yish]
                    (retry)*|\\d+ → [, ]
                    """)
    void findsTheLongestRequiredTexts(String regex, String needles) {
        assertThat(RegexNeedles.of(regex)).hasToString(needles);
    }

    private static void forEachCase(BiConsumer<Pattern, String> check) {
        var random = new Random(SEED);
        for (int i = 0; i < EXPRESSIONS; i++) {
            Pattern regex;
            try {
                regex = Pattern.compile(join(TOKENS, random), Pattern.DOTALL);
            } catch (PatternSyntaxException invalid) {
                continue;
            }
            for (int j = 0; j < 10; j++) check.accept(regex, join(CHARACTERS, random));
        }
    }

    private static String join(List<String> parts, Random random) {
        var text = new StringBuilder();
        for (int left = random.nextInt(6); left > 0; left--)
            text.append(parts.get(random.nextInt(parts.size())));
        return text.toString();
    }
}
