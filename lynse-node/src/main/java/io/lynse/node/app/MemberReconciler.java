package io.lynse.node.app;

import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.metadata.ClusterImage;
import io.lynse.model.Deadline;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.function.Consumer;

/** Passes each new metadata image to the replica host, which creates and deletes its members. */
final class MemberReconciler implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(MemberReconciler.class);

    /** Bounds both the delay of {@link #close} and the time until a failed attempt is retried. */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(30);

    private final MetadataAuthority authority;
    private final Consumer<ClusterImage> host;
    private final Thread thread =
            Thread.ofPlatform().daemon().name("lynse-member-reconciler").unstarted(this::run);
    private volatile boolean closed;
    private volatile boolean reconciled;
    private @Nullable String lastFailure;

    MemberReconciler(MetadataAuthority authority, Consumer<ClusterImage> host) {
        this.authority = authority;
        this.host = host;
    }

    /**
     * Applies the current image on the calling thread, so that a failure ends the startup. Applies
     * later images in the background.
     */
    void start() {
        host.accept(authority.image());
        reconciled = true;
        thread.start();
    }

    /** Returns whether the host has applied at least one image. */
    boolean hasReconciled() {
        return reconciled;
    }

    private void run() {
        ClusterImage image = authority.image();
        // An unchanged image is applied again, so that the host retries what failed before.
        while (!closed) {
            reconcile(image);
            image = authority.awaitNewer(image, Deadline.after(POLL_INTERVAL));
        }
    }

    private void reconcile(ClusterImage image) {
        try {
            host.accept(image);
            lastFailure = null;
        } catch (RuntimeException failure) {
            if (!failure.toString().equals(lastFailure)) {
                log.atWarn()
                        .setCause(failure)
                        .log("cannot create or delete this node's replicas; retrying");
            }
            lastFailure = failure.toString();
        }
    }

    /**
     * Does not interrupt the thread, because an interrupt would close the file channels it is
     * using.
     */
    @Override
    public void close() throws InterruptedException {
        closed = true;
        if (thread.isAlive()) thread.join(CLOSE_TIMEOUT);
    }
}
