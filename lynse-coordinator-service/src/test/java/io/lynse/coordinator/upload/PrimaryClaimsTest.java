package io.lynse.coordinator.upload;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.cluster.UploadReport;
import io.lynse.wire.UploadWire;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.Optional;

class PrimaryClaimsTest {
    private static final UploadReport IDLE = UploadReport.inactive("s3://b");
    private static final Map<String, UploadReport> REPORTS =
            Map.of("failing", IDLE.orError("timeout"), "copy", IDLE.withRejectedClaim("a copy"));

    @Test
    void oneRejectedClaimStopsTheCoordinator() {
        assertRefuses(claims(true, "failing", "copy"), LynseError.Conflict.class);
    }

    @Test
    void anotherUploadErrorOrAnUnreachablePrimaryStopsNothing() {
        assertThatCode(claims(true, "failing", "down")::requireValid).doesNotThrowAnyException();
    }

    @Test
    void aNewCoordinatorWaitsForTheFirstReport() {
        assertRefuses(claims(false, "down"), LynseError.Unavailable.class);
    }

    private static PrimaryClaims claims(boolean reported, String... primaries) {
        return PrimaryClaims.of(
                reported,
                List.of(primaries),
                uri ->
                        Optional.ofNullable(REPORTS.get(uri))
                                .map(UploadWire::message)
                                .map(UploadWire::report));
    }

    private static void assertRefuses(PrimaryClaims claims, Class<? extends LynseError> error) {
        assertThatThrownBy(claims::requireValid)
                .isInstanceOfSatisfying(
                        LynseException.class,
                        thrown -> assertThat(thrown.error()).isInstanceOf(error));
    }
}
