package io.lynse.coordinator.formation;

import io.lynse.backend.saved.SavedObjectStorage;
import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.coordinator.shardclient.FanOut;
import io.lynse.coordinator.shardclient.ShardClients;
import io.lynse.coordinator.shardclient.control.HostStatus;
import io.lynse.coordinator.shardclient.control.NodeReport;
import io.lynse.coordinator.shardclient.control.ProbeOutcome;
import io.lynse.error.LynseException;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.HostImage;
import io.lynse.metadata.MemberImage;
import io.lynse.model.request.Deadline;
import io.lynse.task.PeriodicTask;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * Resolves the conflict between a cluster and its wiped seed. The host with the Raft leader sends
 * the voters' addresses in its polls of all hosts. A host that receives them from another cluster
 * applies {@link SecondClusterPolicy}. Thread-safe.
 */
public final class SecondClusterMonitor implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(SecondClusterMonitor.class);

    private static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(2);

    private final HostImage self;
    private final MetadataAuthority authority;
    private final ShardClients shards;
    private final SavedObjectStorage savedObjects;
    private final Function<HostImage, Optional<HostStatus>> polledStatus;
    private final ConflictMarker conflict;
    private final CompletableFuture<Boolean> leaving = new CompletableFuture<>();
    private final PeriodicTask task =
            new PeriodicTask("second-cluster-monitor", INTERVAL, this::poll);

    private volatile boolean emptyAtClose;

    public SecondClusterMonitor(
            HostImage self,
            MetadataAuthority authority,
            ShardClients shards,
            SavedObjectStorage savedObjects,
            Function<HostImage, Optional<HostStatus>> polledStatus,
            Path dataDirectory) {
        this.polledStatus = polledStatus;
        this.conflict = new ConflictMarker(dataDirectory);
        this.self = self;
        this.authority = authority;
        this.shards = shards;
        this.savedObjects = savedObjects;
    }

    public void start() {
        task.startNow();
    }

    /** Blocks until the host must leave its cluster. Returns false if the monitor closes first. */
    public boolean awaitLeave() {
        return leaving.join();
    }

    /**
     * Returns whether the cluster still had no data at {@link #close}, which must follow the last
     * write.
     */
    public boolean wasEmptyAtClose() {
        return emptyAtClose;
    }

    /** Returns the cause and the remedy of a conflict that is not resolved yet. */
    public Optional<String> conflict() {
        return conflict.message();
    }

    private void poll() {
        if (leaving.isDone()) return;
        try {
            conflict.refresh();
            check(authority.image());
        } catch (LynseException failed) {
            log.atDebug()
                    .addKeyValue("reason", failed.error().message())
                    .log("cannot poll this node's own address");
        }
    }

    private void check(ClusterImage image) {
        HostStatus status =
                polledStatus
                        .apply(self)
                        .orElseGet(() ->
                                shards.host(self.uri())
                                        .describe(null, null, Deadline.after(CALL_TIMEOUT)));
        String other = SecondClusterPolicy.otherCluster(image, status).orElse(null);
        if (other == null) return;
        String cause =
                "node %s belongs to cluster %s, but the running cluster %s (voters: %s) also lists its address. This happens if a seed loses its disk, and forms a second cluster before the other nodes start. "
                        .formatted(
                                self.name(),
                                image.clusterId(),
                                other,
                                String.join(", ", status.pollingVoters()));
        SecondClusterPolicy.Verdict verdict = verdict(image);
        conflict.record(cause + remedy(verdict, other));
        if (verdict == SecondClusterPolicy.Verdict.LEAVE) leaving.complete(true);
    }

    private String remedy(SecondClusterPolicy.Verdict verdict, String other) {
        return switch (verdict) {
            case LEAVE ->
                    "This node's cluster has no data, so the node leaves it and joins cluster "
                            + other;
            case UNDECIDED ->
                    "The node joins cluster "
                            + other
                            + " if its own cluster has no data. Start the other nodes of its own"
                            + " cluster, so that it can check. If they have joined the other"
                            + " cluster or lost their data directories, restart this node with a"
                            + " new data_dir, and keep the old directory";
            case KEEP ->
                    ("This node's cluster has data, which is kept and can be read here. The node"
                         + " rejects new rows and events. To merge the data, run 'lynse cluster"
                         + " adopt THIS_NODE_URL --url OTHER_CLUSTER_URL', then restart this node"
                         + " with a new data_dir, and keep the old directory. To keep both"
                         + " clusters, run 'lynse cluster forget %s' on cluster %s, and remove this"
                         + " node from the cluster.seeds of its nodes")
                            .formatted(self.name(), other);
        };
    }

    private SecondClusterPolicy.Verdict verdict(ClusterImage image) {
        var hasData = new ConcurrentHashMap<String, Boolean>();
        FanOut.callAll(
                image.groups().values().stream()
                        .flatMap(group -> group.members().stream())
                        .map(MemberImage::uri)
                        .toList(),
                uri -> {
                    if (shards.at(uri).probe(Deadline.after(CALL_TIMEOUT))
                                    instanceof ProbeOutcome.Responded(NodeReport report)
                            && report.clusterId().equals(image.clusterId())) {
                        hasData.put(uri, report.hasStreams() || report.largestCollectionId() > 0);
                    }
                    return uri;
                });
        SecondClusterPolicy.Verdict verdict = SecondClusterPolicy.decide(image, hasData);
        return verdict == SecondClusterPolicy.Verdict.LEAVE ? checkSavedObjects() : verdict;
    }

    private SecondClusterPolicy.Verdict checkSavedObjects() {
        try {
            return savedObjects.keys("", 1, Deadline.after(CALL_TIMEOUT)).isEmpty()
                    ? SecondClusterPolicy.Verdict.LEAVE
                    : SecondClusterPolicy.Verdict.KEEP;
        } catch (LynseException unavailable) {
            return SecondClusterPolicy.Verdict.UNDECIDED;
        }
    }

    @Override
    public void close() {
        leaving.complete(false);
        task.close();
        // A write may have been acknowledged between the decision and the end of the HTTP server.
        emptyAtClose =
                leaving.join() && verdict(authority.image()) == SecondClusterPolicy.Verdict.LEAVE;
    }
}
