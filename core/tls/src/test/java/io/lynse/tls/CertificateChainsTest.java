package io.lynse.tls;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Duration;
import java.time.Instant;

class CertificateChainsTest {

    @ParameterizedTest
    @CsvSource({
        "P365D, P15D, false",
        "P365D, P13D, true",
        "P1D, PT8H, false",
        "P1D, PT4H, true",
        "PT1H, PT20M, false",
        "PT1H, -PT1S, true"
    })
    void theNoticeOfAnExpiryShrinksWithTheLifetime(
            Duration lifetime, Duration left, boolean overdue) {
        Instant end = Instant.EPOCH.plus(lifetime);
        assertThat(CertificateChains.isRenewalOverdue(Instant.EPOCH, end, end.minus(left)))
                .isEqualTo(overdue);
    }
}
