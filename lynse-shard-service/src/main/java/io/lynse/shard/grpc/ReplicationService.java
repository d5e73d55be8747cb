package io.lynse.shard.grpc;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.metadata.MemberImage;
import io.lynse.model.NodeId;
import io.lynse.model.ShardGroupId;
import io.lynse.shard.replica.MemberDriver;
import io.lynse.wire.v1.Heard;
import io.lynse.wire.v1.MemberMessage;
import io.lynse.wire.v1.ReplicationGrpc;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Receives replication messages from the other members of the group. Flow control lets a sender run only a few messages ahead of processing. */
final class ReplicationService extends ReplicationGrpc.ReplicationImplBase {

    private static final int AHEAD = 16;

    private final MemberDriver member;
    private final Set<Incoming> open = ConcurrentHashMap.newKeySet();
    private volatile boolean stopping;

    ReplicationService(MemberDriver member) {
        this.member = member;
    }

    @Override
    public StreamObserver<MemberMessage> tell(StreamObserver<Heard> reply) {
        var call = Replies.toleratingCancel(reply);
        call.disableAutoRequest();
        call.request(1);
        var incoming = new Incoming(call);
        open.add(incoming);
        if (stopping) incoming.refuse(stops());
        return incoming;
    }

    /** Ends all streams, which would otherwise stay open as long as both members run. A peer that reconnects is refused, and so learns immediately that this node is down. */
    void endCalls() {
        stopping = true;
        open.forEach(incoming -> incoming.refuse(stops()));
    }

    private static LynseException stops() {
        return new LynseException(new LynseError.Unavailable("the node is stopping", Duration.ofSeconds(1)));
    }

    /** One inbound stream. gRPC delivers its events serially, but shutdown arrives on another thread. */
    private final class Incoming implements StreamObserver<MemberMessage> {

        private final ServerCallStreamObserver<Heard> call;
        private @Nullable MemberImage from;
        private boolean over;

        private Incoming(ServerCallStreamObserver<Heard> call) {
            this.call = call;
        }

        @Override
        public synchronized void onNext(MemberMessage message) {
            if (over) return;
            try {
                MemberImage known = from;
                if (known == null) {
                    from = introduced(message);
                    call.request(AHEAD);
                } else {
                    Replies.decoded("message", () -> {
                        member.received(known, message, () -> call.request(1));
                        return true;
                    });
                }
            } catch (RuntimeException refused) {
                refuse(refused);
            }
        }

        private synchronized void refuse(RuntimeException reason) {
            if (end()) return;
            call.onError(Replies.status(reason));
        }

        /** Marks the stream as ended, and returns whether it had already ended. */
        private boolean end() {
            boolean before = over;
            over = true;
            open.remove(this);
            return before;
        }

        private MemberImage introduced(MemberMessage message) {
            if (!message.hasIntroduction()) throw new LynseException(LynseError.invalid("introduction", "the first message of a stream must be an introduction"));
            var said = message.getIntroduction();
            return Replies.decoded("introduction", () -> {
                var group = new ShardGroupId(said.getGroup());
                if (!member.belongsTo(said.getClusterId(), group)) {
                    // The node may become a member soon, once its coordinator probes it.
                    throw new LynseException(new LynseError.Unavailable(
                            "this node is not a member of shard group " + group + " of cluster " + said.getClusterId(), Duration.ofSeconds(1)));
                }
                return new MemberImage(said.getUri(), new NodeId(said.getNodeId()));
            });
        }

        @Override
        public synchronized void onError(Throwable gone) {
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
