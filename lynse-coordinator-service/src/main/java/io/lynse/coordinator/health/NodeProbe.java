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
 * One probe, which brings the view and takes back how the node is: by gRPC; where that fails, by HTTP, where {@code GET /healthz} tells at least
 * whether it lives. It decides by which way the calls to the node go.
 */
public interface NodeProbe {

    /** @param within how long both forms together may take */
    ProbeResult probe(String uri, View view, Duration within);

    /** @param tls whose certificates are believed */
    static NodeProbe over(ShardClients shards, Tls tls) {
        HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).sslContext(tls.context()).build();
        return (uri, view, within) -> {
            ShardClient node = shards.at(uri);
            // A hung node must not take two intervals to be found out: the way that worked last gets the larger share. HTTP always gets its
            // own, so that a pause of this process, which eats up the first, is not taken for the node's silence.
            Duration third = within.dividedBy(3);
            Duration httpShare = node.transport() == Transport.GRPC ? third : third.multipliedBy(2);
            Deadline first = Deadline.after(within.minus(httpShare));
            ProbeOutcome grpc = node.probe(view, Transport.GRPC, first);
            node.learn(grpc, false);
            return switch (grpc) {
                case ProbeOutcome.Answered(NodeReport report) -> new ProbeResult.Answered(report, "");
                case ProbeOutcome.Refused(NodeState state, String reason) -> new ProbeResult.Refused(state, reason);
                // Of a process that died its machine says so at once: there is nothing to be asked by HTTP then. One that was silent has taken its time.
                case ProbeOutcome.NoAnswer failed when failed.contact() != Contact.NONE && !first.passed() && nobodyListens(node.address()) -> gone();
                case ProbeOutcome.NoAnswer failed -> byHttp(http, node, view, failed, httpShare);
            };
        };
    }

    private static boolean nobodyListens(NodeAddress node) {
        return Knock.isRefused(node.host(), node.grpcPort()) && Knock.isRefused(node.host(), node.httpPort());
    }

    private static ProbeResult gone() {
        return new ProbeResult.NobodyListens("Connection refused, nobody listens there");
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
        // What it is as a member hangs, on a disk that does not answer, say: its group must go on without it.
        if (life == Http.OK && answer instanceof ProbeOutcome.NoAnswer(_, Contact contact) && contact == Contact.MADE) {
            return new ProbeResult.Silent("its process lives and does not answer as a member: " + grpc.reason());
        }
        return switch (life) {
            case OK -> new ProbeResult.HttpOnly("gRPC fails, HTTP answers: " + grpc.reason() + more + "; open its port " + node.address().grpcPort());
            case SECURE -> new ProbeResult.Refused(NodeState.WRONG_CERTIFICATE, "it wants a secure connection, and the cluster has its address with http://: start it without --tls-certificate");
            case REFUSED -> nobodyListens(node.address()) ? gone() : new ProbeResult.Silent(grpc.reason()); // it was dying: ports close one after the other
            case NO_ANSWER -> new ProbeResult.Silent(grpc.reason());
        };
    }

    private static String detour(ShardClient node, ProbeOutcome.NoAnswer grpc) {
        if (node.transport() == Transport.GRPC) return "";
        return "its gRPC port " + node.address().grpcPort() + " cannot be reached from here (" + grpc.reason()
                + "): reads and writes go by HTTP; replication and the cluster's metadata need that port, open it";
    }

    /** How the HTTP form of the probe ended. */
    enum Http { OK, SECURE, REFUSED, NO_ANSWER }

    private static CompletableFuture<Http> lives(HttpClient http, String uri, Duration within) {
        var request = HttpRequest.newBuilder(URI.create(uri + "/healthz")).timeout(within).build();
        return http.sendAsync(request, HttpResponse.BodyHandlers.discarding())
                .thenApply(answer -> switch (answer.statusCode()) {
                    case 200 -> Http.OK;
                    case 400 -> Http.SECURE; // so a port that speaks TLS answers plain HTTP
                    default -> Http.NO_ANSWER;
                })
                .exceptionally(failure -> failure instanceof CompletionException && failure.getCause() instanceof ConnectException ? Http.REFUSED : Http.NO_ANSWER)
                .completeOnTimeout(Http.NO_ANSWER, within.toNanos(), TimeUnit.NANOSECONDS); // the request's own does not end the look-up of a name
    }
}
