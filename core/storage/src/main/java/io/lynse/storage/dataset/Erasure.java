package io.lynse.storage.dataset;

import io.lynse.model.cluster.Lsn;

import java.util.Collections;
import java.util.List;

/**
 * The progress of a dataset in removing deleted data from its files. Storage removes the same data
 * from the log.
 *
 * @param upTo the last entry that deleted such data, or {@link Lsn#NONE}
 */
public record Erasure(Lsn upTo, Phase phase) {
    public static final Erasure NONE = new Erasure(Lsn.NONE, Phase.DONE);

    public enum Phase {
        /** The applied state still uses files that have deleted data. */
        REWRITING,
        /** Only commits, pins and running reads keep such files. */
        RETAINED,
        DONE
    }

    /** Returns the combined progress of two datasets that share a log. */
    public Erasure and(Erasure other) {
        return new Erasure(
                Collections.max(List.of(upTo, other.upTo)),
                Collections.min(List.of(phase, other.phase)));
    }
}
