package io.lynse.engine.indexfiles;

import io.lynse.analysis.Analysis;
import io.lynse.engine.catalog.CollectionRecord;
import io.lynse.engine.filter.FilterIndexes;
import io.lynse.engine.inverted.field.ElementPath;
import io.lynse.engine.inverted.field.FieldIndexKey;
import io.lynse.engine.inverted.field.FieldPath;
import io.lynse.engine.inverted.field.ValueIndexKey;
import io.lynse.engine.inverted.postings.PostingsKey;
import io.lynse.engine.sparse.SparseIndexKey;
import io.lynse.engine.text.PathTextIndexKey;
import io.lynse.engine.text.TextIndexKey;
import io.lynse.model.change.KeyPath;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionProperties;
import io.lynse.model.index.IndexDeclaration;
import io.lynse.model.index.IndexProperties;
import io.lynse.model.search.ValueOrder;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/**
 * Translates the properties of a collection into the keys of its declared indexes. A standalone
 * node has the properties in its catalog. A member of a cluster receives them from the metadata,
 * and keeps them here while a rebuild replaces its data. Thread-safe.
 */
public final class IndexDeclarations {

    private static final Logger log = LoggerFactory.getLogger(IndexDeclarations.class);

    private final IndexDeclaration.Decoder adapter;
    private final List<Consumer<CollectionId>> listeners = new CopyOnWriteArrayList<>();
    private final Map<CollectionId, CollectionProperties> assigned = new ConcurrentHashMap<>();

    /** Creates a translator for the native API's declarations and those of another API. */
    public IndexDeclarations(IndexDeclaration.Decoder adapter) {
        this.adapter = adapter;
    }

    /** Adds a listener for each collection whose assigned properties change. */
    public void addListener(Consumer<CollectionId> listener) {
        listeners.add(listener);
    }

    public void removeListener(Consumer<CollectionId> listener) {
        listeners.remove(listener);
    }

    /** Replaces the properties from the cluster metadata. Their collections need not exist yet. */
    public synchronized void assign(Map<CollectionId, CollectionProperties> properties) {
        var changes = new HashMap<>(properties);
        assigned.keySet().forEach(id -> changes.putIfAbsent(id, CollectionProperties.NONE));
        change(changes);
    }

    /** Like {@link #assign}, for some collections. Empty properties remove an assignment. */
    public synchronized void change(Map<CollectionId, CollectionProperties> changes) {
        changes.forEach((id, next) -> {
            CollectionProperties previous =
                    next.isEmpty() ? assigned.remove(id) : assigned.put(id, next);
            if (!next.equals(Objects.requireNonNullElse(previous, CollectionProperties.NONE)))
                listeners.forEach(listener -> listener.accept(id));
        });
    }

    /** Returns the properties that declare the indexes of a collection. */
    public CollectionProperties propertiesOf(CollectionRecord record) {
        return assigned.getOrDefault(record.info().id(), record.properties());
    }

    /** Returns the keys. Clients can store any property, so a malformed one is only logged. */
    public Set<PostingsKey<?>> keys(CollectionRecord record) {
        CollectionProperties properties = propertiesOf(record);
        var decoders = List.of(IndexProperties.decoder(properties), adapter);
        var keys = new HashSet<PostingsKey<?>>();
        properties
                .values()
                .forEach((key, value) -> {
                    try {
                        for (IndexDeclaration.Decoder decoder : decoders)
                            decoder.decode(key, value).forEach(index -> keys.addAll(keysOf(index)));
                    } catch (RuntimeException malformed) {
                        log.atWarn()
                                .addKeyValue("collection", record.info().name())
                                .addKeyValue("property", "%.200s".formatted(key))
                                .addKeyValue("reason", malformed.getMessage())
                                .log("ignored a malformed index declaration");
                    }
                });
        return keys;
    }

    private static Set<PostingsKey<?>> keysOf(IndexDeclaration index) {
        return switch (index) {
            case IndexDeclaration.Field(var path, var use) -> keysOf(ElementPath.ofText(path), use);
            case IndexDeclaration.Text(var path, var options) ->
                    FilterIndexes.forText(ElementPath.ofText(path), Analysis.parse(options));
            case IndexDeclaration.Bm25(var fields, var language) ->
                    Set.of(new TextIndexKey(fields, language));
            case IndexDeclaration.RankedText(var path, var options) ->
                    Set.of(new PathTextIndexKey(ElementPath.ofText(path), Analysis.parse(options)));
            case IndexDeclaration.Sparse(var name) -> Set.of(SparseIndexKey.of(name));
        };
    }

    private static Set<PostingsKey<?>> keysOf(ElementPath path, IndexDeclaration.Use use) {
        return switch (use) {
            case COMPARISONS -> forComparisons(path);
            case VALUES -> FilterIndexes.forValues(path);
            case TIMES -> FilterIndexes.forTimes(path);
            case GEO -> FilterIndexes.forGeo(path);
            case FACETS -> Set.of(new ValueIndexKey(path, null));
            case NUMBER_ORDER -> Set.of(new ValueIndexKey(path, ValueOrder.Kind.NUMBER));
            case TIME_ORDER -> Set.of(new ValueIndexKey(path, ValueOrder.Kind.TIME));
        };
    }

    /** A comparison cannot descend into an array, so such a path needs no index. */
    private static Set<PostingsKey<?>> forComparisons(ElementPath path) {
        var keys = new ArrayList<>(List.of(path.root()));
        for (KeyPath.Segment step : path.steps()) {
            if (!(step instanceof KeyPath.Key(String name))) return Set.of();
            keys.add(name);
        }
        return Set.of(new FieldIndexKey(new FieldPath(keys)));
    }
}
