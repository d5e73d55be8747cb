package io.lynse.engine.vector.hnsw.merge;

import io.lynse.engine.vector.hnsw.GraphSpec;

import org.apache.lucene.index.SegmentCommitInfo;
import org.apache.lucene.index.SegmentInfo;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.List;

/** A merge that builds the graphs of the merged segment. */
public final class GraphMerge extends TrackedMerge {

    /** Marks a segment whose main vector has no graph. Releases that do not know it ignore it. */
    private static final String NAMED_GRAPHS_ATTRIBUTE = "lynse.hnsw.named";

    private final @Nullable GraphSpec spec;
    private volatile boolean finished;
    private boolean failed;

    /**
     * @param spec the graph of the main vector, or null if only named vectors have one
     */
    public GraphMerge(List<SegmentCommitInfo> segments, @Nullable GraphSpec spec) {
        super(segments);
        this.spec = spec;
    }

    /** Returns whether a merge of this kind has written a segment. */
    public static boolean hasWritten(SegmentInfo segment) {
        return GraphSpec.metricOf(segment) != null
                || segment.getAttribute(NAMED_GRAPHS_ATTRIBUTE) != null;
    }

    @Nullable GraphSpec spec() {
        return spec;
    }

    boolean finished() {
        return finished;
    }

    /**
     * Marks the merge as failed. Call only on the merge thread.
     *
     * @return true on the first call
     */
    boolean markFailed() {
        boolean first = !failed;
        failed = true;
        return first;
    }

    @Override
    public void setMergeInfo(SegmentCommitInfo info) {
        super.setMergeInfo(info);
        // Lucene sets the info to null when the merge ends.
        if (info == null) return;
        if (spec != null) {
            spec.writeTo(info.info);
        } else {
            info.info.putAttribute(NAMED_GRAPHS_ATTRIBUTE, "true");
        }
    }

    @Override
    public void mergeFinished(boolean success, boolean dropped) throws IOException {
        finished = true;
        super.mergeFinished(success, dropped);
    }
}
