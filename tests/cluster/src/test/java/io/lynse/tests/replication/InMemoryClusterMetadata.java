package io.lynse.tests.replication;

import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.coordinator.metadata.QuorumHealth;
import io.lynse.error.LynseException;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.Command;
import io.lynse.metadata.Decision;
import io.lynse.model.request.Deadline;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/**
 * One coordinator's access to in-memory metadata. It has no watch, so its image advances only
 * through its own confirmed reads and accepted proposals.
 */
final class InMemoryClusterMetadata implements MetadataAuthority {
    private final AtomicReference<ClusterImage> committed;
    private final AtomicReference<@Nullable Runnable> beforeConfirmation = new AtomicReference<>();
    private ClusterImage image;

    InMemoryClusterMetadata(AtomicReference<ClusterImage> committed) {
        this.committed = committed;
        this.image = committedImage();
    }

    private ClusterImage committedImage() {
        return Objects.requireNonNull(committed.get());
    }

    void beforeNextConfirmation(Runnable action) {
        beforeConfirmation.set(action);
    }

    @Override
    public synchronized ClusterImage image() {
        return image;
    }

    @Override
    public synchronized ClusterImage awaitNewer(ClusterImage known, Deadline deadline) {
        try {
            while (image.metaEpoch() <= known.metaEpoch() && !deadline.passed()) {
                TimeUnit.NANOSECONDS.timedWait(this, deadline.remainingNanos());
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
        return image;
    }

    @Override
    public ClusterImage awaitChange(ClusterImage known, Deadline deadline) {
        return awaitNewer(known, deadline);
    }

    @Override
    public ClusterImage confirmedImage(Deadline deadline) {
        Runnable action = beforeConfirmation.getAndSet(null);
        if (action != null) action.run();
        return catchUp();
    }

    synchronized ClusterImage catchUp() {
        image = committedImage();
        notifyAll();
        return image;
    }

    @Override
    public Accepted propose(Command command, Deadline deadline) {
        while (true) {
            ClusterImage before = committedImage();
            switch (Decision.decide(before, command)) {
                case Decision.Rejected(var error) -> throw new LynseException(error);
                case Decision.Accepted(var records) -> {
                    ClusterImage after = before;
                    for (var record : records) after = after.apply(record);
                    if (committed.compareAndSet(before, after))
                        return new Accepted(records, catchUp());
                }
            }
        }
    }

    @Override
    public List<String> owners() {
        return List.of();
    }

    @Override
    public QuorumHealth quorumHealth() {
        return new QuorumHealth(List.of(), null);
    }

    @Override
    public void close() {}
}
