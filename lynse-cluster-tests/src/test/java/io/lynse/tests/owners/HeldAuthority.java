package io.lynse.tests.owners;

import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.coordinator.metadata.OwnersHealth;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.Command;
import io.lynse.model.Deadline;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Wraps a coordinator's metadata authority so that its watch can be suspended. While it is suspended, the image advances only through the coordinator's own reads and proposals. */
final class HeldAuthority implements MetadataAuthority {

    private static final long LOOK_MILLIS = 20;

    private final MetadataAuthority source;
    private volatile @Nullable ClusterImage held;

    HeldAuthority(MetadataAuthority source) {
        this.source = source;
    }

    void hold() {
        held = source.image();
    }

    void release() {
        held = null;
    }

    @Override
    public ClusterImage image() {
        ClusterImage shown = held;
        return shown != null ? shown : source.image();
    }

    @Override
    public ClusterImage newerThan(ClusterImage known, Deadline deadline) {
        return await(now -> now.metaEpoch() > known.metaEpoch(), deadline);
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // every change creates a new image
    public ClusterImage otherThan(ClusterImage known, Deadline deadline) {
        return await(now -> now != known, deadline);
    }

    private ClusterImage await(Predicate<ClusterImage> wanted, Deadline deadline) {
        while (!wanted.test(image()) && !deadline.passed()) {
            try {
                TimeUnit.MILLISECONDS.sleep(LOOK_MILLIS);
            } catch (InterruptedException stopped) {
                Thread.currentThread().interrupt();
                break;
            }
        }
        return image();
    }

    @Override
    public ClusterImage confirmed(Deadline deadline) {
        return shown(source.confirmed(deadline));
    }

    @Override
    public Accepted propose(Command command, Deadline deadline) {
        Accepted accepted = source.propose(command, deadline);
        shown(accepted.image());
        return accepted;
    }

    private synchronized ClusterImage shown(ClusterImage image) {
        ClusterImage before = held;
        if (before != null && image.metaEpoch() >= before.metaEpoch()) held = image;
        return image;
    }

    @Override
    public List<String> owners() {
        return source.owners();
    }

    @Override
    public OwnersHealth ownersHealth() {
        return source.ownersHealth();
    }

    @Override
    public void close() {
        source.close();
    }
}
