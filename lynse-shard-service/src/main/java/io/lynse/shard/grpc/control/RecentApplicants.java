package io.lynse.shard.grpc.control;

import io.lynse.metadata.HostImage;
import io.lynse.model.cluster.NodeId;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;

/**
 * The hosts that recently asked to join. An applicant repeats its request while it waits, so an
 * entry expires soon after its host stops. Entries are keyed by node id, which keeps two hosts with
 * the same name visible. Thread-safe.
 */
final class RecentApplicants {

    static final int APPLICANTS_MAX = 256;
    static final Duration EXPIRY = Duration.ofSeconds(10);

    private record Application(HostImage host, long atNanos) {}

    private final SequencedMap<NodeId, Application> oldestFirst = new LinkedHashMap<>();

    synchronized void add(HostImage host, long nowNanos) {
        oldestFirst.putLast(host.nodeId(), new Application(host, nowNanos));
        if (oldestFirst.size() > APPLICANTS_MAX) oldestFirst.pollFirstEntry();
    }

    synchronized List<HostImage> list(long nowNanos) {
        oldestFirst.values().removeIf(entry -> nowNanos - entry.atNanos() >= EXPIRY.toNanos());
        return oldestFirst.values().stream().map(Application::host).toList();
    }
}
