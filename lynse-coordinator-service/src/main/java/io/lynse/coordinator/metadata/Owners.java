package io.lynse.coordinator.metadata;

import io.lynse.coordinator.config.ClusterConfig;
import io.lynse.coordinator.config.ConfigException;
import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.coordinator.shardclient.OwnerClient;
import io.lynse.coordinator.shardclient.OwnerState;
import io.lynse.error.LynseException;
import io.lynse.metadata.ClusterImage;
import io.lynse.model.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Discovers the metadata owners when a coordinator starts, and forms their Raft group if the cluster is new. */
public final class Owners {

    private static final Logger log = LoggerFactory.getLogger(Owners.class);
    private static final Duration ASK = Duration.ofSeconds(2);
    private static final Duration AGAIN = Duration.ofMillis(500);

    private final ClusterConfig cluster;
    private final List<NodeAddress> wanted;
    private final Set<NodeAddress> nodes = new LinkedHashSet<>();
    private final Function<NodeAddress, OwnerClient> clients;
    private final byte[] proposer;
    private long proposals;

    /**
     * Prepares the discovery.
     *
     * @param wanted the owners to use if a new cluster is formed
     * @param proposer 16 random bytes that identify this process
     */
    public Owners(ClusterConfig cluster, List<NodeAddress> wanted, byte[] proposer, Function<NodeAddress, OwnerClient> clients) {
        this.cluster = cluster;
        this.wanted = List.copyOf(wanted);
        this.proposer = proposer.clone();
        this.clients = clients;
        nodes.addAll(wanted);
        for (ClusterConfig.Group group : cluster.groups()) {
            nodes.add(group.primary());
            group.replicas().forEach(replica -> nodes.add(replica.address()));
        }
    }

    /**
     * Connects to the cluster's metadata. With a valid cache, this does not wait for unreachable owners.
     *
     * @param cache the cache file, which the returned authority owns
     * @param deadline how long to wait for the owners; a round of queries in progress still completes
     * @throws ConfigException if the owners cannot be found or formed; the message has the nodes' responses and the remedy
     */
    public OwnersAuthority authority(StateFile cache, Deadline deadline) {
        StateFile.Content content = cache.read();
        ClusterImage cached = content instanceof StateFile.Content.Image(ClusterImage image) ? image : null;
        String damage = content instanceof StateFile.Content.Damaged(String what) ? "the cluster state " + cache.path() + " is corrupt (" + what + ")" : null;
        if (damage != null) log.atWarn().addKeyValue("reason", damage).log("metadata cache is corrupt; rebuilding it from the metadata owners");
        String known = cached == null ? null : cached.clusterId();
        Told last = null;
        while (true) {
            Survey survey = Survey.of(nodes, clients, ASK);
            Formation formation = FormationPolicy.decide(wanted, survey.heard(), known);
            var now = new Told(formation, survey.silence());
            boolean isNews = !now.equals(last);
            boolean isDecided = last != null && last.formation().equals(formation);
            last = now;
            switch (formation) {
                case Formation.Follow(String clusterId, var owners) -> {
                    if (isNews) log.atInfo().addKeyValue("cluster", clusterId).addKeyValue("owners", owners).log("following the metadata owners");
                    if (cached != null) requireAllOf(cached, owners, survey, cache, deadline);
                    FollowedImage first = cached == null ? read(owners, deadline) : new FollowedImage(0, cached);
                    if (first != null) return follow(owners, own(first), cache);
                }
                case Formation.Form _, Formation.Seed _ when damage != null -> throw new ConfigException(damage + ". The file shows that a cluster existed, but no configured node"
                        + " stores its metadata: bring the metadata owners back, or delete the file to form a new cluster on empty nodes");
                case Formation.Form _ when cluster.isNone() -> {
                    if (isDecided || deadline.passed()) {
                        throw new ConfigException("no cluster was found: " + wanted + " store no metadata. Set --metadata-owners to the owners of an existing cluster;"
                                + " a new cluster can only be formed with --cluster-config FILE, which lists its shard groups");
                    }
                }
                // A coordinator that has a configuration will complete the formation.
                case Formation.Seed _ when cluster.isNone() -> {}
                case Formation.Form(UUID group, var owners) -> form(group, members(owners, survey.heard()), owners, owners, deadline);
                case Formation.Seed(UUID group, var owners, var there, var missing) -> form(group, owners, there, missing, deadline);
                case Formation.Wait(var unheard) -> {
                    if (cached != null) {
                        log.atWarn().addKeyValue("unheard", survey.why(unheard)).log("no metadata owner responded; serving reads and writes from the cached metadata");
                        return follow(wanted, new FollowedImage(0, cached), cache);
                    }
                    String waiting = damage != null ? damage + ", and" : cluster.isNone() ? "no cluster was found, and" : "a new cluster cannot be formed, because";
                    if (isNews) log.atWarn().addKeyValue("unheard", survey.why(unheard)).log("waiting for all configured nodes to respond");
                    if (deadline.passed()) {
                        throw new ConfigException(waiting + " some configured nodes did not respond: " + survey.why(unheard) + "; make them reachable, or correct "
                                + (cluster.isNone() ? "--metadata-owners" : "--cluster-config"));
                    }
                }
                case Formation.Refuse(String reason) -> {
                    // Fail only after two identical decisions, because another coordinator may have formed the cluster during the survey.
                    if (isDecided || deadline.passed()) throw new ConfigException(reason);
                }
            }
            if (deadline.passed()) throw new ConfigException("the metadata owners did not become ready in time: " + survey.told()
                    + "; a majority of them must be running and able to reach each other. If their data is permanently lost, recover from a coordinator's cache with " + MetadataRecovery.COMMAND);
            sleep();
        }
    }

    /** Rejects a cluster that has no member in this coordinator's configuration. It is a different cluster that shares an owner by mistake. */
    private FollowedImage own(FollowedImage found) {
        String foreign = cluster.isNone() ? null : FormationPolicy.foreign(found.image(), cluster);
        if (foreign != null) throw new ConfigException(foreign);
        return found;
    }

    /** Fails if the owners' metadata is older than the cache. One owner may lag, but a quorum may not. If no quorum responds, the cache is trusted. */
    private void requireAllOf(ClusterImage cached, List<NodeAddress> owners, Survey survey, StateFile cache, Deadline deadline) {
        for (NodeAddress owner : owners) {
            OwnerState state = survey.heard().get(owner);
            if (state != null && state.metaEpoch() >= cached.metaEpoch()) return;
        }
        FollowedImage confirmed = read(owners, deadline);
        if (confirmed == null) return;
        Rollback.between(cached, confirmed.image(), cache.path()).ifPresent(lost -> {
            throw new ConfigException(lost);
        });
    }

    private record Told(Formation formation, Map<NodeAddress, String> silence) {}

    private OwnersAuthority follow(List<NodeAddress> owners, FollowedImage first, StateFile cache) {
        return new OwnersAuthority(owners, nodes, first, proposer, clients, cache);
    }

    private @Nullable FollowedImage read(List<NodeAddress> owners, Deadline deadline) {
        for (NodeAddress owner : owners) {
            try {
                OwnerClient.Held held = clients.apply(owner).read(deadline.atMost(ASK));
                if (held.image() != null) return new FollowedImage(held.position(), held.image());
            } catch (LynseException next) {
                log.atInfo().addKeyValue("owner", owner).addKeyValue("reason", next.error().message()).log("failed to read the cluster metadata from an owner");
            }
        }
        return null;
    }

    private static List<OwnerState.Owner> members(List<NodeAddress> owners, Map<NodeAddress, @Nullable OwnerState> heard) {
        var members = new ArrayList<OwnerState.Owner>();
        for (NodeAddress owner : owners) {
            members.add(new OwnerState.Owner(Objects.requireNonNull(heard.get(owner)).node(), owner.grpcAddress()));
        }
        return members;
    }

    /**
     * Forms the Raft group and proposes the initial image. Every step is idempotent, and the next round retries a failure. All owners must receive the same membership, or two quorums could form.
     *
     * @param members the full membership, including unresponsive owners
     * @param heard the owners that responded
     * @param missing the responding owners that have not joined yet
     */
    private void form(UUID group, List<OwnerState.Owner> members, List<NodeAddress> heard, List<NodeAddress> missing, Deadline deadline) {
        try {
            for (NodeAddress owner : missing) clients.apply(owner).join(group, members, deadline.atMost(ASK));
            var id = new OwnerClient.ProposalId(proposer, Long.MAX_VALUE - proposals++);
            clients.apply(heard.getFirst()).form(id, cluster.firstImage(UUID.randomUUID().toString()), deadline.atMost(ASK));
            log.atInfo().addKeyValue("owners", members).log("cluster formed");
        } catch (LynseException again) {
            log.atInfo().addKeyValue("reason", again.error().message()).log("cluster formation is not complete yet; will retry");
        }
    }

    private static void sleep() {
        try {
            Thread.sleep(AGAIN);
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            throw new ConfigException("stopped while the owners of the cluster's metadata were looked for");
        }
    }
}
