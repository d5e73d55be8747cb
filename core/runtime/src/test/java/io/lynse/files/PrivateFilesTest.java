package io.lynse.files;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

class PrivateFilesTest {
    @TempDir Path directory;

    @Test
    void onlyTheOwnerCanReadWhatIsNew() throws IOException {
        Files.setAttribute(directory, "unix:mode", Integer.parseInt("755", 8));
        PrivateFiles.createDirectories(directory);
        PrivateFiles.createDirectories(directory.resolve("a/b"));
        PrivateFiles.overwrite(directory.resolve("file")).close();

        assertThat(mode("")).isEqualTo("rwxr-xr-x");
        assertThat(mode("a")).isEqualTo("rwx------");
        assertThat(mode("a/b")).isEqualTo("rwx------");
        assertThat(mode("file")).isEqualTo("rw-------");
    }

    @Test
    void theGroupKeepsItsAccessInASetGroupIdDirectory() throws IOException {
        Files.setAttribute(directory, "unix:mode", Integer.parseInt("2775", 8));
        Files.createDirectory(directory.resolve("by-umask"));
        PrivateFiles.createDirectories(directory.resolve("a"));

        assertThat(mode("a")).isEqualTo(mode("by-umask").substring(0, 6) + "---");
    }

    private String mode(String name) throws IOException {
        return PosixFilePermissions.toString(
                Files.getPosixFilePermissions(directory.resolve(name)));
    }
}
