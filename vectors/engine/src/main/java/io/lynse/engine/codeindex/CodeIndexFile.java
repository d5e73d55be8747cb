package io.lynse.engine.codeindex;

import io.lynse.engine.derived.sidecar.SegmentSidecars;
import io.lynse.engine.derived.sidecar.SidecarDirectory;
import io.lynse.engine.derived.sidecar.SidecarFile;
import io.lynse.engine.resources.IndexBudget;
import io.lynse.engine.resources.IndexFileResources;
import io.lynse.engine.row.RowDocument;
import io.lynse.engine.segment.SegmentNorms;
import io.lynse.engine.vector.AttachedVectors;
import io.lynse.engine.vector.VectorDocs;
import io.lynse.engine.vector.codes.CodeIndexKey;
import io.lynse.engine.vector.codes.CodeInput;
import io.lynse.engine.vector.codes.CodeOutput;
import io.lynse.engine.vector.codes.ListSpec;
import io.lynse.engine.vector.codes.RowCodes;
import io.lynse.engine.vector.codes.SourceVectors;
import io.lynse.engine.vector.codes.VectorMath;
import io.lynse.engine.vector.ivf.InvertedLists;

import org.apache.lucene.index.FloatVectorValues;
import org.apache.lucene.index.LeafReader;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.Optional;

/**
 * Writes and maps the {@link SidecarFile} of a {@link CodeIndex}, in the encoding of {@link
 * CodeOutput}.
 *
 * <pre>
 * SEGMENT.DIGEST.codeindex
 *   int32    the dimension, or 0 if the segment cannot have the index and nothing follows
 *   int32[]  the documents with a vector; empty if all have one
 *   float[]  the norms of a named vector; empty for the main vector
 *            {@link InvertedLists#write}, if the index has lists
 *            {@link RowCodes#write}
 * </pre>
 */
final class CodeIndexFile {

    /** Covers the layout, the rotation and the quantizers. */
    private static final int VERSION = 1;

    /** The heap for code indexes is exhausted. */
    static final class NoMemoryException extends IOException {
        private static final long serialVersionUID = 1;

        NoMemoryException(long bytesMax) {
            super(
                    "the "
                            + (bytesMax >> 20)
                            + " MiB that quantized, IVF and SPANN indexes share are not enough;"
                            + " increase the heap or lynse.code-index-memory");
        }
    }

    private final CodeIndexKey key;
    private final int segmentRows;
    private final IndexFileResources resources;
    private final SidecarFile file;

    CodeIndexFile(SegmentSidecars segment, CodeIndexKey key, IndexFileResources resources) {
        this.key = key;
        this.resources = resources;
        segmentRows = segment.segment().maxDoc();
        file = new SidecarFile(segment, SidecarDirectory.CODES_SUFFIX, VERSION, key.text());
    }

    SidecarFile sidecar() {
        return file;
    }

    /** Builds the index. The checkpoint is called often, and may block or throw. */
    void write(LeafReader segment, Runnable checkpoint) throws IOException {
        AttachedVectors field = key.field();
        VectorDocs docs =
                field == null
                        ? VectorDocs.all(segmentRows)
                        : field.findDocs(segment, checkpoint::run);
        if (docs.size() < CodeIndex.ROWS_MIN) {
            writeEmpty();
            return;
        }
        FloatVectorValues values =
                field == null
                        ? segment.getFloatVectorValues(RowDocument.VECTOR)
                        : field.values(
                                docs, () -> segment.getBinaryDocValues(RowDocument.ATTACHMENTS));
        var source = new SourceVectors(docs.size(), values.dimension(), values::vectorValue);

        // Check the limits first, so that an index that cannot fit costs no training.
        ListSpec lists = key.lists();
        long slotsMax = source.size() * (lists == null ? 1L : 1L + lists.replicas());
        long heapBytes =
                RowCodes.buildBytes(key.format(), source.dimension(), slotsMax)
                        + (lists == null
                                ? 0
                                : InvertedLists.buildBytes(
                                        lists, source.size(), source.dimension()))
                        + 2L * Float.BYTES * source.size();
        if (!resources
                .hasSpaceFor()
                .test(heapBytes + RowCodes.fileBytes(key.format(), source.dimension(), slotsMax)))
            throw new IOException("the disk is too full; free some space");
        reserve(heapBytes);
        try {
            write(source, docs, checkpoint);
        } finally {
            resources.codeIndexes().release(heapBytes);
        }
    }

    private void write(SourceVectors source, VectorDocs docs, Runnable checkpoint)
            throws IOException {
        var norms = new float[source.size()];
        var scanNorms = new float[key.field() == null ? 0 : source.size()];
        for (int row = 0; row < norms.length; row++) {
            checkpoint.run();
            float[] vector = source.vector(row);
            double norm = VectorMath.norm(vector);
            if (!VectorMath.isSafeNorm(norm)) {
                writeEmpty();
                return;
            }
            norms[row] = (float) norm;
            if (key.field() != null) scanNorms[row] = SegmentNorms.norm(vector);
        }
        InvertedLists lists =
                key.lists() == null
                        ? null
                        : new InvertedLists(key.lists(), key.metric(), source, norms, checkpoint);
        file.write(bytes -> {
            var out = new CodeOutput(bytes);
            out.writeInt(source.dimension());
            out.writeInts(docs.encode());
            out.writeFloats(scanNorms);
            if (lists != null) lists.write(out);
            RowCodes.write(key, source, slots(lists, docs), out, checkpoint);
        });
        file.fsync();
    }

    /** Records that there are too few vectors, or that float32 cannot score one of them. */
    private void writeEmpty() throws IOException {
        file.write(out -> out.writeInt(0));
    }

    /**
     * Maps a file that has just been written or verified. The caller must release the heap of the
     * index.
     *
     * @return empty if the segment cannot have the index
     */
    Optional<CodeIndex> map() throws IOException {
        @SuppressWarnings("MustBeClosedChecker") // the arena outlives this method
        Arena arena = Arena.ofShared();
        CodeIndex index = null;
        try {
            index = read(file.map(arena), arena);
        } finally {
            if (index == null) arena.close();
        }
        if (index == null) return Optional.empty();
        try {
            reserve(index.ramBytesUsed());
        } catch (NoMemoryException refused) {
            index.mapping().clean();
            throw refused;
        }
        return Optional.of(index);
    }

    private @Nullable CodeIndex read(MemorySegment contents, Arena arena) {
        var in = new CodeInput(contents);
        int dimension = in.readInt();
        if (dimension == 0) return null;
        int[] listed = in.readInts();
        VectorDocs docs =
                listed.length == 0
                        ? VectorDocs.all(segmentRows)
                        : VectorDocs.of(listed, segmentRows);
        float[] norms = in.readFloats();
        float largestNorm = 0;
        for (float norm : norms) largestNorm = Math.max(largestNorm, norm);
        InvertedLists lists = key.lists() == null ? null : new InvertedLists(key.metric(), in);
        return new CodeIndex(
                RowCodes.read(key, dimension, slots(lists, docs), in),
                lists,
                new CodeIndex.IndexedDocs(docs, norms, largestNorm),
                contents.byteSize(),
                arena);
    }

    private static RowCodes.SlotRows slots(@Nullable InvertedLists lists, VectorDocs docs) {
        return lists == null ? new RowCodes.SlotRows(docs.size(), null) : lists.slots();
    }

    private void reserve(long bytes) throws NoMemoryException {
        IndexBudget budget = resources.codeIndexes();
        if (!budget.tryReserve(bytes)) throw new NoMemoryException(budget.usage().bytesMax());
    }
}
