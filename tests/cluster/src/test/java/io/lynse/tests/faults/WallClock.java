package io.lynse.tests.faults;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;

/** A wall clock for one node that can be shifted while the node runs. Requires a C compiler. */
public final class WallClock {

    private static final String SOURCE = "/faults/wall_clock.c";

    private final Path library;
    private final Path offset;

    private WallClock(Path library, Path offset) {
        this.library = library;
        this.offset = offset;
    }

    /**
     * Compiles the library that a process must preload to use such a clock, and returns its path.
     */
    public static Path compile(Path directory) throws IOException {
        Path source = directory.resolve("wall_clock.c");
        try (InputStream resource =
                Objects.requireNonNull(WallClock.class.getResourceAsStream(SOURCE))) {
            Files.write(source, resource.readAllBytes());
        }
        Path library = directory.resolve("wall_clock.so");
        Shell.run("cc -std=c23 -O2 -shared -fPIC -o " + library + " " + source);
        return library;
    }

    public static WallClock of(Path library, Path directory, String node) throws IOException {
        var clock = new WallClock(library, directory.resolve(node + ".clock"));
        clock.set(Duration.ZERO);
        return clock;
    }

    public Map<String, String> environment() {
        return Map.of("LD_PRELOAD", library.toString(), "WALL_CLOCK_OFFSET", offset.toString());
    }

    /**
     * Shifts the clock.
     *
     * @param shift the offset from the host's clock; may be negative
     */
    public void set(Duration shift) throws IOException {
        ByteBuffer seconds =
                ByteBuffer.allocate(Long.BYTES)
                        .order(ByteOrder.nativeOrder())
                        .putLong(0, shift.toSeconds());
        // Write in place, because running processes have the file memory-mapped.
        try (var file =
                FileChannel.open(offset, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            file.write(seconds, 0);
        }
    }
}
