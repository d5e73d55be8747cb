package io.lynse.shard.metadata.raft;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.lynse.error.GrpcErrors;
import io.lynse.wire.v1.RaftExchangeGrpc;
import io.lynse.wire.v1.RaftExchangeGrpc.RaftExchangeBlockingStub;
import io.lynse.wire.v1.RaftExchangeGrpc.RaftExchangeStub;
import io.lynse.wire.v1.RaftMessage;

import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexReplyProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.server.protocol.RaftServerAsynchronousProtocol;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.thirdparty.com.google.protobuf.Parser;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;

/**
 * Sends the elections, log appends and reads of Ratis to the other owners. One batch per follower
 * is in flight at a time, as the default appender of Ratis does.
 */
final class RaftOutbound implements RaftServerRpc, RaftServerAsynchronousProtocol {

    /**
     * Multiplies the timeout for Raft snapshot chunks. Each chunk is written and fsynced, and the
     * last one makes the follower reload its state.
     */
    private static final int RAFT_SNAPSHOT_TIMEOUT_FACTOR = 10;

    /** A larger batch gets proportionally more time. */
    private static final int APPEND_BYTES_PER_TIMEOUT = 2 << 20;

    private final SharedPortRpc type;
    private final SharedPortRpc.Link link;
    private final RaftServer server;
    private final long timeoutMillis;
    private final PeerFailures failures;
    private final Map<RaftPeerId, String> addresses = new ConcurrentHashMap<>();

    RaftOutbound(SharedPortRpc type, SharedPortRpc.Link link, RaftServer server) {
        this.type = type;
        this.link = link;
        this.server = server;
        this.failures = new PeerFailures(link.nodeNames());
        this.timeoutMillis =
                RaftServerConfigKeys.Rpc.requestTimeout(server.getProperties())
                        .toLong(TimeUnit.MILLISECONDS);
    }

    @Override
    public RpcType getRpcType() {
        return type;
    }

    /**
     * Returns a placeholder. Other owners use the address in their configuration, and Ratis uses
     * this one only to label its own peer.
     */
    @Override
    public InetSocketAddress getInetSocketAddress() {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    }

    @Override
    public void start() {
        link.inbound().open(server);
    }

    @Override
    public void close() {
        link.inbound().close();
    }

    /**
     * Called for every configuration that Ratis sees. The peer map of Ratis would keep the first
     * address of each peer forever.
     */
    @Override
    public void addRaftPeers(Collection<RaftPeer> configured) {
        for (RaftPeer peer : configured) {
            String before = addresses.put(peer.getId(), peer.getAddress());
            if (before != null && !before.equals(peer.getAddress())) link.channels().drop(before);
        }
    }

    /** Does nothing, because channels reconnect automatically. See {@link #failure}. */
    @Override
    public void handleException(RaftPeerId peer, Exception failure, boolean reconnect) {}

    @Override
    public RequestVoteReplyProto requestVote(RequestVoteRequestProto vote) throws IOException {
        VoteFile.syncVote(server, vote); // a candidate has voted for itself

        return call(
                vote.getServerRequest(),
                vote,
                timeoutMillis,
                RaftExchangeBlockingStub::requestVote,
                RequestVoteReplyProto.parser());
    }

    @Override
    public AppendEntriesReplyProto appendEntries(AppendEntriesRequestProto append)
            throws IOException {
        return call(
                append.getServerRequest(),
                append,
                timeoutMillis * (1 + append.getSerializedSize() / APPEND_BYTES_PER_TIMEOUT),
                RaftExchangeBlockingStub::appendEntries,
                AppendEntriesReplyProto.parser());
    }

    @Override
    public InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto chunk)
            throws IOException {
        return call(
                chunk.getServerRequest(),
                chunk,
                timeoutMillis * RAFT_SNAPSHOT_TIMEOUT_FACTOR,
                RaftExchangeBlockingStub::installSnapshot,
                InstallSnapshotReplyProto.parser());
    }

    @Override
    public StartLeaderElectionReplyProto startLeaderElection(StartLeaderElectionRequestProto start)
            throws IOException {
        return call(
                start.getServerRequest(),
                start,
                timeoutMillis,
                RaftExchangeBlockingStub::startLeaderElection,
                StartLeaderElectionReplyProto.parser());
    }

    @Override
    public RaftServerAsynchronousProtocol async() {
        return this;
    }

    @Override
    public CompletableFuture<AppendEntriesReplyProto> appendEntriesAsync(
            AppendEntriesRequestProto append) throws IOException {
        return callAsync(
                append.getServerRequest(),
                append,
                RaftExchangeStub::appendEntries,
                AppendEntriesReplyProto.parser());
    }

    @Override
    public CompletableFuture<ReadIndexReplyProto> readIndexAsync(ReadIndexRequestProto read)
            throws IOException {
        return callAsync(
                read.getServerRequest(),
                read,
                RaftExchangeStub::readIndex,
                ReadIndexReplyProto.parser());
    }

    private ManagedChannel channelTo(RaftRpcRequestProto header) throws IOException {
        String address = addresses.get(RaftPeerId.valueOf(header.getReplyId()));
        if (address == null) {
            throw unreachable(header, "the address of the metadata owner is unknown");
        }
        return link.channels().channelTo(address);
    }

    private <R> R call(
            RaftRpcRequestProto header,
            MessageLite request,
            long millis,
            BiFunction<RaftExchangeBlockingStub, RaftMessage, RaftMessage> method,
            Parser<R> parser)
            throws IOException {
        ManagedChannel channel = channelTo(header);
        try {
            var stub =
                    RaftExchangeGrpc.newBlockingStub(channel)
                            .withDeadlineAfter(millis, TimeUnit.MILLISECONDS);
            RaftMessage reply = method.apply(stub, SharedPortRpc.wrap(request));
            failures.onSuccess(header.getReplyId().toStringUtf8());
            return SharedPortRpc.unwrap(parser, reply);
        } catch (StatusRuntimeException failed) {
            throw failure(header, channel, failed);
        }
    }

    private interface AsyncMethod {
        void apply(RaftExchangeStub stub, RaftMessage request, StreamObserver<RaftMessage> reply);
    }

    private <R> CompletableFuture<R> callAsync(
            RaftRpcRequestProto header, MessageLite request, AsyncMethod method, Parser<R> parser)
            throws IOException {
        ManagedChannel channel = channelTo(header);
        var future = new CompletableFuture<R>();
        var stub =
                RaftExchangeGrpc.newStub(channel)
                        .withDeadlineAfter(timeoutMillis, TimeUnit.MILLISECONDS);
        method.apply(
                stub,
                SharedPortRpc.wrap(request),
                new StreamObserver<>() {
                    @Override
                    public void onNext(RaftMessage reply) {
                        failures.onSuccess(header.getReplyId().toStringUtf8());
                        try {
                            future.complete(SharedPortRpc.unwrap(parser, reply));
                        } catch (InvalidProtocolBufferException malformed) {
                            future.completeExceptionally(malformed);
                        }
                    }

                    @Override
                    public void onError(Throwable failed) {
                        future.completeExceptionally(
                                failed instanceof StatusRuntimeException status
                                        ? failure(header, channel, status)
                                        : failed);
                    }

                    @Override
                    public void onCompleted() {}
                });
        return future;
    }

    /**
     * Converts a gRPC failure. The log appender stops on InterruptedIOException and retries after
     * any other IOException. The channel's backoff is reset, because it could otherwise delay
     * reconnecting to a restarted owner by up to two minutes.
     */
    private IOException failure(
            RaftRpcRequestProto header, ManagedChannel channel, StatusRuntimeException failed) {
        if (failed.getCause() instanceof InterruptedException
                || Thread.currentThread().isInterrupted()) {
            var interrupted = new InterruptedIOException(failed.getMessage());
            interrupted.initCause(failed);
            return interrupted;
        }
        Status status = failed.getStatus();
        if (status.getCode() == Status.Code.UNAVAILABLE) channel.resetConnectBackoff();
        return unreachable(header, GrpcErrors.describe(status));
    }

    private Unreachable unreachable(RaftRpcRequestProto header, String reason) {
        failures.onFailure(header.getReplyId().toStringUtf8(), reason);
        return new Unreachable(reason);
    }

    /** Has no stack trace, because the log appender retries 40 times a second. */
    static final class Unreachable extends IOException {
        Unreachable(String message) {
            super(message);
        }

        @Override
        public Throwable fillInStackTrace() {
            return this;
        }
    }
}
