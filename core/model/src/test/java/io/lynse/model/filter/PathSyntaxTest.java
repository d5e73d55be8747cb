package io.lynse.model.filter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.lynse.model.change.KeyPath;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.Objects;

class PathSyntaxTest {

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    "a"."b"              | a.b
                    a[][01].é-1          | a[][1].é-1
                    "a.b".""             | "a.b".""
                    a[99999999999999999] | a[2147483647]
                    """)
    void equalPathsHaveOneText(String path, String normalized) {
        assertThat(PathSyntax.format(Objects.requireNonNull(PathSyntax.parse(path))))
                .isEqualTo(normalized);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "[0]", ".a", "a.", "a..b", "a b", "a[-1]", "a[]b", "\"a\\b\""})
    void otherTextIsNotAPath(String text) {
        assertThat(PathSyntax.parse(text)).isNull();
    }

    @ParameterizedTest
    @ValueSource(strings = {"a\".\"b", "a\\"})
    void aKeyWithoutASpellingIsRejected(String key) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> PathSyntax.format(KeyPath.of(key).segments()));
    }
}
