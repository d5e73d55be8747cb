package io.lynse.engine.vector.hnsw;

import org.apache.lucene.index.LeafReader;
import org.apache.lucene.index.SegmentInfo;
import org.apache.lucene.index.SegmentReader;
import org.apache.lucene.store.Directory;
import org.apache.lucene.store.FilterDirectory;
import org.apache.lucene.util.IOUtils;
import org.jspecify.annotations.Nullable;

import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;

/** What all readers of one segment share. It is closed with the last of them. Thread-safe. */
public final class SegmentSidecars implements Closeable {
    private final SidecarDirectory directory;
    private final SegmentInfo segment;
    private final List<SegmentGraph> graphs = new CopyOnWriteArrayList<>();
    private volatile @Nullable RandomAccessReader randomAccess;
    private volatile long segmentBytes = -1;

    SegmentSidecars(SidecarDirectory directory, SegmentInfo segment) {
        this.directory = directory;
        this.segment = segment;
    }

    /** Returns null if the segment is not in a {@link SidecarDirectory}. */
    static @Nullable SegmentSidecars of(LeafReader reader) {
        if (!(reader instanceof SegmentReader segment)) return null;
        for (Directory layer = segment.directory();
                layer instanceof FilterDirectory filter;
                layer = filter.getDelegate()) {
            if (layer instanceof SidecarDirectory directory) return directory.sidecarsOf(segment);
        }
        return null;
    }

    /** Like {@link #of}, for a segment of a collection. */
    public static SegmentSidecars require(LeafReader reader) {
        return Objects.requireNonNull(of(reader));
    }

    /** Returns whether the segment had such a file when its collection was opened. Does no I/O. */
    public boolean hadFiles(String suffix) {
        return directory.hadFiles(segment.name, suffix);
    }

    public void deleteFilesExcept(String suffix, List<SidecarFile> kept) {
        directory.deleteFilesExcept(
                segment.name, suffix, kept.stream().map(SidecarFile::name).toList());
    }

    SidecarDirectory directory() {
        return directory;
    }

    public SegmentInfo segment() {
        return segment;
    }

    long segmentBytes() throws IOException {
        if (segmentBytes < 0) {
            long bytes = 0;
            for (String name : segment.files()) bytes += directory.fileLength(name);
            segmentBytes = bytes;
        }
        return segmentBytes;
    }

    /** The caller must retain a reader of the segment. */
    RandomAccessReader randomAccess() throws IOException {
        RandomAccessReader known = randomAccess;
        return known != null ? known : openRandomAccess();
    }

    /** Returns the graphs that are ready for searches. Do not modify the list. */
    List<SegmentGraph> graphs() {
        return graphs;
    }

    @Nullable SegmentGraph find(GraphDefinition definition) {
        for (SegmentGraph graph : graphs) {
            if (graph.definition().equals(definition)) return graph;
        }
        return null;
    }

    void add(SegmentGraph graph) {
        graphs.add(graph);
    }

    /** Closes a graph. Running searches keep its memory until they end. */
    void remove(SegmentGraph graph) {
        if (graphs.remove(graph)) graph.close();
    }

    @Override
    public void close() throws IOException {
        graphs.forEach(this::remove);
        IOUtils.close(randomAccess);
    }

    private synchronized RandomAccessReader openRandomAccess() throws IOException {
        RandomAccessReader opened = randomAccess;
        if (opened == null) randomAccess = opened = new RandomAccessReader(segment);
        return opened;
    }
}
