package io.lynse.engine.indexfiles;

import static io.lynse.engine.IndexedWorkload.BATCH_ROWS;
import static io.lynse.engine.IndexedWorkload.KEYS;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.engine.EngineResources;
import io.lynse.engine.EngineSettings;
import io.lynse.engine.IndexMemory;
import io.lynse.engine.IndexedWorkload;
import io.lynse.engine.StoredFiles;
import io.lynse.engine.TestEngine;
import io.lynse.engine.crash.ChildJvm;
import io.lynse.engine.derived.sidecar.SidecarDirectory;
import io.lynse.engine.flush.FlushObserver;
import io.lynse.engine.flush.FlushThresholds;
import io.lynse.engine.inverted.field.FieldIndexKey;
import io.lynse.engine.inverted.field.FieldPath;
import io.lynse.engine.inverted.postings.PostingsKey;
import io.lynse.engine.read.StampIndex;
import io.lynse.memory.RequestMemory;
import io.lynse.model.Checksums;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.field.Fields;
import io.lynse.model.filter.Condition;
import io.lynse.model.page.RowScope;
import io.lynse.model.request.Deadline;
import io.lynse.model.row.Ids;
import io.lynse.storage.disk.DiskSpace;
import io.lynse.storage.disk.Watermarks;
import io.lynse.storage.log.LogSettings;

import org.apache.lucene.index.IndexWriter;
import org.apache.lucene.index.IndexWriterConfig;
import org.apache.lucene.store.MMapDirectory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;

/** Tests the lifetime of index files. {@code -Dlynse.seed=N} selects the workload. */
class IndexFilesIT {

    private static final long SEED = Long.getLong("lynse.seed", 1);
    private static final int INDEXES = KEYS.size() + 1;
    private static final int HEADER_BYTES = 64;
    private static final int BLOCK_BYTES = 512;

    private enum Fault {
        MISSING,
        TRUNCATED,
        FLIPPED_BIT,
        OTHER_VERSION,
        OTHER_FILE
    }

    private static final class AdjustableDisk implements DiskSpace {
        volatile long freeBytes;

        @Override
        public long freeBytes() {
            return freeBytes;
        }

        @Override
        public long totalBytes() {
            return 1L << 40;
        }
    }

    @TempDir Path directory;

    private final Random random = new Random(SEED);
    private EngineSettings settings;
    private EngineResources resources;
    private TestEngine test;
    private CollectionId id;

    @BeforeEach
    void open() {
        settings =
                EngineSettings.builder(directory.resolve("node"))
                        .flushThresholds(
                                new FlushThresholds(
                                        100_000, 48 << 20, Long.MAX_VALUE, Duration.ofHours(1)))
                        .checkpointInterval(Duration.ofHours(1))
                        .build();
        resources = new EngineResources(settings);
        test = new TestEngine(settings, resources);
        id = test.create("rows");
    }

    @AfterEach
    void close() {
        test.close();
        resources.close();
    }

    @Test
    void answersEqualThoseOfAScanThroughUpdatesMergesKillsAndFaults() throws Exception {
        indexes().declare(KEYS);
        writeSegments(8);
        for (int round = 0; round < 4; round++) {
            // The first rounds have flat merges, and the later ones graph merges.
            if (round == 2) test.setIndex(id, "HNSW-L2", 4, 8);
            test.close();
            killDuringAFlush();
            List<Path> files = indexFiles();
            Collections.shuffle(files, random);
            List<Fault> faults = Arrays.asList(Fault.values());
            Collections.shuffle(faults, random);
            for (Fault fault : faults) {
                if (files.isEmpty()) break;
                inject(fault, files.getLast(), files.getFirst());
                files.removeLast();
            }

            test = new TestEngine(settings, resources);
            indexes().declare(KEYS);
            long seed = random.nextLong();
            Map<String, Object> duringRepair = answers(seed);
            assertSameAnswers(indexedAnswers(seed), duringRepair, round);

            var workload = new IndexedWorkload(test, id, seed);
            for (int i = 0; i < 3; i++) {
                test.engine().flush();
                workload.change();
            }
            assertSameAnswers(indexedAnswers(seed), scannedAnswers(seed), round);
        }
    }

    @Test
    void aRowIsAnalyzedOnceAcrossFlushesMergesAndRestarts() throws IOException {
        indexes().declare(KEYS);
        writeSegments(5);
        assertThat(indexes().isComplete()).isTrue();
        test.setDeleted(id, Ids.range(450, 100), true);
        test.compact(id);
        Map<String, Object> expected = answers(SEED);

        test.setIndex(id, "HNSW-L2", 4, 8);
        test.engine().indexes().built(id).join();

        assertThat(answers(SEED)).isEqualTo(expected);
        assertThat(resources.segmentIndexes.scannedRows()).isZero();
        assertThat(resources.segmentIndexes.bytes()).isZero();
        assertThat(indexes().analyzedRows()).isEqualTo(5L * BATCH_ROWS * INDEXES);

        test.reopen();

        assertThat(indexedAnswers(SEED)).isEqualTo(expected);
        assertThat(indexes().analyzedRows()).isZero();
        assertThat(storedLabels()).hasSize(INDEXES);
        assertThat(indexFiles()).hasSize(1);
    }

    @Test
    void onlyRepeatedQueriesGetAnUndeclaredIndex() throws IOException {
        writeSegments(1);

        count("n = 1");
        await().until(indexes()::isComplete);
        assertThat(storedLabels()).as("the sparse index").hasSize(1);

        count("n = 2");
        await().until(indexes()::isComplete);
        count("n = 3");
        assertThat(storedLabels()).hasSize(2);
        assertThat(resources.segmentIndexes.scannedRows()).isEqualTo(2L * BATCH_ROWS);
    }

    @Test
    void aFewLargeRowsGetAnIndexToo() throws IOException {
        Fields large = Fields.of(Map.of("n", 1, "text", "word ".repeat(250_000)));
        test.add(id, Ids.range(0, 1), List.of(large), new float[] {1});
        test.engine().flush();

        count("n = 1");
        count("n = 2");

        await().until(indexes()::isComplete);
        assertThat(indexFiles()).hasSize(1);
    }

    @Test
    void removingADeclarationDeletesItsIndexes() throws IOException {
        indexes().declare(KEYS);
        writeSegments(1);
        assertThat(storedLabels()).hasSize(INDEXES);
        assertThat(indexFiles()).hasSize(1);

        long bytes = Files.size(indexFiles().getFirst());

        indexes().declare(Set.of());

        await().until(() -> storedLabels().size() == 1);
        await().until(() -> Files.size(indexFiles().getFirst()) < bytes / 2);
    }

    @ParameterizedTest
    @EnumSource(names = {"MISSING", "TRUNCATED", "FLIPPED_BIT"})
    void aScrubRebuildsFilesThatBecomeUnusableWhileMapped(Fault fault) throws IOException {
        indexes().declare(KEYS);
        writeSegments(1);
        Map<String, Object> expected = answers(SEED);
        for (Path file : indexFiles()) inject(fault, file, file);

        test.engine().indexes().derived(id).verify(_ -> true);

        assertThat(indexedAnswers(SEED)).isEqualTo(expected);
        assertThat(indexes().analyzedRows()).isEqualTo(2L * BATCH_ROWS * INDEXES);
    }

    @ParameterizedTest
    @EnumSource
    void aRestartRebuildsAnUnusableFile(Fault fault) throws IOException {
        indexes().declare(KEYS);
        writeSegments(2);
        Map<String, Object> expected = answers(SEED);
        test.close();
        inject(fault, indexFiles().getLast(), indexFiles().getFirst());

        test = new TestEngine(settings, resources);
        indexes().declare(KEYS);

        assertThat(indexedAnswers(SEED)).isEqualTo(expected);
        assertThat(indexes().analyzedRows()).isBetween(1L, (long) BATCH_ROWS * INDEXES);
    }

    @Test
    void declaringIndexesOneByOneAnalyzesEachOnceAndKeepsOneFile() throws IOException {
        writeSegments(1);
        var declared = new HashSet<PostingsKey<?>>();
        for (PostingsKey<?> key : KEYS) {
            declared.add(key);
            indexes().declare(Set.copyOf(declared));
            awaitComplete();
        }

        assertThat(indexes().analyzedRows()).isEqualTo((long) BATCH_ROWS * INDEXES);
        assertThat(indexFiles()).hasSize(1);
    }

    /** Each block has been read intact before, so an earlier verification must not count. */
    @Test
    void noCorruptBlockChangesTheSelectedRows() throws IOException {
        indexes().declare(KEYS);
        writeSegments(1);
        test.setDeleted(id, Ids.range(10, 20), true);
        Map<String, Object> expected = IndexedWorkload.selections(test.engine(), id, SEED);
        Path file = indexFiles().getFirst();
        long fileBytes = Files.size(file);
        int repairs = 0;
        int step = 9 * BLOCK_BYTES;
        for (long offset = random.nextInt(step);
                offset + BLOCK_BYTES <= fileBytes;
                offset += step) {
            byte[] intact = Files.readAllBytes(file);
            long analyzed = indexes().analyzedRows();
            zero(file, offset, BLOCK_BYTES);
            resources.filters.clear();

            assertThat(IndexedWorkload.selections(test.engine(), id, SEED))
                    .as("offset %d", offset)
                    .isEqualTo(expected);

            awaitComplete();
            if (indexes().analyzedRows() == analyzed) {
                Files.write(file, intact, StandardOpenOption.WRITE);
            } else {
                repairs++;
            }
        }
        assertThat(repairs).isPositive();
    }

    @Test
    void theFilesOfRelease060AreAdoptedUnlessTheyAreCorrupt() throws IOException {
        indexes().declare(KEYS);
        writeSegments(1);
        Map<String, Object> expected = answers(SEED);
        test.close();
        StoredFiles.splitIntoLegacyFiles(indexFiles().getFirst());
        assertThat(indexFiles()).hasSize(INDEXES);
        inject(Fault.FLIPPED_BIT, indexFiles().getFirst(), directory);

        test = new TestEngine(settings, resources);
        indexes().declare(KEYS);

        assertThat(indexedAnswers(SEED)).isEqualTo(expected);
        assertThat(indexes().analyzedRows()).isEqualTo(BATCH_ROWS);
        assertThat(indexFiles()).hasSize(1);
    }

    @Test
    void aMergeDoesNotCopyCorruptPostings() throws IOException {
        indexes().declare(KEYS);
        writeSegments(5);
        Map<String, Object> expected = answers(SEED);
        for (Path file : indexFiles()) zero(file, HEADER_BYTES, 400);

        test.setIndex(id, "HNSW-L2", 4, 8);
        test.engine().indexes().built(id).join();

        assertThat(indexedAnswers(SEED)).isEqualTo(expected);
    }

    @Test
    void aFullDiskIsReportedAndOnlyDelaysTheIndexes() {
        writeSegments(2);
        Map<String, Object> expected = answers(SEED);
        test.close();
        var disk = new AdjustableDisk();
        test = new TestEngine(settings, LogSettings.DEFAULT, FlushObserver.NONE, disk);

        indexes().declare(Set.of(new FieldIndexKey(new FieldPath(List.of("padding")))));

        await().until(() -> test.engine().indexes().progress(id).problem() != null);
        assertThat(answers(SEED)).isEqualTo(expected);
        disk.freeBytes = disk.totalBytes();
        await().until(indexes()::isComplete);
        assertThat(test.engine().indexes().progress(id).problem()).isNull();
    }

    @Test
    void anUndeclaredIndexYieldsToALowDiskWithoutAProblem() throws IOException {
        writeSegments(1);
        test.close();
        var disk = new AdjustableDisk();
        disk.freeBytes = Watermarks.of(disk.totalBytes()).softFreeBytes();
        test = new TestEngine(settings, LogSettings.DEFAULT, FlushObserver.NONE, disk);
        indexes().declare(Set.of(StampIndex.KEY));
        await().until(indexes()::isComplete);

        count("n = 1");
        count("n = 2");

        await().until(() -> test.engine().indexes().report(id).text().equals("exact"));
        assertThat(storedLabels()).as("the sparse index and the declared one").hasSize(2);
    }

    /** An earlier release shows the files to Lucene, as this writer does. */
    @Test
    void luceneDeletesTheFilesAfterARollback() throws IOException {
        writeSegments(1);
        test.close();
        try (var files = new MMapDirectory(indexFiles().getFirst().getParent());
                var writer =
                        new IndexWriter(files, new IndexWriterConfig().setCommitOnClose(false))) {
            assertThat(writer.getDocStats().numDocs).isEqualTo(BATCH_ROWS);
        }
        assertThat(indexFiles()).isEmpty();

        test = new TestEngine(settings, resources);

        await().until(indexes()::isComplete);
        assertThat(indexFiles()).hasSize(1);
    }

    private static void assertSameAnswers(
            Map<String, Object> actual, Map<String, Object> expected, int round) {
        expected.forEach((request, answer) ->
                assertThat(actual.get(request))
                        .as("seed %d, round %d: %s", SEED, round, request)
                        .isEqualTo(answer));
    }

    private StoredIndexes indexes() {
        return test.engine().indexes().stored(id);
    }

    private void writeSegments(int count) {
        var workload = new IndexedWorkload(test, id, SEED);
        for (int i = 0; i < count; i++) {
            workload.write(i * BATCH_ROWS, BATCH_ROWS);
            test.engine().flush();
        }
    }

    private void count(String filter) {
        var scope = new RowScope(new Condition(filter), RowScope.Tombstones.EXCLUDE);
        test.engine()
                .count(id, scope, RequestMemory.unbounded(), Deadline.after(Duration.ofHours(1)));
    }

    private Map<String, Object> answers(long seed) {
        resources.filters.clear();
        return IndexedWorkload.answers(test.engine(), id, seed);
    }

    /** Returns answers for which no large segment was scanned. */
    private Map<String, Object> indexedAnswers(long seed) {
        // A merge that began before a declaration can still publish a segment without that index.
        for (int attempt = 0; attempt < 5; attempt++) {
            await().until(indexes()::isComplete);
            long scanned = resources.segmentIndexes.scannedRows();
            Map<String, Object> answers = answers(seed);
            if (resources.segmentIndexes.scannedRows() == scanned) return answers;
        }
        throw new AssertionError("queries scan although the indexes are complete");
    }

    /** Asks a copy of the data that has neither disk space nor memory for an index. */
    private Map<String, Object> scannedAnswers(long seed) throws IOException {
        test.close();
        Path copy = directory.resolve("copy" + seed);
        try (Stream<Path> files = Files.walk(settings.directory())) {
            for (Path file : files.filter(each -> !isIndexFile(each)).toList())
                Files.copy(file, copy.resolve(settings.directory().relativize(file)));
        }
        test = new TestEngine(settings, resources);
        var unindexed =
                EngineSettings.builder(copy)
                        .indexMemory(new IndexMemory(1 << 30, 1 << 30, 0, 0))
                        .build();
        try (var scan =
                new TestEngine(
                        unindexed, LogSettings.DEFAULT, FlushObserver.NONE, new AdjustableDisk())) {
            Map<String, Object> answers = IndexedWorkload.answers(scan.engine(), id, seed);
            assertThat(scan.engine().indexes().stored(id).analyzedRows()).isZero();
            return answers;
        }
    }

    private void killDuringAFlush() throws Exception {
        Process child =
                ChildJvm.start(
                        IndexedWorkload.class,
                        512,
                        settings.directory().toString(),
                        Long.toString(id.value()),
                        Long.toString(random.nextLong()));
        try (BufferedReader out = child.inputReader(StandardCharsets.UTF_8)) {
            assertThat(out.lines().filter("@flushing"::equals).skip(random.nextInt(4)).findFirst())
                    .isPresent();
            Set<Path> before = Set.copyOf(indexFiles());
            await().pollInterval(Duration.ofMillis(1))
                    .until(() -> !before.containsAll(indexFiles()));
        } finally {
            child.destroyForcibly().waitFor();
        }
    }

    private void inject(Fault fault, Path file, Path other) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        if (bytes.length < HEADER_BYTES) return; // The kill has already truncated it.
        switch (fault) {
            case MISSING -> Files.delete(file);
            case TRUNCATED -> Files.write(file, Arrays.copyOf(bytes, random.nextInt(bytes.length)));
            case OTHER_FILE -> Files.write(file, Files.readAllBytes(other));
            case FLIPPED_BIT -> {
                bytes[random.nextInt(bytes.length)] ^= 4;
                Files.write(file, bytes);
            }
            case OTHER_VERSION -> {
                bytes[7]++;
                int end = HEADER_BYTES - Integer.BYTES;
                ByteBuffer.wrap(bytes)
                        .order(ByteOrder.LITTLE_ENDIAN)
                        .putInt(end, Checksums.crc32c(bytes, 0, end));
                Files.write(file, bytes);
            }
        }
    }

    private List<Path> indexFiles() throws IOException {
        try (Stream<Path> files = Files.list(settings.directory().resolve("collections/" + id))) {
            return new ArrayList<>(files.filter(IndexFilesIT::isIndexFile).sorted().toList());
        }
    }

    private static boolean isIndexFile(Path file) {
        return file.toString().endsWith(SidecarDirectory.INDEX_SUFFIX);
    }

    private void awaitComplete() {
        await().pollInterval(Duration.ofMillis(1)).until(indexes()::isComplete);
    }

    private List<List<String>> storedLabels() throws IOException {
        return StoredFiles.indexLabels(settings.directory().resolve("collections/" + id));
    }

    private static void zero(Path path, long offset, int length) throws IOException {
        try (var file = new RandomAccessFile(path.toFile(), "rw")) {
            file.seek(offset);
            file.write(new byte[length]);
        }
    }
}
