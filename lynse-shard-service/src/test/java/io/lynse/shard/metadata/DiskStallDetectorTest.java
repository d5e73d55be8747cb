package io.lynse.shard.metadata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.FieldSource;

import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

class DiskStallDetectorTest {

    /** One poll: the last log index and the last fsynced index. */
    record Poll(long last, long synced) {}

    static final Poll IDLE = new Poll(7, 7);
    static final Poll WAITING = new Poll(8, 7);

    static final List<Arguments> TABLE =
            List.of(
                    arguments("no entry is waiting", times(100, IDLE), false),
                    arguments(
                            "an entry waits too long",
                            concat(
                                    List.of(IDLE),
                                    times(DiskStallDetector.STALLED_POLLS_MAX, WAITING)),
                            true),
                    arguments(
                            "an entry waits one poll less than the limit",
                            concat(
                                    List.of(IDLE),
                                    times(DiskStallDetector.STALLED_POLLS_MAX - 1, WAITING)),
                            false),
                    arguments(
                            "new entries do not reset the count",
                            concat(
                                    List.of(IDLE),
                                    times(DiskStallDetector.STALLED_POLLS_MAX - 1, WAITING),
                                    List.of(new Poll(9, 7))),
                            true),
                    arguments(
                            "the first poll of a new leader does not count",
                            times(DiskStallDetector.STALLED_POLLS_MAX, WAITING),
                            false),
                    arguments(
                            "a slow disk makes progress",
                            concat(
                                    times(DiskStallDetector.STALLED_POLLS_MAX, WAITING),
                                    times(DiskStallDetector.STALLED_POLLS_MAX, new Poll(9, 8))),
                            false),
                    arguments(
                            "the disk recovers",
                            concat(times(50, WAITING), List.of(new Poll(8, 8))),
                            false));

    @ParameterizedTest(name = "{0}")
    @FieldSource("TABLE")
    void detectsStalledDisk(String when, List<Poll> polls, boolean stalled) {
        DiskStallDetector detector = DiskStallDetector.INITIAL;
        for (Poll poll : polls) detector = detector.afterPoll(poll.last(), poll.synced());
        assertThat(detector.isStalled()).isEqualTo(stalled);
    }

    private static List<Poll> times(int count, Poll poll) {
        return Collections.nCopies(count, poll);
    }

    @SafeVarargs
    private static List<Poll> concat(List<Poll>... parts) {
        return Stream.of(parts).flatMap(List::stream).toList();
    }
}
