package io.lynse.engine;

import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;

import io.lynse.engine.collection.OpenCollectionLimit;
import io.lynse.engine.flush.FlushObserver;
import io.lynse.error.LynseException;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.field.FieldBlock;
import io.lynse.model.field.Fields;
import io.lynse.model.index.IndexMode;
import io.lynse.model.request.RequestId;
import io.lynse.model.row.ElementType;
import io.lynse.model.row.HybridClock;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowBatch;
import io.lynse.model.row.RowId;
import io.lynse.model.row.Vectors;
import io.lynse.model.row.WriteKind;
import io.lynse.storage.disk.DiskSpace;
import io.lynse.storage.entry.ApplyResult;
import io.lynse.storage.entry.WriteId;
import io.lynse.storage.log.LogSettings;
import io.lynse.wire.Wire;
import io.lynse.wire.v1.Compact;
import io.lynse.wire.v1.CreateCollection;
import io.lynse.wire.v1.CreateDatabase;
import io.lynse.wire.v1.DropCollection;
import io.lynse.wire.v1.DropDatabase;
import io.lynse.wire.v1.EntryType;
import io.lynse.wire.v1.IndexParameters;
import io.lynse.wire.v1.IndexSetting;
import io.lynse.wire.v1.MarkRows;
import io.lynse.wire.v1.UpdateCollection;

import org.jspecify.annotations.Nullable;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/** Wraps an engine for tests, with a helper method for each entry type. */
public final class TestEngine implements AutoCloseable {

    public static final Epoch EPOCH = new Epoch(1);
    private static final String DATABASE = "db";

    private final AtomicLong millis = new AtomicLong(1_700_000_000_000L);
    private final HybridClock clock = new HybridClock(millis::incrementAndGet);
    private final Supplier<Engine> opener;
    private Engine engine;

    public TestEngine(Path directory) {
        this(EngineSettings.of(directory));
    }

    public TestEngine(EngineSettings settings) {
        this(settings, FlushObserver.NONE);
    }

    /** Opens an engine with an observer of background flushes. */
    public TestEngine(EngineSettings settings, FlushObserver flushObserver) {
        this(settings, LogSettings.DEFAULT, flushObserver);
    }

    /** Opens an engine with non-default log settings. */
    public TestEngine(EngineSettings settings, LogSettings log, FlushObserver flushObserver) {
        this(settings, log, flushObserver, DiskSpace.of(settings.directory()));
    }

    /** Opens an engine with a custom source of free disk space. */
    public TestEngine(
            EngineSettings settings, LogSettings log, FlushObserver flushObserver, DiskSpace disk) {
        this(() -> Engine.open(withTestLimit(settings), log, flushObserver, disk));
    }

    /** Opens an engine on shared resources. */
    public TestEngine(EngineSettings settings, EngineResources resources) {
        this(() -> Engine.open(settings, resources));
    }

    private TestEngine(Supplier<Engine> opener) {
        this.opener = opener;
        this.engine = opener.get();
        clock.observe(engine.largestStamp());
    }

    /** Lets a test run close collections more often than the default limit does. */
    private static EngineSettings withTestLimit(EngineSettings settings) {
        String limit = System.getenv("TEST_LYNSE_OPEN_COLLECTIONS");
        return limit == null || settings.openCollectionsMax() != OpenCollectionLimit.defaultLimit()
                ? settings
                : settings.toBuilder().openCollectionsMax(Integer.parseInt(limit)).build();
    }

    /** Opens a bare engine with non-default log settings. */
    public static Engine open(EngineSettings settings, LogSettings log) {
        return Engine.open(settings, log, FlushObserver.NONE);
    }

    public Engine engine() {
        return engine;
    }

    /** Reads another collection until a limit of one open collection has closed all the rest. */
    public void closeAllExcept(CollectionId other) {
        await().pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(2))
                .until(() -> {
                    engine.hasRow(other, RowId.of(0));
                    return engine.health().openCollections().equals(List.of(other));
                });
    }

    public void reopen() {
        engine.close();
        engine = opener.get();
    }

    public CompletableFuture<ApplyResult> send(EntryType type, MessageLite message) {
        return engine.submit(
                EPOCH, type.getNumber(), 1, message.toByteString().asReadOnlyByteBuffer());
    }

    /**
     * Submits an entry and waits for its result.
     *
     * @throws LynseException if the entry is rejected or fails
     */
    public ApplyResult.Result apply(EntryType type, MessageLite message) {
        try {
            ApplyResult.Result result = send(type, message).join().result();
            if (result instanceof ApplyResult.Rejected(var error)) throw new LynseException(error);
            return result;
        } catch (CompletionException failed) {
            if (failed.getCause() instanceof LynseException cause) throw cause;
            throw failed;
        }
    }

    public void createDatabase(String name) {
        apply(EntryType.CREATE_DATABASE, CreateDatabase.newBuilder().setDatabase(name).build());
    }

    /**
     * Drops the collections of a database whose ids are below a bound.
     *
     * @param below the next collection id at the time the drop was decided
     */
    public void dropDatabase(String name, long below) {
        apply(
                EntryType.DROP_DATABASE,
                DropDatabase.newBuilder().setDatabase(name).setCollectionsBelow(below).build());
    }

    public void dropDatabase(String name) {
        apply(EntryType.DROP_DATABASE, DropDatabase.newBuilder().setDatabase(name).build());
    }

    public CollectionId create(String collection) {
        return create(collection, 0, ElementType.FLOAT32);
    }

    public CollectionId create(String collection, int dimension, ElementType type) {
        createDatabase(DATABASE);
        return create(
                CreateCollection.newBuilder()
                        .setDatabase(DATABASE)
                        .setCollection(collection)
                        .setDimension(dimension)
                        .setElementType(Wire.elementType(type)));
    }

    public CollectionId create(CreateCollection.Builder create) {
        return ((ApplyResult.CollectionChanged) apply(EntryType.CREATE_COLLECTION, create.build()))
                .info()
                .id();
    }

    public void drop(CollectionId id) {
        apply(
                EntryType.DROP_COLLECTION,
                DropCollection.newBuilder().setCollectionId(id.value()).build());
    }

    public Ids write(CollectionId id, RowBatch batch) {
        return ((ApplyResult.RowsWritten) apply(EntryType.WRITE_ROWS, entry(id, batch))).ids();
    }

    public io.lynse.wire.v1.WriteRows entry(CollectionId id, RowBatch batch) {
        return Wire.writeRows(id, batch, clock.next(), writeId().toByteArray());
    }

    public static ByteString writeId() {
        UUID id = UUID.randomUUID();
        return new WriteId(id.getMostSignificantBits(), id.getLeastSignificantBits()).toBytes();
    }

    public Ids add(CollectionId id, Ids ids, float[]... vectors) {
        return write(id, new RowBatch(WriteKind.ADD, Vectors.of(vectors), ids, FieldBlock.NONE));
    }

    public Ids add(CollectionId id, Ids ids, List<@Nullable Fields> fields, float[]... vectors) {
        return write(
                id, new RowBatch(WriteKind.ADD, Vectors.of(vectors), ids, FieldBlock.of(fields)));
    }

    public Ids bulkAdd(CollectionId id, float[]... vectors) {
        return write(id, new RowBatch(WriteKind.ADD, Vectors.of(vectors), null, FieldBlock.NONE));
    }

    public Ids upsert(CollectionId id, Ids ids, float[]... vectors) {
        return write(id, new RowBatch(WriteKind.UPSERT, Vectors.of(vectors), ids, FieldBlock.NONE));
    }

    public Ids upsert(CollectionId id, Ids ids, List<@Nullable Fields> fields, float[]... vectors) {
        return write(
                id,
                new RowBatch(WriteKind.UPSERT, Vectors.of(vectors), ids, FieldBlock.of(fields)));
    }

    public void setDeleted(CollectionId id, Ids ids, boolean deleted) {
        apply(
                EntryType.MARK_ROWS,
                MarkRows.newBuilder()
                        .setCollectionId(id.value())
                        .setIds(Wire.ids(ids))
                        .setDeleted(deleted)
                        .build());
    }

    public static RequestId requestId() {
        return new RequestId(writeId().toByteArray(), 0);
    }

    /** Applies a change to the engine and to the model, and asserts that their results agree. */
    public void change(CollectionId id, NaiveCollection model, AttachmentChange change) {
        change.verify(model, send(change.type(), change.message(id, requestId())).join().result());
    }

    public long compact(CollectionId id) {
        return ((ApplyResult.RowsCompacted)
                        apply(
                                EntryType.COMPACT,
                                Compact.newBuilder().setCollectionId(id.value()).build()))
                .removed();
    }

    public void setIndex(CollectionId id, @Nullable IndexMode mode) {
        setIndex(id, mode == null ? null : mode.text(), false);
    }

    public void setIndex(CollectionId id, @Nullable String mode, boolean evenIfEmpty) {
        var setting = IndexSetting.newBuilder().setEvenIfEmpty(evenIfEmpty);
        if (mode != null) setting.setMode(mode);
        apply(
                EntryType.UPDATE_COLLECTION,
                UpdateCollection.newBuilder()
                        .setCollectionId(id.value())
                        .setIndex(setting)
                        .build());
    }

    public void setIndex(CollectionId id, String mode, int m, int efConstruction) {
        setIndex(id, mode, IndexParameters.newBuilder().setM(m).setEfConstruction(efConstruction));
    }

    public void setIndex(CollectionId id, String mode, IndexParameters.Builder parameters) {
        var setting = IndexSetting.newBuilder().setMode(mode).setParameters(parameters);
        apply(
                EntryType.UPDATE_COLLECTION,
                UpdateCollection.newBuilder()
                        .setCollectionId(id.value())
                        .setIndex(setting)
                        .build());
    }

    @Override
    public void close() {
        engine.close();
    }
}
