package io.lynse.engine.blob;

import io.lynse.compute.ComputePool;
import io.lynse.engine.view.ReadView;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.memory.RequestMemory;
import io.lynse.model.blob.BlobLimits;
import io.lynse.model.copy.KeyContents;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowId;
import io.lynse.wire.ReshardWire;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;

/**
 * The contents of some blobs, as a resharding copies them. Each key has one record: the length of
 * the blob as 4 little-endian bytes, and then its content. The length is -1 if the blob does not
 * exist.
 *
 * @param blobs their contents are views of the records
 */
public record CopiedBlobs(List<BlobWriter.Change> blobs) {
    private static final int ABSENT = -1;

    /**
     * Splits the records.
     *
     * @throws IllegalArgumentException if a record is malformed
     * @throws LynseException InvalidArgument if a key is invalid
     */
    public static CopiedBlobs parse(KeyContents contents) {
        ByteBuffer in = contents.records().slice().order(ByteOrder.LITTLE_ENDIAN);
        var blobs = new ArrayList<BlobWriter.Change>();
        for (RowId key : contents.keys().toList()) {
            if (in.remaining() < Integer.BYTES)
                throw new IllegalArgumentException("a blob is truncated");
            int length = in.getInt();
            if (length < ABSENT || length > Math.min(in.remaining(), BlobLimits.BLOB_BYTES_MAX)) {
                throw new IllegalArgumentException("a blob has the invalid length " + length);
            }
            ByteBuffer content = length == ABSENT ? null : in.slice(in.position(), length);
            in.position(in.position() + Math.max(0, length));
            blobs.add(new BlobWriter.Change(blobKey(key), content));
        }
        if (in.hasRemaining()) throw new IllegalArgumentException("there are more blobs than keys");
        return new CopiedBlobs(List.copyOf(blobs));
    }

    /**
     * Exports as many of the first keys as fit into {@code bytesMax}, and at least one. Each chunk
     * is verified against its hash.
     *
     * @param view a retained view of the companion collection
     */
    public static KeyContents export(
            ReadView view, List<RowId> keys, long bytesMax, RequestMemory memory)
            throws IOException {
        var chunks = new BlobChunks(view);
        var lengths = new ArrayList<Integer>();
        long recordBytes = 0;
        long keyBytes = 0;
        for (RowId key : keys) {
            ComputePool.checkpoint();
            byte[] first = chunks.read(blobKey(key), 0);
            int length = first == null ? ABSENT : BlobChunks.blobLength(first);
            long bytes = Integer.BYTES + (long) Math.max(0, length);
            keyBytes += ReshardWire.keyBytes(key);
            if (!lengths.isEmpty() && keyBytes + recordBytes + bytes > bytesMax) break;
            recordBytes += bytes;
            lengths.add(length);
        }
        ByteBuffer out = memory.allocate(recordBytes);
        for (int i = 0; i < lengths.size(); i++) {
            int length = lengths.get(i);
            out.putInt(length);
            if (length <= 0) continue;
            for (int chunk = 0; chunk < BlobChunks.count(length); chunk++) {
                ComputePool.checkpoint();
                byte[] encoded = chunks.readExisting(blobKey(keys.get(i)), chunk, length);
                out.put(encoded, BlobChunks.HEADER_BYTES, encoded.length - BlobChunks.HEADER_BYTES);
            }
        }
        return KeyContents.ofBlobs(Ids.of(keys.subList(0, lengths.size())), out.flip());
    }

    /** Like {@link #export}, for a collection without blobs. */
    public static KeyContents exportAbsent(List<RowId> keys, long bytesMax, RequestMemory memory) {
        int count = ReshardWire.countFitting(keys, Integer.BYTES, bytesMax);
        ByteBuffer out = memory.allocate((long) Integer.BYTES * count);
        while (out.hasRemaining()) out.putInt(ABSENT);
        return KeyContents.ofBlobs(Ids.of(keys.subList(0, count)), out.flip());
    }

    /** Returns whether any of the blobs exists. */
    public boolean hasContent() {
        return blobs.stream().anyMatch(blob -> blob.content() != null);
    }

    public Ids keys() {
        return Ids.of(blobs.stream().map(blob -> RowId.of(blob.key())).toList());
    }

    private static String blobKey(RowId key) {
        if (key instanceof RowId.TextId(String text)) return BlobLimits.checkedKey(text);
        throw new LynseException(LynseError.invalid("key", "the key of a blob must be a string"));
    }
}
