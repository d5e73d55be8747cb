package io.lynse.snapshots;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.backend.Backend;
import io.lynse.backend.BlobOperations;
import io.lynse.backend.CatalogOperations;
import io.lynse.backend.FilterOperations;
import io.lynse.backend.InMemoryDatabases;
import io.lynse.backend.MaintenanceOperations;
import io.lynse.backend.ReadOperations;
import io.lynse.backend.VectorFieldOperations;
import io.lynse.backend.WriteOperations;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.memory.RequestMemory;
import io.lynse.model.attachment.AttachmentBatch;
import io.lynse.model.attachment.RowAttachments;
import io.lynse.model.attachment.SparseVector;
import io.lynse.model.attachment.VectorField;
import io.lynse.model.blob.BlobRange;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionInfo;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.collection.CollectionSpec;
import io.lynse.model.collection.CollectionStats;
import io.lynse.model.field.FieldBlock;
import io.lynse.model.field.Fields;
import io.lynse.model.index.IndexMode;
import io.lynse.model.index.IndexParameters;
import io.lynse.model.index.Metric;
import io.lynse.model.page.PageRequest;
import io.lynse.model.page.RowPage;
import io.lynse.model.page.RowScope;
import io.lynse.model.request.Deadline;
import io.lynse.model.request.ReadCall;
import io.lynse.model.request.ReadContext;
import io.lynse.model.row.ElementType;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowBatch;
import io.lynse.model.row.RowId;
import io.lynse.model.row.Rows;
import io.lynse.model.row.Vectors;
import io.lynse.model.row.WriteKind;

import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

class SnapshotServiceTest {
    private static final CollectionName SOURCE = new CollectionName("db", "source");
    private static final CollectionName COPY = new CollectionName("db", "copy");
    private static final Deadline DEADLINE = Deadline.after(Duration.ofHours(1));
    private static final RequestMemory MEMORY = RequestMemory.unbounded();
    private static final IndexMode HNSW = IndexMode.parse("HNSW-L2").orElseThrow();

    /** More than the first page. */
    private static final int ROWS = 150;

    @TempDir Path directory;
    private final InMemoryDatabases data = new InMemoryDatabases(false);

    /** Runs before each backend call with that method name. */
    private final Map<String, Runnable> hooks = new HashMap<>();

    private boolean resharded;

    private SnapshotService service;

    @BeforeEach
    void createCollection() {
        service = service(0);
        data.createDatabase("db", false, DEADLINE);
        fill(ElementType.FLOAT32);
    }

    @ParameterizedTest
    @EnumSource(ElementType.class)
    void snapshotKeepsEverything(ElementType type) {
        fill(type);
        service.snapshotCollection(SOURCE, snapshot("nested/a"));
        service.restoreCollection(COPY, snapshot("nested/a"), false);

        assertThat(content(COPY)).isEqualTo(content(SOURCE));
        assertThat(collections("db")).containsExactly("copy", "source");
    }

    @Test
    void databaseRestoreReplacesAllCollections() {
        data.openCollection(
                new CollectionName("db", "empty"),
                new CollectionSpec(0, ElementType.FLOAT32, null),
                false,
                DEADLINE);
        service.snapshotDatabase("db", snapshot("a"));
        service.restoreDatabase("other", snapshot("a"), false);
        assertThat(content(new CollectionName("other", "source"))).isEqualTo(content(SOURCE));

        data.openCollection(
                COPY, new CollectionSpec(0, ElementType.FLOAT32, null), false, DEADLINE);
        assertFails(
                () -> service.restoreDatabase("db", snapshot("a"), false),
                LynseError.InvalidArgument.class,
                "already exists");
        service.restoreDatabase("db", snapshot("a"), true);
        assertThat(collections("db")).containsExactly("empty", "source");
        assertFails(
                () -> service.restoreCollection(COPY, snapshot("a"), false),
                LynseError.InvalidArgument.class,
                "/restore_database");
    }

    @Test
    void emptyCollectionKeepsTheMetricOfItsApproximateIndex() {
        data.setDeleted(
                SOURCE,
                page(SOURCE, RowScope.Tombstones.INCLUDE).rows().ids(),
                true,
                null,
                DEADLINE);
        data.compact(SOURCE, DEADLINE);
        service.snapshotCollection(SOURCE, snapshot("a"));
        service.restoreCollection(COPY, snapshot("a"), false);
        assertThat(data.describeCollection(COPY).metric()).isEqualTo(Metric.L2);
    }

    @ParameterizedTest
    @EnumSource(ElementType.class)
    void exportKeepsLiveRows(ElementType type) throws IOException {
        fill(type);
        service.exportCollection(SOURCE, export());
        service.importCollection(COPY, export(), false);

        assertThat(rows(COPY, RowScope.Tombstones.INCLUDE))
                .isEqualTo(rows(SOURCE, RowScope.Tombstones.EXCLUDE));
        assertThat(data.describeCollection(COPY).elementType()).isEqualTo(type);
        assertThat(Files.readAllLines(export().file("metadata.jsonl")))
                .startsWith("{\"id\":0,\"external_id\":\"é0\",\"field\":{\"n\":0}}");
        assertThat(export().file("vectors.f32")).hasSize((ROWS - 2L) * 2 * type.bytes());
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void importAcceptsByteOrderMarkCrlfAndBlankLines(String charset) throws IOException {
        service.exportCollection(SOURCE, export());
        for (String name : List.of("metadata.jsonl", "export_manifest.json")) {
            Path file = export().file(name);
            Files.writeString(
                    file,
                    "\uFEFF" + Files.readString(file).replace("\n", "\r\n") + " \r\n",
                    Charset.forName(charset));
        }
        service.importCollection(COPY, export(), false);
        assertThat(rows(COPY, RowScope.Tombstones.INCLUDE))
                .isEqualTo(rows(SOURCE, RowScope.Tombstones.EXCLUDE));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{\"external_id\":1|line 3: invalid JSON",
                "{\"external_id\":-1}|line 3: external_id",
                "{\"external_id\":\"\"}|line 3: external_id",
                "{\"external_id\":1}|line 3: duplicate id 1, first used on line 2",
                "{\"id\":999,\"field\":[]}|line 3, field",
                "{\"id\":999,\"field\":{\"x\":1e999}}|line 3: field",
                "''|ends after 147 rows"
            })
    void importNamesTheBadLineAndKeepsTheTarget(String line, String message) throws IOException {
        service.exportCollection(SOURCE, export());
        var lines = new ArrayList<>(Files.readAllLines(export().file("metadata.jsonl")));
        lines.set(2, line);
        Files.write(export().file("metadata.jsonl"), lines);
        assertRefused(() -> service.importCollection(SOURCE, export(), true), message);
    }

    @Test
    void importRefusesInvalidBytes() throws IOException {
        service.exportCollection(SOURCE, export());
        Path metadata = export().file("metadata.jsonl");
        Files.writeString(metadata, Files.readString(metadata), StandardCharsets.ISO_8859_1);
        assertRefused(
                () -> service.importCollection(SOURCE, export(), true),
                "metadata.jsonl line 1: invalid UTF-8");

        Files.write(export().file("vectors.f32"), new byte[3]);
        assertRefused(() -> service.importCollection(SOURCE, export(), true), "vectors.f32");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"collection-0.data", "snapshot_manifest.json", "snapshot_manifest.sha256"})
    void corruptSnapshotKeepsTheTarget(String name) throws IOException {
        service.snapshotCollection(SOURCE, snapshot("a"));
        Path file = snapshot("a").file(name);
        byte[] bytes = Files.readAllBytes(file);
        ThrowingCallable restore = () -> service.restoreCollection(SOURCE, snapshot("a"), true);

        bytes[bytes.length / 2] ^= 1;
        Files.write(file, bytes);
        assertRefused(restore, "cannot read");
        Files.write(file, Arrays.copyOf(bytes, bytes.length / 2));
        assertRefused(restore, "cannot read");
        Files.delete(file);
        assertRefused(restore, name);
    }

    @Test
    void oversizedSourceKeepsTheTarget() {
        service.snapshotCollection(SOURCE, snapshot("a"));
        assertRefused(
                () -> service(ROWS - 1).restoreCollection(SOURCE, snapshot("a"), true),
                "max_collection_vectors");
    }

    @Test
    void namedFieldsCountTowardsTheSizeOfASource() {
        service.snapshotCollection(SOURCE, snapshot("a"));
        long bytes = ROWS * (2L + 3L) * Float.BYTES;
        assertRefused(
                () -> service(0, bytes - 1).restoreCollection(SOURCE, snapshot("a"), true),
                "max_collection_vector_bytes");
        service(0, bytes).restoreCollection(COPY, snapshot("a"), false);
        assertThat(content(COPY)).isEqualTo(content(SOURCE));
    }

    @ParameterizedTest
    @CsvSource({
        "openCollection,1",
        "openCollection,2",
        "switchCollection,1",
        "setIndex,1",
        "dropCollection,1"
    })
    void transientErrorOfASchemaChangeDoesNotDropTheTarget(String method, int failingCall) {
        List<Object> before = content(SOURCE);
        service.snapshotDatabase("db", snapshot("a"));
        var calls = new AtomicLong();
        hooks.put(
                method,
                () -> {
                    if (calls.incrementAndGet() == failingCall) {
                        fail(new LynseError.Unavailable("failover", Duration.ZERO));
                    }
                });
        service.restoreDatabase("db", snapshot("a"), true);
        assertThat(calls).hasValueGreaterThan(failingCall);
        assertThat(content(SOURCE)).isEqualTo(before);
    }

    @Test
    void pathsMustStayBelowTheRoot() throws IOException {
        service.exportCollection(SOURCE, export());
        Files.createSymbolicLink(directory.resolve("root/link"), directory);
        Files.createSymbolicLink(directory.resolve("root/broken"), directory.resolve("absent"));
        for (String path :
                List.of(
                        "..",
                        ".",
                        "../root2",
                        "a/../../b",
                        "link/a",
                        "broken",
                        "a\0b",
                        directory.toString())) {
            assertRefused(() -> snapshot(path), "--snapshot-root");
        }
        assertThat(snapshot(directory.resolve("root/a").toString()).path())
                .isEqualTo(snapshot("a").path());

        Files.move(export().file("vectors.f32"), directory.resolve("outside"));
        Path manifest = export().file("export_manifest.json");
        Files.writeString(
                manifest, Files.readString(manifest).replace("vectors.f32", "../../outside"));
        assertRefused(() -> service.importCollection(COPY, export(), false), "--snapshot-root");
    }

    @Test
    void restoreKeepsTheTargetIfANodeIsOutdated() {
        service.snapshotCollection(SOURCE, snapshot("a"));
        List<Object> before = content(SOURCE);
        hooks.put(
                "requireFormatLevel",
                () -> fail(new LynseError.Unavailable("upgrade that node", Duration.ZERO)));
        assertFails(
                () -> service.restoreCollection(SOURCE, snapshot("a"), true),
                LynseError.Unavailable.class,
                "upgrade that node");
        assertThat(content(SOURCE)).isEqualTo(before);
    }

    @Test
    void failedRestoreDropsThePartialCollection() {
        service.snapshotCollection(SOURCE, snapshot("a"));
        hooks.put("writeBlob", () -> fail(LynseError.invalid("key", "refused")));
        assertFails(
                () -> service.restoreCollection(COPY, snapshot("a"), false),
                LynseError.Conflict.class,
                "did not change");
        assertThat(data.listLoads()).isEmpty();
        assertThat(collections("db")).containsExactly("source");
    }

    @Test
    void failedLoadsKeepTheExistingCollection() {
        service.snapshotCollection(SOURCE, snapshot("a"));
        service.snapshotDatabase("db", snapshot("all"));
        service.exportCollection(SOURCE, export());
        add(RowId.of(1000), 0);
        List<Object> before = content(SOURCE);
        hooks.put("write", () -> fail(new LynseError.Internal("disk failure")));
        hooks.put("abandonLoad", () -> fail(new LynseError.Internal("disk failure")));

        for (ThrowingCallable load :
                List.<ThrowingCallable>of(
                        () -> service.restoreCollection(SOURCE, snapshot("a"), true),
                        () -> service.importCollection(SOURCE, export(), true),
                        () -> service.restoreDatabase("db", snapshot("all"), true))) {
            assertFails(load, LynseError.Internal.class, "failed");
            assertThat(collections("db")).containsExactly("source");
            assertThat(content(SOURCE)).isEqualTo(before);
        }
    }

    @Test
    void aRepeatedSwitchRefusesALoadThatHasLostRows() {
        service.snapshotCollection(SOURCE, snapshot("a"));
        List<Object> before = content(SOURCE);
        hooks.put(
                "switchCollection",
                () -> {
                    hooks.clear();
                    // The compaction removes rows, as a forced promotion can.
                    data.compact(data.listLoads().getFirst(), DEADLINE);
                    fail(new LynseError.Unavailable("failover", Duration.ZERO));
                });
        assertFails(
                () -> service.restoreCollection(SOURCE, snapshot("a"), true),
                LynseError.Conflict.class,
                "did not change");
        assertThat(content(SOURCE)).isEqualTo(before);
    }

    @Test
    void retriesATransientError() {
        service.snapshotCollection(SOURCE, snapshot("a"));
        hooks.put(
                "write",
                () -> {
                    hooks.clear();
                    fail(new LynseError.OutcomeUnknown("failover"));
                });
        service.restoreCollection(COPY, snapshot("a"), false);
        assertThat(content(COPY)).isEqualTo(content(SOURCE));
    }

    @Test
    void refusesAnOverlappingRestore() {
        service.snapshotCollection(SOURCE, snapshot("a"));
        hooks.put(
                "write",
                () -> {
                    assertFails(
                            () -> service.restoreCollection(COPY, snapshot("a"), true),
                            LynseError.Conflict.class,
                            "another restore");
                    assertFails(
                            () -> service.restoreDatabase("db", snapshot("a"), true),
                            LynseError.Conflict.class,
                            "another restore");
                    hooks.clear();
                });
        service.restoreCollection(COPY, snapshot("a"), false);
        assertThat(hooks).isEmpty();
    }

    @Test
    void refusesAFifthOperation() {
        // Each snapshot starts another one, from a call that is not retried.
        hooks.put("indexParameters", () -> service.snapshotCollection(SOURCE, snapshot("a")));
        assertFails(
                () -> service.snapshotCollection(SOURCE, snapshot("a")),
                LynseError.Overloaded.class,
                "already running");
        assertThat(directory.resolve("root")).isEmptyDirectory();
    }

    @Test
    void compactionFailsTheSnapshotAndLeavesNoFiles() {
        hooks.put("readPage", () -> data.compact(SOURCE, DEADLINE));
        assertFails(
                () -> service.snapshotCollection(SOURCE, snapshot("a")),
                LynseError.Conflict.class,
                "compacted");
        assertThat(directory.resolve("root")).isEmptyDirectory();
    }

    /** The counts of the new generation would hide a compaction. */
    @Test
    void switchToNewShardsFailsTheSnapshot() {
        hooks.put("readPage", () -> resharded = true);
        assertFails(
                () -> service.snapshotCollection(SOURCE, snapshot("a")),
                LynseError.Conflict.class,
                "resharded");
        assertThat(directory.resolve("root")).isEmptyDirectory();
    }

    @Test
    void snapshotEndsUnderContinuousInserts() {
        var next = new AtomicLong(1000);
        hooks.put("readPage", () -> add(RowId.of(next.incrementAndGet()), 0));
        service.snapshotCollection(SOURCE, snapshot("a"));
        service.restoreCollection(COPY, snapshot("a"), false);
        assertThat(rows(COPY, RowScope.Tombstones.INCLUDE)).hasSize(ROWS);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4})
    void snapshotHasEachRowWithItsOwnTombstone(int changeBeforeRead) {
        var reads = new AtomicLong();
        hooks.put(
                "readPage",
                () -> {
                    if (reads.incrementAndGet() != changeBeforeRead) return;
                    Vectors vectors = Vectors.of(new float[] {-1, -1}, new float[] {-1, -1});
                    var batch =
                            new RowBatch(WriteKind.UPSERT, vectors, Ids.of(5, 7), FieldBlock.NONE);
                    data.write(SOURCE, batch, null, MEMORY, DEADLINE);
                    data.setDeleted(SOURCE, Ids.of(5), false, null, DEADLINE);
                    data.setDeleted(SOURCE, Ids.of(7, 140), true, null, DEADLINE);
                });
        var live = new ArrayList<>(rows(SOURCE, RowScope.Tombstones.EXCLUDE));
        var deleted = new ArrayList<>(rows(SOURCE, RowScope.Tombstones.ONLY));

        service.snapshotCollection(SOURCE, snapshot("a"));
        service.restoreCollection(COPY, snapshot("a"), false);

        live.addAll(rows(SOURCE, RowScope.Tombstones.EXCLUDE));
        deleted.addAll(rows(SOURCE, RowScope.Tombstones.ONLY));
        assertThat(rows(COPY, RowScope.Tombstones.EXCLUDE)).isSubsetOf(live);
        assertThat(rows(COPY, RowScope.Tombstones.ONLY)).isSubsetOf(deleted);
        assertThat(page(COPY, RowScope.Tombstones.INCLUDE).rows().ids().toList())
                .isEqualTo(page(SOURCE, RowScope.Tombstones.INCLUDE).rows().ids().toList());
    }

    private void fill(ElementType type) {
        data.openCollection(SOURCE, new CollectionSpec(2, type, "a description"), true, DEADLINE);
        for (int i = 0; i < ROWS; i++) add(i % 3 == 0 ? RowId.of("é" + i) : RowId.of(i), i);
        var image = new VectorField("image", 3, type, IndexMode.DEFAULT, IndexParameters.NONE);
        data.createVectorField(SOURCE, image, DEADLINE);
        Vectors images = Vectors.of(new float[] {1, 2, 3}, new float[] {4, 5, 6});
        data.attach(
                SOURCE,
                new AttachmentBatch.Named(Ids.of(1, 100), "image", images),
                null,
                MEMORY,
                DEADLINE);
        var sparse = SparseVector.of(new long[] {7, SparseVector.INDEX_MAX}, new float[] {1, -2});
        data.attach(
                SOURCE,
                new AttachmentBatch.Sparse(Ids.of(5), List.of(sparse)),
                null,
                MEMORY,
                DEADLINE);
        data.setDeleted(SOURCE, Ids.of(5, 100), true, null, DEADLINE);
        data.writeBlob(SOURCE, "a/é", ByteBuffer.wrap(new byte[] {1, 2}), MEMORY, DEADLINE);
        data.writeBlob(SOURCE, "empty", ByteBuffer.allocate(0), MEMORY, DEADLINE);
        data.setIndex(SOURCE, HNSW, IndexParameters.of(HNSW, Map.of("m", 24)), DEADLINE);
    }

    private void add(RowId id, int n) {
        FieldBlock fields =
                n % 2 == 0 ? FieldBlock.of(List.of(Fields.of(Map.of("n", n)))) : FieldBlock.NONE;
        var batch =
                new RowBatch(
                        WriteKind.ADD,
                        Vectors.of(new float[] {n, 0.5f}),
                        Ids.of(List.of(id)),
                        fields);
        data.write(SOURCE, batch, null, MEMORY, DEADLINE);
    }

    /** Returns everything that a snapshot must keep, in comparable form. */
    private List<Object> content(CollectionName name) {
        CollectionInfo info = data.describeCollection(name);
        var all = new ArrayList<Object>();
        all.add(
                Arrays.asList(
                        info.dimension(),
                        info.elementType(),
                        info.description(),
                        info.indexMode()));
        all.add(data.indexParameters(name));
        all.add(data.listVectorFields(name));
        all.add(rows(name, RowScope.Tombstones.INCLUDE));
        all.add(rows(name, RowScope.Tombstones.ONLY));
        for (RowAttachments attached : page(name, RowScope.Tombstones.INCLUDE).attachments()) {
            all.add(List.of(attached.sparse(), Arrays.toString(attached.named().get("image"))));
        }
        for (String key : data.listBlobKeys(name, null, 10, ReadContext.defaults(), DEADLINE)) {
            all.add(
                    List.of(
                            key,
                            data.readBlob(
                                    name,
                                    key,
                                    BlobRange.WHOLE,
                                    ReadCall.defaults(MEMORY, DEADLINE))));
        }
        return all;
    }

    private List<List<Object>> rows(CollectionName name, RowScope.Tombstones tombstones) {
        Rows rows = page(name, tombstones).rows();
        List<Fields> fields = rows.fields().toList(rows.size());
        return IntStream.range(0, rows.size())
                .mapToObj(i ->
                        List.<Object>of(
                                rows.ids().get(i),
                                Arrays.toString(rows.vectors().row(i)),
                                fields.get(i)))
                .toList();
    }

    private RowPage page(CollectionName name, RowScope.Tombstones tombstones) {
        var request = new PageRequest(new RowScope(null, tombstones), null, 1000, true, true, true);
        return data.readPage(name, request, ReadCall.defaults(MEMORY, DEADLINE));
    }

    private List<String> collections(String database) {
        return data.listCollections(database).stream()
                .map(info -> info.name().collection())
                .toList();
    }

    private SnapshotLocation snapshot(String path) {
        return new SnapshotRoot(directory.resolve("root")).locate("snapshot", path);
    }

    private SnapshotLocation export() {
        return new SnapshotRoot(directory.resolve("root")).locate("export", "export");
    }

    private SnapshotService service(long vectorsMax) {
        return service(vectorsMax, 0);
    }

    private SnapshotService service(long vectorsMax, long vectorBytesMax) {
        var backend =
                new Backend(
                        hooked(CatalogOperations.class),
                        hooked(WriteOperations.class),
                        data,
                        hooked(ReadOperations.class),
                        hooked(MaintenanceOperations.class),
                        hooked(VectorFieldOperations.class),
                        data,
                        hooked(BlobOperations.class),
                        hooked(FilterOperations.class),
                        data.backend().values());
        var settings =
                new SnapshotSettings(
                        directory.resolve("root"),
                        vectorsMax,
                        vectorBytesMax,
                        RequestMemory::unbounded);
        return new SnapshotService(
                backend,
                backend.catalog(),
                new BackendCalls(Duration.ofHours(1), settings.memories()),
                settings,
                TestJson::encode);
    }

    private <T> T hooked(Class<T> capability) {
        return capability.cast(
                Proxy.newProxyInstance(
                        capability.getClassLoader(),
                        new Class<?>[] {capability},
                        (_, method, arguments) -> {
                            hooks.getOrDefault(method.getName(), () -> {}).run();
                            try {
                                Object result = method.invoke(data, arguments);
                                return resharded && result instanceof CollectionStats stats
                                        ? inAnotherGeneration(stats)
                                        : result;
                            } catch (InvocationTargetException failed) {
                                throw Objects.requireNonNull(failed.getCause());
                            }
                        }));
    }

    private static CollectionStats inAnotherGeneration(CollectionStats stats) {
        CollectionInfo old = stats.info();
        var info =
                new CollectionInfo(
                        old.id(),
                        old.name(),
                        old.dimension(),
                        old.elementType(),
                        old.description(),
                        old.indexMode(),
                        new CollectionId(old.id().value() + 1),
                        2);
        return new CollectionStats(
                info,
                stats.rows(),
                stats.tombstones(),
                stats.largestIntId(),
                stats.rowsEver(),
                stats.holdsTextIds(),
                stats.fieldNames(),
                stats.path());
    }

    private static void fail(LynseError error) {
        throw new LynseException(error);
    }

    /** Asserts a 400 that changes nothing. */
    private void assertRefused(ThrowingCallable call, String message) {
        List<Object> before = content(SOURCE);
        assertFails(call, LynseError.InvalidArgument.class, message);
        assertThat(content(SOURCE)).isEqualTo(before);
        assertThat(collections("db")).containsExactly("source");
    }

    private static void assertFails(
            ThrowingCallable call, Class<? extends LynseError> type, String message) {
        assertThatThrownBy(call)
                .hasMessageContaining(message)
                .isInstanceOfSatisfying(
                        LynseException.class,
                        failed -> assertThat(failed.error()).isInstanceOf(type));
    }
}
