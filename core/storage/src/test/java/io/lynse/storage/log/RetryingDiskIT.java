package io.lynse.storage.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;
import io.lynse.testkit.disk.Change;
import io.lynse.testkit.disk.InterceptingFileSystem;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;

class RetryingDiskIT {
    @TempDir Path temporary;
    private final AtomicInteger failuresLeft = new AtomicInteger();

    @Test
    void appendsAndTruncationsWaitForAFileDescriptor() {
        try (WriteAheadLog log = open()) {
            failuresLeft.set(3);
            appendSeveralSegments(log);
            assertThat(log.sync(log.lastLsn()).join()).isEqualTo(new Lsn(40));
            assertThat(failuresLeft).hasNegativeValue();

            failuresLeft.set(3);
            log.truncateFrom(new Lsn(6));
        }
        try (WriteAheadLog log = open()) {
            assertThat(log.lastLsn()).isEqualTo(new Lsn(5));
        }
    }

    @Test
    void closingEndsTheWait() {
        WriteAheadLog log = open();
        failuresLeft.set(Integer.MAX_VALUE);
        appendSeveralSegments(log);
        var sync = log.sync(log.lastLsn());
        await().atMost(Duration.ofMinutes(1)).until(() -> failuresLeft.get() < Integer.MAX_VALUE);

        log.close();

        assertThat(sync).isCompletedExceptionally();
    }

    private static void appendSeveralSegments(WriteAheadLog log) {
        for (int i = 0; i < 40; i++) log.append(new Epoch(1), 1, 1, ByteBuffer.allocate(200));
    }

    private WriteAheadLog open() {
        Path directory =
                InterceptingFileSystem.path(
                        temporary.resolve("log"),
                        change -> {
                            if (change instanceof Change.Create
                                    && failuresLeft.getAndDecrement() > 0) {
                                throw new IOException("Too many open files");
                            }
                            return true;
                        });
        return WriteAheadLog.open(directory, LogScenario.SMALL);
    }
}
