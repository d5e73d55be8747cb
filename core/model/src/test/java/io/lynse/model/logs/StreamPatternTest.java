package io.lynse.model.logs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.util.List;

class StreamPatternTest {
    @ParameterizedTest
    @CsvSource({
        "app,app,true",
        "app,App,false",
        "app,apps,false",
        "*,x,true",
        "app*,app,true",
        "a.*,ab,false",
        "*-db,app-db,true",
        "*-db,app-db2,false",
        "ab*ba,aba,false",
        "ab*ba,abba,true",
        "a*b*b,ab,false",
        "a*b*c,acbc,true",
        "*b*a*,ab,false"
    })
    void aWildcardMatchesAnyText(String pattern, String stream, boolean expected) {
        assertThat(new StreamPattern(pattern).matches(stream)).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ".", "a..b", "a**", "a,b", "a?", " a"})
    void otherSyntaxIsRefused(String text) {
        assertThatIllegalArgumentException().isThrownBy(() -> new StreamPattern(text));
    }

    @Test
    void theMostSpecificRuleAppliesWhateverTheOrderOfCreation() {
        List<String> ordered = List.of("app", "app-db*", "*-db", "app-*", "app*", "*");
        for (List<String> patterns : List.of(ordered, ordered.reversed())) {
            LogSettings settings = LogSettings.of(Duration.ofDays(7), 1);
            for (String text : patterns) {
                var pattern = new StreamPattern(text);
                settings = settings.withRule(pattern, new RetentionRule(pattern, null, 1L));
            }
            LogSettings all = settings.restored().withRetentionOfFiles(Duration.ofDays(1));

            assertThat(List.of("app", "app-db", "app-x-db", "apps-db", "apps", "other"))
                    .extracting(stream -> all.ruleFor(stream).orElseThrow().pattern().text())
                    .containsExactly("app", "app-db*", "app-*", "*-db", "app*", "*");
        }
    }
}
