package io.lynse.engine.index.hnsw;

import org.apache.lucene.index.SegmentCommitInfo;

import java.io.IOException;
import java.util.List;

/** A merge that builds a graph for the merged segment. */
final class GraphMerge extends TrackedMerge {

    private final GraphSpec spec;
    private volatile boolean finished;
    private boolean failed;

    GraphMerge(List<SegmentCommitInfo> segments, GraphSpec spec) {
        super(segments);
        this.spec = spec;
    }

    GraphSpec spec() {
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
        if (info != null) spec.writeTo(info.info);
    }

    @Override
    public void mergeFinished(boolean success, boolean dropped) throws IOException {
        finished = true;
        super.mergeFinished(success, dropped);
    }
}
