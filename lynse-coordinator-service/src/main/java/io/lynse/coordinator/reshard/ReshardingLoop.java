package io.lynse.coordinator.reshard;

import io.lynse.coordinator.collection.SwitchGate;
import io.lynse.coordinator.lease.Leadership;
import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.coordinator.reshard.ReshardingRun.Progress;
import io.lynse.coordinator.reshard.ReshardingRun.Stage;
import io.lynse.error.LynseException;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.CollectionImage;
import io.lynse.metadata.LeaseEpoch;
import io.lynse.metadata.Resharding;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.request.Deadline;
import io.lynse.model.reshard.CollectionAccess;
import io.lynse.objectstore.store.ObjectStoreException;
import io.lynse.task.PeriodicTask;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;

/**
 * Runs every resharding in the metadata while this coordinator is the leader. A failed run is
 * followed by another one. Thread-safe.
 */
public final class ReshardingLoop implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(ReshardingLoop.class);

    /** How long the source answers retries after the switch. A new leader starts it again. */
    public static final Duration GRACE_PERIOD = Duration.ofMinutes(10);

    private static final Duration INTERVAL = Duration.ofMillis(200);

    /** Bounds the time for which the idle thread outlives {@link #close}. */
    private static final Duration IDLE_WAIT = Duration.ofSeconds(10);

    private static final Duration STEP_TIMEOUT = Duration.ofMinutes(5);

    /** The longest seal. Clients' writes wait longer than this, so they outlast a failed switch. */
    private static final Duration SWITCH_TIMEOUT = Duration.ofSeconds(8);

    private static final Duration CANCELLATION_RETRY_DELAY = Duration.ofSeconds(2);
    private static final Duration BACKOFF_MAX = Duration.ofMinutes(1);

    /**
     * The state of a resharding on this leader.
     *
     * @param lastError why the last run failed; empty once the next run copies again
     * @param failures the failed runs since the start or the switch
     */
    public record Status(Progress progress, String lastError, int failures) {}

    private final MetadataAuthority authority;
    private final Leadership leadership;
    private final StepExecutor executor;
    private final SwitchGate switches;
    private final PeriodicTask task = new PeriodicTask("lynse-reshard", INTERVAL, this::startRuns);

    /** By the id of the target, which differs between two reshardings of a collection. */
    private final Map<CollectionId, Job> jobs = new ConcurrentHashMap<>();

    public ReshardingLoop(
            MetadataAuthority authority,
            Leadership leadership,
            StepExecutor executor,
            SwitchGate switches) {
        this.authority = authority;
        this.leadership = leadership;
        this.executor = executor;
        this.switches = switches;
    }

    public void start() {
        task.startNow();
    }

    @Override
    public void close() {
        task.close();
    }

    /** Returns empty unless the collection is being resharded and this is the leader. */
    public Optional<Status> status(CollectionId origin) {
        return job(origin).map(Job::status);
    }

    /** Drops the source as soon as no restore needs it. Has no effect before the switch. */
    public void endGracePeriod(CollectionId origin) {
        if (current(origin).filter(each -> each.requireResharding().isSwitched()).isPresent())
            job(origin).ifPresent(job -> job.graceEnded = true);
    }

    private Optional<Job> job(CollectionId origin) {
        return leadership.heldLease().isEmpty()
                ? Optional.empty()
                : current(origin).map(this::jobOf);
    }

    private Job jobOf(CollectionImage collection) {
        return jobs.computeIfAbsent(
                collection.requireResharding().target().id(),
                target -> new Job(collection.origin(), target));
    }

    private Optional<CollectionImage> current(CollectionId origin) {
        return authority
                .image()
                .collectionByOrigin(origin)
                .filter(each -> each.resharding() != null);
    }

    private void startRuns() {
        ClusterImage image = authority.image();
        var running = new HashMap<String, Runnable>();
        if (leadership.heldLease().isPresent()) {
            for (CollectionImage collection : authority.image().catalog().resharding()) {
                Job job = jobOf(collection);
                running.put(job.target.toString(), job::runOnce);
            }
        }
        jobs.keySet().removeIf(target -> !running.containsKey(target.toString()));
        task.startSubtasks(running);
        if (image.catalog().resharding().isEmpty()) {
            authority.awaitNewer(image, Deadline.after(IDLE_WAIT));
        }
    }

    /** The runs of one resharding. At most one is active. */
    private final class Job {
        private final CollectionId origin;
        private final CollectionId target;
        private volatile Progress progress = new Progress(Stage.STARTING, 0, 0);
        private volatile Progress shown = progress;
        private volatile String lastError = "";
        private volatile int failures;
        private volatile boolean graceEnded;

        // Only the active run accesses these fields.
        private @Nullable Deadline graceEnd;
        private boolean backedOff;
        private final Set<Stage> stagesAfterSwitch = EnumSet.noneOf(Stage.class);
        private boolean cancellationStarted;
        private int costlyFailures;

        Job(CollectionId origin, CollectionId target) {
            this.origin = origin;
            this.target = target;
        }

        Status status() {
            return new Status(shown, lastError, failures);
        }

        private Optional<CollectionImage> collection() {
            return current(origin)
                    .filter(each -> each.requireResharding().target().id().equals(target));
        }

        void runOnce() {
            LeaseEpoch lease = leadership.heldLease().orElse(null);
            CollectionImage collection = collection().orElse(null);
            if (lease == null || collection == null) return;
            Resharding.Phase phase = collection.requireResharding().phase();
            BooleanSupplier wanted = () -> isWanted(lease, phase);
            // A cancellation has no step at which it could back off without blocking clients.
            if (phase == Resharding.Phase.CANCELLING && cancellationStarted)
                waitWhile(Deadline.after(CANCELLATION_RETRY_DELAY), wanted);
            cancellationStarted = phase == Resharding.Phase.CANCELLING;
            try {
                if (run(collection, wanted) instanceof Step.Failed(String reason))
                    onFailure(collection, reason);
            } catch (LynseException | ObjectStoreException failed) {
                if (wanted.getAsBoolean())
                    onFailure(collection, String.valueOf(failed.getMessage()));
            } catch (RuntimeException unexpected) {
                // The task logs the cause. Without a backoff, every retry could seal the source.
                if (wanted.getAsBoolean()) onFailure(collection, "internal error: " + unexpected);
                throw unexpected;
            }
        }

        /** Returns false after a drop, a cancellation or the loss of the lease. */
        private boolean isWanted(LeaseEpoch lease, Resharding.Phase startedIn) {
            return !task.isClosed()
                    && leadership.heldLease().equals(Optional.of(lease))
                    && collection()
                            .map(each -> each.requireResharding().phase())
                            .filter(now -> now != Resharding.Phase.CANCELLING || now == startedIn)
                            .isPresent();
        }

        /** Returns the step at which the run has ended. */
        private Step run(CollectionImage collection, BooleanSupplier wanted) {
            var run = new ReshardingRun(origin, collection.requireResharding());
            Step step = run.first();
            Deadline switchEnd = null;
            backedOff = false;
            while (!(step instanceof Step.Done || step instanceof Step.Failed)) {
                observe(collection, run.progress());
                if (!backedOff && blocksNoClient(step)) {
                    backedOff = true;
                    waitWhile(backoff(), wanted);
                }
                // Waiting for a backup before the catch-up keeps the seal short.
                if (progress.stage() == Stage.INDEXING && step instanceof Step.ReadChecksums)
                    switches.awaitOpen(wanted);
                // The writes to a generation that a load has replaced need no deduplication.
                if (step instanceof Step.AwaitGracePeriod
                        && !collection.keepsReplacedGeneration()) {
                    if (graceEnd == null) graceEnd = Deadline.after(GRACE_PERIOD);
                    waitWhile(graceEnd, () -> !graceEnded && wanted.getAsBoolean());
                }
                // The drop follows the command that ends the resharding.
                if (!(step instanceof Step.Drop) && !wanted.getAsBoolean()) return step;
                Deadline deadline = Deadline.after(STEP_TIMEOUT);
                if (progress.stage() == Stage.SWITCHING) {
                    if (switchEnd == null) switchEnd = Deadline.after(SWITCH_TIMEOUT);
                    deadline = switchEnd;
                }
                step = executor.execute(step, collection, deadline);
            }
            return step;
        }

        /** A run backs off only when it has reopened the source. */
        private static boolean blocksNoClient(Step step) {
            return step instanceof Step.UploadCheckpoints
                    || step instanceof Step.UploadImage
                    || (step instanceof Step.Create create
                            && create.access().mode() == CollectionAccess.Mode.RECEIVING);
        }

        private Deadline backoff() {
            long seconds = (1L << Math.min(costlyFailures, 16)) / 4;
            return Deadline.after(Duration.ofSeconds(seconds)).atMost(BACKOFF_MAX);
        }

        private void waitWhile(Deadline end, BooleanSupplier condition) {
            while (!end.passed() && condition.getAsBoolean())
                authority.awaitNewer(authority.image(), end.atMost(INTERVAL));
        }

        private void observe(CollectionImage collection, Progress next) {
            Stage previous = progress.stage();
            progress = next;
            shown = next.following(shown);
            if (next.stage() == previous || next.stage() == Stage.STARTING) return;
            boolean switched =
                    next.stage() == Stage.UPLOADING || next.stage() == Stage.GRACE_PERIOD;
            // Each retry after the switch enters these stages again, which is no progress.
            if (switched && !stagesAfterSwitch.add(next.stage())) return;
            lastError = "";
            if (switched) {
                failures = 0;
                costlyFailures = 0;
            }
            if (collection.keepsReplacedGeneration()) return;
            log.atInfo()
                    .addKeyValue("collection", collection.name())
                    .addKeyValue("stage", next.stage())
                    .log("resharding reached a stage");
        }

        private void onFailure(CollectionImage collection, String reason) {
            if (!reason.equals(lastError)) {
                log.atWarn()
                        .addKeyValue("collection", collection.name())
                        .addKeyValue("stage", progress.stage())
                        .addKeyValue("reason", reason)
                        .log("resharding interrupted; it is retried");
            }
            lastError = reason;
            failures = failures + 1;
            // Waiting out an unavailable group must not lengthen the pause after its return.
            if (backedOff) costlyFailures++;
        }
    }
}
