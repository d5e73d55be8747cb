package io.lynse.model.row;

import io.lynse.model.field.FieldBlock;

/**
 * Stored rows, in the requested order.
 *
 * @param ids one id per row
 * @param vectors one float32 vector per row; empty if vectors were not requested
 * @param fields one record per row; {@link FieldBlock#NONE} if fields were not requested or no row
 *     has any
 * @param stamps one order stamp per row
 */
public record Rows(Ids ids, Vectors vectors, FieldBlock fields, OrderStamp[] stamps) {

    public int size() {
        return ids.size();
    }
}
