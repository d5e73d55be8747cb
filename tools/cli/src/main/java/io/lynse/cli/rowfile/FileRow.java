package io.lynse.cli.rowfile;

import io.lynse.model.field.Fields;
import io.lynse.model.row.RowId;

import org.jspecify.annotations.Nullable;

/**
 * One row of an imported or exported file.
 *
 * @param position the line on which the row starts, or its index in a NumPy array
 * @param id null if the file has no ids
 * @param vector empty in a companion file, and if the server embeds the row
 * @param fields null if the file has no fields for this row
 */
@SuppressWarnings("ArrayRecordComponent") // rows are never compared or modified
public record FileRow(long position, @Nullable RowId id, float[] vector, @Nullable Fields fields) {}
