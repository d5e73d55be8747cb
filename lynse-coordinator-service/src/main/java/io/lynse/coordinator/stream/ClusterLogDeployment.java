package io.lynse.coordinator.stream;

import io.lynse.backend.status.RestoreSummary;
import io.lynse.coordinator.health.ClusterHealth;
import io.lynse.coordinator.health.NodeStatus;
import io.lynse.coordinator.lease.LeaderCommands;
import io.lynse.coordinator.lease.Leadership;
import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.coordinator.peer.HttpPeers;
import io.lynse.coordinator.restore.RestoreService;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.maintenance.retention.LogDeployment;
import io.lynse.maintenance.retention.SettingsReport;
import io.lynse.maintenance.retention.SettingsSurvey;
import io.lynse.maintenance.retention.SettingsSurvey.NodeRegistry;
import io.lynse.memory.IdentityMemo;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.CollectionImage;
import io.lynse.metadata.Command;
import io.lynse.metadata.CoordinatorImage;
import io.lynse.metadata.LeaseEpoch;
import io.lynse.metadata.LeaseImage;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.metadata.Topology;
import io.lynse.model.collection.CollectionProperties;
import io.lynse.model.logs.LogSettings;
import io.lynse.model.request.Deadline;
import io.lynse.model.version.FormatLevel;
import io.lynse.query.api.QueryShard;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;

/** Keeps the log settings in the metadata, and surveys the coordinators or equal nodes. */
public final class ClusterLogDeployment implements LogDeployment {
    /** A coordinator of a {@code cluster.json} that has been gone for this long is not awaited. */
    private static final Duration SETTLE_TIME = Duration.ofHours(1);

    /** How long a lone coordinator waits for another one before it records the first settings. */
    private static final Duration RESTART_TIME = Duration.ofMinutes(10);

    /** The first level whose processes keep the settings and report their own. */
    private static final int LEVEL = FormatLevel.CLUSTER_SETTINGS.number();

    private record SeenNodes(List<String> names, Deadline confirmed, Deadline settled) {
        SeenNodes(List<String> names) {
            this(names, Deadline.after(RESTART_TIME), Deadline.after(SETTLE_TIME));
        }
    }

    private final MetadataAuthority authority;
    private final Leadership leadership;
    private final ClusterHealth health;
    private final HttpPeers peers;
    private final Function<String, Optional<SettingsReport>> polled;
    private final ClusterLogBackend backend;
    private final RestoreService restores;
    private final boolean startedRestoring;
    private final IdentityMemo<Map<String, CollectionImage>, Boolean> needsExpiryClock =
            new IdentityMemo<>(ClusterLogDeployment::needsExpiryClock);
    private volatile SeenNodes seen = new SeenNodes(List.of());
    private volatile Deadline nextRecord = Deadline.after(Duration.ZERO);

    /**
     * Creates the deployment.
     *
     * @param polled returns the settings in a recent node report, by node name. A coordinator
     *     without them is queried over HTTP.
     */
    public ClusterLogDeployment(
            MetadataAuthority authority,
            Leadership leadership,
            ClusterHealth health,
            HttpPeers peers,
            Function<String, Optional<SettingsReport>> polled,
            ClusterLogBackend backend,
            RestoreService restores) {
        this.authority = authority;
        this.leadership = leadership;
        this.health = health;
        this.peers = peers;
        this.polled = polled;
        this.backend = backend;
        this.restores = restores;
        startedRestoring = restores.isRestoringCluster();
    }

    @Override
    public @Nullable LogSettings recorded() {
        return authority.image().logSettings();
    }

    @Override
    public SettingsSurvey survey(Supplier<SettingsReport> own) {
        ClusterImage image = authority.image();
        // Two addresses can lead to one process, whose clock must count once.
        var reports = new TreeMap<String, SettingsReport>();
        var unreported = new LinkedHashSet<String>();
        for (CoordinatorImage each : image.coordinators().values()) {
            if (each.formatLevel() < LEVEL) continue;
            polled.apply(each.process().coordinator())
                    .ifPresentOrElse(
                            report -> reports.put(report.node(), report),
                            () -> unreported.add(each.uri()));
        }
        peers.settingsOf(List.copyOf(unreported))
                .forEach(report -> reports.put(report.node(), report));
        SettingsReport self = own.get();
        reports.put(self.node(), self);

        Topology topology = image.topology();
        if (topology != null)
            return new SettingsSurvey(
                    List.copyOf(topology.hosts().keySet()),
                    List.copyOf(reports.values()),
                    NodeRegistry.PERMANENT);
        List<String> names =
                image.coordinators().keySet().stream()
                        .map(LeaseImage.Holder::coordinator)
                        .distinct()
                        .sorted()
                        .toList();
        if (!names.equals(seen.names())) seen = new SeenNodes(names);
        return new SettingsSurvey(names, List.copyOf(reports.values()), registry(image));
    }

    private NodeRegistry registry(ClusterImage image) {
        SeenNodes nodes = seen;
        if (nodes.settled().passed()) return NodeRegistry.SETTLED;
        boolean mayHaveInheritedEvents =
                image.logSettings() == null
                        && !leadership.heldLease().equals(Optional.of(LeaseEpoch.NONE.next()))
                        && !isKnownEmpty();
        return mayHaveInheritedEvents && nodes.names().size() < 2 && !nodes.confirmed().passed()
                ? NodeRegistry.UNCONFIRMED
                : NodeRegistry.RUNNING_ONLY;
    }

    @Override
    public boolean isKnownEmpty() {
        return authority.image().groups().values().stream()
                        .flatMap(group -> group.members().stream())
                        .allMatch(member ->
                                health.node(member.uri()).filter(NodeStatus::isHealthy).isPresent())
                && !hasStreams();
    }

    @Override
    public boolean hasStreams() {
        return backend.hasStreams();
    }

    @Override
    public boolean expiresRows() {
        return !restores.isRestoringCluster()
                && needsExpiryClock.get(authority.image().collections());
    }

    private static boolean needsExpiryClock(Map<String, CollectionImage> collections) {
        return collections.values().stream()
                .map(collection -> collection.properties().values())
                .anyMatch(CollectionProperties::needExpiryClock);
    }

    /** A cluster without events, expiring rows or log settings records nothing. */
    @Override
    public boolean recordsAgreement(SettingsSurvey survey) {
        boolean relevant =
                hasStreams()
                        || expiresRows()
                        || survey.reports().stream()
                                .anyMatch(each ->
                                        each.retention() != null || each.partitionCount() != null);
        return relevant
                && leadership.heldLease().isPresent()
                && !restores.isRestoringCluster()
                && nextRecord.passed();
    }

    /** An older coordinator would ignore the slices, so they wait for the recorded level. */
    @Override
    public boolean isReadyForSlices() {
        ClusterImage image = authority.image();
        return image.formatLevel() >= FormatLevel.RESHARDING.number()
                && backend.allNodesRotate()
                && image.groups().values().stream()
                        .flatMap(group -> group.members().stream())
                        .allMatch(member -> health.formatLevel(member.uri()).isPresent());
    }

    @Override
    public void record(LogSettings requested, Deadline deadline) {
        if (!requested.rules().isEmpty()) backend.requireRuleSupport(deadline);
        if (!requested.ingestRates().isEmpty()) backend.requireIngestRateSupport(deadline);
        ClusterImage image = authority.confirmedImage(deadline);
        requireUpgraded(image);
        // The request may be based on an older image, and must not move the start of the slices.
        LogSettings before = image.logSettings();
        LogSettings settings =
                before == null || before.slicedFromMillis() == 0
                        ? requested
                        : requested.withSlicedFrom(before.slicedFromMillis());
        ClusterImage after =
                new LeaderCommands(authority, leadership)
                        .propose(Command.SetLogSettings.of(settings, image), deadline)
                        .image();
        if (settings.equals(after.logSettings())) return;
        // Each attempt changes the metadata version, even if the owners drop the settings.
        nextRecord = Deadline.after(Duration.ofMinutes(1));
        throw outdated("a metadata owner");
    }

    /** An older leader would expire by its own file, and an older owner drops the settings. */
    private void requireUpgraded(ClusterImage image) {
        for (CoordinatorImage each : image.coordinators().values()) {
            if (each.formatLevel() < LEVEL) throw outdated(each.process().coordinator());
        }
        for (ShardGroupImage group : image.groups().values()) {
            for (MemberImage member : group.members()) {
                if (health.formatLevel(member.uri()).orElse(LEVEL) < LEVEL)
                    throw outdated(member.uri());
            }
        }
    }

    private static LynseException outdated(String process) {
        return new LynseException(
                new LynseError.Conflict(
                        process
                                + " runs a version that does not keep the retention in the"
                                + " metadata; complete the upgrade first"));
    }

    @Override
    public Optional<RestoreSummary> restore() {
        return startedRestoring ? restores.summary() : Optional.empty();
    }

    @Override
    public List<QueryShard> shards() {
        return backend.shards();
    }
}
