package io.lynse.model.collection;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.row.ElementType;

import org.jspecify.annotations.Nullable;

import java.util.Optional;

/**
 * The requested definition of a new collection.
 *
 * @param dimension the vector dimension, or 0 to take it from the first insert
 * @param shards the number of shard groups that store the collection, or 0 for the default
 */
public record CollectionSpec(
        int dimension, ElementType elementType, @Nullable String description, int shards) {

    /**
     * The maximum vector dimension of a shard group. It is enforced when a collection is created,
     * because no group could store longer vectors.
     */
    public static final int DIMENSION_MAX = 16_384;

    public CollectionSpec {
        if (dimension < 0) {
            throw new IllegalArgumentException("a dimension must not be negative: " + dimension);
        }
        if (shards < 0)
            throw new IllegalArgumentException("shards must not be negative: " + shards);
    }

    /** Creates a definition with the default number of shard groups. */
    public CollectionSpec(int dimension, ElementType elementType, @Nullable String description) {
        this(dimension, elementType, description, 0);
    }

    public CollectionSpec withShards(int count) {
        return new CollectionSpec(dimension, elementType, description, count);
    }

    /** Returns an error if this definition needs more shard groups than are available. */
    public Optional<LynseError> shardsError(int available) {
        if (shards <= available) return Optional.empty();
        return Optional.of(
                LynseError.invalid(
                        "shards",
                        "shards must be at most "
                                + available
                                + ", the number of available shard groups, got "
                                + shards));
    }

    /**
     * Validates this definition for a server with the given number of shard groups.
     *
     * @throws LynseException InvalidArgument if it is invalid
     */
    public void requireValid(int availableShards) {
        requireValid();
        Optional<LynseError> error = shardsError(availableShards);
        if (error.isPresent()) throw new LynseException(error.get());
    }

    /** Returns why this definition is invalid, or empty if it is valid. */
    public Optional<LynseError> validationError() {
        if (dimension <= DIMENSION_MAX) return Optional.empty();
        return Optional.of(
                LynseError.invalid(
                        "dim", "dim must be at most " + DIMENSION_MAX + ", got " + dimension));
    }

    /**
     * Validates this definition.
     *
     * @throws LynseException InvalidArgument if it is invalid
     */
    public void requireValid() {
        validationError()
                .ifPresent(error -> {
                    throw new LynseException(error);
                });
    }
}
