package io.lynse.engine.collection;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.stream.IntStream;

class EvictionPlanTest {
    /**
     * Collections are listed oldest first, as idle (i), large and idle (L), uncommitted (u),
     * indexing (x) or held (h).
     */
    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    within the limit                 | iii               | 3 | []     | []
                    the oldest first                 | iiiii             | 3 | [0, 1] | []
                    a sweep spares large ones        | LLLiii            | 4 | [3, 4] | []
                    large ones leave a quarter       | LLLLi             | 4 | [0]    | []
                    work is skipped                  | hxii              | 3 | [2]    | []
                    few changes need no checkpoint   | uiiiiiiii         | 8 | [1]    | []
                    more changes do                  | uuiiiiiii         | 8 | []     | [0, 1]
                    index work yields at the ceiling | hxxxxxxxxxxxxxxxx | 1 | [1]    | []
                    """)
    void plans(String when, String open, int limit, String close, String commit) {
        var candidates =
                IntStream.range(0, open.length())
                        .mapToObj(i -> new EvictionPlan.Candidate<>(i, i, open.charAt(i) == 'L'))
                        .toList();

        var plan =
                EvictionPlan.of(
                        candidates.reversed(),
                        limit,
                        i ->
                                switch (open.charAt(i)) {
                                    case 'u' -> EvictionPlan.Activity.UNCOMMITTED;
                                    case 'x' -> EvictionPlan.Activity.INDEXING;
                                    case 'h' -> EvictionPlan.Activity.HELD;
                                    default -> EvictionPlan.Activity.IDLE;
                                });

        assertThat(plan.close()).hasToString(close);
        assertThat(plan.commit()).hasToString(commit);
    }
}
