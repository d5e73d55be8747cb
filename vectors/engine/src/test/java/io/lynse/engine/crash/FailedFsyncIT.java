package io.lynse.engine.crash;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.engine.EngineSettings;
import io.lynse.engine.TestEngine;
import io.lynse.engine.flush.FlushObserver;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.row.Ids;
import io.lynse.storage.log.LogSettings;
import io.lynse.testkit.disk.Change;
import io.lynse.testkit.disk.DiskWatcher;
import io.lynse.testkit.disk.InterceptingFileSystem;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;

/** Tests what writers receive after an fsync of the write-ahead log has failed. */
class FailedFsyncIT {

    /**
     * An idle log fsyncs a marker. That fsync must not receive the failure that is meant for a
     * write.
     */
    private static final LogSettings WITHOUT_IDLE_MARKER =
            new LogSettings(
                    LogSettings.DEFAULT.segmentBytes(),
                    LogSettings.DEFAULT.frameBytesMax(),
                    LogSettings.DEFAULT.pendingBytesMax(),
                    Duration.ofDays(1));

    @TempDir Path directory;

    @Test
    void theWriteHasAnUnknownOutcomeAndLaterWritesAreRejected() {
        var failNextSync = new AtomicBoolean();
        DiskWatcher disk =
                change -> {
                    if (change instanceof Change.Sync(Path file)
                            && file.toString().endsWith(".wal")
                            && failNextSync.getAndSet(false)) {
                        throw new IOException("Input/output error");
                    }
                    return true;
                };
        CollectionId id;
        var settings = EngineSettings.of(InterceptingFileSystem.path(directory, disk));
        try (var engine = new TestEngine(settings, WITHOUT_IDLE_MARKER, FlushObserver.NONE)) {
            id = engine.create("c");
            engine.add(id, Ids.of(1), new float[] {1});
            failNextSync.set(true);

            assertFails(engine, id, 2, LynseError.OutcomeUnknown.class);
            assertFails(engine, id, 3, LynseError.Unavailable.class);
        }
        try (var engine = new TestEngine(directory)) {
            assertThat(engine.engine().hasRow(id, Ids.of(1).get(0))).isTrue();
            assertThat(engine.engine().hasRow(id, Ids.of(3).get(0))).isFalse();
        }
    }

    private static void assertFails(
            TestEngine engine, CollectionId id, long row, Class<? extends LynseError> expected) {
        assertThatThrownBy(() -> engine.add(id, Ids.of(row), new float[] {row}))
                .isInstanceOfSatisfying(
                        LynseException.class,
                        failure -> assertThat(failure.error()).isInstanceOf(expected));
    }
}
