package io.lynse.objectstore.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.objectstore.layout.BucketLayout;
import io.lynse.objectstore.layout.StoredManifest;
import io.lynse.objectstore.layout.StoredManifest.CheckpointFileInfo;
import io.lynse.objectstore.layout.StoredManifest.ManifestFile;
import io.lynse.objectstore.store.DirectoryObjectStore;
import io.lynse.objectstore.store.ForwardingObjectStore;
import io.lynse.objectstore.store.ObjectStore.ObjectInfo;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * A store with two manifests, a hundred files in use, and any number of generated files that are
 * garbage.
 */
final class GeneratedBucket extends ForwardingObjectStore {
    private static final ShardGroupId GROUP = new ShardGroupId("g");
    private static final Epoch EPOCH = new Epoch(1);
    private static final int FILES_IN_USE = 100;

    final List<Integer> batchSizes = new ArrayList<>();
    int fileListings;

    private final int garbageFiles;
    private final Set<String> inUse = new HashSet<>();

    GeneratedBucket(Path directory, int garbageFiles) {
        super(new DirectoryObjectStore(directory));
        this.garbageFiles = garbageFiles;
        List<ManifestFile> files =
                IntStream.range(0, FILES_IN_USE).mapToObj(GeneratedBucket::file).toList();
        files.forEach(file -> inUse.add(file.key()));
        for (int serial = 1; serial <= 2; serial++) {
            var manifest =
                    new StoredManifest(
                            "c",
                            GROUP,
                            EPOCH,
                            serial,
                            new Lsn(1),
                            Instant.EPOCH,
                            0,
                            files,
                            List.of());
            store.put(manifest.key(), manifest.encode());
        }
    }

    /**
     * Sweeps a bucket, and prints the number of deleted objects. The arguments are those of the
     * constructor.
     */
    public static void main(String[] args) {
        var bucket = new GeneratedBucket(Path.of(args[0]), Integer.parseInt(args[1]));
        System.out.println("deleted " + bucket.sweep(_ -> {}).result().get("objects"));
    }

    BackupReport sweep(Consumer<String> progress) {
        return new GarbageSweep(this, Duration.ZERO)
                .run("c", Instant.now().plusSeconds(60), progress);
    }

    private static ManifestFile file(int number) {
        var file =
                new CheckpointFileInfo(
                        "collections/1/_0_Lucene99HnswVectorsFormat_0", 1, 1, number);
        return new ManifestFile(file, BucketLayout.file("c", GROUP, EPOCH, 1, file));
    }

    @Override
    public List<ObjectInfo> list(String prefix) {
        var listing = new ArrayList<ObjectInfo>();
        scan(prefix, listing::add);
        return listing;
    }

    @Override
    public void scan(String prefix, Consumer<ObjectInfo> visitor) {
        if (file(0).key().startsWith(prefix)) {
            fileListings++;
            for (int i = 0; i < FILES_IN_USE + garbageFiles; i++) {
                visitor.accept(new ObjectInfo(file(i).key(), 1, Instant.ofEpochSecond(i)));
            }
        }
        store.scan(prefix, visitor);
    }

    @Override
    public void deleteAll(List<String> keys) {
        assertThat(keys).noneMatch(inUse::contains);
        boolean manifestsFirst = batchSizes.isEmpty();
        assertThat(keys).allMatch(key -> key.contains("/manifests/") == manifestsFirst);
        batchSizes.add(keys.size());
    }
}
