package io.lynse.objectstore.claim;

import java.util.List;
import java.util.Locale;

/**
 * Decides whether a process may change the objects of its cluster.
 *
 * <p>A data directory has a <i>claim</i>, which its process renews periodically: first in the
 * directory, and then in the store. A copy of the directory keeps the claim that it was copied
 * with. After the next renewal, the store therefore has a claim that only one of the two has
 * written.
 */
public final class ClaimPolicy {
    private ClaimPolicy() {}

    /**
     * One renewal of a claim.
     *
     * @param token random, so that two copies that renew concurrently store different keys
     */
    public record Claim(long generation, String token) {
        /** The claim of a directory that has never changed the store. */
        public static final Claim NONE = new Claim(0, "unused");

        /** Returns the last level of the claim's key. */
        public String name() {
            return String.format(Locale.ROOT, "%019d-%s", generation, token);
        }

        /** Returns the claims among the names. */
        public static List<Claim> parse(List<String> names) {
            return names.stream()
                    .filter(name -> name.matches("0\\d{18}-.+"))
                    .map(name ->
                            new Claim(Long.parseLong(name.substring(0, 19)), name.substring(20)))
                    .toList();
        }
    }

    /** What a process may do. */
    public enum ClaimDecision {
        /** The process may write and delete. */
        OWNER,
        /**
         * The directory is a copy, and the original has used the store. The process changes
         * nothing.
         */
        COPY,
        /**
         * Another process has renewed the claim. Either may be the original, so sweeps must stop.
         */
        SUPERSEDED,
        /**
         * The store lacks the directory's later claims, as an outdated copy of a bucket does. It
         * may also lack log blocks, so sweeps must stop.
         */
        OUTDATED_STORE
    }

    /**
     * Makes the decision.
     *
     * @param stored the directory's claims in the store
     * @param copied whether the file system shows that the directory is a copy
     * @param usedWithoutClaim whether the directory has never stored a claim, and its cluster has
     *     objects
     */
    public static ClaimDecision decide(
            Claim own, List<Claim> stored, boolean copied, boolean usedWithoutClaim) {
        if (copied && (usedWithoutClaim || !stored.isEmpty())) return ClaimDecision.COPY;
        boolean overtaken =
                stored.stream()
                        .anyMatch(
                                each -> each.generation() >= own.generation() && !each.equals(own));
        // An owner is at most one renewal ahead. A directory that is further ahead has used another
        // store.
        boolean unrelated =
                !stored.isEmpty()
                        && stored.stream()
                                .allMatch(each -> each.generation() < own.generation() - 1);
        if (overtaken) return ClaimDecision.SUPERSEDED;
        return unrelated ? ClaimDecision.OUTDATED_STORE : ClaimDecision.OWNER;
    }

    /**
     * Returns the claim that an owner stores next. A claim that the store lacks is stored again,
     * because a higher one could overtake the claim that a copy is storing.
     */
    public static Claim renew(Claim own, List<Claim> stored, String token) {
        return stored.contains(own) || own.equals(Claim.NONE) ? takeOver(own, stored, token) : own;
    }

    /** Returns a claim that supersedes all others. */
    public static Claim takeOver(Claim own, List<Claim> stored, String token) {
        return new Claim(
                stored.stream().mapToLong(Claim::generation).reduce(own.generation(), Math::max)
                        + 1,
                token);
    }
}
