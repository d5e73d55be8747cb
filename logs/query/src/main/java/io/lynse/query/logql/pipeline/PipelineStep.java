package io.lynse.query.logql.pipeline;

import io.lynse.query.logql.label.LabeledLine;

import org.jspecify.annotations.Nullable;

import java.util.Set;

/** One stage of a LogQL pipeline. Thread-safe. */
public interface PipelineStep {
    /** Changes the line in place. Returns false to drop it. */
    boolean apply(LabeledLine line);

    /** Returns the labels that the step reads, or null if it can read any label. */
    default @Nullable Set<String> labelsRead() {
        return null;
    }

    default boolean dropsLines() {
        return false;
    }

    /** Returns false only if the step never changes the text of a line. */
    default boolean changesText() {
        return false;
    }
}
