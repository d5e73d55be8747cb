package io.lynse.shard.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.storage.transfer.IncomingFiles.MissingRange;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.stream.IntStream;

class CheckpointFetchTest {
    @Test
    void aCallRequestsALimitedNumberOfTinyFiles() {
        List<MissingRange> missing =
                IntStream.range(0, 100_000).mapToObj(file -> new MissingRange(file, 0, 1)).toList();
        assertThat(CheckpointFetch.nextBatch(missing))
                .isEqualTo(missing.subList(0, CheckpointFetch.FILES_PER_CALL_MAX));
    }
}
