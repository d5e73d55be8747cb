package io.lynse.shard.upload;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;
import io.lynse.shard.upload.RestorePointPolicy.LocalHistory;
import io.lynse.storage.log.EpochEnd;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;

class RestorePointPolicyTest {
    // The log retains entries 11 to 30. Epoch 3 wrote up to entry 20, and epoch 5 wrote the rest.
    private static final LocalHistory LOCAL =
            new LocalHistory(
                    new Lsn(11),
                    new Lsn(30),
                    List.of(
                            new EpochEnd(new Epoch(3), new Lsn(20)),
                            new EpochEnd(new Epoch(5), new Lsn(30))));

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "the same state,                          5, 30, false",
        "the end of an earlier epoch,             3, 20, false",
        "inherited entries of a later uploader,   4, 20, false",
        "a trimmed entry,                         2,  9, false",
        "an empty group,                          1,  0, false",
        "a longer log,                            5, 31, true",
        "an entry that a later epoch has replaced, 3, 21, true"
    })
    void decides(String when, long epoch, long lsn, boolean ahead) {
        assertThat(RestorePointPolicy.isAhead(new Epoch(epoch), new Lsn(lsn), LOCAL))
                .isEqualTo(ahead);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "the same state,                           5, 30, true",
        "inherited entries of a later uploader,    4, 20, true",
        "an empty group,                           1,  0, true",
        "a trimmed entry of an unknown epoch,      2,  9, false",
        "a longer log,                             5, 31, false",
        "the same LSN in a discarded history,      3, 30, false"
    })
    void provesTheHistory(String when, long epoch, long lsn, boolean proven) {
        assertThat(RestorePointPolicy.isInHistory(new Epoch(epoch), new Lsn(lsn), LOCAL))
                .isEqualTo(proven);
    }
}
