package io.lynse.http.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.http.backup.BackupJobs.BackupJob;
import io.lynse.http.routetable.Access;
import io.lynse.objectstore.backup.BackupReport;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

class BackupJobsTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final BackupReport DONE = BackupReport.of("done", Map.of());

    private final BackupJobs jobs = new BackupJobs();

    @AfterEach
    void close() {
        jobs.close();
    }

    @Test
    void rejectsAJobWhileTooManyAreRunning() {
        var result = new CompletableFuture<BackupReport>();
        for (int i = 0; i < BackupJobs.RUNNING_MAX; i++)
            jobs.start(Access.ADMIN, "test", Map.of(), _ -> result.join());

        assertThatThrownBy(() -> jobs.start(Access.ADMIN, "test", Map.of(), _ -> DONE))
                .isInstanceOfSatisfying(
                        LynseException.class,
                        failed ->
                                assertThat(failed.error())
                                        .isInstanceOf(LynseError.Overloaded.class));
        result.complete(DONE);
    }

    @Test
    void readJobsNeitherBlockNorEvictAdminJobs() {
        BackupJob earlier = jobs.start(Access.ADMIN, "test", Map.of(), _ -> DONE);
        assertThat(earlier.await(TIMEOUT)).contains(DONE);
        for (int i = 0; i < BackupJobs.RETAINED_MAX; i++) {
            assertThat(jobs.start(Access.READ, "test", Map.of(), _ -> DONE).await(TIMEOUT))
                    .contains(DONE);
        }
        var result = new CompletableFuture<BackupReport>();
        for (int i = 0; i < BackupJobs.RUNNING_MAX; i++) {
            jobs.start(Access.READ, "test", Map.of(), _ -> result.join());
        }

        assertThat(jobs.start(Access.ADMIN, "test", Map.of(), _ -> DONE).await(TIMEOUT))
                .contains(DONE);
        assertThat(jobs.require(earlier.id)).isSameAs(earlier);
        result.complete(DONE);
    }

    @Test
    void evictsOnlyFinishedJobs() {
        var result = new CompletableFuture<BackupReport>();
        BackupJob running = jobs.start(Access.ADMIN, "test", Map.of(), _ -> result.join());
        var finished = new ArrayList<BackupJob>();
        for (int i = 0; i < BackupJobs.RETAINED_MAX; i++) {
            finished.add(jobs.start(Access.ADMIN, "test", Map.of(), _ -> DONE));
            assertThat(finished.getLast().await(TIMEOUT)).contains(DONE);
        }

        assertThat(jobs.require(running.id).await(Duration.ZERO)).isEmpty();
        assertThatThrownBy(() -> jobs.require(finished.getFirst().id))
                .isInstanceOf(LynseException.class);
        result.complete(DONE);
    }
}
