package io.lynse.engine.derived.lifecycle;

import org.apache.lucene.index.LeafReader;

import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * The input of one load or build.
 *
 * @param segment stays open until the work ends
 * @param sources the segments of a merge, whose live rows are the rows of the segment, or none
 */
public record IndexWork(
        Trigger trigger,
        LeafReader segment,
        List<LeafReader> sources,
        BooleanSupplier isCancelled) {

    /** What has started the work. A flush or a merge publishes the segment afterwards. */
    public enum Trigger {
        FLUSH,
        MERGE,
        BACKGROUND
    }

    /** Throws a CancellationException if the segment or its collection is gone. */
    public void checkCancelled() {
        BuildCheckpoint.cancelIf(isCancelled.getAsBoolean());
    }
}
