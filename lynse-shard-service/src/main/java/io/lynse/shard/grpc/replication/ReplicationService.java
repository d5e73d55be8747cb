package io.lynse.shard.grpc.replication;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.metadata.MemberImage;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.shard.grpc.transport.Replies;
import io.lynse.shard.replica.MemberDriver;
import io.lynse.wire.v1.Heard;
import io.lynse.wire.v1.MemberMessage;
import io.lynse.wire.v1.ReplicationGrpc;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Receives replication messages from the other members of the group. Flow control lets a sender run
 * only a few messages ahead of processing. Calls run on a transport thread, and must not block.
 */
public final class ReplicationService extends ReplicationGrpc.ReplicationImplBase {

    private static final int PREFETCH_MESSAGES = 16;

    /** Messages are requested in batches, because each request wakes the transport thread. */
    private static final int MESSAGES_PER_REQUEST = 4;

    private final MemberDriver member;
    private final Set<InboundStream> openStreams = ConcurrentHashMap.newKeySet();
    private volatile boolean stopping;

    public ReplicationService(MemberDriver member) {
        this.member = member;
    }

    @Override
    public StreamObserver<MemberMessage> tell(StreamObserver<Heard> reply) {
        var call = Replies.toleratingCancel(reply);
        call.disableAutoRequest();
        call.request(1);
        var incoming = new InboundStream(call);
        openStreams.add(incoming);
        if (stopping) incoming.reject(stoppingError());
        return incoming;
    }

    /**
     * Ends all streams, which would otherwise stay open as long as both members run. A peer that
     * reconnects is refused, and so learns immediately that this node is down.
     */
    public void endCalls() {
        stopping = true;
        openStreams.forEach(incoming -> incoming.reject(stoppingError()));
    }

    private static LynseException stoppingError() {
        return new LynseException(
                new LynseError.Unavailable("the node is stopping", Duration.ofSeconds(1)));
    }

    /**
     * One inbound stream. gRPC delivers its events serially, but shutdown arrives on another
     * thread.
     */
    private final class InboundStream implements StreamObserver<MemberMessage> {

        private final ServerCallStreamObserver<Heard> call;
        private final AtomicInteger processed = new AtomicInteger();
        private @Nullable MemberImage from;
        private boolean ended;

        private InboundStream(ServerCallStreamObserver<Heard> call) {
            this.call = call;
        }

        @Override
        public synchronized void onNext(MemberMessage message) {
            if (ended) return;
            try {
                MemberImage sender = from;
                if (sender == null) {
                    from = readIntroduction(message);
                    call.request(PREFETCH_MESSAGES);
                } else {
                    Replies.decode(
                            "message",
                            () -> {
                                member.onMessage(sender, message, this::onProcessed);
                                return true;
                            });
                }
            } catch (RuntimeException failure) {
                reject(failure);
            }
        }

        private void onProcessed() {
            if (processed.incrementAndGet() % MESSAGES_PER_REQUEST == 0) {
                call.request(MESSAGES_PER_REQUEST);
            }
        }

        private synchronized void reject(RuntimeException reason) {
            if (end()) return;
            call.onError(Replies.status(reason));
        }

        /** Marks the stream as ended, and returns whether it had already ended. */
        private boolean end() {
            boolean before = ended;
            ended = true;
            openStreams.remove(this);
            return before;
        }

        private MemberImage readIntroduction(MemberMessage message) {
            if (!message.hasIntroduction()) {
                throw new LynseException(
                        LynseError.invalid(
                                "introduction",
                                "the first message of a stream must be an introduction"));
            }
            var introduction = message.getIntroduction();
            return Replies.decode(
                    "introduction",
                    () -> {
                        var group = new ShardGroupId(introduction.getGroup());
                        if (!member.belongsTo(introduction.getClusterId(), group)) {
                            // The node may become a member soon, once its coordinator probes it.
                            throw new LynseException(
                                    new LynseError.Unavailable(
                                            "this node is not a member of shard group "
                                                    + group
                                                    + " of cluster "
                                                    + introduction.getClusterId(),
                                            Duration.ofSeconds(1)));
                        }
                        return new MemberImage(
                                introduction.getUri(), new NodeId(introduction.getNodeId()));
                    });
        }

        @Override
        public synchronized void onError(Throwable failure) {
            end();
        }

        @Override
        public synchronized void onCompleted() {
            if (end()) return;
            call.onNext(Heard.getDefaultInstance());
            call.onCompleted();
        }
    }
}
