package io.lynse.tests.simulation;

import io.lynse.metadata.Command;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.CopyState;
import io.lynse.shard.replication.Divergence;
import io.lynse.shard.replication.MemberReport;
import io.lynse.shard.replication.ReplicationMessage;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** Checks the invariants about corruption, including that there are no false positives. */
final class DamageChecks {

    private final Map<Long, SimRows.Sum> right = new HashMap<>(); // by the LSN of the checksum entry
    private final Set<Long> differed = new HashSet<>(); // the LSNs at which some member had a wrong checksum
    private final Set<MemberImage> ruined = new HashSet<>();
    private final Map<String, Set<MemberImage>> told = new HashMap<>(); // by primary: the members whose latest message reported corruption

    private final FoundInTime foundInTime;

    DamageChecks(World world) {
        foundInTime = new FoundInTime(world);
    }

    /** Records the correct checksum at a committed checksum entry. */
    void committed(long lsn, SimRows rows) {
        right.put(lsn, rows.sum());
    }

    /** Discards the checksums after {@code kept}, because a new history branch overwrites those entries. */
    void forks(long kept) {
        right.keySet().removeIf(lsn -> lsn > kept);
    }

    /** Records a checksum that a member has computed. */
    void sums(SimNode node, long lsn, SimRows.Sum sum) {
        boolean isRight = sum.equals(right.get(lsn));
        if (!isRight) differed.add(lsn);
        foundInTime.sums(node, lsn, isRight);
    }

    void reports(SimNode node, MemberReport report) {
        Divergence divergence = report.divergence();
        if (divergence != null && !differed.contains(divergence.lsn().value())) {
            throw new Violation("only real divergence is reported", node.address + " reports divergence: " + divergence);
        }
        if (divergence != null) foundInTime.reported();
    }

    void givesUp(SimNode node, String reason) {
        foundInTime.found(node);
        if (!node.disk.wasDamaged()) throw new Violation("only corrupt data is marked for rebuild", node.address + ": " + reason);
    }

    void installs(SimNode node, SimDisk files) {
        ruined.remove(node.identity());
        foundInTime.found(node);
        if (files.showsDamage()) throw new Violation("a corrupt snapshot is never installed", node.address + " installs corrupt files");
    }

    /**
     * Checks a decision to promote a member.
     *
     * @param copies the members' reports at the time of the decision, by URI
     */
    void promotes(ShardGroupImage group, MemberImage candidate, Map<String, MemberReport> copies) {
        CopyState copy = Objects.requireNonNull(copies.get(candidate.uri())).copy();
        boolean mayLead = copy == CopyState.WHOLE || copy == CopyState.DAMAGED && candidate.equals(group.primary());
        if (!mayLead) throw new Violation("a corrupt replica is not promoted", candidate + " reported its data as " + copy.text());
    }

    /** Records that a fault destroyed a member's data. The cluster cannot know this until the member restarts and reports it. */
    void ruins(SimNode node) {
        ruined.add(node.identity());
    }

    /**
     * Records that a process started on the node.
     *
     * @param copy the data integrity that the process reports
     */
    void starts(SimNode node, CopyState copy) {
        told.remove(node.address);
        if (copy == CopyState.WHOLE) ruined.remove(node.identity());
    }

    /** Returns whether a member is exempt from having all writes: a fault destroyed its data, it has reported that or has not restarted yet, and it has not been rebuilt. */
    boolean excuses(MemberImage member) {
        return ruined.contains(member);
    }

    void receives(SimNode node, MemberImage from, ReplicationMessage message) {
        if (node.leading() == null) return;
        if (message instanceof ReplicationMessage.Damaged) told.computeIfAbsent(node.address, _ -> new HashSet<>()).add(from);
        else if (message instanceof ReplicationMessage.Report) told.computeIfAbsent(node.address, _ -> new HashSet<>()).remove(from);
    }

    void proposes(SimNode node, Command command) {
        if (command instanceof Command.MarkActive active && told.getOrDefault(node.address, Set.of()).contains(active.member())) {
            throw new Violation("a corrupt replica does not join the in-sync set", node.address + " proposes " + active);
        }
    }
}
