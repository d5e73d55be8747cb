package io.lynse.shard.metadata.raft;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.lynse.wire.v1.RaftExchangeGrpc;
import io.lynse.wire.v1.RaftMessage;

import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.thirdparty.com.google.protobuf.Parser;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;

/**
 * Receives Raft messages from the other owners. Rejects them before Raft has started on this node
 * and after it has closed.
 */
public final class RaftInbound extends RaftExchangeGrpc.RaftExchangeImplBase {

    private final VoteFile voteFile = new VoteFile();
    private volatile @Nullable RaftServer server;

    void open(RaftServer running) {
        server = running;
    }

    void close() {
        server = null;
    }

    private interface Handler<Q> {
        CompletableFuture<? extends MessageLite> apply(RaftServer server, Q request)
                throws IOException;
    }

    @Override
    public void requestVote(RaftMessage in, StreamObserver<RaftMessage> out) {
        serve(
                RequestVoteRequestProto.parser(),
                RequestVoteRequestProto::getServerRequest,
                in,
                out,
                (raft, vote) -> {
                    var reply = raft.requestVote(vote);
                    VoteFile.syncVote(raft, vote);
                    return CompletableFuture.completedFuture(reply);
                });
    }

    @Override
    public void appendEntries(RaftMessage in, StreamObserver<RaftMessage> out) {
        serve(
                AppendEntriesRequestProto.parser(),
                AppendEntriesRequestProto::getServerRequest,
                in,
                out,
                this::append);
    }

    private CompletableFuture<AppendEntriesReplyProto> append(
            RaftServer raft, AppendEntriesRequestProto request) throws IOException {
        return raft.appendEntriesAsync(request)
                .thenApply(reply -> {
                    try {
                        voteFile.syncTerm(raft, request.getServerRequest(), reply.getTerm());
                        return reply;
                    } catch (IOException failed) {
                        throw new CompletionException(failed);
                    }
                });
    }

    @Override
    public void installSnapshot(RaftMessage in, StreamObserver<RaftMessage> out) {
        serve(
                InstallSnapshotRequestProto.parser(),
                InstallSnapshotRequestProto::getServerRequest,
                in,
                out,
                (raft, chunk) -> {
                    var reply = raft.installSnapshot(chunk);
                    voteFile.syncTerm(raft, chunk.getServerRequest(), reply.getTerm());
                    return CompletableFuture.completedFuture(reply);
                });
    }

    @Override
    public void startLeaderElection(RaftMessage in, StreamObserver<RaftMessage> out) {
        serve(
                StartLeaderElectionRequestProto.parser(),
                StartLeaderElectionRequestProto::getServerRequest,
                in,
                out,
                (raft, start) ->
                        CompletableFuture.completedFuture(raft.startLeaderElection(start)));
    }

    @Override
    public void readIndex(RaftMessage in, StreamObserver<RaftMessage> out) {
        serve(
                ReadIndexRequestProto.parser(),
                ReadIndexRequestProto::getServerRequest,
                in,
                out,
                RaftServer::readIndexAsync);
    }

    private <Q> void serve(
            Parser<Q> parser,
            Function<Q, RaftRpcRequestProto> header,
            RaftMessage in,
            StreamObserver<RaftMessage> out,
            Handler<Q> handler) {
        // Without a cancel handler, responding to a cancelled call throws.
        ((ServerCallStreamObserver<RaftMessage>) out).setOnCancelHandler(() -> {});
        RaftServer running = server;
        if (running == null) {
            out.onError(
                    Status.UNAVAILABLE
                            .withDescription("Raft is not running on this node")
                            .asRuntimeException());
            return;
        }
        try {
            Q request = SharedPortRpc.unwrap(parser, in);
            requireAddressedToSelf(running, header.apply(request));
            handler.apply(running, request)
                    .whenComplete((reply, failure) -> {
                        if (failure != null) {
                            out.onError(unavailable(failure));
                        } else {
                            out.onNext(SharedPortRpc.wrap(reply));
                            out.onCompleted();
                        }
                    });
        } catch (IOException | RuntimeException failed) {
            out.onError(unavailable(failed));
        }
    }

    /**
     * Rejects a message that is addressed to another node id, which Ratis does not check. Otherwise
     * a new disk at an owner's address would vote and acknowledge as the previous owner, and
     * committed entries might no longer be on a quorum.
     */
    private static void requireAddressedToSelf(RaftServer running, RaftRpcRequestProto header)
            throws IOException {
        String addressee = header.getReplyId().toStringUtf8();
        if (!addressee.equals(running.getId().toString())) {
            throw new IOException("this is node " + running.getId() + ", not " + addressee);
        }
    }

    /**
     * Maps every failure (not ready, paused, unknown group) to UNAVAILABLE, which makes the sender
     * retry.
     */
    private static StatusRuntimeException unavailable(Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null
                        ? failure.getCause()
                        : failure;
        return Status.UNAVAILABLE.withDescription(cause.toString()).asRuntimeException();
    }
}
