package io.lynse.shard.grpc.replication;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.lynse.error.GrpcErrors;
import io.lynse.metadata.MemberImage;
import io.lynse.model.cluster.NodeId;
import io.lynse.shard.grpc.transport.NodeChannels;
import io.lynse.shard.replica.ReplicationPeers;
import io.lynse.shard.upload.StoreCheck;
import io.lynse.wire.v1.CheckStoreRequest;
import io.lynse.wire.v1.Heard;
import io.lynse.wire.v1.MemberMessage;
import io.lynse.wire.v1.ReplicationGrpc;
import io.lynse.wire.v1.ShardGrpc;

import org.jspecify.annotations.Nullable;

import java.net.ConnectException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Calls the other members of a group, with one channel per address. */
public final class GrpcPeers implements ReplicationPeers, StoreCheck, AutoCloseable {

    private static final Duration CHECK_TIMEOUT = Duration.ofSeconds(5);

    private final Function<String, ManagedChannel> connect;
    private final Map<String, ManagedChannel> channels = new ConcurrentHashMap<>();

    /**
     * Creates the client.
     *
     * @param connect opens an authenticated channel to {@code host:port}
     */
    public GrpcPeers(Function<String, ManagedChannel> connect) {
        this.connect = connect;
    }

    @Override
    public Connection open(Introduction introduction, MemberImage to, Listener events) {
        ManagedChannel channel = channels.computeIfAbsent(NodeChannels.address(to.uri()), connect);
        // Reconnect without backoff, so that a restarted node is found immediately and a failure
        // reflects the current state.
        if (channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
            channel.resetConnectBackoff();
        }
        var call = new Call(events);
        ReplicationGrpc.newStub(NodeChannels.toMember(channel, to.uri())).tell(call);
        NodeId self = introduction.self().nodeId();
        call.send(
                MemberMessage.newBuilder()
                        .setIntroduction(
                                MemberMessage.Introduction.newBuilder()
                                        .setClusterId(introduction.clusterId())
                                        .setGroup(introduction.group().value())
                                        .setUri(introduction.self().uri())
                                        .setNodeId(self == null ? "" : self.value()))
                        .build());
        return call;
    }

    @Override
    public Optional<String> check(String memberUri, String key) {
        ManagedChannel channel = channels.computeIfAbsent(NodeChannels.address(memberUri), connect);
        try {
            return Optional.of(
                    ShardGrpc.newBlockingStub(NodeChannels.toMember(channel, memberUri))
                            .withDeadlineAfter(CHECK_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                            .checkStore(CheckStoreRequest.newBuilder().setKey(key).build())
                            .getProblem());
        } catch (StatusRuntimeException failed) {
            return failed.getStatus().getCode() == Status.Code.UNIMPLEMENTED
                    ? Optional.of("its version does not support them; upgrade it")
                    : Optional.empty();
        }
    }

    @Override
    public void close() {
        channels.values().forEach(ManagedChannel::shutdownNow);
    }

    private static final class Call
            implements Connection, ClientResponseObserver<MemberMessage, Heard> {

        private final Listener events;
        private volatile @Nullable ClientCallStreamObserver<MemberMessage> out;

        private Call(Listener events) {
            this.events = events;
        }

        @Override
        public void beforeStart(ClientCallStreamObserver<MemberMessage> requests) {
            requests.setOnReadyHandler(events::onReady);
            out = requests;
        }

        private ClientCallStreamObserver<MemberMessage> out() {
            ClientCallStreamObserver<MemberMessage> requests = out;
            if (requests == null) throw new IllegalStateException("the call has not started");
            return requests;
        }

        @Override
        public boolean isReady() {
            return out().isReady();
        }

        @Override
        public void send(MemberMessage message) {
            try {
                out().onNext(message);
            } catch (IllegalStateException ended) {
                // The call has ended. Its listener is notified separately.
            }
        }

        @Override
        public void close() {
            out().cancel("replication stream closed by the sender", null);
        }

        @Override
        public void onNext(Heard ack) {}

        @Override
        public void onError(Throwable failure) {
            Status status = Status.fromThrowable(failure);
            events.onClosed(isConnectionRefused(status), GrpcErrors.describe(status));
        }

        @Override
        public void onCompleted() {
            events.onClosed(false, "the other member closed the stream");
        }

        /** Returns whether the host actively refused the connection, as opposed to a timeout. */
        private static boolean isConnectionRefused(Status status) {
            return status.getCause() instanceof ConnectException cause
                    && String.valueOf(cause.getMessage()).contains("Connection refused");
        }
    }
}
