package io.lynse.coordinator.shardclient;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.lynse.coordinator.shardclient.ProbeOutcome.Contact;
import io.lynse.model.Deadline;
import io.lynse.wire.v1.ShardGrpc;
import java.util.concurrent.TimeUnit;

/** The gRPC and HTTP transports to one node, and the one currently in use (see {@link Transport}). Thread-safe. */
final class Ways implements AutoCloseable {

    private final ManagedChannel grpc;
    private final ShardGrpc.ShardBlockingV2Stub byGrpc;
    private final ShardGrpc.ShardBlockingV2Stub byHttp;
    private volatile Transport now = Transport.GRPC;

    Ways(ManagedChannel grpc, HttpChannel http) {
        this.grpc = grpc;
        this.byGrpc = ShardGrpc.newBlockingV2Stub(grpc);
        this.byHttp = ShardGrpc.newBlockingV2Stub(http);
    }

    Transport now() {
        return now;
    }

    ManagedChannel grpc() {
        return grpc;
    }

    ShardGrpc.ShardBlockingV2Stub stub(Transport by, Deadline deadline) {
        // Reconnect to a restarted node immediately, instead of waiting for gRPC's exponential backoff.
        if (by == Transport.GRPC && grpc.getState(false) == ConnectivityState.TRANSIENT_FAILURE) grpc.resetConnectBackoff();
        return (by == Transport.GRPC ? byGrpc : byHttp).withDeadlineAfter(deadline.remainingNanos(), TimeUnit.NANOSECONDS);
    }

    /** Returns how far the connection got for a call that has just failed with this status. */
    Contact contact(Transport by, Status status) {
        if (CallErrors.refused(status)) return Contact.REFUSED;
        // A call that times out while it waits for a connection reports only the timeout, so check the channel state.
        boolean waits = by == Transport.GRPC && status.getCode() == Status.Code.DEADLINE_EXCEEDED && grpc.getState(false) != ConnectivityState.READY;
        return waits || CallErrors.neverConnected(status.getCause()) ? Contact.NONE : Contact.MADE;
    }

    /** See {@link ShardClient#learn}. */
    void learn(ProbeOutcome outcome, boolean http) {
        // The node is healthy, so the gRPC connection may be half-open, for example behind a firewall that drops packets. Make the next call reconnect.
        if (http && outcome instanceof ProbeOutcome.NoAnswer(_, Contact contact) && contact == Contact.MADE) grpc.enterIdle();
        now = now.after(outcome, http);
    }

    @Override
    public void close() {
        grpc.shutdownNow();
    }
}
