package io.lynse.qdrant.point;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.memory.RequestMemory;
import io.lynse.model.change.FieldChange;
import io.lynse.model.change.RowChange;
import io.lynse.model.change.VectorChanges;
import io.lynse.model.field.Fields;
import io.lynse.model.filter.Condition;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowId;
import io.lynse.model.row.Vectors;

import org.junit.jupiter.api.Test;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

class WriteMergerTest {
    private static final Ids ONE = Ids.of(List.of(RowId.of(1)));
    private static final PointWrite DELETE = new PointWrite.Delete(ONE);

    @Test
    void aWriteWithAFilterSeparatesItsNeighbors() {
        var byFilter = new PointWrite.DeleteMatching(null);
        var conditional =
                new PointWrite.Update(
                        new RowChange.Patch(ONE, List.of(), List.of(), new Condition("n = 1")));

        assertThat(steps(List.of(DELETE, DELETE, byFilter, DELETE, conditional, DELETE, DELETE)))
                .containsExactly(2, 0, 0, 0, 2);
    }

    @Test
    void aMergedWriteHasALimitedSize() {
        PointWrite third = overwrite(WriteMerger.BYTES_MAX / 3);
        PointWrite whole = overwrite(WriteMerger.BYTES_MAX);

        assertThat(steps(List.of(third, third, third, whole, DELETE, DELETE)))
                .containsExactly(2048, 0, 0, 2);
    }

    @Test
    void aMergedWriteChangesTheVectorsOfOnePointALimitedNumberOfTimes() {
        VectorChanges vector = VectorChanges.NONE.withMain(Vectors.of(new float[] {1}), 0);
        PointWrite update =
                new PointWrite.Update(new RowChange.Patch(ONE, List.of(), List.of(vector), null));

        assertThat(steps(Collections.nCopies(WriteMerger.VECTOR_CHANGES_PER_ROW_MAX + 2, update)))
                .containsExactly(WriteMerger.VECTOR_CHANGES_PER_ROW_MAX, 2);
    }

    /** Returns a write that gives 1,024 points payloads of a total size. */
    private static PointWrite overwrite(long bytes) {
        Ids ids = Ids.of(IntStream.range(0, 1024).mapToObj(id -> RowId.of(id)).toList());
        Fields payload = Fields.of(Map.of("text", "x".repeat((int) (bytes / ids.size()))));
        return new PointWrite.Update(
                new RowChange.Patch(
                        ids, List.of(new FieldChange.Overwrite(payload)), List.of(), null));
    }

    /** Returns the number of steps of each resulting write, or 0 if the write is unchanged. */
    private static List<Integer> steps(List<PointWrite> writes) {
        try (RequestMemory memory = RequestMemory.unbounded()) {
            return WriteMerger.merge(writes, 1, memory).stream()
                    .map(write ->
                            write instanceof PointWrite.Merged(var steps, _)
                                    ? steps.ids().size()
                                    : 0)
                    .toList();
        }
    }
}
