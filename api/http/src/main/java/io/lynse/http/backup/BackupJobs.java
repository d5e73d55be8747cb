package io.lynse.http.backup;

import io.lynse.error.IoErrors;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.http.routetable.Access;
import io.lynse.objectstore.backup.BackupReport;
import io.lynse.objectstore.store.ObjectStoreException;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;

import java.time.Duration;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Runs backup commands in the background, because they can outlast any request timeout. Jobs exist
 * only in this process's memory. An admin job is audited when it begins and when it ends.
 */
final class BackupJobs implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(BackupJobs.class);

    static final int RUNNING_MAX = 8;
    static final int RETAINED_MAX = 32;

    /** One command. It passes a description of its progress to the consumer. */
    interface JobAction extends Function<Consumer<String>, BackupReport> {}

    /** A running or finished command. */
    static final class BackupJob {
        final String id = UUID.randomUUID().toString();
        private final CountDownLatch finished = new CountDownLatch(1);
        private volatile String progress = "starting";
        private volatile @Nullable BackupReport report;

        String progress() {
            return progress;
        }

        /** Returns the report, or empty if the job is still running after the wait. */
        Optional<BackupReport> await(Duration wait) {
            try {
                if (!finished.await(wait.toMillis(), TimeUnit.MILLISECONDS))
                    return Optional.empty();
            } catch (InterruptedException stopping) {
                Thread.currentThread().interrupt();
            }
            return Optional.ofNullable(report);
        }
    }

    private final Map<Access, Map<String, BackupJob>> jobsByAccess = new EnumMap<>(Access.class);
    // Platform threads, because checksums would occupy the carrier of a virtual thread.
    private final ExecutorService threads =
            Executors.newThreadPerTaskExecutor(
                    Thread.ofPlatform().daemon().name("lynse-backup-", 0).factory());

    /**
     * Starts a job.
     *
     * @param access the access that the command requires. The limits apply to each level
     *     separately, so that a read key cannot block an administrator's jobs or evict their
     *     reports.
     * @throws LynseException Overloaded if too many jobs are running
     */
    synchronized BackupJob start(
            Access access, String action, Map<String, Object> fields, JobAction work) {
        Map<String, BackupJob> jobs =
                jobsByAccess.computeIfAbsent(access, _ -> new LinkedHashMap<>());
        List<BackupJob> finished =
                jobs.values().stream().filter(job -> job.report != null).toList();
        if (jobs.size() - finished.size() >= RUNNING_MAX) {
            throw new LynseException(
                    new LynseError.Overloaded(
                            RUNNING_MAX
                                    + " backup commands are running; retry when one has finished",
                            Duration.ofSeconds(5)));
        }
        if (jobs.size() >= RETAINED_MAX) jobs.remove(finished.getFirst().id);
        var job = new BackupJob();
        threads.execute(() -> {
            boolean audited = access == Access.ADMIN;
            if (audited) audit(action, fields, "begun");
            BackupReport report = run(work, job);
            String outcome = report.error() == null ? "done" : "failed: " + report.error();
            if (audited) audit(action, fields, outcome);
            job.report = report;
            job.finished.countDown();
        });
        jobs.put(job.id, job);
        return job;
    }

    synchronized BackupJob require(String id) {
        for (Map<String, BackupJob> jobs : jobsByAccess.values()) {
            BackupJob job = jobs.get(id);
            if (job != null) return job;
        }
        throw new LynseException(
                new LynseError.NotFound(
                        "backup job",
                        "the server has restarted, or the leader has changed. Check the outcome"
                                + " with lynse backup list"));
    }

    private static BackupReport run(JobAction work, BackupJob job) {
        try {
            return work.apply(progress -> job.progress = progress);
        } catch (LynseException failed) {
            return BackupReport.failed(failed.error().message());
        } catch (ObjectStoreException failed) {
            return BackupReport.failed(IoErrors.describe(failed));
        } catch (RuntimeException unexpected) {
            log.atError().setCause(unexpected).log("unexpected error in a backup command");
            return BackupReport.failed("internal error; see the server's log");
        }
    }

    private static void audit(String action, Map<String, Object> fields, String outcome) {
        LoggingEventBuilder event = log.atInfo().addKeyValue("action", action);
        for (var field : fields.entrySet())
            event = event.addKeyValue(field.getKey(), field.getValue());
        event.addKeyValue("outcome", outcome).log("audit");
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
