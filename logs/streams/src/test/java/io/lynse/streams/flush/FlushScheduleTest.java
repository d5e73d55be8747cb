package io.lynse.streams.flush;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FlushScheduleTest {
    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "no writes arrive,               400,    0,  400, true",
        "writes have begun first,        400,    0,  399, false",
        "half is written in time,        400,  500,  250, true",
        "half is written too late,       400,  500,  249, false",
        "the last quarter is a reserve,  400, 1000,   99, false",
        "another flush has freed room,   400,    0,  900, true",
        "writes are waiting,             400,  999,    0, false",
        "writes waited from the start,   -10,    0,  -10, false",
        "another flush ended their wait, -10,  500,  100, true",
        "there was no room at all,         0,  500,  100, true"
    })
    void aFlushOfAThousandEventsMayWaitOnlyWhileItIsAhead(
            String when, long room, long written, long remainingRoom, boolean expected) {
        assertThat(new FlushSchedule(1_000, room).isAhead(written, remainingRoom))
                .isEqualTo(expected);
    }
}
