package io.lynse.coordinator.routing;

import io.lynse.metadata.MemberImage;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Chooses the in-sync member that serves a read. A read has a home, and leaves it only for a member
 * that is clearly faster or less busy. The home is the first of these that is ready:
 *
 * <ol>
 *   <li>The member that served the previous step or page.
 *   <li>The member in this process. A log query that reaches the object store skips it, so that
 *       only one node caches the group's blocks.
 *   <li>For such a query or an approximate search, the primary, on which all coordinators agree.
 *   <li>The first member by rendezvous hashing. An approximate search hashes its vector, and a read
 *       from the object store its group. Other reads hash a random key, and take the less busy of
 *       the first two members.
 * </ol>
 */
final class MemberChoice {

    private static final int SLOW_FACTOR = 3;
    private static final long SLOW_MARGIN_NANOS = Duration.ofMillis(10).toNanos();

    /** Random imbalance must not move a read, because forwarding costs more than a small read. */
    private static final int BUSY_MARGIN_CALLS = 16;

    private MemberChoice() {}

    /**
     * An in-sync member, as this coordinator sees it.
     *
     * @param ready false if it is unresponsive, draining, lagging or cold
     * @param local whether it runs in this process, and the read may prefer it for that
     * @param calls the calls in flight from this coordinator
     * @param latencyNanos its latest known latency, or 0 if it has never served such a read
     * @param current whether that latency was measured recently
     * @param failing whether a read has just failed on it
     */
    record Candidate(
            MemberImage member,
            boolean ready,
            boolean local,
            int calls,
            long latencyNanos,
            boolean current,
            boolean failing) {}

    /** How strongly a read depends on its member. */
    enum Affinity {
        /** Every member returns the same result. */
        NONE,
        /** The first page of an approximate search. */
        PREFERRED,
        /**
         * A later page or step of an approximate search, or a read from the object store. It stays
         * on a busy or slow member.
         */
        REQUIRED
    }

    /**
     * @param previous the address of the member that served the previous step or page, or null
     * @param primary the primary if the read prefers it to other remote members, otherwise null
     */
    record Read(
            Affinity affinity,
            long key,
            @Nullable String previous,
            @Nullable MemberImage primary) {}

    /**
     * @param hedge the member to ask too if the first one is late, or null
     */
    record Choice(MemberImage first, @Nullable MemberImage hedge) {}

    /** Returns empty if no member is ready. */
    static Optional<Choice> choose(List<Candidate> members, Read read) {
        List<Candidate> ready = readyByRank(members, read.key());
        if (ready.isEmpty()) return Optional.empty();
        Candidate home = home(ready, read);
        if (read.affinity() == Affinity.REQUIRED) return Optional.of(new Choice(home.member, null));
        Candidate other = null;
        int compared = 0;
        // A read without a fixed home has already drawn the first of its two choices.
        int comparedMax = isDrawn(home, read) ? 1 : 2;
        for (Candidate each : ready) {
            if (each.member.equals(home.member) || isSlow(each, ready, read)) continue;
            if (other == null || each.calls < other.calls) other = each;
            if (++compared == comparedMax) break;
        }
        if (other == null) return Optional.of(new Choice(home.member, null));
        if (!isSlow(home, ready, read) && !isBusier(home, other, read))
            return Optional.of(new Choice(home.member, other.member));
        Candidate chosen = other;
        MemberImage hedge =
                ready.stream()
                        .filter(each -> !each.equals(chosen) && !isSlow(each, ready, read))
                        .map(Candidate::member)
                        .findFirst()
                        .orElse(null);
        return Optional.of(new Choice(chosen.member, hedge));
    }

    /** Sorts by insertion, because each read calls this for about three members. */
    private static List<Candidate> readyByRank(List<Candidate> members, long key) {
        var ready = new ArrayList<Candidate>(members.size());
        for (Candidate each : members) {
            if (!each.ready) continue;
            long rank = rank(each.member, key);
            int at = ready.size();
            while (at > 0 && rank(ready.get(at - 1).member, key) > rank) at--;
            ready.add(at, each);
        }
        return ready;
    }

    private static Candidate home(List<Candidate> ready, Read read) {
        Candidate home = ready.getFirst();
        for (Candidate each : ready) {
            if (each.member.uri().equals(read.previous())) return each;
            if (each.local || (!home.local && each.member.equals(read.primary()))) home = each;
        }
        return home;
    }

    private static boolean isDrawn(Candidate home, Read read) {
        return read.affinity() == Affinity.NONE
                && !home.local
                && !home.member.equals(read.primary())
                && !home.member.uri().equals(read.previous());
    }

    private static boolean isBusier(Candidate home, Candidate other, Read read) {
        if (isDrawn(home, read)) return home.calls > other.calls;
        return home.calls > 2 * other.calls + BUSY_MARGIN_CALLS;
    }

    /**
     * A member without a current latency takes one call at a time, so a slow or new member gets the
     * reads that measure it and warm it up.
     */
    private static boolean isSlow(Candidate member, List<Candidate> ready, Read read) {
        if (member.failing) return true;
        if (!member.current && member.calls == 0) return false;
        boolean explores = read.affinity() == Affinity.NONE && read.previous() == null;
        if (member.latencyNanos == 0)
            return explores && ready.stream().anyMatch(Candidate::current);
        for (Candidate other : ready) {
            // Without this, a member that always serves the reads would have no comparison.
            boolean comparable = other.latencyNanos > 0 || (explores && other.calls == 0);
            if (comparable
                    && !other.failing
                    && member.latencyNanos > SLOW_FACTOR * other.latencyNanos + SLOW_MARGIN_NANOS) {
                return true;
            }
        }
        return false;
    }

    private static long rank(MemberImage member, long key) {
        return mix(mix(key) + member.uri().hashCode());
    }

    /** The finalizer of SplitMix64. Coordinators of different releases must agree on it. */
    static long mix(long value) {
        long bits = (value ^ (value >>> 30)) * 0xbf58476d1ce4e5b9L;
        bits = (bits ^ (bits >>> 27)) * 0x94d049bb133111ebL;
        return bits ^ (bits >>> 31);
    }
}
