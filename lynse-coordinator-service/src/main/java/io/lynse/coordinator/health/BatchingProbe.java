package io.lynse.coordinator.health;

import io.lynse.coordinator.shardclient.ShardClient;
import io.lynse.coordinator.shardclient.ShardClients;
import io.lynse.coordinator.shardclient.control.BatchedProbe;
import io.lynse.coordinator.shardclient.control.GroupAssignment;
import io.lynse.model.request.Deadline;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;

/**
 * Probes the members of each host in one call. Every member still processes its own probe, so no
 * report is older than the call.
 *
 * <p>If the call fails as a whole, each member is probed alone in the remaining time. That serves
 * hosts of release 0.4.0, and identifies a dead process, a wrong key or a TLS failure.
 */
record BatchingProbe(ShardClients shards, NodeProbe perMember) implements NodeProbe {
    @Override
    public ProbeResult probe(String uri, GroupAssignment assignment, Duration timeout) {
        ProbeResult result = perMember.probe(uri, assignment, timeout);
        if (result instanceof ProbeResult.Responded(var report, _))
            shards.at(uri).updateDeclarations(assignment, report);
        return result;
    }

    @Override
    public void startAll(List<Request> requests, Duration timeout) {
        var byHost = new HashMap<String, List<Request>>();
        for (Request request : requests) {
            String uri = request.uri();
            if (uri.startsWith("grpc")) {
                byHost.computeIfAbsent(
                                uri.substring(0, uri.lastIndexOf('/')), _ -> new ArrayList<>())
                        .add(request);
            } else {
                request.probeAlone().accept(timeout);
            }
        }
        byHost.forEach((host, batch) -> start(host, batch, timeout));
    }

    private void start(String host, List<Request> batch, Duration timeout) {
        Deadline deadline = Deadline.after(timeout);
        try {
            shards.host(host)
                    .probeMembers(
                            batch.stream().map(request -> batched(request, deadline)).toList(),
                            deadline);
        } catch (RuntimeException notStarted) {
            // Each probe needs a result. The separate probes report the cause.
            batch.forEach(request -> request.probeAlone().accept(timeout));
        }
    }

    private BatchedProbe batched(Request request, Deadline deadline) {
        ShardClient member = shards.at(request.uri());
        return new BatchedProbe(
                member.address(),
                request.assignment(),
                report -> {
                    request.onResult().accept(new ProbeResult.Responded(report, ""));
                    member.updateDeclarations(request.assignment(), report);
                },
                reason -> request.onResult().accept(new ProbeResult.Unresponsive(reason)),
                () -> request.probeAlone().accept(Duration.ofNanos(deadline.remainingNanos())));
    }
}
