package io.lynse.engine.filter.evaluation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.re2j.PatternSyntaxException;

import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** RE2/J ignores interrupts, so the timeout needs a separate thread. */
@Timeout(value = 10, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class PatternsTest {
    @ParameterizedTest
    @ValueSource(strings = {"(?i)[\\x{100}-\\x{2000}]", "(?i)\\x{1C80}", "a(?si:\u1C88)"})
    void rejectsPatternsWhoseCompilationWouldNeverEnd(String pattern) {
        assertThatThrownBy(() -> Patterns.compile(pattern))
                .isInstanceOf(PatternSyntaxException.class)
                .hasMessageContaining("U+1C80");
    }

    @ParameterizedTest
    @ValueSource(strings = {"[\\x{100}-\\x{2000}]", "(?i)[\\x{100}-\\x{1C7F}]", "(?i)Ж"})
    void acceptsOtherCyrillicPatterns(String pattern) {
        assertThat(Patterns.compile(pattern).matches("ж")).isTrue();
    }
}
