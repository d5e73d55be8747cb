package io.lynse.aot;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/**
 * Removes entries from the jars of a directory. The Dockerfile runs it, because a base image need
 * not have a zip program. The output depends only on the input, so an image's layer stays cached.
 */
public final class JarTrimmer {

    private JarTrimmer() {}

    /** Takes a directory, and regular expressions for the names of the entries to remove. */
    public static void main(String[] args) throws IOException {
        if (args.length < 2)
            throw new IllegalArgumentException("usage: JarTrimmer DIRECTORY PATTERN...");
        Pattern unused =
                Pattern.compile(String.join("|", Arrays.copyOfRange(args, 1, args.length)));
        try (DirectoryStream<Path> jars = Files.newDirectoryStream(Path.of(args[0]), "*.jar")) {
            for (Path jar : jars) trim(jar, unused);
        }
    }

    private static void trim(Path jar, Pattern unused) throws IOException {
        Path trimmed = jar.resolveSibling(jar.getFileName() + ".trimmed");
        try (var source = new ZipFile(jar.toFile())) {
            List<? extends ZipEntry> kept =
                    source.stream()
                            .filter(entry -> !unused.matcher(entry.getName()).matches())
                            .toList();
            if (kept.size() == source.size()) return;
            try (var target =
                    new ZipOutputStream(new BufferedOutputStream(Files.newOutputStream(trimmed)))) {
                for (ZipEntry entry : kept) {
                    target.putNextEntry(entry);
                    try (InputStream content = source.getInputStream(entry)) {
                        content.transferTo(target);
                    }
                }
            }
        }
        Files.move(trimmed, jar, StandardCopyOption.REPLACE_EXISTING);
    }
}
