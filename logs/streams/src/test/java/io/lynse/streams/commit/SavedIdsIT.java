package io.lynse.streams.commit;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;

class SavedIdsIT {
    private static final int RECORD = IdRecords.RECORD_BYTES;
    private static final int STEP = 1000 * RECORD;

    @TempDir Path path;

    @ParameterizedTest
    @ValueSource(ints = {200_000, 800_000})
    void everyStateOfASlidingWindowIsReadBack(int idsMax) throws IOException {
        var random = new Random(1);
        var history = new byte[500 * STEP];
        random.nextBytes(history);
        // Drop markers repeat, so a record does not identify its position.
        for (int at = 0; at < history.length; at += 3 * STEP)
            Arrays.fill(history, at, at + RECORD, (byte) 0);
        SavedIds saved = SavedIds.EMPTY;
        int first = 0;
        int end = 0;
        int origin = 0; // A window that is read back counts its positions from its first record.
        try (var directory = new StreamDirectory(path)) {
            for (int commit = 1; commit <= 80; commit++) {
                end += random.nextInt(7) * STEP;
                first = commit % 30 == 0 ? end : Math.min(end, first + random.nextInt(5) * STEP);
                ByteBuffer window = ByteBuffer.wrap(history).slice(first, end - first);
                var run = new IdRun.OnHeap(0, ByteBuffer.wrap(history).slice(origin, end - origin));
                var later =
                        new IdRecords(List.of(run), (first - origin) / RECORD, run.end(), idsMax);
                var bytes = new ByteArrayOutputStream();
                saved.advanceTo(later)
                        .flushTail(directory, new ArrayList<>())
                        .writeTo(new DataOutputStream(bytes), true, true);

                var in = new DataInputStream(new ByteArrayInputStream(bytes.toByteArray()));
                saved = SavedIds.readFrom(in, true, true, path.resolve("manifest"), _ -> false);
                origin = first;
                assertThat(ByteBuffer.wrap(saved.records().toBytes()))
                        .as("commit %d", commit)
                        .isEqualTo(window);
                assertThat(saved.records().idsMax()).isEqualTo(idsMax);
                assertThat(saved.files()).allMatch(file -> file.liveBytes() > 0);
            }
        }
    }
}
