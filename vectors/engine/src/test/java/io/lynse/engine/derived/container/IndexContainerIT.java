package io.lynse.engine.derived.container;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.apache.lucene.index.CorruptIndexException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

class IndexContainerIT {

    private static final int INTS = 1_000;

    @TempDir Path directory;

    private final List<String> corruptions = new ArrayList<>();
    private Path path;
    private IndexContainer container;

    @BeforeEach
    void open() {
        path = directory.resolve("_0.index");
        container = new IndexContainer(path, corruptions::add);
    }

    @AfterEach
    void close() {
        container.close();
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void readsContinueThroughAppendsAndCompactionsWithOneMapping() throws IOException {
        IndexSection first = append(1);
        IndexSection kept = append(2);
        var isDone = new AtomicBoolean();
        var reads =
                CompletableFuture.runAsync(() -> {
                    while (!isDone.get()) assertContent(kept, 2);
                });
        try {
            container.remove(first);
            for (int i = 0; i < 100; i++) {
                container.remove(append(3));
                container.compactIfDue(_ -> true, () -> {});
            }
        } finally {
            isDone.set(true);
        }
        reads.join();

        assertContent(kept, 2);
        assertThatThrownBy(() -> first.getInt(0)).isInstanceOf(IndexUnavailableException.class);
        assertThat(path).hasSize(kept.fileBytes());
        String prefix = directory.toRealPath() + "/";
        assertThat(Files.readAllLines(Path.of("/proc/self/maps")))
                .filteredOn(line -> line.contains(prefix))
                .hasSize(1);
    }

    @Test
    void aRemovalWithoutACompactionSurvivesARestart() throws IOException {
        IndexSection removed = append(1);
        append(2);

        container.remove(removed);
        assertThatThrownBy(() ->
                        container.compactIfDue(
                                _ -> true,
                                () -> {
                                    throw new CancellationException();
                                }))
                .isInstanceOf(CancellationException.class);
        container.compactIfDue(_ -> false, () -> {});

        assertThat(directory).isDirectoryNotContaining("glob:**.tmp-*");

        assertThat(path).hasSize(2 * removed.fileBytes());
        assertThat(reload()).singleElement().satisfies(section -> assertContent(section, 2));
    }

    @Test
    void aFailedAppendFreesItsSpaceAndKeepsTheOtherSections() throws IOException {
        IndexSection kept = append(1);

        assertThatThrownBy(() ->
                        container.append(
                                List.of("failed"),
                                out -> {
                                    out.writeBytes(new byte[1 << 20], 1 << 20);
                                    throw new IOException("disk full");
                                }))
                .hasMessage("disk full");

        assertThat(path).hasSize(kept.fileBytes());
        assertContent(kept, 1);
    }

    @Test
    void anAppendReplacesATornTail() throws IOException {
        append(1);
        append(2);
        Files.write(path, Arrays.copyOf(Files.readAllBytes(path), (int) Files.size(path) - 1));
        assertThat(reload())
                .singleElement()
                .satisfies(section -> assertThat(path).hasSize(section.fileBytes()));

        append(3);

        assertThat(reload()).flatMap(IndexSection::label).containsExactly("1", "3");
    }

    @Test
    void corruptionDuringAnAppendFailsTheAppend() throws IOException {
        IndexSection corrupt = append(1);

        assertThatThrownBy(() ->
                        container.append(
                                List.of("2"), _ -> container.reportCorruption(corrupt, "mismatch")))
                .isInstanceOf(IOException.class);

        assertThat(path).doesNotExist();
        assertThat(corruptions).containsExactly("mismatch");
        assertContent(append(3), 3);
    }

    @Test
    void verificationCoversEveryByte() throws IOException {
        IndexSection section = append(1);
        byte[] bytes = Files.readAllBytes(path);
        container.verify(section, _ -> {});
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] ^= 2;
            Files.write(path, bytes, StandardOpenOption.WRITE);
            assertThatThrownBy(() -> container.verify(section, _ -> {}))
                    .isInstanceOf(CorruptIndexException.class);
            bytes[i] ^= 2;
        }
    }

    private IndexSection append(int value) throws IOException {
        IndexSection section =
                container.append(
                        List.of(Integer.toString(value)),
                        out -> {
                            for (int i = 0; i < INTS; i++) out.writeInt(value);
                        });
        container.map();
        return section;
    }

    private List<IndexSection> reload() throws IOException {
        close();
        open();
        List<IndexSection> sections = container.load();
        container.map();
        return sections;
    }

    private static void assertContent(IndexSection section, int value) {
        new BlockVerifier(section).verify(0, INTS * Integer.BYTES);
        var ints = new int[INTS];
        section.copy(0, ints, INTS);
        assertThat(ints).containsOnly(value);
    }
}
