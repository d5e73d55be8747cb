package io.lynse.engine.view;

import io.lynse.engine.memtable.Layer;
import io.lynse.engine.memtable.Layers;
import io.lynse.engine.row.RowCounts;
import io.lynse.engine.segment.LuceneSegment;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.cluster.Lsn;

import org.apache.lucene.index.DirectoryReader;
import org.jspecify.annotations.Nullable;

import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * An immutable view of a collection at one LSN. Every read uses exactly one view. Its files and
 * memory stay alive while it is retained, and the collection itself retains the current view.
 *
 * <p>A view is created for every applied entry, so the structures that only readers need are built
 * lazily.
 */
public final class ReadView implements Closeable {

    /** Has only final fields, so it can be published without synchronization. */
    private record Parts(
            List<SegmentView> segments, List<MemtableView> memtables, List<ViewPart> all) {}

    private final Layers layers;
    private final @Nullable Layer active;
    private final RowCounts counts;
    private final Lsn lsn;
    private final int dimension;
    // Concurrent first readers may both create it, which is harmless.
    private @Nullable Parts parts;

    /**
     * Creates a view of the applied state.
     *
     * @param dimension the vector dimension, or 0 if no row was ever inserted
     */
    public ReadView(Layers layers, RowCounts counts, Lsn lsn, int dimension) {
        this.layers = layers;
        this.active = layers.activeLayer();
        this.counts = counts;
        this.lsn = lsn;
        this.dimension = dimension;
    }

    /**
     * Keeps the files and memory alive until {@link #close}.
     *
     * @return false if they have already been released. The caller should then get the collection's
     *     current view.
     */
    public boolean retain() {
        return layers.retain();
    }

    /** Releases the reference acquired by {@link #retain}. */
    @Override
    public void close() throws IOException {
        layers.release();
    }

    /** A task that reads this view. */
    public interface ReadTask<T> {
        T run() throws IOException;
    }

    /**
     * Runs a task while retaining the view. Use this for a task that may start after its requester
     * has timed out and released the view.
     *
     * @throws LynseException Unavailable if the view has already been released
     */
    public <T> T runRetained(ReadTask<T> task) throws IOException {
        if (!retain()) {
            throw new LynseException(
                    new LynseError.Unavailable("the read was cancelled", Duration.ofSeconds(1)));
        }
        try {
            return task.run();
        } finally {
            close();
        }
    }

    public DirectoryReader reader() {
        return layers.segments().reader();
    }

    /** Returns the Lucene segments. */
    public List<SegmentView> segments() {
        return cachedParts().segments;
    }

    /** Returns the memtables: first the frozen one, if any, and then the active one. */
    public List<MemtableView> memtables() {
        return cachedParts().memtables;
    }

    /** Returns all parts: first the segments, and then the memtables. */
    public List<ViewPart> parts() {
        return cachedParts().all;
    }

    public RowCounts counts() {
        return counts;
    }

    /** Returns the LSN of the last entry that this view includes. */
    public Lsn lsn() {
        return lsn;
    }

    public int dimension() {
        return dimension;
    }

    /**
     * Records a scan of the memtables. Every search that scans them must call this, because the
     * accumulated cost triggers a flush.
     */
    public void recordScan(int queries) {
        Layer frozen = layers.frozen();
        if (frozen != null) frozen.rows().table().scanned((long) queries * frozen.rows().vectors());
        if (active != null) active.rows().table().scanned((long) queries * active.rows().vectors());
    }

    /**
     * Returns about how many values of rows, such as ids, fields and vectors, have been read from
     * the segments of all views since the collection was opened. Postings, graph nodes, merges and
     * builds of index files do not count.
     */
    public long segmentReads() {
        return layers.segments().reads();
    }

    Layers layers() {
        return layers;
    }

    @Nullable Layer active() {
        return active;
    }

    private Parts cachedParts() {
        Parts cached = parts;
        if (cached == null) parts = cached = buildParts();
        return cached;
    }

    private Parts buildParts() {
        Layer frozen = layers.frozen();
        var segments = new ArrayList<SegmentView>();
        for (LuceneSegment segment : layers.segments().segments()) {
            segments.add(new SegmentView(segment, segments.size(), dimension, frozen, active));
        }
        var memtables = new ArrayList<MemtableView>();
        if (frozen != null) memtables.add(new MemtableView(frozen.rows(), dimension, active));
        if (active != null && active.rows().vectors() > 0) {
            memtables.add(new MemtableView(active.rows(), dimension, null));
        }
        var all = new ArrayList<ViewPart>(segments);
        all.addAll(memtables);
        return new Parts(List.copyOf(segments), List.copyOf(memtables), List.copyOf(all));
    }
}
