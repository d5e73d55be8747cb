package io.lynse.shard.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.metadata.MemberImage;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.shard.membership.Fence;
import io.lynse.shard.replication.ReplicationMessage;
import io.lynse.storage.log.LogFrame;
import io.lynse.storage.log.LogReader;
import io.lynse.storage.log.LogSettings;
import io.lynse.storage.log.WriteAheadLog;
import io.lynse.wire.v1.MemberMessage;
import io.lynse.wire.v1.MemberMessage.EntryFrame;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.LockSupport;

class PeerSenderIT {

    private static final ShardGroupId GROUP = new ShardGroupId("sg0");
    private static final Fence FENCE = new Fence(GROUP, new Epoch(1));
    private static final ReplicationMessage FENCED = new ReplicationMessage.Fenced(FENCE);
    private static final MemberImage OTHER = new MemberImage("http://b:1", new NodeId("b"));

    /** The listener of each connection that was opened. */
    private final LinkedBlockingQueue<ReplicationPeers.Listener> opened =
            new LinkedBlockingQueue<>();

    // Added to the system clock, in nanoseconds.
    private final AtomicLong clockOffset = new AtomicLong();
    private final CompletableFuture<MemberImage> refused = new CompletableFuture<>();
    private final LinkedBlockingQueue<MemberMessage> sent = new LinkedBlockingQueue<>();
    private final ReplicationPeers peers =
            (_, _, events) -> {
                opened.add(events);
                return new ReadyConnection();
            };
    private final ReplicationPeers.Introduction introduction =
            new ReplicationPeers.Introduction(
                    "cluster", GROUP, new MemberImage("http://a:1", new NodeId("a")));

    @TempDir Path directory;

    /** Otherwise an idle replica would learn half a second later that its primary is down. */
    @Test
    void probesPeerAfterStableConnectionBreaks() throws Exception {
        try (var sender =
                new PeerSender(
                        OTHER,
                        peers,
                        introduction,
                        new EmptyNode(),
                        () -> System.nanoTime() + clockOffset.get())) {
            sender.send(FENCED);
            ReplicationPeers.Listener connection = nextConnection();
            connection.onReady();
            // The connection now counts as stable.
            clockOffset.addAndGet(Duration.ofSeconds(1).toNanos());
            connection.onClosed(false, "connection reset");
            // Accepted by the process while it is being killed.
            nextConnection().onClosed(false, "connection reset");
            nextConnection().onClosed(true, "connection refused");
            assertThat(refused.get(1, TimeUnit.MINUTES)).isEqualTo(OTHER);
        }
    }

    /** By then, the local log may contain the next primary's entries. */
    @Test
    void doesNotSendFrameReadWhileSteppingDown() throws Exception {
        var senderFuture = new CompletableFuture<PeerSender>();
        var read = new CompletableFuture<Lsn>();
        try (WriteAheadLog log = WriteAheadLog.open(directory, LogSettings.DEFAULT)) {
            log.append(new Epoch(2), 1, 1, ByteBuffer.allocate(1));
            var node =
                    new EmptyNode() {
                        @Override
                        public LogReader read(Lsn from) {
                            senderFuture.join().stopShipping();
                            read.complete(from);
                            return log.read(from);
                        }
                    };
            try (var sender = new PeerSender(OTHER, peers, introduction, node, System::nanoTime)) {
                senderFuture.complete(sender);
                sender.ship(FENCE, 1, new Lsn(1));
                sender.send(FENCED);
                read.get(1, TimeUnit.MINUTES);
                sender.send(FENCED);
                for (int i = 0; i < 2; i++) {
                    assertThat(sent.poll(1, TimeUnit.MINUTES))
                            .isEqualTo(MessageWire.message(FENCED));
                }
            }
        }
    }

    /** Small entries are sent directly if the sender is idle, and all others come from the log. */
    @Test
    void sendsEachEntryOnceAndInOrderOnBothPaths() throws Exception {
        var epoch = new Epoch(1);
        var random = new Random(1);
        try (WriteAheadLog log = WriteAheadLog.open(directory, LogSettings.DEFAULT)) {
            var node =
                    new EmptyNode() {
                        @Override
                        public LogReader read(Lsn from) {
                            return log.read(from);
                        }
                    };
            try (var sender = new PeerSender(OTHER, peers, introduction, node, System::nanoTime)) {
                sender.send(FENCED);
                assertThat(sent.poll(1, TimeUnit.MINUTES)).isNotNull();
                sender.ship(FENCE, 1, new Lsn(1));
                boolean isIdle = false;
                for (int i = 1; i <= 300; i++) {
                    ByteBuffer payload = ByteBuffer.allocate(Integer.BYTES).putInt(0, i);
                    Lsn lsn = log.append(epoch, 1, 1, payload);
                    // The type tells the two paths apart.
                    var frame = new LogFrame(lsn, epoch, 2, 1, Integer.BYTES, 0, true, payload);
                    boolean isLarge = !isIdle && random.nextInt(4) == 0;
                    sender.onLogAppended(isLarge ? null : frame);

                    EntryFrame received = sent.poll(1, TimeUnit.MINUTES).getFrame();
                    assertThat(received.getLsn()).isEqualTo(i);
                    assertThat(received.getData().asReadOnlyByteBuffer()).isEqualTo(payload);
                    if (isIdle)
                        assertThat(received.getEntryType()).as("sent directly").isEqualTo(2);
                    // Without this wait, the next entry races with the sender's thread.
                    isIdle = isLarge && random.nextBoolean();
                    if (isIdle) awaitIdleSender();
                }
                sender.send(FENCED);
                assertThat(sent.poll(1, TimeUnit.MINUTES)).isEqualTo(MessageWire.message(FENCED));
            }
        }
    }

    private static void awaitIdleSender() {
        String name = "lynse-to-" + OTHER.uri();
        await().pollInterval(1, TimeUnit.MILLISECONDS)
                .atMost(1, TimeUnit.MINUTES)
                .until(() ->
                        Thread.getAllStackTraces().keySet().stream()
                                .filter(thread -> thread.getName().equals(name))
                                .map(LockSupport::getBlocker)
                                .allMatch(Condition.class::isInstance));
    }

    private ReplicationPeers.Listener nextConnection() throws InterruptedException {
        ReplicationPeers.Listener events = opened.poll(1, TimeUnit.MINUTES);
        assertThat(events).as("a new connection").isNotNull();
        return events;
    }

    private final class ReadyConnection implements ReplicationPeers.Connection {
        @Override
        public boolean isReady() {
            return true;
        }

        @Override
        public void send(MemberMessage message) {
            sent.add(message);
        }

        @Override
        public void close() {}
    }

    private class EmptyNode implements PeerSender.Node {
        @Override
        public LogReader read(Lsn from) {
            throw new AssertionError("Unexpected log read");
        }

        @Override
        public Lsn committed() {
            return Lsn.NONE;
        }

        @Override
        public void onConnectionRefused(MemberImage member) {
            refused.complete(member);
        }

        @Override
        public void onLogTrimmed() {}

        @Override
        public void onLogUnreadable(Lsn at, RuntimeException cause) {}
    }
}
