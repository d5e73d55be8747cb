package io.lynse.aot;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

class JarTrimmerTest {

    @TempDir Path directory;

    @Test
    void removesOnlyTheEntriesWhoseWholeNameMatches() throws IOException {
        Path jar = write("a.jar", "A.class", "data/zone/de.res", "native/x.dll", "x/data/zone/y");
        Path other = write("b.jar", "B.class");
        byte[] otherBytes = Files.readAllBytes(other);

        JarTrimmer.main(new String[] {directory.toString(), "data/zone/.*", ".*\\.dll"});

        try (var trimmed = new ZipFile(jar.toFile())) {
            assertThat(trimmed.stream().map(ZipEntry::getName))
                    .containsExactly("A.class", "x/data/zone/y");
            for (ZipEntry entry : Collections.list(trimmed.entries()))
                assertThat(trimmed.getInputStream(entry))
                        .hasBinaryContent(content(entry.getName()));
        }
        assertThat(other).hasBinaryContent(otherBytes);
        assertThat(directory.toFile().list()).containsExactlyInAnyOrder("a.jar", "b.jar");
    }

    private Path write(String name, String... entries) throws IOException {
        Path jar = directory.resolve(name);
        try (var out = new ZipOutputStream(Files.newOutputStream(jar))) {
            // A copy of such an entry has another compressed size.
            out.setLevel(Deflater.NO_COMPRESSION);
            for (String entry : entries) {
                out.putNextEntry(new ZipEntry(entry));
                out.write(content(entry));
            }
        }
        return jar;
    }

    private static byte[] content(String entry) {
        return entry.repeat(100).getBytes(UTF_8);
    }
}
