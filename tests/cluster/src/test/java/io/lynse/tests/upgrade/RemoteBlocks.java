package io.lynse.tests.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.objectstore.layout.BucketReader;
import io.lynse.objectstore.layout.StoredManifest;
import io.lynse.objectstore.store.DirectoryObjectStore;
import io.lynse.testkit.process.EqualCluster;

import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Observes the log blocks and checkpoints of a cluster whose object store is a directory. */
final class RemoteBlocks {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private RemoteBlocks() {}

    /**
     * Waits until the store has new blocks, and the nodes have deleted their older segments. Each
     * stream must receive enough events to seal its open blocks.
     */
    static void awaitMore(EqualCluster cluster, Path store) {
        awaitMore(cluster, store, List.of());
    }

    /**
     * @param idle local segments that may remain, because their stream receives no further events
     */
    static void awaitMore(EqualCluster cluster, Path store, List<Path> idle) {
        Predicate<String> isBlock = path -> path.contains("/blocks/");
        List<Path> stored = files(store, isBlock);
        List<Path> local =
                localSegments(cluster).stream().filter(path -> !idle.contains(path)).toList();
        await().atMost(TIMEOUT)
                .pollInterval(Duration.ofSeconds(1))
                .untilAsserted(() -> {
                    assertThat(files(store, isBlock)).anyMatch(block -> !stored.contains(block));
                    assertThat(local).noneMatch(Files::exists);
                });
    }

    static List<Path> localSegments(EqualCluster cluster) {
        return files(
                cluster.directory().resolve("data"),
                path -> path.endsWith(".seg") && !path.contains("segment-cache"));
    }

    /** Returns whether any restore point has a pack. */
    static boolean hasPacks(Path store) {
        return restorePoints(store).anyMatch(StoredManifest::hasPacks);
    }

    static boolean hasCompressedManifest(Path store) {
        return restorePoints(store).anyMatch(StoredManifest::compressed);
    }

    static boolean hasBlockLists(Path store) {
        return restorePoints(store).anyMatch(manifest -> !manifest.blockLists().isEmpty());
    }

    /** Returns the streams that have a block with a summary in a restore point. */
    static List<String> summarizedStreams(Path store) {
        return restorePoints(store)
                .flatMap(manifest -> manifest.blocks().stream())
                .filter(block -> block.eventSegments().size() < block.segments().size())
                .map(StoredManifest.ManifestBlock::stream)
                .distinct()
                .toList();
    }

    private static Stream<StoredManifest> restorePoints(Path store) {
        var reader = new BucketReader(new DirectoryObjectStore(store));
        String cluster = reader.clusterIds().getFirst();
        return reader.groups(cluster).stream()
                .flatMap(group -> reader.restorePoint(cluster, group).stream());
    }

    static List<Path> files(Path directory, Predicate<String> selected) {
        return await().atMost(TIMEOUT)
                .ignoreException(UncheckedIOException.class) // a file vanished during the walk
                .until(
                        () -> {
                            try (Stream<Path> paths = Files.walk(directory)) {
                                return paths.filter(path -> selected.test(path.toString()))
                                        .toList();
                            }
                        },
                        Objects::nonNull);
    }
}
