package io.lynse.streams.warmup;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.query.execution.ShardQueryExecutor;
import io.lynse.query.execution.ShardQuerySettings;
import io.lynse.query.execution.ShardQueryStats;
import io.lynse.streams.segment.Compression;
import io.lynse.streams.segment.LocalSegmentInput;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;

class QueryWarmUpIT {
    private final ShardQueryExecutor executor =
            new ShardQueryExecutor(ShardQuerySettings.defaults(1 << 20));

    @TempDir Path directory;

    @AfterEach
    void closeExecutor() {
        executor.close();
    }

    @Test
    void findsEveryIdAndLeavesNoFileAndNoStatistics() throws IOException {
        ShardQueryStats before = executor.stats();

        try (var warmUp = new QueryWarmUp(executor, Compression.LZ4, directory)) {
            assertThat(warmUp.run()).isEqualTo(QueryWarmUp.LOOKUPS);
            assertThat(warmUp.runLogQl()).isEqualTo(30 * 1_000 + 240 * 50);
        }

        assertThat(directory).isEmptyDirectory();
        assertThat(executor.stats()).isEqualTo(before);
    }

    @Test
    void theLogQlQueriesReplaceTheNativeLookups() throws IOException {
        try (var warmUp = new QueryWarmUp(executor, Compression.LZ4, directory)) {
            warmUp.startLogQlWhen(() -> false);

            assertThat(warmUp.run()).isZero();
        }
    }

    @Test
    void theSegmentHasNoPathWhileItIsRead() throws IOException {
        try (var stream = SyntheticStream.create(directory, Compression.ZSTD)) {
            assertThat(directory).isEmptyDirectory();
            assertThat(stream.view().chunks("main", 0, Long.MAX_VALUE, 0).getFirst().open().raw(0))
                    .contains("\"id\"");
        }
    }

    @Test
    void theSegmentStaysReadableWhileManyOthersAreOpened() throws IOException {
        var others = new ArrayList<LocalSegmentInput>();
        try (var stream = SyntheticStream.create(directory, Compression.LZ4)) {
            Path other = Files.createFile(directory.resolve("other.segment"));
            for (int i = 0; i < 1_000; i++) {
                others.add(new LocalSegmentInput(other));
                assertThat(others.getLast().length()).isZero();
            }

            var chunk = stream.view().chunks("main", 0, Long.MAX_VALUE, 0).getFirst();
            assertThat(chunk.open().raw(0)).contains("\"id\"");
        } finally {
            others.forEach(LocalSegmentInput::close);
        }
    }

    @Test
    void closingEndsTheWaitForEvents() throws InterruptedException {
        var warmUp = new QueryWarmUp(executor, Compression.LZ4, directory);
        Thread thread = warmUp.startWhen(() -> false);

        warmUp.close();

        assertThat(thread.join(Duration.ofMinutes(1))).isTrue();
    }
}
