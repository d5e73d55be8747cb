package io.lynse.engine.collection;

import io.lynse.engine.vector.hnsw.merge.ErasureBound;
import io.lynse.engine.vector.hnsw.merge.GraphMerges;
import io.lynse.model.cluster.Lsn;
import io.lynse.storage.dataset.Erasure;

import org.apache.lucene.index.DirectoryReader;
import org.apache.lucene.index.IndexWriter;
import org.apache.lucene.index.SegmentInfos;
import org.apache.lucene.index.SegmentReader;
import org.apache.lucene.index.StandardDirectoryReader;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/**
 * Tracks the erasure of one collection. Merges rewrite the segments within an {@link ErasureBound}
 * that have deleted documents. Until then, each commit stores the bound, so a restart or a rebuilt
 * replica continues the work.
 *
 * <p>Progress is measured on commits. A reader omits a segment without live rows, although a
 * running merge may be copying its deleted ones.
 *
 * <p>Changes require the collection lock. {@link #phase} and {@link #completedRewrites} do not.
 */
final class SegmentEraser {
    private static final String BOUND = "lynse.erase_below";

    private final Path path;
    private final IndexWriter writer;
    private final GraphMerges merges;
    private ErasureBound bound = ErasureBound.NONE;
    private Lsn lsn = Lsn.NONE;
    private volatile Erasure.Phase phase = Erasure.Phase.DONE;
    private final AtomicInteger completedRewrites = new AtomicInteger();

    /** The segments of the commits that followed the rewrite. */
    private final Set<Long> cleanSegments = new HashSet<>();

    SegmentEraser(Path path, IndexWriter writer, GraphMerges merges) {
        this.path = path;
        this.writer = writer;
        this.merges = merges;
    }

    /** Continues the erasure of the commit from which the writer was opened. */
    void resume() throws IOException {
        for (Map.Entry<String, String> each : writer.getLiveCommitData()) {
            if (each.getKey().equals(BOUND)) begin(Lsn.NONE, Long.parseLong(each.getValue()));
        }
        onCommit();
    }

    /** Starts to erase the deleted documents. All rows must be flushed. */
    void start(Lsn entry) throws IOException {
        try (DirectoryReader reader = DirectoryReader.open(writer, true, false)) {
            begin(entry, ((StandardDirectoryReader) reader).getSegmentInfos().counter);
        }
        writer.maybeMerge();
    }

    private void begin(Lsn entry, long nextSegment) {
        lsn = entry;
        bound = new ErasureBound(nextSegment);
        phase = Erasure.Phase.REWRITING;
        cleanSegments.clear();
        merges.requestRewrites(bound);
    }

    Erasure.Phase phase() {
        return phase;
    }

    /** Returns a count that changes when earlier readers begin to delay an erasure. */
    int completedRewrites() {
        return completedRewrites.get();
    }

    Map<String, String> commitData() {
        return phase == Erasure.Phase.REWRITING
                ? Map.of(BOUND, Long.toString(bound.nextSegment()))
                : Map.of();
    }

    /** Returns whether a commit of the reader's segments would probably end the rewrite. */
    boolean awaitsCommit(DirectoryReader reader) {
        return phase == Erasure.Phase.REWRITING
                && reader.leaves().stream()
                        .map(leaf -> (SegmentReader) leaf.reader())
                        .noneMatch(each ->
                                bound.requiresRewrite(
                                        each.getSegmentInfo(), each.numDeletedDocs()));
    }

    /** Advances the phase according to the last commit and the files in the directory. */
    void onCommit() throws IOException {
        if (phase == Erasure.Phase.DONE) return;
        SegmentInfos commit = SegmentInfos.readLatestCommit(writer.getDirectory());
        if (phase == Erasure.Phase.REWRITING) {
            if (!isRewritten(commit)) return;
            phase = Erasure.Phase.RETAINED;
            merges.requestRewrites(ErasureBound.NONE);
            completedRewrites.incrementAndGet();
        }
        commit.forEach(each -> cleanSegments.add(ErasureBound.segmentNumber(each.info.name)));
        // Lucene's directory hides the index files and the graph files.
        try (Stream<Path> files = Files.list(path)) {
            if (files.map(file -> ErasureBound.segmentNumber(file.getFileName().toString()))
                    .allMatch(segment ->
                            segment >= bound.nextSegment() || cleanSegments.contains(segment)))
                phase = Erasure.Phase.DONE;
        }
    }

    private boolean isRewritten(SegmentInfos commit) {
        // The erasure can start between the two phases of a commit.
        return CommitData.of(commit.getUserData().entrySet()).flushedLsn().compareTo(lsn) >= 0
                && commit.asList().stream()
                        .noneMatch(each -> bound.requiresRewrite(each, each.getDelCount()));
    }
}
