package io.lynse.shard.upload;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.objectstore.layout.BucketLayout;
import io.lynse.objectstore.layout.LostObjects.LostObject;
import io.lynse.objectstore.layout.StoredManifest;
import io.lynse.objectstore.layout.StoredManifest.ManifestBlock;
import io.lynse.objectstore.layout.StoredManifest.ManifestSegment;
import io.lynse.objectstore.store.DirectoryObjectStore;
import io.lynse.objectstore.store.ForwardingObjectStore;
import io.lynse.objectstore.store.ObjectStore.ObjectInfo;

import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;

class LossCheckTest {
    private static final ShardGroupId GROUP = new ShardGroupId("sg0");
    private static final Epoch EPOCH = new Epoch(1);
    private static final int CHECKS = 6;

    @ParameterizedTest
    @ValueSource(ints = {5_000, 50_000})
    void checksListABoundedNumberOfSegmentsAndReportALossUntilItsBlockExpires(
            int count, @TempDir Path directory) {
        List<ManifestSegment> segments =
                IntStream.range(0, count)
                        .mapToObj(id ->
                                new ManifestSegment(
                                        BucketLayout.blockSegment("c", GROUP, EPOCH, 1, id), 1, 0))
                        .toList();
        var listed = new AtomicInteger();
        var check =
                new LossCheck(
                        new ForwardingObjectStore(new DirectoryObjectStore(directory)) {
                            @Override
                            public void scan(String prefix, Consumer<ObjectInfo> visitor) {
                                if (!prefix.endsWith("/blocks/")) return;
                                listed.addAndGet(count);
                                segments.stream()
                                        .skip(1)
                                        .forEach(each ->
                                                visitor.accept(
                                                        new ObjectInfo(
                                                                each.key(), 1, Instant.EPOCH)));
                            }
                        });
        StoredManifest manifest = manifest(List.of(new ManifestBlock("main", 1, segments)));

        for (int i = 0; i < CHECKS; i++)
            assertThat(check.run(manifest))
                    .extracting(LostObject::key)
                    .containsExactly(segments.getFirst().key());
        assertThat(listed.getAndSet(0)).isLessThanOrEqualTo(CHECKS * 10_000);

        assertThat(check.run(manifest)).hasSize(1);
        assertThat(listed).as("the next full check").hasValue(count);
        assertThat(check.run(manifest(List.of()))).isEmpty();
    }

    private static StoredManifest manifest(List<ManifestBlock> blocks) {
        return new StoredManifest(
                "c", GROUP, EPOCH, 1, new Lsn(1), Instant.EPOCH, 1, List.of(), blocks);
    }
}
