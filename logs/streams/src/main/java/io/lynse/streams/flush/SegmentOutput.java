package io.lynse.streams.flush;

import io.lynse.streams.block.StoredSegment;
import io.lynse.streams.commit.StreamDirectory;
import io.lynse.streams.commit.StreamManifest;
import io.lynse.streams.segment.Compression;
import io.lynse.streams.segment.DeletedEvents;
import io.lynse.streams.segment.SegmentDescription;
import io.lynse.streams.segment.SegmentFile;
import io.lynse.streams.segment.SegmentFileWriter;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/** Writes the durable segment files of one replica. Thread-safe. */
public final class SegmentOutput {
    interface Content {
        void writeTo(SegmentFileWriter writer) throws IOException;
    }

    private final StreamDirectory directory;
    private final Compression compression;
    private final LongSupplier windowBytes;
    private final BooleanSupplier countsLabels;

    /**
     * @param windowBytes supplies the argument of {@link SegmentFileWriter#create(Path,
     *     Compression, long)}
     */
    public SegmentOutput(
            StreamDirectory directory,
            Compression compression,
            LongSupplier windowBytes,
            BooleanSupplier countsLabels) {
        this.countsLabels = countsLabels;
        this.windowBytes = windowBytes;
        this.directory = directory;
        this.compression = compression;
    }

    /** Writes a segment without the deleted events of another one. The caller must release it. */
    public StoredSegment writeWithout(SegmentFile source, List<DeletedEvents> deleted)
            throws IOException {
        return write(writer -> writer.addAll(source, deleted));
    }

    /** Like {@link #writeAll}, for one segment. */
    StoredSegment write(Content content) throws IOException {
        return writeAll(List.of(content)).getFirst();
    }

    /**
     * Writes and fsyncs segments, which the caller must release. The fsyncs run concurrently, so
     * that they share the commits of the file system's journal. After a failure all files are
     * deleted, so a failed fsync is never repeated on the same file.
     */
    List<StoredSegment> writeAll(List<Content> contents) throws IOException {
        var segments = new ArrayList<StoredSegment>();
        try {
            for (Content content : contents) segments.add(writeWithoutFsync(content));
            directory.syncFiles(segments.stream().map(each -> each.listed().fileName()).toList());
            return segments;
        } catch (IOException | RuntimeException | Error failure) {
            segments.forEach(StoredSegment::release);
            throw failure;
        }
    }

    private StoredSegment writeWithoutFsync(Content content) throws IOException {
        directory.create();
        long id = ThreadLocalRandom.current().nextLong();
        String name = StreamManifest.ListedSegment.fileName(id);
        directory.retain(name);
        try (SegmentFileWriter writer =
                SegmentFileWriter.create(
                        directory.resolve(name), compression, windowBytes.getAsLong())) {
            if (countsLabels.getAsBoolean()) writer.enableLabelCounts();
            content.writeTo(writer);
            SegmentDescription description = writer.finish();
            return new StoredSegment(directory, new StreamManifest.ListedSegment(id, description));
        } finally {
            directory.release(name);
        }
    }
}
