package io.lynse.engine.crash;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Corrupts one file of a data directory by changing a byte or truncating it. All kinds of files are
 * chosen equally often.
 */
final class CorruptionInjector {

    private final Path original;
    private final Map<String, List<Path>> byKind = new TreeMap<>();

    /**
     * @param original the intact data directory, which is never modified
     */
    CorruptionInjector(Path original) throws IOException {
        this.original = original;
        try (Stream<Path> files = Files.walk(original)) {
            files.filter(Files::isRegularFile)
                    .map(original::relativize)
                    .sorted()
                    .forEach(file ->
                            byKind.computeIfAbsent(kind(file), _ -> new ArrayList<>()).add(file));
        }
    }

    /** Describes one injected corruption. */
    record Corruption(String kind, Path file, String description) {
        @Override
        public String toString() {
            return file + ": " + description;
        }
    }

    List<String> kinds() {
        return List.copyOf(byKind.keySet());
    }

    /**
     * Copies the directory and corrupts one file in the copy.
     *
     * @param number selects the kind of file, in rotation
     */
    Corruption apply(Path copy, long number, Random random) throws IOException {
        List<String> kinds = kinds();
        String kind = kinds.get((int) (number % kinds.size()));
        List<Path> files = byKind.get(kind);
        Path file = files == null ? Path.of("") : files.get(random.nextInt(files.size()));
        copy(copy, file);
        Path target = copy.resolve(file);
        byte[] content = Files.readAllBytes(original.resolve(file));
        if (content.length == 0) {
            Files.write(target, new byte[] {1});
            return new Corruption(kind, file, "wrote one byte to an empty file");
        }
        if (random.nextInt(5) == 0) {
            int bytes = random.nextInt(content.length);
            Files.write(target, Arrays.copyOf(content, bytes));
            return new Corruption(
                    kind, file, "truncated from " + content.length + " to " + bytes + " bytes");
        }
        int end = dataLength(kind, content);
        // Half of the changes go near the end of the file, which holds the last acknowledged log
        // record or the checksum.
        int at =
                random.nextBoolean()
                        ? random.nextInt(end)
                        : end - 1 - random.nextInt(Math.min(end, 200));
        int mask = 1 + random.nextInt(255);
        content[at] ^= (byte) mask;
        Files.write(target, content);
        return new Corruption(
                kind, file, "byte " + at + " of " + content.length + " XORed with " + mask);
    }

    /**
     * Returns the length of the written data. Most of a log segment is zero padding that is never
     * read.
     */
    private static int dataLength(String kind, byte[] content) {
        if (!kind.equals("wal")) return content.length;
        int end = content.length;
        while (end > 1 && content[end - 1] == 0) end--;
        return end;
    }

    /**
     * Copies the directory except for one file. Lucene files are immutable, so hard links are
     * sufficient for them.
     */
    private void copy(Path copy, Path except) throws IOException {
        for (List<Path> files : byKind.values()) {
            for (Path file : files) {
                Path to = copy.resolve(file);
                Files.createDirectories(to.getParent());
                if (file.equals(except)) continue;
                if (file.startsWith("collections")) {
                    Files.createLink(to, original.resolve(file));
                } else {
                    Files.copy(original.resolve(file), to);
                }
            }
        }
    }

    private static String kind(Path file) {
        String name = file.getFileName().toString();
        if (name.startsWith("segments_")) return "segments_N";
        int dot = name.lastIndexOf('.');
        if (dot < 0 || !file.startsWith("collections") && !name.endsWith(".wal")) return name;
        return (name.contains("HalfVectors") ? "half." : "") + name.substring(dot + 1);
    }
}
