package io.lynse.streams.block;

import io.lynse.error.IoErrors;
import io.lynse.streams.commit.StreamDirectory;
import io.lynse.streams.commit.StreamManifest;
import io.lynse.streams.segment.CorruptSegmentException;
import io.lynse.streams.segment.SegmentDescription;
import io.lynse.streams.segment.SegmentFile;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A segment of a block. The applied state, the {@link ViewPins} and background tasks each hold a
 * reference. The last release closes the file, which is then deleted unless a commit lists it.
 * Thread-safe.
 */
public final class StoredSegment {
    private static final Logger log = LoggerFactory.getLogger(StoredSegment.class);

    private final StreamDirectory directory;
    private final StreamManifest.ListedSegment listed;
    private final SegmentFile file;
    private final SegmentIdIndex idIndex;
    private final AtomicInteger references = new AtomicInteger(1);
    private volatile @Nullable String corruption;

    /** Does no I/O. The caller holds the first reference. */
    public StoredSegment(StreamDirectory directory, StreamManifest.ListedSegment listed) {
        this.directory = directory;
        this.listed = listed;
        directory.retain(listed.fileName());
        file =
                SegmentFile.open(
                        directory.resolve(listed.fileName()),
                        listed.description(),
                        this::onCorruption);
        idIndex = new SegmentIdIndex(directory, this);
    }

    /**
     * Marks the segment as corrupt if its file is missing or has the wrong length. This is not
     * logged, because log replay may still expire the segment.
     */
    public void checkLength() {
        Path path = directory.resolve(listed.fileName());
        try {
            long length = Files.size(path);
            if (length != description().bytes()) {
                corruption =
                        "segment file "
                                + path
                                + " has "
                                + length
                                + " bytes instead of "
                                + description().bytes();
            }
        } catch (IOException failure) {
            // A query reports a denied permission, and succeeds once the access is allowed.
            if (IoErrors.isPermissionDenied(failure)) return;
            corruption =
                    "segment file "
                            + path
                            + " is missing or unreadable: "
                            + IoErrors.describe(failure, path);
        }
        if (corruption != null) directory.markCorrupt(listed.fileName());
    }

    private void onCorruption(CorruptSegmentException cause) {
        markCorrupt(String.valueOf(cause.getMessage()));
    }

    public synchronized void markCorrupt(String reason) {
        if (corruption != null) return;
        directory.markCorrupt(listed.fileName());
        corruption = reason;
        log.atError()
                .addKeyValue("path", directory.resolve(listed.fileName()))
                .log("stream segment is corrupt: {}", reason);
    }

    /** Returns why the segment is known to be corrupt, or null. */
    public @Nullable String corruption() {
        return corruption;
    }

    public StreamManifest.ListedSegment listed() {
        return listed;
    }

    public SegmentDescription description() {
        return listed.description();
    }

    public SegmentFile file() {
        return file;
    }

    public SegmentIdIndex idIndex() {
        return idIndex;
    }

    /** Adds a reference. Returns false if the segment is already closed. */
    public boolean retain() {
        return references.getAndUpdate(count -> count == 0 ? 0 : count + 1) > 0;
    }

    public void release() {
        int remaining = references.decrementAndGet();
        assert remaining >= 0 : listed.fileName() + " is released too often";
        if (remaining != 0) return;
        idIndex.close();
        file.close();
        directory.release(listed.fileName());
    }
}
