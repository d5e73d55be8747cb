package io.lynse.coordinator.health;

import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.coordinator.shardclient.NodeReport;
import io.lynse.coordinator.shardclient.ProbeOutcome;
import io.lynse.coordinator.shardclient.ProbeOutcome.Contact;
import io.lynse.coordinator.shardclient.ShardClient;
import io.lynse.coordinator.shardclient.ShardClients;
import io.lynse.coordinator.shardclient.Transport;
import io.lynse.coordinator.shardclient.View;
import io.lynse.coordinator.status.NodeState;
import io.lynse.http.net.Knock;
import io.lynse.http.tls.Tls;
import io.lynse.model.Deadline;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/**
 * Probes a node: sends the group's assignment and receives the node's status.
 *
 * <p>The probe uses gRPC and falls back to HTTP, where {@code GET /healthz} at least shows whether the process is alive. The result also selects the transport for other calls to the node.
 */
public interface NodeProbe {

    /**
     * Probes one node.
     *
     * @param within the combined timeout for both transports
     */
    ProbeResult probe(String uri, View view, Duration within);

    /**
     * Returns a probe that uses the network.
     *
     * @param tls verifies the nodes' certificates
     */
    static NodeProbe over(ShardClients shards, Tls tls) {
        HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).sslContext(tls.context()).build();
        return (uri, view, within) -> {
            ShardClient node = shards.at(uri);
            // Both attempts must fit in one interval, and the transport that last worked gets the larger share. HTTP always gets its full share, so that a pause of this process during the gRPC attempt is not mistaken for an unresponsive node.
            Duration third = within.dividedBy(3);
            Duration httpShare = node.transport() == Transport.GRPC ? third : third.multipliedBy(2);
            Deadline first = Deadline.after(within.minus(httpShare));
            ProbeOutcome grpc = node.probe(view, Transport.GRPC, first);
            node.learn(grpc, false);
            return switch (grpc) {
                case ProbeOutcome.Answered(NodeReport report) -> new ProbeResult.Answered(report, "");
                case ProbeOutcome.Refused(NodeState state, String reason) -> new ProbeResult.Refused(state, reason);
                // The host of a dead process refuses connections immediately, so HTTP can be skipped. An attempt that timed out has no time left for this check.
                case ProbeOutcome.NoAnswer failed when failed.contact() != Contact.NONE && !first.passed() && nobodyListens(node.address()) -> gone();
                case ProbeOutcome.NoAnswer failed -> byHttp(http, node, view, failed, httpShare);
            };
        };
    }

    private static boolean nobodyListens(NodeAddress node) {
        return Knock.isRefused(node.host(), node.grpcPort()) && Knock.isRefused(node.host(), node.httpPort());
    }

    private static ProbeResult gone() {
        return new ProbeResult.NobodyListens("Connection refused: no process is listening");
    }

    private static ProbeResult byHttp(HttpClient http, ShardClient node, View view, ProbeOutcome.NoAnswer grpc, Duration within) {
        Deadline deadline = Deadline.after(within);
        CompletableFuture<Http> lives = lives(http, node.address().uri(), within);
        ProbeOutcome answer = node.probe(view, Transport.HTTP, deadline);
        if (answer instanceof ProbeOutcome.Answered(NodeReport report)) {
            node.learn(grpc, true);
            return new ProbeResult.Answered(report, detour(node, grpc));
        }
        if (answer instanceof ProbeOutcome.Refused(NodeState state, String reason) && state == NodeState.WRONG_CERTIFICATE) return new ProbeResult.Refused(state, reason);
        String more = answer instanceof ProbeOutcome.Refused(_, String why) ? "; " + why : "";
        Http life = lives.join();
        // The process is alive but its member service hangs, for example on a stalled disk. The group must continue without it.
        if (life == Http.OK && answer instanceof ProbeOutcome.NoAnswer(_, Contact contact) && contact == Contact.MADE) {
            return new ProbeResult.Silent("the process is running but does not respond to member probes: " + grpc.reason());
        }
        return switch (life) {
            case OK -> new ProbeResult.HttpOnly("the node responds over HTTP but not over gRPC: " + grpc.reason() + more + "; make sure that its gRPC port is open: " + node.address().grpcPort());
            case SECURE -> new ProbeResult.Refused(NodeState.WRONG_CERTIFICATE, "the node requires TLS, but its cluster address is http://; start it without --tls-certificate");
            case REFUSED -> nobodyListens(node.address()) ? gone() : new ProbeResult.Silent(grpc.reason()); // a dying process closes its ports one at a time
            case NO_ANSWER -> new ProbeResult.Silent(grpc.reason());
        };
    }

    private static String detour(ShardClient node, ProbeOutcome.NoAnswer grpc) {
        if (node.transport() == Transport.GRPC) return "";
        return "gRPC port " + node.address().grpcPort() + " cannot be reached from this coordinator (" + grpc.reason()
                + "); reads and writes use HTTP instead; open the port, because replication and the cluster metadata require it";
    }

    /** The result of {@code GET /healthz}. */
    enum Http { OK, SECURE, REFUSED, NO_ANSWER }

    private static CompletableFuture<Http> lives(HttpClient http, String uri, Duration within) {
        var request = HttpRequest.newBuilder(URI.create(uri + "/healthz")).timeout(within).build();
        return http.sendAsync(request, HttpResponse.BodyHandlers.discarding())
                .thenApply(answer -> switch (answer.statusCode()) {
                    case 200 -> Http.OK;
                    case 400 -> Http.SECURE; // a TLS port responds to plain HTTP with 400
                    default -> Http.NO_ANSWER;
                })
                .exceptionally(failure -> failure instanceof CompletionException && failure.getCause() instanceof ConnectException ? Http.REFUSED : Http.NO_ANSWER)
                .completeOnTimeout(Http.NO_ANSWER, within.toNanos(), TimeUnit.NANOSECONDS); // the request timeout does not cover DNS resolution
    }
}
