package io.lynse.streams.remote;

import com.dynatrace.hash4j.hashing.Hashing;

import io.lynse.query.source.EscapeMarker;
import io.lynse.streams.commit.StreamDirectory;
import io.lynse.streams.segment.ByteRange;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;

/**
 * The ranges of one object on the disk, in an index file and a data file. Either can be evicted at
 * any time. Thread-safe.
 *
 * <p>The index file is in the replica's own directory. It therefore survives a restart, and is
 * deleted with the replica. A release that does not know the file deletes it as unreferenced, so it
 * cannot outlive deleted events after a rollback. Every release deletes the data files at startup.
 */
final class CachedRanges {
    /** Increase this if the format of {@link CacheFile} changes. */
    private static final int VERSION = 1;

    private final SegmentCache cache;
    private final StreamDirectory directory;
    private final String key;
    private final long rank;

    // Changes of these fields hold the monitor of the space.
    private volatile @Nullable CacheFile index;
    private volatile @Nullable CacheFile data;
    private boolean closed;

    /** Adopts the index file of an earlier process, or deletes it if the cache has no room. */
    CachedRanges(SegmentCache cache, StreamDirectory directory, String key, long rank) {
        this.cache = cache;
        this.directory = directory;
        this.key = key;
        this.rank = rank;
        directory.retain(indexFileName(key));
        Path path = indexPath();
        try {
            if (!Files.exists(path)) return;
            long bytes = Files.size(path);
            CacheFile found = newFile(path, bytes);
            synchronized (cache.space) {
                if (cache.space.growIndex(found, bytes, rank, /* exists= */ true)) index = found;
                else Files.delete(path);
            }
        } catch (IOException failure) {
            SegmentCache.logWriteFailure(path, failure);
        }
    }

    static String indexFileName(String key) {
        return HexFormat.of().toHexDigits(Hashing.xxh3_64().hashCharsToLong(key)) + ".ranges";
    }

    private Path indexPath() {
        return directory.resolve(indexFileName(key));
    }

    private CacheFile newFile(Path path, long length) {
        var identity = Hashing.xxh3_64().hashStream().putInt(VERSION).putString(key);
        // The file can hold KnownEscapes.
        for (EscapeMarker marker : EscapeMarker.values()) identity.putString(marker.text());
        return new CacheFile(cache.space, path, identity.getAsLong(), length, this::onRemoval);
    }

    private void onRemoval(CacheFile file) {
        if (file.equals(index)) index = null;
        if (file.equals(data)) data = null;
    }

    boolean isIndexed(ByteRange wanted) {
        CacheFile file = index;
        return file != null && file.contains(wanted);
    }

    /** Returns whether a range is cached, and records the hit. */
    boolean touch(ByteRange wanted, Requester requester) {
        if (isIndexed(wanted)) return true;
        CacheFile file = data;
        if (file == null || !file.contains(wanted)) return false;
        cache.space.onHit(file, requester.id());
        return true;
    }

    /** Reads a range without verifying it. Returns false if it is not cached. */
    boolean read(ByteRange wanted, byte[] into) {
        return read(index, wanted, into) || read(data, wanted, into);
    }

    private static boolean read(@Nullable CacheFile file, ByteRange wanted, byte[] into) {
        return file != null && file.read(wanted, into);
    }

    boolean hasRoomForIndex(long bytes) {
        return cache.space.hasRoomForIndex(bytes, rank);
    }

    /** Returns false if the ranges were not stored. */
    boolean addToIndex(List<ByteRange> ranges, RangeBuffer source) {
        CacheFile file;
        synchronized (cache.space) {
            file = Objects.requireNonNullElseGet(index, () -> newFile(indexPath(), 0));
            if (closed
                    || !cache.space.growIndex(
                            file, CacheFile.recordBytes(ranges), rank, /* exists= */ false))
                return false;
            index = file;
        }
        return file.append(ranges, source);
    }

    /** Returns false if the ranges were not stored. */
    boolean addToData(List<ByteRange> ranges, RangeBuffer source, Requester requester) {
        CacheFile file;
        synchronized (cache.space) {
            file = Objects.requireNonNullElseGet(data, () -> newFile(cache.newPath(), 0));
            if (closed
                    || !cache.space.growData(file, CacheFile.recordBytes(ranges), requester.id()))
                return false;
            data = file;
        }
        return file.append(ranges, source);
    }

    /** Deletes the files that have the range. */
    void discard(ByteRange corrupt) {
        discard(index, corrupt);
        discard(data, corrupt);
    }

    private void discard(@Nullable CacheFile file, ByteRange corrupt) {
        if (file != null && file.contains(corrupt)) cache.space.remove(file);
    }

    /** Deletes the files, and prevents new ones. The index file stays if the replica is closing. */
    void close() {
        synchronized (cache.space) {
            if (closed) return;
            closed = true;
            if (data != null) cache.space.remove(data);
            if (index != null) cache.space.forget(index);
        }
        directory.release(indexFileName(key));
    }
}
