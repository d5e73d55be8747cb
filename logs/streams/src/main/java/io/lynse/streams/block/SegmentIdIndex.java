package io.lynse.streams.block;

import io.lynse.model.request.Deadline;
import io.lynse.query.source.ChunkCandidates;
import io.lynse.query.source.ChunkTree;
import io.lynse.query.source.EventChunk;
import io.lynse.streams.commit.StreamDirectory;
import io.lynse.streams.segment.CorruptSegmentException;
import io.lynse.streams.summary.IdIndexFile;
import io.lynse.streams.summary.IdLookup;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Finds ids in one local segment. The index file is disposable: while it is missing or corrupt,
 * every chunk is a candidate, and a lookup requests a new file. The caller of each method must hold
 * a reference to the segment. Thread-safe.
 */
public final class SegmentIdIndex {
    private static final Logger log = LoggerFactory.getLogger(SegmentIdIndex.class);

    private static final Duration RETRY_DELAY = Duration.ofHours(1);

    private final StreamDirectory directory;
    private final StoredSegment segment;

    private @Nullable IdIndexFile opened;
    private volatile boolean corrupt;
    private volatile @Nullable Deadline retryAfterFailure;

    SegmentIdIndex(StreamDirectory directory, StoredSegment segment) {
        this.directory = directory;
        this.segment = segment;
    }

    private Path path() {
        return directory.resolve(StreamDirectory.idIndexName(segment.listed().fileName()));
    }

    /** The filters of a single chunk cost as few reads as an index. */
    private boolean isUseful() {
        return segment.description().chunks() > 1 && segment.corruption() == null;
    }

    /** Returns whether the index is missing or corrupt, and no build has failed recently. */
    public boolean isBuildDue() {
        Deadline retry = retryAfterFailure;
        return isUseful()
                && (retry == null || retry.passed())
                && (corrupt || Files.notExists(path()));
    }

    /** Reads the whole segment, and writes its index. */
    public void build() throws IOException {
        retryAfterFailure = Deadline.after(RETRY_DELAY);
        IdIndexFile.write(segment.file(), path());
        retryAfterFailure = null;
        synchronized (this) {
            close();
            corrupt = false;
        }
    }

    /** Returns at least the chunks that contain all texts. */
    ChunkCandidates lookUp(List<byte[]> texts) {
        IdLookup lookup = isUseful() ? IdLookup.of(texts) : null;
        BitSet numbers = lookup == null ? null : read(lookup);
        if (numbers == null) return ChunkCandidates.ALL;
        if (numbers.isEmpty()) return ChunkCandidates.NONE;
        List<EventChunk> chunks = segment.file().chunks();
        return new Found(
                numbers.stream()
                        .mapToObj(number -> chunks.get(number).firstSequence())
                        .collect(Collectors.toSet()));
    }

    private record Found(Set<Long> firstSequences) implements ChunkCandidates {
        @Override
        public boolean includesSegment(ChunkTree.Extent extent) {
            return true;
        }

        @Override
        public boolean includesChunk(EventChunk chunk) {
            return firstSequences.contains(chunk.firstSequence());
        }
    }

    /** Returns null if the index cannot be read. */
    private @Nullable BitSet read(IdLookup lookup) {
        try {
            IdIndexFile file = open();
            if (file != null) return file.candidates(lookup);
        } catch (CorruptSegmentException failure) {
            if (!corrupt)
                log.atWarn()
                        .addKeyValue("path", path())
                        .log("id index of a segment is corrupt; rebuilding it");
            corrupt = true;
        } catch (IOException | UncheckedIOException failure) {
            // The read of the segment reports a failing disk or a lack of file descriptors.
            return null;
        }
        directory.requestIdIndexes();
        return null;
    }

    private synchronized @Nullable IdIndexFile open() throws IOException {
        if (corrupt) return null;
        if (opened == null && Files.exists(path()))
            opened = IdIndexFile.open(path(), segment.description());
        return opened;
    }

    synchronized void close() {
        if (opened != null) opened.close();
        opened = null;
    }
}
