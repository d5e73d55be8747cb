package io.lynse.objectstore.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.objectstore.claim.SweepHold;
import io.lynse.objectstore.store.ObjectStoreException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

class GarbageSweepTest {
    @TempDir Path directory;

    @Test
    void listsTheFilesOnceAndDeletesInBatchesAfterTheManifests() {
        var bucket = new GeneratedBucket(directory, 12_500);

        Map<String, Object> result = bucket.sweep(_ -> {}).result();

        assertThat(result).containsEntry("objects", 12_501).containsEntry("remaining", 0);
        assertThat((List<?>) result.get("garbage")).hasSize(10_000);
        assertThat(bucket.fileListings).isOne();
        assertThat(bucket.batchSizes).hasSize(14).startsWith(1, 1_000).endsWith(1_000, 500);
    }

    @Test
    void aHoldStopsARunningSweep() {
        var bucket = new GeneratedBucket(directory, 5_000);
        Consumer<String> hold =
                _ -> {
                    if (!bucket.batchSizes.isEmpty()) SweepHold.store(bucket, "c");
                };

        assertThatThrownBy(() -> bucket.sweep(hold)).isInstanceOf(ObjectStoreException.class);
        assertThat(bucket.batchSizes).containsExactly(1, 1_000);
    }
}
