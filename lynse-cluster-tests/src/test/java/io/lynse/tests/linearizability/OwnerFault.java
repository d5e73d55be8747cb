package io.lynse.tests.linearizability;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/**
 * One temporary fault.
 *
 * @param leader whether it affects the current Raft leader
 * @param owner the owner that it affects otherwise
 * @param answers the fault starts when this many calls have completed since the previous fault started
 * @param patienceMillis the fault starts after this time at the latest, so that faults overlap and the quorum is sometimes lost
 */
record OwnerFault(Kind kind, boolean leader, int owner, int answers, long patienceMillis, long lastsMillis) {

    enum Kind {
        /** SIGKILL, followed by a restart on the same disk. */
        KILL,
        /** SIGSTOP and SIGCONT. */
        PAUSE,
        /** A network partition; see {@link CutShape}. */
        CUT
    }

    private static final int ANSWERS_LEAST = 10;
    private static final int ANSWERS_MOST = 120;
    private static final int PATIENCE_LEAST = 500;
    private static final int PATIENCE_MOST = 2_500;
    private static final int LASTS_LEAST = 300;
    private static final int LASTS_MOST = 2_000;

    /** Returns the same number of faults of each kind, in random order. The result depends only on {@code random}. */
    static List<OwnerFault> plan(Random random, int owners, int ofEachKind) {
        var kinds = new ArrayList<Kind>();
        for (int i = 0; i < ofEachKind; i++) kinds.addAll(Arrays.asList(Kind.values()));
        Collections.shuffle(kinds, random);
        return kinds.stream().map(kind -> new OwnerFault(
                kind, random.nextBoolean(), random.nextInt(owners), random.nextInt(ANSWERS_LEAST, ANSWERS_MOST),
                random.nextInt(PATIENCE_LEAST, PATIENCE_MOST), random.nextInt(LASTS_LEAST, LASTS_MOST))).toList();
    }
}
