package io.lynse.engine.inverted.postings;

import io.lynse.engine.derived.container.IndexContainer;
import io.lynse.engine.derived.container.IndexSection;

import org.apache.lucene.store.IndexOutput;
import org.apache.lucene.store.InputStreamDataInput;
import org.apache.lucene.store.OutputStreamIndexOutput;
import org.apache.lucene.util.BitUtil;
import org.apache.lucene.util.BytesRef;
import org.apache.lucene.util.BytesRefBuilder;
import org.apache.lucene.util.IOUtils;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.PriorityQueue;

/**
 * Writes an {@link IndexFile} by a k-way merge of indexes. Its memory does not depend on the number
 * of terms or postings. A term without remaining rows is omitted.
 */
public final class IndexMerger {

    private static final int BUFFER_BYTES = 64 << 10;
    private static final int BLOCKS_PER_CHECK = 256;

    /** The current term of one run. Equal terms are ordered by their rows. */
    private static final class Cursor implements Comparable<Cursor> {
        final IndexRun run;
        final int firstRow;
        final BytesRefBuilder buffer = new BytesRefBuilder();
        BytesRef bytes = new BytesRef();
        int term = -1;

        Cursor(IndexRun run, int firstRow) {
            this.run = run;
            this.firstRow = firstRow;
        }

        boolean next() {
            if (++term == run.index.termCount()) return false;
            bytes = run.index.term(term, buffer);
            return true;
        }

        @Override
        public int compareTo(Cursor other) {
            int order = bytes.compareTo(other.bytes);
            return order != 0 ? order : Integer.compare(firstRow, other.firstRow);
        }
    }

    private final PriorityQueue<Cursor> cursors = new PriorityQueue<>();
    private final int[] block = new int[2 * InvertedIndex.BLOCK_POSTINGS];
    private final byte[] encoded = new byte[Integer.BYTES * block.length];
    private final Runnable checkpoint;
    private final int stride;
    private int rows;
    private int termCount;
    private long postingCount;
    private float valueBound;
    private int blocks;

    private IndexMerger(List<IndexRun> runs, Runnable checkpoint) {
        this.checkpoint = checkpoint;
        stride = runs.getFirst().index.stride;
        for (IndexRun run : runs) {
            var cursor = new Cursor(run, rows);
            if (cursor.next()) cursors.add(cursor);
            rows += run.rows();
        }
    }

    /**
     * Appends the merged index to a container.
     *
     * @param runs at least one run, in row order
     * @param checkpoint is called often, and may block or throw
     */
    public static IndexSection write(
            List<IndexRun> runs, List<String> label, IndexContainer container, Runnable checkpoint)
            throws IOException {
        return container.append(
                label,
                out ->
                        new IndexMerger(runs, checkpoint)
                                .write(out, container.temporaryPath(), container.temporaryPath()));
    }

    private void write(IndexOutput out, Path terms, Path table) throws IOException {
        try {
            IndexFile.Trailer trailer;
            try (IndexOutput termsOut = create(terms);
                    IndexOutput tableOut = create(table)) {
                trailer = merge(out, termsOut, tableOut);
            }
            append(terms, out);
            append(table, out);
            trailer.write(out);
        } finally {
            IOUtils.deleteFilesIgnoringExceptions(terms, table);
        }
    }

    private IndexFile.Trailer merge(IndexOutput postings, IndexOutput terms, IndexOutput table)
            throws IOException {
        var term = new BytesRefBuilder();
        table.writeBytes(new byte[IndexFile.TABLE_ENTRY_BYTES], IndexFile.TABLE_ENTRY_BYTES);
        while (!cursors.isEmpty()) {
            term.copyBytes(cursors.element().bytes);
            long before = postingCount;
            valueBound = 0;
            do {
                Cursor cursor = cursors.remove();
                copyPostings(cursor, postings);
                if (cursor.next()) cursors.add(cursor);
            } while (!cursors.isEmpty() && cursors.element().bytes.bytesEquals(term.get()));
            if (postingCount == before) continue;
            termCount = Math.incrementExact(termCount);
            terms.writeBytes(term.bytes(), term.length());
            table.writeLong(terms.getFilePointer());
            table.writeLong(postingCount);
            table.writeInt(Float.floatToRawIntBits(valueBound));
        }
        return new IndexFile.Trailer(postingCount, terms.getFilePointer(), termCount, rows, stride);
    }

    private void copyPostings(Cursor cursor, IndexOutput out) throws IOException {
        InvertedIndex index = cursor.run.index;
        long end = index.end(cursor.term);
        for (long at = index.start(cursor.term); at < end; at += InvertedIndex.BLOCK_POSTINGS) {
            if (++blocks % BLOCKS_PER_CHECK == 0) checkpoint.run();
            int count = InvertedIndex.blockSize(at, end);
            index.read(at, count, block);
            int kept = 0;
            for (int i = 0; i < count; i++) {
                int rank = cursor.run.rank(block[i * stride]);
                if (rank == IndexRun.DELETED) continue;
                int offset = kept++ * stride * Integer.BYTES;
                BitUtil.VH_LE_INT.set(encoded, offset, cursor.firstRow + rank);
                if (stride == 1) continue;
                int bits = block[2 * i + 1];
                BitUtil.VH_LE_INT.set(encoded, offset + Integer.BYTES, bits);
                valueBound = InvertedIndex.widenBound(valueBound, Float.intBitsToFloat(bits));
            }
            out.writeBytes(encoded, kept * stride * Integer.BYTES);
            postingCount += kept;
        }
    }

    private static IndexOutput create(Path path) throws IOException {
        OutputStream out = Files.newOutputStream(path);
        return new OutputStreamIndexOutput(path.toString(), path.toString(), out, BUFFER_BYTES);
    }

    private static void append(Path section, IndexOutput out) throws IOException {
        try (var in = new InputStreamDataInput(Files.newInputStream(section))) {
            out.copyBytes(in, Files.size(section));
        }
    }
}
