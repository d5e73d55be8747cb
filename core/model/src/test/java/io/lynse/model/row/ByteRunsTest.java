package io.lynse.model.row;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileChannel.MapMode;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

class ByteRunsTest {

    @Test
    void runCanEndAtMaximumBufferOffset(@TempDir Path dir) throws IOException {
        try (var file =
                FileChannel.open(
                        dir.resolve("sparse"),
                        StandardOpenOption.CREATE_NEW,
                        StandardOpenOption.READ,
                        StandardOpenOption.WRITE)) {
            int end = Integer.MAX_VALUE;
            int length = 100_000;
            byte[] last = {1, 2, 3};
            file.write(ByteBuffer.wrap(last), end - last.length);
            // The file is sparse, so the mapping uses address space but no memory.
            ByteBuffer longest = file.map(MapMode.READ_ONLY, 0, end);
            var out = new ByteArrayOutputStream();
            ByteRuns.of(longest.position(end - length)).writeTo(out);
            assertThat(out.size()).isEqualTo(length);
            assertThat(out.toByteArray()).endsWith(last);
        }
    }
}
