package io.lynse.coordinator.write;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.error.LynseException;
import io.lynse.metadata.BucketTable;
import io.lynse.metadata.CollectionImage;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.request.Deadline;
import io.lynse.model.row.ElementType;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;

class RowLimitTest {
    private static final CollectionImage DOCS =
            new CollectionImage(
                    new CollectionId(1),
                    new CollectionName("db", "docs"),
                    2,
                    ElementType.FLOAT32,
                    null,
                    null,
                    "{}",
                    BucketTable.striped(List.of(new ShardGroupId("sg0")), 4),
                    0);

    private long stored;
    private long nanos;
    private int counts;
    private final RowLimit limit =
            new RowLimit(
                    100,
                    (_, _) -> {
                        counts++;
                        return stored;
                    },
                    Runnable::run,
                    () -> nanos);

    private void write(long rows, long newRows) {
        limit.admit(DOCS, rows, () -> newRows, Deadline.after(Duration.ofMinutes(1)));
        stored += newRows;
    }

    @Test
    void countsOnceUpToTheLimitAndThenRefuses() {
        for (int i = 0; i < 10; i++) write(10, 10);
        assertThat(counts).isOne();
        assertThatThrownBy(() -> write(1, 1)).hasMessageContaining("101 would exceed");
    }

    @Test
    void aFullCollectionAcceptsUpdatesAndWritesAfterACompaction() {
        write(100, 100);
        write(50, 0);
        stored = 40;
        write(60, 60);
        assertThatThrownBy(() -> write(1, 1)).isInstanceOf(LynseException.class);
    }

    @Test
    void aRefreshFindsTheRowsOfOtherCoordinators() {
        write(1, 1);
        stored = 99;
        nanos += Duration.ofMinutes(1).toNanos();
        write(1, 1);
        assertThatThrownBy(() -> write(1, 1)).isInstanceOf(LynseException.class);
    }
}
