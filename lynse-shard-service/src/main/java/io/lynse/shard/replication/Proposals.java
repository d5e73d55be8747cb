package io.lynse.shard.replication;

import io.lynse.metadata.Command;
import io.lynse.metadata.Durability;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.Epoch;
import io.lynse.model.Lsn;
import io.lynse.model.ShardGroupId;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the primary's in-sync set and proposes changes to the metadata (rules 2 and 10). The initial set comes from the view that promoted the primary.
 * <p>Owned by one {@link Primary}.
 */
final class Proposals {

    private final ReplicationSettings settings;
    private final boolean mirrors;
    private final ShardGroupId group;
    private final Epoch epoch;

    private int minActiveMembers; // from the latest view
    private ActiveSet set;
    private Lsn floor = Lsn.NONE; // sent with every MarkStale
    private long askedAt;
    private boolean wantsToRead; // the metadata's in-sync set may differ even though nothing was proposed
    private long hinted; // the highest version in any view; a read in flight may still return an older one

    Proposals(ReplicationSettings settings, Durability durability, MemberImage self, ShardGroupImage promotion) {
        this.settings = settings;
        mirrors = durability.mirrors();
        minActiveMembers = durability.minActiveMembers();
        group = promotion.id();
        epoch = promotion.epoch();
        set = new ActiveSet(mirrors ? new LinkedHashSet<>(promotion.activeMembers()) : Set.of(self), promotion.version(), null);
    }

    ActiveSet set() {
        return set;
    }

    /** Records an LSN that every in-sync member has on disk. */
    void committed(Lsn lsn) {
        floor = lsn;
    }

    int minActiveMembers() {
        return minActiveMembers;
    }

    /** Sets the minimum number of in-sync members, and returns whether it changed. */
    boolean require(int members) {
        boolean isNews = members != minActiveMembers;
        minActiveMembers = members;
        return isNews;
    }

    boolean counts(MemberImage member) {
        return set.counts(member);
    }

    /** Returns whether the in-sync set has at least the minimum number of members. */
    boolean isLargeEnough() {
        return set.counted().size() >= minActiveMembers;
    }

    /** Returns whether a member can be removed without going below the minimum. */
    boolean mayShrink() {
        return set.counted().size() > minActiveMembers;
    }

    /** Adds a replica to the in-sync set and proposes the change, in one step (rule 3). The caller has checked that the replica is caught up. */
    void countIn(MemberImage member, long now, Effects out) {
        ask(new ActiveSet.Change(member, true), now, out);
    }

    /** Proposes to remove a lagging member, if the minimum allows it. Commits wait for the member until the proposal is known to be accepted. */
    void leaveOut(MemberImage slow, long now, Effects out) {
        if (mayShrink()) ask(new ActiveSet.Change(slow, false), now, out);
    }

    /** Proposes to remove a member that needs a rebuild, even below the minimum. The member can acknowledge nothing, so keeping it would not help. */
    void giveUpCopy(MemberImage member, long now, Effects out) {
        ask(new ActiveSet.Change(member, false), now, out);
    }

    /**
     * Updates the in-sync set from the metadata.
     *
     * @return whether the group version is higher than the known one, which resolves all earlier proposals
     */
    boolean learn(ShardGroupImage read) {
        wantsToRead = false;
        // A proposal for this version may still be accepted, so it stays pending.
        if (read.version() <= set.version()) return false;
        set = mirrors ? set.learning(read) : new ActiveSet(set.counted(), read.version(), null);
        return true;
    }

    /** Records the group version from a view of this epoch. A newer version triggers a metadata read, because a view never replaces the in-sync set (rule 10). */
    void hint(long version) {
        hinted = Math.max(hinted, version);
    }

    void wantToRead() {
        wantsToRead = true;
    }

    /**
     * Sends the proposal or metadata read that is due, at most once per retry interval.
     *
     * @param slow a lagging member to remove, or null
     */
    void tick(@Nullable MemberImage slow, long now, Effects out) {
        if (now - askedAt < settings.retry().toNanos()) return;
        if (slow != null && mayShrink()) propose(new ActiveSet.Change(slow, false), now, out);
        else if (set.asked() != null) propose(set.asked(), now, out); // the outcome is unknown, and only a higher version resolves it
        else if (wantsToRead || hinted > set.version()) {
            askedAt = now;
            out.add(new Effect.ReadGroup());
        }
    }

    private void ask(ActiveSet.Change change, long now, Effects out) {
        if (change.equals(set.asked()) && now - askedAt < settings.retry().toNanos()) return;
        propose(change, now, out);
    }

    private void propose(ActiveSet.Change change, long now, Effects out) {
        askedAt = now;
        boolean isNews = !change.equals(set.asked()); // a proposal is repeated while the metadata is unavailable, but logged only once
        set = set.asking(change);
        out.add(new Effect.Propose(change.active()
                ? new Command.MarkActive(group, change.member(), epoch, set.version())
                : new Command.MarkStale(group, change.member(), epoch, set.version(), floor)));
        if (isNews) out.add(new Effect.Note(change.active() ? "replica has caught up; proposing to mark it active" : "proposing to mark a replica stale", change.member()));
    }
}
