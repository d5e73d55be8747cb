package io.lynse.model;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;

import org.jspecify.annotations.Nullable;

import java.util.Optional;

/**
 * The requested definition of a new collection.
 *
 * @param dimension the vector dimension, or 0 to take it from the first insert
 */
public record CollectionSpec(int dimension, ElementType elementType, @Nullable String description) {

    /**
     * The maximum vector dimension of a shard group. It is enforced when a collection is created,
     * because no group could store longer vectors.
     */
    public static final int DIMENSION_MAX = 16_384;

    public CollectionSpec {
        if (dimension < 0) {
            throw new IllegalArgumentException("a dimension must not be negative: " + dimension);
        }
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
                .ifPresent(
                        error -> {
                            throw new LynseException(error);
                        });
    }
}
