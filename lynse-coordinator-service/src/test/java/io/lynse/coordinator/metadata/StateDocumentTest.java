package io.lynse.coordinator.metadata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.lynse.coordinator.config.ConfigValue;
import io.lynse.metadata.BucketTable;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.CollectionImage;
import io.lynse.metadata.Command;
import io.lynse.metadata.Decision;
import io.lynse.metadata.Durability;
import io.lynse.metadata.Generation;
import io.lynse.metadata.Growth;
import io.lynse.metadata.HostImage;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.MetadataRecord;
import io.lynse.metadata.ReplicaImage;
import io.lynse.metadata.ReplicaState;
import io.lynse.metadata.Resharding;
import io.lynse.metadata.RestoredImage;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.metadata.wire.ImageWire;
import io.lynse.model.attachment.VectorField;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.HostRole;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.collection.AliasAction;
import io.lynse.model.collection.AliasChange;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.collection.CollectionProperties;
import io.lynse.model.collection.CollectionSpec;
import io.lynse.model.collection.PropertyChange;
import io.lynse.model.index.IndexMode;
import io.lynse.model.index.IndexParameters;
import io.lynse.model.logs.GroupCounts;
import io.lynse.model.logs.LabelRouting;
import io.lynse.model.logs.LogSettings;
import io.lynse.model.logs.RetentionRule;
import io.lynse.model.logs.StreamPattern;
import io.lynse.model.row.ElementType;
import io.lynse.model.version.FormatLevel;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.FieldSource;

import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;

class StateDocumentTest {

    private static final JsonMapper JSON = JsonMapper.shared();

    static final ClusterImage IMAGE = buildImage();

    static final ClusterImage EQUAL_NODES =
            ClusterImage.initial(
                    "cluster-1",
                    4,
                    2,
                    3,
                    List.of("b:9400", "a:9400"),
                    List.of(
                            new HostImage(
                                    "a",
                                    new NodeId("id-a"),
                                    "grpc://a:9400",
                                    Set.of(HostRole.values()),
                                    "",
                                    false),
                            new HostImage(
                                    "b",
                                    new NodeId("id-b"),
                                    "grpc://b:9400",
                                    Set.of(HostRole.INGEST),
                                    "east",
                                    true)));

    @Test
    void topologyRoundTrips() {
        assertThat(StateDocument.image(new ConfigValue("", compact(EQUAL_NODES))))
                .isEqualTo(EQUAL_NODES);
    }

    @Test
    void growthRoundTrips() {
        var growth = new Growth(GroupCounts.growingFrom(1).grownTo(2, 1_800_000_000_000L), 1, 12);
        ClusterImage image = EQUAL_NODES.apply(new MetadataRecord.GrowthChanged(growth));

        assertThat(StateDocument.image(new ConfigValue("", compact(image)))).isEqualTo(image);
    }

    @Test
    void vectorFieldsRoundTripInADocumentOfVersionTwo() {
        IndexMode mode = IndexMode.parse("HNSW-L2").orElseThrow();
        var field =
                new VectorField(
                        "image",
                        8,
                        ElementType.FLOAT16,
                        mode,
                        IndexParameters.of(mode, Map.of("m", 8)));
        ClusterImage image =
                IMAGE.apply(new MetadataRecord.FormatLevelRaised(FormatLevel.ATTACHMENTS.number()))
                        .apply(
                                new MetadataRecord.VectorFieldSet(
                                        IMAGE.collections().firstEntry().getValue().id(), field));
        assertThat(compact(image).get("version").asInt()).isEqualTo(2);
        assertThat(StateDocument.of(image, false)).containsEntry("version", 1);
        assertThat(StateDocument.image(new ConfigValue("", compact(image)))).isEqualTo(image);
    }

    @Test
    void theStartOfTheRoutingByLabelsIsSetOnceAndRoundTrips() {
        ClusterImage older = IMAGE.withFormatLevel(FormatLevel.DATA_SAFETY.number());
        ClusterImage image =
                older.apply(
                        new MetadataRecord.FormatLevelRaised(FormatLevel.LOG_LAYOUT.number(), 7));
        ClusterImage later =
                image.apply(
                        new MetadataRecord.FormatLevelRaised(
                                FormatLevel.LOG_LAYOUT.number() + 1, 9));

        assertThat(IMAGE.withFormatLevel(FormatLevel.LOG_LAYOUT.number()).labelRouting())
                .isEqualTo(new LabelRouting(Long.MIN_VALUE, Long.MAX_VALUE));
        assertThat(older.labelRouting()).isEqualTo(LabelRouting.NEVER);
        assertThat(List.of(image, later, image.recovered()))
                .extracting(ClusterImage::labelRouting)
                .containsOnly(new LabelRouting(7_000_000, Long.MAX_VALUE));
        assertThat(StateDocument.image(new ConfigValue("", compact(image)))).isEqualTo(image);
        assertThat(ImageWire.fromBytes(ImageWire.toBytes(image))).isEqualTo(image);
    }

    @Test
    void theStartOfTheLongSlicesIsSetOnceAndSurvivesARestore() {
        int level = FormatLevel.LONG_SLICES.number();
        ClusterImage older = IMAGE.apply(new MetadataRecord.FormatLevelRaised(level - 1, 5));
        ClusterImage image = older.apply(new MetadataRecord.FormatLevelRaised(level, 7));
        ClusterImage later = image.apply(new MetadataRecord.FormatLevelRaised(level + 1, 9));
        ClusterImage fresh = IMAGE.withFormatLevel(level);
        long dayLater = 86_400_007_000_000L;

        assertThat(fresh.labelRouting()).isEqualTo(LabelRouting.ALWAYS);
        assertThat(compact(older).has("long_slices_from_millis")).isFalse();
        assertThat(List.of(older, RestoredImage.of("copy", fresh, older, Map.of())))
                .extracting(ClusterImage::labelRouting)
                .containsOnly(new LabelRouting(5_000_000, Long.MAX_VALUE));
        assertThat(
                        List.of(
                                image,
                                later,
                                image.recovered(),
                                RestoredImage.of("copy", fresh, image, Map.of())))
                .extracting(ClusterImage::labelRouting)
                .containsOnly(new LabelRouting(5_000_000, dayLater));
        assertThat(IMAGE.apply(new MetadataRecord.FormatLevelRaised(level, 7)).labelRouting())
                .as("one finalization starts both rules")
                .isEqualTo(new LabelRouting(7_000_000, dayLater));
        assertThat(StateDocument.image(new ConfigValue("", compact(image)))).isEqualTo(image);
        assertThat(ImageWire.fromBytes(ImageWire.toBytes(image))).isEqualTo(image);
    }

    @Test
    void dropRecordsRoundTrip() {
        var id = IMAGE.collections().firstEntry().getValue().id();
        var drop = new MetadataRecord.CollectionDropped(id);
        ClusterImage image = IMAGE.withFormatLevel(FormatLevel.DATA_SAFETY.number()).apply(drop);
        assertThat(IMAGE.apply(drop).drops().ids()).isEmpty();
        assertThat(image.drops().ids()).containsExactly(id);
        assertThat(StateDocument.image(new ConfigValue("", compact(image)))).isEqualTo(image);
        assertThat(ImageWire.fromBytes(ImageWire.toBytes(image))).isEqualTo(image);
    }

    @Test
    void aHiddenCollectionIsStoredButNotListed() {
        CollectionImage visible = IMAGE.collections().firstEntry().getValue();
        var hidden =
                new CollectionImage(
                        new CollectionId(IMAGE.nextCollectionId()),
                        new CollectionName(visible.name().database(), "loading", 7),
                        2,
                        ElementType.FLOAT32,
                        null,
                        visible.indexMode(),
                        visible.indexParameters(),
                        visible.table(),
                        0);
        ClusterImage image = IMAGE.apply(new MetadataRecord.CollectionDeclared(hidden));

        assertThat(StateDocument.image(new ConfigValue("", compact(image)))).isEqualTo(image);
        assertThat(StateDocument.of(image, false).get("collections"))
                .isEqualTo(StateDocument.of(IMAGE, false).get("collections"));
    }

    @Test
    void propertiesRoundTrip() {
        var change =
                new PropertyChange(
                        CollectionProperties.of(Map.of("a.b", "{\"c\": 1}", "empty", "")),
                        List.of());
        ClusterImage image =
                IMAGE.apply(new MetadataRecord.FormatLevelRaised(FormatLevel.ROW_CHANGES.number()))
                        .apply(
                                new MetadataRecord.PropertiesChanged(
                                        IMAGE.collections().firstEntry().getValue().id(), change));
        assertThat(StateDocument.image(new ConfigValue("", compact(image)))).isEqualTo(image);
    }

    @Test
    void retentionRulesRoundTrip() {
        var audit = new StreamPattern("audit");
        var debug = new StreamPattern("debug-*");
        LogSettings settings =
                LogSettings.of(Duration.ofDays(7), 256)
                        .withRule(audit, new RetentionRule(audit, Duration.ofDays(365), null))
                        .withRule(debug, new RetentionRule(debug, null, 1L << 40))
                        .withIngestRate(debug, 1L << 33);
        ClusterImage image =
                IMAGE.apply(
                                new MetadataRecord.FormatLevelRaised(
                                        FormatLevel.LOG_LIFECYCLE.number()))
                        .apply(
                                new MetadataRecord.LogSettingsSet(
                                        settings, new ShardGroupId("sg0"), Lsn.NONE));
        assertThat(StateDocument.image(new ConfigValue("", compact(image))).logSettings())
                .isEqualTo(settings);
    }

    @Test
    void aliasesRoundTrip() {
        CollectionName target = IMAGE.collections().firstEntry().getValue().name();
        ClusterImage image =
                IMAGE.apply(new MetadataRecord.FormatLevelRaised(FormatLevel.ROW_CHANGES.number()))
                        .apply(
                                new MetadataRecord.AliasesChanged(
                                        new AliasChange(
                                                target.database(),
                                                List.of(
                                                        new AliasAction.Create(
                                                                "live", target.collection())))));
        ClusterImage read = StateDocument.image(new ConfigValue("", compact(image)));
        assertThat(read.aliasesOf(target.database()))
                .isEqualTo(Map.of("live", target.collection()));
    }

    @ParameterizedTest
    @EnumSource
    void imageRoundTripsDuringAndAfterResharding(Resharding.Phase phase) {
        ClusterImage during = resharding(phase);
        ClusterImage after =
                during.apply(new MetadataRecord.ReshardingChanged(new CollectionId(1), null));
        assertThat(StateDocument.image(new ConfigValue("", compact(during)))).isEqualTo(during);
        assertThat(StateDocument.image(new ConfigValue("", compact(after)))).isEqualTo(after);
    }

    @Test
    void errorNamesAnUnknownPhaseOfAResharding() {
        ObjectNode tree = compact(resharding(Resharding.Phase.COPYING));
        ((ObjectNode) tree.at("/collections/docs~1articles/resharding")).put("phase", "merging");
        assertThatThrownBy(() -> StateDocument.image(new ConfigValue("", tree)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("resharding.phase")
                .hasMessageContaining("merging");
    }

    private static ClusterImage resharding(Resharding.Phase phase) {
        Generation source = IMAGE.collections().firstEntry().getValue().generation();
        var target =
                new Generation(
                        new CollectionId(2),
                        BucketTable.striped(List.of(new ShardGroupId("sg1")), 4));
        return IMAGE.apply(new MetadataRecord.FormatLevelRaised(FormatLevel.RESHARDING.number()))
                .apply(
                        new MetadataRecord.ReshardingChanged(
                                source.id(), new Resharding(phase, 1L << 40, source, target)));
    }

    @Test
    void otherLayoutsHaveNoTopologyKey() {
        assertThat(tree().has("topology")).isFalse();
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    roles | ["injest"] | topology.nodes[0].roles[0]: expected meta, ingest or query
                    uri | "http://a:1" | topology.nodes[0]: node a: expected grpc://HOST:PORT
                    node_id | null | topology.nodes[0].node_id: is missing
                    """)
    void errorNamesTheInvalidKeyOfANode(String key, String value, String message) {
        ObjectNode tree = compact(EQUAL_NODES);
        ((ObjectNode) tree.at("/topology/nodes/0")).set(key, JSON.readTree(value));
        assertThatThrownBy(() -> StateDocument.image(new ConfigValue("", tree)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageStartingWith(message);
    }

    @Test
    void fullFormRoundTrips() {
        assertThat(StateDocument.image(new ConfigValue("", tree()))).isEqualTo(IMAGE);
    }

    @Test
    void compactFormRoundTrips() {
        assertThat(StateDocument.image(new ConfigValue("", compact(IMAGE)))).isEqualTo(IMAGE);
        assertThat(compact(IMAGE).at("/collections/docs~1articles").has("bucket_numbers"))
                .as("striped")
                .isFalse();
        ClusterImage uneven =
                IMAGE.apply(
                        new MetadataRecord.CollectionDeclared(
                                new CollectionImage(
                                        new CollectionId(2),
                                        new CollectionName("docs", "uneven"),
                                        0,
                                        ElementType.FLOAT16,
                                        null,
                                        null,
                                        CollectionImage.NO_PARAMETERS,
                                        BucketTable.of(
                                                List.of(
                                                        new ShardGroupId("sg1"),
                                                        new ShardGroupId("sg0"),
                                                        new ShardGroupId("sg0"))),
                                        0)));
        assertThat(compact(uneven).at("/collections/docs~1uneven").has("bucket_numbers")).isTrue();
        assertThat(StateDocument.image(new ConfigValue("", compact(uneven)))).isEqualTo(uneven);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "bucket_groups  | []             | expected at least one bucket",
                "bucket_groups  | [\"sg9\"]      | unknown shard group 'sg9'",
                "bucket_count   | 0              | expected at least one bucket",
                "bucket_numbers | \"###\"        | expected base64",
                "bucket_numbers | \"AAA=\"       | expected two bytes for each of 4 buckets, got 2",
                "bucket_numbers | \"AAAAAAAAAAk=\" | invalid group index 9",
            })
    void errorNamesTheInvalidCompactTableKey(String key, String value, String message) {
        ObjectNode tree = compact(IMAGE);
        ((ObjectNode) tree.at("/collections/docs~1articles")).set(key, JSON.readTree(value));
        assertThatThrownBy(() -> StateDocument.image(new ConfigValue("", tree)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(message)
                .hasMessageContaining(key);
    }

    @Test
    void containsTheDocumentedKeys() {
        Map<String, @Nullable Object> document = StateDocument.of(IMAGE, true);
        assertThat(document)
                .containsEntry("format", "lynsedb-cluster-state")
                .containsEntry("version", 1)
                .containsEntry("bucket_count", 4)
                .containsEntry("write_mirror_replicas", true)
                .containsEntry("databases", List.of("docs"))
                .containsKey("meta_epoch");
        var articles =
                StateDocument.collection(IMAGE.collections().values().iterator().next(), true);
        assertThat(articles)
                .containsEntry("dim", 384)
                .containsEntry("chunk_size", 100_000)
                .containsEntry("description", "texts")
                .containsEntry("dtypes", "float32")
                .containsEntry("index_mode", "HNSW-L2")
                .containsEntry("next_id", 100L)
                .containsEntry("bucket_count", 4)
                .containsEntry("bucket_to_group", List.of("sg0", "sg1", "sg0", "sg1"))
                .containsEntry("integer_id_routing", null);
        assertThat(StateDocument.group(IMAGE.group(new ShardGroupId("sg0")), IMAGE.durability()))
                .containsEntry("name", "sg0")
                .containsEntry("primary", "http://a:1")
                .containsEntry("primary_epoch", 7L)
                .containsEntry(
                        "replicas",
                        List.of(
                                Map.of(
                                        "uri",
                                        "http://b:1",
                                        "node_id",
                                        "node-b",
                                        "state",
                                        "stale")));
    }

    @Test
    void showsAsynchronousReplicasAsAsync() {
        ClusterImage image = with(new Durability(false, 1));
        assertThat(StateDocument.of(image, true))
                .containsEntry("write_mirror_replicas", false)
                .containsEntry("min_active_members", 1);
        assertThat(JSON.writeValueAsString(StateDocument.of(image, true)))
                .contains("\"state\":\"async\"")
                .doesNotContain("stale");
        assertThat(
                        StateDocument.image(
                                new ConfigValue(
                                        "",
                                        JSON.readTree(
                                                JSON.writeValueAsString(
                                                        StateDocument.of(image, true))))))
                .isEqualTo(image);
    }

    @Test
    void keepsTheMinimumOfActiveMembers() {
        ClusterImage image = with(new Durability(true, 2));
        assertThat(
                        StateDocument.image(
                                new ConfigValue(
                                        "",
                                        JSON.readTree(
                                                JSON.writeValueAsString(
                                                        StateDocument.of(image, true))))))
                .isEqualTo(image);
    }

    private static ClusterImage with(Durability durability) {
        return new ClusterImage(
                IMAGE.clusterId(),
                IMAGE.metaEpoch(),
                IMAGE.bucketCount(),
                durability,
                IMAGE.databases(),
                IMAGE.collections(),
                IMAGE.groups(),
                IMAGE.nextCollectionId(),
                IMAGE.lease(),
                IMAGE.coordinators(),
                null);
    }

    @Test
    void tablesCanBeLeftOut() {
        assertThat(JSON.writeValueAsString(StateDocument.of(IMAGE, false)))
                .doesNotContain("bucket_to_group")
                .contains("bucket_count");
    }

    static final List<Arguments> WRONG =
            List.of(
                    arguments(
                            "a foreign file",
                            "{\"hello\": 1}",
                            "format: expected \"lynsedb-cluster-state\", got null"),
                    arguments(
                            "a file from another release",
                            "{\"format\": \"lynsedb-cluster-state\", \"version\": 2}",
                            "version: expected 1, got 2: the file was written by another release"),
                    arguments("not an object", "[1]", "expected an object {...}, got [1]"));

    @ParameterizedTest(name = "{0}")
    @FieldSource("WRONG")
    void rejectsForeignDocument(String description, String text, String message) {
        assertThatThrownBy(() -> StateDocument.image(new ConfigValue("", JSON.readTree(text))))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(message);
    }

    static final List<Arguments> INVALID_VALUES =
            List.of(
                    arguments(
                            "/shard_groups/0/primary",
                            "\"nonsense\"",
                            "shard_groups[0].primary: 'nonsense' is not a valid node address"),
                    arguments(
                            "/shard_groups/0/primary_epoch",
                            "\"7\"",
                            "shard_groups[0].primary_epoch: expected a whole number"),
                    arguments(
                            "/shard_groups/0/replicas/0/state",
                            "\"new\"",
                            "shard_groups[0].replicas[0].state: expected active, stale, syncing or"
                                    + " async, got 'new'"),
                    arguments(
                            "/shard_groups/1/name",
                            "\"sg0\"",
                            "shard_groups[1]: duplicate shard group sg0"),
                    arguments(
                            "/collections/docs~1articles/bucket_to_group",
                            "[\"sg9\"]",
                            "collections.docs/articles.bucket_to_group[0]: unknown shard group"
                                    + " 'sg9'"),
                    arguments(
                            "/collections/docs~1articles/index_mode",
                            "\"FAST\"",
                            "collections.docs/articles.index_mode: unknown index mode 'FAST'"),
                    arguments(
                            "/collections/docs~1articles/dtypes",
                            "\"int8\"",
                            "collections.docs/articles.dtypes: expected float32 or float16"),
                    arguments("/cluster_id", "null", "cluster_id: is missing"));

    @ParameterizedTest(name = "{0}")
    @FieldSource("INVALID_VALUES")
    void errorNamesTheInvalidKey(String pointer, String value, String message) {
        ObjectNode tree = tree();
        int slash = pointer.lastIndexOf('/');
        var parent = (ObjectNode) tree.at(pointer.substring(0, slash));
        parent.set(pointer.substring(slash + 1), JSON.readTree(value));
        assertThatThrownBy(() -> StateDocument.image(new ConfigValue("", tree)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(message);
    }

    private static ObjectNode compact(ClusterImage image) {
        return (ObjectNode) JSON.readTree(JSON.writeValueAsString(StateDocument.compact(image)));
    }

    private static ObjectNode tree() {
        return (ObjectNode) JSON.readTree(JSON.writeValueAsString(StateDocument.of(IMAGE, true)));
    }

    private static ClusterImage buildImage() {
        ClusterImage image =
                ClusterImage.initial(
                        "cluster-1",
                        4,
                        Durability.DEFAULT,
                        List.of(
                                new ShardGroupImage(
                                        new ShardGroupId("sg0"),
                                        new MemberImage("http://a:1", new NodeId("node-a")),
                                        new Epoch(7),
                                        3,
                                        List.of(
                                                new ReplicaImage(
                                                        new MemberImage(
                                                                "http://b:1", new NodeId("node-b")),
                                                        ReplicaState.STALE))),
                                new ShardGroupImage(
                                        new ShardGroupId("sg1"),
                                        new MemberImage("http://c:1", null),
                                        new Epoch(1),
                                        1,
                                        List.of())));
        var id = new CollectionId(1);
        for (Command command :
                List.of(
                        new Command.CreateDatabase("docs"),
                        new Command.DeclareCollection(
                                new CollectionName("docs", "articles"),
                                new CollectionSpec(384, ElementType.FLOAT32, "texts"),
                                IndexMode.DEFAULT),
                        new Command.SetIndex(
                                id, IndexMode.parse("HNSW-L2").orElseThrow(), "{\"m\":16}"),
                        new Command.AllocateIds(id, 100, 0))) {
            for (MetadataRecord record :
                    ((Decision.Accepted) Decision.decide(image, command)).records()) {
                image = image.apply(record);
            }
        }
        return image;
    }
}
