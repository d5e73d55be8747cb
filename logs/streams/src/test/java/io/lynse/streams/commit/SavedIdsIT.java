package io.lynse.streams.commit;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Random;

class SavedIdsIT {
    private static final int RECORD = SavedIds.RECORD_BYTES;
    private static final int STEP = 1000 * RECORD;

    @TempDir Path path;

    @Test
    void everyStateOfASlidingWindowIsReadBack() throws IOException {
        var random = new Random(1);
        var history = new byte[500 * STEP];
        random.nextBytes(history);
        // Drop markers repeat, so a record does not identify its position.
        for (int at = 0; at < history.length; at += 3 * STEP)
            Arrays.fill(history, at, at + RECORD, (byte) 0);
        SavedIds saved = SavedIds.EMPTY;
        int first = 0;
        int end = 0;
        try (var directory = new StreamDirectory(path)) {
            for (int commit = 1; commit <= 80; commit++) {
                end += random.nextInt(7) * STEP;
                first = commit % 30 == 0 ? end : Math.min(end, first + random.nextInt(5) * STEP);
                ByteBuffer window = ByteBuffer.wrap(history).slice(first, end - first);
                var bytes = new ByteArrayOutputStream();
                saved.advanceTo(window)
                        .flushTail(directory, new ArrayList<>())
                        .writeTo(new DataOutputStream(bytes), true);

                var in = new DataInputStream(new ByteArrayInputStream(bytes.toByteArray()));
                saved = SavedIds.readFrom(in, true, path.resolve("manifest"), _ -> false);
                assertThat(saved.records()).as("commit %d", commit).isEqualTo(window);
                assertThat(saved.files()).allMatch(file -> file.liveBytes() > 0);
            }
        }
    }
}
