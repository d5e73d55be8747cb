package io.lynse.http.app;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

class ServiceMetersTest {

    @TempDir Path directory;

    @Test
    void residentMemoryDoesNotDependOnThePageSize() throws IOException {
        Path status =
                Files.writeString(
                        directory.resolve("status"),
                        "Name:\tjava\n"
                                + "VmHWM:\t 9000000 kB\n"
                                + "VmRSS:\t 5242880 kB\n"
                                + "RssAnon:\t   65536 kB\n");

        assertThat(ServiceMeters.residentBytes(status)).isEqualTo((double) (5L << 30));
    }

    @Test
    void residentMemoryIsNaNIfTheSystemDoesNotReportIt() throws IOException {
        assertThat(ServiceMeters.residentBytes(directory.resolve("missing"))).isNaN();
        assertThat(
                        ServiceMeters.residentBytes(
                                Files.writeString(directory.resolve("status"), "Name:\tjava\n")))
                .isNaN();
    }
}
