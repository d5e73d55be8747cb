package io.lynse.shard.owner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.FieldSource;

class DiskPatienceTest {

    /** One poll: the last log index and the last fsynced index. */
    record Look(long last, long forced) {}

    static final Look IDLE = new Look(7, 7);
    static final Look WAITING = new Look(8, 7);

    static final List<Arguments> TABLE = List.of(
            arguments("no entry is waiting", times(100, IDLE), false),
            arguments("an entry waits too long", then(List.of(IDLE), times(DiskPatience.LOOKS_MAX, WAITING)), true),
            arguments("an entry waits one poll less than the limit", then(List.of(IDLE), times(DiskPatience.LOOKS_MAX - 1, WAITING)), false),
            arguments("new entries do not reset the count", then(List.of(IDLE), times(DiskPatience.LOOKS_MAX - 1, WAITING), List.of(new Look(9, 7))), true),
            arguments("the first poll of a new leader does not count", times(DiskPatience.LOOKS_MAX, WAITING), false),
            arguments("a slow disk makes progress", then(times(DiskPatience.LOOKS_MAX, WAITING), times(DiskPatience.LOOKS_MAX, new Look(9, 8))), false),
            arguments("the disk recovers", then(times(50, WAITING), List.of(new Look(8, 8))), false));

    @ParameterizedTest(name = "{0}")
    @FieldSource("TABLE")
    void endsWithADiskThatHangs(String when, List<Look> looks, boolean over) {
        DiskPatience patience = DiskPatience.WHOLE;
        for (Look look : looks) patience = patience.after(look.last(), look.forced());
        assertThat(patience.isOver()).isEqualTo(over);
    }

    private static List<Look> times(int count, Look look) {
        return Collections.nCopies(count, look);
    }

    @SafeVarargs
    private static List<Look> then(List<Look>... parts) {
        return Stream.of(parts).flatMap(List::stream).toList();
    }
}
