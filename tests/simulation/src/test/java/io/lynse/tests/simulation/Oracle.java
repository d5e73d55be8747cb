package io.lynse.tests.simulation;

import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.Epoch;
import io.lynse.shard.replication.MemberCore;
import io.lynse.shard.replication.RequestKey;
import io.lynse.tests.oracle.Violation;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The reference model of one shard group. It records everything that is committed and acknowledged,
 * and checks the invariants after every event.
 *
 * <p>A forced promotion may lose acknowledged writes, and the oracle tracks which ones. These are
 * the writes that are not on the chosen member's disk when it becomes the primary, and those
 * acknowledged later by members that do not know of the promotion. Each forced promotion starts a
 * new {@link HistoryBranch} of history.
 */
final class Oracle {

    private int minActive;
    private final CorruptionChecks corruptionChecks;
    private final World.Counts counts;
    // The last one is the current history.
    private final List<HistoryBranch> branches = new ArrayList<>();
    // The epochs that start a new branch.
    private final TreeSet<Epoch> forcedEpochs = new TreeSet<>();
    // The epoch of a forced promotion that all members have confirmed.
    private @Nullable Epoch confirmedForcedEpoch;
    private final Map<Epoch, String> committedBy = new HashMap<>();
    // The last committed LSN at the time when each epoch's primary first committed an entry.
    private final TreeMap<Epoch, Long> committedBeforeEpoch = new TreeMap<>();
    private final Map<RequestKey, Long> acknowledged = new HashMap<>();
    private final Set<RequestKey> rejectedWrites = new HashSet<>();
    private long acknowledgedMax;

    /**
     * Creates the oracle.
     *
     * @param minActive the number of members that a write must reach
     */
    Oracle(int minActive, CorruptionChecks corruptionChecks, World.Counts counts) {
        this.minActive = minActive;
        this.corruptionChecks = corruptionChecks;
        this.counts = counts;
        forcedEpochs.add(Epoch.NONE);
        branches.add(new HistoryBranch(Epoch.NONE, List.of()));
    }

    /**
     * A higher minimum is ignored, because a primary uses the old one until it receives a probe.
     */
    void lowerMinimum(int members) {
        minActive = Math.min(minActive, members);
    }

    private HistoryBranch currentBranch() {
        return branches.getLast();
    }

    int acknowledgedCount() {
        return acknowledged.size();
    }

    /** The acknowledged state at the start of a read. The read must see at least this state. */
    record ReadStart(int branches, long acknowledged) {}

    ReadStart readStart() {
        return new ReadStart(branches.size(), acknowledgedMax);
    }

    // ---- forced promotions

    /** Records that the metadata has accepted a forced promotion. */
    void onForcedPromotion(Epoch epoch) {
        forcedEpochs.add(epoch);
    }

    /**
     * Records that the forced promotion was reported to the operator as confirmed by every member.
     * No older epoch may commit afterwards.
     */
    void onForcedPromotionConfirmed(Epoch epoch) {
        confirmedForcedEpoch = epoch;
    }

    /**
     * Returns the branch that an epoch continues. A new branch starts from the log of its first
     * primary.
     */
    private HistoryBranch branch(Epoch epoch, SimNode leading) {
        Epoch root = Objects.requireNonNull(forcedEpochs.floor(epoch));
        for (HistoryBranch branch : branches) if (branch.since().equals(root)) return branch;
        var newBranch = new HistoryBranch(root, currentBranch().commonPrefix(leading.disk));
        if (root.compareTo(currentBranch().since()) < 0) {
            // A later forced promotion has already started its branch.
            branches.addFirst(newBranch);
            return newBranch;
        }
        branches.add(newBranch);
        int before = acknowledged.size();
        acknowledged.values().removeIf(lsn -> lsn > newBranch.inherited());
        counts.writesLostByForcedPromotion += before - acknowledged.size();
        acknowledgedMax = Math.min(acknowledgedMax, newBranch.inherited());
        corruptionChecks.onBranch(newBranch.inherited());
        return newBranch;
    }

    /**
     * Returns whether a force-promoted member has not become the primary yet. Until it has, the
     * content of its branch is unknown.
     */
    private boolean awaitsForcedPrimary() {
        return !forcedEpochs.last().equals(currentBranch().since());
    }

    boolean isOnCurrentBranch(SimDisk disk, long lsn) {
        return currentBranch().has(lsn, disk.entry(lsn));
    }

    // ---- writes and replication

    /** Records new commits and checks them. Called after every event on a node. */
    void afterEvent(SimNode node) {
        MemberCore.InSyncMembers leading = node.leading();
        if (leading == null) return;
        HistoryBranch branch = branch(leading.epoch(), node);
        long upTo = leading.committed().value();
        if (upTo > branch.size()) {
            String committer = committedBy.putIfAbsent(leading.epoch(), node.address);
            if (committer != null && !committer.equals(node.address)) {
                throw new Violation(
                        "one committing primary per epoch",
                        node.address + " and " + committer + " in epoch " + leading.epoch());
            }
            if (confirmedForcedEpoch != null
                    && leading.epoch().compareTo(confirmedForcedEpoch) < 0) {
                throw new Violation(
                        "no older epoch commits after a confirmed forced promotion",
                        node.address
                                + " commits in epoch "
                                + leading.epoch()
                                + ", but all members confirmed epoch "
                                + confirmedForcedEpoch);
            }
        }
        if (upTo > branch.size()) {
            committedBeforeEpoch.putIfAbsent(leading.epoch(), (long) branch.size());
        }
        for (long lsn = branch.size() + 1; lsn <= upTo; lsn++) {
            if (leading.members().size() < minActive
                    && node.disk.entry(lsn).epoch().equals(leading.epoch())) {
                throw new Violation(
                        "a commit needs min_active_members",
                        lsn + " is committed by " + leading.members());
            }
            commit(branch, node.disk.entry(lsn));
        }
        for (long lsn = Math.max(1, upTo - 2); lsn <= upTo; lsn++) {
            if (lsn >= node.disk.first() && !branch.has(lsn, node.disk.entry(lsn))) {
                throw new Violation(
                        "no conflicting commits",
                        node.address
                                + " commits "
                                + node.disk.entry(lsn)
                                + " at "
                                + lsn
                                + ", but the committed entry is "
                                + branch.entry(lsn));
            }
        }
    }

    private void commit(HistoryBranch branch, SimEntry entry) {
        branch.commit(entry);
        if (entry.isChecksum()) {
            if (branch == currentBranch()) {
                corruptionChecks.onChecksumCommitted(branch.size(), branch.rows());
            }
        } else if (rejectedWrites.contains(entry.writeId())) {
            throw new Violation(
                    "a rejected write is never committed", entry + " at " + branch.size());
        }
    }

    void onApply(SimNode node, long lsn, SimEntry entry) {
        if (branches.stream().anyMatch(branch -> branch.has(lsn, entry))) return;
        HistoryBranch branch = currentBranch();
        if (lsn > branch.size()) {
            throw new Violation(
                    "only committed entries are applied",
                    node.address
                            + " applies "
                            + entry
                            + " at "
                            + lsn
                            + ", but the last committed LSN is "
                            + branch.size());
        }
        throw new Violation(
                "applied prefixes agree",
                node.address
                        + " applies "
                        + entry
                        + " at "
                        + lsn
                        + ", but the committed entry is "
                        + branch.entry(lsn));
    }

    void onTruncate(SimNode node, long from) {
        if (from <= node.applied()) {
            throw new Violation(
                    "applied entries are never truncated",
                    node.address + " truncates from " + from + ", applied " + node.applied());
        }
    }

    /**
     * Records and checks an acknowledged write.
     *
     * @param value the value that the request wrote, which is unique to it
     */
    void acknowledged(RequestKey id, long value, long lsn, boolean done) {
        HistoryBranch branch =
                branches.reversed().stream()
                        .filter(candidate ->
                                lsn <= candidate.size()
                                        && candidate.entry(lsn).change().value() == value)
                        .findFirst()
                        .orElse(null);
        if (branch == null) {
            throw new Violation(
                    "an acknowledged write is committed",
                    id
                            + " at "
                            + lsn
                            + (lsn <= currentBranch().size()
                                    ? " is " + currentBranch().entry(lsn)
                                    : ""));
        }
        SimEntry entry = branch.entry(lsn);
        var cachedResult = Objects.requireNonNull(branch.rows().results().get(entry.writeId()));
        if (((SimEntry.Done) cachedResult.outcome()).done() != done) {
            throw new Violation("a retry returns the original result", id + " at " + lsn);
        }
        if (branch != currentBranch()) {
            counts.writesLostByForcedPromotion++;
            return;
        }
        acknowledged.put(entry.writeId(), lsn);
        acknowledgedMax = Math.max(acknowledgedMax, lsn);
    }

    void onRejected(RequestKey id) {
        rejectedWrites.add(id);
        for (HistoryBranch branch : branches) {
            if (branch.rows().results().containsKey(id)) {
                throw new Violation("a rejected write is never committed", id + " is committed");
            }
        }
    }

    /**
     * Checks that every in-sync member that still has its original disk has every acknowledged
     * write.
     */
    void checkInSyncMembers(
            ShardGroupImage group,
            java.util.function.Function<MemberImage, @Nullable SimNode> nodes) {
        if (acknowledgedMax == 0 || awaitsForcedPrimary()) return;
        for (MemberImage member : group.activeMembers()) {
            SimNode node = nodes.apply(member);
            // Wiped, so it has a new identity.
            if (node == null || !node.identity().equals(member)) continue;
            if (corruptionChecks.isExempt(member)) continue;
            SimDisk disk = node.disk;
            if (disk.isRolledBack()) disk.markCurrentIfCaughtUp(hasCommitted(disk));
            if (!disk.isRolledBack() && !hasUpTo(acknowledgedMax, disk)) {
                throw new Violation(
                        "in-sync members have every acknowledged write",
                        member
                                + " is in sync but has "
                                + disk.durable()
                                + " of "
                                + acknowledgedMax
                                + " acknowledged");
            }
        }
    }

    /**
     * Returns whether the disk has every committed write, including those whose acknowledgement is
     * still in flight.
     */
    boolean hasCommitted(SimDisk disk) {
        return hasUpTo(currentBranch().size(), disk);
    }

    /**
     * Returns whether the disk has every entry that was committed by the primaries of the given and
     * earlier epochs. A deposed primary cannot have what its successors commit.
     */
    boolean hasCommittedThrough(Epoch epoch, SimDisk disk) {
        Map.Entry<Epoch, Long> successor = committedBeforeEpoch.higherEntry(epoch);
        if (successor == null) return hasCommitted(disk);
        // After a forced promotion, the deposed primary's entries may be on an abandoned branch.
        return disk.durable() >= successor.getValue();
    }

    private boolean hasUpTo(long lsn, SimDisk disk) {
        return disk.durable() >= lsn
                && (lsn < Math.max(1, disk.first()) || currentBranch().has(lsn, disk.entry(lsn)));
    }

    /**
     * Checks the position from which a primary starts streaming to a member.
     *
     * @param counted whether the primary waits for the member's acknowledgements
     */
    void onStreamStart(MemberImage member, boolean counted, long keep, long committedLsn) {
        if (counted && keep < committedLsn) {
            throw new Violation(
                    "a disk that lost committed entries is detected",
                    member
                            + " counts as in sync but has "
                            + keep
                            + " of "
                            + committedLsn
                            + " committed");
        }
    }

    // ---- reads

    /** How recent the result of a read is. */
    enum Freshness {
        /** The read saw everything that was acknowledged before it began. */
        CURRENT,
        STALE,
        /**
         * The read saw another branch, on a member that has not yet followed a forced promotion.
         */
        LOST_BRANCH
    }

    /**
     * Checks the result of a read and classifies it.
     *
     * @param epoch the epoch in which the member responded
     * @param start the acknowledged state when the read began
     */
    Freshness checkRead(int key, long applied, @Nullable Long value, long epoch, ReadStart start) {
        HistoryBranch currentBranch = currentBranch();
        long atLeast = start.acknowledged;
        for (HistoryBranch branch :
                branches.subList(Math.min(start.branches, branches.size()), branches.size())) {
            atLeast = Math.min(atLeast, branch.inherited());
        }
        // The member is on another branch: it does not know of a forced promotion, or was chosen by
        // one and is not the primary yet.
        boolean onOtherBranch = !currentBranch.since().equals(forcedEpochs.floor(new Epoch(epoch)));
        if (onOtherBranch
                && branches.stream()
                        .anyMatch(branch ->
                                applied <= branch.size()
                                        && Objects.equals(branch.value(key, applied), value))) {
            return Freshness.LOST_BRANCH;
        }
        if (applied > currentBranch.size()) {
            throw new Violation("reads see only committed writes", "LSN " + applied);
        }
        Long expected = currentBranch.value(key, applied);
        if (!Objects.equals(expected, value)) {
            throw new Violation(
                    "a read matches the state at its LSN",
                    "key " + key + " at " + applied + " is " + value + ", not " + expected);
        }
        return applied < atLeast ? Freshness.STALE : Freshness.CURRENT;
    }

    // ---- final checks

    boolean allApplied(List<SimNode> nodes) {
        return nodes.stream()
                .allMatch(node -> node.isUp() && node.applied() == currentBranch().size());
    }

    /**
     * Checks that all members have the committed rows, after all faults have ended and the cluster
     * is idle.
     *
     * @return whether all members share a corrupt row with a valid checksum, which was replicated
     *     before it could be detected
     */
    boolean checkFinalState(List<SimNode> nodes) {
        HistoryBranch branch = currentBranch();
        SimRows firstRows = nodes.getFirst().rows();
        for (SimNode node : nodes) {
            if (node.rows().hasDetectableCorruption() || !node.rows().sameCorruption(firstRows)) {
                throw new Violation("corruption is repaired", node.address + ": " + node.rows());
            }
            if (node.applied() != branch.size() || !node.rows().sameValues(branch.rows())) {
                throw new Violation(
                        "replicas are equal",
                        node.address
                                + " applied "
                                + node.applied()
                                + " of "
                                + branch.size()
                                + ": "
                                + node.rows()
                                + ", not "
                                + branch.rows());
            }
        }
        for (var write : acknowledged.entrySet()) {
            if (!branch.entry(write.getValue()).writeId().equals(write.getKey())) {
                throw new Violation("no acknowledged write is lost", write.toString());
            }
        }
        for (RequestKey id : rejectedWrites) {
            if (branch.rows().results().containsKey(id)) {
                throw new Violation("a rejected write is never committed", id.toString());
            }
        }
        return !firstRows.isIntact();
    }
}
