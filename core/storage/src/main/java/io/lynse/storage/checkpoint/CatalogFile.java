package io.lynse.storage.checkpoint;

import com.google.protobuf.InvalidProtocolBufferException;

import io.lynse.model.Checksums;
import io.lynse.model.blob.SavedObjectChange;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.version.ProductVersion;
import io.lynse.storage.apply.AppliedState;
import io.lynse.storage.apply.Applier;
import io.lynse.storage.dataset.DatasetCatalog;
import io.lynse.storage.dataset.DatasetFormat;
import io.lynse.storage.dataset.StoredCollection;
import io.lynse.storage.dedup.CachedResultCodec;
import io.lynse.storage.dedup.DeduplicationTable;
import io.lynse.storage.directory.AtomicFile;
import io.lynse.storage.directory.CorruptReplicaException;
import io.lynse.storage.directory.StorageOpenException;
import io.lynse.wire.v1.CatalogCollection;
import io.lynse.wire.v1.CatalogState;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * The catalog file, which is always replaced atomically. Numbers are little-endian.
 *
 * <pre>
 * byte size
 *    0    8  "LYNSECAT"
 *    8    4  format version: 9 if a vector was ever removed,
 *            else 8 if a hidden collection was ever created,
 *            else 7 if the access of a generation was ever set,
 *            else 6 if an entry of format level 7 was applied,
 *            else 5 if it has retention rules or saved objects,
 *            else 4 if row changes were used, else 3 if attachments were
 *            used, else 2 if the reserved collection exists, else 1
 *   12    4  CRC32C of the remaining bytes
 *   16    n  CatalogState message
 * </pre>
 */
public final class CatalogFile {

    /**
     * @param flushedLsns for each collection, the LSN up to which its files contain all entries
     * @param logFrom in a pinned catalog, the first log entry that it needs
     * @param commits in a pinned catalog, the generation of each collection's Lucene commit, or 0
     *     if it has none
     */
    public record Content(
            Applier.Image applied,
            Map<CollectionId, Lsn> flushedLsns,
            Lsn logFrom,
            Map<CollectionId, Long> commits) {

        public AppliedState state() {
            return applied.state();
        }

        /**
         * Returns the LSN up to which the catalog and the files of all collections contain every
         * entry.
         */
        public Lsn covered() {
            return state().catalog()
                    .coveredByAll(state().lsn(), id -> flushedLsns.getOrDefault(id, Lsn.NONE));
        }
    }

    private static final byte[] MAGIC = "LYNSECAT".getBytes(StandardCharsets.US_ASCII);
    private static final int VERSION = 1;
    // A build that ignored the reserved collection would delete its files as orphans.
    private static final int VERSION_WITH_RESERVED_COLLECTION = 2;
    // A build without attachments would drop them from every row that it rewrites.
    private static final int VERSION_WITH_ATTACHMENTS = 3;
    // A build without row changes could not replay them for a collection that lags the catalog.
    private static final int VERSION_WITH_ROW_CHANGES = 4;
    // A build without retention rules would delete the streams that a rule keeps longer.
    // A build without saved objects would not recognize their collection.
    private static final int VERSION_WITH_LOG_LIFECYCLE = 5;
    // A build without multivectors would drop them from every row that it rewrites.
    private static final int VERSION_WITH_SCORERS = 6;
    // A build without generations would accept the writes to a sealed collection.
    private static final int VERSION_WITH_GENERATIONS = 7;
    // A build without hidden collections would take their names for corruption.
    private static final int VERSION_WITH_HIDDEN_COLLECTIONS = 8;
    // A build without removed vectors would take their segments for corruption.
    private static final int VERSION_WITH_REMOVED_VECTORS = 9;
    private static final int HEADER_BYTES = 16;

    private final Path file;
    private final DatasetFormat format;
    private volatile int writtenBytes;

    public CatalogFile(Path file, DatasetFormat format) {
        this.file = file;
        this.format = format;
    }

    /**
     * @throws java.io.UncheckedIOException on an I/O error
     */
    void write(Applier.Image applied, Function<CollectionId, Lsn> flushedLsn) {
        write(applied, flushedLsn, Lsn.NONE, _ -> 0L);
    }

    /**
     * Writes the catalog with the additional fields of a pinned checkpoint. See {@link Content}.
     */
    void write(
            Applier.Image applied,
            Function<CollectionId, Lsn> flushedLsn,
            Lsn logFrom,
            Function<CollectionId, Long> commit) {
        byte[] content = encode(applied, flushedLsn, logFrom, commit);
        AtomicFile.write(file, content);
        writtenBytes = content.length;
    }

    /** Returns the size of the last catalog that this object has written, or 0. */
    int writtenBytes() {
        return writtenBytes;
    }

    /** Encodes a catalog file. */
    public static byte[] encode(
            Applier.Image applied,
            Function<CollectionId, Lsn> flushedLsn,
            Lsn logFrom,
            Function<CollectionId, Long> commit) {
        AppliedState state = applied.state();
        var out =
                CatalogState.newBuilder()
                        .setLsn(state.lsn().value())
                        .setLargestStamp(state.largestStamp())
                        .setLogFromLsn(logFrom.value());
        state.catalog().writeTo(out);
        for (CatalogCollection.Builder each : out.getCollectionsBuilderList()) {
            var id = new CollectionId(each.getCollectionId());
            each.setFoldedLsn(flushedLsn.apply(id).value()).setCommitGeneration(commit.apply(id));
        }
        applied.deduplicationTable()
                .results()
                .forEach(each -> out.addRemembered(CachedResultCodec.encode(each)));
        applied.deduplicationTable().skipped().forEach(lsn -> out.addRepeats(lsn.value()));
        CatalogState message = out.build();
        byte[] body = message.toByteArray();
        ByteBuffer content =
                ByteBuffer.allocate(HEADER_BYTES + body.length).order(ByteOrder.LITTLE_ENDIAN);
        return content.put(MAGIC)
                .putInt(versionOf(message))
                .putInt(Checksums.crc32c(body, 0, body.length))
                .put(body)
                .array();
    }

    /**
     * Reads the catalog. Returns an empty catalog if the file does not exist.
     *
     * @throws CorruptReplicaException if the file is corrupt
     * @throws StorageOpenException if a newer version of Lynse wrote it
     */
    public Content read() {
        return readIfExists().orElseGet(this::emptyContent);
    }

    Optional<Content> readIfExists() {
        return AtomicFile.read(file).map(this::parse);
    }

    private Content emptyContent() {
        var state = new AppliedState(Lsn.NONE, format.emptyCatalog(), 0);
        return new Content(
                new Applier.Image(state, DeduplicationTable.Image.EMPTY),
                Map.of(),
                Lsn.NONE,
                Map.of());
    }

    private Content parse(byte[] content) {
        if (content.length < HEADER_BYTES
                || !Arrays.equals(content, 0, MAGIC.length, MAGIC, 0, MAGIC.length)) {
            throw corrupt("invalid file header");
        }
        ByteBuffer header =
                ByteBuffer.wrap(content).order(ByteOrder.LITTLE_ENDIAN).position(MAGIC.length);
        int version = header.getInt();
        if (version < VERSION || version > VERSION_WITH_REMOVED_VECTORS) {
            throw new StorageOpenException(
                    ProductVersion.cannotRead("the catalog " + file, version));
        }
        byte[] body = Arrays.copyOfRange(content, HEADER_BYTES, content.length);
        if (header.getInt() != Checksums.crc32c(body, 0, body.length))
            throw corrupt("checksum mismatch");
        CatalogState state;
        try {
            state = CatalogState.parseFrom(body);
        } catch (InvalidProtocolBufferException invalid) {
            throw corrupt(String.valueOf(invalid.getMessage()));
        }
        // The checksum does not cover the version.
        if (version != versionOf(state))
            throw corrupt("the content does not have format version " + version);
        if (hasReservedCollection(state) && !format.storesReservedCollection()) {
            throw new StorageOpenException(
                    "the catalog "
                            + file
                            + " has format version "
                            + version
                            + " and lists log streams, which this build does not support; run a"
                            + " newer version of Lynse");
        }
        try {
            return content(state);
        } catch (RuntimeException invalid) {
            throw corrupt(String.valueOf(invalid.getMessage()));
        }
    }

    /** Returns the oldest version that can represent the content. */
    private static int versionOf(CatalogState state) {
        if (state.getUsesRemovedVectors()) return VERSION_WITH_REMOVED_VECTORS;
        if (state.getUsesHiddenCollections()) return VERSION_WITH_HIDDEN_COLLECTIONS;
        if (state.getUsesGenerations()) return VERSION_WITH_GENERATIONS;
        if (state.getUsesScorers()) return VERSION_WITH_SCORERS;
        if (state.getLogSettings().getRulesCount() > 0) return VERSION_WITH_LOG_LIFECYCLE;
        if (hasSavedObjects(state)) return VERSION_WITH_LOG_LIFECYCLE;
        if (state.getUsesRowChanges() || hasAliasesOrProperties(state))
            return VERSION_WITH_ROW_CHANGES;
        if (state.getUsesAttachments()) return VERSION_WITH_ATTACHMENTS;
        return hasReservedCollection(state) ? VERSION_WITH_RESERVED_COLLECTION : VERSION;
    }

    /** An older release would drop aliases and properties at its next checkpoint. */
    private static boolean hasAliasesOrProperties(CatalogState state) {
        return state.getCollectionsList().stream()
                .anyMatch(each -> each.getAliasesCount() > 0 || each.getPropertiesCount() > 0);
    }

    private static boolean hasSavedObjects(CatalogState state) {
        return state.getCollectionsList().stream()
                .anyMatch(each -> each.getCollectionId() == SavedObjectChange.COLLECTION.value());
    }

    private static boolean hasReservedCollection(CatalogState state) {
        return state.getCollectionsList().stream()
                .anyMatch(each -> each.getCollectionId() == StoredCollection.RESERVED_ID.value());
    }

    /** Durably deletes the file if it exists. */
    public void delete() {
        AtomicFile.delete(file);
    }

    private Content content(CatalogState state) {
        var flushedLsns = new HashMap<CollectionId, Lsn>();
        var commits = new HashMap<CollectionId, Long>();
        for (CatalogCollection each : state.getCollectionsList()) {
            var id = new CollectionId(each.getCollectionId());
            flushedLsns.put(id, new Lsn(each.getFoldedLsn()));
            commits.put(id, each.getCommitGeneration());
        }
        DatasetCatalog catalog = format.decodeCatalog(state);
        var applied = new AppliedState(new Lsn(state.getLsn()), catalog, state.getLargestStamp());
        var deduplicationTable =
                new DeduplicationTable.Image(
                        state.getRememberedList().stream().map(CachedResultCodec::decode).toList(),
                        state.getRepeatsList().stream().map(Lsn::new).toList());
        return new Content(
                new Applier.Image(applied, deduplicationTable),
                flushedLsns,
                new Lsn(state.getLogFromLsn()),
                commits);
    }

    private CorruptReplicaException corrupt(String reason) {
        return new CorruptReplicaException("the catalog " + file + " is corrupt (" + reason + ")");
    }
}
