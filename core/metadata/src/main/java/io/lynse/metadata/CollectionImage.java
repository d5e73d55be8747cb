package io.lynse.metadata;

import io.lynse.model.attachment.RemovedVectors;
import io.lynse.model.attachment.VectorField;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionInfo;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.collection.CollectionProperties;
import io.lynse.model.index.IndexMode;
import io.lynse.model.row.ElementType;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A collection as the metadata records it.
 *
 * @param id the id of the current generation, which the shard groups use
 * @param dimension the vector dimension, or 0 until the first insert
 * @param indexMode the requested index, or null if there is none
 * @param indexParameters the index parameters as a JSON object, with the client's names
 * @param nextId the first integer id that has not been allocated
 * @param vectorFields the named vector fields, sorted by name
 * @param aliases the other names of the collection in its database, sorted
 * @param origin identifies the collection until it is dropped. It is the id of the first
 *     generation, or a later id if a load has filled that generation.
 * @param resharding the move to a new generation, until the unused generation is dropped
 */
public record CollectionImage(
        CollectionId id,
        CollectionName name,
        int dimension,
        ElementType elementType,
        @Nullable String description,
        @Nullable IndexMode indexMode,
        String indexParameters,
        BucketTable table,
        long nextId,
        List<VectorField> vectorFields,
        List<String> aliases,
        CollectionProperties properties,
        CollectionId origin,
        @Nullable Resharding resharding) {

    public static final String NO_PARAMETERS = "{}";

    public CollectionImage {
        aliases = aliases.stream().sorted().toList();
        vectorFields =
                vectorFields.stream().sorted(Comparator.comparing(VectorField::name)).toList();
        if (dimension < 0) {
            throw new IllegalArgumentException("a dimension must not be negative: " + dimension);
        }
        if (nextId < 0) {
            throw new IllegalArgumentException("next_id must not be negative: " + nextId);
        }
    }

    /** Creates a collection without named vector fields, aliases and properties. */
    public CollectionImage(
            CollectionId id,
            CollectionName name,
            int dimension,
            ElementType elementType,
            @Nullable String description,
            @Nullable IndexMode indexMode,
            String indexParameters,
            BucketTable table,
            long nextId) {
        this(
                id,
                name,
                dimension,
                elementType,
                description,
                indexMode,
                indexParameters,
                table,
                nextId,
                List.of(),
                List.of(),
                CollectionProperties.NONE,
                id,
                null);
    }

    public Optional<VectorField> vectorField(String fieldName) {
        return vectorFields.stream().filter(field -> field.name().equals(fieldName)).findFirst();
    }

    public CollectionInfo info() {
        int reshardedTo = id.equals(origin) || isLoaded() ? 0 : table.groups().size();
        return new CollectionInfo(
                origin, name, dimension, elementType, description, indexMode, id, reshardedTo);
    }

    /** Returns whether a load has filled this generation. */
    public boolean isLoaded() {
        return id.value() < origin.value();
    }

    /** Returns whether {@link #resharding} only keeps the generation that a load has replaced. */
    public boolean keepsReplacedGeneration() {
        return resharding != null && resharding.isSwitched() && isLoaded();
    }

    public Generation generation() {
        return new Generation(id, table);
    }

    /** Returns the generations that the shard groups store: one, or two during a resharding. */
    public List<Generation> generations() {
        return resharding == null
                ? List.of(generation())
                : List.of(resharding.source(), resharding.target());
    }

    /** Returns the collection as it is addressed in one of its generations. */
    public CollectionImage in(Generation generation) {
        return with(generation, resharding);
    }

    /** Returns the resharding, which must exist. */
    public Resharding requireResharding() {
        return Objects.requireNonNull(resharding);
    }

    /** Sets or ends the resharding. The switch also changes the id and the table. */
    public CollectionImage withResharding(@Nullable Resharding next) {
        return with(next == null ? generation() : next.current(), next);
    }

    private CollectionImage with(Generation generation, @Nullable Resharding next) {
        return edit(copy -> {
            copy.id = generation.id();
            copy.table = generation.table();
            copy.resharding = next;
        });
    }

    CollectionImage withDimension(int fixed) {
        return edit(copy -> copy.dimension = fixed);
    }

    CollectionImage withDescription(String text) {
        return edit(copy -> copy.description = text);
    }

    CollectionImage withIndex(@Nullable IndexMode mode, String parameters) {
        if (removedVectors().hasMain()) return this;
        return edit(copy -> {
            copy.indexMode = mode;
            copy.indexParameters = parameters;
        });
    }

    public CollectionImage withNextId(long next) {
        return edit(copy -> copy.nextId = next);
    }

    /** Adds a field, or replaces the one with the same name. */
    CollectionImage withVectorField(VectorField field) {
        var fields = new ArrayList<>(vectorFields);
        fields.removeIf(old -> old.name().equals(field.name()));
        fields.add(field);
        return edit(copy -> copy.vectorFields = fields);
    }

    CollectionImage withAliases(List<String> names) {
        return edit(copy -> copy.aliases = names);
    }

    /** Also drops the definitions and indexes of the vectors that the properties remove. */
    CollectionImage withProperties(CollectionProperties changed) {
        var removed = RemovedVectors.of(changed);
        return edit(copy -> {
            copy.indexMode = removed.hasMain() ? IndexMode.DEFAULT : indexMode;
            copy.indexParameters = removed.hasMain() ? NO_PARAMETERS : indexParameters;
            copy.vectorFields = removed.remaining(vectorFields);
            copy.properties = changed;
        });
    }

    public RemovedVectors removedVectors() {
        return RemovedVectors.of(properties);
    }

    private CollectionImage edit(Consumer<Builder> change) {
        var copy = new Builder();
        change.accept(copy);
        return copy.build();
    }

    /** A mutable copy of the components that can change. */
    private final class Builder {
        CollectionId id = id();
        int dimension = dimension();
        @Nullable String description = description();
        @Nullable IndexMode indexMode = indexMode();
        String indexParameters = indexParameters();
        BucketTable table = table();
        long nextId = nextId();
        List<VectorField> vectorFields = vectorFields();
        List<String> aliases = aliases();
        CollectionProperties properties = properties();
        @Nullable Resharding resharding = resharding();

        CollectionImage build() {
            return new CollectionImage(
                    id,
                    name,
                    dimension,
                    elementType,
                    description,
                    indexMode,
                    indexParameters,
                    table,
                    nextId,
                    vectorFields,
                    aliases,
                    properties,
                    origin,
                    resharding);
        }
    }
}
