package io.lynse.coordinator.metadata;

import io.lynse.coordinator.config.ConfigValue;
import io.lynse.metadata.BucketTable;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.CollectionCatalog;
import io.lynse.metadata.CollectionImage;
import io.lynse.metadata.DropRecords;
import io.lynse.metadata.Durability;
import io.lynse.metadata.LeaseImage;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ReplicaImage;
import io.lynse.metadata.ReplicaState;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.HostedUri;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.collection.CollectionProperties;
import io.lynse.model.index.IndexMode;
import io.lynse.model.row.ElementType;
import io.lynse.model.version.FormatLevel;

import org.jspecify.annotations.Nullable;

import tools.jackson.databind.JsonNode;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Converts the cluster image to and from the JSON document in the cache file and in {@code
 * /cluster_info}. Maps are sorted by key.
 *
 * <p>In addition to LynseDB's keys, the document has {@code cluster_id} and {@code
 * next_collection_id}; each group has {@code primary_node_id}, {@code version} and {@code
 * floor_lsn}; each replica has {@code node_id}; and each collection has {@code collection_id} and
 * {@code index_parameters}. A cluster of equal nodes also has {@code topology}. Recorded log
 * settings are in {@code log_settings}. Once the cluster has a confirmed format level, the document
 * has {@code format_level}, and a collection may have {@code vector_fields}, {@code aliases},
 * {@code properties}, {@code origin_id} and {@code resharding}. The cache file then has version 2.
 * The version in {@code /cluster_info} stays 1, because clients can ignore the added keys.
 */
public final class StateDocument {

    public static final String FORMAT = "lynsedb-cluster-state";
    private static final int VERSION = 1;

    /** The version of a cache file with a format level, which an older release must not read. */
    private static final int VERSION_WITH_LEVEL = 2;

    // A LynseDB storage setting; unused here, but clients read it.
    private static final int CHUNK_SIZE = 100_000;

    private StateDocument() {}

    /**
     * Returns the on-disk form, which avoids storing a group name for every bucket.
     *
     * <p>Each routing table lists its groups in {@code bucket_groups}. Unless the buckets are
     * assigned round-robin, {@code bucket_numbers} holds each bucket's index into that list as two
     * big-endian bytes, all encoded in base64. Only this form has the drop records.
     */
    static Map<String, @Nullable Object> compact(ClusterImage image) {
        Map<String, @Nullable Object> document = withoutCollections(image);
        if (image.formatLevel() > FormatLevel.VECTORS.number())
            document.put("version", VERSION_WITH_LEVEL);
        if (image.labelRoutingFromMillis() != 0)
            document.put("label_routing_from_millis", image.labelRoutingFromMillis());
        if (image.longSlicesFromMillis() != 0)
            document.put("long_slices_from_millis", image.longSlicesFromMillis());
        if (image.recordsDrops())
            document.put(
                    "dropped_ids", image.drops().ids().stream().map(CollectionId::value).toList());
        var collections = new TreeMap<String, Object>();
        image.collections()
                .forEach((name, collection) -> {
                    Map<String, @Nullable Object> entry = collection(collection, false);
                    putCompact(entry, collection.table());
                    collections.put(name, entry);
                });
        document.put("collections", collections);
        return document;
    }

    static void putCompact(Map<String, @Nullable Object> entry, BucketTable table) {
        entry.put("bucket_groups", table.groups().stream().map(ShardGroupId::value).toList());
        if (!table.isStriped()) {
            entry.put("bucket_numbers", Base64.getEncoder().encodeToString(table.encodeNumbers()));
        }
    }

    /**
     * Returns the document for an image, without the hidden collections.
     *
     * @param withTables whether to include the group of every bucket of each collection
     */
    public static Map<String, @Nullable Object> of(ClusterImage image, boolean withTables) {
        Map<String, @Nullable Object> document = withoutCollections(image);
        var collections = new TreeMap<String, Object>();
        for (CollectionImage collection : image.visibleCollections())
            collections.put(collection.name().toString(), collection(collection, withTables));
        document.put("collections", collections);
        return document;
    }

    /** Returns the document with only the number of its collections, for clients that poll. */
    public static Map<String, @Nullable Object> summary(ClusterImage image) {
        Map<String, @Nullable Object> document = withoutCollections(image);
        document.put("collection_count", image.catalog().visibleCount());
        return document;
    }

    private static Map<String, @Nullable Object> withoutCollections(ClusterImage image) {
        var document = new TreeMap<String, @Nullable Object>();
        document.put("format", FORMAT);
        document.put("version", VERSION);
        if (image.formatLevel() > FormatLevel.VECTORS.number())
            document.put("format_level", image.formatLevel());
        document.put("cluster_id", image.clusterId());
        document.put("meta_epoch", image.metaEpoch());
        document.put("bucket_count", image.bucketCount());
        document.put("write_mirror_replicas", image.durability().synchronous());
        document.put("min_active_members", image.durability().minActiveMembers());
        document.put("next_collection_id", image.nextCollectionId());
        document.put("databases", List.copyOf(image.databases()));

        document.put(
                "shard_groups",
                image.groups().values().stream()
                        .map(group -> group(group, image.durability()))
                        .toList());
        if (image.topology() != null) {
            document.put("topology", TopologyDocument.of(image.topology()));
        }
        if (image.logSettings() != null)
            document.put("log_settings", LogSettingsDocument.of(image.logSettings()));
        return document;
    }

    /** Returns the JSON for one collection. */
    public static Map<String, @Nullable Object> collection(
            CollectionImage collection, boolean withTable) {
        var out = new TreeMap<String, @Nullable Object>();
        out.put("collection_id", collection.id().value());
        out.put("dim", collection.dimension());
        out.put("chunk_size", CHUNK_SIZE);
        out.put("description", collection.description());
        out.put("dtypes", collection.elementType().text());
        IndexMode mode = collection.indexMode();
        out.put("index_mode", mode == null ? null : mode.text());
        out.put("index_parameters", collection.indexParameters());
        out.put("next_id", collection.nextId());
        if (!collection.vectorFields().isEmpty()) {
            out.put(
                    "vector_fields",
                    collection.vectorFields().stream().map(VectorFieldDocument::of).toList());
        }
        if (!collection.aliases().isEmpty()) out.put("aliases", collection.aliases());
        if (!collection.properties().isEmpty())
            out.put("properties", collection.properties().values());
        if (!collection.origin().equals(collection.id()))
            out.put("origin_id", collection.origin().value());
        if (collection.resharding() != null)
            out.put("resharding", ReshardingDocument.of(collection.resharding()));
        out.put("bucket_count", collection.table().bucketCount());
        // All integer ids are routed the same way, so there is no routing mode to record.
        out.put("integer_id_routing", null);
        if (withTable) out.put("bucket_to_group", collection.table().names());
        return out;
    }

    /** Returns the JSON for one group and its members. */
    public static Map<String, @Nullable Object> group(
            ShardGroupImage group, Durability durability) {
        var out = new TreeMap<String, @Nullable Object>();
        out.put("name", group.id().value());
        out.put("primary", group.primary().uri());
        out.put("primary_node_id", nodeId(group.primary()));
        out.put("primary_epoch", group.epoch().value());
        out.put("version", group.version());
        out.put("floor_lsn", group.floorLsn().value());
        var replicas = new ArrayList<Map<String, @Nullable Object>>();
        for (ReplicaImage replica : group.replicas()) {
            var entry = new TreeMap<String, @Nullable Object>();
            entry.put("uri", replica.member().uri());
            entry.put("node_id", nodeId(replica.member()));
            entry.put("state", durability.stateText(replica.state()));
            replicas.add(entry);
        }
        out.put("replicas", replicas);
        return out;
    }

    private static @Nullable String nodeId(MemberImage member) {
        NodeId node = member.nodeId();
        return node == null ? null : node.value();
    }

    private static boolean isRecordable(int level) {
        return level >= FormatLevel.ATTACHMENTS.number() && level <= FormatLevel.CURRENT.number();
    }

    /** Returns whether a newer release wrote the document. */
    static boolean isNewer(JsonNode document) {
        return document.path("format").asString("").equals(FORMAT)
                && (document.path("version").asInt(0) > VERSION_WITH_LEVEL
                        || document.path("format_level").asInt(0) > FormatLevel.CURRENT.number());
    }

    /**
     * Parses a document.
     *
     * @throws IllegalArgumentException with the key that is missing or invalid
     */
    public static ClusterImage image(ConfigValue document) {
        document.requireObject();
        String format = document.get("format").text();
        if (!FORMAT.equals(format)) {
            throw new IllegalArgumentException(
                    "format: expected \"" + FORMAT + "\", got " + format);
        }
        int version = document.get("version").required("expected " + VERSION).integer(0);
        if (version != VERSION
                && !(version == VERSION_WITH_LEVEL
                        && isRecordable(document.get("format_level").integer(0)))) {
            throw new IllegalArgumentException(
                    "version: expected "
                            + VERSION
                            + ", got "
                            + version
                            + ": the file was written by another release");
        }
        var groups = new LinkedHashMap<ShardGroupId, ShardGroupImage>();
        for (ConfigValue entry :
                document.get("shard_groups").required("expected a list").elements()) {
            ShardGroupImage group = group(entry);
            if (groups.put(group.id(), group) != null) {
                throw entry.invalid("duplicate shard group " + group.id());
            }
        }
        var collections = new TreeMap<String, CollectionImage>();
        ConfigValue declared = document.get("collections");
        for (String name : declared.keys()) {
            collections.put(name, collection(declared.get(name), name, groups));
        }
        ConfigValue topology = document.get("topology");
        return new ClusterImage(
                document.get("cluster_id").requiredText(),
                document.get("meta_epoch").required("expected a whole number").integer(0L),
                document.get("bucket_count").required("expected a whole number").integer(0),
                new Durability(
                        document.get("write_mirror_replicas").bool(true),
                        document.get("min_active_members").integer(1)),
                new TreeSet<>(
                        document.get("databases").elements().stream()
                                .map(ConfigValue::requiredText)
                                .toList()),
                CollectionCatalog.of(collections.values()),
                groups,
                document.get("next_collection_id").required("expected a whole number").integer(0L),
                LeaseImage.NONE, // the lease is never cached; it comes from the owners
                Map.of(),
                topology.isAbsent() ? null : TopologyDocument.topology(topology),
                document.get("format_level").integer(0),
                LogSettingsDocument.settings(document.get("log_settings")),
                new DropRecords(
                        document.get("dropped_ids").elements().stream()
                                .map(id -> new CollectionId(id.integer(0L)))
                                .toList()),
                document.get("label_routing_from_millis").integer(0L),
                document.get("long_slices_from_millis").integer(0L));
    }

    private static ShardGroupImage group(ConfigValue entry) {
        return new ShardGroupImage(
                new ShardGroupId(entry.get("name").requiredText()),
                member(entry.get("primary"), entry.get("primary_node_id")),
                new Epoch(
                        entry.get("primary_epoch").required("expected a whole number").integer(0L)),
                entry.get("version").integer(1L),
                entry.get("replicas").elements().stream().map(StateDocument::replica).toList(),
                new Lsn(entry.get("floor_lsn").integer(0L)));
    }

    private static ReplicaImage replica(ConfigValue entry) {
        ConfigValue state = entry.get("state");
        String text = state.requiredText();
        return new ReplicaImage(
                member(entry.get("uri"), entry.get("node_id")),
                // An asynchronous replica is never in the in-sync set.
                text.equals("async")
                        ? ReplicaState.STALE
                        : ReplicaState.named(text)
                                .orElseThrow(() ->
                                        state.invalid(
                                                "expected active, stale, syncing or async,"
                                                        + " got '"
                                                        + text
                                                        + "'")));
    }

    private static MemberImage member(ConfigValue uri, ConfigValue nodeId) {
        String node = nodeId.text();
        return new MemberImage(memberUri(uri), node == null ? null : new NodeId(node));
    }

    /** Parses the URI of a member on a host, or the HTTP address of a shard node. */
    private static String memberUri(ConfigValue uri) {
        if (!uri.isText()) return uri.address().uri();
        Optional<HostedUri> hosted;
        try {
            hosted = HostedUri.parse(uri.requiredText());
        } catch (IllegalArgumentException malformed) {
            throw uri.invalid(String.valueOf(malformed.getMessage()));
        }
        return hosted.map(HostedUri::toString).orElseGet(() -> uri.address().uri());
    }

    private static CollectionImage collection(
            ConfigValue entry, String key, Map<ShardGroupId, ShardGroupImage> groups) {
        int slash = key.indexOf('/');
        if (slash < 0) throw entry.invalid("expected a key DATABASE/COLLECTION");
        String mode = entry.get("index_mode").text();
        ConfigValue parameters = entry.get("index_parameters");
        String parametersText = parameters.text();
        long id = entry.get("collection_id").required("expected a whole number").integer(0L);
        return new CollectionImage(
                new CollectionId(id),
                CollectionName.ofStored(key.substring(0, slash), key.substring(slash + 1)),
                entry.get("dim").integer(0),
                elementType(entry.get("dtypes")),
                entry.get("description").text(),
                mode == null
                        ? null
                        : IndexMode.parse(mode)
                                .orElseThrow(() ->
                                        entry.get("index_mode")
                                                .invalid("unknown index mode '" + mode + "'")),
                parametersText == null ? CollectionImage.NO_PARAMETERS : parametersText,
                table(entry, groups),
                entry.get("next_id").integer(0L),
                entry.get("vector_fields").elements().stream()
                        .map(VectorFieldDocument::field)
                        .toList(),
                entry.get("aliases").elements().stream().map(ConfigValue::requiredText).toList(),
                properties(entry.get("properties")),
                new CollectionId(entry.get("origin_id").integer(id)),
                ReshardingDocument.resharding(
                        entry.get("resharding"), generation -> table(generation, groups)));
    }

    private static CollectionProperties properties(ConfigValue object) {
        var values = new TreeMap<String, String>();
        object.keys().forEach(key -> values.put(key, object.get(key).requiredText()));
        return new CollectionProperties(values);
    }

    static ElementType elementType(ConfigValue dtypes) {
        String text = dtypes.text();
        for (ElementType type : ElementType.values()) {
            if (text == null || type.text().equals(text)) return type;
        }
        throw dtypes.invalid("expected float32 or float16, got '" + text + "'");
    }

    /** Parses a routing table in the compact or the full form. */
    private static BucketTable table(ConfigValue entry, Map<ShardGroupId, ShardGroupImage> groups) {
        ConfigValue compact = entry.get("bucket_groups");
        if (compact.isAbsent()) {
            return BucketTable.of(
                    names(entry.get("bucket_to_group").required("expected a list"), groups));
        }
        List<ShardGroupId> names = names(compact, groups);
        ConfigValue count = entry.get("bucket_count");
        int buckets = count.required("expected a whole number").integer(0);
        if (buckets < 1) throw count.invalid("expected at least one bucket");
        ConfigValue numbers = entry.get("bucket_numbers");
        String text = numbers.text();
        return text == null
                ? BucketTable.striped(names, buckets)
                : table(numbers, text, names, buckets);
    }

    private static BucketTable table(
            ConfigValue numbers, String text, List<ShardGroupId> groups, int buckets) {
        ByteBuffer bytes;
        try {
            bytes = ByteBuffer.wrap(Base64.getDecoder().decode(text));
        } catch (IllegalArgumentException malformed) {
            throw numbers.invalid("expected base64");
        }
        if (bytes.remaining() != buckets * Short.BYTES) {
            throw numbers.invalid(
                    "expected two bytes for each of "
                            + buckets
                            + " buckets, got "
                            + bytes.remaining());
        }
        var names = new ArrayList<ShardGroupId>(buckets);
        while (bytes.hasRemaining()) {
            short number = bytes.getShort();
            if (number < 0 || number >= groups.size()) {
                throw numbers.invalid("invalid group index " + number);
            }
            names.add(groups.get(number));
        }
        return BucketTable.of(names);
    }

    private static List<ShardGroupId> names(
            ConfigValue list, Map<ShardGroupId, ShardGroupImage> groups) {
        var names = new ArrayList<ShardGroupId>();
        for (ConfigValue name : list.elements()) {
            var group = new ShardGroupId(name.requiredText());
            if (!groups.containsKey(group)) {
                throw name.invalid("unknown shard group '" + group + "'");
            }
            names.add(group);
        }
        if (names.isEmpty()) throw list.invalid("expected at least one bucket");
        return names;
    }
}
