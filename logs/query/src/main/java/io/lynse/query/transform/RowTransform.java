package io.lynse.query.transform;

import io.lynse.query.expression.Row;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.function.Predicate;

/** A command that processes each row independently. */
public interface RowTransform {
    /**
     * Returns a thread-safe action that changes a row in place, and returns false to drop the row.
     * A shard can apply it to one event several times, so the result must depend on the row alone.
     */
    Predicate<Row> compile();

    /** Returns the fields that the action reads, or null if it can read any field. */
    @Nullable Collection<String> reads();

    /** Returns false only if the action keeps every row. */
    default boolean dropsRows() {
        return false;
    }

    /** Returns false only if the action never changes or removes the value of this field. */
    boolean mayChange(String field);

    /**
     * Returns a field whose text many rows repeat, so that a page carries each text once. Releases
     * before 0.8.0 cannot read such a page, so the command must be one that they cannot send.
     */
    default @Nullable String sharedField() {
        return null;
    }

    /** Returns an equivalent filter of whole chunks, if the action only drops rows. */
    default @Nullable ChunkFilter chunkFilter() {
        return null;
    }
}
