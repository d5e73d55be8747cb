package io.lynse.streams.remote;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.objectstore.store.ObjectStore;
import io.lynse.objectstore.store.ObjectStoreException;
import io.lynse.streams.segment.CorruptSegmentException;
import io.lynse.streams.segment.SegmentObject;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.LongAdder;
import java.util.zip.CRC32;

/**
 * Reads segments from the object store. All methods block. A failure of the store is a {@link
 * LynseException} that names the object and the fix. Thread-safe.
 */
final class SegmentDownloads {
    private static final int BUFFER_BYTES = 64 << 10;
    private static final Duration RETRY_AFTER = Duration.ofSeconds(5);
    private static final String RESTORE =
            ". Restore the object from a version or a copy of the bucket, or query another time"
                    + " range";

    private final @Nullable ObjectStore store;
    final LongAdder downloadedBytes = new LongAdder();
    final LongAdder failures = new LongAdder();

    SegmentDownloads(@Nullable ObjectStore store) {
        this.store = store;
    }

    /** Reads a range. The caller verifies the checksums of the frames in it. */
    ObjectRange read(SegmentObject object, long offset, int bytes) {
        try (InputStream in = requireStore(object).get(object.key(), offset, bytes)) {
            byte[] range = in.readNBytes(bytes);
            downloadedBytes.add(range.length);
            if (range.length < bytes) throw corrupt(object, "it is truncated");
            return new ObjectRange(locate(object), object.description().bytes(), offset, range);
        } catch (IOException | ObjectStoreException failure) {
            throw failed(object, failure);
        }
    }

    /**
     * Copies a whole segment, and verifies its CRC-32. The file never exceeds the expected length.
     *
     * @throws UncheckedIOException if the file cannot be written
     */
    void copy(SegmentObject object, Path file) {
        try (OutputStream out = Files.newOutputStream(file)) {
            copy(object, out);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private void copy(SegmentObject object, OutputStream out) {
        var crc = new CRC32();
        var buffer = new byte[BUFFER_BYTES];
        try (InputStream in = requireStore(object).get(object.key(), 0)) {
            for (long remaining = object.description().bytes(); remaining > 0; ) {
                int count = in.readNBytes(buffer, 0, (int) Math.min(remaining, buffer.length));
                if (count == 0) throw corrupt(object, "it is truncated");
                downloadedBytes.add(count);
                crc.update(buffer, 0, count);
                write(out, buffer, count);
                remaining -= count;
            }
            if (in.read() >= 0) throw corrupt(object, "it is longer than recorded");
        } catch (IOException | ObjectStoreException failure) {
            throw failed(object, failure);
        }
        if ((int) crc.getValue() != object.description().crc32())
            throw corrupt(object, "checksum mismatch");
    }

    /** The exception is unchecked to distinguish a failure of the disk from one of the store. */
    private static void write(OutputStream out, byte[] buffer, int count) {
        try {
            out.write(buffer, 0, count);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private ObjectStore requireStore(SegmentObject object) {
        if (store == null) {
            throw unavailable(
                    "the log segment "
                            + object.key()
                            + " is in an object store, but this node has none. Configure the"
                            + " store that the segment was uploaded to, and restart the node",
                    null);
        }
        return store;
    }

    String locate(SegmentObject object) {
        return store == null ? object.key() : store.locate(object.key());
    }

    private LynseException failed(SegmentObject object, Exception cause) {
        String segment = "the log segment " + locate(object);
        if (!(cause instanceof ObjectStoreException failure)) {
            return unavailable(
                    "failed to download "
                            + segment
                            + ": "
                            + cause
                            + ". Check the connection to the object store, and retry",
                    cause);
        }
        return unavailable(
                switch (failure.failure()) {
                    case MISSING -> segment + " is missing" + RESTORE;
                    case CORRUPT -> segment + " is corrupt" + RESTORE;
                    case MISCONFIGURED, UNAVAILABLE ->
                            "failed to download " + segment + ": " + failure.getMessage();
                },
                cause);
    }

    private LynseException corrupt(SegmentObject object, String reason) {
        return corrupt(new CorruptSegmentException(locate(object), reason));
    }

    LynseException corrupt(CorruptSegmentException corruption) {
        return unavailable(corruption.getMessage() + RESTORE, corruption);
    }

    private LynseException unavailable(String reason, @Nullable Exception cause) {
        failures.increment();
        var error = new LynseError.Unavailable(reason, RETRY_AFTER);
        return cause == null ? new LynseException(error) : new LynseException(error, cause);
    }
}
