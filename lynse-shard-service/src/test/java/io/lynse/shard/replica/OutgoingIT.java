package io.lynse.shard.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.metadata.MemberImage;
import io.lynse.model.Epoch;
import io.lynse.model.Lsn;
import io.lynse.model.NodeId;
import io.lynse.model.ShardGroupId;
import io.lynse.shard.membership.Fence;
import io.lynse.shard.replication.ReplicationMessage;
import io.lynse.storage.log.LogReader;
import io.lynse.storage.log.LogSettings;
import io.lynse.storage.log.WriteAheadLog;
import io.lynse.wire.v1.MemberMessage;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OutgoingIT {

    private static final ShardGroupId GROUP = new ShardGroupId("sg0");
    private static final Fence FENCE = new Fence(GROUP, new Epoch(1));
    private static final ReplicationMessage FENCED = new ReplicationMessage.Fenced(FENCE);
    private static final MemberImage OTHER = new MemberImage("http://b:1", new NodeId("b"));

    /** The listener of each connection that was opened. */
    private final LinkedBlockingQueue<Peers.Events> opened = new LinkedBlockingQueue<>();
    private final AtomicLong ahead = new AtomicLong(); // added to the system clock, in nanoseconds
    private final CompletableFuture<MemberImage> refused = new CompletableFuture<>();
    private final LinkedBlockingQueue<MemberMessage> told = new LinkedBlockingQueue<>();
    private final Peers peers = (_, _, events) -> {
        opened.add(events);
        return new ReadyLine();
    };
    private final Peers.Introduction introduction = new Peers.Introduction("cluster", GROUP, new MemberImage("http://a:1", new NodeId("a")));

    @TempDir
    Path folder;

    /** Otherwise an idle replica would learn half a second later that its primary is down. */
    @Test
    void whetherAnybodyStillListensIsAskedWhenALineBreaks() throws Exception {
        try (var outgoing = new Outgoing(OTHER, peers, introduction, new EmptyNode(), () -> System.nanoTime() + ahead.get())) {
            outgoing.send(FENCED);
            Peers.Events line = next();
            line.ready();
            ahead.addAndGet(Duration.ofSeconds(1).toNanos()); // the connection now counts as stable
            line.ended(false, "connection reset");
            next().ended(false, "connection reset"); // accepted by the process while it is being killed
            next().ended(true, "connection refused");
            assertThat(refused.get(1, TimeUnit.MINUTES)).isEqualTo(OTHER);
        }
    }

    /** By then, the local log may contain the next primary's entries. */
    @Test
    void whatIsReadWhileThisNodeCeasesToLeadIsNotSent() throws Exception {
        var leading = new CompletableFuture<Outgoing>();
        var read = new CompletableFuture<Lsn>();
        try (WriteAheadLog log = WriteAheadLog.open(folder, LogSettings.DEFAULT)) {
            log.append(new Epoch(2), 1, 1, ByteBuffer.allocate(1));
            var node = new EmptyNode() {
                @Override
                public LogReader read(Lsn from) {
                    leading.join().stopShipping();
                    read.complete(from);
                    return log.read(from);
                }
            };
            try (var outgoing = new Outgoing(OTHER, peers, introduction, node, System::nanoTime)) {
                leading.complete(outgoing);
                outgoing.ship(FENCE, 1, new Lsn(1));
                outgoing.send(FENCED);
                read.get(1, TimeUnit.MINUTES);
                outgoing.send(FENCED);
                for (int i = 0; i < 2; i++) assertThat(told.poll(1, TimeUnit.MINUTES)).isEqualTo(MessageWire.message(FENCED));
            }
        }
    }

    private Peers.Events next() throws InterruptedException {
        Peers.Events events = opened.poll(1, TimeUnit.MINUTES);
        assertThat(events).as("a new connection").isNotNull();
        return events;
    }

    private final class ReadyLine implements Peers.Line {
        @Override
        public boolean isReady() {
            return true;
        }

        @Override
        public void tell(MemberMessage message) {
            told.add(message);
        }

        @Override
        public void close() {}
    }

    private class EmptyNode implements Outgoing.Node {
        @Override
        public LogReader read(Lsn from) {
            throw new AssertionError("Unexpected log read");
        }

        @Override
        public Lsn committed() {
            return Lsn.NONE;
        }

        @Override
        public void refused(MemberImage by) {
            refused.complete(by);
        }

        @Override
        public void trimmed() {}

        @Override
        public void damaged(Lsn at, String reason) {}
    }
}
