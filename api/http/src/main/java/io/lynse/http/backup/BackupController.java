package io.lynse.http.backup;

import io.lynse.http.backup.BackupJobs.BackupJob;
import io.lynse.http.codec.JsonObject;
import io.lynse.http.route.Destructive;
import io.lynse.http.route.Envelope;
import io.lynse.http.routetable.Access;
import io.lynse.http.routetable.RoutePolicy;
import io.lynse.maintenance.backup.BackupService;
import io.lynse.objectstore.backup.BackupCatalog;
import io.lynse.objectstore.backup.BackupReport;
import io.lynse.objectstore.layout.BucketLayout;

import org.springframework.stereotype.Controller;
import org.springframework.web.bind.annotation.PostMapping;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Map;

/**
 * {@code POST /cluster/backup/<command>}. Each command starts a job and responds with its state.
 */
@Controller
final class BackupController {
    private static final String NAME = "name";
    private static final Duration RESPONSE_WAIT = Duration.ofSeconds(1);
    private static final DateTimeFormatter DEFAULT_NAME =
            DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss", Locale.ROOT).withZone(ZoneOffset.UTC);

    private final BackupService backups;
    private final BackupJobs jobs;

    BackupController(BackupService backups, BackupJobs jobs) {
        this.backups = backups;
        this.jobs = jobs;
    }

    @PostMapping("/cluster/backup/create")
    @RoutePolicy(access = Access.ADMIN)
    Envelope create(JsonObject body) {
        body.allowOnly(NAME);
        String given = body.textOrNull(NAME);
        String name =
                given == null
                        ? DEFAULT_NAME.format(Instant.now())
                        : BucketLayout.requireBackupName(given);
        return startAdminJob(
                "backup_create", Map.of(NAME, name), progress -> backups.create(name, progress));
    }

    @PostMapping("/cluster/backup/list")
    @RoutePolicy(access = Access.READ)
    Envelope list(JsonObject body) {
        body.allowOnly();
        backups.requireAvailable();
        return state(jobs.start(Access.READ, "backup_list", Map.of(), _ -> backups.list()));
    }

    @PostMapping("/cluster/backup/verify")
    @RoutePolicy(access = Access.ADMIN)
    Envelope verify(JsonObject body) {
        String name = reference(body);
        return startAdminJob(
                "backup_verify", Map.of(NAME, name), progress -> backups.verify(name, progress));
    }

    @PostMapping("/cluster/backup/delete")
    @RoutePolicy(access = Access.ADMIN)
    @Destructive(members = NAME)
    Envelope delete(JsonObject body) {
        String name = reference(body);
        return startAdminJob(
                "backup_delete", Map.of(NAME, name), progress -> backups.delete(name, progress));
    }

    @PostMapping("/cluster/backup/sweep")
    @RoutePolicy(access = Access.ADMIN)
    @Destructive(members = "dry_run", conditions = "dry_run")
    Envelope sweep(JsonObject body) {
        boolean dryRun = body.flag("dry_run", false);
        return startAdminJob(
                "backup_sweep",
                Map.of("dry_run", dryRun),
                progress -> backups.sweep(dryRun, progress));
    }

    @PostMapping("/cluster/backup/progress")
    @RoutePolicy(access = Access.READ)
    Envelope progress(JsonObject body) {
        body.allowOnly("job");
        return state(jobs.require(body.text("job")));
    }

    private static String reference(JsonObject body) {
        body.allowOnly(NAME);
        String reference = body.text(NAME);
        var _ = BackupCatalog.nameOf(reference);
        return reference;
    }

    private Envelope startAdminJob(
            String action, Map<String, Object> fields, BackupJobs.JobAction work) {
        backups.requireAvailable();
        return state(jobs.start(Access.ADMIN, action, fields, work));
    }

    private static Envelope state(BackupJob job) {
        Envelope response = Envelope.of().with("job", job.id);
        BackupReport report = job.await(RESPONSE_WAIT).orElse(null);
        if (report == null)
            return response.with("state", "running").with("progress", job.progress());
        response.with("report", report.lines()).with("result", report.result());
        return report.error() == null
                ? response.with("state", "done")
                : response.with("state", "failed").with("error", report.error());
    }
}
