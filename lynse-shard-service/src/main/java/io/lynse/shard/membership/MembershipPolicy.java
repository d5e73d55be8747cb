package io.lynse.shard.membership;

import io.lynse.error.LynseError;
import io.lynse.error.LynseError.NotPrimary;
import io.lynse.error.LynseError.StaleEpoch;
import io.lynse.model.Epoch;
import io.lynse.model.NodeId;
import io.lynse.model.Role;
import io.lynse.shard.membership.Standing.Place;
import org.jspecify.annotations.Nullable;

/**
 * The membership and fencing rules, as pure functions without time or I/O. They implement rules 1, 6, 10 and 12 of docs/internals/replication-model.md.
 * <ul>
 * <li>A node is the primary in epoch e only if its newest adopted view names it, by address and node id, as the primary of e, and e is at least the highest epoch it has seen and above the last epoch it led. A restarted primary therefore never resumes its epoch: entries of the previous run may have been in flight, and an (epoch, LSN) pair must identify only one entry.
 * <li>A change to the highest seen or led epoch must be on disk before any response depends on it. The caller is responsible for that.
 * <li>A node without a view is standalone. It claims a new epoch at the first write after each start.
 * </ul>
 */
public final class MembershipPolicy {

    private MembershipPolicy() {}

    /** The decision on a view from a coordinator. */
    public sealed interface ViewDecision {
        record Adopt(Situation next) implements ViewDecision {}

        /** The view is not newer than the current state. */
        record Keep() implements ViewDecision {}

        record Refuse(String reason) implements ViewDecision {}
    }

    /** The decision on a fenced request. */
    public sealed interface FenceDecision {
        record Serve(Epoch epoch) implements FenceDecision {}

        record Refuse(LynseError error) implements FenceDecision {}

        /** The request carries a later epoch. The node steps down, persists that epoch, and then returns the error. */
        record StepDown(Situation next, LynseError error) implements FenceDecision {}
    }

    public enum Purpose { READ, WRITE }

    /**
     * The node's status for a probe.
     *
     * @param canLead whether the node currently accepts writes in its view's epoch
     * @param trouble why the node cannot be the primary although it should be; empty if there is no problem
     */
    public record Report(Role role, boolean canLead, String trouble) {}

    /**
     * Decides whether to adopt a view.
     *
     * @param uri the address by which the caller knows this node
     * @param holdsCollections whether this node has data that the cluster may not know of
     */
    public static ViewDecision onView(Situation now, GroupView view, String uri, boolean holdsCollections) {
        Standing standing = now.standing();
        Place place = standing.place();
        if (place == null && holdsCollections) {
            return new ViewDecision.Refuse("this node has standalone data that is unknown to cluster " + view.clusterId()
                    + "; import it with `bin/lynse cluster adopt`, then restart the node on an empty data directory to make it a member");
        }
        if (place != null) {
            String mismatch = mismatch(now.self(), place, view, uri);
            if (mismatch != null) return new ViewDecision.Refuse(mismatch);
            if (!view.newerThan(place.view())) return new ViewDecision.Keep();
        }
        Epoch epoch = view.primaryEpoch();
        if (epoch.compareTo(standing.seen()) < 0) return new ViewDecision.Keep();

        var taken = new Place(view, uri);
        boolean primary = taken.isPrimary(now.self());
        boolean begins = primary && epoch.compareTo(standing.led()) > 0;
        boolean goesOn = primary && place != null && now.leads(epoch);
        Epoch led = begins ? epoch : standing.led();
        return new ViewDecision.Adopt(
                new Situation(now.self(), new Standing(taken, epoch, led), begins || goesOn ? epoch : Epoch.NONE));
    }

    private static @Nullable String mismatch(NodeId self, Place place, GroupView view, String uri) {
        GroupView own = place.view();
        if (!own.clusterId().equals(view.clusterId())) {
            return "this node belongs to cluster " + own.clusterId() + ", not to " + view.clusterId();
        }
        if (!own.group().equals(view.group())) {
            return "this node belongs to shard group " + own.group() + ", not to " + view.group();
        }
        // The metadata maps a node id to only one address. If it lists this node's id at the new address, the node has moved or was copied.
        if (!place.uri().equals(uri) && !view.shows(uri, self)) {
            return "this data directory belongs to the member at " + place.uri() + ", not to a member at " + uri;
        }
        return null;
    }

    /** Decides whether to serve a request. The order of the checks matters: a definitely stale epoch is reported first. */
    public static FenceDecision onFence(Situation now, Fence fence, Purpose purpose) {
        Standing standing = now.standing();
        Place place = standing.place();
        if (place == null) return refuse(fence, "this node has not adopted a view of any shard group");
        GroupView view = place.view();
        if (!view.group().equals(fence.group())) return refuse(fence, "this node belongs to shard group " + view.group());

        Epoch epoch = fence.epoch();
        if (epoch.compareTo(standing.seen()) < 0) return new FenceDecision.Refuse(new StaleEpoch(epoch, standing.seen()));
        if (epoch.compareTo(view.primaryEpoch()) > 0) {
            var error = new NotPrimary(fence.group(), "this node has not adopted a view of epoch " + epoch + " yet");
            if (epoch.equals(standing.seen())) return new FenceDecision.Refuse(error);
            return new FenceDecision.StepDown(
                    new Situation(now.self(), new Standing(place, epoch, standing.led()), Epoch.NONE), error);
        }
        if (!place.isPrimary(now.self())) return refuse(fence, "the primary is " + view.primary().uri());
        // A restarted primary has every write that it acknowledged, so it may serve reads until it learns of a promotion.
        if (purpose == Purpose.WRITE && !now.leads(epoch)) return refuse(fence, NOT_PROMOTED);
        return new FenceDecision.Serve(epoch);
    }

    private static final String NOT_PROMOTED = "this node was restarted and must be promoted again";

    private static FenceDecision refuse(Fence fence, String reason) {
        return new FenceDecision.Refuse(new NotPrimary(fence.group(), reason));
    }

    /**
     * Claims the next epoch for the writes of a standalone node.
     *
     * @throws IllegalStateException if the node has a view
     */
    public static Situation claim(Situation now) {
        Standing standing = now.standing();
        if (standing.place() != null) throw new IllegalStateException("a group member cannot claim an epoch; it must be promoted");
        Epoch own = standing.seen().next();
        return new Situation(now.self(), new Standing(null, own, own), own);
    }

    public static Role role(Situation now) {
        Place place = now.standing().place();
        if (place == null) return Role.STANDALONE;
        return place.isPrimary(now.self()) ? Role.PRIMARY : Role.REPLICA;
    }

    public static Report report(Situation now) {
        Role role = role(now);
        Place place = now.standing().place();
        if (place == null) return new Report(role, false, "this node has not adopted a view");
        GroupView view = place.view();
        boolean leads = role == Role.PRIMARY && now.leads(view.primaryEpoch());
        String trouble = "";
        if (role == Role.PRIMARY && !leads) {
            trouble = now.standing().seen().compareTo(view.primaryEpoch()) > 0
                    ? "epoch " + now.standing().seen() + " supersedes the epoch of this node's view"
                    : NOT_PROMOTED;
        } else if (role == Role.REPLICA && view.primary().uri().equals(place.uri())) {
            trouble = "the view expects node " + view.primary().nodeId() + " at this address, but this is node " + now.self();
        }
        return new Report(role, leads, trouble);
    }
}
