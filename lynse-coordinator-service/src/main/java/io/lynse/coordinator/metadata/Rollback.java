package io.lynse.coordinator.metadata;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.metadata.ClusterImage;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Detects that the owners have lost committed changes, because their data was restored to an older state. Following them would reuse collection ids and epochs. Thread-safe. */
final class Rollback {

    private static final Logger log = LoggerFactory.getLogger(Rollback.class);
    private static final Duration RETRY_AFTER = Duration.ofSeconds(1);

    private final Path cache;
    private volatile @Nullable String found;

    /**
     * Creates the detector.
     *
     * @param cache the path of the cache file, for the error message
     */
    Rollback(Path cache) {
        this.cache = cache;
    }

    /**
     * Compares the local image with a confirmed one.
     *
     * @param known the local image from before the read
     * @param confirmed the image that a quorum confirmed
     * @return a description of the rollback and its remedy, or empty if there is none
     */
    static Optional<String> between(ClusterImage known, ClusterImage confirmed, Path cache) {
        if (confirmed.metaEpoch() >= known.metaEpoch()) return Optional.empty();
        return Optional.of("the metadata owners of cluster " + known.clusterId() + " are at version " + confirmed.metaEpoch() + ", but this coordinator has seen version "
                + known.metaEpoch() + ": their data was restored to an older state. Restore newer data directories; or stop the coordinators and recreate the"
                + " metadata from this coordinator's cache " + cache + " with " + MetadataRecovery.COMMAND + ", which lists any unmet preconditions");
    }

    /**
     * Updates the rollback state. The parameters are those of {@link #between}.
     *
     * @throws LynseException Unavailable if the owners were rolled back
     */
    void check(ClusterImage known, ClusterImage confirmed) {
        String now = between(known, confirmed, cache).orElse(null);
        if (now == null) {
            over();
            return;
        }
        if (found == null) log.atError().addKeyValue("reason", now).log("metadata rollback detected: the owners have lost committed changes");
        found = now;
        refuse();
    }

    /**
     * Blocks proposals to rolled-back owners, whose decisions would contradict the local image.
     *
     * @throws LynseException Unavailable if {@link #check} has detected a rollback
     */
    void refuse() {
        String reason = found;
        if (reason != null) throw new LynseException(new LynseError.Unavailable(reason, RETRY_AFTER));
    }

    /** Clears the rollback state, because the owners have all known changes again. */
    void over() {
        if (found == null) return;
        found = null;
        log.atInfo().log("metadata rollback resolved");
    }

    @Nullable String found() {
        return found;
    }
}
