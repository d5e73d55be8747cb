package io.lynse.engine.search;

import io.lynse.engine.segment.VectorRows;
import io.lynse.engine.vector.kernels.TieOrder;
import io.lynse.engine.view.VectorPart;

import org.apache.lucene.util.BytesRef;

import java.io.IOException;
import java.io.UncheckedIOException;

/**
 * Breaks score ties by row id. One row is usually compared with many rows in ascending order, so
 * each side of the comparison has its own reader and caches its last key. Not thread-safe.
 */
final class KeyOrder implements TieOrder {

    private final Side left;
    private final Side right;

    KeyOrder(VectorPart part) {
        left = new Side(part);
        right = new Side(part);
    }

    /**
     * @throws UncheckedIOException if the files cannot be read
     */
    @Override
    public int compare(int a, int b) {
        try {
            return left.key(a).compareTo(right.key(b));
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private static final class Side {
        private final VectorRows rows;
        private int doc = -1;
        private BytesRef key = new BytesRef();

        Side(VectorPart part) {
            rows = part.rows();
        }

        BytesRef key(int row) throws IOException {
            if (row != doc) key = rows.key(row); // Valid until the next call on this side.
            doc = row;
            return key;
        }
    }
}
