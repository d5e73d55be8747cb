package io.lynse.model.collection;

/**
 * The identity of a collection. A collection that is dropped and re-created gets a new id, so old
 * rows cannot reappear.
 */
public record CollectionId(long value) {

    public CollectionId {
        if (value < 1) {
            throw new IllegalArgumentException("a collection id must be at least 1: " + value);
        }
    }

    @Override
    public String toString() {
        return Long.toString(value);
    }
}
