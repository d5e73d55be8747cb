package io.lynse.storage.resource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

@Tag("smoke")
class TaskGroupIT {

    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final CompletableFuture<Boolean> started = new CompletableFuture<>();
    private final CompletableFuture<Boolean> release = new CompletableFuture<>();

    @Test
    void closingAGroupCancelsOnlyItsOwnTasks() {
        try (var pool = TaskPool.fixed("test", 1)) {
            TaskGroup closed = pool.newGroup();
            TaskGroup open = pool.newGroup();
            var cancelled = new CompletableFuture<Boolean>();
            var kept = new CompletableFuture<Boolean>();
            open.execute(this::block);
            closed.execute(() -> cancelled.complete(true));
            open.execute(() -> kept.complete(true));

            closed.closeAndWait(); // does not wait for the blocked task of the other group
            release.complete(true);

            assertThat(kept).succeedsWithin(TIMEOUT);
            assertThat(cancelled).isNotDone();
            assertThat(closed.execute(() -> {})).isFalse();
        }
    }

    @Test
    void closeAndWaitReturnsAfterTheRunningTask() throws InterruptedException {
        try (var pool = TaskPool.fixed("test", 1)) {
            TaskGroup group = pool.newGroup();
            group.execute(this::block);
            assertThat(started).succeedsWithin(TIMEOUT);

            Thread closing = Thread.ofPlatform().start(group::closeAndWait);
            await().atMost(TIMEOUT).until(() -> closing.getState() == Thread.State.WAITING);
            release.complete(true);

            assertThat(closing.join(TIMEOUT)).isTrue();
        }
    }

    @Test
    void aBlockedTaskDoesNotDelayOthersInAnElasticPool() {
        try (var pool = TaskPool.elastic("test")) {
            pool.newGroup().execute(this::block);
            assertThat(started).succeedsWithin(TIMEOUT);

            pool.newGroup().execute(() -> release.complete(true));

            assertThat(release).succeedsWithin(TIMEOUT);
        }
    }

    @Test
    void aClosedPoolRejectsTasks() {
        var pool = TaskPool.fixed("test", 1);
        TaskGroup other = pool.newGroup();

        pool.exclusiveGroup().close();

        assertThat(other.execute(() -> {})).isFalse();
    }

    private void block() {
        started.complete(true);
        release.join();
    }
}
