package io.lynse.http.backend;

import io.lynse.error.LynseException;
import io.lynse.model.CollectionInfo;
import io.lynse.model.CollectionName;
import io.lynse.model.CollectionSpec;
import io.lynse.model.Deadline;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Creates, lists, describes and drops databases and collections. See {@link Backend} for the common contract. */
public interface CatalogOperations {

    /** Sorted. */
    List<String> listDatabases();

    boolean databaseExists(String database);

    /** Creates a database; one that exists stays as it is, unless it is to be dropped first. */
    void createDatabase(String database, boolean dropIfExists, Deadline deadline);

    /** Drops a database with all it holds; one that does not exist is no error. */
    void dropDatabase(String database, Deadline deadline);

    /** Sorted by name. @throws LynseException NotFound if the database does not exist */
    List<CollectionInfo> listCollections(String database);

    boolean collectionExists(CollectionName name);

    /**
     * Opens or creates. For an existing collection the stored dimension and description win.
     * @throws LynseException NotFound if the database does not exist; InvalidArgument if the element type differs from the stored one
     */
    CollectionInfo openCollection(CollectionName name, CollectionSpec spec, boolean dropIfExists, Deadline deadline);

    /** @throws LynseException NotFound if the database or the collection does not exist */
    CollectionInfo describeCollection(CollectionName name);

    /** Drops a collection; one that does not exist is no error. @throws LynseException NotFound if the database does not exist */
    void dropCollection(CollectionName name, Deadline deadline);

    void updateDescription(CollectionName name, String description, Deadline deadline);

    /**
     * Whether a public id routes as the client should know it (wire contract 6.4): {@code "internal"}, {@code "external"} or null,
     * or empty on a service whose configuration must not have the key at all (one node).
     */
    IntegerRouting integerRouting(CollectionName name, Deadline deadline);

    /** The value of {@code integer_id_routing} in a collection's configuration, or that the key is absent. */
    record IntegerRouting(boolean present, @Nullable String value) {
        public static final IntegerRouting ABSENT = new IntegerRouting(false, null);
    }

    /** What the collection's configuration holds besides the common keys (a cluster: its routing table). */
    Map<String, Object> extraConfig(CollectionName name);
}
