package io.lynse.coordinator.metadata;

import io.lynse.coordinator.config.ClusterConfig;
import io.lynse.coordinator.config.ConfigException;
import io.lynse.coordinator.config.HostLayout;
import io.lynse.coordinator.config.MetadataRollbackException;
import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.coordinator.shardclient.control.OwnerClient;
import io.lynse.coordinator.shardclient.control.OwnerState;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.metadata.ClusterImage;
import io.lynse.model.request.Deadline;
import io.lynse.net.Retries;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;

/**
 * Discovers the metadata owners when a coordinator starts, and forms their Raft group if the
 * cluster is new.
 */
public final class OwnerDiscovery {

    private static final Logger log = LoggerFactory.getLogger(OwnerDiscovery.class);
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(2);

    /**
     * The timeout for the download of the image, whose size is unknown, from a responsive owner.
     */
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(30);

    private static final Duration RETRY_INTERVAL = Duration.ofMillis(500);
    private static final Duration ELECTION_WAIT = Duration.ofSeconds(5);
    private static final Duration STORE_RETRY_INTERVAL = Duration.ofSeconds(2);

    /** How long a refusing host keeps listening, so that the other seeds reach the same refusal. */
    private static final Duration EXIT_DELAY = Duration.ofSeconds(6);

    private final ClusterConfig cluster;
    private final List<NodeAddress> wanted;
    private final Set<NodeAddress> nodes = new LinkedHashSet<>();
    private final Function<NodeAddress, OwnerClient> clients;
    private final byte[] proposer;
    private FirstImageSource firstImage;
    private long proposals;
    private int refusals;
    private boolean justFormed;

    /**
     * Prepares the discovery.
     *
     * @param wanted the owners to use if a new cluster is formed
     * @param proposer 16 random bytes that identify this process
     */
    public OwnerDiscovery(
            ClusterConfig cluster,
            List<NodeAddress> wanted,
            byte[] proposer,
            Function<NodeAddress, OwnerClient> clients) {
        this.cluster = cluster;
        this.wanted = List.copyOf(wanted);
        this.proposer = proposer.clone();
        this.clients = clients;
        this.firstImage = _ -> cluster.firstImage(UUID.randomUUID().toString());
        nodes.addAll(wanted);
        nodes.addAll(cluster.nodes());
    }

    /** Replaces the configured first image of a new cluster, and returns this object. */
    public OwnerDiscovery formingFrom(FirstImageSource source) {
        firstImage = source;
        return this;
    }

    /**
     * Connects to the cluster's metadata. With a valid cache, this does not wait for unreachable
     * owners.
     *
     * @param cache the cache file, which the returned authority owns
     * @param deadline how long to wait for the owners; a round of queries in progress still
     *     completes
     * @throws ConfigException if the owners cannot be found or formed; the message has the nodes'
     *     responses and the remedy
     */
    public RaftMetadataAuthority connect(StateFile cache, Deadline deadline) {
        StateFile.Content content = cache.read();
        ClusterImage cached =
                content instanceof StateFile.Content.Image(ClusterImage image) ? image : null;
        String corruption =
                content instanceof StateFile.Content.Corrupt(String detail)
                        ? "the cluster state " + cache.path() + " is corrupt (" + detail + ")"
                        : null;
        if (corruption != null) {
            log.atWarn()
                    .addKeyValue("reason", corruption)
                    .log("metadata cache is corrupt; rebuilding it from the metadata owners");
        }
        HostLayout layout = cluster.hostLayout();
        // With a known cluster id, the policy never forms a cluster.
        String knownClusterId =
                cached != null ? cached.clusterId() : layout != null ? layout.clusterId() : null;
        Round last = null;
        while (true) {
            OwnerSurvey survey = OwnerSurvey.of(nodes, clients, CALL_TIMEOUT);
            // The voters of an equal-nodes cluster can move to hosts that are not seeds.
            if (layout != null
                    && knownClusterId != null
                    && nodes.addAll(FormationPolicy.votingHosts(knownClusterId, survey.states()))) {
                continue;
            }
            FormationDecision formation =
                    FormationPolicy.decide(wanted, survey.states(), knownClusterId);
            var round = new Round(formation, survey.failures());
            boolean changed = !round.equals(last);
            boolean isStable = last != null && last.formation().equals(formation);
            last = round;
            switch (formation) {
                case FormationDecision.Follow(String clusterId, var owners) -> {
                    if (changed) {
                        log.atInfo()
                                .addKeyValue("cluster", clusterId)
                                .addKeyValue("owners", owners)
                                .log("following the metadata owners");
                    }
                    if (cached != null) requireNoRollback(cached, owners, survey, cache, deadline);
                    ImageFollower first =
                            cached == null
                                    ? read(owners, survey, deadline)
                                    : new ImageFollower(0, cached);
                    if (first != null) return follow(owners, requireSameCluster(first), cache);
                }
                case FormationDecision.Form _, FormationDecision.Seed _ when corruption != null ->
                        throw new ConfigException(
                                corruption
                                        + ". The file shows that a cluster existed, but no"
                                        + " configured node stores its metadata: bring the metadata"
                                        + " owners back. To form a new cluster on other nodes, move"
                                        + " the file away");
                case FormationDecision.Form _ when cluster.isNone() -> {
                    if (isStable || deadline.passed()) {
                        throw new ConfigException(
                                "no cluster was found: "
                                        + wanted
                                        + " store no metadata. Set --metadata-owners to the owners"
                                        + " of an existing cluster; a new cluster can only be"
                                        + " formed with --cluster-config FILE, which lists its"
                                        + " shard groups");
                    }
                }
                // A coordinator that has a configuration will complete the formation.
                case FormationDecision.Seed _ when cluster.isNone() -> {}
                case FormationDecision.Form(UUID group, var owners) ->
                        form(group, members(owners, survey.states()), owners, owners, deadline);
                case FormationDecision.Seed(UUID group, var owners, var responded, var missing) ->
                        form(group, owners, responded, missing, deadline);
                case FormationDecision.Wait(var pending) -> {
                    if (cached != null) {
                        log.atWarn()
                                .addKeyValue("pending", survey.describePending(pending))
                                .log(
                                        "no metadata owner responded; serving reads and writes from"
                                                + " the cached metadata");
                        return follow(wanted, new ImageFollower(0, cached), cache);
                    }
                    // The missing seed may have exited because it must not form a cluster.
                    if (layout instanceof HostLayout.NewCluster)
                        prepare(firstImage::verify, deadline);
                    String prefix =
                            corruption != null
                                    ? corruption + ", and"
                                    : cluster.isNone() || knownClusterId != null
                                            ? "no cluster was found, and"
                                            : "a new cluster cannot be formed, because";
                    if (changed) {
                        log.atWarn()
                                .addKeyValue("pending", survey.describePending(pending))
                                .log("waiting for all configured nodes to respond");
                    }
                    if (deadline.passed()) {
                        throw new ConfigException(
                                prefix
                                        + " some configured nodes did not respond: "
                                        + survey.describePending(pending)
                                        + "; make them reachable, or correct "
                                        + (cluster.isNone()
                                                ? "--metadata-owners"
                                                : FormationPolicy.nodesSetting(nodes)));
                    }
                }
                // A recovery needs the surviving hosts to be running, and gives them new owners.
                case FormationDecision.Fail(String reason)
                        when layout != null && knownClusterId != null && !deadline.passed() -> {
                    if (changed)
                        log.atError()
                                .addKeyValue("reason", reason)
                                .log("no node stores the cluster metadata; waiting");
                    if (cached != null) return follow(wanted, new ImageFollower(0, cached), cache);
                }
                case FormationDecision.Fail(String reason) -> {
                    // Fail only after two identical decisions, because another coordinator may have
                    // formed the cluster during the survey.
                    if (isStable || deadline.passed()) throw new ConfigException(reason);
                }
            }
            if (deadline.passed()) {
                throw new ConfigException(
                        "the metadata owners did not become ready in time: "
                                + survey.describe()
                                + "; a majority of them must be running and able to reach each"
                                + " other"
                                + (layout != null
                                                || MetadataAdvice.of(nodes)
                                                        == MetadataAdvice.EQUAL_NODES
                                        ? ""
                                        : ". If their data is permanently lost, recover from a"
                                                + " coordinator's cache with "
                                                + MetadataRecovery.COMMAND));
            }
            if (!justFormed) sleep(RETRY_INTERVAL);
            justFormed = false;
        }
    }

    /**
     * Rejects a cluster that has no member in this coordinator's configuration. It is a different
     * cluster that shares an owner by mistake.
     */
    private ImageFollower requireSameCluster(ImageFollower found) {
        String mismatch =
                cluster.isNone() ? null : FormationPolicy.clusterMismatch(found.image(), cluster);
        if (mismatch != null) throw new ConfigException(mismatch);
        return found;
    }

    /**
     * Fails if the owners' metadata is older than the cache. One owner may lag, but a quorum may
     * not. If no quorum responds, the cache is trusted.
     */
    private void requireNoRollback(
            ClusterImage cached,
            List<NodeAddress> owners,
            OwnerSurvey survey,
            StateFile cache,
            Deadline deadline) {
        for (NodeAddress owner : owners) {
            OwnerState state = survey.states().get(owner);
            if (state != null && state.metaEpoch() >= cached.metaEpoch()) return;
        }
        ImageFollower confirmed = read(owners, survey, deadline);
        // Owners that started with this process respond before they have elected a leader.
        long responding = owners.stream().filter(o -> survey.states().get(o) != null).count();
        Deadline election = deadline.atMost(ELECTION_WAIT);
        while (confirmed == null && responding > owners.size() / 2 && !election.passed()) {
            sleep(RETRY_INTERVAL);
            confirmed = read(owners, survey, deadline);
        }
        if (confirmed == null) return;
        RollbackDetector.detect(cached, confirmed.image(), cache.path())
                .ifPresent(rollback -> {
                    throw new MetadataRollbackException(rollback);
                });
    }

    private record Round(FormationDecision formation, Map<NodeAddress, LynseError> failures) {}

    private RaftMetadataAuthority follow(
            List<NodeAddress> owners, ImageFollower first, StateFile cache) {
        return new RaftMetadataAuthority(owners, nodes, first, proposer, clients, cache);
    }

    private @Nullable ImageFollower read(
            List<NodeAddress> owners, OwnerSurvey survey, Deadline deadline) {
        for (NodeAddress owner : owners) {
            Duration timeout = survey.states().get(owner) == null ? CALL_TIMEOUT : READ_TIMEOUT;
            try {
                OwnerClient.ReadResult held = clients.apply(owner).read(deadline.atMost(timeout));
                if (held.image() != null)
                    return new ImageFollower(held.position(), held.entryId(), held.image());
            } catch (LynseException failed) {
                log.atInfo()
                        .addKeyValue("owner", owner)
                        .addKeyValue("reason", failed.error().message())
                        .log("failed to read the cluster metadata from an owner");
            }
        }
        return null;
    }

    private static List<OwnerState.Owner> members(
            List<NodeAddress> owners, Map<NodeAddress, @Nullable OwnerState> states) {
        var members = new ArrayList<OwnerState.Owner>();
        for (NodeAddress owner : owners) {
            members.add(
                    new OwnerState.Owner(
                            Objects.requireNonNull(states.get(owner)).node(), owner.grpcAddress()));
        }
        return members;
    }

    /**
     * Forms the Raft group and proposes the initial image. Every step is idempotent, and the next
     * round retries a failure. All owners must receive the same membership, or two quorums could
     * form.
     *
     * @param members the full membership, including unresponsive owners
     * @param responded the owners that responded
     * @param missing the responding owners that have not joined yet
     */
    private void form(
            UUID group,
            List<OwnerState.Owner> members,
            List<NodeAddress> responded,
            List<NodeAddress> missing,
            Deadline deadline) {
        // Before any owner joins, so that a refusal leaves the nodes empty.
        var image = new AtomicReference<@Nullable ClusterImage>();
        prepare(() -> image.set(firstImage.create(group)), deadline);
        ClusterImage first = image.get();
        if (first == null) return;
        try {
            for (NodeAddress owner : missing) {
                clients.apply(owner).join(group, members, deadline.atMost(CALL_TIMEOUT));
            }
            var id = new OwnerClient.ProposalId(proposer, Long.MAX_VALUE - proposals++);
            Duration timeout = CALL_TIMEOUT.plus(OwnerClient.transferTime(first));
            clients.apply(responded.getFirst()).form(id, first, deadline.atMost(timeout));
            log.atInfo().addKeyValue("owners", members).log("cluster formed");
            justFormed = true;
        } catch (LynseException failed) {
            log.atInfo()
                    .addKeyValue("reason", failed.error().message())
                    .log("cluster formation is not complete yet; will retry");
        }
    }

    /**
     * Runs a step of the {@link FirstImageSource}. The first refusal is ignored, because another
     * coordinator may have formed this cluster and uploaded its image since the survey.
     */
    private void prepare(Runnable step, Deadline deadline) {
        try {
            step.run();
        } catch (ConfigException refused) {
            if (refusals++ == 0 && !deadline.passed()) return;
            if (cluster.hostLayout() != null) {
                log.atError()
                        .addKeyValue("reason", refused.getMessage())
                        .log("refusing to form a cluster");
                sleep(EXIT_DELAY);
            }
            throw refused;
        } catch (LynseException unknown) {
            if (deadline.passed()) throw new ConfigException(unknown.error().message());
            log.atWarn()
                    .addKeyValue("reason", unknown.error().message())
                    .log("waiting to form the cluster");
            sleep(STORE_RETRY_INTERVAL);
        }
    }

    private static void sleep(Duration time) {
        if (!Retries.backOff(time)) {
            throw new ConfigException("interrupted while discovering the metadata owners");
        }
    }
}
