package io.lynse.model;

/**
 * A row, and one of its values in a {@link ValueOrder}.
 *
 * @param value a Long or a finite Double. A time is in microseconds since the epoch.
 */
public record OrderedId(RowId id, Number value) {}
