package io.lynse.coordinator.recovery;

import io.lynse.coordinator.shardclient.FanOut;
import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.coordinator.shardclient.ShardClients;
import io.lynse.coordinator.shardclient.control.HostStatus;
import io.lynse.coordinator.shardclient.control.NodeReport;
import io.lynse.coordinator.shardclient.control.OwnerClient;
import io.lynse.coordinator.shardclient.control.OwnerState;
import io.lynse.coordinator.shardclient.control.ProbeOutcome;
import io.lynse.error.LynseException;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.HostImage;
import io.lynse.model.request.Deadline;
import io.lynse.model.version.FormatLevel;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/** Surveys the running hosts of a cluster of equal nodes, and executes a {@link SurvivorPlan}. */
public final class SurvivorRecovery {

    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration COMMIT_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration MEMBER_OPEN_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration SURVEY_INTERVAL = Duration.ofSeconds(1);
    private static final Duration BACKOFF = Duration.ofMillis(200);

    private final ShardClients clients;
    private final Map<String, HostFinding> findings;
    private final ClusterImage base;
    private final SurvivorPlan plan;

    private SurvivorRecovery(
            ShardClients clients,
            Map<String, HostFinding> findings,
            ClusterImage base,
            SurvivorPlan plan) {
        this.clients = clients;
        this.findings = findings;
        this.base = base;
        this.plan = plan;
    }

    /**
     * Surveys the hosts of a cached image and of every newer image that they have. Changes nothing.
     * Waits a bounded time for in-sync members that are still opening.
     *
     * @param cached an image with a topology
     * @param seeds the configured seeds, as HOST:PORT
     */
    public static SurvivorRecovery survey(
            ClusterImage cached, List<String> seeds, ShardClients clients)
            throws InterruptedException {
        Deadline deadline = Deadline.after(MEMBER_OPEN_TIMEOUT);
        while (true) {
            SurvivorRecovery recovery = surveyOnce(cached, seeds, clients);
            if (!recovery.hasUnresponsiveMembers() || deadline.passed()) return recovery;
            Thread.sleep(SURVEY_INTERVAL);
        }
    }

    private boolean hasUnresponsiveMembers() {
        return base.groups().values().stream()
                .anyMatch(group -> !SurvivorPlan.unresponsiveMembers(group, findings).isEmpty());
    }

    private static SurvivorRecovery surveyOnce(
            ClusterImage cached, List<String> seeds, ShardClients clients) {
        var findings = new HashMap<String, HostFinding>();
        ClusterImage base = cached;
        while (!findings.keySet().containsAll(hostUris(base))) {
            List<String> pending =
                    hostUris(base).stream().filter(uri -> !findings.containsKey(uri)).toList();
            findings.putAll(
                    FanOut.callAll(pending, uri -> inspect(clients, uri, cached.clusterId())));
            base = SurvivorPlan.newestImage(base, findings.values());
        }
        Set<String> seedUris =
                findings.keySet().stream()
                        .filter(uri ->
                                seeds.stream()
                                        .anyMatch(
                                                NodeAddress.parse(uri).grpcAddress()
                                                        ::equalsIgnoreCase))
                        .collect(Collectors.toSet());
        return new SurvivorRecovery(
                clients,
                findings,
                base,
                SurvivorPlan.decide(base, findings, seedUris, System.currentTimeMillis()));
    }

    /** Returns the version of the newest metadata that a survivor has. */
    public long version() {
        return base.metaEpoch();
    }

    /** Returns what the survey found at each host, one line each. */
    public List<String> findings() {
        return Objects.requireNonNull(base.topology()).hosts().values().stream()
                .map(host ->
                        "Node %s at %s: %s."
                                .formatted(
                                        host.name(),
                                        host.uri(),
                                        Objects.requireNonNull(findings.get(host.uri()))
                                                .describe()))
                .toList();
    }

    /** Returns the planned changes, one line each. */
    public List<String> notes() {
        return plan.notes();
    }

    /** Returns the acknowledged data that the recovery may give up. */
    public List<String> losses() {
        return plan.losses();
    }

    /** Returns the reasons why the recovery must not run. */
    public List<String> refusals() {
        return plan.refusals();
    }

    /**
     * Moves the survivors' old Raft groups aside, and forms the new group.
     *
     * @param saved keeps the base image until the new group has it
     * @throws LynseException if a step fails; a new survey and recovery can follow
     */
    public void execute(SavedImage saved) throws InterruptedException {
        String voterUri = plan.voter();
        if (voterUri == null || !plan.refusals().isEmpty())
            throw new IllegalStateException("the recovery was refused");
        saved.save(base);
        findings.forEach((uri, finding) -> {
            if (finding instanceof HostFinding.Survivor survivor) {
                survivor.owner()
                        .raftGroup()
                        .ifPresent(group ->
                                clients.at(uri).owner().leave(group, Deadline.after(CALL_TIMEOUT)));
            }
        });
        OwnerClient voter = clients.at(voterUri).owner();
        UUID group = UUID.randomUUID();
        var only =
                new OwnerState.Owner(
                        voter.describe(Deadline.after(CALL_TIMEOUT)).node(),
                        voter.node().grpcAddress());
        voter.join(group, List.of(only), Deadline.after(CALL_TIMEOUT));
        byte[] proposer =
                ByteBuffer.allocate(16)
                        .putLong(group.getMostSignificantBits())
                        .putLong(group.getLeastSignificantBits())
                        .array();
        Deadline deadline = Deadline.after(COMMIT_TIMEOUT);
        while (true) {
            try {
                voter.form(
                        new OwnerClient.ProposalId(proposer, 1),
                        plan.image(),
                        deadline.atMost(CALL_TIMEOUT));
                saved.delete();
                return;
            } catch (LynseException electing) {
                if (deadline.passed()) throw electing;
            }
            Thread.sleep(BACKOFF);
        }
    }

    private static List<String> hostUris(ClusterImage image) {
        return Objects.requireNonNull(image.topology()).hosts().values().stream()
                .map(HostImage::uri)
                .toList();
    }

    private static HostFinding inspect(ShardClients clients, String uri, String clusterId) {
        HostStatus status;
        try {
            status = clients.host(uri).describe(null, null, Deadline.after(CALL_TIMEOUT));
        } catch (LynseException failed) {
            return HostFinding.ofFailedCall(failed.error());
        }
        if (status.clusterId().isEmpty()) return new HostFinding.Empty();
        if (!status.clusterId().equals(clusterId))
            return new HostFinding.Lost("it belongs to cluster " + status.clusterId());
        try {
            OwnerClient owner = clients.at(uri).owner();
            if (owner.formatLevel(Deadline.after(CALL_TIMEOUT))
                    < FormatLevel.CLUSTER_SETTINGS.number()) {
                return new HostFinding.Unusable(
                        "runs a version without this recovery. Upgrade the node, and keep its"
                                + " data_dir");
            }
            return new HostFinding.Survivor(
                    owner.describe(Deadline.after(CALL_TIMEOUT)),
                    owner.readLogged(Deadline.after(CALL_TIMEOUT)).image(),
                    clients.host(uri).cachedImage(Deadline.after(CALL_TIMEOUT)).orElse(null),
                    probeMembers(clients, uri, status.members()));
        } catch (LynseException failed) {
            return new HostFinding.Unusable(
                    "did not report its state ("
                            + failed.error().message()
                            + "). Run the command again");
        }
    }

    private static Map<String, MemberLog> probeMembers(
            ShardClients clients, String hostUri, List<String> names) {
        var members = new ConcurrentHashMap<String, MemberLog>();
        FanOut.callAll(
                names.stream().map(name -> hostUri + "/" + name).toList(),
                uri -> {
                    if (clients.at(uri).probe(Deadline.after(CALL_TIMEOUT))
                            instanceof ProbeOutcome.Responded(NodeReport report)) {
                        members.put(uri, MemberLog.of(report));
                    }
                    return uri;
                });
        return members;
    }
}
