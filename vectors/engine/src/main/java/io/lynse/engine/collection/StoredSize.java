package io.lynse.engine.collection;

import io.lynse.engine.view.MemtableView;
import io.lynse.engine.view.ReadView;
import io.lynse.engine.view.SegmentView;

import org.apache.lucene.index.IndexFileNames;
import org.apache.lucene.index.SegmentCommitInfo;
import org.apache.lucene.index.SegmentInfos;
import org.apache.lucene.index.SegmentReader;
import org.apache.lucene.store.Directory;
import org.apache.lucene.store.FSDirectory;
import org.apache.lucene.store.NIOFSDirectory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/**
 * Measures one copy of a collection: its current segments with their index files, and its
 * memtables.
 *
 * <p>The owner of a collection cannot control merges and checkpoints, so the size omits their
 * files. For the same reason, a segment counts in proportion to the rows that are neither
 * overwritten nor removed by a compaction. A row with a tombstone can be restored, and counts.
 */
final class StoredSize {
    private static final String LIVE_DOCS_SUFFIX = ".liv";

    private StoredSize() {}

    static long ofOpen(Path path, ReadView view) throws IOException {
        var shares = new HashMap<String, Double>();
        for (SegmentView segment : view.segments()) {
            var reader = (SegmentReader) segment.reader();
            shares.put(reader.getSegmentName(), (double) reader.numDocs() / reader.maxDoc());
        }
        return view.memtables().stream().mapToLong(MemtableView::contentBytes).sum()
                + segmentBytes(path, shares, Map.of());
    }

    /** Reads the list of segments only if the commit has removed rows. */
    static long ofClosed(Path path, CommitFiles commit) throws IOException {
        var shares = new HashMap<String, Double>();
        var sizes = new HashMap<String, Long>();
        for (CommitFiles.Item file : commit.items()) {
            if (file.name().startsWith(IndexFileNames.SEGMENTS)) continue;
            shares.put(IndexFileNames.parseSegmentName(file.name()), 1.0);
            sizes.put(file.name(), file.bytes());
        }
        if (sizes.keySet().stream().anyMatch(name -> name.endsWith(LIVE_DOCS_SUFFIX))) {
            String name =
                    IndexFileNames.fileNameFromGeneration(
                            IndexFileNames.SEGMENTS, "", commit.generation());
            try (Directory directory = new NIOFSDirectory(path)) {
                for (SegmentCommitInfo segment : SegmentInfos.readCommit(directory, name)) {
                    double removed = (double) segment.getDelCount() / segment.info.maxDoc();
                    shares.put(segment.info.name, 1 - removed);
                }
            }
        }
        return segmentBytes(path, shares, sizes);
    }

    /**
     * @param shares the part that counts, by the name of the segment
     * @param sizes the file sizes that are already known
     */
    private static long segmentBytes(Path path, Map<String, Double> shares, Map<String, Long> sizes)
            throws IOException {
        if (shares.isEmpty()) return 0;
        double bytes = 0;
        for (String name : FSDirectory.listAll(path)) {
            Double share =
                    shares.get(
                            IndexFileNames.parseSegmentName(IndexFileNames.stripExtension(name)));
            if (share == null) continue;
            Long known = sizes.get(name);
            bytes += share * (known != null ? known : sizeUnlessDeleted(path.resolve(name)));
        }
        return Math.round(bytes);
    }

    private static long sizeUnlessDeleted(Path file) throws IOException {
        try {
            return Files.size(file);
        } catch (NoSuchFileException replaced) {
            return 0;
        }
    }
}
