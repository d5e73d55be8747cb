package io.lynse.backend;

import io.lynse.error.LynseException;
import io.lynse.model.attachment.RemovedVectors;
import io.lynse.model.collection.AliasChange;
import io.lynse.model.collection.CollectionDefinition;
import io.lynse.model.collection.CollectionInfo;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.collection.CollectionProperties;
import io.lynse.model.collection.CollectionSpec;
import io.lynse.model.collection.CollectionSwitch;
import io.lynse.model.index.IndexParameters;
import io.lynse.model.request.Deadline;
import io.lynse.model.version.FormatLevel;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.SortedMap;

/**
 * Creates, lists, describes and drops databases and collections. See {@link Backend} for the common
 * contract.
 */
public interface CatalogOperations {

    /** Returns the database names, sorted. */
    List<String> listDatabases();

    boolean databaseExists(String database);

    /** Creates a database. An existing database is kept, unless {@code dropIfExists} is set. */
    void createDatabase(String database, boolean dropIfExists, Deadline deadline);

    /** Drops a database and its collections. Has no effect if it does not exist. */
    void dropDatabase(String database, Deadline deadline);

    /**
     * Returns the collections of a database, sorted by name.
     *
     * @throws LynseException NotFound if the database does not exist
     */
    List<CollectionInfo> listCollections(String database);

    boolean collectionExists(CollectionName name);

    /**
     * Opens a collection, or creates it if it does not exist. An existing collection keeps its
     * dimension and description.
     *
     * @throws LynseException NotFound if the database does not exist; InvalidArgument if the
     *     element type differs from the stored one
     */
    CollectionInfo openCollection(
            CollectionName name, CollectionSpec spec, boolean dropIfExists, Deadline deadline);

    /**
     * Returns the collection with this name.
     *
     * @throws LynseException NotFound if the database or the collection does not exist
     */
    CollectionInfo describeCollection(CollectionName name);

    /**
     * Returns the parameters with which the collection's index was requested.
     *
     * @throws LynseException NotFound if the database or the collection does not exist
     */
    IndexParameters indexParameters(CollectionName name);

    /**
     * Drops a collection. Has no effect if it does not exist.
     *
     * @throws LynseException NotFound if the database does not exist
     */
    void dropCollection(CollectionName name, Deadline deadline);

    /**
     * Atomically replaces or creates a collection with a {@linkplain CollectionName#isHidden
     * hidden} one. The call can be repeated.
     *
     * @throws LynseException Conflict if the name does not have the expected collection; NotFound
     *     if the load was abandoned
     */
    void switchCollection(CollectionSwitch change, Deadline deadline);

    /**
     * Drops a hidden collection, unless its switch has happened. No switch can happen afterwards.
     */
    void abandonLoad(CollectionName hidden, Deadline deadline);

    /** Returns the hidden collections of all databases. No other listing includes them. */
    List<CollectionName> listLoads();

    void updateDescription(CollectionName name, String description, Deadline deadline);

    /**
     * Creates a collection with its index, its named vector fields and its properties. No client
     * sees a part of the definition, even after a crash.
     *
     * @throws LynseException NotFound if the database does not exist; AlreadyExists if a collection
     *     or an alias has the name
     */
    CollectionInfo createCollection(
            CollectionName name, CollectionDefinition definition, Deadline deadline);

    /**
     * Returns the properties of a collection, as an unmodifiable map. The call needs no I/O if the
     * collection is known. The result reflects every change that this process has acknowledged.
     * Another coordinator's change arrives with the metadata.
     *
     * @throws LynseException NotFound if the database or the collection does not exist
     */
    SortedMap<String, String> properties(CollectionName name);

    /**
     * Atomically removes the keys in {@code remove}, and then adds or replaces the properties in
     * {@code set}. The properties of {@link RemovedVectors#removal} also remove their vectors, or
     * fail with Conflict before an upgrade is finalized.
     *
     * @throws LynseException NotFound if the database or the collection does not exist;
     *     InvalidArgument if the result would exceed a limit of {@link CollectionProperties}
     */
    void updateProperties(
            CollectionName name, Map<String, String> set, List<String> remove, Deadline deadline);

    /**
     * Checks that properties can be stored. Call this method before a step that cannot be undone.
     *
     * @throws LynseException Unavailable if a process of the cluster runs an older version
     */
    void requirePropertySupport(Deadline deadline);

    /**
     * Checks that every process of the cluster has a format level. Call this method before storing
     * a property that an older version would ignore.
     *
     * @throws LynseException Unavailable if a process of the cluster runs an older version
     */
    void requireFormatLevel(FormatLevel level, Deadline deadline);

    /** Returns a format level that can be used without preventing a rollback. Needs no I/O. */
    int enabledFormatLevel();

    /** Returns the number of shard groups that store a collection, or 0 outside a cluster. */
    int shardCount(CollectionName name);

    /** Returns the most shard groups that a collection can have, or 0 outside a cluster. */
    int shardsMax();

    /**
     * Updates this process's copy of the catalog to every acknowledged change. If the metadata is
     * unavailable, it returns after about a second and the copy stays as it is.
     */
    void refresh();

    /**
     * Returns the aliases of a database, each with the name of its collection.
     *
     * @throws LynseException NotFound if the database does not exist
     */
    SortedMap<String, String> listAliases(String database);

    /**
     * Applies all actions of a change, or none.
     *
     * @throws LynseException NotFound if the database, a target collection or a renamed alias does
     *     not exist; AlreadyExists if a new name is in use; InvalidArgument if the database would
     *     have too many aliases
     */
    void changeAliases(AliasChange change, Deadline deadline);

    /**
     * Returns the name of the collection to which an alias points. Any other name is returned
     * unchanged, even if it does not exist. The result reflects every alias change that was
     * acknowledged before the call.
     *
     * <p>The other operations of a {@link Backend} expect collection names. Call this method once
     * per request, so that all steps of the request use the same collection. Do not call it for a
     * name that is to be created, replaced or dropped: those operations reject an alias.
     */
    CollectionName resolve(CollectionName name);

    /**
     * Returns the {@code integer_id_routing} value that clients expect: {@code "internal"}, {@code
     * "external"} or null. A single node returns {@link IntegerRouting#ABSENT}, because its
     * configuration must not contain the key.
     */
    IntegerRouting integerRouting(CollectionName name, Deadline deadline);

    /**
     * The value of {@code integer_id_routing} in a collection's configuration, or the absence of
     * that key.
     */
    record IntegerRouting(boolean present, @Nullable String value) {
        public static final IntegerRouting ABSENT = new IntegerRouting(false, null);
    }

    /**
     * Returns the service-specific keys of a collection's configuration, such as a cluster's
     * routing table.
     */
    Map<String, Object> extraConfig(CollectionName name);
}
