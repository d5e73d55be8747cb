package io.lynse.coordinator.placement;

import io.lynse.config.settings.HealthSettings;
import io.lynse.config.settings.PlacementSettings;
import io.lynse.coordinator.health.ClusterHealth;
import io.lynse.coordinator.health.GroupStatus;
import io.lynse.coordinator.health.IdleDetector;
import io.lynse.coordinator.health.NodeStatus;
import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.coordinator.peer.SettingsReportJson;
import io.lynse.coordinator.shardclient.FanOut;
import io.lynse.coordinator.shardclient.ShardClients;
import io.lynse.coordinator.shardclient.control.HostClient;
import io.lynse.coordinator.shardclient.control.HostStatus;
import io.lynse.error.LynseException;
import io.lynse.error.ReasonCode;
import io.lynse.maintenance.retention.SettingsReport;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.HostImage;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.metadata.Topology;
import io.lynse.model.cluster.DataIntegrity;
import io.lynse.model.cluster.HostDisk;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.cluster.RaftRole;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.request.Deadline;
import io.lynse.task.PeriodicTask;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import tools.jackson.core.JacksonException;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * Polls every host for its node report once a second. Every coordinator runs a monitor, so a new
 * leader already knows how long a host has been down. Thread-safe.
 */
public final class HostMonitor implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(HostMonitor.class);

    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
    private static final Duration POLL_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration SETTINGS_AGE_MAX = Duration.ofMillis(1500);

    /**
     * The result of polling one host.
     *
     * @param contactNanos the monotonic time of the last response, or of the first poll
     * @param status the last response, or null if there was none
     * @param failure why the latest poll failed, or empty if it succeeded
     */
    private record HostContact(
            NodeId nodeId,
            long contactNanos,
            HostLiveness liveness,
            @Nullable HostStatus status,
            String failure,
            ReasonCode failureCode) {

        Duration silence() {
            return Duration.ofNanos(System.nanoTime() - contactNanos);
        }

        Duration replacementWait(PlacementSettings settings) {
            return settings.replacementWait(status != null && status.stopping());
        }

        HostContact failed(
                String reason,
                ReasonCode code,
                PlacementSettings settings,
                Duration detectionTime) {
            return new HostContact(
                    nodeId,
                    contactNanos,
                    liveness.after(silence(), replacementWait(settings), detectionTime),
                    status,
                    reason,
                    code);
        }
    }

    private final MetadataAuthority authority;
    private final ShardClients shards;
    private final ClusterHealth health;
    private final String ownName;
    private final PlacementSettings settings;
    private final Duration pollTimeout;
    private final Duration detectionTime;
    private final Map<String, HostContact> contacts = new ConcurrentHashMap<>();
    private final PeriodicTask task =
            PeriodicTask.atFixedRate("lynse-hosts", POLL_INTERVAL, this::pollAll);

    /** Only the polling thread uses this field. */
    private final StallDetector stalls = new StallDetector();

    /** Only the polling thread writes this field. */
    private volatile MemberTimeouts timeouts = MemberTimeouts.NONE;

    /** Only the polling thread writes this field. */
    private volatile Map<ShardGroupId, Integer> reachedFactors = Map.of();

    public HostMonitor(
            MetadataAuthority authority,
            ShardClients shards,
            ClusterHealth health,
            String ownName,
            PlacementSettings settings,
            HealthSettings probes) {
        pollTimeout = Collections.max(List.of(POLL_TIMEOUT, probes.interval()));
        detectionTime = probes.interval().multipliedBy(probes.failures());
        this.settings = settings;
        this.ownName = ownName;
        this.authority = authority;
        this.shards = shards;
        this.health = health;
    }

    /**
     * Starts polling.
     *
     * @throws LynseException Conflict if the cluster does not consist of equal nodes
     */
    public void start() {
        Topology _ = PlacementView.topologyOf(authority.image());
        task.startNow();
    }

    /** Returns the latest local image with the latest observations. Never blocks. */
    public PlacementView view() {
        return view(authority.image());
    }

    /** Combines an image with the latest observations. */
    PlacementView view(ClusterImage image) {
        return view(image, timeouts.expired(System.nanoTime()));
    }

    private PlacementView view(ClusterImage image, Set<String> timedOut) {
        Topology topology = PlacementView.topologyOf(image);
        var liveness = new HashMap<String, HostLiveness>();
        var machines = new HashMap<String, String>();
        var disks = new HashMap<String, HostDisk>();
        for (HostImage host : topology.hosts().values()) {
            contact(host).ifPresent(contact -> liveness.put(host.name(), contact.liveness()));
            contact(host)
                    .map(HostContact::status)
                    .map(HostStatus::disk)
                    .ifPresent(disk -> disks.put(host.name(), disk));
            contact(host)
                    .map(HostContact::status)
                    .ifPresent(status -> machines.put(host.name(), status.machine()));
        }
        var responsive = new HashSet<String>();
        for (ShardGroupImage group : image.groups().values()) {
            for (MemberImage member : group.members()) {
                boolean hostResponds =
                        topology.hostOf(member.uri())
                                .flatMap(this::contact)
                                .filter(contact -> contact.failure().isEmpty())
                                .isPresent();
                boolean stuck =
                        timedOut.contains(member.uri()) && !group.activeMembers().contains(member);
                if (hostResponds && !stuck && isIntact(group, member)) responsive.add(member.uri());
            }
        }
        return new PlacementView(
                image, liveness, responsive, timedOut, disks, machines, reachedFactors);
    }

    /** Returns the time until a host's members are replaced, or empty if none waits for that. */
    public Optional<Duration> timeUntilReplacement(PlacementView view, HostImage host) {
        return contact(host)
                .filter(_ -> view.delaysReplacement(host))
                .map(contact -> contact.replacementWait(settings).minus(contact.silence()))
                .filter(Duration::isPositive);
    }

    /**
     * Returns how long a stopping host must respond, so that every monitor observes the clean stop.
     * A cluster without a spare host replaces nothing, and needs no notice.
     */
    public Duration stopNotice() {
        Topology topology = PlacementView.topologyOf(authority.image());
        int factor = topology.replicationFactor();
        return factor > 1 && topology.hosts().size() > factor
                ? POLL_INTERVAL.plus(POLL_TIMEOUT.dividedBy(2))
                : Duration.ZERO;
    }

    /** Returns a host's last response, or empty if the host is down or has not responded yet. */
    public Optional<HostStatus> status(HostImage host) {
        return contact(host)
                .filter(contact -> !contact.liveness().isDown())
                .map(HostContact::status);
    }

    /**
     * Returns a host's log settings and clocks. They are empty if its latest poll failed, is late,
     * or returned none. Never blocks.
     */
    public Optional<SettingsReport> settingsOf(String name) {
        HostContact contact = contacts.get(name);
        if (contact == null || contact.status() == null || !contact.failure().isEmpty())
            return Optional.empty();
        byte[] json = contact.status().settingsReport().getBytes(StandardCharsets.UTF_8);
        Duration age = contact.silence();
        if (json.length == 0 || age.compareTo(SETTINGS_AGE_MAX) > 0) return Optional.empty();
        try {
            return Optional.of(SettingsReportJson.decode(json).after(age));
        } catch (JacksonException malformed) {
            return Optional.empty();
        }
    }

    /** Returns why the latest poll of a host failed, or an empty string if it did not fail. */
    public String failure(HostImage host) {
        return contact(host).map(HostContact::failure).orElse("");
    }

    /** Returns the reason code of the {@link #failure}. */
    public ReasonCode failureCode(HostImage host) {
        return contact(host).map(HostContact::failureCode).orElse(ReasonCode.NONE);
    }

    @Override
    public void close() {
        task.closeAndWait(POLL_TIMEOUT);
    }

    /**
     * An in-sync member that has not caught up since its restart does not count, because it may
     * have been restored from an old disk.
     */
    private boolean isIntact(ShardGroupImage group, MemberImage member) {
        boolean inSync = group.activeMembers().contains(member);
        return health.node(member.uri())
                .filter(NodeStatus::isHealthy)
                .map(NodeStatus::report)
                .filter(report -> report.integrity() == DataIntegrity.INTACT)
                .filter(report -> !(inSync && report.unverified()))
                .isPresent();
    }

    private Optional<HostContact> contact(HostImage host) {
        return Optional.ofNullable(contacts.get(host.name()))
                .filter(contact -> contact.nodeId().equals(host.nodeId()));
    }

    private void pollAll() {
        ClusterImage image = authority.image();
        Map<String, HostImage> hosts = PlacementView.topologyOf(image).hosts();
        contacts.keySet().retainAll(hosts.keySet());
        List<String> voters = isRaftLeader(hosts.get(ownName)) ? authority.owners() : List.of();
        FanOut.callAll(hosts.values(), host -> update(host, image.clusterId(), voters));
        updateIdleDetector(image, hosts.values());
        if (idleDetector().isIdle(System.nanoTime()) && timeouts.sinceNanos().isEmpty()) return;
        PlacementView view = view(image);
        reachedFactors = view.nextReachedFactors();
        timeouts = timeouts.observe(stalledMembers(view), System.nanoTime());
    }

    IdleDetector idleDetector() {
        return health.idleDetector();
    }

    private void updateIdleDetector(ClusterImage image, Collection<HostImage> hosts) {
        var digests = new HashMap<String, Long>();
        for (HostImage host : hosts) {
            contact(host)
                    .filter(contact ->
                            contact.liveness() == HostLiveness.UP && contact.failure().isEmpty())
                    .map(HostContact::status)
                    .map(HostStatus::membersDigest)
                    .ifPresent(digest -> digests.put(host.name(), digest));
        }
        boolean hasQuorum = authority.quorumHealth().hasQuorum();
        idleDetector().recordRound(image, digests, hasQuorum, System.nanoTime());
    }

    private boolean isRaftLeader(@Nullable HostImage host) {
        return host != null
                && authority.quorumHealth().owners().stream()
                        .anyMatch(owner ->
                                owner.isHealthy()
                                        && owner.role() == RaftRole.LEADER
                                        && host.nodeId().equals(owner.node()));
    }

    /** Returns the members that are broken and not recovering, although their hosts are up. */
    private Set<String> stalledMembers(PlacementView view) {
        List<PlacedMember> members = view.members();
        stalls.retain(members.stream().map(PlacedMember::uri).collect(Collectors.toSet()));
        boolean hasQuorum = authority.quorumHealth().hasQuorum();
        var stalled = new HashSet<String>();
        for (PlacedMember member : members) {
            NodeStatus status = health.node(member.uri()).orElse(null);
            if (status == null || view.livenessOf(member.host()) != HostLiveness.UP) continue;
            boolean works = member.inSync() && member.responsive();
            if (stalls.isStalled(member, status, hasQuorum && !works && isRepairable(view, member)))
                stalled.add(member.uri());
        }
        return stalled;
    }

    /**
     * Returns whether a working primary reaches the member. A member whose rows differ without a
     * majority may have the correct ones, so only an operator may discard it.
     */
    private boolean isRepairable(PlacementView view, PlacedMember member) {
        ShardGroupImage group = view.image().group(member.group());
        return view.image().durability().synchronous()
                && view.hasResponsivePrimary(group)
                && health.group(group.id()).filter(GroupStatus::hasPrimary).isPresent()
                && !health.hasChecksumMismatch(group, member.uri())
                && health.node(group.primary().uri())
                        .map(NodeStatus::report)
                        .filter(primary -> !primary.unreachableMembers().containsKey(member.uri()))
                        .isPresent();
    }

    private HostContact update(HostImage host, String clusterId, List<String> voters) {
        var first =
                new HostContact(
                        host.nodeId(),
                        System.nanoTime(),
                        HostLiveness.JOINING,
                        null,
                        "",
                        ReasonCode.NONE);
        HostContact before = contact(host).orElse(first);
        HostContact after = poll(host, clusterId, voters, before);
        contacts.put(host.name(), after);
        if (after.liveness() != before.liveness()) logChange(host, after);
        return after;
    }

    private HostContact poll(
            HostImage host, String clusterId, List<String> voters, HostContact before) {
        IdleDetector.Attempt attempt = idleDetector().nextAttempt(pollTimeout, System.nanoTime());
        HostStatus status;
        try {
            HostClient client = shards.host(host.uri());
            Deadline deadline = Deadline.after(attempt.timeout());
            status = client.poll(clusterId, voters, attempt.replacesProbes(), deadline);
        } catch (LynseException failure) {
            if (idleDetector().recordFailure(attempt)) return poll(host, clusterId, voters, before);
            return before.failed(
                    failure.error().message(), failure.error().code(), settings, detectionTime);
        }
        if (!status.nodeId().equals(host.nodeId())) {
            return before.failed(
                    "a node with another data directory responds at this address",
                    ReasonCode.NONE,
                    settings,
                    detectionTime);
        }
        return new HostContact(
                host.nodeId(),
                System.nanoTime(),
                livenessOf(status, clusterId),
                status,
                "",
                ReasonCode.NONE);
    }

    private static HostLiveness livenessOf(HostStatus status, String clusterId) {
        if (status.stopping()) return HostLiveness.STOPPING;
        return clusterId.equals(status.clusterId()) ? HostLiveness.UP : HostLiveness.JOINING;
    }

    private static void logChange(HostImage host, HostContact contact) {
        var event =
                contact.liveness().isDown()
                        ? log.atWarn().addKeyValue("reason", contact.failure())
                        : log.atInfo();
        event.addKeyValue("node", host.name())
                .addKeyValue("address", host.uri())
                .log(
                        switch (contact.liveness()) {
                            case JOINING -> "node is joining";
                            case UP -> "node is up";
                            case STOPPING -> "node is shutting down";
                            case DOWN -> "node is down";
                            case ABSENT ->
                                    "node is still down; its replicas are kept until the"
                                            + " replacement wait ends";
                            case OUT -> "node is still down; its replicas can be reassigned";
                        });
    }
}
