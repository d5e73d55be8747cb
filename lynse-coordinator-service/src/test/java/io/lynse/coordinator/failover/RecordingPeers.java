package io.lynse.coordinator.failover;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** A fake {@link CoordinatorPeers} that records the messages sent. */
public final class RecordingPeers implements CoordinatorPeers {

    /**
     * One recorded message.
     *
     * @param to {@code leader}, {@code others} or an address
     */
    public record Sent(String to, Message message) {}

    private final List<Sent> sent = new CopyOnWriteArrayList<>();

    public List<Sent> sent() {
        return sent;
    }

    @Override
    public void sendToLeader(Message message) {
        sent.add(new Sent("leader", message));
    }

    @Override
    public void broadcast(Message message) {
        sent.add(new Sent("others", message));
    }

    @Override
    public void sendTo(String uri, Message message) {
        sent.add(new Sent(uri, message));
    }
}
