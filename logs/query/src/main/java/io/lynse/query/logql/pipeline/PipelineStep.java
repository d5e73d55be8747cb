package io.lynse.query.logql.pipeline;

import io.lynse.query.logql.label.LabeledLine;

/** One stage of a LogQL pipeline. Thread-safe. */
public interface PipelineStep {
    /** Changes the line in place. Returns false to drop it. */
    boolean apply(LabeledLine line);

    default boolean dropsLines() {
        return false;
    }

    /** Returns false only if the step never changes the text of a line. */
    default boolean changesText() {
        return false;
    }
}
