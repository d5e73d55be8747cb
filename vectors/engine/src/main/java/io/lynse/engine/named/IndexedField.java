package io.lynse.engine.named;

import io.lynse.engine.derived.cache.BuildMemory;
import io.lynse.engine.derived.cache.SegmentIndexCache;
import io.lynse.engine.derived.codes.IndexedVectors;
import io.lynse.engine.vector.hnsw.AttachedVectors;
import io.lynse.engine.view.SegmentView;
import io.lynse.engine.view.VectorPart;
import io.lynse.model.request.Deadline;

import java.io.IOException;
import java.time.Duration;

/**
 * Opens a named field for the build of its index. The build leaves the {@link FieldDirectory} in
 * the cache of the searches, so that the first search need not read every row.
 */
record IndexedField(AttachedVectors field, SegmentIndexCache cache) implements IndexedVectors {

    /** Limits the wait for a search that is building the same directory. */
    private static final Duration WAIT_MAX = Duration.ofMinutes(10);

    @Override
    public VectorPart open(SegmentView segment, BuildMemory memory) throws IOException {
        var key = new FieldDirectory.DirectoryKey(field);
        FieldDirectory cached = cache.getOrBuild(segment, key, Deadline.after(WAIT_MAX));
        return new FieldPart(
                segment, field, cached == null ? key.build(segment, memory) : cached, null);
    }
}
