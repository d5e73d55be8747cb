package io.lynse.engine.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.engine.TestEngine;
import io.lynse.model.collection.CollectionId;
import io.lynse.storage.entry.ApplyResult;
import io.lynse.testkit.disk.InterceptingFileSystem;
import io.lynse.wire.v1.EntryType;
import io.lynse.wire.v1.UpdateCollection;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Regression test for a race in group commit. The log can fsync an entry immediately after it is
 * appended, together with its neighbors. If the entry is applied before its future is registered,
 * neither that write nor any later one completes. On a disk with instant fsync, fewer than a
 * hundred writes expose the race.
 */
class WriteCompletionIT {

    private static final int WRITES = 60_000;

    @TempDir Path temporary;

    @Test
    void everyWriteCompletesWithInstantFsync() throws InterruptedException {
        // Skips the real fsync, so that the log is as fast as possible.
        Path instantFsync = InterceptingFileSystem.path(temporary, _ -> true);
        try (var engine = new TestEngine(instantFsync)) {
            CollectionId id = engine.create("c");
            var message =
                    UpdateCollection.newBuilder()
                            .setCollectionId(id.value())
                            .setDescription("d")
                            .build();
            var permits = new Semaphore(3);
            for (int i = 0; i < WRITES; i++) {
                assertThat(permits.tryAcquire(1, TimeUnit.MINUTES))
                        .as("the writes before %s complete", i)
                        .isTrue();
                CompletableFuture<ApplyResult> _ =
                        engine.send(EntryType.UPDATE_COLLECTION, message)
                                .whenComplete((_, _) -> permits.release());
            }
            assertThat(permits.tryAcquire(3, 1, TimeUnit.MINUTES))
                    .as("all writes complete")
                    .isTrue();
        }
    }
}
