package io.lynse.coordinator.upload;

import io.lynse.coordinator.health.ClusterHealth;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.metadata.ClusterImage;
import io.lynse.model.cluster.UploadReport;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * The claims of the primaries' data directories, as last reported. A coordinator with a new
 * directory has a valid claim of its own even in a clone, so its images and sweeps also depend on
 * these claims.
 *
 * @param reported whether any primary has responded to this coordinator
 * @param rejection why a primary must not change the store, or null
 */
public record PrimaryClaims(boolean reported, @Nullable String rejection) {

    /** Reads the claims from the probe results. Never blocks. */
    public static PrimaryClaims of(ClusterImage image, ClusterHealth health) {
        List<String> primaries =
                image.groups().values().stream().map(group -> group.primary().uri()).toList();
        // Every response has a format level, also that of a node without an object store.
        boolean reported = primaries.stream().anyMatch(uri -> health.formatLevel(uri).isPresent());
        return of(reported, primaries, health::lastUploads);
    }

    static PrimaryClaims of(
            boolean reported,
            List<String> primaries,
            Function<String, Optional<UploadReport>> reports) {
        for (String uri : primaries) {
            UploadReport report = reports.apply(uri).orElse(null);
            if (report != null && report.claimRejected()) {
                return new PrimaryClaims(
                        true, "the primary " + uri + " reports: " + report.lastError());
            }
        }
        return new PrimaryClaims(reported, null);
    }

    /**
     * Checks that the coordinator may change the store.
     *
     * @throws LynseException Conflict if a claim is rejected. Unavailable before the first report.
     */
    void requireValid() {
        if (rejection != null) {
            throw new LynseException(
                    new LynseError.Conflict(
                            "this coordinator stores no metadata and runs no sweep, because "
                                    + rejection));
        }
        if (!reported) {
            throw new LynseException(
                    new LynseError.Unavailable(
                            "no primary has reported whether this cluster may change the object"
                                    + " store; retry later",
                            Duration.ofSeconds(1)));
        }
    }
}
