package io.lynse.engine.fieldindex;

import io.lynse.engine.cache.BuildMemory;
import io.lynse.engine.cache.SegmentIndexKey;
import io.lynse.engine.memtable.PartRows;
import io.lynse.engine.memtable.SegmentView;
import io.lynse.model.field.FieldPicker;
import io.lynse.model.field.Timestamp;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Identifies a {@link FieldIndex} of the {@linkplain ElementPath#elements elements} at a path. A
 * row with several elements is indexed as an array of them.
 *
 * @param timestamps whether to index the {@linkplain Timestamp#indexValue times} that the strings
 *     represent, instead of the elements
 */
public record ElementIndexKey(ElementPath path, boolean timestamps)
        implements SegmentIndexKey<FieldIndex> {

    @Override
    public long parameterBytes() {
        return path.heapBytes();
    }

    @Override
    public FieldIndex build(SegmentView segment, BuildMemory memory) throws IOException {
        var builder = new FieldIndexBuilder(memory);
        var picker = new FieldPicker(List.of(path.root()));
        PartRows rows = segment.rows();
        for (int row = 0; row < segment.size(); row++) {
            memory.beforeRow(row);
            List<@Nullable Object> elements =
                    path.elements(picker.pick(rows.fields(row), 0)[0], _ -> {});
            if (timestamps) elements = times(elements);
            if (elements.isEmpty()) {
                builder.add(null);
            } else if (elements.size() == 1 && !(elements.getFirst() instanceof List)) {
                builder.add(elements.getFirst());
            } else {
                builder.add(elements);
            }
        }
        return builder.build();
    }

    private static List<@Nullable Object> times(List<@Nullable Object> elements) {
        var times = new ArrayList<@Nullable Object>(elements.size());
        for (Object element : elements) {
            if (element instanceof String text && Timestamp.parse(text) instanceof Timestamp time) {
                times.add(time.indexValue());
            }
        }
        return times;
    }
}
