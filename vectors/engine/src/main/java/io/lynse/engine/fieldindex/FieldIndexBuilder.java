package io.lynse.engine.fieldindex;

import io.lynse.engine.cache.BuildMemory;

import org.apache.lucene.util.BytesRef;
import org.apache.lucene.util.BytesRefBuilder;
import org.apache.lucene.util.BytesRefHash;
import org.apache.lucene.util.IntsRefBuilder;
import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.CancellationException;

/** Builds a {@link FieldIndex} from the values of all rows, in row order. Not thread-safe. */
final class FieldIndexBuilder {

    // The peak sizes during a build, including the finished index and the growth of arrays.
    private static final int BYTES_PER_POSTING = 12;
    private static final int BYTES_PER_TERM = 36;
    private static final int RESERVATION_BYTES = 64 << 10;

    /** Keeps all offsets within an int, however large the budget is. */
    private static final long BUILD_BYTES_MAX = Integer.MAX_VALUE;

    private final BuildMemory memory;
    private final BytesRefHash termIds = new BytesRefHash();
    private final BytesRefBuilder term = new BytesRefBuilder();
    // The term id of each posting, in row order. The first posting of a row is complemented.
    private final IntsRefBuilder postings = new IntsRefBuilder();
    private final int nullId;
    private int rowCount;
    private int termBytes;
    private boolean hasWholeDoubles;
    private long usedBytes;
    private long reservedBytes;

    FieldIndexBuilder(BuildMemory memory) {
        this.memory = memory;
        nullId = termId(TermType.NULL, null);
    }

    /** Adds the value of the next row. */
    void add(@Nullable Object value) {
        rowCount++;
        append(~(value == null ? nullId : termId(TermType.of(value), value)));
        if (!(value instanceof List<?> elements)) return;
        for (Object element : elements) {
            TermType type = TermType.ofElement(element);
            if (type != null) append(termId(type, element));
        }
    }

    FieldIndex build() {
        int termCount = termIds.size();
        // For each term id: first its number of rows, and then the offset of its next row.
        var next = new int[termCount];
        for (int i = 0; i < postings.length(); i++) {
            int posting = postings.intAt(i);
            next[posting < 0 ? ~posting : posting]++;
        }
        next[nullId] = 0;

        int[] sortedIds = termIds.sort();
        var terms = new byte[termBytes];
        var termStarts = new int[termCount + 1];
        var rowStarts = new int[termCount + 1];
        var bytes = new BytesRef();
        for (int position = 0; position < termCount; position++) {
            int id = sortedIds[position];
            termIds.get(id, bytes);
            System.arraycopy(bytes.bytes, bytes.offset, terms, termStarts[position], bytes.length);
            termStarts[position + 1] = termStarts[position] + bytes.length;
            rowStarts[position + 1] = rowStarts[position] + next[id];
            next[id] = rowStarts[position];
        }

        var rows = new int[rowStarts[termCount]];
        int row = -1;
        for (int i = 0; i < postings.length(); i++) {
            int id = postings.intAt(i);
            if (id < 0) {
                row++;
                id = ~id;
            }
            if (id != nullId) rows[next[id]++] = row;
        }
        return new FieldIndex(rowCount, terms, termStarts, rows, rowStarts, hasWholeDoubles);
    }

    private int termId(TermType type, @Nullable Object value) {
        if (value instanceof Double real && real == Math.rint(real)) hasWholeDoubles = true;
        type.encode(value, term);
        int id = termIds.add(term.get());
        if (id < 0) return -id - 1;
        termBytes += term.length();
        charge(BYTES_PER_TERM + 2 * term.length());
        return id;
    }

    private void append(int posting) {
        charge(BYTES_PER_POSTING);
        postings.append(posting);
    }

    private void charge(int bytes) {
        usedBytes += bytes;
        if (usedBytes <= reservedBytes) return;
        if (usedBytes > BUILD_BYTES_MAX) throw new CancellationException("the index is too large");
        memory.reserve(RESERVATION_BYTES);
        reservedBytes += RESERVATION_BYTES;
    }
}
