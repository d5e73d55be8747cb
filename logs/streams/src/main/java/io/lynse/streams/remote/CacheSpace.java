package io.lynse.streams.remote;

import io.lynse.memory.MemoryPlan;
import io.lynse.memory.MemoryUse;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.TreeSet;
import java.util.function.LongSupplier;

/**
 * Keeps the files of the {@link SegmentCache} within its size, and decides which ones to evict.
 * Bytes are reserved before they are written, and released only after the file is deleted.
 * Thread-safe. The owners of the files guard their own state with this object's monitor.
 *
 * <p><i>Index files</i> get up to half of the space, and only one of a higher rank displaces
 * another. With LRU, a lookup in more blocks than have room would never have a hit.
 *
 * <p><i>Data files</i> form a segmented LRU. A file starts on probation, and is protected once a
 * second query needs it. A scan therefore displaces only files on probation. If the protected space
 * is full, only an idle file yields its place, because two scans of the same range would otherwise
 * replace all protected files.
 */
final class CacheSpace {
    private static final Logger log = LoggerFactory.getLogger(CacheSpace.class);
    private static final int FILE_HEAP_BYTES = 512;
    static final Duration IDLE_AFTER = Duration.ofMinutes(10);

    /** Applies to each kind of file, and bounds their heap. */
    private static final long FILES_MAX =
            MemoryPlan.ofThisProcess().bytesMax(MemoryUse.REMOTE_SUMMARY_CACHE) / FILE_HEAP_BYTES;

    /** Files in the order of their eviction. */
    private static final class Tier {
        final SequencedSet<Usage> files;
        long bytes;

        Tier(SequencedSet<Usage> files) {
            this.files = files;
        }
    }

    private static final class Usage {
        final CacheFile file;
        final long rank;
        final long number;
        Tier tier;
        long bytes;
        long unwrittenBytes;
        int writer;
        long usedAtNanos;

        Usage(CacheFile file, long rank, long number, Tier tier) {
            this.file = file;
            this.rank = rank;
            this.number = number;
            this.tier = tier;
        }
    }

    private final long bytesMax;
    private final LongSupplier diskHeadroom;
    private final Map<CacheFile, Usage> usages = new HashMap<>();
    private final Tier probation = new Tier(new LinkedHashSet<>());
    private final Tier reused = new Tier(new LinkedHashSet<>());
    private final Tier indexes =
            new Tier(
                    new TreeSet<>(
                            Comparator.comparingLong((Usage each) -> each.rank)
                                    .thenComparingLong(each -> each.number)));
    private final LongSupplier nanoClock;
    private long lastNumber;
    private long usedBytes;
    private long unwrittenBytes;
    private long evictions;

    CacheSpace(long bytesMax, LongSupplier diskHeadroom, LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
        this.bytesMax = bytesMax;
        this.diskHeadroom = diskHeadroom;
    }

    /** Adds a data file, or reserves more space for it. Returns false if there is no room. */
    synchronized boolean growData(CacheFile file, long bytes, int query) {
        while (reused.bytes > reusedBytesMax()) move(reused.files.getFirst(), probation);
        Usage existing = usages.get(file);
        if (existing != null
                && existing.tier.equals(reused)
                && !makeProtectedRoom(bytes, reusedBytesMax())) return false;
        if (!makeRoom(file, bytes, diskHeadroom.getAsLong(), List.of(probation))) return false;
        if (existing == null && probation.files.size() + reused.files.size() >= FILES_MAX)
            evict(select(List.of(probation), 1, file));
        Usage usage = reserve(file, bytes, 0, probation);
        usage.writer = query;
        if (usage.tier.equals(probation)) move(usage, probation);
        return true;
    }

    /** Records that a query has found its range in a data file. */
    synchronized void onHit(CacheFile file, int query) {
        Usage usage = usages.get(file);
        if (usage == null) return;
        usage.usedAtNanos = nanoClock.getAsLong();
        // The rest of the protected space lets its files grow.
        boolean isReused =
                usage.tier.equals(reused)
                        || (usage.writer != query
                                && makeProtectedRoom(usage.bytes, reusedBytesMax() / 3 * 2));
        move(usage, isReused ? reused : probation);
    }

    private boolean makeProtectedRoom(long bytes, long limit) {
        while (reused.bytes + bytes > limit || reused.files.size() >= FILES_MAX / 4 * 3) {
            if (reused.files.isEmpty()
                    || nanoClock.getAsLong() - reused.files.getFirst().usedAtNanos
                            < IDLE_AFTER.toNanos()) return false;
            move(reused.files.getFirst(), probation);
        }
        return true;
    }

    /** Leaves a quarter of the space for data to new files. */
    private long reusedBytesMax() {
        long available =
                usedBytes
                        + Math.min(bytesMax - usedBytes, diskHeadroom.getAsLong())
                        - indexes.bytes;
        return Math.max(0, available / 4 * 3);
    }

    private static void move(Usage usage, Tier to) {
        usage.tier.files.remove(usage);
        usage.tier.bytes -= usage.bytes;
        usage.tier = to;
        to.files.add(usage);
        to.bytes += usage.bytes;
    }

    /** Returns whether the share of the indexes has room, after any of a lower rank are evicted. */
    synchronized boolean hasRoomForIndex(long bytes, long rank) {
        long excess = indexExcess(bytes);
        for (Usage each : indexes.files) {
            if (excess <= 0 || each.rank >= rank) break;
            excess -= each.bytes;
        }
        return excess <= 0;
    }

    private long indexExcess(long bytes) {
        return Math.max(
                indexes.bytes + bytes - bytesMax / 2, indexes.files.size() < FILES_MAX ? 0 : 1);
    }

    /**
     * Adds an index file, or reserves more space for it. Returns false if there is no room.
     *
     * @param exists whether the bytes are already written
     */
    synchronized boolean growIndex(CacheFile file, long bytes, long rank, boolean exists) {
        if (!hasRoomForIndex(bytes, rank)) return false;
        evict(select(List.of(indexes), indexExcess(bytes), file));
        if (!makeRoom(
                file,
                bytes,
                exists ? Long.MAX_VALUE : diskHeadroom.getAsLong(),
                List.of(probation, reused))) return false;
        reserve(file, bytes, rank, indexes);
        if (exists) onWritten(file, bytes);
        return true;
    }

    private Usage reserve(CacheFile file, long bytes, long rank, Tier tierIfNew) {
        Usage usage =
                usages.computeIfAbsent(file, _ -> new Usage(file, rank, ++lastNumber, tierIfNew));
        usage.tier.files.add(usage);
        usage.tier.bytes += bytes;
        usage.bytes += bytes;
        usage.unwrittenBytes += bytes;
        usedBytes += bytes;
        unwrittenBytes += bytes;
        return usage;
    }

    /** The monitor ensures that no file is created after its removal. */
    synchronized FileChannel openForAppend(CacheFile file) throws IOException {
        Usage usage = usages.get(file);
        if (usage == null) throw new IOException("the file was evicted");
        Path directory = file.path.getParent();
        if (!usage.tier.equals(indexes) && directory != null && !Files.isDirectory(directory))
            Files.createDirectories(directory);
        return FileChannel.open(file.path, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    /** Records that reserved bytes are on the disk, or will not be written. */
    synchronized void onWritten(CacheFile file, long bytes) {
        Usage usage = usages.get(file);
        if (usage == null) return;
        usage.unwrittenBytes -= bytes;
        unwrittenBytes -= bytes;
    }

    /** Evicts nothing unless that frees enough space. */
    private boolean makeRoom(CacheFile growing, long bytes, long headroom, List<Tier> tiers) {
        if (bytes > bytesMax) return false;
        long excess = bytes - Math.min(bytesMax - usedBytes, headroom - unwrittenBytes);
        List<Usage> victims = select(tiers, excess, growing);
        if (victims.stream().mapToLong(each -> each.bytes).sum() < excess) return false;
        long usedBefore = usedBytes;
        evict(victims);
        return usedBefore - usedBytes >= excess; // a deletion can fail
    }

    /** Evicts at least this many bytes, or else all files. Indexes are evicted last. */
    synchronized void evict(long bytes) {
        evict(select(List.of(probation, reused, indexes), bytes, null));
    }

    private void evict(List<Usage> victims) {
        for (Usage each : victims) remove(each.file);
        evictions += victims.size();
    }

    /** Returns the first files of at least this total size, or else all of them. */
    private static List<Usage> select(List<Tier> tiers, long bytes, @Nullable CacheFile spared) {
        var found = new ArrayList<Usage>();
        long missing = bytes;
        for (Tier tier : tiers) {
            for (Usage each : tier.files) {
                if (missing <= 0) return found;
                if (each.file.equals(spared)) continue;
                found.add(each);
                missing -= each.bytes;
            }
        }
        return found;
    }

    /** Deletes a file. Returns false if it was already removed. */
    synchronized boolean remove(CacheFile file) {
        Usage usage = usages.get(file);
        if (usage == null) return false;
        forget(file);
        try {
            if (Files.exists(file.path)) Files.deleteIfExists(file.path);
        } catch (IOException failure) {
            usedBytes += usage.bytes;
            log.atWarn()
                    .addKeyValue("path", file.path)
                    .setCause(failure)
                    .log("failed to delete a file of the segment cache");
        }
        return true;
    }

    /** Stops managing a file, without deleting it. */
    synchronized void forget(CacheFile file) {
        Usage usage = usages.remove(file);
        if (usage == null) return;
        usage.tier.files.remove(usage);
        usage.tier.bytes -= usage.bytes;
        usedBytes -= usage.bytes;
        unwrittenBytes -= usage.unwrittenBytes;
        file.onRemoved();
    }

    /** Counts all space as used, because files of an unknown size are in the cache. */
    synchronized void disable() {
        usedBytes = bytesMax;
    }

    synchronized void removeData() {
        for (Usage each : select(List.of(probation, reused), Long.MAX_VALUE, null))
            remove(each.file);
    }

    long bytesMax() {
        return bytesMax;
    }

    /** Returns the reserved bytes, which include those that are not written yet. */
    synchronized long usedBytes() {
        return usedBytes;
    }

    synchronized long writtenBytes() {
        return usedBytes - unwrittenBytes;
    }

    synchronized long indexBytes() {
        return indexes.bytes;
    }

    synchronized long evictions() {
        return evictions;
    }
}
