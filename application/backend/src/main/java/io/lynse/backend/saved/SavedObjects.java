package io.lynse.backend.saved;

import static java.util.Objects.requireNonNull;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.memory.RequestMemory;
import io.lynse.model.blob.BlobLimits;
import io.lynse.model.blob.BlobRange;
import io.lynse.model.blob.SavedObjectChange;
import io.lynse.model.request.Deadline;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Reads and changes saved objects. Each change replaces one whole object atomically. Each kind of
 * object has its own prefix in the key, and its own content format. Thread-safe.
 *
 * <p>A change that depends on the stored content is conditional on its version, and is repeated if
 * another process has changed the object. No change needs the lease or a metadata quorum.
 */
public final class SavedObjects {

    private static final int KEYS_PER_PAGE = 1000;
    private static final int BACKOFF_MILLIS_MAX = 50;

    private final SavedObjectStorage storage;

    /** Orders this process's updates of each key, which would otherwise invalidate each other. */
    private final Map<String, KeyLock> locks = new ConcurrentHashMap<>();

    public SavedObjects(SavedObjectStorage storage) {
        this.storage = storage;
    }

    /** Computes the new content of an object. It can run more than once. */
    public interface Update {
        /** Receives and returns null for no object. An exception leaves the object unchanged. */
        byte @Nullable [] apply(byte @Nullable [] stored);
    }

    /** A lock, and the number of threads that hold it or wait for it. */
    private record KeyLock(ReentrantLock lock, int users) {
        @Nullable KeyLock plus(int change) {
            return users + change == 0 ? null : new KeyLock(lock, users + change);
        }
    }

    @SuppressWarnings("ArrayRecordComponent") // never compared or hashed
    private record Stored(long version, byte @Nullable [] content) {}

    /** Returns the content of an object, or null if there is none. */
    public byte @Nullable [] read(String key, Deadline deadline) {
        return readStart(key, BlobLimits.BLOB_BYTES_MAX, deadline);
    }

    /** Returns at most {@code bytesMax} bytes of an object, or null if there is none. */
    public byte @Nullable [] readStart(String key, int bytesMax, Deadline deadline) {
        return stored(key, bytesMax, deadline).content();
    }

    private Stored stored(String key, int bytesMax, Deadline deadline) {
        try (RequestMemory memory = RequestMemory.unbounded()) {
            var range = new BlobRange(0, (long) SavedObjectChange.VERSION_BYTES + bytesMax);
            ByteBuffer value = storage.read(key, range, memory, deadline).orElse(null);
            if (value == null) return new Stored(SavedObjectChange.ABSENT, null);
            var content = new byte[value.remaining() - SavedObjectChange.VERSION_BYTES];
            value.get(value.position() + SavedObjectChange.VERSION_BYTES, content);
            return new Stored(SavedObjectChange.versionOf(value), content);
        }
    }

    /**
     * Returns the sorted remainders of the keys that are longer than a prefix and start with it.
     */
    public List<String> names(String prefix, Deadline deadline) {
        var names = new ArrayList<String>();
        for (String after = prefix; ; ) {
            List<String> keys = storage.keys(after, KEYS_PER_PAGE, deadline);
            for (String key : keys) {
                if (!key.startsWith(prefix)) return names;
                names.add(key.substring(prefix.length()));
            }
            if (keys.size() < KEYS_PER_PAGE) return names;
            after = keys.getLast();
        }
    }

    /** Creates or replaces an object. */
    public void put(String key, byte[] content, Deadline deadline) {
        boolean _ = storage.change(new SavedObjectChange(key, null, value(content)), deadline);
    }

    /** Deletes an object, and returns whether it existed. */
    public boolean delete(String key, Deadline deadline) {
        // Even an entry without an effect would make an older version refuse the data.
        if (readStart(key, 0, deadline) == null) return false;
        return storage.change(new SavedObjectChange(key, null, value(null)), deadline);
    }

    /**
     * Changes an object, as if no other change ran at the same time.
     *
     * @throws LynseException Conflict if other changes prevented this one until the deadline
     */
    public void update(String key, Update update, Deadline deadline) {
        var first = new KeyLock(new ReentrantLock(true), 1);
        ReentrantLock lock =
                requireNonNull(locks.merge(key, first, (held, _) -> held.plus(1))).lock();
        try {
            if (!lock.tryLock(deadline.remainingNanos(), TimeUnit.NANOSECONDS)) throw busy(key);
            try {
                while (!tryUpdate(key, update, deadline)) {
                    Thread.sleep(ThreadLocalRandom.current().nextInt(BACKOFF_MILLIS_MAX));
                    if (deadline.passed()) throw busy(key);
                }
            } finally {
                lock.unlock();
            }
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            throw new LynseException(
                    new LynseError.Unavailable("this node is shutting down", Duration.ofSeconds(1)),
                    stopping);
        } finally {
            locks.computeIfPresent(key, (_, held) -> held.plus(-1));
        }
    }

    private boolean tryUpdate(String key, Update update, Deadline deadline) {
        Stored stored = stored(key, BlobLimits.BLOB_BYTES_MAX, deadline);
        byte[] content = update.apply(stored.content());
        return Arrays.equals(content, stored.content())
                || storage.change(
                        new SavedObjectChange(key, stored.version(), value(content)), deadline);
    }

    private static LynseException busy(String key) {
        return new LynseException(
                new LynseError.Conflict(
                        "other requests changed "
                                + key
                                + " until the timeout, and this one changed nothing; retry it"));
    }

    private static ByteBuffer value(byte @Nullable [] content) {
        if (content == null) return ByteBuffer.allocate(0);
        // The version is odd, so it is never that of an absent object.
        long version = UUID.randomUUID().getMostSignificantBits() | 1;
        return ByteBuffer.allocate(SavedObjectChange.VERSION_BYTES + content.length)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putLong(version)
                .put(content)
                .flip();
    }
}
