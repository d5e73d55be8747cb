package io.lynse.node.app;

import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.metadata.ClusterImage;
import io.lynse.model.request.Deadline;
import io.lynse.shard.host.HostException;
import io.lynse.shard.host.ReplicaHost;
import io.lynse.task.PeriodicTask;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;

/** Passes each new metadata image to the replica host, which creates and deletes its members. */
final class MemberReconciler implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(MemberReconciler.class);

    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(2);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(30);

    private final MetadataAuthority authority;
    private final ReplicaHost host;
    private final PeriodicTask task =
            new PeriodicTask("lynse-member-reconciler", Duration.ZERO, this::reconcileAndWait);
    private final ReentrantLock reconciling = new ReentrantLock();
    private volatile @Nullable String notReadyReason = "has not created its replicas yet";
    private @Nullable String lastFailure;

    MemberReconciler(MetadataAuthority authority, ReplicaHost host) {
        this.authority = authority;
        this.host = host;
    }

    /**
     * Applies the current image on the calling thread, so that a failure ends the startup. Applies
     * later images in the background.
     */
    void start() {
        apply(authority.image());
        task.startNow();
    }

    /**
     * Returns why the node must not serve clients, or empty if it can. The text appears on an
     * unauthenticated route, so only the log names the clusters and the data directory.
     */
    Optional<String> notReadyReason() {
        return Optional.ofNullable(notReadyReason);
    }

    private void apply(ClusterImage image) {
        String rollback = authority.quorumHealth().rollback();
        if (rollback != null) host.suspendDeletions(rollback);
        host.reconcile(image);
        notReadyReason = null;
    }

    private void reconcileAndWait() {
        ClusterImage image = authority.image();
        // An unchanged image is applied again, so that the host retries what failed before.
        try {
            reconcile(image);
        } finally {
            var _ = authority.awaitLayoutChange(image, Deadline.after(RETRY_INTERVAL));
        }
    }

    private void reconcile(ClusterImage image) {
        reconciling.lock();
        try {
            if (task.isClosed()) return;
            apply(image);
            lastFailure = null;
        } catch (HostException foreign) {
            if (notReadyReason == null) {
                log.atError()
                        .addKeyValue("reason", foreign.getMessage())
                        .log(
                                "this node is not ready because it receives the metadata of another"
                                        + " cluster");
            }
            notReadyReason =
                    "receives the metadata of another cluster; check cluster.seeds, and see its"
                            + " log";
        } catch (RuntimeException failure) {
            if (!failure.toString().equals(lastFailure)) {
                log.atWarn()
                        .setCause(failure)
                        .log("cannot create or delete this node's replicas; retrying");
            }
            lastFailure = failure.toString();
        } finally {
            reconciling.unlock();
        }
    }

    /**
     * Waits until no image is being applied. Does not interrupt the thread, because an interrupt
     * would close the file channels it is using.
     */
    @Override
    public void close() throws InterruptedException {
        task.close();
        if (reconciling.tryLock(CLOSE_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS))
            reconciling.unlock();
    }
}
