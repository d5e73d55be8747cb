package io.lynse.engine.blob;

import io.lynse.compute.ComputePool;
import io.lynse.engine.filter.FilteredRows;
import io.lynse.engine.read.IdOrder;
import io.lynse.engine.row.RowDocument;
import io.lynse.engine.row.RowKey;
import io.lynse.engine.segment.PartRows;
import io.lynse.engine.view.MemtableView;
import io.lynse.engine.view.ReadView;
import io.lynse.engine.view.SegmentView;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.memory.RequestMemory;
import io.lynse.model.blob.BlobRange;
import io.lynse.model.reshard.KeyHashes;
import io.lynse.model.row.RowId;

import org.apache.lucene.index.PostingsEnum;
import org.apache.lucene.index.Terms;
import org.apache.lucene.index.TermsEnum;
import org.apache.lucene.search.DocIdSetIterator;
import org.apache.lucene.util.BytesRef;
import org.apache.lucene.util.StringHelper;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Reads blobs from a retained view of a companion collection. See {@link BlobChunks} for the
 * format.
 */
public final class BlobReader {

    private static final BytesRef FIRST_ROWS = RowKey.ofText(BlobChunks.FIRST_PREFIX);

    /** The smallest key above those of all first rows. */
    private static final BytesRef AFTER_FIRST_ROWS = RowKey.ofText("0;");

    /** A page of hashes ends with the blob that reaches this number of chunks. */
    private static final int PAGE_CHUNKS_MAX = 1 << 16;

    private BlobReader() {}

    /**
     * Returns a part of a blob, or empty if the key has no blob or an empty one.
     *
     * @throws LynseException InvalidArgument if the offset lies beyond the end
     */
    public static Optional<ByteBuffer> read(
            ReadView view, String key, BlobRange range, RequestMemory memory) throws IOException {
        var chunks = new BlobChunks(view);
        byte[] first = chunks.read(key, 0);
        int length = first == null ? 0 : BlobChunks.blobLength(first);
        if (length == 0) return Optional.empty();
        if (range.offset() > length) {
            throw new LynseException(
                    LynseError.invalid(
                            "offset",
                            "Invalid argument: blob offset "
                                    + range.offset()
                                    + " exceeds length "
                                    + length));
        }
        ByteBuffer out = memory.allocate(Math.min(range.length(), length - range.offset()));
        while (out.hasRemaining()) {
            int position = (int) range.offset() + out.position();
            int index = position / BlobChunks.CHUNK_BYTES;
            byte[] chunk =
                    index == 0 && first != null ? first : chunks.readExisting(key, index, length);
            int from = BlobChunks.HEADER_BYTES + position % BlobChunks.CHUNK_BYTES;
            out.put(chunk, from, Math.min(out.remaining(), chunk.length - from));
        }
        return Optional.of(out.flip());
    }

    /**
     * Returns at most {@code limit} keys, in the order of their UTF-8 bytes.
     *
     * @param after the key after which the list starts, or null to start at the first key
     */
    public static List<String> keys(ReadView view, @Nullable String after, int limit)
            throws IOException {
        BytesRef start =
                RowKey.ofText(BlobChunks.FIRST_PREFIX + Objects.requireNonNullElse(after, ""));
        var smallest = new TreeSet<BytesRef>();
        for (SegmentView segment : view.segments()) addKeys(segment, start, limit, smallest);
        for (MemtableView memtable : view.memtables()) {
            PartRows rows = memtable.rows();
            for (int row = 0; row < memtable.size(); row++) {
                if (!memtable.isLive(row)) continue;
                BytesRef id = rows.key(row);
                if (isFirstChunk(id) && id.compareTo(start) > 0) offer(id, limit, smallest);
            }
        }
        return smallest.stream().map(BlobReader::keyOf).toList();
    }

    /**
     * Lists the first blobs after a key. The hash of a blob is the sum of the hashes of its chunks.
     * It omits their order stamps, which depend on how the blob was written.
     *
     * @param after null to start at the first key
     */
    public static KeyHashes hashes(
            ReadView view,
            @Nullable String after,
            int limit,
            long keyBytesMax,
            RequestMemory memory)
            throws IOException {
        BytesRef from =
                RowKey.successor(
                        RowKey.ofText(
                                BlobChunks.FIRST_PREFIX + Objects.requireNonNullElse(after, "")));
        IdOrder.Page page =
                IdOrder.select(
                        FilteredRows.all(view),
                        new IdOrder.Range(
                                from,
                                AFTER_FIRST_ROWS,
                                limit,
                                keyBytesMax,
                                /* withTombstones= */ false),
                        memory);
        var chunks = new BlobChunks(view);
        var entries = new ArrayList<KeyHashes.Entry>();
        int visited = 0;
        for (BytesRef first : page.rows().keySet()) {
            if (visited >= PAGE_CHUNKS_MAX) return new KeyHashes(entries, true);
            ComputePool.checkpoint();
            String key = keyOf(first);
            long hash = 0;
            for (int chunk = 0; chunks.exists(key, chunk); chunk++, visited++)
                hash += chunks.foundHash();
            entries.add(new KeyHashes.Entry(RowId.of(key), hash));
        }
        return new KeyHashes(entries, page.more());
    }

    /** Returns whether a row of a companion collection is the first chunk of a blob. */
    public static boolean isFirstChunk(BytesRef rowKey) {
        return StringHelper.startsWith(rowKey, FIRST_ROWS);
    }

    private static String keyOf(BytesRef firstChunk) {
        return RowKey.id(firstChunk).toString().substring(BlobChunks.FIRST_PREFIX.length());
    }

    private static void addKeys(
            SegmentView segment, BytesRef start, int limit, SortedSet<BytesRef> smallest)
            throws IOException {
        Terms terms = segment.reader().terms(RowDocument.ID);
        if (terms == null) return;
        TermsEnum ids = terms.iterator();
        if (ids.seekCeil(start) == TermsEnum.SeekStatus.END) return;
        PostingsEnum docs = null;
        for (BytesRef id = ids.term(); id != null && isFirstChunk(id); id = ids.next()) {
            if (id.equals(start)) continue;
            docs = ids.postings(docs, PostingsEnum.NONE);
            while (docs.nextDoc() != DocIdSetIterator.NO_MORE_DOCS) {
                if (segment.isLive(docs.docID()) && !offer(id, limit, smallest)) return;
            }
        }
    }

    /** Adds an id to the smallest ones, and returns whether it is among them. */
    private static boolean offer(BytesRef id, int limit, SortedSet<BytesRef> smallest) {
        smallest.add(BytesRef.deepCopyOf(id));
        return smallest.size() <= limit || !smallest.removeLast().equals(id);
    }
}
