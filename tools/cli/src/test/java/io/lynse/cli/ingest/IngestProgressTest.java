package io.lynse.cli.ingest;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.io.PrintWriter;
import java.io.StringWriter;

class IngestProgressTest {

    @Test
    void showsABarOnlyIfTheSizeIsKnown() {
        assertThat(IngestProgress.line(1_000_000, 4_000_000, 5_000, 2))
                .isEqualTo("[######------------------] 25%  1.0 MB  5,000 events  2,500/s");
        assertThat(IngestProgress.line(1_000_000, 0, 5_000, 2)).startsWith("1.0 MB");
        assertThat(IngestProgress.line(200, 100, 1, 1)).contains("#] 100%");
    }

    @Test
    void drawsOnlyOnATerminal() {
        var err = new StringWriter();
        new IngestProgress(new PrintWriter(err), false, 100).add(1, 0);
        assertThat(err.toString()).isEmpty();
        new IngestProgress(new PrintWriter(err), true, 100).add(1, 0);
        assertThat(err.toString()).startsWith("\r[");
    }
}
