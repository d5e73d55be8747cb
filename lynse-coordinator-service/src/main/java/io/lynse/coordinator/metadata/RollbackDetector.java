package io.lynse.coordinator.metadata;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.metadata.ClusterImage;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * Detects that the owners have lost committed changes, because their data was restored to an older
 * state. Following them would reuse collection ids and epochs. Thread-safe.
 */
final class RollbackDetector {

    private static final Logger log = LoggerFactory.getLogger(RollbackDetector.class);
    private static final Duration RETRY_AFTER = Duration.ofSeconds(1);

    private final Path cache;
    private volatile @Nullable String reason;

    /**
     * Creates the detector.
     *
     * @param cache the path of the cache file, for the error message
     */
    RollbackDetector(Path cache) {
        this.cache = cache;
    }

    /**
     * Compares the local image with a confirmed one.
     *
     * @param known the local image from before the read
     * @param confirmed the image that a quorum confirmed
     * @return a description of the rollback and its remedy, or empty if there is none
     */
    static Optional<String> detect(ClusterImage known, ClusterImage confirmed, Path cache) {
        if (confirmed.metaEpoch() >= known.metaEpoch()) return Optional.empty();
        return Optional.of(
                "the metadata owners of cluster "
                        + known.clusterId()
                        + " are at version "
                        + confirmed.metaEpoch()
                        + ", but this coordinator has seen version "
                        + known.metaEpoch()
                        + ": their data was restored to an older state. "
                        + MetadataAdvice.of(known)
                                .restoreNewerData("this coordinator's cache " + cache));
    }

    /**
     * Updates the rollback state. The parameters are those of {@link #detect}.
     *
     * @throws LynseException Unavailable if the owners were rolled back
     */
    void check(ClusterImage known, ClusterImage confirmed) {
        String detected = detect(known, confirmed, cache).orElse(null);
        if (detected == null) {
            clear();
            return;
        }
        if (reason == null) {
            log.atError()
                    .addKeyValue("reason", detected)
                    .log("metadata rollback detected: the owners have lost committed changes");
        }
        reason = detected;
        throwIfDetected();
    }

    /**
     * Blocks proposals to rolled-back owners, whose decisions would contradict the local image.
     *
     * @throws LynseException Unavailable if {@link #check} has detected a rollback
     */
    void throwIfDetected() {
        String current = reason;
        if (current != null) {
            throw new LynseException(new LynseError.Unavailable(current, RETRY_AFTER));
        }
    }

    /** Clears the rollback state, because the owners have all known changes again. */
    void clear() {
        if (reason == null) return;
        reason = null;
        log.atInfo().log("metadata rollback resolved");
    }

    @Nullable String reason() {
        return reason;
    }
}
