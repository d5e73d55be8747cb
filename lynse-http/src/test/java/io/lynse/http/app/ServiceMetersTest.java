package io.lynse.http.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ServiceMetersTest {

    @TempDir
    Path directory;

    @Test
    void residentMemoryDoesNotDependOnThePageSize() throws IOException {
        Path status = Files.writeString(directory.resolve("status"),
                "Name:\tjava\nVmHWM:\t 9000000 kB\nVmRSS:\t 5242880 kB\nRssAnon:\t   65536 kB\n");

        assertThat(ServiceMeters.residentBytes(status)).isEqualTo((double) (5L << 30));
    }

    @Test
    void residentMemoryIsNaNIfTheSystemDoesNotReportIt() throws IOException {
        assertThat(ServiceMeters.residentBytes(directory.resolve("missing"))).isNaN();
        assertThat(ServiceMeters.residentBytes(Files.writeString(directory.resolve("status"), "Name:\tjava\n"))).isNaN();
    }
}
