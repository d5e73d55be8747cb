package io.lynse.bench;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

class LogsBenchIT {
    @TempDir Path directory;

    @Test
    void writesTheEventsOfTheBenchmark() throws IOException {
        Path file = directory.resolve("events");

        assertThat(BenchMain.run("logs", "--events=7", "--write-events=" + file)).isZero();

        assertThat(Files.readAllLines(file))
                .isEqualTo(Stream.generate(new GeneratedEvents(7)::next).limit(7).toList());
    }

    @Test
    void overwritesNoFile() throws IOException {
        Path file = Files.writeString(directory.resolve("events"), "kept");

        assertThat(BenchMain.run("logs", "--events=7", "--write-events=" + file)).isOne();

        assertThat(file).hasContent("kept");
    }

    @Test
    void refusesAClusterThatItCannotMeasure() {
        assertThat(BenchMain.run("logs", "--nodes=2")).isEqualTo(2);
        assertThat(BenchMain.run("logs", "--nodes=3", "--remote")).isEqualTo(2);
    }

    @Test
    void refusesOptionsOfTheMeasurement() {
        assertThat(BenchMain.run("logs", "--warm", "--write-events=" + directory.resolve("events")))
                .isEqualTo(2);

        assertThat(directory).isEmptyDirectory();
    }
}
