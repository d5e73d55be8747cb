package io.lynse.qdrant.rest;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;

import io.lynse.qdrant.model.NewerHints;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

/**
 * The regular part of the mapping between a protobuf message and its JSON. By default, a message is
 * an object, and each key is the name of a field. The tables here list the exceptions.
 *
 * @param members the fields that have a key
 * @param unwrapped whether the JSON is that of the one field that is set, without an object
 * @param alternatives the keys of which exactly one must be present; empty if there is no choice
 * @param knownKeys the keys that the object may have in a request that deletes or overwrites data
 */
record JsonMapping(
        List<Member> members,
        boolean unwrapped,
        List<String> alternatives,
        List<String> knownKeys) {
    /**
     * A field with its key.
     *
     * @param alias another key that requests may use
     */
    record Member(FieldDescriptor field, String key, @Nullable String alias, boolean required) {}

    private static final Set<String> UNWRAPPED =
            words(
                    """
                    BinaryQuantizationQueryEncoding ContextInput FacetValue GroupId HasIdCondition
                    HasVectorCondition MultiDenseVector NamedVectors NamedVectorsOutput OrderValue
                    PayloadExcludeSelector PayloadIncludeSelector PointsIdsList RepeatedIntegers
                    RepeatedStrings SparseIndices SparseVectorConfig StrictModeMultivectorConfig
                    StrictModeSparseConfig VectorOutput VectorParamsDiffMap VectorParamsMap
                    VectorsConfig VectorsOutput VectorsSelector TargetVector
                    """);

    /** The keys that differ from their field's name, which can be qualified with its message. */
    private static final Map<String, String> KEYS =
            Map.ofEntries(
                    Map.entry("with_vectors", "with_vector"),
                    Map.entry("shard_key_selector", "shard_key"),
                    Map.entry("vectors", "vector"),
                    Map.entry("vectors_config", "vectors"),
                    Map.entry("sparse_vectors_config", "sparse_vectors"),
                    Map.entry("search_points", "searches"),
                    Map.entry("recommend_points", "searches"),
                    Map.entry("discover_points", "searches"),
                    Map.entry("query_points", "searches"),
                    Map.entry("turboquant", "turbo"),
                    Map.entry("delete_points", "delete"),
                    Map.entry("CreateVectorNameRequest.dense_config", "dense"),
                    Map.entry("CreateVectorNameRequest.sparse_config", "sparse"),
                    Map.entry("CreateAlias.collection_name", "collection_name"),
                    Map.entry("AliasDescription.collection_name", "collection_name"),
                    Map.entry("LookupLocation.collection_name", "collection"),
                    Map.entry("LookupLocation.vector_name", "vector"));

    private static final Map<String, String> ALIASES =
            Map.of(
                    "with_vector",
                    "with_vectors",
                    "vector",
                    "vectors",
                    "quantization_config",
                    "quantization",
                    "SearchPoints.limit",
                    "top",
                    "RecommendPoints.limit",
                    "top",
                    "DiscoverPoints.limit",
                    "top",
                    "full_scan_threshold",
                    "full_scan_threshold_kb",
                    "indexing_threshold",
                    "indexing_threshold_kb",
                    "max_segment_size",
                    "max_segment_size_kb",
                    "memmap_threshold",
                    "memmap_threshold_kb");

    /** The fields that come from the URL, that REST lacks, or that {@link RequestReader} sets. */
    private static final Set<String> WITHOUT_KEY =
            words(
                    """
                    collection_name vector_name wait ordering timeout read_consistency time usage
                    delete_deprecated clear_payload_deprecated deprecated_max_optimization_threads
                    points_selector DeletePoints.points ClearPayloadPoints.points
                    ClearPayload.points field_type field_index_params sparse_indices
                    SearchPoints.vector SearchPointGroups.vector positive_vectors negative_vectors
                    RecommendPoints.positive RecommendPoints.negative RecommendPointGroups.positive
                    RecommendPointGroups.negative Condition.field Condition.filter datetime_range
                    FieldCondition.range nearest_with_mmr QuantizationConfigDiff.disabled
                    KeywordIndexParams.prefix TextIndexParams.scoring id_tracker created_at
                    """);

    /** The fields whose key must be present, in addition to all unqualified names here. */
    private static final Set<String> REQUIRED =
            words(
                    """
                    actions alias_name old_alias_name new_alias_name CreateAlias.collection_name
                    size distance comparator compression ScalarQuantization.type language field_name
                    id ids keys operations vectors UpdatePointVectors.points UpdateVectors.points
                    SetPayloadPoints.payload SetPayload.payload OverwritePayload.payload
                    search_points recommend_points query_points group_by collection
                    LookupLocation.collection_name FacetCounts.key OrderBy.key
                    SearchPoints.limit SearchPointGroups.limit SearchPointGroups.group_size
                    RecommendPoints.limit RecommendPointGroups.limit RecommendPointGroups.group_size
                    discover_points DiscoverPoints.limit DiscoverInput.target ContextInputPair.positive
                    ContextInputPair.negative ContextExamplePair.positive ContextExamplePair.negative
                    indices values model corpus example score feedback RelevanceFeedbackInput.target
                    RelevanceFeedbackInput.strategy a b c NearestInputWithMmr.nearest
                    FieldCondition.key IsEmptyCondition.key IsNullCondition.key NestedCondition.key
                    NestedCondition.filter conditions min_count total SliceCondition.index
                    lon lat top_left bottom_right center radius exterior GeoLineString.points
                    """);

    private static final List<String> SELECTOR_KEYS = List.of("points", "filter");

    /** The keys without a member that a reader handles, or that cannot change a write. */
    private static final Map<String, List<String>> OTHER_KEYS =
            Map.ofEntries(
                    Map.entry("UpsertPoints", List.of("batch")),
                    Map.entry("PointStructList", List.of("batch")),
                    // A client can write back the points that a search returned.
                    Map.entry("PointStruct", List.of("version", "score", "order_value")),
                    Map.entry("DeletePoints", SELECTOR_KEYS),
                    Map.entry("ClearPayloadPoints", SELECTOR_KEYS),
                    Map.entry("ClearPayload", SELECTOR_KEYS),
                    Map.entry("FieldCondition", List.of("range")));

    private static final Pattern WORD_BOUNDARY = Pattern.compile("(?<=[a-z])(?=[A-Z])");
    private static final Map<Descriptor, JsonMapping> MAPPINGS = new ConcurrentHashMap<>();
    private static final Map<EnumValueDescriptor, String> ENUM_NAMES = new ConcurrentHashMap<>();

    static JsonMapping of(Descriptor type) {
        return MAPPINGS.computeIfAbsent(type, JsonMapping::create);
    }

    private static JsonMapping create(Descriptor type) {
        List<Member> members = new ArrayList<>();
        List<String> alternatives = new ArrayList<>();
        for (FieldDescriptor field : type.getFields()) {
            String name = field.getName();
            String qualified = type.getName() + "." + name;
            if (NewerHints.isUnsupported(field)) continue;
            if (!KEYS.containsKey(qualified)
                    && (WITHOUT_KEY.contains(name) || WITHOUT_KEY.contains(qualified))) {
                continue;
            }
            String key = KEYS.getOrDefault(qualified, KEYS.getOrDefault(name, name));
            String alias =
                    ALIASES.containsKey(qualified) ? ALIASES.get(qualified) : ALIASES.get(key);
            boolean required = REQUIRED.contains(name) || REQUIRED.contains(qualified);
            members.add(new Member(field, key, alias, required));
            if (field.getRealContainingOneof() != null) alternatives.add(key);
        }
        return new JsonMapping(
                List.copyOf(members),
                UNWRAPPED.contains(type.getName()),
                List.copyOf(alternatives),
                knownKeys(type, members));
    }

    private static List<String> knownKeys(Descriptor type, List<Member> members) {
        var keys = new ArrayList<String>();
        for (Member member : members) {
            keys.add(member.key());
            if (member.alias() != null) keys.add(member.alias());
        }
        keys.addAll(OTHER_KEYS.getOrDefault(type.getName(), List.of()));
        if (type.findFieldByName("points_selector") != null) keys.addAll(SELECTOR_KEYS);
        if (type.findFieldByName("wait") != null) keys.addAll(UrlReader.WRITE_OPTIONS);
        return List.copyOf(keys);
    }

    /** Returns the JSON name of an enum value, or an empty string if the value means "not set". */
    static String name(EnumValueDescriptor value) {
        return ENUM_NAMES.computeIfAbsent(value, JsonMapping::createName);
    }

    private static String createName(EnumValueDescriptor value) {
        String type = value.getType().getName();
        String name = value.getName().replace("FieldType", "");
        if (NewerHints.isUnsupported(value)
                || name.contains("Unknown")
                || (type.equals("Datatype") && name.equals("Default"))) return "";
        return type.equals("Distance") || type.equals("ReplicaState")
                ? name
                : WORD_BOUNDARY.matcher(name).replaceAll("_").toLowerCase(Locale.ROOT);
    }

    static @Nullable EnumValueDescriptor find(EnumDescriptor type, String name) {
        for (EnumValueDescriptor value : type.getValues()) {
            if (!name.isEmpty() && name(value).equals(name)) return value;
        }
        return null;
    }

    static String unknownVariant(EnumDescriptor type, String name) {
        List<String> names =
                type.getValues().stream()
                        .map(JsonMapping::name)
                        .filter(known -> !known.isEmpty())
                        .toList();
        return "unknown variant `"
                + JsonNode.abridged(name)
                + "`, expected "
                + JsonNode.oneOf(names);
    }

    private static Set<String> words(String text) {
        return Set.of(text.strip().split("\\s+", -1));
    }
}
