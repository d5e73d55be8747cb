package io.lynse.shard.backup;

import io.lynse.engine.Engine;
import io.lynse.engine.EngineSettings;
import io.lynse.error.IoErrors;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.files.FileTrees;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.wire.ImageWire;
import io.lynse.model.collection.CollectionStats;
import io.lynse.model.version.FormatLevel;
import io.lynse.objectstore.backup.BackupCatalog;
import io.lynse.objectstore.backup.BackupReport;
import io.lynse.objectstore.layout.BucketReader;
import io.lynse.objectstore.layout.DeploymentKind;
import io.lynse.objectstore.layout.EncodedBackup;
import io.lynse.objectstore.layout.StoredBackup;
import io.lynse.objectstore.layout.StoredImage;
import io.lynse.objectstore.layout.StoredManifest;
import io.lynse.objectstore.store.ObjectStore;
import io.lynse.shard.stream.StreamServices;
import io.lynse.shard.upload.SingleUpload;
import io.lynse.shard.upload.UploadTarget;
import io.lynse.storage.directory.DataDirectory;
import io.lynse.storage.directory.StorageOpenException;
import io.lynse.storage.transfer.CheckpointLease;
import io.lynse.wire.v1.MetadataCollection;
import io.lynse.wire.v1.MetadataImage;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Turns copies of a cluster's data directories into a backup. Recovery modifies a directory, so
 * each copy is duplicated in a scratch directory first. The backup is stored under a new cluster
 * id, because the source cluster may still write to its own prefix.
 */
public final class CopyImport {

    /** The parts of a data directory that are not the member's rows and events. */
    private static final Set<String> SKIPPED =
            Set.of(
                    DataDirectory.SNAPSHOT_ROOT,
                    "metadata",
                    "segment-cache",
                    "warm-up",
                    "lost+found");

    private final ObjectStore store;
    private final Path scratch;

    public CopyImport(ObjectStore store, Path scratch) {
        this.store = store;
        this.scratch = scratch;
    }

    /**
     * Creates the backup.
     *
     * @throws LynseException if the name is in use, a group has no copy, or a copy is unusable
     */
    public BackupReport run(String name, List<Path> directories, Consumer<String> progress) {
        var catalog = new BackupCatalog(store);
        catalog.requireUnused(name);
        CopySelection selection = CopySelection.of(find(directories));
        String cluster = UUID.randomUUID().toString();
        var manifests = new ArrayList<StoredManifest>();
        var collections = new ArrayList<CollectionStats>();
        for (MemberCopy copy : selection.copies()) {
            progress.accept(
                    "importing shard group %s from %s (checkpoint of %s)"
                            .formatted(copy.group(), copy.directory(), copy.taken()));
            try {
                manifests.add(upload(copy, cluster, collections));
            } catch (IOException
                    | UncheckedIOException
                    | StorageOpenException
                    | LynseException failed) {
                throw unusable(
                        "cannot import " + copy.directory() + ": " + IoErrors.describe(failed),
                        failed);
            }
        }
        StoredImage image = image(selection.image(), cluster, collections);
        BackupReport created =
                catalog.publish(
                        EncodedBackup.of(
                                new StoredBackup(cluster, name, Instant.now(), image, manifests)));
        var lines = new ArrayList<>(leftOut(selection.image(), collections));
        lines.addAll(created.lines());
        return new BackupReport(lines, created.result(), null);
    }

    private static List<MemberCopy> find(List<Path> directories) {
        var found = new ArrayList<MemberCopy>();
        try {
            for (Path directory : directories) found.addAll(MemberCopy.findIn(directory));
        } catch (IOException | UncheckedIOException failed) {
            throw unusable(IoErrors.describe(failed), failed);
        }
        return found;
    }

    /** Uploads one group, and adds its collections to the list. */
    private StoredManifest upload(
            MemberCopy copy, String cluster, List<CollectionStats> collections) throws IOException {
        Path work = Files.createTempDirectory(Files.createDirectories(scratch), "lynse-import-");
        try {
            duplicate(copy.directory(), work);
            EngineSettings settings = EngineSettings.builder(work).warmUp(false).build();
            try (var streams = new StreamServices(StreamServices.Options.DEFAULT);
                    Engine engine = Engine.open(settings, streams.format());
                    CheckpointLease lease = engine.storage().leaseCheckpoint(engine.nodeId())) {
                engine.catalog()
                        .generations()
                        .forEach(each -> collections.add(engine.generations().stats(each.id())));
                var target =
                        new UploadTarget(
                                cluster, copy.group(), copy.image().group(copy.group()).epoch());
                StoredManifest manifest =
                        SingleUpload.run(
                                store, target, lease, copy.taken(), copy.image().formatLevel());
                requireBlocks(manifest);
                return manifest;
            }
        } finally {
            FileTrees.delete(work);
        }
    }

    private static void duplicate(Path from, Path to) throws IOException {
        try (Stream<Path> entries = Files.list(from)) {
            for (Path entry : entries.toList()) {
                if (SKIPPED.contains(String.valueOf(entry.getFileName()))) continue;
                try (Stream<Path> files = Files.walk(entry, FileVisitOption.FOLLOW_LINKS)) {
                    for (Path file : files.toList())
                        duplicateEntry(file, to.resolve(from.relativize(file)));
                }
            }
        }
    }

    /** Does not copy permissions, because a backup is often read-only. */
    private static void duplicateEntry(Path from, Path to) throws IOException {
        if (Files.isDirectory(from)) {
            Files.createDirectory(to);
            return;
        }
        try (InputStream in = Files.newInputStream(from)) {
            Files.copy(in, to);
        }
    }

    private void requireBlocks(StoredManifest manifest) throws IOException {
        List<String> keys =
                manifest.blocks().stream()
                        .flatMap(block -> block.eventSegments().stream())
                        .map(StoredManifest.ManifestSegment::key)
                        .toList();
        Set<String> missing = new BucketReader(store).missingKeys(keys);
        if (missing.isEmpty()) return;
        throw new IOException(
                "it needs the log block "
                        + store.locate(missing.iterator().next())
                        + ", which does not exist; use the object store of the source cluster");
    }

    /**
     * A copy also has the rows that were written after its checkpoint. Their ids must not be
     * generated again, and they may have fixed a collection's dimension.
     */
    private static StoredImage image(
            ClusterImage source, String cluster, List<CollectionStats> collections) {
        MetadataImage.Builder image = ImageWire.image(source).toBuilder().setClusterId(cluster);
        Map<Long, List<CollectionStats>> byId =
                collections.stream()
                        .collect(Collectors.groupingBy(each -> each.info().id().value()));
        for (MetadataCollection.Builder collection : image.getCollectionsBuilderList()) {
            for (CollectionStats stored : byId.getOrDefault(collection.getId(), List.of())) {
                long afterLargest = Math.min(stored.largestIntId(), Long.MAX_VALUE - 1) + 1;
                collection.setNextId(Math.max(collection.getNextId(), afterLargest));
                if (collection.getDimension() == 0)
                    collection.setDimension(stored.info().dimension());
            }
        }
        return new StoredImage(
                cluster,
                source.metaEpoch(),
                Instant.now(),
                source.topology() == null
                        ? DeploymentKind.CLUSTER_JSON
                        : DeploymentKind.EQUAL_NODES,
                List.copyOf(source.groups().keySet()),
                image.build().toByteString(),
                source.formatLevel() >= FormatLevel.MANY_COLLECTIONS.number());
    }

    private static List<String> leftOut(ClusterImage image, List<CollectionStats> collections) {
        return collections.stream()
                .filter(each -> each.info().id().value() >= image.nextCollectionId())
                .map(each ->
                        "warning: the collection "
                                + each.info().name()
                                + " was created after the last /checkpoint, and is not part"
                                + " of the backup; a restore needs --accept-data-loss")
                .distinct()
                .toList();
    }

    private static LynseException unusable(String reason, Exception cause) {
        return new LynseException(LynseError.invalid("from-copy", reason), cause);
    }
}
