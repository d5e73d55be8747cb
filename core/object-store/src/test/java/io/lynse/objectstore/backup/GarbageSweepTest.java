package io.lynse.objectstore.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.objectstore.layout.BucketLayout;
import io.lynse.objectstore.store.DirectoryObjectStore;
import io.lynse.objectstore.store.ObjectStore;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;

class GarbageSweepTest {
    @TempDir Path directory;

    @Test
    void oneSweepDeletesNoMoreThanItsLimit() {
        var store = new DirectoryObjectStore(directory);
        for (int epoch = 1; epoch <= 4; epoch++)
            store.put(BucketLayout.image("c", epoch), new byte[1]);
        var sweep = new GarbageSweep(store, Duration.ofHours(1), 2);
        Instant later = Instant.now().plus(Duration.ofHours(2));

        assertThat(sweep.run("c", later, _ -> {}).result())
                .containsEntry("objects", 2)
                .containsEntry("remaining", 1);
        assertThat(sweep.run("c", later, _ -> {}).result())
                .containsEntry("objects", 1)
                .containsEntry("remaining", 0);
        assertThat(store.list(""))
                .extracting(ObjectStore.ObjectInfo::key)
                .containsExactly(BucketLayout.image("c", 4));
    }
}
