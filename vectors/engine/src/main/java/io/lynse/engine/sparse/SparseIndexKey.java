package io.lynse.engine.sparse;

import io.lynse.engine.cache.BuildMemory;
import io.lynse.engine.cache.SegmentIndexKey;
import io.lynse.engine.memtable.PartRows;
import io.lynse.engine.memtable.SegmentView;
import io.lynse.engine.postings.InvertedIndex;
import io.lynse.engine.postings.InvertedIndexBuilder;
import io.lynse.model.attachment.SparseVector;

import org.apache.lucene.util.BitUtil;
import org.apache.lucene.util.BytesRef;

import java.io.IOException;

/** Identifies the inverted index of a segment's sparse vectors. A term is a 4-byte vector index. */
record SparseIndexKey(SparseField field) implements SegmentIndexKey<InvertedIndex> {
    @Override
    public InvertedIndex build(SegmentView segment, BuildMemory memory) throws IOException {
        var builder = InvertedIndexBuilder.ofAllTerms(0, memory);
        PartRows rows = segment.rows();
        for (int row = 0; row < segment.size(); row++) {
            memory.beforeRow(row);
            SparseVector vector = field.of(rows.attachments(row));
            for (int i = 0; i < vector.size(); i++)
                builder.add(term(vector.index(i)), vector.value(i));
            builder.finishRow();
        }
        return builder.build();
    }

    static BytesRef term(long index) {
        var bytes = new byte[Integer.BYTES];
        BitUtil.VH_LE_INT.set(bytes, 0, (int) index);
        return new BytesRef(bytes);
    }
}
