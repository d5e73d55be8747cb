package io.lynse.coordinator.shardclient;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.lynse.coordinator.shardclient.ProbeOutcome.Contact;
import io.lynse.model.Deadline;
import io.lynse.wire.v1.ShardGrpc;

import java.util.concurrent.TimeUnit;

/**
 * The gRPC and HTTP transports to one node, and the one currently in use (see {@link Transport}).
 * Thread-safe.
 */
final class NodeTransports implements AutoCloseable {

    private final ManagedChannel grpc;
    private final ShardGrpc.ShardBlockingV2Stub grpcStub;
    private final ShardGrpc.ShardBlockingV2Stub httpStub;
    private volatile Transport current = Transport.GRPC;

    NodeTransports(ManagedChannel grpc, HttpChannel http) {
        this.grpc = grpc;
        this.grpcStub = ShardGrpc.newBlockingV2Stub(grpc);
        this.httpStub = ShardGrpc.newBlockingV2Stub(http);
    }

    Transport current() {
        return current;
    }

    ManagedChannel grpc() {
        return grpc;
    }

    ShardGrpc.ShardBlockingV2Stub stub(Transport transport, Deadline deadline) {
        // Reconnect to a restarted node immediately, instead of waiting for gRPC's exponential
        // backoff.
        if (transport == Transport.GRPC
                && grpc.getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
            grpc.resetConnectBackoff();
        }
        return (transport == Transport.GRPC ? grpcStub : httpStub)
                .withDeadlineAfter(deadline.remainingNanos(), TimeUnit.NANOSECONDS);
    }

    /** Returns how far the connection got for a call that has just failed with this status. */
    Contact contact(Transport transport, Status status) {
        if (CallErrors.isConnectionRefused(status)) return Contact.REFUSED;
        // A call that times out while it waits for a connection reports only the timeout, so check
        // the channel state.
        boolean stillConnecting =
                transport == Transport.GRPC
                        && status.getCode() == Status.Code.DEADLINE_EXCEEDED
                        && grpc.getState(false) != ConnectivityState.READY;
        return stillConnecting || CallErrors.neverConnected(status.getCause())
                ? Contact.NONE
                : Contact.ESTABLISHED;
    }

    /** See {@link ShardClient#updateTransport}. */
    void updateTransport(ProbeOutcome outcome, boolean httpResponded) {
        // The node is healthy, so the gRPC connection may be half-open, for example behind a
        // firewall that drops packets. Make the next call reconnect.
        if (httpResponded
                && outcome instanceof ProbeOutcome.NoResponse(_, Contact contact)
                && contact == Contact.ESTABLISHED) {
            grpc.enterIdle();
        }
        current = current.afterProbe(outcome, httpResponded);
    }

    @Override
    public void close() {
        grpc.shutdownNow();
    }
}
