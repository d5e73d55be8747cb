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

/** What other members of the group tell this one. A caller gets to send as many messages as are taken, and a few more. */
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

    /** Ends what would go on for as long as both members run. Whoever calls again finds nobody, and knows at once that this one is gone. */
    void endCalls() {
        stopping = true;
        open.forEach(incoming -> incoming.refuse(stops()));
    }

    private static LynseException stops() {
        return new LynseException(new LynseError.Unavailable("this node stops", Duration.ofSeconds(1)));
    }

    /** One call. gRPC delivers it on one thread at a time; the end of this node comes on another. */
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

        /** @return whether it had ended before */
        private boolean end() {
            boolean before = over;
            over = true;
            open.remove(this);
            return before;
        }

        private MemberImage introduced(MemberMessage message) {
            if (!message.hasIntroduction()) throw new LynseException(LynseError.invalid("introduction", "whoever tells something says first who it is"));
            var said = message.getIntroduction();
            return Replies.decoded("introduction", () -> {
                var group = new ShardGroupId(said.getGroup());
                if (!member.belongsTo(said.getClusterId(), group)) {
                    // It may be one soon: its coordinator has not come by yet.
                    throw new LynseException(new LynseError.Unavailable(
                            "this node is no member of shard group " + group + " of cluster " + said.getClusterId(), Duration.ofSeconds(1)));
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
