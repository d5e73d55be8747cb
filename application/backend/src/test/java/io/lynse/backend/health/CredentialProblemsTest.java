package io.lynse.backend.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.model.cluster.CredentialStatus;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Instant;
import java.util.List;
import java.util.Map;

class CredentialProblemsTest {

    @ParameterizedTest
    @CsvSource({"1111, HEALTHY, 0", "'', HEALTHY, 0", "none, HEALTHY, 1", "2222, DEGRADED, 1"})
    void onlyTwoDifferentFilesDegradeTheCluster(
            String other, HealthReport.Overall status, int problems) {
        HealthReport report =
                diagnose(
                        Map.of(
                                "a",
                                new CredentialStatus("", "1111", "", null),
                                "b",
                                new CredentialStatus("", other, "", null)));
        assertThat(report.status()).isEqualTo(status);
        assertThat(report.problems()).hasSize(problems);
        assertThat(report.toString()).doesNotContain("1111", "2222");
    }

    @Test
    void anExpiredCertificateIsCritical() {
        HealthReport report =
                diagnose(
                        Map.of(
                                "a",
                                new CredentialStatus("", "", "", Instant.EPOCH.plusSeconds(1)),
                                "b",
                                new CredentialStatus("", "", "", Instant.EPOCH.minusSeconds(1))));
        assertThat(report.problems())
                .map(each -> each.subject() + " " + each.severity())
                .containsExactly("b critical", "a warning");
    }

    private static HealthReport diagnose(Map<String, CredentialStatus> byNode) {
        return CredentialProblems.addTo(HealthReport.of(false, List.of()), byNode, Instant.EPOCH);
    }
}
