package io.lynse.objectstore.layout;

import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.objectstore.layout.BucketKey.BlockKey;
import io.lynse.objectstore.layout.BucketKey.FileKey;
import io.lynse.objectstore.store.ObjectStoreException;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The committed state of one shard group after one log entry. Storing a manifest publishes it, so
 * every object that it references must be stored first. {@link ObjectCodec} describes the format.
 *
 * @param epoch the epoch of the primary that uploaded the manifest
 * @param serial increases with every upload attempt of the epoch, and can have gaps
 * @param completeUntil the state contains every write that was acknowledged before this time. It is
 *     stored in milliseconds.
 * @param lastSequence the last event sequence number that the state has assigned, or 0
 * @param blocks every log block of the state, open or sealed, local or in the store. Garbage
 *     collection treats a block that is absent from this list as expired.
 * @param compressed whether the manifest and its copies are stored in the compressed format
 * @param unreadLists the {@link BlockList}s among the files whose blocks are absent from {@code
 *     blocks}. A primary stores a manifest with all lists unread. {@link BucketReader} reads them,
 *     so that only the missing and corrupt ones remain.
 * @param formatLevel the finalized format level of the uploader, or 0 if it is not recorded
 */
public record StoredManifest(
        String cluster,
        ShardGroupId group,
        Epoch epoch,
        long serial,
        Lsn lsn,
        Instant completeUntil,
        long lastSequence,
        List<ManifestFile> files,
        List<ManifestBlock> blocks,
        boolean compressed,
        List<ManifestFile> unreadLists,
        int formatLevel) {

    /**
     * One file of a checkpoint, with the fields of the storage module's {@code CheckpointFile}.
     *
     * @param path the path relative to the data directory
     * @param checksummedBytes the length of the prefix that the checksum covers
     */
    public record CheckpointFileInfo(String path, long bytes, long checksummedBytes, int crc32) {
        public CheckpointFileInfo {
            if (checksummedBytes < 0 || checksummedBytes > bytes) {
                throw new IllegalArgumentException("invalid lengths for the file " + path);
            }
        }

        public boolean isCatalog() {
            return path.equals("catalog");
        }

        public boolean isBlockList() {
            return path.startsWith(BlockList.DIRECTORY);
        }
    }

    /**
     * A file of the checkpoint, and its place in the store. A <i>pack</i> is an object that
     * consists of several files.
     *
     * @param offset the position of the file in the object
     * @param objectBytes the length of the whole object
     */
    public record ManifestFile(CheckpointFileInfo file, String key, long offset, long objectBytes) {
        /** Creates the entry of a file that is an object of its own. */
        public ManifestFile(CheckpointFileInfo file, String key) {
            this(file, key, 0, file.bytes());
        }

        public ManifestFile {
            if (offset < 0 || objectBytes < file.bytes() || offset > objectBytes - file.bytes()) {
                throw new IllegalArgumentException(file.path() + " is outside its object " + key);
            }
            if (!(BucketLayout.parse(key).orElse(null) instanceof FileKey)) {
                throw new IllegalArgumentException("not the key of a checkpoint file: " + key);
            }
        }

        /** Returns whether this is the file without which no other file can be restored. */
        public boolean isCatalog() {
            return file.isCatalog();
        }

        public boolean isPacked() {
            return objectBytes != file.bytes();
        }

        public ReferencedObject object() {
            return new ReferencedObject(key, objectBytes, List.of(range()));
        }

        private ChecksummedRange range() {
            return new ChecksummedRange(offset, file.checksummedBytes(), file.crc32());
        }
    }

    /**
     * A log block.
     *
     * @param segments the block's objects in the store, with any summary last. The list is empty if
     *     the block is local, in which case its events are in the manifest's files.
     */
    public record ManifestBlock(String stream, long firstSequence, List<ManifestSegment> segments) {
        public ManifestBlock {
            segments = List.copyOf(segments);
        }

        /** Returns the segments without the summary, whose loss only makes queries slower. */
        public List<ManifestSegment> eventSegments() {
            return segments.stream()
                    .filter(each -> !BucketLayout.isBlockSummary(each.key()))
                    .toList();
        }

        public boolean isLocal() {
            return segments.isEmpty();
        }
    }

    /**
     * One segment of a block in the store.
     *
     * @param key the key, which is under another cluster's prefix if the block was restored
     * @param crc32 the CRC-32 of the whole object
     */
    public record ManifestSegment(String key, long bytes, int crc32) {
        public ManifestSegment {
            if (!(BucketLayout.parse(key).orElse(null) instanceof BlockKey)) {
                throw new IllegalArgumentException("not the key of a block segment: " + key);
            }
        }

        public ReferencedObject object() {
            return new ReferencedObject(key, bytes, bytes, crc32);
        }
    }

    /** A part of an object, and its CRC-32. */
    public record ChecksummedRange(long offset, long bytes, int crc32) {}

    /** A file, a pack or a block segment, with the ranges that verify it in ascending order. */
    public record ReferencedObject(String key, long bytes, List<ChecksummedRange> ranges) {
        public ReferencedObject {
            ranges =
                    ranges.stream()
                            .sorted(Comparator.comparingLong(ChecksummedRange::offset))
                            .toList();
        }

        public ReferencedObject(String key, long bytes, long checksummedBytes, int crc32) {
            this(key, bytes, List.of(new ChecksummedRange(0, checksummedBytes, crc32)));
        }
    }

    public StoredManifest {
        if (serial < 0 || lastSequence < 0) {
            throw new IllegalArgumentException(
                    "the serial and the last sequence number must not be negative");
        }
        completeUntil = Instant.ofEpochMilli(completeUntil.toEpochMilli());
        files = List.copyOf(files);
        blocks = List.copyOf(blocks);
        unreadLists = List.copyOf(unreadLists);
    }

    /** Creates a manifest that is stored uncompressed. */
    public StoredManifest(
            String cluster,
            ShardGroupId group,
            Epoch epoch,
            long serial,
            Lsn lsn,
            Instant completeUntil,
            long lastSequence,
            List<ManifestFile> files,
            List<ManifestBlock> blocks) {
        this(
                cluster,
                group,
                epoch,
                serial,
                lsn,
                completeUntil,
                lastSequence,
                files,
                blocks,
                false,
                List.of(),
                0);
    }

    public StoredManifest withCompression(boolean enabled) {
        return new StoredManifest(
                cluster,
                group,
                epoch,
                serial,
                lsn,
                completeUntil,
                lastSequence,
                files,
                blocks,
                enabled,
                unreadLists,
                formatLevel);
    }

    /** Records the level. Release 0.7.0 cannot read such a manifest, which is always compressed. */
    public StoredManifest withFormatLevel(int level) {
        return new StoredManifest(
                cluster,
                group,
                epoch,
                serial,
                lsn,
                completeUntil,
                lastSequence,
                files,
                blocks,
                true,
                unreadLists,
                level);
    }

    public StoredManifest withCompleteUntil(Instant time) {
        return new StoredManifest(
                cluster,
                group,
                epoch,
                serial,
                lsn,
                time,
                lastSequence,
                files,
                blocks,
                compressed,
                unreadLists,
                formatLevel);
    }

    /** Returns the files that are {@link BlockList}s. */
    public List<ManifestFile> blockLists() {
        return files.stream().filter(each -> each.file().isBlockList()).toList();
    }

    /** Adds the blocks of some lists, and replaces the {@link #unreadLists}. */
    public StoredManifest withListedBlocks(
            Collection<ManifestBlock> listed, List<ManifestFile> unread) {
        List<ManifestBlock> all =
                Stream.concat(blocks.stream(), listed.stream())
                        .sorted(
                                Comparator.comparing(ManifestBlock::stream)
                                        .thenComparingLong(ManifestBlock::firstSequence))
                        .toList();
        return new StoredManifest(
                cluster,
                group,
                epoch,
                serial,
                lsn,
                completeUntil,
                lastSequence,
                files,
                all,
                compressed,
                unread,
                formatLevel);
    }

    /** Returns the manifest without the lists whose blocks it contains. */
    StoredManifest withoutReadLists() {
        List<ManifestFile> needed =
                files.stream()
                        .filter(each -> !each.file().isBlockList() || unreadLists.contains(each))
                        .toList();
        return new StoredManifest(
                cluster,
                group,
                epoch,
                serial,
                lsn,
                completeUntil,
                lastSequence,
                needed,
                blocks,
                compressed,
                unreadLists,
                formatLevel);
    }

    /**
     * Checks that {@link #blocks} and {@link #objects} are complete.
     *
     * @throws ObjectStoreException CORRUPT if a block list is unread
     */
    public void requireAllBlocks() {
        if (unreadLists.isEmpty()) return;
        throw new ObjectStoreException(
                ObjectStoreException.StoreFailure.CORRUPT,
                "the log blocks of the manifest "
                        + key()
                        + " are unknown, because the object "
                        + unreadLists.getFirst().key()
                        + " is missing or corrupt. Put an intact copy back, or wait until the"
                        + " primary has stored a new list; sweeps resume one grace period after"
                        + " that",
                null);
    }

    public String key() {
        return BucketLayout.manifest(cluster, group, epoch, serial);
    }

    /** Returns the manifest for a restore that leaves out some writes after the given time. */
    public StoredManifest completeAtMostUntil(Instant limit) {
        return limit.isBefore(completeUntil) ? withCompleteUntil(limit) : this;
    }

    /** Returns the entry up to which the files have no erased rows. */
    public Lsn erasedLsn() {
        return erasedLsn(files);
    }

    /** Like {@link #erasedLsn()}. Every upload stores a new catalog, whose key has that LSN. */
    public static Lsn erasedLsn(List<ManifestFile> files) {
        return files.stream()
                .filter(ManifestFile::isCatalog)
                .map(each -> BucketLayout.erasedLsn(each.key()))
                .findFirst()
                .orElse(Lsn.NONE);
    }

    public boolean hasPacks() {
        return files.stream().anyMatch(ManifestFile::isPacked);
    }

    /** Groups files by their object, in the order of each object's first file. */
    public static List<List<ManifestFile>> byObject(List<ManifestFile> files) {
        return List.copyOf(
                files.stream()
                        .collect(
                                Collectors.groupingBy(
                                        ManifestFile::key, LinkedHashMap::new, Collectors.toList()))
                        .values());
    }

    /** Returns each file or pack once, followed by the segments of the blocks in the store. */
    public List<ReferencedObject> objects() {
        var objects = new ArrayList<ReferencedObject>();
        for (List<ManifestFile> members : byObject(files)) {
            ManifestFile first = members.getFirst();
            objects.add(
                    new ReferencedObject(
                            first.key(),
                            first.objectBytes(),
                            members.stream().map(ManifestFile::range).toList()));
        }
        blocks.forEach(block -> block.segments().forEach(segment -> objects.add(segment.object())));
        return objects;
    }

    /** Returns the total size of the referenced objects. */
    public long bytes() {
        return objects().stream().mapToLong(ReferencedObject::bytes).sum();
    }

    public byte[] encode() {
        return ObjectCodec.encode(this);
    }

    /**
     * Decodes a manifest.
     *
     * @param location the origin of the bytes, for error messages
     * @throws ObjectStoreException if the bytes are corrupt or have a newer format version
     */
    public static StoredManifest decode(byte[] bytes, String location) {
        return ObjectCodec.decodeManifest(bytes, location);
    }
}
