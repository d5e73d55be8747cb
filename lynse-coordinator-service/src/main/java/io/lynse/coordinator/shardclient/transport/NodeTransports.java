package io.lynse.coordinator.shardclient.transport;

import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.stub.MetadataUtils;
import io.lynse.coordinator.shardclient.control.ProbeOutcome;
import io.lynse.coordinator.shardclient.control.ProbeOutcome.Contact;
import io.lynse.model.cluster.HostedUri;
import io.lynse.model.request.Deadline;
import io.lynse.model.request.QueryControl;
import io.lynse.wire.QueryOwner;
import io.lynse.wire.v1.SearchReply;
import io.lynse.wire.v1.SearchRequest;
import io.lynse.wire.v1.ShardGrpc;

import org.jspecify.annotations.Nullable;

import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * The gRPC and HTTP transports to one node, and the one currently in use (see {@link Transport}). A
 * hosted member has only gRPC, on a channel that it shares with its host's other members.
 * Thread-safe.
 */
public final class NodeTransports {

    private static final Metadata.Key<String> MEMBER =
            Metadata.Key.of(HostedUri.HEADER, Metadata.ASCII_STRING_MARSHALLER);

    private final ManagedChannel grpc;
    private final ShardGrpc.ShardBlockingV2Stub grpcStub;
    private final ShardGrpc.@Nullable ShardBlockingV2Stub httpStub;
    private final SearchMultiplexer searches;
    private volatile Transport current = Transport.GRPC;

    private NodeTransports(ManagedChannel grpc, Channel calls, @Nullable HttpChannel http) {
        this.grpc = grpc;
        this.grpcStub = ShardGrpc.newBlockingV2Stub(calls);
        this.httpStub = http == null ? null : ShardGrpc.newBlockingV2Stub(http);
        this.searches =
                new SearchMultiplexer(() -> {
                    reconnectIfFailed(grpc);
                    return calls;
                });
    }

    public static NodeTransports toShardNode(ManagedChannel grpc, HttpChannel http) {
        return new NodeTransports(grpc, grpc, http);
    }

    /**
     * Returns the transport to a hosted member.
     *
     * @param member the member's name, or empty for the host itself
     */
    public static NodeTransports toHosted(ManagedChannel host, String member) {
        var headers = new Metadata();
        if (!member.isEmpty()) headers.put(MEMBER, member);
        return new NodeTransports(
                host,
                ClientInterceptors.intercept(
                        host, MetadataUtils.newAttachHeadersInterceptor(headers)),
                null);
    }

    public Transport current() {
        return current;
    }

    /** See {@code ShardClient.isConnected}. */
    public boolean isConnected() {
        return grpc.getState(true) == ConnectivityState.READY;
    }

    public ManagedChannel grpc() {
        return grpc;
    }

    public ShardGrpc.ShardBlockingV2Stub stub(Transport transport, Deadline deadline) {
        if (transport == Transport.GRPC) reconnectIfFailed(grpc);
        ShardGrpc.ShardBlockingV2Stub stub = transport == Transport.GRPC ? grpcStub : httpStub;
        if (stub == null) {
            throw new IllegalArgumentException("a hosted member has no HTTP transport");
        }
        if (deadline.control() != QueryControl.NONE)
            stub = stub.withInterceptors(new ScanReportInterceptor(deadline.control()));
        String owner = deadline.control().owner();
        if (!owner.isEmpty()) {
            var headers = new Metadata();
            headers.put(QueryOwner.HEADER, owner);
            stub = stub.withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers));
        }
        return stub.withDeadlineAfter(deadline.remainingNanos(), TimeUnit.NANOSECONDS);
    }

    /** Reconnects to a restarted node immediately, instead of after gRPC's exponential backoff. */
    private static void reconnectIfFailed(ManagedChannel grpc) {
        if (grpc.getState(false) == ConnectivityState.TRANSIENT_FAILURE) grpc.resetConnectBackoff();
    }

    /** Runs a search on a shared call if possible, and otherwise on a call of its own. */
    public SearchReply search(SearchRequest request, Deadline deadline)
            throws StatusException, InterruptedException {
        Transport transport = current;
        Optional<SearchReply> reply =
                transport == Transport.GRPC ? searches.search(request, deadline) : Optional.empty();
        return reply.isPresent() ? reply.get() : stub(transport, deadline).search(request);
    }

    /** Returns how far the connection got for a call that has just failed with this status. */
    public Contact contact(Transport transport, Status status) {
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

    /** See {@code ShardClient.updateTransport}. */
    public void updateTransport(ProbeOutcome outcome, boolean httpResponded) {
        // One hosted member's probe must not reset the channel that the other members use. The
        // keepalive detects a half-open connection to a host.
        if (httpStub == null) return;
        // The node is healthy, so the gRPC connection may be half-open, for example behind a
        // firewall that drops packets. Make the next call reconnect.
        if (httpResponded
                && outcome instanceof ProbeOutcome.NoResponse(_, Contact contact)
                && contact == Contact.ESTABLISHED) {
            grpc.enterIdle();
        }
        current = current.afterProbe(outcome, httpResponded);
    }
}
