package io.lynse.bench;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.List;

class PatternsBenchTest {
    @Test
    void onlyTheLinesOfAGroupThatEqualsALabelAreCorrect() {
        List<String> labels =
                List.of("right", "right", "split", "split", "merged", "too", "too", "alone");

        assertThat(PatternsBench.accuracy(List.of("a", "a", "b", "c", "d", "d", "d", "e"), labels))
                .isEqualTo(3.0 / 8);
    }

    @Test
    void aQuotedCellCanHaveCommasAndQuotes() {
        List<String> table = List.of("Id,Content,Label", "1,\"a, \"\"b\"\"\",E1", "2,,E2");

        assertThat(PatternsBench.column(table, "Content")).containsExactly("a, \"b\"", "");
    }
}
