package io.lynse.engine.vector.hnsw.merge;

import org.apache.lucene.index.CodecReader;
import org.apache.lucene.index.LeafReader;
import org.apache.lucene.index.MergePolicy;
import org.apache.lucene.index.SegmentCommitInfo;

import java.util.ArrayList;
import java.util.List;

/** A merge that records which rows it copies, so that derived indexes can be merged too. */
public class TrackedMerge extends MergePolicy.OneMerge {

    private final List<LeafReader> sources = new ArrayList<>();

    TrackedMerge(List<SegmentCommitInfo> segments) {
        super(segments);
    }

    @Override
    public CodecReader wrapForMerge(CodecReader reader) {
        sources.add(reader);
        return reader;
    }

    /**
     * Returns the readers whose live rows, in order, are the rows of the merged segment. Returns
     * none if the rows have another order. Call only on the merge thread, before the merge ends.
     */
    public List<LeafReader> sourcesOf(LeafReader merged) {
        boolean isConcatenation =
                merged.getMetaData().sort() == null
                        && sources.stream().mapToInt(LeafReader::numDocs).sum() == merged.maxDoc();
        return isConcatenation ? List.copyOf(sources) : List.of();
    }
}
