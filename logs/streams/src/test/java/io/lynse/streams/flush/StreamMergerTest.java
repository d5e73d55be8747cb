package io.lynse.streams.flush;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.storage.resource.TaskPool;
import io.lynse.streams.block.StreamTable;
import io.lynse.streams.commit.StreamDirectory;
import io.lynse.streams.remote.SegmentCache;
import io.lynse.streams.segment.Compression;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;

class StreamMergerTest {

    @Test
    void aReplicaUsesOneThreadOfThePoolAndLosesNoRequest(@TempDir Path path) {
        var started = new Semaphore(0);
        var finish = new CompletableFuture<Boolean>();
        var passes = new AtomicInteger();
        try (var pool = TaskPool.lowPriority("merge", 2);
                var directory = new StreamDirectory(path);
                var cache = SegmentCache.withoutStore();
                var merger =
                        new StreamMerger(
                                new StreamTable(directory, cache, null),
                                new SegmentOutput(directory, Compression.LZ4, () -> 0, () -> false),
                                1,
                                pool.newGroup(),
                                new StreamCounters())) {
            // Each pass starts with the disk check, where the first pass blocks.
            merger.start(
                    () -> {
                        boolean isFirst = passes.incrementAndGet() == 1;
                        started.release();
                        return isFirst && finish.join();
                    },
                    () -> false,
                    () -> {});
            started.acquireUninterruptibly();

            merger.request();
            var passesMeanwhile = new CompletableFuture<Integer>();
            pool.newGroup().execute(() -> passesMeanwhile.complete(passes.get()));
            int concurrent = passesMeanwhile.join();
            finish.complete(false);

            assertThat(concurrent).isOne();
            started.acquireUninterruptibly();
        }
        assertThat(passes).hasValue(2);
    }
}
