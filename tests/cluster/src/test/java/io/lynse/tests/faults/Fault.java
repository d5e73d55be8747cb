package io.lynse.tests.faults;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * One temporary fault.
 *
 * @param afterMillis the delay since the start of the previous fault; faults can overlap
 * @param seed the seed for the remaining choices, such as the shape of a partition
 */
record Fault(Kind kind, Victim victim, long afterMillis, long durationMillis, long seed) {

    enum Kind {
        /** SIGKILL, followed by a restart on the same disk. */
        KILL(200, 5_000),
        /** SIGSTOP and SIGCONT. */
        PAUSE(300, 8_000),
        /** A network partition; see {@link Partition}. */
        PARTITION(500, 8_000),
        FULL_DISK(1_000, 6_000),
        /** The disk stalls briefly and repeatedly. */
        SLOW_DISK(2_000, 6_000),
        /** Writes and fsyncs block. */
        STUCK_DISK(500, 8_000),
        /** The wall clock jumps forward or back, and is restored afterwards. */
        CLOCK_JUMP(500, 8_000);

        private final int minMillis;
        private final int maxMillis;

        Kind(int minMillis, int maxMillis) {
            this.minMillis = minMillis;
            this.maxMillis = maxMillis;
        }

        private List<Victim> victims(long seed, Random random) {
            return switch (this) {
                case KILL -> {
                    int half = Victim.values().length / 2;
                    List<Victim> all = shuffled(Victim.ALL, new Random(seed / 2));
                    yield seed % 2 == 0 ? all.subList(0, half) : all.subList(half, all.size());
                }
                case PAUSE, PARTITION -> shuffled(Victim.ALL, random).subList(0, 2);
                case FULL_DISK, SLOW_DISK, STUCK_DISK ->
                        shuffled(Victim.SHARDS, random).subList(0, 1);
                case CLOCK_JUMP -> shuffled(Victim.ALL, random).subList(0, 1);
            };
        }

        private static List<Victim> shuffled(List<Victim> victims, Random random) {
            var shuffled = new ArrayList<>(victims);
            Collections.shuffle(shuffled, random);
            return shuffled;
        }
    }

    /** The role of the affected node. Any node that has the role at that moment can be chosen. */
    enum Victim {
        PRIMARY,
        REPLICA,
        METADATA_OWNER,
        RAFT_LEADER,
        LEADING_COORDINATOR,
        STANDBY_COORDINATOR;

        static final List<Victim> ALL = List.of(values());
        static final List<Victim> SHARDS = List.of(PRIMARY, REPLICA, METADATA_OWNER, RAFT_LEADER);
    }

    /**
     * Returns a deterministic fault schedule. An even seed kills nodes in half of the roles, and
     * the following odd seed kills the other half. The schedule also has faults of every other
     * possible kind.
     *
     * @param lengthMillis the approximate time from the first fault to the end of the last
     */
    static List<Fault> plan(long seed, Set<Kind> possible, long lengthMillis) {
        var random = new Random(seed);
        var faults = new ArrayList<Fault>();
        for (Kind kind : Kind.values()) {
            if (!possible.contains(kind)) continue;
            for (Victim victim : kind.victims(seed, random)) {
                faults.add(
                        new Fault(
                                kind,
                                victim,
                                0,
                                random.nextInt(kind.minMillis, kind.maxMillis),
                                random.nextLong()));
            }
        }
        Collections.shuffle(faults, random);
        long intervalMillis = lengthMillis / faults.size();
        return IntStream.range(0, faults.size())
                .mapToObj(i ->
                        faults.get(i)
                                .after(
                                        random.nextLong(
                                                intervalMillis / 2,
                                                intervalMillis + intervalMillis / 2)))
                .toList();
    }

    private Fault after(long millis) {
        return new Fault(kind, victim, millis, durationMillis, seed);
    }
}
