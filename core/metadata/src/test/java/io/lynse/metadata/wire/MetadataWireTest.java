package io.lynse.metadata.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;

import io.lynse.metadata.BucketTable;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.CollectionImage;
import io.lynse.metadata.Command;
import io.lynse.metadata.CoordinatorImage;
import io.lynse.metadata.Decision;
import io.lynse.metadata.Durability;
import io.lynse.metadata.Generation;
import io.lynse.metadata.Growth;
import io.lynse.metadata.HostImage;
import io.lynse.metadata.LeaseEpoch;
import io.lynse.metadata.LeaseImage;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.MetadataRecord;
import io.lynse.metadata.ReplicaImage;
import io.lynse.metadata.ReplicaState;
import io.lynse.metadata.Resharding;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.attachment.VectorField;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.HostRole;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.collection.AliasAction;
import io.lynse.model.collection.AliasChange;
import io.lynse.model.collection.CollectionDefinition;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.collection.CollectionProperties;
import io.lynse.model.collection.CollectionSpec;
import io.lynse.model.collection.CollectionSwitch;
import io.lynse.model.collection.PropertyChange;
import io.lynse.model.index.IndexMode;
import io.lynse.model.index.IndexParameters;
import io.lynse.model.logs.GroupCounts;
import io.lynse.model.logs.IngestRate;
import io.lynse.model.logs.LogSettings;
import io.lynse.model.logs.RetentionRule;
import io.lynse.model.logs.StreamPattern;
import io.lynse.model.row.ElementType;
import io.lynse.model.version.FormatLevel;
import io.lynse.wire.v1.MetadataBuckets;
import io.lynse.wire.v1.MetadataChanges;
import io.lynse.wire.v1.MetadataCollection;
import io.lynse.wire.v1.MetadataCommand;
import io.lynse.wire.v1.MetadataImage;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.FieldSource;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;

class MetadataWireTest {
    private static final LogSettings LOG_SETTINGS =
            new LogSettings(
                    Duration.ofDays(30),
                    64,
                    LogSettings.Origin.OPERATOR,
                    List.of(Duration.ofDays(7)),
                    2,
                    99,
                    List.of(
                            new RetentionRule(
                                    new StreamPattern("audit"), Duration.ofDays(365), null),
                            new RetentionRule(new StreamPattern("debug-*"), null, 1L << 40)),
                    1_700_000_000_000L,
                    List.of(new IngestRate(new StreamPattern("team-*"), 1L << 33)));

    static final ShardGroupId SG0 = new ShardGroupId("sg0");
    static final ShardGroupId SG1 = new ShardGroupId("sg1");
    static final MemberImage A = new MemberImage("http://a:1", new NodeId("node-a"));
    static final MemberImage UNBOUND = new MemberImage("http://d:1", null);
    static final HostImage HOST =
            new HostImage(
                    "a",
                    new NodeId("id-a"),
                    "grpcs://a:9400",
                    Set.of(HostRole.INGEST, HostRole.META),
                    "east",
                    true);
    static final CollectionName DOCS = new CollectionName("db", "docs");
    static final CollectionId ONE = new CollectionId(1);
    static final LeaseImage.Holder HOLDER = new LeaseImage.Holder("c1", "first start");
    static final LeaseEpoch LEASE = new LeaseEpoch(4);
    static final CoordinatorImage COORDINATOR =
            new CoordinatorImage(HOLDER, "http://c:7637", 12, FormatLevel.VECTORS.number());
    static final List<ShardGroupId> GROUPS = List.of(SG0, SG1);
    static final BucketTable MOVED = BucketTable.of(List.of(SG1, SG0, SG0, SG1));
    static final CollectionImage FULL =
            new CollectionImage(
                    ONE,
                    DOCS,
                    384,
                    ElementType.FLOAT16,
                    "a text",
                    IndexMode.parse("hnsw-cos").orElseThrow(),
                    "{\"m\":8}",
                    MOVED,
                    1L << 40);
    static final CollectionImage BARE =
            new CollectionImage(
                    new CollectionId(2),
                    new CollectionName("db", "e"),
                    0,
                    ElementType.FLOAT32,
                    null,
                    null,
                    "{}",
                    BucketTable.striped(GROUPS, 8),
                    0);

    static final IndexMode HNSW = IndexMode.parse("HNSW-L2").orElseThrow();
    static final VectorField FIELD =
            new VectorField(
                    "image",
                    8,
                    ElementType.FLOAT16,
                    HNSW,
                    IndexParameters.of(HNSW, Map.of("m", 8)));

    static final AliasChange ALIASES =
            new AliasChange(
                    "db",
                    List.of(
                            new AliasAction.Create("a", "e"),
                            new AliasAction.Rename("a", "b"),
                            new AliasAction.Delete("c")));

    static final PropertyChange PROPERTIES =
            new PropertyChange(
                    CollectionProperties.of(Map.of("a.b", "é", "empty", "")), List.of("c"));

    static final List<Command> COMMANDS =
            List.of(
                    new Command.StartResharding(ONE, 5),
                    new Command.SwitchCollection(new CollectionSwitch(ONE, null)),
                    new Command.SwitchCollection(new CollectionSwitch(new CollectionId(2), ONE)),
                    new Command.DropCollection(new CollectionName("db", "hidden", 7)),
                    new Command.AdvanceResharding(ONE, 1L << 40, Resharding.Phase.SEALING),
                    new Command.FinishResharding(ONE, 1L << 40),
                    new Command.ChangeAliases(ALIASES),
                    new Command.ChangeProperties(ONE, PROPERTIES),
                    new Command.DefineCollection(
                            new CollectionName("db", "whole"),
                            new CollectionDefinition(
                                    new CollectionSpec(4, ElementType.FLOAT16, "text", 2),
                                    HNSW,
                                    FIELD.parameters(),
                                    List.of(FIELD),
                                    Map.of("a", "1"))),
                    new Command.CreateVectorField(ONE, FIELD),
                    new Command.SetVectorFieldIndex(ONE, "image", HNSW, FIELD.parameters()),
                    new Command.RaiseFormatLevel(FormatLevel.ATTACHMENTS.number()),
                    new Command.RaiseFormatLevel(FormatLevel.LOG_LAYOUT.number(), 5),
                    new Command.AnnounceCoordinator(
                            HOLDER, "http://c:7637", FormatLevel.ATTACHMENTS.number()),
                    new Command.CreateDatabase("db"),
                    new Command.DropDatabase("db"),
                    new Command.DeclareCollection(
                            DOCS,
                            new CollectionSpec(4, ElementType.FLOAT16, "a text"),
                            IndexMode.DEFAULT),
                    new Command.DeclareCollection(
                            DOCS, new CollectionSpec(0, ElementType.FLOAT32, null), null),
                    new Command.DeclareCollection(
                            DOCS, new CollectionSpec(0, ElementType.FLOAT32, null, 3), null),
                    new Command.DropCollection(DOCS),
                    new Command.SkipCollectionIds(1L << 40),
                    new Command.FixDimension(ONE, 7),
                    new Command.SetIndex(ONE, IndexMode.DEFAULT, "{\"m\":8}"),
                    new Command.SetIndex(ONE, null, "{}"),
                    new Command.UpdateDescription(ONE, ""),
                    new Command.AllocateIds(ONE, 10_000, Long.MAX_VALUE - 10_000),
                    new Command.AddGroup(SG1, "http://e:1", List.of("http://f:1", "http://g:1")),
                    new Command.AddGroup(SG1, "http://e:1", List.of()),
                    new Command.AddReplica(SG0, "http://e:1"),
                    new Command.RemoveReplica(SG0, "http://e:1"),
                    new Command.MoveMember(SG0, A, "http://e:1", new Epoch(7), new Epoch(9)),
                    new Command.SetMinActiveMembers(2),
                    new Command.SetLogSettings(LOG_SETTINGS, SG0, new Epoch(7), 3),
                    new Command.SetMinActiveMembers(-1),
                    new Command.SetReplicationFactor(3, 2),
                    new Command.RegisterHost(HOST),
                    new Command.DrainHost("a", true),
                    new Command.DrainHost("a", false),
                    new Command.ForgetHost("a"),
                    new Command.PlaceReplica(SG0, "a", 12),
                    new Command.RequestGroups(12),
                    new Command.PlaceGroup(SG0, "a", 3),
                    new Command.OpenGroups(4, 1_800_000_000_000L),
                    new Command.ConfirmGroups(4),
                    new Command.RetireReplica(SG0, "grpc://a:9400/sg0-7", 12),
                    new Command.BindNode(SG0, "http://a:1", new NodeId("node-a")),
                    new Command.Promote(SG0, A, new Epoch(7), new Epoch(9)),
                    new Command.SwitchOver(SG0, A, new Epoch(7), new Epoch(9)),
                    new Command.ForcePromote(SG0, UNBOUND, new Epoch(7), new Epoch(9)),
                    new Command.MarkActive(SG0, A, new Epoch(7), 12),
                    new Command.MarkStale(SG0, UNBOUND, new Epoch(7), 12, new Lsn(43)),
                    new Command.Promote(SG0, A, new Epoch(7), new Epoch(8), new Lsn(44)),
                    new Command.AcquireLease(HOLDER, LEASE, 3),
                    new Command.RenewLease(HOLDER, LEASE),
                    new Command.ReleaseLease(HOLDER, LEASE),
                    new Command.AnnounceCoordinator(HOLDER, "http://c:7637"),
                    new Command.RetireCoordinator(HOLDER, 12),
                    new Command.UnderLease(LeaseEpoch.NONE, new Command.CreateDatabase("db")));

    static final List<MetadataRecord> RECORDS =
            List.of(
                    new MetadataRecord.ReshardingChanged(ONE, resharding(Resharding.Phase.COPYING)),
                    new MetadataRecord.ReshardingChanged(ONE, null),
                    new MetadataRecord.AliasesChanged(ALIASES),
                    new MetadataRecord.PropertiesChanged(ONE, PROPERTIES),
                    new MetadataRecord.VectorFieldSet(ONE, FIELD),
                    new MetadataRecord.FormatLevelRaised(FormatLevel.ATTACHMENTS.number()),
                    new MetadataRecord.FormatLevelRaised(FormatLevel.LOG_LAYOUT.number(), 5),
                    new MetadataRecord.CoordinatorAnnounced(
                            new CoordinatorImage(
                                    HOLDER, "http://c:7637", 1, FormatLevel.ATTACHMENTS.number())),
                    new MetadataRecord.DatabaseCreated("db"),
                    new MetadataRecord.DatabaseDropped("db"),
                    new MetadataRecord.CollectionDeclared(FULL),
                    new MetadataRecord.CollectionDeclared(BARE),
                    new MetadataRecord.CollectionDropped(ONE),
                    new MetadataRecord.CollectionIdsSkipped(1L << 40),
                    new MetadataRecord.DimensionFixed(ONE, 7),
                    new MetadataRecord.IndexSet(ONE, IndexMode.DEFAULT, "{}"),
                    new MetadataRecord.IndexSet(ONE, null, "{}"),
                    new MetadataRecord.DescriptionUpdated(ONE, "a text"),
                    new MetadataRecord.IdsAllocated(ONE, 5, 10_000),
                    new MetadataRecord.GroupAdded(
                            new ShardGroupImage(
                                    SG1,
                                    UNBOUND,
                                    new Epoch(1),
                                    1,
                                    List.of(new ReplicaImage(A, ReplicaState.STALE)))),
                    new MetadataRecord.ReplicasChanged(
                            SG0,
                            List.of(
                                    new ReplicaImage(A, ReplicaState.ACTIVE),
                                    new ReplicaImage(UNBOUND, ReplicaState.STALE))),
                    new MetadataRecord.ReplicasChanged(SG0, List.of()),
                    new MetadataRecord.MinActiveMembersSet(2),
                    new MetadataRecord.ReplicationFactorSet(3, 1, true),
                    new MetadataRecord.LogSettingsSet(LOG_SETTINGS, SG0, new Lsn(4)),
                    new MetadataRecord.HostChanged(HOST),
                    new MetadataRecord.HostForgotten("a"),
                    new MetadataRecord.GroupPlaced(
                            new ShardGroupImage(SG0, A, new Epoch(2), 3, List.of()), 7),
                    new MetadataRecord.GrowthChanged(
                            new Growth(
                                    GroupCounts.growingFrom(1).grownTo(3, 5).grownTo(12, 9),
                                    3,
                                    12)),
                    new MetadataRecord.ReplicaPlaced(SG0, "grpc://a:9400/sg0-7", 7),
                    new MetadataRecord.NodeBound(SG0, "http://a:1", new NodeId("node-a")),
                    new MetadataRecord.PrimaryPromoted(
                            SG0,
                            A,
                            new Epoch(10),
                            List.of(new ReplicaImage(UNBOUND, ReplicaState.SYNCING)),
                            new Lsn(41)),
                    new MetadataRecord.ReplicaMarked(SG0, A, ReplicaState.STALE, new Lsn(42)),
                    new MetadataRecord.LeaseChanged(new LeaseImage(LEASE, HOLDER, 3)),
                    new MetadataRecord.LeaseChanged(LeaseImage.NONE),
                    new MetadataRecord.CoordinatorAnnounced(COORDINATOR),
                    new MetadataRecord.CoordinatorRetired(HOLDER));

    @ParameterizedTest
    @FieldSource("COMMANDS")
    void roundTripsCommand(Command command) throws InvalidProtocolBufferException {
        byte[] bytes = CommandWire.command(command).toByteArray();
        assertThat(CommandWire.command(MetadataCommand.parseFrom(bytes))).isEqualTo(command);
        assertThat(bytes).hasSizeLessThan(1024);
    }

    @ParameterizedTest
    @FieldSource("RECORDS")
    void roundTripsRecord(MetadataRecord record) throws InvalidProtocolBufferException {
        byte[] bytes = ChangeWire.changes(List.of(record)).toByteArray();
        assertThat(ChangeWire.records(MetadataChanges.parseFrom(bytes))).containsExactly(record);
    }

    @Test
    void coversEveryCommandAndRecordType() {
        assertThat(COMMANDS.stream().map(Object::getClass))
                .containsAll(List.of(Command.class.getPermittedSubclasses()));
        assertThat(RECORDS.stream().map(Object::getClass))
                .containsAll(List.of(MetadataRecord.class.getPermittedSubclasses()));
    }

    @Test
    void aliasesSurviveTheWireAndARecovery() {
        ClusterImage image = image(FULL, BARE).apply(new MetadataRecord.AliasesChanged(ALIASES));
        assertThat(ImageWire.fromBytes(ImageWire.toBytes(image)).recovered().aliasesOf("db"))
                .isEqualTo(Map.of("b", "e"));
    }

    @Test
    void propertiesSurviveTheWireAndARecovery() {
        ClusterImage image =
                image(FULL, BARE).apply(new MetadataRecord.PropertiesChanged(ONE, PROPERTIES));
        assertThat(
                        ImageWire.fromBytes(ImageWire.toBytes(image))
                                .recovered()
                                .collection(ONE)
                                .orElseThrow()
                                .properties())
                .isEqualTo(PROPERTIES.set());
    }

    @ParameterizedTest
    @EnumSource
    void roundTripsImageDuringAndAfterResharding(Resharding.Phase phase) {
        ClusterImage during =
                image(FULL, BARE)
                        .apply(
                                new MetadataRecord.FormatLevelRaised(
                                        FormatLevel.RESHARDING.number()))
                        .apply(new MetadataRecord.ReshardingChanged(ONE, resharding(phase)));
        ClusterImage after = during.apply(new MetadataRecord.ReshardingChanged(ONE, null));
        assertThat(ImageWire.fromBytes(ImageWire.toBytes(during))).isEqualTo(during);
        assertThat(ImageWire.fromBytes(ImageWire.toBytes(after))).isEqualTo(after);
    }

    private static Resharding resharding(Resharding.Phase phase) {
        var target = new Generation(new CollectionId(1001), BucketTable.striped(List.of(SG1), 8));
        return new Resharding(phase, 1L << 40, FULL.generation(), target);
    }

    @Test
    void roundTripsImage() throws InvalidProtocolBufferException {
        ClusterImage image = image(FULL, BARE);
        assertThat(ImageWire.image(MetadataImage.parseFrom(ImageWire.image(image).toByteArray())))
                .isEqualTo(image);
    }

    @Test
    void anImageWithAFormatLevelRoundTripsAndStopsAnOlderDecoder() {
        ClusterImage image =
                image(FULL, BARE)
                        .apply(
                                new MetadataRecord.FormatLevelRaised(
                                        FormatLevel.ATTACHMENTS.number()))
                        .apply(new MetadataRecord.VectorFieldSet(ONE, FIELD));
        MetadataImage message = ImageWire.image(image);
        assertThat(ImageWire.image(message)).isEqualTo(image);
        // An older version decodes every element of the list as a collection.
        assertThatThrownBy(() -> ImageWire.collection(message.getCollections(0)))
                .hasMessageContaining("upgrade this node");
        assertThat(ImageWire.image(image(FULL, BARE)).getCollectionsCount()).isEqualTo(2);
    }

    @Test
    void anOwnerThatIgnoresLogSettingsReachesTheSameImageWithoutThem() {
        ClusterImage image = image(FULL);
        MetadataCommand sent =
                CommandWire.command(
                        new Command.UnderLease(
                                image.lease().epoch(),
                                Command.SetLogSettings.of(LOG_SETTINGS, image)));

        ClusterImage recorded = applied(image, sent);
        ClusterImage ignored = applied(image, sent.toBuilder().clearLogSettings().build());

        assertThat(ImageWire.image(ImageWire.image(recorded)).logSettings())
                .isEqualTo(LOG_SETTINGS);
        assertThat(recorded.recovered().logSettings()).isEqualTo(LOG_SETTINGS);
        assertThat(ImageWire.image(recorded).toBuilder().clearLogSettings().build())
                .isEqualTo(ImageWire.image(ignored));
        assertThat(ignored.group(SG0).replicas()).isEqualTo(image.group(SG0).replicas());
    }

    private static ClusterImage applied(ClusterImage image, MetadataCommand command) {
        var accepted = (Decision.Accepted) Decision.decide(image, CommandWire.command(command));
        return image.apply(accepted.records().getFirst());
    }

    @Test
    void roundTripsTopology() throws InvalidProtocolBufferException {
        ClusterImage image =
                ClusterImage.initial(
                        "cluster-1", 8, 2, 3, List.of("b:9400", "a:9400"), List.of(HOST));
        assertThat(ImageWire.image(MetadataImage.parseFrom(ImageWire.image(image).toByteArray())))
                .isEqualTo(image);
    }

    @Test
    void otherLayoutsHaveNoTopologyField() {
        assertThat(ImageWire.image(image(FULL)).hasTopology()).isFalse();
    }

    @Test
    void rejectsUnknownHostRole() {
        var entry = HostWire.host(HOST).toBuilder().addRoles("archive").build();
        assertThatThrownBy(() -> HostWire.host(entry))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("archive");
    }

    @Test
    void theOrderOfGroupsIsKept() throws InvalidProtocolBufferException {
        ClusterImage image =
                ClusterImage.initial(
                        "cluster-1", 4, Durability.DEFAULT, List.of(group(SG1), group(SG0)));
        assertThat(
                        ImageWire.image(
                                        MetadataImage.parseFrom(
                                                ImageWire.image(image).toByteArray()))
                                .groups()
                                .keySet())
                .containsExactly(SG1, SG0);
    }

    // This bounds the size of an owner's Raft snapshot and of a new coordinator's first read, which
    // both carry the whole image.
    @Test
    void aThousandCollectionsOfMovedBucketsAreBelow16Megabytes() {
        List<ShardGroupId> shuffled =
                IntStream.range(0, 4096).mapToObj(bucket -> bucket % 7 < 3 ? SG0 : SG1).toList();
        CollectionImage[] collections =
                IntStream.range(0, 1000)
                        .mapToObj(i ->
                                new CollectionImage(
                                        new CollectionId(i + 1),
                                        new CollectionName("db", "c" + i),
                                        384,
                                        ElementType.FLOAT32,
                                        "text",
                                        null,
                                        "{}",
                                        BucketTable.of(shuffled),
                                        i))
                        .toArray(CollectionImage[]::new);
        assertThat(ImageWire.image(image(collections)).getSerializedSize())
                .isBetween(8_000_000, 16 << 20);
    }

    @Test
    void theSizeBoundCoversTheLargestValues() {
        var id = new CollectionId(Long.MAX_VALUE - 1);
        var generation = new Generation(id, BucketTable.of(List.of(SG0, SG0, SG1)));
        var target = new Generation(new CollectionId(Long.MAX_VALUE), generation.table());
        var resharding =
                new Resharding(Resharding.Phase.COPYING, Long.MAX_VALUE, generation, target);
        String text = "語".repeat(255);
        var plain =
                ImageWire.collection(FULL).toBuilder()
                        .setId(id.value())
                        .setOrigin(id.value() - 1)
                        .setNextId(Long.MAX_VALUE)
                        .setDimension(Integer.MAX_VALUE)
                        .setCollection(text)
                        .setDescription(text);
        CollectionImage large = ImageWire.collection(plain.build());

        for (CollectionImage each : List.of(FULL, large, large.withResharding(resharding))) {
            var encoded =
                    MetadataImage.newBuilder().addCollections(ImageWire.collection(each)).build();
            assertThat(image(each).catalog().encodedBytesMax())
                    .isGreaterThanOrEqualTo(encoded.getSerializedSize());
        }
        assertThat(MetadataCollection.getDescriptor().getFields())
                .as("EncodedSizeBound must cover a new field")
                .hasSize(15);
    }

    @Test
    void rejectsMalformedMessages() {
        var tooShort =
                MetadataCollection.newBuilder(ImageWire.collection(FULL))
                        .setBuckets(
                                MetadataBuckets.newBuilder()
                                        .addGroups("sg0")
                                        .setCount(2)
                                        .setNumbers(ByteString.copyFrom(new byte[] {0, 0, 0})))
                        .build();
        assertThatThrownBy(() -> ImageWire.collection(tooShort))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("2 buckets");
        var unknownGroup =
                MetadataCollection.newBuilder(ImageWire.collection(FULL))
                        .setBuckets(
                                MetadataBuckets.newBuilder()
                                        .addGroups("sg0")
                                        .setCount(1)
                                        .setNumbers(ByteString.copyFrom(new byte[] {0, 1})))
                        .build();
        assertThatThrownBy(() -> ImageWire.collection(unknownGroup))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("no group 1");
        assertThatThrownBy(() -> CommandWire.command(MetadataCommand.getDefaultInstance()))
                .isInstanceOf(IllegalArgumentException.class);
    }

    private static ClusterImage image(CollectionImage... collections) {
        var byName = new TreeMap<String, CollectionImage>();
        for (CollectionImage collection : collections) {
            byName.put(collection.name().toString(), collection);
        }
        ClusterImage empty =
                ClusterImage.initial(
                        "cluster-1", 8, new Durability(false, 1), List.of(group(SG0), group(SG1)));
        return new ClusterImage(
                empty.clusterId(),
                77,
                8,
                new Durability(true, 2),
                new TreeSet<>(List.of("db", "other")),
                byName,
                empty.groups(),
                1001,
                new LeaseImage(LEASE, HOLDER, 3),
                Map.of(HOLDER, COORDINATOR),
                null);
    }

    private static ShardGroupImage group(ShardGroupId id) {
        return new ShardGroupImage(
                id,
                A,
                new Epoch(7),
                3,
                List.of(new ReplicaImage(UNBOUND, ReplicaState.STALE)),
                new Lsn(45));
    }
}
