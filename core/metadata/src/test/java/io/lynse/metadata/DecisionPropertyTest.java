package io.lynse.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.collection.CollectionSpec;
import io.lynse.model.index.IndexMode;
import io.lynse.model.row.ElementType;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Supplier;

/**
 * Runs random command sequences, and checks that deciding and applying never throw and that
 * monotonic values never decrease. Names, epochs and versions come from small sets, so that most
 * commands refer to existing objects. Use {@code -Dlynse.seed=S} to reproduce a run.
 */
class DecisionPropertyTest {

    private static final long SEED = Long.getLong("lynse.seed", 1);
    private static final int RUNS = 40;
    private static final int COMMANDS = 300;

    private static final List<ShardGroupId> GROUPS =
            List.of(new ShardGroupId("sg0"), new ShardGroupId("sg1"), new ShardGroupId("nowhere"));
    private static final List<String> URIS =
            List.of("http://a:1", "http://b:1", "http://c:1", "http://d:1", "http://unknown:1");
    private static final List<NodeId> NODES =
            List.of(new NodeId("1"), new NodeId("2"), new NodeId("3"), new NodeId("4"));
    private static final List<LeaseImage.Holder> HOLDERS =
            List.of(
                    new LeaseImage.Holder("c1", "x"),
                    new LeaseImage.Holder("c1", "y"),
                    new LeaseImage.Holder("c2", "z"));

    @Test
    void acceptedRecordsApplyAndCountersNeverDecrease() {
        for (long seed = SEED; seed < SEED + RUNS; seed++) {
            var random = new SplittableRandom(seed);
            ClusterImage image = initialImage();
            Set<CollectionId> used = new HashSet<>();
            for (int i = 0; i < COMMANDS; i++) {
                Command command = randomCommand(random, image);
                String context = "seed " + seed + ", command " + i + ": " + command;
                if (!(Decision.decide(image, command) instanceof Decision.Accepted(var records))) {
                    continue;
                }
                assertThat(Decision.decide(image, command))
                        .as(context)
                        .isEqualTo(new Decision.Accepted(records));
                for (MetadataRecord record : records) {
                    ClusterImage next = image.apply(record);
                    assertInvariants(context, image, next, record);
                    if (record instanceof MetadataRecord.CollectionDeclared(var declared)) {
                        assertThat(used.add(declared.id())).as(context).isTrue();
                    }
                    image = next;
                }
            }
        }
    }

    /**
     * Applying a record to an unrelated image may give a meaningless result, but must never fail.
     */
    @Test
    void anyRecordCanBeAppliedToAnyImage() {
        for (long seed = SEED; seed < SEED + RUNS; seed++) {
            var random = new SplittableRandom(seed);
            ClusterImage image = initialImage();
            ClusterImage unrelated = initialImage();
            for (int i = 0; i < COMMANDS; i++) {
                if (!(Decision.decide(image, randomCommand(random, image))
                        instanceof Decision.Accepted(var records))) {
                    continue;
                }
                for (MetadataRecord record : records) {
                    image = image.apply(record);
                    if (!random.nextBoolean()) continue;
                    long before = unrelated.metaEpoch();
                    unrelated = unrelated.apply(record);
                    assertThat(unrelated.metaEpoch())
                            .isEqualTo(raisesMetaEpoch(record) ? before + 1 : before);
                }
            }
        }
    }

    private static boolean raisesMetaEpoch(MetadataRecord record) {
        return !(record instanceof MetadataRecord.LeaseChanged
                || record instanceof MetadataRecord.CoordinatorAnnounced
                || record instanceof MetadataRecord.CoordinatorRetired);
    }

    private static void assertInvariants(
            String context, ClusterImage before, ClusterImage after, MetadataRecord record) {
        assertThat(after.metaEpoch())
                .as(context)
                .isEqualTo(raisesMetaEpoch(record) ? before.metaEpoch() + 1 : before.metaEpoch());
        assertThat(after.nextCollectionId())
                .as(context)
                .isGreaterThanOrEqualTo(before.nextCollectionId());
        assertThat(after.lease().epoch())
                .as(context)
                .isGreaterThanOrEqualTo(before.lease().epoch());
        assertThat(after.coordinators())
                .as(context)
                .hasSizeLessThanOrEqualTo(Decision.COORDINATORS_MAX);
        after.coordinators()
                .forEach((process, coordinator) ->
                        assertThat(coordinator.announcements())
                                .as(context)
                                .isGreaterThanOrEqualTo(announcements(before, process)));
        if (record instanceof MetadataRecord.GroupAdded(var added)) {
            assertThat(before.groups()).as(context).doesNotContainKey(added.id());
        } else {
            assertThat(after.groups().keySet()).as(context).isEqualTo(before.groups().keySet());
        }
        List<String> uris =
                after.groups().values().stream()
                        .flatMap(group -> group.members().stream())
                        .map(MemberImage::uri)
                        .toList();
        assertThat(uris).as(context).doesNotHaveDuplicates();
        for (ShardGroupImage group : after.groups().values()) {
            if (!before.groups().containsKey(group.id())) continue;
            ShardGroupImage previous = before.group(group.id());
            assertThat(group.epoch()).as(context).isGreaterThanOrEqualTo(previous.epoch());
            if (!group.equals(previous)) {
                assertThat(group.version()).as(context).isEqualTo(previous.version() + 1);
            }
            if (record instanceof MetadataRecord.ReplicasChanged(var changed, _)
                    && changed.equals(group.id())) {
                assertThat(group.primary()).as(context).isEqualTo(previous.primary());
                assertThat(Math.abs(group.replicas().size() - previous.replicas().size()))
                        .as(context)
                        .isOne();
                assertThat(previous.activeMembers())
                        .as("changing the replica list activates no member: " + context)
                        .containsAll(group.activeMembers());
            } else if (!group.primary().uri().equals(previous.primary().uri())
                    && Objects.equals(group.primary().nodeId(), previous.primary().nodeId())) {
                assertThat(previous.activeMembers())
                        .as("a primary moves only if no other member is in sync: " + context)
                        .containsExactly(previous.primary());
                assertThat(group.replicas()).as(context).isEqualTo(previous.replicas());
            } else {
                assertThat(group.members().stream().map(MemberImage::uri))
                        .as(context)
                        .containsExactlyInAnyOrderElementsOf(
                                previous.members().stream().map(MemberImage::uri).toList());
            }
            boolean primaryChanged =
                    !group.primary().equals(previous.primary()) && previous.primary().bound();
            if (primaryChanged) {
                assertThat(group.epoch()).as(context).isGreaterThan(previous.epoch());
            }
        }
        for (CollectionImage collection : after.collections().values()) {
            assertThat(after.databases()).as(context).contains(collection.name().database());
            assertThat(collection.id().value()).as(context).isLessThan(after.nextCollectionId());
            before.collection(collection.id())
                    .ifPresent(previous ->
                            assertThat(collection.nextId())
                                    .as(context)
                                    .isGreaterThanOrEqualTo(previous.nextId()));
        }
        List<NodeId> nodes =
                after.groups().values().stream()
                        .flatMap(group -> group.members().stream())
                        .filter(MemberImage::bound)
                        .map(MemberImage::nodeId)
                        .toList();
        assertThat(nodes).as(context).doesNotHaveDuplicates();
    }

    private static ClusterImage initialImage() {
        return ClusterImage.initial(
                "cluster",
                4,
                Durability.DEFAULT,
                List.of(
                        new ShardGroupImage(
                                GROUPS.get(0),
                                new MemberImage(URIS.get(0), null),
                                new Epoch(1),
                                1,
                                List.of(
                                        new ReplicaImage(
                                                new MemberImage(URIS.get(1), null),
                                                ReplicaState.ACTIVE),
                                        new ReplicaImage(
                                                new MemberImage(URIS.get(2), null),
                                                ReplicaState.STALE))),
                        new ShardGroupImage(
                                GROUPS.get(1),
                                new MemberImage(URIS.get(3), null),
                                new Epoch(1),
                                1,
                                List.of())));
    }

    private static Command randomCommand(SplittableRandom random, ClusterImage image) {
        var groups = image.groups().values().stream().toList();
        ShardGroupImage group = groups.get(random.nextInt(groups.size()));
        ShardGroupId id = random.nextInt(10) == 0 ? pick(random, GROUPS) : group.id();
        var members = new ArrayList<>(group.members());
        members.add(new MemberImage(pick(random, URIS), pick(random, NODES)));
        MemberImage member = pick(random, members);
        var epoch =
                new Epoch(
                        Math.max(
                                0,
                                group.epoch().value() + random.nextInt(-1, 2) * random.nextInt(2)));
        var seen = new Epoch(random.nextInt(4) == 0 ? random.nextInt(40) : group.epoch().value());
        long version = group.version() - (random.nextInt(4) == 0 ? random.nextInt(2) : 0);
        var lease =
                new LeaseEpoch(
                        Math.max(
                                0,
                                image.lease().epoch().value()
                                        - random.nextInt(2) * random.nextInt(2)));
        LeaseImage.Holder held = image.lease().holder();
        LeaseImage.Holder holder =
                held != null && random.nextBoolean() ? held : pick(random, HOLDERS);
        var name = new CollectionName("db" + random.nextInt(2), "c" + random.nextInt(3));
        var collection =
                new CollectionId(Math.max(1, image.nextCollectionId() - random.nextInt(1, 4)));
        int dimension = random.nextInt(-1, 3);
        var spec = new CollectionSpec(Math.max(0, dimension), ElementType.FLOAT32, null);
        List<Supplier<Command>> unfenced =
                List.of(
                        () ->
                                new Command.AcquireLease(
                                        holder,
                                        lease,
                                        image.lease().renewals()
                                                - random.nextInt(2) * random.nextInt(2)),
                        () -> new Command.RenewLease(holder, lease),
                        () -> new Command.ReleaseLease(holder, lease),
                        () -> new Command.AnnounceCoordinator(holder, pick(random, URIS)),
                        () ->
                                new Command.RetireCoordinator(
                                        holder,
                                        announcements(image, holder)
                                                - random.nextInt(2) * random.nextInt(2)),
                        () -> new Command.MarkActive(id, member, epoch, version),
                        () -> new Command.MarkStale(id, member, epoch, version),
                        () ->
                                new Command.AllocateIds(
                                        collection,
                                        random.nextInt(-1, 10),
                                        random.nextInt(50) == 0
                                                ? Long.MAX_VALUE - random.nextInt(20)
                                                : random.nextInt(-5, 100)),
                        () -> new Command.FixDimension(collection, dimension));
        List<Supplier<Command>> fenced =
                List.of(
                        () -> new Command.CreateDatabase(name.database()),
                        () -> new Command.DropDatabase(name.database()),
                        () ->
                                new Command.DeclareCollection(
                                        name,
                                        spec,
                                        random.nextBoolean() ? IndexMode.DEFAULT : null),
                        () -> new Command.DropCollection(name),
                        () -> new Command.SetIndex(collection, null, "{}"),
                        () -> new Command.UpdateDescription(collection, "text"),
                        () ->
                                new Command.AddGroup(
                                        new ShardGroupId("more" + random.nextInt(3)),
                                        pick(random, URIS),
                                        random.nextBoolean()
                                                ? List.of()
                                                : List.of("http://more:" + random.nextInt(3))),
                        () ->
                                new Command.AddReplica(
                                        id,
                                        random.nextBoolean()
                                                ? pick(random, URIS)
                                                : "http://more:" + random.nextInt(3)),
                        () -> new Command.RemoveReplica(id, pick(random, URIS)),
                        () ->
                                new Command.MoveMember(
                                        id,
                                        member,
                                        random.nextBoolean()
                                                ? pick(random, URIS)
                                                : "http://more:" + random.nextInt(3),
                                        epoch,
                                        seen),
                        () -> new Command.SetMinActiveMembers(random.nextInt(4)),
                        () -> new Command.BindNode(id, pick(random, URIS), pick(random, NODES)),
                        () -> new Command.Promote(id, member, epoch, seen),
                        () -> new Command.SwitchOver(id, member, epoch, seen),
                        () -> new Command.ForcePromote(id, member, epoch, seen));
        if (random.nextInt(3) == 0) return pick(random, unfenced).get();
        Command command = pick(random, fenced).get();
        return random.nextInt(10) == 0 ? command : new Command.UnderLease(lease, command);
    }

    private static long announcements(ClusterImage image, LeaseImage.Holder process) {
        CoordinatorImage coordinator = image.coordinators().get(process);
        return coordinator == null ? 0 : coordinator.announcements();
    }

    private static <T> T pick(SplittableRandom random, List<T> values) {
        return values.get(random.nextInt(values.size()));
    }
}
