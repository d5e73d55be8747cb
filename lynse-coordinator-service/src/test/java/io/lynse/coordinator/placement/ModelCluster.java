package io.lynse.coordinator.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.Command;
import io.lynse.metadata.Decision;
import io.lynse.metadata.HostImage;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.MetadataRecord;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.HostDisk;
import io.lynse.model.cluster.HostRole;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.version.FormatLevel;

import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A real cluster image with simulated hosts. Every change goes through {@link Decision}, and every
 * placement action is checked against the safety rules. A host named {@code a.east} is in zone
 * {@code east}. A host named {@code a-m1} is on machine {@code m1}.
 */
final class ModelCluster {

    private static final int ROUNDS_MAX = 500;

    private final Map<String, HostLiveness> liveness = new HashMap<>();
    private final Set<String> usedNames = new HashSet<>();
    private final Set<String> unresponsive = new HashSet<>();
    private final Set<String> timedOut = new HashSet<>();
    private final Map<String, Long> diskBytes = new HashMap<>();
    private final Map<ShardGroupId, Long> groupBytes = new HashMap<>();
    private Map<ShardGroupId, Integer> reachedFactors = Map.of();
    private ClusterImage image;

    ModelCluster(int groups, int replicationFactor, String... names) {
        List<HostImage> hosts =
                Arrays.stream(names).map(name -> host(name, HostRole.INGEST)).toList();
        List<String> seeds = Arrays.stream(names).map(name -> name + ":9400").toList();
        image = ClusterImage.initial("cluster", 256, groups, replicationFactor, seeds, hosts);
        hosts.forEach(host -> liveness.put(host.name(), HostLiveness.UP));
        bindNewMembers();
        catchUp();
    }

    /** Lets the groups follow the hosts. */
    ModelCluster growing() {
        image = image.growing();
        return this;
    }

    PlacementView view() {
        Set<String> responsive =
                new PlacementView(image, liveness, Set.of())
                        .members().stream()
                                .map(PlacedMember::uri)
                                .filter(uri -> !unresponsive.contains(uri))
                                .collect(Collectors.toSet());
        Map<String, String> machines =
                liveness.keySet().stream()
                        .collect(
                                Collectors.toMap(
                                        name -> name,
                                        name ->
                                                name.contains("-")
                                                        ? name.substring(name.indexOf('-') + 1)
                                                        : ""));
        return new PlacementView(
                image, liveness, responsive, timedOut, disks(), machines, reachedFactors);
    }

    /** A member has no data until it is in sync. */
    private Map<String, HostDisk> disks() {
        var view = new PlacementView(image, liveness, Set.of());
        var disks = new HashMap<String, HostDisk>();
        diskBytes.forEach((name, total) -> {
            var sizes = new HashMap<String, Long>();
            for (PlacedMember member : view.membersOn(hostIn(view, name))) {
                if (member.inSync() || unresponsive.contains(member.uri()))
                    sizes.put(
                            memberName(member.uri()), groupBytes.getOrDefault(member.group(), 0L));
            }
            long used = sizes.values().stream().mapToLong(bytes -> bytes).sum();
            disks.put(name, new HostDisk(total, total - used, sizes));
        });
        return disks;
    }

    /** Gives hosts a disk with this space above the soft watermark. Other hosts report no disk. */
    ModelCluster disks(long bytes, String... names) {
        for (String name : names) diskBytes.put(name, bytes);
        return this;
    }

    /** Sets the sizes of the groups in order. The last size applies to the remaining groups. */
    ModelCluster sizes(long... bytes) {
        int index = 0;
        for (ShardGroupId group : image.groups().keySet())
            groupBytes.put(group, bytes[Math.min(index++, bytes.length - 1)]);
        return this;
    }

    private static String memberName(String uri) {
        return uri.substring(uri.lastIndexOf('/') + 1);
    }

    HostImage host(String name) {
        return hostIn(view(), name);
    }

    private static HostImage hostIn(PlacementView view, String name) {
        return view.hosts().stream()
                .filter(host -> host.name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    ModelCluster join(String name) {
        return join(name, HostRole.INGEST);
    }

    ModelCluster join(String name, HostRole role) {
        return apply(new Command.RegisterHost(host(name, role))).set(name, HostLiveness.UP);
    }

    ModelCluster set(String name, HostLiveness next) {
        liveness.put(name, next);
        return this;
    }

    /** Makes the current members of a host unresponsive. The host itself keeps responding. */
    ModelCluster breakMembers(String name) {
        view().membersOn(host(name)).forEach(member -> unresponsive.add(member.uri()));
        return this;
    }

    ModelCluster expireTimeouts() {
        timedOut.addAll(unresponsive);
        return this;
    }

    ModelCluster repairMembers() {
        unresponsive.clear();
        return this;
    }

    ModelCluster drain(String name) {
        return apply(new Command.DrainHost(name, true));
    }

    /** Records the factors that the groups have reached, as a poll of the hosts does. */
    ModelCluster poll() {
        reachedFactors = view().nextReachedFactors();
        return this;
    }

    ModelCluster factor(int factor) {
        return apply(new Command.RaiseFormatLevel(FormatLevel.RESHARDING.number()))
                .apply(
                        new Command.SetReplicationFactor(
                                view().topology().replicationFactor(), factor));
    }

    /** Promotes a replica for each dead primary, and marks dead replicas stale. */
    ModelCluster failOver() {
        for (ShardGroupId id : image.groups().keySet()) {
            PlacementView view = view();
            ShardGroupImage group = image.group(id);
            if (view.hasResponsivePrimary(group)) continue;
            view.members(group).stream()
                    .filter(member -> member.inSync() && member.responsive())
                    .findFirst()
                    .map(next -> member(id, next.uri()))
                    .map(next -> new Command.Promote(id, next, group.epoch(), group.epoch()))
                    .ifPresent(this::apply);
        }
        for (PlacedMember dead : view().members()) {
            if (dead.responsive() || !dead.inSync()) continue;
            ShardGroupImage group = image.group(dead.group());
            MemberImage member = member(group.id(), dead.uri());
            if (view().hasResponsivePrimary(group)
                    && group.canSpare(member, image.durability().minActiveMembers())) {
                apply(new Command.MarkStale(group.id(), member, group.epoch(), group.version()));
            }
        }
        return this;
    }

    ModelCluster catchUp() {
        view().fills().forEach(this::catchUp);
        return this;
    }

    void catchUp(PlacedMember fill) {
        if (unresponsive.contains(fill.uri())) return;
        ShardGroupImage group = image.group(fill.group());
        apply(
                new Command.MarkActive(
                        group.id(),
                        member(group.id(), fill.uri()),
                        group.epoch(),
                        group.version()));
        assertThat(disks().values()).allMatch(disk -> disk.spareBytes() >= 0, "no disk is low");
    }

    List<PlacementAction> decide() {
        return PlacementPolicy.decide(view());
    }

    /** Executes one decision. */
    ModelCluster step() {
        decide().forEach(this::execute);
        return this;
    }

    /** Executes decisions and completes all fills until there is nothing left to do. */
    ModelCluster converge() {
        for (int round = 0; round < ROUNDS_MAX && !isIdle(); round++) step().catchUp();
        assertThat(decide()).as("actions after %d rounds", ROUNDS_MAX).isEmpty();
        return this;
    }

    boolean isIdle() {
        return decide().isEmpty() && view().fills().isEmpty();
    }

    void execute(PlacementAction action) {
        switch (action) {
            case PlacementAction.Place(var group, String name, long version) -> {
                assertCanReceive(host(name));
                if (!image.isForming(group)) {
                    assertThat(view().fills())
                            .filteredOn(fill -> fill.host().name().equals(name))
                            .hasSizeLessThan(PlacementPolicy.FILLS_PER_HOST_MAX);
                }
                apply(new Command.PlaceReplica(group, name, version));
                bindNewMembers();
            }
            case PlacementAction.Retire(var group, String uri, long version) -> {
                boolean inSync = image.group(group).activeMembers().contains(member(group, uri));
                apply(new Command.RetireReplica(group, uri, version));
                if (inSync) {
                    assertThat(timedOut).doesNotContain(uri);
                    assertThat(view().members(image.group(group)))
                            .filteredOn(member -> member.inSync() && member.responsive())
                            .hasSizeGreaterThanOrEqualTo(view().topology().replicationFactor());
                }
            }
            case PlacementAction.MovePrimary(var group, String uri) -> {
                assertCanReceive(view().topology().hostOf(uri).orElseThrow());
                var epoch = image.group(group).epoch();
                apply(new Command.SwitchOver(group, member(group, uri), epoch, epoch));
            }
            case PlacementAction.PlaceGroup(var group, String name, long version) -> {
                assertCanReceive(host(name));
                apply(new Command.PlaceGroup(group, name, version));
                bindNewMembers();
            }
            case PlacementAction.OpenGroups(int count) -> apply(new Command.OpenGroups(count, 0));
            case PlacementAction.ConfirmGroups(int count) ->
                    apply(new Command.ConfirmGroups(count));
            case PlacementAction.RaiseMinActiveMembers(int minimum) ->
                    apply(new Command.SetMinActiveMembers(minimum));
        }
    }

    ModelCluster apply(Command command) {
        Decision decision = Decision.decide(image, command);
        assertThat(decision).as("%s", command).isInstanceOf(Decision.Accepted.class);
        for (MetadataRecord record : ((Decision.Accepted) decision).records()) {
            image = image.apply(record);
        }
        return this;
    }

    private void assertCanReceive(HostImage host) {
        assertThat(liveness).containsEntry(host.name(), HostLiveness.UP);
        assertThat(host.draining()).isFalse();
        assertThat(host.roles()).contains(HostRole.INGEST);
    }

    private void bindNewMembers() {
        for (ShardGroupImage group : image.groups().values()) {
            for (MemberImage member : group.members()) {
                if (member.bound()) continue;
                String name = memberName(member.uri());
                assertThat(usedNames.add(name)).as("member name %s is new", name).isTrue();
                apply(new Command.BindNode(group.id(), member.uri(), new NodeId(name)));
            }
        }
    }

    private MemberImage member(ShardGroupId group, String uri) {
        return image.group(group).members().stream()
                .filter(member -> member.uri().equals(uri))
                .findFirst()
                .orElseThrow();
    }

    private static HostImage host(String name, HostRole role) {
        String zone = name.contains(".") ? name.substring(name.indexOf('.') + 1) : "";
        return new HostImage(
                name, new NodeId(name), "grpc://" + name + ":9400", Set.of(role), zone, false);
    }
}
