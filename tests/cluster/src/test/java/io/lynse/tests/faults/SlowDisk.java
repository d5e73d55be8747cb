package io.lynse.tests.faults;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;

/** Adds 400 ms to each fsync of one node, on demand. Requires a C compiler. */
public final class SlowDisk {

    private static final String SOURCE = "/faults/slow_fsync.c";

    private final Path library;
    private final Path marker;

    private SlowDisk(Path directory) {
        library = directory.resolve("slow_fsync.so");
        marker = directory.resolve("slow_fsync.on");
    }

    /** Compiles the library that the node preloads. The disk has its normal speed at first. */
    public static SlowDisk compile(Path directory) throws IOException {
        Path source = directory.resolve("slow_fsync.c");
        try (InputStream resource =
                Objects.requireNonNull(SlowDisk.class.getResourceAsStream(SOURCE))) {
            Files.write(source, resource.readAllBytes());
        }
        var disk = new SlowDisk(directory);
        Shell.run("cc -std=c23 -O2 -shared -fPIC -o " + disk.library + " " + source);
        return disk;
    }

    public Map<String, String> environment() {
        return Map.of("LD_PRELOAD", library.toString(), "SLOW_FSYNC_FILE", marker.toString());
    }

    public void slowDown() throws IOException {
        Files.createFile(marker);
    }

    public void restore() throws IOException {
        Files.delete(marker);
    }
}
