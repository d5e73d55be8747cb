package io.lynse.shard.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;

class DiskUsageIT {

    @TempDir Path directory;

    @Test
    void sumsNestedFiles() throws IOException {
        Files.write(directory.resolve("a"), new byte[10]);
        Files.write(Files.createDirectory(directory.resolve("nested")).resolve("b"), new byte[5]);
        assertThat(DiskUsage.bytes(directory)).isEqualTo(15);
        assertThat(DiskUsage.bytes(directory.resolve("missing"))).isZero();
    }

    @Test
    void countsRemainingFilesWhileOthersAreDeleted() throws Exception {
        Files.write(directory.resolve("stable"), new byte[100]);
        var churn =
                new FutureTask<Boolean>(() -> {
                    for (int i = 0; i < 2000; i++) {
                        Files.delete(Files.createFile(directory.resolve("empty" + i)));
                    }
                    return true;
                });
        Thread.ofPlatform().start(churn);
        try {
            do {
                assertThat(DiskUsage.bytes(directory)).isEqualTo(100);
            } while (!churn.isDone());
        } finally {
            churn.get();
        }
    }

    @Test
    void walksManyCollectionFilesOnlyOnceAMinute() throws IOException {
        var nanos = new AtomicLong();
        var usage = new DiskUsage(directory, nanos::get);
        Path collection = Files.createDirectories(directory.resolve("collections/1"));
        assertThat(usage.totalBytes()).isZero();
        int files = DiskUsage.UNCACHED_FILES_MAX + 1;
        for (int i = 0; i < files; i++) Files.write(collection.resolve("f" + i), new byte[1]);
        assertThat(usage.totalBytes()).isEqualTo(files);

        Files.write(collection.resolve("later"), new byte[100]);
        Files.write(directory.resolve("catalog"), new byte[10]);
        assertThat(usage.totalBytes()).isEqualTo(files + 10);
        nanos.set(Duration.ofMinutes(1).toNanos());
        assertThat(usage.totalBytes()).isEqualTo(files + 110);
    }
}
