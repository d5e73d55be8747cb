package io.lynse.storage.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;
import io.lynse.testkit.disk.FaultyDisk;

import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/** A base class for tests of a log on a disk that can be made to fail, fill up or stall. */
abstract class FaultyDiskLogFixture {

    static final Epoch ONE = new Epoch(1);

    final FaultyDisk disk = new FaultyDisk();
    WriteAheadLog log = open(disk);

    @BeforeEach
    void assertStartsEmpty() {
        assertThat(log.firstLsn()).isEqualTo(new Lsn(1));
        assertThat(log.lastLsn()).isEqualTo(Lsn.NONE);
        assertThat(log.epochs()).isEmpty();
    }

    @AfterEach
    void close() {
        log.close();
    }

    /**
     * Trims on a separate thread, so that the test fails instead of hanging if the trim waits for
     * disk space.
     */
    void trimTo(long lsn) {
        CompletableFuture<Void> trim =
                CompletableFuture.runAsync(
                        () -> log.retention().trimTo(new Lsn(lsn), RetentionLimits.DEFAULT));
        Awaitility.await().until(trim::isDone);
        trim.join();
    }

    void beforeNextOpen(Runnable task) {
        var done = new AtomicBoolean();
        disk.beforeOpen(() -> {
            if (done.compareAndSet(false, true)) task.run();
        });
    }

    Lsn append(Epoch epoch, int bytes) {
        return log.append(epoch, 1, 1, ByteBuffer.allocate(bytes));
    }

    List<LogEntry> entries(long from) {
        try (LogReader reader = log.read(new Lsn(from))) {
            return drain(reader);
        }
    }

    static List<LogEntry> drain(LogReader reader) {
        var all = new ArrayList<LogEntry>();
        for (@Nullable LogEntry entry = reader.next(); entry != null; entry = reader.next()) {
            all.add(entry);
        }
        return all;
    }

    void restart() {
        log.close();
        log = open(disk);
    }

    static WriteAheadLog open(FaultyDisk disk) {
        return open(disk, LogScenario.SMALL);
    }

    static WriteAheadLog open(FaultyDisk disk, LogSettings settings) {
        try {
            var ids = new Random(disk.changeCount());
            return WriteAheadLog.open(
                    new FaultyLogDisk(disk),
                    settings,
                    Runnable::run,
                    ids::nextLong,
                    Lsn.NONE.next());
        } catch (IOException impossible) {
            throw new AssertionError(impossible);
        }
    }
}
