package io.lynse.testkit.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** Paths in the working copy under test. */
public final class Repository {

    private static final Pattern MODULE = Pattern.compile("<module>([^<]+)</module>");

    private Repository() {}

    /** Returns the repository root. Tests run there or in the folder of a module. */
    public static Path root() {
        Path working = Path.of("").toAbsolutePath();
        for (Path folder = working; folder != null; folder = folder.getParent()) {
            if (Files.exists(folder.resolve("bin/lynse"))) return folder;
        }
        throw new IllegalStateException(working + " is not inside a Lynse repository");
    }

    /** Returns the folder of each Maven module. */
    public static List<Path> modules() throws IOException {
        return MODULE.matcher(Files.readString(root().resolve("pom.xml")))
                .results()
                .map(module -> root().resolve(module.group(1)))
                .toList();
    }

    /**
     * Returns an empty directory under {@code target/}. It is kept after the run, with its logs.
     */
    public static Path freshDirectory(String name) throws IOException {
        Path directory = root().resolve("tests/cluster/target/processes").resolve(name);
        deleteAll(directory);
        return Files.createDirectories(directory);
    }

    /** Deletes a directory recursively, if it exists. */
    public static void deleteAll(Path directory) throws IOException {
        if (!Files.exists(directory)) return;
        try (var paths = Files.walk(directory)) {
            for (Path path : paths.toList().reversed()) Files.delete(path);
        }
    }
}
