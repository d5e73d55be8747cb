package io.lynse.tests.simulation;

import java.util.Locale;
import java.util.PriorityQueue;
import java.util.function.Supplier;

/** The virtual clock, event queue, random streams and trace of one run. */
public final class World {

    public static final long MILLI = 1_000_000;
    public static final long SECOND = 1_000 * MILLI;

    private record Task(long at, long order, Runnable work) {}

    private final PriorityQueue<Task> tasks =
            new PriorityQueue<>((a, b) ->
                    a.at != b.at ? Long.compare(a.at, b.at) : Long.compare(a.order, b.order));
    private final long seed;
    private final boolean printTrace;
    private long now;
    private long order;
    private long hash = 0xcbf29ce484222325L;

    public final Counts counts = new Counts();

    /** Event counts for the printed statistics. */
    public static final class Counts {
        public long events;
        public long messages;
        public long operations;
        public long faults;
        public long promotions;
        public long skippedRounds; // rounds of a group that a host poll replaced
        public long queries; // successful queries of all groups
        public long additionalQueryRounds; // rounds for groups that appeared during a query
        public long staleQueries; // queries that omitted a group under a documented exception
        long writesOverGroups;
        long partialWrites; // a subset of writesOverGroups
        long copiedDisks;
        long idleHeartbeats; // heartbeats whose idle interval a replica accepted
        long restoredPrimaries; // primaries started on an old copy of their disk
        public long switchovers; // a subset of promotions
        public long forcedPromotions; // a subset of promotions
        public long writesLostByForcedPromotion; // acknowledged writes that forced promotions lost
        long lostBranchReads; // reads at members that did not know of a forced promotion
        long leasesReleased; // because another coordinator could reach more nodes
        long staleReads; // default reads at a deposed primary, a documented exception
        long replicaReads; // confirmed reads that a replica served
        long leasedReads; // reads that a replica served at once, without a confirmation
        long unconfirmedReads; // reads marked as unconfirmed
        long staleUnconfirmedReads; // a subset of unconfirmedReads
        long corruptions;
        // Reads of corrupt rows with valid checksums, before the divergence was detected.
        long corruptReads;
        long operatorDecisions; // divergences without a majority, which the operator decided
        int maxMissedChecksums; // the most checksum entries for which a divergence went undetected
        // Groups that end with an undetectably corrupt row on every member.
        long groupsWithSharedCorruption;
        long waitingForOperators; // groups that end blocked because their primary's disk is lost
    }

    /**
     * Creates a world.
     *
     * @param printTrace whether to print the trace to standard output
     */
    public World(long seed, boolean printTrace) {
        this.seed = seed;
        this.printTrace = printTrace;
    }

    public long now() {
        return now;
    }

    public void schedule(long delay, Runnable work) {
        tasks.add(new Task(now + Math.max(0, delay), order++, work));
    }

    /** Runs all tasks that are due up to {@code end}, then advances the clock to it. */
    public void runUntil(long end) {
        while (!tasks.isEmpty() && tasks.peek().at <= end) {
            Task task = tasks.remove();
            now = task.at;
            counts.events++;
            task.work.run();
        }
        now = end;
    }

    /** Returns the random stream of a component. The name is part of the seed. */
    public RandomSource randomSource(String component) {
        return new RandomSource(seed, component);
    }

    /**
     * Adds an event to the trace.
     *
     * @param code the code that represents the event in the hash
     * @param text evaluated only if the trace is printed
     */
    public void trace(long code, Supplier<String> text) {
        hash = (hash ^ now) * 0x100000001b3L;
        hash = (hash ^ code) * 0x100000001b3L;
        if (printTrace) System.out.printf(Locale.ROOT, "%10.3f ms  %s%n", now / 1e6, text.get());
    }

    public long hash() {
        return hash;
    }
}
