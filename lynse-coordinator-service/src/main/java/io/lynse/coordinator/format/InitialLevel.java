package io.lynse.coordinator.format;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.version.FormatLevel;

import java.time.Duration;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/**
 * Chooses the format level of a new, empty cluster. The cluster starts finalized, unless one of its
 * nodes runs an older release or stays unreachable. Not thread-safe.
 */
public final class InitialLevel implements IntSupplier {
    /** A quorum can complete an interrupted formation, so a missing node must not block it. */
    static final int RETRIES_MAX = 3;

    private final Supplier<LevelSurvey> surveys;
    private int retries;

    public InitialLevel(Supplier<LevelSurvey> surveys) {
        this.surveys = surveys;
    }

    /**
     * Returns the level.
     *
     * @throws LynseException Unavailable if the caller must retry
     */
    @Override
    public int getAsInt() {
        LevelSurvey survey = surveys.get();
        if (!survey.unreachable().isEmpty() && retries++ < RETRIES_MAX) {
            throw new LynseException(
                    new LynseError.Unavailable(
                            "these nodes have not reported their release: "
                                    + String.join(", ", survey.unreachable()),
                            Duration.ofSeconds(1)));
        }
        // The metadata cannot record the level of log streams.
        int level = survey.commonLevel();
        return level < FormatLevel.ATTACHMENTS.number() ? FormatLevel.VECTORS.number() : level;
    }
}
