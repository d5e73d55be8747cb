package io.lynse.query.expression;

import static org.assertj.core.api.Assertions.assertThat;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.time.Instant;
import java.util.Arrays;
import java.util.List;

class ValuesTest {
    @Test
    void sortsNumbersBeforeTextAndNullLast() {
        List<@Nullable Object> values =
                Arrays.<@Nullable Object>asList("b", null, "10", 9L, "B", 9.5);
        values.sort((a, b) -> Values.compareForSort(a, b, false));
        assertThat(values).containsExactly(9L, 9.5, "10", "B", "b", null);
        values.sort((a, b) -> Values.compareForSort(a, b, true));
        assertThat(values).containsExactly("b", "B", "10", 9.5, 9L, null);
    }

    @Test
    void groupsNumbersWithStringsOfTheSameSpelling() {
        assertThat(Values.groupKey(200L))
                .isEqualTo(Values.groupKey("200"))
                .isNotEqualTo(Values.groupKey("0200"));
    }

    @Test
    void bucketsAlignToTheEpoch() {
        assertThat(Values.bin(Instant.ofEpochSecond(-1), 60_000_000_000L))
                .isEqualTo(Instant.ofEpochSecond(-60));
        assertThat(Values.bin(Instant.ofEpochMilli(-1), 250_000_000L))
                .isEqualTo(Instant.ofEpochMilli(-250));
        assertThat(Values.bin("1234", 100_000_000_000L)).isEqualTo(1200L);
        assertThat(Values.bin("text", 1)).isNull();
    }
}
