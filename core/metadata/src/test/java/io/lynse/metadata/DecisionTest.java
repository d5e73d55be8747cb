package io.lynse.metadata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.lynse.error.LynseError;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.collection.CollectionSpec;
import io.lynse.model.index.IndexMode;
import io.lynse.model.row.ElementType;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.FieldSource;

import java.util.List;
import java.util.Objects;

class DecisionTest {

    static final ShardGroupId SG0 = new ShardGroupId("sg0");
    static final ShardGroupId SG1 = new ShardGroupId("sg1");
    static final MemberImage A = new MemberImage("http://a:1", new NodeId("node-a"));
    static final MemberImage B = new MemberImage("http://b:1", new NodeId("node-b"));
    static final MemberImage C = new MemberImage("http://c:1", new NodeId("node-c"));
    static final MemberImage D = new MemberImage("http://d:1", null);
    static final CollectionName DOCS = new CollectionName("db", "docs");
    static final CollectionId ONE = new CollectionId(1);
    static final CollectionSpec SPEC = new CollectionSpec(4, ElementType.FLOAT32, null);

    // sg0, epoch 7: a is primary, b is active, c is stale. sg1, epoch 1: d is primary and has no
    // node id yet.
    static final ClusterImage EMPTY =
            ClusterImage.initial(
                    "cluster-1",
                    8,
                    Durability.DEFAULT,
                    List.of(
                            new ShardGroupImage(
                                    SG0,
                                    A,
                                    new Epoch(7),
                                    3,
                                    List.of(
                                            new ReplicaImage(B, ReplicaState.ACTIVE),
                                            new ReplicaImage(C, ReplicaState.STALE))),
                            new ShardGroupImage(SG1, D, new Epoch(1), 1, List.of())));
    // The same groups, with min_active_members 2.
    static final ClusterImage NEEDS_TWO =
            ClusterImage.initial(
                    "cluster-1", 8, new Durability(true, 2), List.copyOf(EMPTY.groups().values()));
    // The same groups, with database db and collection docs (id 1, dimension 4).
    static final ClusterImage WITH_COLLECTION =
            after(
                    EMPTY,
                    new Command.CreateDatabase("db"),
                    new Command.DeclareCollection(DOCS, SPEC, IndexMode.DEFAULT));
    static final ClusterImage WITHOUT_DIMENSION =
            after(
                    EMPTY,
                    new Command.CreateDatabase("db"),
                    new Command.DeclareCollection(
                            DOCS, new CollectionSpec(0, ElementType.FLOAT32, null), null));

    static final List<Arguments> REJECTIONS =
            List.of(
                    arguments(
                            "collection in a missing database",
                            EMPTY,
                            new Command.DeclareCollection(DOCS, SPEC, null),
                            new LynseError.NotFound("database", "db")),
                    arguments(
                            "duplicate collection name",
                            WITH_COLLECTION,
                            new Command.DeclareCollection(DOCS, SPEC, null),
                            new LynseError.AlreadyExists("collection", "docs")),
                    arguments(
                            "dropping a collection in a missing database",
                            EMPTY,
                            new Command.DropCollection(DOCS),
                            new LynseError.NotFound("database", "db")),
                    arguments(
                            "changing a fixed dimension",
                            WITH_COLLECTION,
                            new Command.FixDimension(ONE, 5),
                            LynseError.invalid("vectors", "Dimension mismatch: expected 4, got 5")),
                    arguments(
                            "dimension below 1",
                            WITHOUT_DIMENSION,
                            new Command.FixDimension(ONE, 0),
                            LynseError.invalid("dim", "a dimension must be at least 1: 0")),
                    arguments(
                            "fixing a dimension above the maximum",
                            WITHOUT_DIMENSION,
                            new Command.FixDimension(ONE, 16_385),
                            LynseError.invalid(
                                    "vectors",
                                    "vector dimension must be between 1 and 16384, got 16385")),
                    arguments(
                            "declaring a dimension above the maximum",
                            WITH_COLLECTION,
                            new Command.DeclareCollection(
                                    new CollectionName("db", "long"),
                                    new CollectionSpec(16_385, ElementType.FLOAT32, null),
                                    null),
                            LynseError.invalid("dim", "dim must be at most 16384, got 16385")),
                    arguments(
                            "index on an unknown collection",
                            EMPTY,
                            new Command.SetIndex(ONE, null, "{}"),
                            new LynseError.NotFound("collection", "1")),
                    arguments(
                            "ids for an unknown collection",
                            EMPTY,
                            new Command.AllocateIds(ONE, 1, 0),
                            new LynseError.NotFound("collection", "1")),
                    arguments(
                            "empty id block",
                            WITH_COLLECTION,
                            new Command.AllocateIds(ONE, 0, 0),
                            LynseError.invalid(
                                    "n_vectors", "at least one id must be requested: 0")),
                    arguments(
                            "id space exhausted",
                            WITH_COLLECTION,
                            new Command.AllocateIds(ONE, 2, Long.MAX_VALUE - 1),
                            new LynseError.Conflict("collection db/docs has no integer ids left")),
                    arguments(
                            "different node at the primary's address",
                            EMPTY,
                            new Command.BindNode(SG0, "http://a:1", new NodeId("wiped")),
                            new LynseError.Conflict(
                                    "shard group sg0 expects the primary http://a:1 (node node-a),"
                                            + " not node wiped")),
                    arguments(
                            "binding a copied data directory",
                            EMPTY,
                            new Command.BindNode(SG1, "http://d:1", new NodeId("node-a")),
                            new LynseError.Conflict(
                                    "node node-a at http://d:1 is the node of http://a:1, or a copy"
                                        + " of it: restore each node's own address or disk, or stop"
                                        + " the copy and start it with --adopt-copy")),
                    arguments(
                            "binding an address that is not a member",
                            EMPTY,
                            new Command.BindNode(SG1, "http://e:1", new NodeId("node-e")),
                            new LynseError.NotFound("member", "http://e:1")),
                    arguments(
                            "promotion based on an old epoch",
                            EMPTY,
                            new Command.Promote(SG0, B, new Epoch(6), new Epoch(7)),
                            new LynseError.StaleEpoch(new Epoch(6), new Epoch(7))),
                    arguments(
                            "promoting a stale replica",
                            EMPTY,
                            new Command.Promote(SG0, C, new Epoch(7), new Epoch(7)),
                            new LynseError.Conflict(
                                    "http://c:1 (node node-c) is not an active member of shard"
                                            + " group sg0")),
                    arguments(
                            "promoting a different node at a member's address",
                            EMPTY,
                            new Command.Promote(
                                    SG0,
                                    new MemberImage(B.uri(), new NodeId("other")),
                                    new Epoch(7),
                                    new Epoch(7)),
                            new LynseError.Conflict(
                                    "http://b:1 (node other) is not an active member of shard group"
                                            + " sg0")),
                    arguments(
                            "promoting an unbound member",
                            EMPTY,
                            new Command.Promote(SG1, D, new Epoch(1), new Epoch(1)),
                            new LynseError.Conflict(
                                    "http://d:1 is not an active member of shard group sg1")),
                    arguments(
                            "promotion in an unknown group",
                            EMPTY,
                            new Command.Promote(
                                    new ShardGroupId("sg9"), A, new Epoch(7), new Epoch(7)),
                            new LynseError.NotFound("shard group", "sg9")),
                    arguments(
                            "duplicate group name",
                            EMPTY,
                            new Command.AddGroup(SG1, "http://e:1", List.of()),
                            new LynseError.AlreadyExists("shard group", "sg1")),
                    arguments(
                            "new group with a member of another group",
                            EMPTY,
                            new Command.AddGroup(
                                    new ShardGroupId("sg2"), "http://e:1", List.of("http://b:1")),
                            new LynseError.Conflict("http://b:1 is a member of shard group sg0")),
                    arguments(
                            "adding a member of another group as a replica",
                            EMPTY,
                            new Command.AddReplica(SG1, "http://b:1"),
                            new LynseError.Conflict("http://b:1 is a member of shard group sg0")),
                    arguments(
                            "adding a replica to an unknown group",
                            EMPTY,
                            new Command.AddReplica(new ShardGroupId("sg9"), "http://e:1"),
                            new LynseError.NotFound("shard group", "sg9")),
                    arguments(
                            "removing a replica from an unknown group",
                            EMPTY,
                            new Command.RemoveReplica(new ShardGroupId("sg9"), "http://b:1"),
                            new LynseError.NotFound("shard group", "sg9")),
                    arguments(
                            "removing the primary",
                            EMPTY,
                            new Command.RemoveReplica(SG0, "http://a:1"),
                            new LynseError.Conflict(
                                    "http://a:1 is the primary of shard group sg0: switch over to"
                                            + " another member first")),
                    arguments(
                            "too many replicas",
                            withMaximumReplicas(),
                            new Command.AddReplica(SG1, "http://e:1"),
                            new LynseError.Conflict("a shard group can have at most 16 replicas")),
                    arguments(
                            "removing a replica that min_active_members requires",
                            NEEDS_TWO,
                            new Command.RemoveReplica(SG0, "http://b:1"),
                            new LynseError.Conflict(
                                    "shard group sg0 would have 1 active members, but"
                                        + " min_active_members is 2: add another replica first")),
                    arguments(
                            "moving the primary while another member is in sync",
                            EMPTY,
                            new Command.MoveMember(
                                    SG0, A, "http://e:1", new Epoch(7), new Epoch(7)),
                            new LynseError.Conflict(
                                    "http://a:1 (node node-a) is the primary of shard group sg0,"
                                            + " and another member is active: switch over to that"
                                            + " member first")),
                    arguments(
                            "moving to another member's address",
                            EMPTY,
                            new Command.MoveMember(
                                    SG0, C, "http://d:1", new Epoch(7), new Epoch(7)),
                            new LynseError.Conflict("http://d:1 is a member of shard group sg1")),
                    arguments(
                            "moving a member with the wrong node id",
                            EMPTY,
                            new Command.MoveMember(
                                    SG0,
                                    new MemberImage(C.uri(), new NodeId("other")),
                                    "http://e:1",
                                    new Epoch(7),
                                    new Epoch(7)),
                            new LynseError.Conflict(
                                    "http://c:1 (node other) is not a member of shard group sg0")),
                    arguments(
                            "moving an unbound member",
                            EMPTY,
                            new Command.MoveMember(
                                    SG1, D, "http://e:1", new Epoch(1), new Epoch(1)),
                            new LynseError.Conflict(
                                    "http://d:1 has never joined the cluster: remove it and add the"
                                            + " new address")),
                    arguments(
                            "new group with a duplicate address",
                            EMPTY,
                            new Command.AddGroup(
                                    new ShardGroupId("sg2"),
                                    "http://e:1",
                                    List.of("http://f:1", "http://e:1")),
                            LynseError.invalid(
                                    "replicas",
                                    "every member of shard group sg2 must have a distinct"
                                            + " address")));

    @ParameterizedTest(name = "{0}")
    @FieldSource("REJECTIONS")
    void rejects(String rule, ClusterImage image, Command command, LynseError error) {
        assertThat(Decision.decide(image, command)).isEqualTo(new Decision.Rejected(error));
    }

    static final List<Arguments> NO_OPS =
            List.of(
                    arguments(
                            "creating an existing database",
                            WITH_COLLECTION,
                            new Command.CreateDatabase("db")),
                    arguments("dropping a missing database", EMPTY, new Command.DropDatabase("db")),
                    arguments(
                            "dropping a missing collection",
                            WITH_COLLECTION,
                            new Command.DropCollection(new CollectionName("db", "other"))),
                    arguments(
                            "fixing the same dimension again",
                            WITH_COLLECTION,
                            new Command.FixDimension(ONE, 4)),
                    arguments(
                            "adding an existing group with different roles",
                            EMPTY,
                            new Command.AddGroup(
                                    SG0, "http://c:1", List.of("http://a:1", "http://b:1"))),
                    arguments(
                            "adding an existing replica",
                            EMPTY,
                            new Command.AddReplica(SG0, "http://b:1")),
                    arguments(
                            "removing a missing replica",
                            EMPTY,
                            new Command.RemoveReplica(SG0, "http://e:1")),
                    arguments(
                            "repeating a completed move",
                            EMPTY,
                            new Command.MoveMember(
                                    SG0,
                                    new MemberImage("http://before:1", C.nodeId()),
                                    C.uri(),
                                    new Epoch(7),
                                    new Epoch(7))),
                    arguments(
                            "repeating a binding",
                            EMPTY,
                            new Command.BindNode(SG0, "http://b:1", new NodeId("node-b"))));

    @ParameterizedTest(name = "{0}")
    @FieldSource("NO_OPS")
    void changesNothing(String when, ClusterImage image, Command command) {
        assertThat(Decision.decide(image, command)).isEqualTo(new Decision.Accepted(List.of()));
    }

    @Test
    void addedReplicaIsStaleAndUnbound() {
        ShardGroupImage updated =
                after(EMPTY, new Command.AddReplica(SG0, "http://e:1")).group(SG0);
        assertThat(updated.replicas())
                .startsWith(new ReplicaImage(B, ReplicaState.ACTIVE))
                .endsWith(
                        new ReplicaImage(new MemberImage("http://e:1", null), ReplicaState.STALE));
        assertThat(updated.version())
                .as("the new version invalidates earlier proposals")
                .isEqualTo(4);
    }

    @Test
    void removesActiveAndStaleReplicas() {
        ShardGroupImage updated =
                after(EMPTY, new Command.RemoveReplica(SG0, "http://b:1")).group(SG0);
        assertThat(updated.members()).containsExactly(A, C);
        assertThat(updated.version()).isEqualTo(4);
        assertThat(
                        after(NEEDS_TWO, new Command.RemoveReplica(SG0, "http://c:1"))
                                .group(SG0)
                                .members())
                .as("writes do not need a stale replica")
                .containsExactly(A, B);
    }

    @Test
    void movedReplicaBecomesStale() {
        ShardGroupImage updated =
                after(
                                EMPTY,
                                new Command.MoveMember(
                                        SG0, B, "http://e:1", new Epoch(7), new Epoch(7)))
                        .group(SG0);
        assertThat(updated.primary()).isEqualTo(A);
        assertThat(updated.epoch()).isEqualTo(new Epoch(7));
        assertThat(updated.replicas())
                .containsExactlyInAnyOrder(
                        new ReplicaImage(C, ReplicaState.STALE),
                        new ReplicaImage(
                                new MemberImage("http://e:1", B.nodeId()), ReplicaState.STALE));
    }

    @Test
    void movedSolePrimaryStartsNewEpoch() {
        ClusterImage bound = after(EMPTY, new Command.BindNode(SG1, D.uri(), new NodeId("node-d")));
        ShardGroupImage updated =
                after(
                                bound,
                                new Command.MoveMember(
                                        SG1,
                                        new MemberImage(D.uri(), new NodeId("node-d")),
                                        "http://e:1",
                                        new Epoch(1),
                                        new Epoch(4)))
                        .group(SG1);
        assertThat(updated.primary())
                .isEqualTo(new MemberImage("http://e:1", new NodeId("node-d")));
        assertThat(updated.epoch()).isEqualTo(new Epoch(5));
        assertThat(updated.replicas()).isEqualTo(bound.group(SG1).replicas());
    }

    @Test
    void canSpareOnlyMembersThatWritesDoNotNeed() {
        ShardGroupImage group = EMPTY.group(SG0);
        assertThat(group.canSpare(B, 1)).isTrue();
        assertThat(group.canSpare(B, 2)).isFalse();
        assertThat(group.canSpare(C, 2)).as("writes do not need a stale replica").isTrue();
    }

    private static ClusterImage withMaximumReplicas() {
        ClusterImage image = EMPTY;
        for (int i = 0; i < Decision.REPLICAS_MAX; i++) {
            image = after(image, new Command.AddReplica(SG1, "http://r" + i + ":1"));
        }
        return image;
    }

    @Test
    void aCollectionIsDeclaredWithItsBuckets() {
        CollectionImage docs = Objects.requireNonNull(WITH_COLLECTION.collection(DOCS));
        assertThat(docs.id()).isEqualTo(ONE);
        assertThat(docs.dimension()).isEqualTo(4);
        assertThat(docs.indexMode()).isEqualTo(IndexMode.DEFAULT);
        assertThat(docs.table()).isEqualTo(BucketTable.striped(List.of(SG0, SG1), 8));
    }

    @Test
    void onlyNewCollectionsUseNewGroup() {
        var sg2 = new ShardGroupId("sg2");
        var later = new CollectionName("db", "later");
        ClusterImage image =
                after(
                        WITH_COLLECTION,
                        new Command.AddGroup(sg2, "http://e:1", List.of("http://f:1")),
                        new Command.DeclareCollection(later, SPEC, null));
        assertThat(image.group(sg2))
                .isEqualTo(
                        new ShardGroupImage(
                                sg2,
                                new MemberImage("http://e:1", null),
                                new Epoch(1),
                                1,
                                List.of(
                                        new ReplicaImage(
                                                new MemberImage("http://f:1", null),
                                                ReplicaState.STALE))));
        assertThat(Objects.requireNonNull(image.collection(DOCS)).table())
                .isEqualTo(BucketTable.striped(List.of(SG0, SG1), 8));
        assertThat(Objects.requireNonNull(image.collection(later)).table())
                .isEqualTo(BucketTable.striped(List.of(SG0, SG1, sg2), 8));
    }

    @Test
    void recreatedCollectionGetsNewId() {
        ClusterImage again =
                after(
                        WITH_COLLECTION,
                        new Command.DropCollection(DOCS),
                        new Command.DeclareCollection(DOCS, SPEC, null));
        assertThat(again.collection(DOCS))
                .extracting(CollectionImage::id)
                .isEqualTo(new CollectionId(2));
        ClusterImage wholeDatabase =
                after(
                        WITH_COLLECTION,
                        new Command.DropDatabase("db"),
                        new Command.CreateDatabase("db"),
                        new Command.DeclareCollection(DOCS, SPEC, null));
        assertThat(wholeDatabase.collection(DOCS))
                .extracting(CollectionImage::id)
                .isEqualTo(new CollectionId(2));
    }

    @Test
    void droppingDatabaseDropsItsCollections() {
        ClusterImage two =
                after(
                        WITH_COLLECTION,
                        new Command.CreateDatabase("db2"),
                        new Command.DeclareCollection(
                                new CollectionName("db2", "docs"), SPEC, null));
        ClusterImage remaining = after(two, new Command.DropDatabase("db"));
        assertThat(remaining.databases()).containsExactly("db2");
        assertThat(remaining.collections().keySet()).containsExactly("db2/docs");
    }

    @Test
    void theFirstInsertFixesTheDimension() {
        ClusterImage fixed = after(WITHOUT_DIMENSION, new Command.FixDimension(ONE, 384));
        assertThat(fixed.collection(DOCS)).extracting(CollectionImage::dimension).isEqualTo(384);
        ClusterImage longest =
                after(
                        WITHOUT_DIMENSION,
                        new Command.FixDimension(ONE, CollectionSpec.DIMENSION_MAX));
        assertThat(longest.collection(DOCS))
                .extracting(CollectionImage::dimension)
                .isEqualTo(16_384);
    }

    @Test
    void blocksOfIdsNeverOverlapAndStartWhereAsked() {
        ClusterImage image = WITH_COLLECTION;
        var first = allocated(image, 10, 0);
        assertThat(first).isEqualTo(new MetadataRecord.IdsAllocated(ONE, 0, 10));
        image = image.apply(first);
        var second = allocated(image, 5, 3);
        assertThat(second).isEqualTo(new MetadataRecord.IdsAllocated(ONE, 10, 5));
        image = image.apply(second);
        assertThat(allocated(image, 1, 100))
                .isEqualTo(new MetadataRecord.IdsAllocated(ONE, 100, 1));
    }

    @Test
    void bindsAddressToFirstNodeSeen() {
        ClusterImage bound =
                after(EMPTY, new Command.BindNode(SG1, "http://d:1", new NodeId("node-d")));
        assertThat(bound.group(SG1).primary())
                .isEqualTo(new MemberImage("http://d:1", new NodeId("node-d")));
        assertThat(bound.group(SG1).version()).isEqualTo(2);
        assertThat(bound.group(SG1).epoch()).isEqualTo(new Epoch(1));
    }

    @Test
    void restartedPrimaryGetsEpochAboveHighestSeen() {
        ShardGroupImage group =
                after(EMPTY, new Command.Promote(SG0, A, new Epoch(7), new Epoch(9))).group(SG0);
        assertThat(group.epoch()).isEqualTo(new Epoch(10));
        assertThat(group.primary()).isEqualTo(A);
        assertThat(group.replicas()).isEqualTo(EMPTY.group(SG0).replicas());
    }

    @Test
    void aPromotedReplicaLeavesTheOldPrimaryStale() {
        ShardGroupImage group =
                after(EMPTY, new Command.Promote(SG0, B, new Epoch(7), new Epoch(7))).group(SG0);
        assertThat(group.epoch()).isEqualTo(new Epoch(8));
        assertThat(group.primary()).isEqualTo(B);
        assertThat(group.replicas())
                .containsExactly(
                        new ReplicaImage(C, ReplicaState.STALE),
                        new ReplicaImage(A, ReplicaState.STALE));
        assertThat(group.activeMembers()).containsExactly(B);
        assertThat(group.version()).isEqualTo(4);
    }

    @Test
    void everyRecordRaisesTheMetaEpochByOne() {
        assertThat(WITH_COLLECTION.metaEpoch()).isEqualTo(EMPTY.metaEpoch() + 2);
        assertThat(
                        after(
                                        WITH_COLLECTION,
                                        new Command.SetIndex(ONE, null, "{}"),
                                        new Command.UpdateDescription(ONE, "x"),
                                        new Command.CreateDatabase("db"))
                                .metaEpoch())
                .isEqualTo(EMPTY.metaEpoch() + 4);
    }

    private static MetadataRecord allocated(ClusterImage image, long count, long atLeast) {
        var accepted =
                (Decision.Accepted)
                        Decision.decide(image, new Command.AllocateIds(ONE, count, atLeast));
        return accepted.records().getFirst();
    }

    private static ClusterImage after(ClusterImage image, Command... commands) {
        ClusterImage updated = image;
        for (Command command : commands) {
            var accepted = (Decision.Accepted) Decision.decide(updated, command);
            for (MetadataRecord record : accepted.records()) updated = updated.apply(record);
        }
        return updated;
    }
}
