package io.lynse.streams;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.streams.segment.Compression;
import io.lynse.testkit.disk.InterceptingFileSystem;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

class FlushBacklogIT {
    @TempDir Path directory;

    @Test
    void applyWaitsForASlowFlushFarBelowTheBudget() {
        var flushMayProceed = new CompletableFuture<Boolean>();
        Path gated =
                InterceptingFileSystem.path(
                        directory.resolve("node"),
                        change ->
                                !change.path().toString().endsWith(".seg")
                                        || flushMayProceed.join());
        try (var node =
                new TestStreams(gated, new StreamSettings(Compression.LZ4, 10_000, 1 << 20))) {
            try {
                node.append("main", "x".repeat(12_000));
                node.append("main", "y".repeat(12_000));
                var blocked = CompletableFuture.runAsync(() -> node.append("main", "third"));
                assertThatThrownBy(() -> blocked.get(300, TimeUnit.MILLISECONDS))
                        .isInstanceOf(TimeoutException.class);

                flushMayProceed.complete(true);
                blocked.join();
            } finally {
                flushMayProceed.complete(true);
            }
            assertThat(node.events("main")).hasSize(3);
        }
    }
}
