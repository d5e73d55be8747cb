package io.lynse.http.route;

import static io.lynse.model.collection.CollectionProperties.EXPIRE_AFTER;
import static io.lynse.model.collection.CollectionProperties.EXPIRE_FIELD;

import io.lynse.backend.CatalogOperations;
import io.lynse.backend.CatalogOperations.IntegerRouting;
import io.lynse.backend.FilterOperations;
import io.lynse.backend.MaintenanceOperations;
import io.lynse.backend.MaintenanceOperations.StoragePath;
import io.lynse.backend.ReadOperations;
import io.lynse.backend.status.CollectionInventory;
import io.lynse.backend.status.CollectionOverview;
import io.lynse.embeddings.EmbeddingOptions;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.http.auth.Caller;
import io.lynse.http.codec.JsonObject;
import io.lynse.http.codec.StrictRequest;
import io.lynse.http.routetable.Access;
import io.lynse.http.routetable.RoutePolicy;
import io.lynse.http.routetable.Trait;
import io.lynse.memory.RequestMemory;
import io.lynse.model.attachment.RemovedVectors;
import io.lynse.model.collection.CollectionInfo;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.collection.CollectionOptions;
import io.lynse.model.collection.CollectionProperties;
import io.lynse.model.collection.CollectionSpec;
import io.lynse.model.collection.ExpiryRule;
import io.lynse.model.collection.Names;
import io.lynse.model.collection.PropertyChange;
import io.lynse.model.page.RowScope;
import io.lynse.model.request.Deadline;
import io.lynse.model.request.ReadCall;
import io.lynse.model.request.ReadContext;
import io.lynse.model.text.Embedder;

import jakarta.servlet.http.HttpServletRequest;

import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Controller;
import org.springframework.web.bind.annotation.PostMapping;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The routes that create, drop, list and configure collections. */
@Controller
final class CollectionController {

    /** LynseDB's storage chunk size. It is only reported to clients. */
    private static final int CHUNK_SIZE = 100_000;

    /** Fewer collections are counted separately, because an inventory also calls the replicas. */
    private static final int INVENTORY_COLLECTIONS_MIN = 16;

    private static final String AUTO_COMPACT = CollectionProperties.AUTO_COMPACT;

    /** The keys of {@code /required_collection}, including two that only LynseDB uses. */
    private static final List<String> OPEN_KEYS =
            Stream.concat(
                            Stream.of(
                                    "database_name",
                                    "collection_name",
                                    "dim",
                                    "dtypes",
                                    "description",
                                    "shards",
                                    "drop_if_exists",
                                    "properties",
                                    AUTO_COMPACT,
                                    "n_threads",
                                    "warm_up"),
                            CollectionOptions.NAMES.stream())
                    .toList();

    private static final StrictRequest DESTRUCTIVE_OPEN =
            new StrictRequest(OPEN_KEYS, List.of(), List.of());

    private final RouteContext context;
    private final CatalogOperations catalog;
    private final ReadOperations reads;
    private final MaintenanceOperations maintenance;
    private final FilterOperations filters;
    private final Embedder embedder;
    private final @Nullable CollectionInventory inventory;

    CollectionController(
            RouteContext context,
            CatalogOperations catalog,
            ReadOperations reads,
            MaintenanceOperations maintenance,
            FilterOperations filters,
            Embedder embedder,
            @Nullable CollectionInventory inventory) {
        this.filters = filters;
        this.context = context;
        this.catalog = catalog;
        this.reads = reads;
        this.maintenance = maintenance;
        this.embedder = embedder;
        this.inventory = inventory;
    }

    @PostMapping("/required_collection")
    @RoutePolicy(
            access = Access.ANY,
            traits = {Trait.SCOPED, Trait.LEADER_ONLY, Trait.MAY_ACT_AS_ADMIN})
    Envelope open(
            JsonObject body, HttpServletRequest request, RequestMemory memory, Deadline deadline) {
        CollectionName given = body.unresolvedCollection();
        var spec =
                new CollectionSpec(
                        body.nonNegativeInt("dim", 0),
                        RequestValues.elementType(body.textOrNull("dtypes")),
                        body.textOrNull("description"),
                        shards(body));
        boolean dropIfExists = body.flag("drop_if_exists", false);
        Boolean autoCompact = body.has(AUTO_COMPACT) ? body.flag(AUTO_COMPACT, false) : null;
        if (autoCompact != null) Caller.require(Access.ADMIN, "Setting auto_compact");
        Map<String, String> properties = properties(body);
        rejectLostDuration(body, properties);
        boolean setsExpiry = CollectionOptions.EXPIRY.stream().anyMatch(properties::containsKey);
        // Released clients may send unknown keys, which are harmless if nothing is deleted.
        if (setsExpiry || dropIfExists || Boolean.TRUE.equals(autoCompact)) {
            DESTRUCTIVE_OPEN.checkQuery(request.getQueryString());
            body.check(DESTRUCTIVE_OPEN);
        }
        if (!properties.isEmpty()) Caller.require(Access.ADMIN, "Setting options or properties");
        if (!properties.isEmpty() || Boolean.TRUE.equals(autoCompact))
            catalog.requirePropertySupport(deadline);
        CollectionInfo info;
        CollectionName name = dropIfExists ? given : body.collection();
        boolean isAlias = !name.equals(given);
        Map<String, String> current =
                properties.isEmpty() || dropIfExists ? Map.of() : currentProperties(name);
        PropertyChange change =
                CollectionOptions.change(
                        current,
                        EmbeddingOptions.withModel(
                                current,
                                properties,
                                embedder,
                                () -> !dropIfExists && hasRows(name, deadline)));
        if (!isAlias
                && (Caller.scope(Access.ADMIN).allows(name) || dropIfExists || !exists(name))) {
            Caller.require(Access.ADMIN, "Creating or replacing a collection");
            info = catalog.openCollection(name, spec, dropIfExists, deadline);
            context.audit("required_collection", name);
        } else {
            // Unlike openCollection, this cannot create a collection that was just dropped.
            info = catalog.describeCollection(name);
            if (info.elementType() != spec.elementType()) {
                throw RouteContext.invalid(
                        "dtypes",
                        "Invalid argument: collection vector dtype %s does not match requested dtype %s"
                                .formatted(info.elementType().text(), spec.elementType().text()));
            }
        }
        Envelope envelope = Envelope.of(name);
        if (setsExpiry) {
            ExpiryRule.of(change.applyTo(CollectionProperties.of(current)).values())
                    .ifPresent(rule ->
                            envelope.with(
                                    "expiring_rows", countExpired(name, rule, memory, deadline)));
        }
        if (!properties.isEmpty()) setProperties(name, change, deadline);
        if (autoCompact != null) setAutoCompact(name, autoCompact, deadline);
        IntegerRouting routing = catalog.integerRouting(name, deadline);
        return routing.present() ? envelope.with("config", config(info, routing)) : envelope;
    }

    /** If a misspelled or null {@code expire_after} were ignored, rows would expire early. */
    private static void rejectLostDuration(JsonObject body, Map<String, String> properties) {
        CollectionOptions.rejectMisspelledExpiry(body.fields());
        CollectionOptions.rejectMisspelledExpiry(properties.keySet());
        if (!properties.getOrDefault(EXPIRE_FIELD, "").isEmpty()
                && !properties.containsKey(EXPIRE_AFTER)
                && body.fields().contains(EXPIRE_AFTER)) throw CollectionOptions.emptyDuration();
    }

    /**
     * Returns the number of live rows that have already expired under a rule, or null if they
     * cannot be counted. An unavailable shard group must not prevent the correction of a rule.
     */
    private @Nullable Long countExpired(
            CollectionName name, ExpiryRule rule, RequestMemory memory, Deadline deadline) {
        try {
            return filters.count(
                    name,
                    new RowScope(rule.expiredAt(Instant.now()), RowScope.Tombstones.EXCLUDE),
                    ReadCall.defaults(
                            memory,
                            deadline.atMost(Duration.ofNanos(deadline.remainingNanos() / 2))));
        } catch (LynseException unavailable) {
            return null;
        }
    }

    private boolean hasRows(CollectionName name, Deadline deadline) {
        return exists(name)
                && reads.stats(name, false, ReadContext.defaults(), deadline).rows() > 0;
    }

    private Map<String, String> currentProperties(CollectionName name) {
        catalog.refresh();
        return exists(name) ? catalog.properties(name) : Map.of();
    }

    /** Returns the requested properties and options. An option overrides a property. */
    private static Map<String, String> properties(JsonObject body) {
        Map<String, @Nullable Object> given = body.objectOrNull("properties");
        if (given == null) given = Map.of();
        var properties = new TreeMap<String, String>();
        given.forEach((key, value) -> {
            if (!(value instanceof String text))
                throw RouteContext.invalid(
                        "properties", "the value of a property must be a string");
            if (key.startsWith(RemovedVectors.PROPERTY_PREFIX))
                throw RouteContext.invalid(
                        "properties",
                        "the properties lynse.removed.* are reserved; use"
                                + " /remove_vector_field");
            properties.put(key, text);
        });
        for (String option : CollectionOptions.NAMES) {
            if (body.has(option)) properties.put(option, body.text(option));
        }
        return CollectionProperties.of(properties).values();
    }

    private void setProperties(CollectionName name, PropertyChange change, Deadline deadline) {
        try {
            catalog.updateProperties(name, change.set().values(), change.remove(), deadline);
        } catch (LynseException failed) {
            throw failed.afterCompletedStep(
                    "the collection exists, but its properties may not be set");
        }
        context.audit("set_properties", name);
    }

    private void setAutoCompact(CollectionName name, boolean on, Deadline deadline) {
        if (CollectionProperties.autoCompacts(catalog.properties(name)) == on) return;
        try {
            catalog.updateProperties(
                    name,
                    on ? Map.of(AUTO_COMPACT, "true") : Map.of(),
                    List.of(AUTO_COMPACT),
                    deadline);
        } catch (LynseException failed) {
            throw failed.afterCompletedStep(
                    "the collection exists, but auto_compact may not be set");
        }
        context.audit("set_auto_compact", name);
    }

    private static int shards(JsonObject body) {
        int shards = body.nonNegativeInt("shards", 0);
        if (shards == 0 && body.has("shards"))
            throw RouteContext.invalid("shards", "shards must be at least 1");
        return shards;
    }

    @PostMapping("/drop_collection")
    @RoutePolicy(
            access = Access.ADMIN,
            traits = {Trait.SCOPED, Trait.LEADER_ONLY})
    @Destructive(members = {"database_name", "collection_name"})
    Envelope drop(JsonObject body, Deadline deadline) {
        CollectionName name = body.unresolvedCollection();
        catalog.dropCollection(name, deadline);
        context.audit("drop_collection", name);
        return Envelope.of(name);
    }

    @PostMapping("/is_collection_exists")
    @RoutePolicy(access = Access.ANY, traits = Trait.SCOPED)
    Envelope exists(JsonObject body) {
        String database = body.database();
        String collection = body.text("collection_name");
        requireDatabase(database);
        return Envelope.ofDatabase(database)
                .with("collection_name", collection)
                .with("exists", exists(database, collection));
    }

    private boolean exists(CollectionName name) {
        return catalog.databaseExists(name.database()) && catalog.collectionExists(name);
    }

    /** Returns whether the collection exists. An invalid name returns false instead of an error. */
    private boolean exists(String database, String collection) {
        try {
            return catalog.collectionExists(
                    catalog.resolve(new CollectionName(database, Names.collection(collection))));
        } catch (LynseException invalidName) {
            if (invalidName.error() instanceof LynseError.InvalidArgument) return false;
            throw invalidName;
        }
    }

    private void requireDatabase(String database) {
        if (!catalog.databaseExists(database)) {
            throw new LynseException(new LynseError.NotFound("database", database));
        }
    }

    @PostMapping("/get_collection_config")
    @RoutePolicy(access = Access.ANY, traits = Trait.SCOPED)
    Envelope config(JsonObject body, Deadline deadline) {
        CollectionName name = body.collection();
        requireDatabase(name.database());
        if (!catalog.collectionExists(name)) {
            throw RouteContext.invalid(
                    "collection_name",
                    "Collection '" + name.collection() + "' not found in config");
        }
        return Envelope.of(name)
                .with(
                        "config",
                        config(
                                catalog.describeCollection(name),
                                catalog.integerRouting(name, deadline)));
    }

    /**
     * Builds a collection's config. Clients treat the presence of {@code integer_id_routing},
     * whatever its value, as the sign of a cluster.
     */
    private Map<String, Object> config(CollectionInfo info, IntegerRouting routing) {
        var config = new TreeMap<String, @Nullable Object>(catalog.extraConfig(info.name()));
        Map<String, String> properties = catalog.properties(info.name());
        if (!properties.isEmpty()) config.put("properties", properties);
        config.put("chunk_size", CHUNK_SIZE);
        config.put("description", info.description());
        config.put("dim", info.dimension());
        config.put("dtypes", info.elementType().text());
        if (routing.present()) config.put("integer_id_routing", routing.value());
        return nullable(config);
    }

    @SuppressWarnings("NullAway") // the map is only serialized, and null is a valid JSON value
    private static Map<String, Object> nullable(Map<String, @Nullable Object> map) {
        return (Map<String, Object>) (Map<?, ?>) map;
    }

    @PostMapping("/show_collections")
    @RoutePolicy(access = Access.READ, traits = Trait.SCOPED)
    Envelope list(JsonObject body) {
        String database = databaseParameter(body);
        List<String> names =
                catalog.listCollections(database).stream()
                        .map(info -> info.name().collection())
                        .toList();
        return Envelope.ofDatabase(database).with("collections", names);
    }

    @PostMapping("/show_collections_details")
    @RoutePolicy(access = Access.READ, traits = Trait.SCOPED)
    Envelope details(JsonObject body, Deadline deadline) {
        String database = databaseParameter(body);
        var details = new TreeMap<String, @Nullable Object>();
        List<CollectionInfo> collections = catalog.listCollections(database);
        Map<CollectionName, Long> counted = countTogether(collections, deadline);
        for (CollectionInfo info : collections) {
            var detail = new TreeMap<String, @Nullable Object>();
            detail.put("name", info.name().collection());
            detail.put("dim", info.dimension());
            detail.put("dtypes", info.elementType().text());
            try {
                Long rows = counted.get(info.name());
                if (rows == null)
                    rows = reads.stats(info.name(), false, ReadContext.defaults(), deadline).rows();
                detail.put("shape", List.of(rows, info.dimension()));
            } catch (LynseException failed) {
                // A collection with corrupt files must not prevent the others from being listed.
                if (!(failed.error() instanceof LynseError.Unavailable(String reason, _, _))) {
                    throw failed;
                }
                detail.put("unavailable", reason);
            }
            if (info.description() != null) detail.put("description", info.description());
            if (info.indexMode() != null) detail.put("index_mode", info.indexMode().text());
            details.put(info.name().collection(), detail);
        }
        return Envelope.ofDatabase(database).with("collections", details);
    }

    /** Returns the stored rows of the collections that one inventory could count. */
    private Map<CollectionName, Long> countTogether(
            List<CollectionInfo> collections, Deadline deadline) {
        if (inventory == null || collections.size() < INVENTORY_COLLECTIONS_MIN) return Map.of();
        var counts = new HashMap<CollectionName, Long>();
        for (CollectionOverview each : inventory.describe(collections, deadline))
            each.storedRows().ifPresent(rows -> counts.put(each.info().name(), rows));
        return counts;
    }

    private static String databaseParameter(JsonObject body) {
        if (body.raw("database_name") == null) {
            throw RouteContext.invalid(
                    "database_name", "Missing required parameter: database_name");
        }
        return body.database();
    }

    @PostMapping({"/update_collection_description", "/update_description"})
    @RoutePolicy(
            access = Access.ADMIN,
            traits = {Trait.SCOPED, Trait.LEADER_ONLY})
    Envelope updateDescription(JsonObject body, Deadline deadline) {
        CollectionName name = body.collection();
        String description = body.text("description");
        catalog.updateDescription(name, description, deadline);
        context.audit("update_description", name);
        return Envelope.of(name).with("description", description);
    }

    @PostMapping("/get_collection_path")
    @RoutePolicy(access = Access.READ, traits = Trait.SCOPED)
    Envelope path(JsonObject body, Deadline deadline) {
        CollectionName name = body.collection();
        StoragePath path = maintenance.storagePath(name, deadline);
        Envelope envelope = Envelope.of(name).with("collection_path", path.path());
        if (path.path() != null) return envelope;
        var shards = new ArrayList<Map<String, Object>>();
        path.groups()
                .forEach(group ->
                        shards.add(
                                new TreeMap<>(
                                        Map.of(
                                                "group",
                                                group.group(),
                                                "uri",
                                                group.uri(),
                                                "collection_path",
                                                group.path()))));
        return envelope.with("shards", shards);
    }
}
