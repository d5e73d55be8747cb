package io.lynse.model.request;

import io.lynse.model.cluster.ShardGroupId;

import org.jspecify.annotations.Nullable;

import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;

/**
 * The read options of one request, and whether its response must be marked as unconfirmed. A
 * standalone node can ignore them, because its reads need no confirmation.
 *
 * <p>This class is thread-safe.
 */
public final class ReadContext {

    public enum Consistency {
        /**
         * The read sees every acknowledged write, unless the primary was replaced without knowing
         * it, a leased replica's clock is far off, or the response is marked as unconfirmed.
         */
        DEFAULT,
        /** The read sees every acknowledged write, or fails. */
        STRONG
    }

    /** Which members may serve the read. Strong reads always go to the primary. */
    public enum From {
        /** The primary, or another in-sync member if the primary is unresponsive. */
        PRIMARY,
        /**
         * Any in-sync member, which spreads the load. A replica needs a lease or a confirmation
         * from the primary.
         */
        ANY,
        /** The client did not choose, so the coordinator's setting applies. */
        UNSPECIFIED
    }

    /**
     * The latest call of this request to a shard group.
     *
     * @param member the address of the member that served it
     * @param affinityKey identifies the reads that must stay on the member, such as the steps of
     *     one approximate search, or null
     */
    public record LastRead(String member, @Nullable Integer affinityKey) {}

    private final Consistency consistency;
    private final From from;
    private final AtomicReference<@Nullable String> unconfirmed = new AtomicReference<>();

    private final boolean allowsPartial;
    private final AtomicReference<@Nullable Coverage> coverage = new AtomicReference<>();

    private final Map<ShardGroupId, LastRead> lastReads = new ConcurrentHashMap<>();
    private volatile boolean laterPage;

    /**
     * The shard groups that a search covered.
     *
     * @param groups the number of groups that store the collection
     * @param missing the reason for each group that did not respond, by group name
     */
    public record Coverage(int groups, SortedMap<String, String> missing) {
        /** The coverage of a standalone node. */
        public static final Coverage STANDALONE = new Coverage(1, Collections.emptySortedMap());

        Coverage merge(Coverage other) {
            var all = new TreeMap<>(other.missing);
            all.putAll(missing);
            return new Coverage(Math.max(groups, other.groups), all);
        }
    }

    public ReadContext(Consistency consistency, From from) {
        this(consistency, from, false);
    }

    /**
     * @param allowsPartial whether a search may omit the groups that are unavailable
     */
    public ReadContext(Consistency consistency, From from, boolean allowsPartial) {
        this.allowsPartial = allowsPartial;
        this.consistency = consistency;
        this.from = from;
    }

    /**
     * Returns the context of the server's own reads, such as those that decide a write or a
     * deletion. They go to the primary, which orders the writes.
     */
    public static ReadContext defaults() {
        return new ReadContext(Consistency.DEFAULT, From.PRIMARY);
    }

    public Consistency consistency() {
        return consistency;
    }

    public boolean allowsPartial() {
        return allowsPartial;
    }

    /**
     * Records the groups that one step of a search covered. A group that any step missed stays
     * missing.
     */
    public void recordCoverage(Coverage step) {
        coverage.updateAndGet(known -> known == null ? step : known.merge(step));
    }

    public Coverage coverage() {
        Coverage known = coverage.get();
        return known == null ? Coverage.STANDALONE : known;
    }

    public From from() {
        return from;
    }

    /**
     * Records how many hits the request skips. A later page of an approximate search must run on
     * the member that served the first page.
     *
     * @return this context
     */
    public ReadContext skipping(long offset) {
        laterPage = offset != 0;
        return this;
    }

    public boolean isLaterPage() {
        return laterPage;
    }

    public @Nullable LastRead lastRead(ShardGroupId group) {
        return lastReads.get(group);
    }

    public void recordRead(ShardGroupId group, LastRead read) {
        lastReads.put(group, read);
    }

    /**
     * Records that part of the response may lack acknowledged writes.
     *
     * @param reason a human-readable reason; only the first one is kept
     */
    public void unconfirmed(String reason) {
        unconfirmed.compareAndSet(null, reason);
    }

    /** Returns why the response may lack acknowledged writes, or empty if it is confirmed. */
    public Optional<String> unconfirmed() {
        return Optional.ofNullable(unconfirmed.get());
    }
}
