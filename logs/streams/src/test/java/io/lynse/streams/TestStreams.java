package io.lynse.streams;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;

import io.lynse.events.model.EventBatch;
import io.lynse.events.model.EventBatchWriter;
import io.lynse.events.model.FieldType;
import io.lynse.events.model.LogEvent;
import io.lynse.model.cluster.Epoch;
import io.lynse.objectstore.store.ObjectStore;
import io.lynse.query.source.ChunkReader;
import io.lynse.query.source.EventChunk;
import io.lynse.query.source.EventView;
import io.lynse.query.source.StreamSummary;
import io.lynse.storage.LocalReplica;
import io.lynse.storage.StorageSettings;
import io.lynse.storage.dataset.Dataset;
import io.lynse.storage.dataset.StateChecksum;
import io.lynse.storage.dataset.StoredCollection;
import io.lynse.storage.disk.DiskSpace;
import io.lynse.storage.disk.Watermarks;
import io.lynse.storage.entry.ApplyResult;
import io.lynse.storage.entry.ParsedEntry;
import io.lynse.storage.entry.WriteId;
import io.lynse.storage.log.LogSettings;
import io.lynse.storage.log.RetentionLimits;
import io.lynse.storage.resource.StorageResources;
import io.lynse.storage.transfer.CheckpointLease;
import io.lynse.storage.transfer.CheckpointReceiver;
import io.lynse.storage.transfer.IncomingFiles;
import io.lynse.streams.remote.SegmentCache;
import io.lynse.streams.segment.Compression;
import io.lynse.wire.v1.AppendEvents;
import io.lynse.wire.v1.ApplyRetention;
import io.lynse.wire.v1.DeleteEvents;
import io.lynse.wire.v1.DropStream;
import io.lynse.wire.v1.EntryType;
import io.lynse.wire.v1.ExpireBlocks;
import io.lynse.wire.v1.RecordRemoteBlock;
import io.lynse.wire.v1.SealBlocks;
import io.lynse.wire.v1.StreamBatch;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/** A replica that has only log streams, with small segments and a disk whose free space is set. */
final class TestStreams implements AutoCloseable {
    static final StreamSettings SMALL = new StreamSettings(Compression.LZ4, 4096, 16_384);
    static final StreamSettings LARGE = StreamSettings.defaults(Compression.ZSTD);
    static final long PLENTY = 1L << 40;
    static final long CURRENT_ERASURE = -1;

    private static final AtomicLong WRITE_IDS = new AtomicLong();

    final AtomicLong freeBytes = new AtomicLong(PLENTY);
    final StreamResources resources;
    RetentionLimits retention = RetentionLimits.DEFAULT;
    Duration checkpointInterval = Duration.ofDays(1);
    private final StorageResources storage = new StorageResources(0, Duration.ofDays(1));
    private final Path directory;
    private @Nullable LocalReplica replica;

    TestStreams(Path directory, StreamSettings settings) {
        this(directory, settings, SegmentCache.withoutStore());
    }

    TestStreams(Path directory, StreamSettings settings, SegmentCache cache) {
        this.directory = directory;
        resources = new StreamResources(settings, cache);
    }

    /** Returns the replica, and opens it if it is not open. */
    LocalReplica replica() {
        if (replica != null) return replica;
        var space =
                new DiskSpace() {
                    @Override
                    public long freeBytes() {
                        return freeBytes.get();
                    }

                    @Override
                    public long totalBytes() {
                        return PLENTY;
                    }
                };
        var log = new LogSettings(32 << 10, 8 << 10, 1 << 20, Duration.ofMillis(20));
        var settings =
                new StorageSettings(
                        directory,
                        log,
                        retention,
                        64 << 20,
                        Duration.ofMinutes(1),
                        checkpointInterval,
                        Long.MAX_VALUE,
                        space,
                        new Watermarks(2 << 20, 1 << 20));
        replica = LocalReplica.open(settings, new StreamFormat(resources), storage);
        return replica;
    }

    StreamDataset dataset() {
        return replica().requireStore().dataset(StreamDataset.class);
    }

    static StreamBatch batch(String stream, List<String> lines) {
        var writer = new EventBatchWriter();
        for (String line : lines) {
            writer.add(event(line));
        }
        return StreamBatch.newBuilder()
                .setStream(stream)
                .setEvents(ByteString.copyFrom(writer.toBytes()))
                .build();
    }

    static LogEvent event(String line) {
        return new LogEvent()
                .reset(line)
                .setTime(line.length())
                .set("host", FieldType.STRING, "web");
    }

    static ByteString newWriteId() {
        return new WriteId(1, WRITE_IDS.incrementAndGet()).toBytes();
    }

    static AppendEvents.Builder entry(long arrivalMillis, long blockBytesMax) {
        return AppendEvents.newBuilder()
                .setWriteId(newWriteId())
                .setArrivalMillis(arrivalMillis)
                .setBlockBytesMax(blockBytesMax);
    }

    private static boolean hasLabelSets(AppendEvents append) {
        return append.getStreamsList().stream()
                .anyMatch(
                        batch -> EventBatch.parse(batch.getEvents().toByteArray()).hasLabelSets());
    }

    static ParsedEntry parse(MessageLite message) {
        EntryType type =
                switch (message) {
                    case AppendEvents append
                            when append.getStreamsMax() > 0 && hasLabelSets(append) ->
                            EntryType.APPEND_EVENTS_WITH_LABEL_SETS;
                    case AppendEvents append when append.getStreamsMax() > 0 ->
                            EntryType.APPEND_EVENTS_WITH_LIMIT;
                    case AppendEvents append ->
                            append.getStreamsList().stream()
                                            .allMatch(batch -> batch.getIds().isEmpty())
                                    ? EntryType.APPEND_EVENTS
                                    : EntryType.APPEND_EVENTS_WITH_IDS;
                    case RecordRemoteBlock block ->
                            block.getDeletionLsn() == 0
                                    ? EntryType.RECORD_REMOTE_BLOCK
                                    : EntryType.REPLACE_REMOTE_BLOCK;
                    case DeleteEvents _ -> EntryType.DELETE_EVENTS;
                    case DropStream _ -> EntryType.DROP_STREAM;
                    case ApplyRetention _ -> EntryType.APPLY_RETENTION;
                    case SealBlocks _ -> EntryType.SEAL_BLOCKS;
                    default -> EntryType.EXPIRE_BLOCKS;
                };
        return StreamEntries.parse(type.getNumber(), 1, ByteBuffer.wrap(message.toByteArray()));
    }

    /** A deletion with {@link #CURRENT_ERASURE} gets the replica's last erasure LSN. */
    ApplyResult.Result submit(MessageLite message) {
        if (message instanceof DeleteEvents delete && delete.getErasureLsn() == CURRENT_ERASURE)
            return submit(
                    delete.toBuilder()
                            .setErasureLsn(dataset().files().erasure().upTo().value())
                            .build());
        return replica().requireStore().submit(new Epoch(1), parse(message)).join().result();
    }

    void append(String stream, String... lines) {
        append(1, Long.MAX_VALUE, stream, lines);
    }

    void append(long arrivalMillis, long blockBytesMax, String stream, String... lines) {
        assertThat(
                        submit(
                                entry(arrivalMillis, blockBytesMax)
                                        .addStreams(batch(stream, List.of(lines)))
                                        .build()))
                .isEqualTo(new ApplyResult.EventsAppended(lines.length));
    }

    void expire(long beforeMillis) {
        submit(ExpireBlocks.newBuilder().setArrivedBeforeMillis(beforeMillis).build());
    }

    /** Uploads the blocks that are ready, and returns their entries without submitting them. */
    List<RecordRemoteBlock> upload(ObjectStore store) {
        var entries = new ArrayList<RecordRemoteBlock>();
        try {
            for (BlockUpload upload : dataset().readyUploads()) {
                RecordRemoteBlock entry =
                        upload.run(
                                store,
                                id -> "blocks/" + Long.toHexString(id),
                                new BlockUpload.Progress());
                if (entry != null) entries.add(entry);
            }
            for (BlockRewrite rewrite : dataset().readyRewrites())
                entries.add(rewrite.run(store, id -> "blocks/" + Long.toHexString(id)));
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
        return entries;
    }

    /** Takes a checkpoint and pins it. */
    void pinCheckpoint() {
        replica().requireStore().pinCheckpoint();
    }

    /** Returns each event as its sequence number and raw line, in sequence order. */
    static List<String> events(EventView view, String stream) {
        var chunks = new ArrayList<>(view.chunks(stream, Long.MIN_VALUE, Long.MAX_VALUE, 0));
        chunks.sort(Comparator.comparingLong(EventChunk::firstSequence));
        var events = new ArrayList<String>();
        for (EventChunk chunk : chunks) {
            try (ChunkReader reader = chunk.open()) {
                for (int row = 0; row < chunk.size(); row++)
                    events.add(reader.sequence(row) + " " + reader.raw(row));
            }
        }
        return events;
    }

    List<String> events(String stream) {
        try (EventView view = dataset().view()) {
            return events(view, stream);
        }
    }

    List<StreamSummary> summaries() {
        try (EventView view = dataset().view()) {
            return view.streams();
        }
    }

    StateChecksum checksum() {
        try (Dataset.ChecksumView view = Objects.requireNonNull(dataset().checksumView())) {
            return Objects.requireNonNull(view.compute());
        }
    }

    /** Returns the files of the streams whose names contain the text. */
    List<Path> files(String text) throws IOException {
        Path streams =
                directory.resolve("collections").resolve(StoredCollection.RESERVED_ID.toString());
        if (!Files.isDirectory(streams)) return List.of();
        try (Stream<Path> files = Files.list(streams)) {
            return files.filter(file -> file.getFileName().toString().contains(text))
                    .sorted()
                    .toList();
        }
    }

    static void waitUntil(java.util.concurrent.Callable<Boolean> condition) {
        await().pollInterval(Duration.ofMillis(10)).atMost(Duration.ofMinutes(1)).until(condition);
    }

    /** Replaces this replica's data with a leased checkpoint. */
    void install(CheckpointLease lease) {
        try (CheckpointReceiver receiver = replica().checkpointReceiver()) {
            receiver.begin(lease.manifest());
            for (IncomingFiles.MissingRange range : receiver.missing()) {
                ByteBuffer bytes = ByteBuffer.allocate(Math.toIntExact(range.bytes()));
                lease.read(range.file(), range.from(), bytes);
                assertThat(receiver.append(range.file(), range.from(), bytes.flip()))
                        .isNotEqualTo(IncomingFiles.AppendResult.CORRUPT);
            }
            assertThat(receiver.verify(() -> false)).isNotNull();
            replica().install(receiver);
        }
    }

    /** Closes the replica. The next call opens it again. */
    void stop() {
        LocalReplica open = replica;
        replica = null;
        if (open != null) open.close();
    }

    @Override
    public void close() {
        try (storage;
                resources) {
            stop();
        }
    }
}
