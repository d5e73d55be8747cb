package io.lynse.engine.blob;

import io.lynse.engine.segment.PartRows;
import io.lynse.engine.view.ReadView;
import io.lynse.engine.view.RowFinder;
import io.lynse.model.field.Fields;
import io.lynse.model.row.RowId;

import org.apache.lucene.index.CorruptIndexException;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HashMap;
import java.util.Map;

/**
 * Finds the chunks of blobs in one view of a companion collection. Not thread-safe.
 *
 * <p>A blob is a sequence of rows with the string ids {@code 0:KEY}, {@code 1:KEY} and so on. An
 * empty blob has one row. Storing chunks as rows gives blobs the flushes, commits, hashes and
 * merges of any collection, and lets a range read touch only the chunks that it needs. A row's
 * vector is a single 0, and its fields column has these bytes, with little-endian numbers:
 *
 * <pre>
 * byte size
 *    0    4  0, which is an empty LDBF1 object
 *    4    4  the length of the whole blob
 *    8    n  the chunk: {@value #CHUNK_BYTES} bytes, or fewer in the last row
 * </pre>
 *
 * A row that is no longer needed has only the first four bytes, and a tombstone.
 */
final class BlobChunks {

    static final int CHUNK_BYTES = 64 * 1024;
    static final int HEADER_BYTES = 2 * Integer.BYTES;

    /** The prefix of the id of a blob's first row. */
    static final String FIRST_PREFIX = "0:";

    private final ReadView view;
    private final RowFinder finder;
    private final Map<Integer, PartRows> readers = new HashMap<>();

    BlobChunks(ReadView view) throws IOException {
        this.view = view;
        this.finder = new RowFinder(view);
    }

    static RowId id(String key, int chunk) {
        return RowId.of(chunk + ":" + key);
    }

    /** Returns the number of rows of a blob with the given length. */
    static int count(int length) {
        return Math.max(1, Math.ceilDiv(length, CHUNK_BYTES));
    }

    /** Appends the fields column of one chunk to a little-endian buffer. */
    static void encode(ByteBuffer content, int chunk, ByteBuffer out) {
        int from = chunk * CHUNK_BYTES;
        out.put(Fields.EMPTY.encoded())
                .putInt(content.remaining())
                .put(
                        content.slice(
                                content.position() + from,
                                Math.min(CHUNK_BYTES, content.remaining() - from)));
    }

    /** Returns the length of the blob to which an encoded chunk belongs. */
    static int blobLength(byte[] encoded) {
        return ByteBuffer.wrap(encoded).order(ByteOrder.LITTLE_ENDIAN).getInt(Integer.BYTES);
    }

    boolean exists(String key, int chunk) throws IOException {
        return finder.find(id(key, chunk)) && view.parts().get(finder.part()).isLive(finder.row());
    }

    /**
     * Returns an encoded chunk, or null if there is none. The caller must not modify it.
     *
     * @throws org.apache.lucene.index.CorruptIndexException if the row does not match its hash
     */
    byte @Nullable [] read(String key, int chunk) throws IOException {
        if (!exists(key, chunk)) return null;
        PartRows rows = foundRows();
        rows.verifiedVector(finder.row()); // The hash also covers the fields column.
        return rows.fields(finder.row());
    }

    /**
     * Like {@link #read}, for a chunk of a blob with the given length.
     *
     * @throws CorruptIndexException also if the chunk is missing
     */
    byte[] readExisting(String key, int chunk, int length) throws IOException {
        byte[] encoded = read(key, chunk);
        if (encoded == null || blobLength(encoded) != length) {
            throw new CorruptIndexException(
                    "chunk " + chunk + " of a blob is missing", view.reader().toString());
        }
        return encoded;
    }

    /** Returns the hash of the row that {@link #exists} has just found. */
    long foundHash() throws IOException {
        return foundRows().hash(finder.row());
    }

    private PartRows foundRows() {
        return readers.computeIfAbsent(finder.part(), part -> view.parts().get(part).rows());
    }
}
