package io.lynse.coordinator.metadata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.lynse.coordinator.config.ConfigException;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.Durability;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.MetadataRecord;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.ShardGroupId;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.FieldSource;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

class StateFileIT {

    private static final ClusterImage IMAGE =
            ClusterImage.initial(
                            "c",
                            8,
                            Durability.DEFAULT,
                            List.of(
                                    new ShardGroupImage(
                                            new ShardGroupId("sg0"),
                                            new MemberImage("http://a:1", null),
                                            new Epoch(1),
                                            1,
                                            List.of())))
                    .apply(new MetadataRecord.DatabaseCreated("db"));

    @TempDir private Path directory;

    private Path file;

    @BeforeEach
    void chooseFile() {
        file = directory.resolve("deep/cluster_state.cache.json");
    }

    @Test
    void readsWhatWasWritten() {
        try (var state = StateFile.open(file)) {
            assertThat(state.read()).isEqualTo(new StateFile.Content.Missing());
            state.write(IMAGE);
            assertThat(state.read()).isEqualTo(new StateFile.Content.Image(IMAGE));
        }
    }

    @Test
    void aFileOfANewerReleaseIsRefusedInsteadOfReplaced() throws IOException {
        write();
        String newer = Files.readString(file).replace("\n  \"version\" : 1", "\n  \"version\" : 3");
        Files.writeString(file, newer);

        try (var state = StateFile.open(file)) {
            assertThatThrownBy(state::read)
                    .isInstanceOf(ConfigException.class)
                    .hasMessageContainingAll(file.toString(), "newer version of Lynse");
        }
        assertThat(file).hasContent(newer);
    }

    @Test
    void theFileIsSortedAndIndentedByTwo() throws IOException {
        write();
        String text = Files.readString(file);
        assertThat(text)
                .startsWith("{\n  \"bucket_count\"")
                .contains("\n  \"databases\" : [\n    \"db\"\n  ],");
        List<String> keys =
                text.lines()
                        .filter(line -> line.matches(" {2}\"[a-z_]+\".*"))
                        .map(line -> line.split("\"", 3)[1])
                        .toList();
        assertThat(keys).isSorted().contains("bucket_count", "databases");
        assertThat(directory.resolve("deep")).isDirectoryNotContaining("glob:**.tmp");
    }

    @Test
    void ignoresTemporaryFileLeftByACrash() throws IOException {
        write();
        Files.writeString(
                file.resolveSibling("cluster_state.cache.json.tmp"), "{\"format\": \"lyn");
        try (var state = StateFile.open(file)) {
            assertThat(state.read()).isEqualTo(new StateFile.Content.Image(IMAGE));
            state.write(IMAGE);
        }
        assertThat(directory.resolve("deep")).isDirectoryNotContaining("glob:**.tmp");
    }

    static final List<Arguments> UNUSABLE =
            List.of(
                    arguments(
                            "a truncated file",
                            "{\"format\": \"lynsedb-cluster-state\", \"version\": 1, \"coll",
                            "line 1: not JSON"),
                    arguments("an empty file", "", "expected an object"),
                    arguments(
                            "a foreign file",
                            "{\"name\": \"sg0\"}",
                            "format: expected \"lynsedb-cluster-state\""),
                    arguments("binary data", "\u0000\u0001\u0002", "not JSON"));

    @ParameterizedTest(name = "{0}")
    @FieldSource("UNUSABLE")
    void reportsWhyTheFileIsUnusable(String description, String content, String message)
            throws IOException {
        Files.createDirectories(file.getParent());
        Files.writeString(file, content);
        try (var state = StateFile.open(file)) {
            assertThat(state.read())
                    .isInstanceOfSatisfying(
                            StateFile.Content.Corrupt.class,
                            corrupt -> assertThat(corrupt.reason()).contains(message));
        }
        assertThat(Files.readString(file)).isEqualTo(content);
    }

    @Test
    void twoCoordinatorsDoNotShareAFile() {
        try (var _ = StateFile.open(file)) {
            assertThatThrownBy(() -> StateFile.open(file))
                    .isInstanceOf(ConfigException.class)
                    .hasMessageContaining("is in use by another coordinator")
                    .hasMessageContaining("--cluster-state");
        }
        StateFile.open(file).close();
    }

    @Test
    void returnsThePreviousHolderOnlyIfItIsKnownToBeDead() throws IOException {
        try (var state = StateFile.open(file)) {
            assertThat(state.recordHolder("first, with a long name")).isEmpty();
        }
        try (var state = StateFile.open(file)) {
            assertThat(state.recordHolder("second")).contains("first, with a long name");
        }
        try (var state = StateFile.open(file)) {
            assertThat(state.recordHolder("third")).contains("second");
        }
        Path lock = file.resolveSibling("cluster_state.cache.json.lock");
        Path copy = directory.resolve("copy.json");
        Files.copy(lock, directory.resolve("copy.json.lock"));
        try (var state = StateFile.open(copy)) {
            assertThat(state.recordHolder("copy"))
                    .as("the holder of a copied lock file may still be running")
                    .isEmpty();
        }
        Files.writeString(
                lock, Files.readString(lock).replaceAll("[0-9a-f-]{36}", "another boot id"));
        try (var state = StateFile.open(file)) {
            assertThat(state.recordHolder("fourth"))
                    .as("the holder may have run on another machine")
                    .isEmpty();
        }
    }

    @Test
    void failedWriteLeavesTheFileUnchanged() throws IOException {
        write();
        Files.createDirectory(file.resolveSibling("cluster_state.cache.json.tmp"));
        try (var state = StateFile.open(file)) {
            assertThatThrownBy(() ->
                            state.write(IMAGE.apply(new MetadataRecord.DatabaseCreated("more"))))
                    .isInstanceOf(UncheckedIOException.class);
            assertThat(state.read()).isEqualTo(new StateFile.Content.Image(IMAGE));
        }
    }

    private void write() {
        try (var state = StateFile.open(file)) {
            state.write(IMAGE);
        }
    }
}
