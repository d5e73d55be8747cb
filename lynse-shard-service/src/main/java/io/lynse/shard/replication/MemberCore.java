package io.lynse.shard.replication;

import io.lynse.error.LynseError;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.CopyState;
import io.lynse.model.Epoch;
import io.lynse.model.Lsn;
import io.lynse.model.NodeId;
import io.lynse.shard.membership.Fence;
import io.lynse.shard.membership.GroupView;
import io.lynse.shard.membership.MembershipPolicy;
import io.lynse.shard.membership.MembershipPolicy.FenceDecision;
import io.lynse.shard.membership.MembershipPolicy.ViewDecision;
import io.lynse.shard.membership.Situation;
import io.lynse.shard.membership.Standing;
import io.lynse.shard.replication.ReplicationMessage.Fenced;
import io.lynse.shard.replication.ReplicationMessage.Hello;
import io.lynse.shard.replication.ReplicationMessage.Outvoted;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The replication state machine of one shard group member, as either the primary or a follower. It processes one event at a time, with the time at which the event occurred. The caller executes the returned effects in order before the next event (see {@link Effect}).
 * <p>This class is not thread-safe.
 */
public final class MemberCore {

    private final ReplicationSettings settings;
    private final MemberLog log;
    private final OwnSums sums = new OwnSums();
    private final FollowerReads reads = new FollowerReads();

    private Situation now;
    private @Nullable Primary primary;
    private @Nullable Following following;
    private @Nullable String failure;
    private CopyState copy = CopyState.WHOLE;
    private String damage = "";
    private boolean verified; // this process has been the primary, or has caught up with a primary
    private boolean awaitsFirstView; // the member was restarted, and no coordinator has probed it since
    private long askedToReadAt;
    private long knockedAt;
    private long heardAt; // the last contact with the current primary; without contact, when this process started or learned of the epoch

    /**
     * Creates a member from the state on its disk.
     *
     * @param stored the persisted membership state
     * @param found the recovered log state
     * @param nanos the monotonic time, as in {@link #on}
     */
    public MemberCore(ReplicationSettings settings, NodeId self, Standing stored, MemberLog.Found found, long nanos) {
        this.settings = settings;
        this.log = new MemberLog(found, settings.rememberedLsns());
        this.now = Situation.started(self, stored);
        this.awaitsFirstView = stored.place() != null;
        this.heardAt = nanos;
        this.knockedAt = nanos;
    }

    /**
     * Processes an event and returns its effects.
     *
     * @param nanos the monotonic time, not less than that of the previous event
     */
    public List<Effect> on(Event event, long nanos) {
        var out = new Effects();
        switch (event) {
            case Event.Applied(Lsn lsn, var id, var outcome) -> {
                if (copy == CopyState.LOST) break;
                log.applied(lsn, id, outcome);
                if (primary != null) primary.applied(lsn, outcome, out);
                if (following != null) following.applied(out);
            }
            case Event.Forced(Lsn upTo) -> {
                if (failure != null || copy == CopyState.LOST) break; // the disk contents are unknown after a failed fsync
                log.forced(upTo);
                if (primary != null) primary.forced(out);
                if (following != null) following.forced(out);
            }
            case Event.Received(var from, var message) -> received(from, message, nanos, out);
            case Event.Write write -> write(write, nanos, out);
            case Event.Read read -> read(read, nanos, out);
            case Event.ViewSeen(var view, String uri) -> view(view, uri, nanos, out);
            case Event.GroupRead(var group) -> group(group, nanos, out);
            case Event.GroupUnknown() -> {} // the request is retried later
            case Event.ConnectionRefused(var to) -> {
                if (primary != null) primary.connectionRefused(to, nanos, out);
                if (following != null) following.connectionRefused(to);
            }
            case Event.DiskFailed(String reason) -> {
                failure = reason;
                stepDown(reason, out);
                forgetPrimary(reason, out);
            }
            // If another stream has started in the meantime, installing the snapshot would lose the entries received on it.
            case Event.FilesFetched fetched -> {
                if (following != null && following.filesFetched(fetched, out)) {
                    copy = CopyState.WHOLE;
                    damage = "";
                }
            }
            case Event.Summed(Lsn lsn, Checksum sum) -> {
                if (copy != CopyState.WHOLE) break;
                sums.summed(lsn, sum);
                if (primary != null) primary.summed(lsn, nanos, out);
                if (following != null) following.knows(lsn, out);
            }
            case Event.Verified(Lsn lsn) -> {
                sums.verified(lsn);
                if (primary != null) primary.verified(out);
                if (following != null) following.knows(lsn, out);
            }
            case Event.CopyDamaged(var state, String reason) -> damaged(state, reason, out);
            case Event.Trimmed(Lsn first) -> log.trimmedTo(first);
            case Event.HandOver(boolean begin) -> {
                if (primary != null) primary.handOver(begin, nanos);
            }
            case Event.Tick() -> tick(nanos, out);
        }
        if (primary != null && primary.isOutvoted()) damaged(CopyState.DAMAGED, "its checksum differs from that of the majority", out);
        MemberImage successor = primary == null ? null : primary.successor();
        // The state is LOST, not DAMAGED. This node lacks acknowledged writes, so it must not be promoted even while the successor is down.
        if (successor != null) damaged(CopyState.LOST, "the node started from an old copy of its disk: " + successor + " has applied entries that it lacks", out);
        verified |= primary != null || (following != null && following.hasCaughtUp());
        return out.all();
    }

    /** Returns whether this member is a follower and has received a message from its primary within the given duration. */
    public boolean hears(Duration lately, long nanos) {
        return following != null && nanos - heardAt < lately.toNanos();
    }

    public MemberReport report(long nanos) {
        MembershipPolicy.Report told = MembershipPolicy.report(now);
        return new MemberReport(
                told.role(),
                primary != null,
                now.standing().seen(),
                now.standing().led(),
                log.history().lastEpoch(),
                log.last(),
                log.applied(),
                !verified,
                primary != null ? Duration.ZERO : Duration.ofNanos(nanos - heardAt),
                following != null && following.refused(),
                primary != null && primary.handedOver(),
                failure != null ? CopyState.UNCERTAIN : copy,
                primary == null ? null : primary.divergence(),
                primary == null ? Lsn.NONE : primary.agreed(),
                failure != null ? failure : copy != CopyState.WHOLE ? damage : told.trouble());
    }

    /** Returns the runtime state. Its persistent part is durable once the effects of the last event have been executed. */
    public Situation situation() {
        return now;
    }

    /** Returns the reason why this member would reject the view, or null if it would not. */
    public @Nullable String refuses(GroupView view, String uri) {
        return MembershipPolicy.onView(now, view, uri, holdsUnknown()) instanceof ViewDecision.Refuse(var reason) ? reason : null;
    }

    /** Returns the fence with which a default {@link Event.Read} would be served immediately, or null if no read would be. */
    public @Nullable Fence serves() {
        Standing.Place place = now.standing().place();
        Primary leading = primary;
        if (leading == null || place == null || failure != null || !leading.servesReads()) return null;
        return new Fence(place.view().group(), leading.epoch());
    }

    /** Returns the in-sync set, or null if this member is not the primary. Used by status pages and tests. */
    public @Nullable ActiveMembers leading() {
        return primary == null ? null : new ActiveMembers(primary.epoch(), primary.committed(), List.copyOf(primary.set().counted()));
    }

    /** Returns whether this member is the primary and has replicas, none of which is in sync. */
    public boolean leadsAlone() {
        return primary != null && primary.isAlone();
    }

    /**
     * The primary's in-sync set.
     *
     * @param committed the primary's committed LSN
     */
    public record ActiveMembers(Epoch epoch, Lsn committed, List<MemberImage> counted) {}

    /** Returns the stream whose snapshot is being fetched or is ready to be installed, or null if no snapshot is needed. */
    public @Nullable FilesWanted takesFiles() {
        Following now = following;
        return now != null && now.takesFiles() ? new FilesWanted(now.epoch(), now.stream()) : null;
    }

    /** Identifies the stream that needs a snapshot. See {@link Effect.FetchFiles}. */
    public record FilesWanted(Epoch epoch, long stream) {}

    private void received(MemberImage from, ReplicationMessage message, long nanos, Effects out) {
        Standing standing = now.standing();
        Epoch epoch = message.epoch();
        Standing.Place place = standing.place();
        if (failure != null || place == null) return; // a failed or unassigned member does not respond
        if (!message.fence().group().equals(place.view().group())) {
            // This disk belongs to another group than the sender expects, so their epochs and streams are unrelated.
            out.add(new Effect.Note("rejected a message for shard group " + message.fence().group() + "; this data directory belongs to group " + place.view().group(), from));
            return;
        }
        if (message instanceof Fenced) {
            if (epoch.compareTo(standing.seen()) > 0) see(epoch, "epoch " + epoch + " has begun", out);
            return;
        }
        if (epoch.compareTo(standing.seen()) < 0) {
            out.add(new Effect.Note("rejected a message from old epoch " + epoch + "; the highest known epoch is " + standing.seen(), from));
            out.send(from, new Fenced(new Fence(place.view().group(), standing.seen())));
            return;
        }
        if (message instanceof Outvoted outvoted) {
            if (following != null && from.equals(following.primary()) && following.concerns(outvoted)) {
                damaged(CopyState.DAMAGED, "its checksum differs from that of the majority at LSN " + outvoted.lsn(), out);
            }
        } else if (message instanceof Hello hello) {
            greeted(from, hello, nanos, out);
        } else if (primary != null && epoch.equals(primary.epoch())) {
            primary.received(from, message, nanos, out);
        } else if (following != null && epoch.equals(following.epoch()) && from.equals(following.primary())) {
            heardAt = nanos;
            following.received(message, nanos, out);
        }
    }

    private void greeted(MemberImage from, Hello hello, long nanos, Effects out) {
        Standing.Place place = now.standing().place();
        if (place != null && !place.uri().equals(hello.to().uri())) {
            // This disk is a copy of another member's disk, so its log is not the one that the primary addresses.
            out.add(new Effect.Note("rejected a stream for " + hello.to() + "; this data directory belongs to the member at " + place.uri(), from));
            return;
        }
        if (primary != null && primary.epoch().equals(hello.epoch())) return; // an epoch has only one primary
        heardAt = nanos;
        if (hello.epoch().compareTo(now.standing().seen()) > 0) see(hello.epoch(), "epoch " + hello.epoch() + " has begun", out);
        boolean late = following != null && following.epoch().equals(hello.epoch()) && following.stream() >= hello.stream();
        if (!late) following = new Following(settings, from, hello, log, sums, reads, copy == CopyState.WHOLE, out);
    }

    private void write(Event.Write write, long nanos, Effects out) {
        if (servesNothing(write.request(), write.fence(), out)) return;
        switch (fence(write.fence(), out)) {
            case FenceDecision.Serve _ -> requireLeading().write(write, nanos, out);
            case FenceDecision.Refuse(var error) -> out.reply(write.request(), new Answer.Refused(error));
            case FenceDecision.StepDown(_, var error) -> out.reply(write.request(), new Answer.Refused(error));
        }
    }

    private void read(Event.Read read, long nanos, Effects out) {
        if (servesNothing(read.request(), read.fence(), out)) return;
        if (read.consistency() == Event.Consistency.UNCONFIRMED) {
            unconfirmed(read, out);
            return;
        }
        switch (fence(read.fence(), out)) {
            case FenceDecision.Serve _ -> requireLeading().read(read, nanos, out);
            case FenceDecision.StepDown(_, var error) -> out.reply(read.request(), new Answer.Refused(error));
            case FenceDecision.Refuse(var error) -> {
                Following from = following;
                if (from != null && read.consistency() == Event.Consistency.DEFAULT && from.epoch().equals(read.fence().epoch()) && isConfirmed(from, nanos)) {
                    askedToReadAt = nanos;
                    from.askToRead(reads.add(read), out);
                } else {
                    out.reply(read.request(), new Answer.Refused(error));
                }
            }
        }
    }

    /** Returns whether the primary is able to confirm reads. If it is down, the read is rejected immediately, so that the caller can try another member or an unconfirmed read. */
    private boolean isConfirmed(Following from, long nanos) {
        return from.isRunning() && !from.refused() && nanos - heardAt < settings.replicationTimeout().toNanos();
    }

    /** Serves a read regardless of its epoch, because the caller cannot learn the current epoch. A member that was stale in its latest view rejects the read, because it may be far behind. */
    private void unconfirmed(Event.Read read, Effects out) {
        Standing.Place place = now.standing().place();
        boolean complete = place != null && place.view().group().equals(read.fence().group()) && place.isActive(now.self());
        out.reply(read.request(), complete
                ? new Answer.Readable(log.applied())
                : new Answer.Refused(new LynseError.NotPrimary(read.fence().group(), "the node was not in the in-sync set in its latest view of the group")));
    }

    /** Rejects the request if the disk has failed or the local data is lost, and returns whether it did. */
    private boolean servesNothing(long request, Fence fence, Effects out) {
        String reason = failure != null ? failure : copy == CopyState.LOST ? damage : null;
        if (reason != null) out.reply(request, new Answer.Refused(new LynseError.NotPrimary(fence.group(), reason)));
        return reason != null;
    }

    /** Marks the local data for rebuild. A replica then accepts only a snapshot. A primary keeps serving the data that it can read until an intact member is promoted, because there may be no such member. If the data is lost, the member serves nothing. */
    private void damaged(CopyState state, String reason, Effects out) {
        if (state.compareTo(copy) <= 0) return;
        copy = state;
        damage = reason;
        out.add(new Effect.GiveUp(state, reason));
        out.add(new Effect.Note("local data is " + state.text() + ": " + reason, null));
        if (state == CopyState.LOST) {
            stepDown(reason, out);
            log.replacedBy(MemberLog.Found.NOTHING);
        }
        if (primary != null) primary.damaged();
        if (following != null) following.gone(out);
        Standing.Place place = now.standing().place();
        if (place != null) reads.giveUp(place.view().group(), reason, out);
    }

    /** Checks a request's epoch. A higher epoch is persisted before the reply. */
    private FenceDecision fence(Fence fence, Effects out) {
        FenceDecision decision = MembershipPolicy.onFence(now, fence, MembershipPolicy.Purpose.WRITE);
        if (decision instanceof FenceDecision.StepDown(var next, _)) see(next.standing().seen(), "a request carried the newer epoch " + next.standing().seen(), out);
        return decision;
    }

    private void view(GroupView view, String uri, long nanos, Effects out) {
        switch (MembershipPolicy.onView(now, view, uri, holdsUnknown())) {
            case ViewDecision.Keep() -> awaitsFirstView = false;
            case ViewDecision.Refuse(var reason) -> out.add(new Effect.Note("rejected a view: " + reason, null));
            case ViewDecision.Adopt(var next) -> {
                // A promotion in the first view was decided before this process started. If the disk is an old copy, the
                // member may have led that epoch already. It waits for a new promotion, which checks its log.
                adopt(awaitsFirstView ? new Situation(next.self(), next.standing(), Epoch.NONE) : next, view, nanos, out);
                awaitsFirstView = false;
            }
        }
    }

    private boolean holdsUnknown() {
        return now.standing().place() == null && !log.last().equals(Lsn.NONE);
    }

    private void adopt(Situation next, GroupView view, long nanos, Effects out) {
        Epoch before = now.leading();
        if (next.standing().seen().compareTo(now.standing().seen()) > 0) heardAt = nanos;
        out.add(new Effect.Persist(next.standing()));
        if (next.leading().equals(before)) {
            now = next;
            if (primary != null) primary.shown(view.version(), view.durability().minActiveMembers(), out);
            if (following != null && following.epoch().compareTo(next.standing().seen()) < 0) forgetPrimary("epoch " + next.standing().seen() + " has begun", out);
            return;
        }
        stepDown("epoch " + view.primaryEpoch() + " has begun", out);
        now = next;
        forgetPrimary("epoch " + view.primaryEpoch() + " has begun", out);
        if (next.leading().equals(Epoch.NONE) || failure != null || copy == CopyState.LOST) return;
        var self = new MemberImage(view.primary().uri(), next.self());
        primary = new Primary(settings, view.durability(), self, view.ledBy(self), log, sums, nanos, out);
        if (copy != CopyState.WHOLE) primary.damaged(); // the promotion was decided before the corruption was known
        out.add(new Effect.Note("became primary in epoch " + next.leading() + " at LSN " + log.last(), self));
    }

    private void group(ShardGroupImage group, long nanos, Effects out) {
        if (primary == null || !primary.epoch().equals(group.epoch())) {
            // A metadata read carries no view, so the assignment stays unchanged. It can still show that the epoch has ended.
            if (group.epoch().compareTo(now.standing().seen()) > 0) see(group.epoch(), "epoch " + group.epoch() + " has begun", out);
            return;
        }
        primary.learn(group, nanos, out);
    }

    private void tick(long nanos, Effects out) {
        if (primary != null) primary.tick(nanos, out);
        reads.expire(nanos, out);
        long beat = settings.heartbeat().toNanos();
        if (following != null && nanos - heardAt >= 2 * beat && nanos - knockedAt >= beat) {
            knockedAt = nanos;
            following.knock(out);
        }
        if (following != null && reads.isWaiting() && nanos - askedToReadAt >= settings.retry().toNanos()) {
            askedToReadAt = nanos;
            following.askToRead(reads.round(), out);
        }
    }

    /** Persists a higher epoch, and stops acting as the primary or a follower of the old epoch. */
    private void see(Epoch epoch, String reason, Effects out) {
        Standing standing = now.standing();
        Situation next = new Situation(now.self(), new Standing(standing.place(), epoch, standing.led()), Epoch.NONE);
        out.add(new Effect.Persist(next.standing()));
        stepDown(reason, out);
        now = next;
        forgetPrimary(reason, out);
    }

    private void stepDown(String reason, Effects out) {
        Primary was = primary;
        if (was == null) return;
        primary = null;
        was.stepDown(reason, out);
        out.add(new Effect.Note("stepped down as primary: " + reason, null));
    }

    private void forgetPrimary(String reason, Effects out) {
        following = null;
        Standing.Place place = now.standing().place();
        if (place != null) reads.giveUp(place.view().group(), reason, out);
    }

    private Primary requireLeading() {
        Primary leading = primary;
        if (leading == null) throw new IllegalStateException("The runtime state marks this node as the primary of epoch " + now.leading() + ", but it has no Primary instance");
        return leading;
    }
}
