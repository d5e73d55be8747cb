package io.lynse.query.logql.pipeline;

import org.jspecify.annotations.Nullable;

import java.util.Set;

/** A step that extracts labels from the line. */
public interface LineParser extends PipelineStep {
    /** Returns a parser that can omit all other labels, or null if it would have no effect. */
    @Nullable LineParser narrowedTo(LabelDemand demand);

    /** Returns whether the parser extracts every key that a line has. */
    default boolean extractsAllKeys() {
        return false;
    }

    @Override
    default Set<String> labelsRead() {
        return Set.of();
    }
}
