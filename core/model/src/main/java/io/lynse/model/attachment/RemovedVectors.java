package io.lynse.model.attachment;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.change.RowChange;
import io.lynse.model.change.RowChangePreparation;
import io.lynse.model.change.VectorChanges;
import io.lynse.model.collection.CollectionProperties;
import io.lynse.model.collection.PropertyChange;
import io.lynse.model.index.IndexMode;
import io.lynse.model.index.IndexProperties;
import io.lynse.model.version.FormatLevel;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The vectors that have been removed from a collection. Each has a property {@code
 * lynse.removed.KEY}, which is never deleted.
 *
 * <p>Rows keep a removed vector until their shard has purged it. A removed name is never used
 * again, so no order of delayed writes, purges and restores can show an old vector in a new field,
 * or delete a new vector.
 *
 * @param keys each is {@code main}, {@code field.NAME} or {@code sparse.NAME}
 */
public record RemovedVectors(Set<String> keys) {
    public static final String PROPERTY_PREFIX = "lynse.removed.";

    private static final String MAIN = "main";
    private static final String FIELD = "field.";
    private static final String SPARSE = "sparse.";
    private static final String REMOVED = "removed";

    /** Only a shard's own catalog has this value. It is shorter, so it cannot exceed a limit. */
    private static final String PURGED = "purged";

    public RemovedVectors {
        keys = Set.copyOf(keys);
    }

    public static RemovedVectors none() {
        return new RemovedVectors(Set.of());
    }

    public static RemovedVectors main() {
        return new RemovedVectors(Set.of(MAIN));
    }

    public static RemovedVectors field(String name) {
        return new RemovedVectors(Set.of(FIELD + name));
    }

    public static RemovedVectors sparse(String name) {
        return new RemovedVectors(Set.of(SPARSE + name));
    }

    public static RemovedVectors of(CollectionProperties properties) {
        return of(properties.values());
    }

    public static RemovedVectors of(SortedMap<String, String> properties) {
        return withValue(properties, value -> value.equals(REMOVED) || value.equals(PURGED));
    }

    /**
     * Returns the removed vectors that the rows of a shard with these properties may still have.
     */
    public static RemovedVectors unpurged(CollectionProperties properties) {
        return withValue(properties.values(), REMOVED::equals);
    }

    private static RemovedVectors withValue(
            SortedMap<String, String> properties, Predicate<String> selects) {
        var keys = new HashSet<String>();
        for (var property : properties.tailMap(PROPERTY_PREFIX).entrySet()) {
            if (!property.getKey().startsWith(PROPERTY_PREFIX)) break;
            if (selects.test(property.getValue()))
                keys.add(property.getKey().substring(PROPERTY_PREFIX.length()));
        }
        return new RemovedVectors(keys);
    }

    /** Returns the change that removes these vectors. */
    public PropertyChange removal() {
        return change(REMOVED);
    }

    /** Returns the keys of the properties that a removal must delete, whichever API requests it. */
    public List<String> obsoleteProperties() {
        var obsolete = new ArrayList<String>();
        if (hasMain()) obsolete.add(CollectionProperties.EMBED_FIELD);
        sparseNames().forEach(name -> obsolete.add(IndexProperties.QDRANT_SPARSE + name));
        return obsolete;
    }

    /** Returns the change with which a shard records that its rows no longer have these vectors. */
    public PropertyChange purgeCompletion() {
        return change(PURGED);
    }

    private PropertyChange change(String value) {
        var set = new TreeMap<String, String>();
        keys.forEach(key -> set.put(PROPERTY_PREFIX + key, value));
        return new PropertyChange(new CollectionProperties(set), List.of());
    }

    public boolean isEmpty() {
        return keys.isEmpty();
    }

    public boolean hasMain() {
        return keys.contains(MAIN);
    }

    public boolean hasField(String name) {
        return !isEmpty() && keys.contains(FIELD + name);
    }

    public boolean hasSparse(String name) {
        return !isEmpty() && keys.contains(SPARSE + name);
    }

    public RemovedVectors minus(RemovedVectors other) {
        var rest = new HashSet<>(keys);
        rest.removeAll(other.keys);
        return new RemovedVectors(rest);
    }

    /** Returns the fields that are not removed. */
    public List<VectorField> remaining(List<VectorField> fields) {
        return fields.stream().filter(field -> !hasField(field.name())).toList();
    }

    /** Returns the changes that take these vectors from a row. */
    public VectorChanges rowChanges() {
        return new VectorChanges(
                null, List.of(), fields(), null, hasMain(), Map.of(), sparseNames());
    }

    public List<String> fields() {
        return names(FIELD);
    }

    public List<String> sparseNames() {
        return names(SPARSE);
    }

    private List<String> names(String kind) {
        return keys.stream()
                .filter(key -> key.startsWith(kind))
                .map(key -> key.substring(kind.length()))
                .toList();
    }

    /** Returns a row's attachments without these vectors. */
    public RowAttachments strip(RowAttachments row) {
        if (isEmpty()) return row;
        return new RowAttachments(
                row.sparse(),
                without(row.named(), this::hasField),
                row.lacksMain() || hasMain(),
                without(row.namedSparse(), this::hasSparse),
                without(row.multivectors(), this::hasField));
    }

    private static <T> Map<String, T> without(Map<String, T> vectors, Predicate<String> removed) {
        var rest = new TreeMap<>(vectors);
        rest.keySet().removeIf(removed);
        return rest;
    }

    /** Throws Conflict if the enabled format level does not allow this removal. */
    public void requireSupportedAt(int formatLevel) {
        if (isEmpty()) return;
        FormatLevel.VECTOR_STORAGE.requireEnabled(formatLevel, "the removal of a vector");
    }

    /** Throws InvalidArgument if the main vector is removed. */
    public void requireMain() {
        if (!hasMain()) return;
        throw new LynseException(
                LynseError.invalid(
                        "vectors",
                        "the main vector was removed from this collection; use a named vector"
                                + " field, and write rows with /replace or /update"));
    }

    /** Throws InvalidArgument if a field is removed. */
    public void requireField(String name) {
        if (hasField(name)) throw new LynseException(removedField(name));
    }

    /** Throws InvalidArgument if a sparse vector is removed. Null is the unnamed vector. */
    public void requireSparse(@Nullable String name) {
        if (name != null && hasSparse(name))
            throw new LynseException(removedName("sparse vector", name));
    }

    /** Throws InvalidArgument if the mode would index a removed main vector. */
    public void requireIndexable(@Nullable IndexMode mode) {
        if (mode != null && (mode.approximate() || mode.usesCodes())) requireMain();
    }

    /** Throws InvalidArgument if a change sets a removed vector. */
    public void requireWritable(RowChange change) {
        if (isEmpty()) return;
        List<VectorChanges> rows = RowChangePreparation.vectorChanges(change);
        boolean replaces = change instanceof RowChange.Replace;
        if (replaces && rows.isEmpty()) requireMain();
        for (VectorChanges row : rows) {
            if (replaces ? !row.removeMain() : row.main() != null) requireMain();
            row.set().forEach(named -> requireField(named.field()));
            row.setSparse().keySet().forEach(this::requireSparse);
        }
    }

    /** Returns the error for a use of a removed field's name. */
    public static LynseError removedField(String name) {
        return removedName("vector field", name);
    }

    private static LynseError removedName(String kind, String name) {
        return LynseError.invalid(
                "field_name",
                "%s '%s' was removed from this collection; use another name".formatted(kind, name));
    }
}
