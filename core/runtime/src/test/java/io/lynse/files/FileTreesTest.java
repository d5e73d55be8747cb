package io.lynse.files;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

class FileTreesTest {

    @TempDir Path directory;

    @Test
    void deletesATreeAndToleratesItsAbsence() throws IOException {
        Path root = directory.resolve("root");
        Files.createFile(Files.createDirectories(root.resolve("a/b")).resolve("file"));
        FileTrees.delete(root);
        FileTrees.delete(root);
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void deletesSymbolicLinksAndKeepsTheirTargets() throws IOException {
        Path target = Files.createDirectory(directory.resolve("target"));
        Path kept = Files.createFile(target.resolve("kept"));
        Path root = Files.createDirectory(directory.resolve("root"));
        Files.createSymbolicLink(root.resolve("link"), target);
        Files.createSymbolicLink(root.resolve("dangling"), directory.resolve("missing"));
        FileTrees.delete(root);
        FileTrees.delete(Files.createSymbolicLink(directory.resolve("link"), target));
        assertThat(FileTrees.descendants(directory)).containsExactly(target, kept);
    }
}
