package io.lynse.coordinator.format;

import io.lynse.backend.status.Upgrade;
import io.lynse.backend.status.UpgradeStatus;
import io.lynse.coordinator.health.ClusterHealth;
import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.coordinator.shardclient.ShardClients;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.Command;
import io.lynse.metadata.CoordinatorImage;
import io.lynse.metadata.Topology;
import io.lynse.model.request.Deadline;
import io.lynse.model.version.FormatLevel;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/** Finalizes a cluster's upgrade by recording the latest format level in the metadata. */
public final class ClusterUpgrade implements Upgrade {
    private static final Duration RETRY_AFTER = Duration.ofSeconds(5);

    /** Every coordinator must have the start of a routing rule before such entries arrive. */
    private static final Duration LABEL_ROUTING_DELAY = Duration.ofMinutes(1);

    private final MetadataAuthority authority;
    private final ClusterHealth health;
    private final ShardClients shards;
    private final Consumer<Deadline> requireDropsApplied;
    private final LongSupplier clockMillis;

    public ClusterUpgrade(
            MetadataAuthority authority,
            ClusterHealth health,
            ShardClients shards,
            Consumer<Deadline> requireDropsApplied,
            LongSupplier clockMillis) {
        this.authority = authority;
        this.health = health;
        this.shards = shards;
        this.requireDropsApplied = requireDropsApplied;
        this.clockMillis = clockMillis;
    }

    @Override
    public Optional<UpgradeStatus> status() {
        ClusterImage image = authority.image();
        // Equal nodes and log streams record no level, but release 0.1.0 has neither.
        int floor =
                image.topology() != null || health.hasStreams()
                        ? FormatLevel.STREAMS.number()
                        : FormatLevel.VECTORS.number();
        return Optional.of(new UpgradeStatus(Math.max(floor, image.formatLevel())));
    }

    @Override
    public boolean finalizeUpgrade(Deadline deadline) {
        ClusterImage image = authority.confirmedImage(deadline);
        if (image.formatLevel() >= FormatLevel.CURRENT.number()) return false;
        LevelSurvey survey = LevelSurvey.take(nodes(image), image.topology() != null, shards);
        Optional<LynseError> obstacle = obstacle(survey, image.coordinators().values());
        if (obstacle.isPresent()) throw new LynseException(obstacle.get());
        requireDropsApplied.accept(deadline);
        long labelRoutingFromMillis = clockMillis.getAsLong() + LABEL_ROUTING_DELAY.toMillis();
        authority.propose(
                new Command.RaiseFormatLevel(FormatLevel.CURRENT.number(), labelRoutingFromMillis),
                deadline);
        return true;
    }

    private List<NodeAddress> nodes(ClusterImage image) {
        Topology topology = image.topology();
        if (topology != null) {
            return topology.hosts().values().stream()
                    .map(host -> NodeAddress.parse(host.uri()))
                    .toList();
        }
        Stream<NodeAddress> members =
                image.groups().values().stream()
                        .flatMap(group -> group.members().stream())
                        .map(member -> NodeAddress.parse(member.uri()));
        return Stream.concat(members, authority.quorumHealth().addresses().stream()).toList();
    }

    /** Returns an error that names every process that is outdated or unreachable. */
    static Optional<LynseError> obstacle(
            LevelSurvey survey, Collection<CoordinatorImage> coordinators) {
        var outdated = new ArrayList<>(survey.below(FormatLevel.CURRENT.number()));
        coordinators.stream()
                .filter(each -> each.formatLevel() < FormatLevel.CURRENT.number())
                .map(each -> "the coordinator " + each.uri())
                .distinct()
                .forEach(outdated::add);
        var actions = new ArrayList<String>();
        if (!outdated.isEmpty())
            actions.add(
                    "upgrade the processes of an older release: " + String.join(", ", outdated));
        if (!survey.unreachable().isEmpty())
            actions.add(
                    "start or remove the unreachable nodes: "
                            + String.join(", ", survey.unreachable()));
        return actions.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        new LynseError.Unavailable(
                                "cannot finalize the upgrade; " + String.join("; ", actions),
                                RETRY_AFTER));
    }
}
