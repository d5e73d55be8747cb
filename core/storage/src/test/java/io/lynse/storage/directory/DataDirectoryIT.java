package io.lynse.storage.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.model.cluster.NodeId;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

class DataDirectoryIT {

    @TempDir Path temporary;

    @Test
    void createsDirectoryAndKeepsNodeId() throws IOException {
        Path path = temporary.resolve("a/b/data");
        NodeId id;
        try (DataDirectory directory = DataDirectory.open(path)) {
            id = directory.nodeId();
            assertThat(directory.path()).isEqualTo(path).isDirectory();
            assertThat(Files.readString(directory.resolve("node.id")))
                    .matches(id.value() + " [0-9a-f]{8}\n");
            assertThat(path.resolve("node.id.tmp")).doesNotExist();
        }
        try (DataDirectory directory = DataDirectory.open(path)) {
            assertThat(directory.nodeId()).isEqualTo(id);
        }
        try (DataDirectory other = DataDirectory.open(temporary.resolve("other"))) {
            assertThat(other.nodeId()).isNotEqualTo(id);
        }
    }

    @Test
    void adoptingCopyAssignsNewIdOnce() throws IOException {
        Path original = temporary.resolve("original");
        NodeId id = openAndGetId(original);
        Files.writeString(
                Files.createDirectory(original.resolve("metadata")).resolve("log"), "votes");
        Path copy = copyDirectory(original, "copy");

        assertThat(DataDirectory.adoptCopy(copy, "metadata")).contains(id);
        assertThat(copy.resolve("metadata")).doesNotExist();
        assertThat(copy.resolve("metadata.of-" + id).resolve("log")).hasContent("votes");
        try (DataDirectory adopted = DataDirectory.open(copy)) {
            assertThat(adopted.isCopy()).as("an adopted directory still counts as a copy").isTrue();
            adopted.markAsOriginal();
        }
        NodeId own = openAndGetId(copy);
        assertThat(own).isNotEqualTo(id);
        assertThat(DataDirectory.adoptCopy(copy, "a restart with the same option changes nothing"))
                .as("the wish stands among the node's flags")
                .isEmpty();
        assertThat(openAndGetId(copy)).isEqualTo(own);
        assertThat(DataDirectory.adoptCopy(copyDirectory(copy, "copy of the copy"), "metadata"))
                .contains(own);
        assertThat(DataDirectory.adoptCopy(temporary.resolve("new"), "metadata")).isEmpty();
    }

    /**
     * Otherwise, the second start would replace the node's id and rename its metadata directory.
     */
    @Test
    void newDirectoryKeepsIdWhenAdoptIsRepeated() {
        Path own = temporary.resolve("own");
        assertThat(DataDirectory.adoptCopy(own, "metadata")).isEmpty();
        NodeId id = openAndGetId(own);
        assertThat(DataDirectory.adoptCopy(own, "metadata")).isEmpty();
        assertThat(openAndGetId(own)).isEqualTo(id);
    }

    @Test
    void adoptingPreviouslyOpenedCopyDoesNotMarkItFresh() throws IOException {
        NodeId id = openAndGetId(temporary.resolve("original"));
        Path copy = copyDirectory(temporary.resolve("original"), "copy");
        assertThat(openAndGetId(copy)).isEqualTo(id);

        assertThat(DataDirectory.adoptCopy(copy, "metadata")).contains(id);
        try (DataDirectory adopted = DataDirectory.open(copy)) {
            assertThat(adopted.isCopy()).isFalse();
        }
    }

    /** Opens and closes the directory as a starting node does, and returns its id. */
    private static NodeId openAndGetId(Path path) {
        try (DataDirectory directory = DataDirectory.open(path)) {
            directory.markAsOriginal();
            return directory.nodeId();
        }
    }

    private Path copyDirectory(Path from, String name) throws IOException {
        Path to = temporary.resolve(name);
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(
                        file,
                        to.resolve(from.relativize(file)),
                        StandardCopyOption.COPY_ATTRIBUTES);
            }
        }
        return to;
    }

    @Test
    void rejectsSecondOpenInSameProcess() {
        try (DataDirectory held = DataDirectory.open(temporary)) {
            assertThatThrownBy(() -> DataDirectory.open(temporary))
                    .isInstanceOf(DataDirectoryException.class)
                    .hasMessageContaining(temporary.toString())
                    .hasMessageContaining("in use");
            assertThat(held.nodeId()).isNotNull();
        }
        DataDirectory.open(temporary).close();
    }

    @Test
    void rejectsOpenWhileAnotherProcessHoldsLock() throws Exception {
        Process other =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-cp",
                                System.getProperty(
                                        "surefire.test.class.path",
                                        System.getProperty("java.class.path")),
                                LockHolder.class.getName(),
                                temporary.toString())
                        .redirectError(ProcessBuilder.Redirect.INHERIT)
                        .start();
        try {
            assertThat(other.inputReader().readLine()).isEqualTo("held");
            assertThatThrownBy(() -> DataDirectory.open(temporary))
                    .isInstanceOf(DataDirectoryException.class)
                    .hasMessage(
                            "the data directory "
                                    + temporary
                                    + " is in use by another process; stop that process or specify"
                                    + " another directory");
        } finally {
            other.destroyForcibly();
        }
        assertThat(other.waitFor(1, TimeUnit.MINUTES)).isTrue();
        // The lock ended with its process, although the file remains.
        DataDirectory.open(temporary).close();
        assertThat(temporary.resolve("lynse.lock")).exists();
    }

    /** Holds a directory until it is killed. */
    static final class LockHolder {
        private LockHolder() {}

        public static void main(String[] args) throws Exception {
            try (DataDirectory held = DataDirectory.open(Path.of(args[0]))) {
                System.out.println(held.nodeId() == null ? "no id" : "held");
                System.in.read();
            }
        }
    }

    @Test
    void rejectsDirectoryWithForeignFiles() throws IOException {
        Files.writeString(temporary.resolve("lynse.db"), "not ours");
        assertThatThrownBy(() -> DataDirectory.open(temporary))
                .isInstanceOf(DataDirectoryException.class)
                .hasMessageContaining(temporary.toString())
                .hasMessageContaining("lynse.db");
        assertThat(temporary.resolve("lynse.lock")).as("nothing is left behind").doesNotExist();
    }

    @Test
    void acceptsDirectoryWithOnlySystemFiles() throws IOException {
        Files.createDirectory(temporary.resolve("lost+found"));
        Files.writeString(temporary.resolve(".keep"), "");
        DataDirectory.open(temporary).close();
    }

    @Test
    void recoversFromInterruptedFirstStart() throws IOException {
        Files.writeString(temporary.resolve("lynse.lock"), "");
        Files.writeString(temporary.resolve("node.id.tmp"), "1234");
        try (DataDirectory directory = DataDirectory.open(temporary)) {
            assertThat(directory.nodeId().value()).hasSize(36);
        }
    }

    @Test
    void rejectsRegularFile() throws IOException {
        Path file = Files.writeString(temporary.resolve("file"), "");
        assertThatThrownBy(() -> DataDirectory.open(file))
                .isInstanceOf(DataDirectoryException.class)
                .hasMessage("the data directory " + file + " is a file; specify a directory");
        assertThatThrownBy(() -> DataDirectory.open(file.resolve("below")))
                .isInstanceOf(DataDirectoryException.class)
                .hasMessageContaining(file.resolve("below").toString());
    }

    @Test
    void rejectsCorruptIdFile() throws IOException {
        DataDirectory.open(temporary).close();
        Files.write(temporary.resolve("node.id"), new byte[] {0, 1, 2});
        assertThatThrownBy(() -> DataDirectory.open(temporary))
                .isInstanceOf(DataDirectoryException.class)
                .hasMessageContaining("node.id");
        Files.write(temporary.resolve("node.id"), new byte[0]);
        assertThatThrownBy(() -> DataDirectory.open(temporary))
                .isInstanceOf(DataDirectoryException.class)
                .hasMessageContaining("node.id");
    }

    @Test
    void replacesSmallFilesAtomically() {
        Path file = temporary.resolve("file");
        assertThat(AtomicFile.read(file)).isEmpty();
        AtomicFile.write(file, "a longer content".getBytes(StandardCharsets.UTF_8));
        AtomicFile.write(file, "short".getBytes(StandardCharsets.UTF_8));
        assertThat(AtomicFile.read(file))
                .hasValueSatisfying(content -> assertThat(content).asString().isEqualTo("short"));
        assertThat(temporary).isDirectoryNotContaining("glob:**.tmp");
        assertThatThrownBy(() -> AtomicFile.write(temporary.resolve("missing/file"), new byte[1]))
                .hasMessageContaining("missing/file");
    }

    /**
     * A single wrong digit would change the node's identity, and the JDK's UUID parser also accepts
     * truncated ids.
     */
    @Test
    void corruptIdFileNeverYieldsDifferentId() throws IOException {
        String written;
        NodeId id;
        try (DataDirectory directory = DataDirectory.open(temporary)) {
            id = directory.nodeId();
            written = Files.readString(directory.resolve("node.id"));
        }
        Path file = temporary.resolve("node.id");
        for (int at = 0; at < written.length(); at++) {
            byte[] flipped = written.getBytes(StandardCharsets.UTF_8);
            flipped[at] ^= 1;
            assertSameIdOrRejected(id, file, flipped);
            assertSameIdOrRejected(
                    id, file, written.substring(0, at).getBytes(StandardCharsets.UTF_8));
        }
        Files.writeString(file, id.value() + "\n"); // The legacy format has no checksum.
        try (DataDirectory directory = DataDirectory.open(temporary)) {
            assertThat(directory.nodeId()).isEqualTo(id);
        }
    }

    private void assertSameIdOrRejected(NodeId id, Path file, byte[] content) throws IOException {
        Files.write(file, content);
        try (DataDirectory directory = DataDirectory.open(temporary)) {
            assertThat(directory.nodeId()).isEqualTo(id);
        } catch (DataDirectoryException rejected) {
            assertThat(rejected).hasMessageContaining(file.toString());
        }
    }
}
