package io.lynse.engine.derived.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.lynse.engine.EngineSettings;
import io.lynse.engine.TestEngine;
import io.lynse.engine.vector.kernels.FlatScanner;
import io.lynse.engine.vector.quantized.QuantizationSettings;
import io.lynse.files.MappingBudget;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowId;
import io.lynse.model.search.Query;

import org.apache.lucene.index.IndexWriter;
import org.apache.lucene.index.IndexWriterConfig;
import org.apache.lucene.store.MMapDirectory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/** Tests the files of code indexes and of quantized vectors. */
class VectorIndexFilesIT {

    private static final int ROWS = 6_000;
    private static final int DIMENSION = 24;
    private static final String EXACT = "FLAT-L2";

    /** A file that keeps this modification time has not been written again. */
    private static final FileTime MARK = FileTime.fromMillis(1_000_000);

    @TempDir Path directory;

    private final float[][] rows = new float[ROWS][DIMENSION];
    private TestEngine test;
    private CollectionId id;

    @BeforeEach
    void open() {
        test =
                new TestEngine(
                        EngineSettings.builder(directory)
                                .quantization(
                                        new QuantizationSettings(ROWS / 2, 64 << 20, Duration.ZERO))
                                // A background scrub would replace files while a test corrupts
                                // them.
                                .scrubBytesPerSecond(0)
                                .build());
        id = test.create("c");
        var random = new Random(1);
        for (float[] row : rows) {
            for (int i = 0; i < DIMENSION; i++) row[i] = random.nextFloat();
        }
    }

    @AfterEach
    void close() {
        MappingBudget.ofThisProcess().capLimit(Integer.MAX_VALUE);
        test.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {EXACT, "IVF-IP", "SPANN-COS-SQ8", "FLAT-L2-PQ", "FLAT-HAMMING-BINARY"})
    void aRestartLoadsTheFileWithoutASearch(String mode) throws IOException {
        Path file = index(mode);
        List<RowId> expected = hits();
        long bytes = test.engine().indexes().bytes();

        reopen();

        assertThat(test.engine().indexes().bytes()).isPositive().isEqualTo(bytes);
        assertThat(hits()).isEqualTo(expected);
        assertThat(Files.getLastModifiedTime(file)).isEqualTo(MARK);
    }

    @ParameterizedTest
    @ValueSource(strings = {EXACT, "FLAT-HAMMING-BINARY"})
    void corruptionNeverChangesExactResults(String mode) throws IOException {
        Path file = index(mode);
        List<RowId> expected = hits();
        byte[] intact = Files.readAllBytes(file);

        for (var kept : List.of(StandardOpenOption.WRITE, StandardOpenOption.TRUNCATE_EXISTING)) {
            Files.write(file, new byte[intact.length / 2], kept);
            assertThat(hits()).isEqualTo(expected);
            reopen();
            assertThat(hits()).isEqualTo(expected);
            assertThat(file).hasBinaryContent(intact);
        }
    }

    @Test
    void aScrubRebuildsCorruptCodes() throws IOException {
        Path file = index("FLAT-L2-RABITQ");
        byte[] intact = Files.readAllBytes(file);
        Files.write(file, new byte[4_096], StandardOpenOption.WRITE);

        test.engine().indexes().derived(id).verify(_ -> true);

        awaitIdle();
        assertThat(file).hasBinaryContent(intact);
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void aFileThatLackedAMappingIsLoadedLater() throws IOException {
        Path file = index("IVF-L2");
        MappingBudget.ofThisProcess().capLimit(1);
        reopen();
        assertThat(test.engine().indexes().progress(id).problem()).isNotNull();

        MappingBudget.ofThisProcess().capLimit(Integer.MAX_VALUE);

        await().until(() -> test.engine().indexes().progress(id).linked() == ROWS);
        assertThat(test.engine().indexes().progress(id).problem()).isNull();
        assertThat(Files.getLastModifiedTime(file)).isEqualTo(MARK);
    }

    @Test
    void aRestartDeletesTheQuantizedVectorsOfAnEarlierMode() throws IOException {
        Path file = index(EXACT);
        test.setIndex(id, "IVF-L2", false);

        reopen();

        assertThat(file).doesNotExist();
    }

    @Test
    void anotherModeDeletesTheCodes() throws IOException {
        Path file = index("IVF-L2");

        test.setIndex(id, EXACT, false);

        awaitIdle();
        assertThat(file).doesNotExist();
    }

    @ParameterizedTest
    @ValueSource(strings = {EXACT, "IVF-L2"})
    void theFileIsDeletedWithItsSegment(String mode) throws IOException {
        Path file = index(mode);

        test.setDeleted(id, Ids.range(0, ROWS), true);
        test.compact(id);
        test.engine().checkpoint();

        await().until(() -> Files.notExists(file) && test.engine().indexes().bytes() == 0);
    }

    /** Release 0.6.0 hides only two other suffixes from Lucene. */
    @ParameterizedTest
    @ValueSource(strings = {EXACT, "IVF-L2"})
    void luceneDeletesTheFileAfterARollback(String mode) throws IOException {
        Path file = index(mode);
        test.close();

        try (var files = new MMapDirectory(file.getParent())) {
            new IndexWriter(files, new IndexWriterConfig()).rollback();
        }

        assertThat(file).doesNotExist();
    }

    @ParameterizedTest
    @ValueSource(strings = {EXACT, "IVF-L2", "HNSW-L2"})
    void aSmallCollectionIsReadyAtOnceAndHasNoFile(String mode) throws IOException {
        test.add(id, Ids.range(0, 40), Arrays.copyOf(rows, 40));
        test.setIndex(id, mode, false);

        test.reopen();

        assertThat(test.engine().indexes().derived(id).hasPendingWork()).isFalse();
        assertThat(test.engine().indexes().progress(id).phase())
                .isNotEqualTo(IndexState.Phase.BUILDING);
        assertThat(hits()).isNotEmpty();
        awaitIdle();
        assertThat(files()).isEmpty();
    }

    private Path index(String mode) throws IOException {
        if (mode.equals(EXACT)) assumeTrue(FlatScanner.isAvailable(), "quantizing needs SIMD");
        test.add(id, Ids.range(0, ROWS), rows);
        test.setIndex(id, mode, false);
        test.engine().checkpoint();
        hits();
        awaitIdle();
        assertThat(files()).hasSize(1);
        return Files.setLastModifiedTime(files().getFirst(), MARK);
    }

    private void reopen() {
        test.reopen();
        awaitIdle();
    }

    private void awaitIdle() {
        await().until(() -> !test.engine().indexes().derived(id).hasPendingWork());
    }

    private List<RowId> hits() {
        return Arrays.stream(rows, 0, 10)
                .flatMap(row ->
                        test
                                .engine()
                                .search(id, new Query(row, new Query.Options(2, false, 0)))
                                .ids()
                                .toList()
                                .stream())
                .toList();
    }

    private List<Path> files() throws IOException {
        try (Stream<Path> files = Files.list(directory.resolve("collections/" + id))) {
            return files.filter(file -> file.toString().matches(".*[.](codeindex|quantized)"))
                    .toList();
        }
    }
}
