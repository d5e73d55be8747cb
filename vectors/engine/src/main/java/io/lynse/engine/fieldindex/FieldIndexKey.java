package io.lynse.engine.fieldindex;

import io.lynse.engine.cache.BuildMemory;
import io.lynse.engine.cache.SegmentIndexKey;
import io.lynse.engine.memtable.PartRows;
import io.lynse.engine.memtable.SegmentView;

import org.apache.lucene.util.RamUsageEstimator;

import java.io.IOException;
import java.util.List;

/** Identifies the {@link FieldIndex} of one path. */
public record FieldIndexKey(FieldPath path) implements SegmentIndexKey<FieldIndex> {

    @Override
    public long parameterBytes() {
        return RamUsageEstimator.sizeOfCollection(path.keys());
    }

    @Override
    public FieldIndex build(SegmentView segment, BuildMemory memory) throws IOException {
        var builder = new FieldIndexBuilder(memory);
        var reader = new PathReader(List.of(path));
        PartRows rows = segment.rows();
        for (int row = 0; row < segment.size(); row++) {
            memory.beforeRow(row);
            builder.add(reader.read(rows.fields(row), 0)[0]);
        }
        return builder.build();
    }
}
