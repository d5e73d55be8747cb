package io.lynse.shard.host;

import io.lynse.engine.EngineSettings;
import io.lynse.model.cluster.HostDisk;
import io.lynse.model.request.Deadline;
import io.lynse.shard.metrics.DiskUsage;
import io.lynse.storage.disk.DiskBudget;
import io.lynse.storage.disk.DiskSpace;
import io.lynse.storage.disk.Watermarks;

import org.jspecify.annotations.Nullable;

import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;

/**
 * Measures a host's disk for placement. The free space is current. The sizes of the members are
 * refreshed in the background, because a liveness poll must not wait for a directory walk.
 * Thread-safe.
 */
final class HostDiskMeter {

    private static final Duration REFRESH_INTERVAL_MIN = Duration.ofSeconds(1);
    private static final Duration REFRESH_INTERVAL_MAX = Duration.ofSeconds(30);

    /** Keeps the walks near 1% of the time. */
    private static final int PAUSE_PER_WALK = 100;

    /**
     * After a smaller change of the free space, the sizes are refreshed at the longest interval.
     */
    private static final long CHANGE_BYTES_MIN = 64 << 10;

    private final DiskSpace disk;
    private final @Nullable Watermarks configured;
    private final DiskBudget budget;
    private final AtomicBoolean refreshing = new AtomicBoolean();
    private final Map<Path, DiskUsage> usages = new ConcurrentHashMap<>();
    private volatile Map<Path, Long> sizes = Map.of();
    private volatile Deadline nextRefresh = Deadline.after(Duration.ZERO);
    private volatile Deadline sizesExpire = Deadline.after(Duration.ZERO);
    private volatile long freeBytesAtRefresh;

    HostDiskMeter(EngineSettings settings, DiskBudget budget) {
        disk = DiskSpace.of(settings.directory());
        configured = settings.diskWatermarks();
        this.budget = budget;
    }

    /** Returns the state of the disk, or null if the file system cannot be queried. */
    @Nullable HostDisk measure(List<Path> members) {
        var memberBytes = new HashMap<String, Long>();
        sizes.forEach((member, bytes) ->
                memberBytes.put(
                        String.valueOf(member.getFileName()),
                        bytes + budget.reservedBytes(member)));
        try {
            long freeBytes = disk.freeBytes();
            maybeStartRefresh(members, freeBytes);
            long unavailable =
                    budget.reservedBytes()
                            + Watermarks.orDefaults(configured, disk).softFreeBytes();
            return new HostDisk(
                    disk.totalBytes(), freeBytes + budget.cacheBytes() - unavailable, memberBytes);
        } catch (UncheckedIOException failure) {
            return null; // The members' disk guards log the failure.
        }
    }

    private void maybeStartRefresh(List<Path> members, long freeBytes) {
        boolean outdated =
                sizesExpire.passed()
                        || Math.abs(freeBytes - freeBytesAtRefresh) >= CHANGE_BYTES_MIN
                        || !sizes.keySet().equals(Set.copyOf(members));
        if (!outdated || !nextRefresh.passed() || !refreshing.compareAndSet(false, true)) return;
        freeBytesAtRefresh = freeBytes;
        sizesExpire = Deadline.after(REFRESH_INTERVAL_MAX);
        Thread.ofPlatform().daemon().name("lynse-member-sizes").start(() -> refresh(members));
    }

    /** Measures the directories of the members now. */
    void refresh(List<Path> members) {
        long start = System.nanoTime();
        try {
            usages.keySet().retainAll(members);
            sizes =
                    members.stream()
                            .collect(Collectors.toMap(member -> member, this::measureBytes));
        } finally {
            long pauseNanos = PAUSE_PER_WALK * (System.nanoTime() - start);
            nextRefresh =
                    Deadline.after(
                            Duration.ofNanos(
                                    Math.clamp(
                                            pauseNanos,
                                            REFRESH_INTERVAL_MIN.toNanos(),
                                            REFRESH_INTERVAL_MAX.toNanos())));
            refreshing.set(false);
        }
    }

    private long measureBytes(Path member) {
        return usages.computeIfAbsent(member, DiskUsage::new).totalBytes();
    }
}
