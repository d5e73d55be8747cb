package io.lynse.coordinator.metadata;

import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.Command;
import io.lynse.model.request.Deadline;

import java.time.Duration;
import java.util.List;

/**
 * Wraps an authority and delays its changes. The results of proposals and confirmed reads through
 * this wrapper are visible immediately.
 */
public final class LaggingAuthority implements MetadataAuthority {

    private static final Duration POLL_TIMEOUT = Duration.ofMillis(100);

    private final MetadataAuthority source;
    private final Duration lag;
    private final InMemoryAuthority visible;
    private final Thread thread = Thread.ofVirtual().unstarted(this::follow);
    private volatile boolean closed;

    public LaggingAuthority(MetadataAuthority source, Duration lag) {
        this.source = source;
        this.lag = lag;
        visible = new InMemoryAuthority(source.image());
        thread.start();
    }

    private void follow() {
        ClusterImage seen = visible.image();
        while (!closed) {
            ClusterImage before = visible.image();
            seen = source.awaitChange(seen, Deadline.after(POLL_TIMEOUT));
            try {
                Thread.sleep(lag);
            } catch (InterruptedException stopped) {
                return;
            }
            visible.replace(before, seen);
        }
    }

    @Override
    public ClusterImage image() {
        return visible.image();
    }

    @Override
    public ClusterImage awaitNewer(ClusterImage known, Deadline deadline) {
        return visible.awaitNewer(known, deadline);
    }

    @Override
    public ClusterImage awaitChange(ClusterImage known, Deadline deadline) {
        return visible.awaitChange(known, deadline);
    }

    @Override
    public ClusterImage confirmedImage(Deadline deadline) {
        ClusterImage confirmed = source.confirmedImage(deadline);
        visible.replace(visible.image(), confirmed);
        return confirmed;
    }

    @Override
    public Accepted propose(Command command, Deadline deadline) {
        Accepted accepted = source.propose(command, deadline);
        visible.replace(visible.image(), accepted.image());
        return accepted;
    }

    @Override
    public List<String> owners() {
        return source.owners();
    }

    @Override
    public QuorumHealth quorumHealth() {
        return source.quorumHealth();
    }

    @Override
    public void close() {
        closed = true;
        thread.interrupt();
    }
}
