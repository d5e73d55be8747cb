package io.lynse.coordinator.health;

import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.coordinator.shardclient.ShardClient;
import io.lynse.coordinator.shardclient.ShardClients;
import io.lynse.coordinator.shardclient.control.GroupAssignment;
import io.lynse.coordinator.shardclient.control.NodeReport;
import io.lynse.coordinator.shardclient.control.ProbeOutcome;
import io.lynse.coordinator.shardclient.control.ProbeOutcome.Contact;
import io.lynse.coordinator.shardclient.transport.Transport;
import io.lynse.coordinator.status.NodeState;
import io.lynse.model.request.Deadline;
import io.lynse.net.HttpClients;
import io.lynse.net.TcpProbe;
import io.lynse.tls.Tls;

import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Probes a node: sends the group's assignment and receives the node's status.
 *
 * <p>The probe uses gRPC and falls back to HTTP, where {@code GET /healthz} at least shows whether
 * the process is alive. The result also selects the transport for other calls to the node. A hosted
 * member is probed over gRPC only.
 */
public interface NodeProbe {

    /**
     * Probes one node.
     *
     * @param timeout the combined timeout for both transports
     */
    ProbeResult probe(String uri, GroupAssignment assignment, Duration timeout);

    /**
     * A probe that may share a call with others. Exactly one callback runs. The callbacks must not
     * block.
     *
     * @param probeAlone starts {@link #probe} on another thread, with the given timeout
     */
    record Request(
            String uri,
            GroupAssignment assignment,
            Consumer<ProbeResult> onResult,
            Consumer<Duration> probeAlone) {}

    /** Starts the probes. Never blocks. */
    default void startAll(List<Request> requests, Duration timeout) {
        requests.forEach(request -> request.probeAlone().accept(timeout));
    }

    /**
     * Returns a probe that uses the network.
     *
     * @param tls verifies the nodes' certificates
     */
    static NodeProbe over(ShardClients shards, Tls tls) {
        return new BatchingProbe(shards, perMember(shards, tls));
    }

    private static NodeProbe perMember(ShardClients shards, Tls tls) {
        HttpClient http = HttpClients.builder(tls.context()).build();
        return (uri, assignment, timeout) -> {
            ShardClient node = shards.at(uri);
            if (node.address().isHosted()) return probeHosted(node, assignment, timeout);
            // Both attempts must fit in one interval, and the transport that last worked gets the
            // larger share. HTTP always gets its full share, so that a pause of this process during
            // the gRPC attempt is not mistaken for an unresponsive node.
            Duration third = timeout.dividedBy(3);
            Duration httpTimeout =
                    node.transport() == Transport.GRPC ? third : third.multipliedBy(2);
            Deadline grpcDeadline = Deadline.after(timeout.minus(httpTimeout));
            ProbeOutcome grpc = node.probe(assignment, Transport.GRPC, grpcDeadline);
            node.updateTransport(grpc, false);
            return switch (grpc) {
                case ProbeOutcome.Responded(NodeReport report) ->
                        new ProbeResult.Responded(report, "");
                case ProbeOutcome.Rejected(NodeState state, String reason) ->
                        new ProbeResult.Rejected(state, reason);
                // The host of a dead process refuses connections immediately, so HTTP can be
                // skipped. An attempt that timed out has no time left for this check.
                case ProbeOutcome.NoResponse failed
                        when failed.contact() != Contact.NONE
                                && !grpcDeadline.passed()
                                && bothPortsRefuse(node.address()) ->
                        connectionRefused();
                case ProbeOutcome.NoResponse failed ->
                        probeOverHttp(http, node, assignment, failed, httpTimeout);
            };
        };
    }

    /**
     * Probes a hosted member. If the host's gRPC port refuses connections, the process is down. A
     * member that its running host has not created yet is unresponsive.
     */
    private static ProbeResult probeHosted(
            ShardClient member, GroupAssignment assignment, Duration timeout) {
        Deadline deadline = Deadline.after(timeout);
        NodeAddress address = member.address();
        return switch (member.probe(assignment, Transport.GRPC, deadline)) {
            case ProbeOutcome.Responded(NodeReport report) -> new ProbeResult.Responded(report, "");
            case ProbeOutcome.Rejected(NodeState state, String reason) ->
                    new ProbeResult.Rejected(state, reason);
            // The channel may report a refusal from before the host restarted, so check the port.
            case ProbeOutcome.NoResponse failed
                    when failed.contact() != Contact.NONE
                            && !deadline.passed()
                            && TcpProbe.isRefused(address.host(), address.grpcPort()) ->
                    connectionRefused();
            case ProbeOutcome.NoResponse failed -> new ProbeResult.Unresponsive(failed.reason());
        };
    }

    private static boolean bothPortsRefuse(NodeAddress node) {
        return TcpProbe.isRefused(node.host(), node.grpcPort())
                && TcpProbe.isRefused(node.host(), node.httpPort());
    }

    private static ProbeResult connectionRefused() {
        return new ProbeResult.ConnectionRefused("Connection refused: no process is listening");
    }

    private static ProbeResult probeOverHttp(
            HttpClient http,
            ShardClient node,
            GroupAssignment assignment,
            ProbeOutcome.NoResponse grpc,
            Duration timeout) {
        Deadline deadline = Deadline.after(timeout);
        CompletableFuture<Liveness> pendingLiveness =
                checkLiveness(http, node.address().uri(), timeout);
        ProbeOutcome response = node.probe(assignment, Transport.HTTP, deadline);
        if (response instanceof ProbeOutcome.Responded(NodeReport report)) {
            node.updateTransport(grpc, true);
            return new ProbeResult.Responded(report, fallbackReason(node, grpc));
        }
        if (response instanceof ProbeOutcome.Rejected(NodeState state, String reason)
                && state == NodeState.WRONG_CERTIFICATE) {
            return new ProbeResult.Rejected(state, reason);
        }
        String detail =
                response instanceof ProbeOutcome.Rejected(_, String rejection)
                        ? "; " + rejection
                        : "";
        Liveness liveness = pendingLiveness.join();
        // The process is alive but its member service hangs, for example on a stalled disk. The
        // group must continue without it.
        if (liveness == Liveness.OK
                && response instanceof ProbeOutcome.NoResponse(_, Contact contact)
                && contact == Contact.ESTABLISHED) {
            return new ProbeResult.Unresponsive(
                    "the process is running but does not respond to member probes: "
                            + grpc.reason());
        }
        return switch (liveness) {
            case OK ->
                    new ProbeResult.HttpOnly(
                            "the node responds over HTTP but not over gRPC: "
                                    + grpc.reason()
                                    + detail
                                    + "; make sure that its gRPC port is open: "
                                    + node.address().grpcPort());
            case TLS_REQUIRED ->
                    new ProbeResult.Rejected(
                            NodeState.WRONG_CERTIFICATE,
                            "the node requires TLS, but its cluster address is http://; start it"
                                    + " without --tls-certificate");
            case REFUSED ->
                    bothPortsRefuse(node.address())
                            ? connectionRefused()
                            : new ProbeResult.Unresponsive(
                                    grpc.reason()); // a dying process closes its ports one at a
            // time
            case NO_RESPONSE -> new ProbeResult.Unresponsive(grpc.reason());
        };
    }

    private static String fallbackReason(ShardClient node, ProbeOutcome.NoResponse grpc) {
        if (node.transport() == Transport.GRPC) return "";
        return "gRPC port "
                + node.address().grpcPort()
                + " cannot be reached from this coordinator ("
                + grpc.reason()
                + "); reads and writes use HTTP instead; open the port, because replication and the"
                + " cluster metadata require it";
    }

    /** The result of {@code GET /healthz}. */
    enum Liveness {
        OK,
        TLS_REQUIRED,
        REFUSED,
        NO_RESPONSE
    }

    private static CompletableFuture<Liveness> checkLiveness(
            HttpClient http, String uri, Duration timeout) {
        var request = HttpRequest.newBuilder(URI.create(uri + "/healthz")).timeout(timeout).build();
        return http.sendAsync(request, HttpResponse.BodyHandlers.discarding())
                .thenApply(response ->
                        switch (response.statusCode()) {
                            case 200 -> Liveness.OK;
                            case 400 -> Liveness.TLS_REQUIRED; // a TLS port responds to plain
                            // HTTP with 400
                            default -> Liveness.NO_RESPONSE;
                        })
                .exceptionally(failure ->
                        failure instanceof CompletionException
                                        && failure.getCause() instanceof ConnectException
                                ? Liveness.REFUSED
                                : Liveness.NO_RESPONSE)
                // The request timeout does not cover DNS resolution.
                .completeOnTimeout(Liveness.NO_RESPONSE, timeout.toNanos(), TimeUnit.NANOSECONDS);
    }
}
