package io.lynse.tests.compat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Test;

import java.util.List;

class IntendedDifferencesTest {

    private static final IntendedDifferences INTENDED =
            IntendedDifferences.parse(List.of("# told", "7 /params/ids ties are by id"));

    @Test
    void allowsDifferencesOnlyAtListedPointer() {
        assertThat(
                        INTENDED.unexplained(
                                7,
                                List.of(
                                        "/params/ids: want 3 items",
                                        "/params/ids/1: want 6 got 3")))
                .isEmpty();
        assertThat(
                        INTENDED.unexplained(
                                7,
                                List.of("/params/ids/1: want 6 got 3", "/params/k: want 1 got 2")))
                .containsExactly("/params/k: want 1 got 2");
        assertThat(INTENDED.unexplained(7, List.of("/params/ids_more: missing"))).isNotEmpty();
    }

    @Test
    void allowsNoDifferencesInOtherExchanges() {
        assertThat(INTENDED.unexplained(8, List.of("/params/ids/1: want 6 got 3"))).isNotEmpty();
        assertThat(INTENDED.unexplained(8, List.of())).isEmpty();
    }

    @Test
    void reportsListedExchangeThatMatches() {
        assertThat(INTENDED.unexplained(7, List.of()))
                .singleElement()
                .asString()
                .contains("remove it from the list");
    }

    @Test
    void requiresReason() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> IntendedDifferences.parse(List.of("7 /params/ids")));
    }
}
