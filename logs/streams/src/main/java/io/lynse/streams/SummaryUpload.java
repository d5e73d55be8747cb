package io.lynse.streams;

import io.lynse.objectstore.layout.BucketLayout;
import io.lynse.objectstore.store.ObjectStore;
import io.lynse.streams.block.StoredSegment;
import io.lynse.streams.commit.StreamDirectory;
import io.lynse.streams.commit.StreamManifest;
import io.lynse.streams.summary.SummaryObject;
import io.lynse.streams.summary.SummaryWriter;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Path;
import java.util.function.LongFunction;

/**
 * Builds the summary of one block in temporary files, and uploads it. If the build fails, the block
 * gets no summary: an upload frees disk space and a rewrite erases events, so neither may depend on
 * derived data.
 */
final class SummaryUpload implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(SummaryUpload.class);

    private final StreamDirectory directory;
    private final long id;

    // The files are named like segments, so that an erasure waits for their deletion.
    private final String fileName;
    private final String scratchName;
    private @Nullable SummaryWriter writer;

    /**
     * @param id a random number, which names the object and the files
     * @param enabled false until the upgrade is finalized
     */
    SummaryUpload(StreamDirectory directory, long id, boolean enabled) {
        this.directory = directory;
        this.id = id;
        fileName = StreamManifest.ListedSegment.fileName(id);
        scratchName = StreamManifest.ListedSegment.fileName(id + 1);
        directory.retain(fileName);
        directory.retain(scratchName);
        writer = enabled ? new SummaryWriter(directory.resolve(scratchName)) : null;
    }

    void add(StoredSegment segment) {
        try {
            if (writer != null) writer.add(segment.file());
        } catch (IOException | RuntimeException failure) {
            abandon(failure);
        }
    }

    /**
     * Returns the stored summary, or null if the block gets none.
     *
     * @param keyOf returns the key for a segment id
     */
    @Nullable SummaryObject finish(ObjectStore store, LongFunction<String> keyOf) {
        if (writer == null) return null;
        Path file = directory.resolve(fileName);
        SummaryObject summary;
        try {
            summary = writer.finish(BucketLayout.blockSummary(keyOf.apply(id)), file);
        } catch (IOException | RuntimeException failure) {
            abandon(failure);
            return null;
        }
        // A stalled store must not hold the memory of the sections.
        closeWriter();
        BlockUpload.put(store, summary.key(), file, summary.bytes());
        return summary;
    }

    private void closeWriter() {
        if (writer != null) writer.close();
        writer = null;
    }

    private void abandon(Exception cause) {
        closeWriter();
        log.atWarn()
                .addKeyValue("path", directory.path())
                .setCause(cause)
                .log("failed to write a block summary; queries of this block will be slower");
    }

    @Override
    public void close() {
        closeWriter();
        directory.release(fileName);
        directory.release(scratchName);
    }
}
