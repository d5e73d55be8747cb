package io.lynse.tests.processes;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.stream.Stream;

/** Simulates silent disk corruption. */
public final class FileCorruption {

    private FileCorruption() {}

    /**
     * Flips one bit in the middle of the largest file under a directory. If a running node deletes
     * files concurrently, this can fail, and then nothing is changed.
     */
    public static void flipBitInLargestFile(Path directory) throws IOException {
        Path largest;
        try (Stream<Path> all = Files.walk(directory)) {
            largest =
                    all.filter(Files::isRegularFile)
                            .max(Comparator.comparing(file -> file.toFile().length()))
                            .orElseThrow();
        }
        try (var file =
                FileChannel.open(largest, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            long middle = file.size() / 2;
            var one = ByteBuffer.allocate(1);
            file.read(one, middle);
            file.write(one.put(0, (byte) (one.get(0) ^ 1)).flip(), middle);
        }
    }
}
