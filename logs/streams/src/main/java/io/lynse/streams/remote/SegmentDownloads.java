package io.lynse.streams.remote;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import io.lynse.error.IoErrors;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.error.ReasonCode;
import io.lynse.model.request.QueryControl;
import io.lynse.model.request.StoreReads;
import io.lynse.objectstore.store.ObjectStore;
import io.lynse.objectstore.store.ObjectStoreException;
import io.lynse.streams.segment.ByteRange;
import io.lynse.streams.segment.CorruptSegmentException;
import io.lynse.streams.segment.SegmentObject;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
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
    private final RequestLimit limit = new RequestLimit(System::nanoTime, Duration.ofSeconds(1));
    final LongAdder requests = new LongAdder();
    final LongAdder downloadedBytes = new LongAdder();
    final LongAdder failures = new LongAdder();

    SegmentDownloads(@Nullable ObjectStore store) {
        this.store = store;
    }

    /** Reads a range. The caller verifies the checksums of the frames in it. */
    RangeBuffer read(String key, ByteRange range, QueryControl control) {
        var bytes = ByteBuffer.allocate(range.bytes());
        limit.run(() -> {
            ObjectStore counted = countRequest(key);
            control.addStoreReads(new StoreReads(1, 0));
            try (InputStream in = counted.get(key, range.offset(), range.bytes())) {
                transfer(key, in, range.bytes(), bytes::put);
            } catch (IOException | ObjectStoreException failure) {
                throw failed(key, failure);
            } finally {
                control.addStoreReads(new StoreReads(0, bytes.position()));
            }
        });
        return new RangeBuffer(range, bytes.array());
    }

    private void transfer(String key, InputStream in, long bytes, Consumer<ByteBuffer> out)
            throws IOException {
        var buffer = new byte[(int) Math.min(bytes, BUFFER_BYTES)];
        for (long remaining = bytes; remaining > 0; ) {
            int count = in.readNBytes(buffer, 0, (int) Math.min(remaining, buffer.length));
            if (count == 0) throw corrupt(key, "it is truncated");
            downloadedBytes.add(count);
            out.accept(ByteBuffer.wrap(buffer, 0, count));
            remaining -= count;
        }
    }

    /**
     * Copies a whole segment, and verifies its CRC-32. The file never exceeds the expected length.
     *
     * @throws UncheckedIOException if the file cannot be written
     */
    void copy(SegmentObject object, Path file) {
        try (FileChannel out = FileChannel.open(file, CREATE, WRITE, TRUNCATE_EXISTING)) {
            limit.run(() -> copy(object, out));
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private void copy(SegmentObject object, FileChannel out) {
        var crc = new CRC32();
        try (InputStream in = countRequest(object.key()).get(object.key(), 0)) {
            transfer(
                    object.key(),
                    in,
                    object.description().bytes(),
                    piece -> {
                        crc.update(piece.duplicate());
                        write(out, piece);
                    });
            if (in.read() >= 0) throw corrupt(object.key(), "it is longer than recorded");
        } catch (IOException | ObjectStoreException failure) {
            throw failed(object.key(), failure);
        }
        if ((int) crc.getValue() != object.description().crc32())
            throw corrupt(object.key(), "checksum mismatch");
    }

    /** The exception is unchecked to distinguish a failure of the disk from one of the store. */
    static void write(FileChannel out, ByteBuffer bytes) {
        try {
            // The JDK caches a direct buffer per thread that is as large as its largest write.
            while (bytes.hasRemaining()) {
                int written =
                        out.write(
                                bytes.slice(
                                        bytes.position(),
                                        Math.min(bytes.remaining(), BUFFER_BYTES)));
                bytes.position(bytes.position() + written);
            }
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** Returns the store for one request. */
    private ObjectStore countRequest(String key) {
        if (store == null) {
            throw unavailable(
                    "the log segment "
                            + key
                            + " is in an object store, but this node has none. Configure the"
                            + " store that the segment was uploaded to, and restart the node",
                    null);
        }
        requests.increment();
        return store;
    }

    String locate(String key) {
        return store == null ? key : store.locate(key);
    }

    private LynseException failed(String key, Exception cause) {
        String segment = "the log segment " + locate(key);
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
                            "failed to download " + segment + ": " + IoErrors.describe(failure);
                },
                failure.isLostObject() ? new LostSegmentException(key, cause) : cause);
    }

    private LynseException corrupt(String key, String reason) {
        return corrupt(key, new CorruptSegmentException(locate(key), reason));
    }

    LynseException corrupt(String key, CorruptSegmentException corruption) {
        return unavailable(
                corruption.getMessage() + RESTORE, new LostSegmentException(key, corruption));
    }

    private LynseException unavailable(String reason, @Nullable Exception cause) {
        failures.increment();
        boolean isTransient =
                cause instanceof IOException
                        || (cause instanceof ObjectStoreException failure
                                && failure.failure()
                                        == ObjectStoreException.StoreFailure.UNAVAILABLE);
        var error =
                new LynseError.Unavailable(
                        reason,
                        RETRY_AFTER,
                        isTransient ? ReasonCode.STORE_UNAVAILABLE : ReasonCode.NONE);
        return cause == null ? new LynseException(error) : new LynseException(error, cause);
    }
}
