package io.lynse.tests.linearizability;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/**
 * One temporary fault.
 *
 * @param targetsLeader whether it affects the current Raft leader
 * @param owner the owner that it affects otherwise
 * @param afterCalls the fault starts when this many calls have completed since the previous fault
 *     started
 * @param delayMillisMax the fault starts after this time at the latest, so that faults overlap and
 *     the quorum is sometimes lost
 */
record OwnerFault(
        Kind kind,
        boolean targetsLeader,
        int owner,
        int afterCalls,
        long delayMillisMax,
        long durationMillis) {

    enum Kind {
        /** SIGKILL, followed by a restart on the same disk. */
        KILL,
        /** SIGSTOP and SIGCONT. */
        PAUSE,
        /** A network partition; see {@link PartitionShape}. */
        PARTITION
    }

    private static final int CALLS_MIN = 10;
    private static final int CALLS_MAX = 120;
    private static final int DELAY_MILLIS_MIN = 500;
    private static final int DELAY_MILLIS_MAX = 2_500;
    private static final int DURATION_MILLIS_MIN = 300;
    private static final int DURATION_MILLIS_MAX = 2_000;

    /**
     * Returns the same number of faults of each kind, in random order. The result depends only on
     * {@code random}.
     */
    static List<OwnerFault> plan(Random random, int owners, int ofEachKind) {
        var kinds = new ArrayList<Kind>();
        for (int i = 0; i < ofEachKind; i++) kinds.addAll(Arrays.asList(Kind.values()));
        Collections.shuffle(kinds, random);
        return kinds.stream()
                .map(kind ->
                        new OwnerFault(
                                kind,
                                random.nextBoolean(),
                                random.nextInt(owners),
                                random.nextInt(CALLS_MIN, CALLS_MAX),
                                random.nextInt(DELAY_MILLIS_MIN, DELAY_MILLIS_MAX),
                                random.nextInt(DURATION_MILLIS_MIN, DURATION_MILLIS_MAX)))
                .toList();
    }
}
