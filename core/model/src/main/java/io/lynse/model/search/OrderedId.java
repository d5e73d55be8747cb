package io.lynse.model.search;

import io.lynse.model.row.RowId;

/**
 * A row, and one of its values in a {@link ValueOrder}.
 *
 * @param value a Long or a finite Double. A time is in microseconds since the epoch.
 */
public record OrderedId(RowId id, Number value) {}
