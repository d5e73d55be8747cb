package io.lynse.model.copy;

import io.lynse.model.row.ElementType;
import io.lynse.model.row.Ids;

import java.nio.ByteBuffer;

/**
 * The complete state of some rows or blobs, as one engine exports it to another. A coordinator
 * forwards the records without decoding them.
 *
 * @param keys distinct; a blob's key is a string id
 * @param records one per key, also for a key that does not exist
 * @param dimension the dimension of the rows, or 0 if it is unknown and no row exists
 * @param elementType the stored type of the rows' main vectors
 */
public record KeyContents(Ids keys, ByteBuffer records, int dimension, ElementType elementType) {
    public static KeyContents ofBlobs(Ids keys, ByteBuffer records) {
        return new KeyContents(keys, records, 0, ElementType.FLOAT32);
    }

    /** Returns these contents with the collection's dimension, unless they have a dimension. */
    public KeyContents withDefaultDimension(int ofCollection) {
        return dimension > 0 ? this : new KeyContents(keys, records, ofCollection, elementType);
    }
}
