package io.lynse.tests.simulation.reshard;

import io.lynse.model.collection.CollectionId;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * A client's request to change some keys.
 *
 * @param number unique in a run
 * @param origin the collection that had the name when the request arrived
 * @param keyed whether the request has an idempotency key
 */
record Write(long number, CollectionId origin, Operation operation, List<Key> keys, boolean keyed) {

    enum Operation {
        ADD,
        UPSERT,
        /** Applies only to a row that exists, and is not idempotent. */
        UPDATE,
        DELETE,
        RESTORE,
        COMPACT,
        PUT_BLOB,
        DELETE_BLOB
    }

    /** Returns the new state of a key. Null stands for an absent key. */
    @Nullable Value applyTo(@Nullable Value old) {
        var stored = new Value(number, 0, false);
        return switch (operation) {
            case ADD -> old == null ? stored : old;
            case UPSERT, PUT_BLOB -> stored;
            case UPDATE ->
                    old == null || old.deleted()
                            ? old
                            : new Value(old.writer(), old.updates() + 1, false);
            case DELETE, RESTORE ->
                    old == null
                            ? null
                            : new Value(old.writer(), old.updates(), operation == Operation.DELETE);
            case COMPACT -> old == null || old.deleted() ? null : old;
            case DELETE_BLOB -> null;
        };
    }

    @Override
    public String toString() {
        return "write " + number + " (" + operation + ")";
    }
}
