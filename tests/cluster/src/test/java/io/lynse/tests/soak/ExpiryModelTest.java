package io.lynse.tests.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.tests.soak.ExpiryModel.Violation;

import org.junit.jupiter.api.Test;

import java.time.Instant;
import java.util.List;
import java.util.Map;

class ExpiryModelTest {
    private static final Instant EARLY = Instant.EPOCH;
    private static final Instant FIRST_EXPIRY = EARLY.plusSeconds(10);

    private final ExpiryModel model = new ExpiryModel();

    ExpiryModelTest() {
        model.add(2, FIRST_EXPIRY);
        model.add(2, FIRST_EXPIRY.plusSeconds(10));
    }

    @Test
    void anItemMayBeMissingOnlyAfterItsExpiry() {
        assertThat(model.observe(List.of(1, 2, 3), EARLY)).isEqualTo(Map.of(0, Violation.LOST));
        assertThat(model.observe(List.of(3), FIRST_EXPIRY)).isEqualTo(Map.of(2, Violation.LOST));
    }

    @Test
    void aLateExpiryIsOverdueButNoViolation() {
        assertThat(model.observe(List.of(1, 2, 3), FIRST_EXPIRY)).isEmpty();
        assertThat(model.hasOverdueItems()).isTrue();
        assertThat(model.observe(List.of(2, 3), FIRST_EXPIRY)).isEmpty();
        assertThat(model.hasOverdueItems()).isFalse();
    }

    @Test
    void expiredAndDeletedItemsMustNotReturn() {
        model.delete(number -> number == 3);
        assertThat(model.observe(List.of(2), FIRST_EXPIRY)).isEmpty();
        assertThat(model.observe(List.of(0, 2, 3), FIRST_EXPIRY))
                .isEqualTo(Map.of(0, Violation.RESURRECTED, 3, Violation.RESURRECTED));
    }

    @Test
    void repeatedAndUnsentItemsAreReported() {
        assertThat(model.observe(List.of(0, 1, 1, 2, 3, 4), EARLY))
                .isEqualTo(Map.of(1, Violation.DUPLICATE, 4, Violation.PHANTOM));
    }
}
