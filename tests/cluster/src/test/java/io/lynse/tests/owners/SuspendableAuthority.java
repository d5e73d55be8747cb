package io.lynse.tests.owners;

import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.coordinator.metadata.QuorumHealth;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.Command;
import io.lynse.model.request.Deadline;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Wraps a coordinator's metadata authority so that its watch can be suspended. While it is
 * suspended, the image advances only through the coordinator's own reads and proposals.
 */
final class SuspendableAuthority implements MetadataAuthority {

    private static final long POLL_MILLIS = 20;

    private final MetadataAuthority delegate;
    private volatile @Nullable ClusterImage frozenImage;

    SuspendableAuthority(MetadataAuthority delegate) {
        this.delegate = delegate;
    }

    void suspend() {
        frozenImage = delegate.image();
    }

    void resume() {
        frozenImage = null;
    }

    @Override
    public ClusterImage image() {
        ClusterImage frozen = frozenImage;
        return frozen != null ? frozen : delegate.image();
    }

    @Override
    public ClusterImage awaitNewer(ClusterImage known, Deadline deadline) {
        return await(now -> now.metaEpoch() > known.metaEpoch(), deadline);
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // every change creates a new image
    public ClusterImage awaitChange(ClusterImage known, Deadline deadline) {
        return await(now -> now != known, deadline);
    }

    private ClusterImage await(Predicate<ClusterImage> condition, Deadline deadline) {
        while (!condition.test(image()) && !deadline.passed()) {
            try {
                TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
                break;
            }
        }
        return image();
    }

    @Override
    public ClusterImage confirmedImage(Deadline deadline) {
        return advanceTo(delegate.confirmedImage(deadline));
    }

    @Override
    public Accepted propose(Command command, Deadline deadline) {
        Accepted accepted = delegate.propose(command, deadline);
        advanceTo(accepted.image());
        return accepted;
    }

    private synchronized ClusterImage advanceTo(ClusterImage image) {
        ClusterImage before = frozenImage;
        if (before != null && image.metaEpoch() >= before.metaEpoch()) frozenImage = image;
        return image;
    }

    @Override
    public List<String> owners() {
        return delegate.owners();
    }

    @Override
    public QuorumHealth quorumHealth() {
        return delegate.quorumHealth();
    }

    @Override
    public void close() {
        delegate.close();
    }
}
