package io.lynse.objectstore.backup;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

class SweepHeapIT {
    @Test
    void sweepsTwoMillionObjectsOnAHeapOf256Megabytes(@TempDir Path directory) throws Exception {
        Path output = directory.resolve("output");
        Process sweep =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-ea:io.lynse...",
                                "-Xmx256m",
                                "-cp",
                                System.getProperty("java.class.path"),
                                GeneratedBucket.class.getName(),
                                directory.resolve("store").toString(),
                                "2000000")
                        .redirectErrorStream(true)
                        .redirectOutput(output.toFile())
                        .start();
        try {
            assertThat(sweep.waitFor(5, TimeUnit.MINUTES)).isTrue();
            assertThat(Files.readString(output)).contains("deleted 2000001");
        } finally {
            sweep.destroyForcibly();
        }
    }
}
