package io.lynse.tests.simulation.bucket;

import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.objectstore.layout.BucketLayout;
import io.lynse.tests.oracle.Violation;
import io.lynse.tests.simulation.RandomSource;
import io.lynse.tests.simulation.World;
import io.lynse.tests.simulation.bucket.GroupContents.SimBlock;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;

/**
 * A shard group, reduced to the guarantees that the replication simulation checks: a failover keeps
 * all committed entries and any prefix of the others, and a deposed primary commits nothing.
 */
final class BucketGroup {
    private static final int MEMBERS = 2;
    private static final int COMMIT_LAG_MAX = 4;

    final String cluster;
    final ShardGroupId id;
    final GroupContents initial;
    private final BucketSimulation simulation;
    private final RandomSource random;
    // The state after each entry. Entries after the committed index can be truncated.
    private final List<GroupContents> log = new ArrayList<>();
    // For each member, the blocks whose local files it has deleted.
    private final List<Set<Long>> deletedBlocks = new ArrayList<>();
    private final NavigableSet<Epoch> rollbacks = new TreeSet<>();
    private int committedIndex;
    private BucketPrimary primary;

    BucketGroup(
            BucketSimulation simulation, String cluster, ShardGroupId id, GroupContents initial) {
        this.simulation = simulation;
        this.cluster = cluster;
        this.id = id;
        this.initial = initial;
        random = simulation.world.randomSource(cluster + "/" + id);
        log.add(initial);
        for (int i = 0; i < MEMBERS; i++) deletedBlocks.add(new HashSet<>());
        primary = new BucketPrimary(simulation, this, random, new Epoch(1), 0, initial);
    }

    void start() {
        primary.start();
    }

    GroupContents committed() {
        return log.get(committedIndex);
    }

    boolean isPrimary(BucketPrimary candidate) {
        return primary.equals(candidate);
    }

    /** Returns whether an operator has discarded committed entries between two epochs. */
    boolean wasRolledBack(Epoch from, Epoch to) {
        return !rollbacks.subSet(from, false, to, true).isEmpty();
    }

    void write() {
        if (random.chance(0.06)) {
            append(primary, last -> last.expire(simulation.nextId(), random.below(6)));
        } else {
            append(primary, last -> last.append(simulation.nextId()));
        }
    }

    void append(BucketPrimary writer, UnaryOperator<GroupContents> entry) {
        if (!isPrimary(writer)) return;
        log.add(entry.apply(log.getLast()));
        commitLater();
    }

    private void commitLater() {
        BucketPrimary writer = primary;
        int index = log.size() - 1;
        simulation.world.schedule(
                random.between(World.MILLI, 900 * World.MILLI),
                () -> {
                    if (isPrimary(writer)) commit(index);
                });
    }

    private void commit(int index) {
        while (committedIndex < index) {
            committedIndex++;
            simulation.oracle.onCommit(committed());
            for (SimBlock block : committed().blocks()) {
                if (!block.isLocal()) deletedBlocks.forEach(each -> each.add(block.identity()));
            }
        }
        primary.onApplied(committed());
        simulation.oracle.checkStoredBlocks(this);
    }

    void deleteLocalFiles(int member, SimBlock block) {
        deletedBlocks.get(member).add(block.identity());
    }

    /** Replaces or restarts the primary. If it has not crashed, it keeps uploading for a while. */
    void failOver(boolean crashed) {
        int kept = (int) random.between(committedIndex, log.size());
        log.subList(kept + 1, log.size()).clear();
        int applied = Math.max(0, committedIndex - random.below(COMMIT_LAG_MAX + 1));
        promote(log.get(applied), crashed);
    }

    /** Promotes a stale member, which lacks the latest committed entries. */
    void forcePromotion() {
        rollBack(log.get(Math.max(0, committedIndex - random.below(20))));
    }

    /** Replaces all members with the restore point, if there is one. */
    void restore() {
        simulation
                .reader
                .latestManifest(cluster, id)
                .ifPresent(manifest -> rollBack(simulation.oracle.restore(manifest)));
    }

    private void rollBack(GroupContents contents) {
        simulation.oracle.onRollback(committed(), contents);
        int index = log.indexOf(contents);
        if (index >= 0) {
            log.subList(index + 1, log.size()).clear();
        } else {
            log.clear();
            log.add(contents);
        }
        committedIndex = log.size() - 1;
        deletedBlocks.forEach(Set::clear);
        promote(contents, false);
        rollbacks.add(primary.epoch());
    }

    private void promote(GroupContents applied, boolean crashed) {
        boolean standalone = id.equals(BucketLayout.STANDALONE_GROUP);
        BucketPrimary deposed = primary;
        if (crashed || standalone) {
            deposed.stop();
        } else {
            simulation.world.schedule(random.between(0, BucketSimulation.DELAY_MAX), deposed::stop);
        }
        Epoch last = standalone ? simulation.reader.highestEpoch(cluster, id) : deposed.epoch();
        int member = standalone ? 0 : random.below(MEMBERS);
        primary = new BucketPrimary(simulation, this, random, last.next(), member, applied);
        simulation.world.trace(last.value(), () -> this + " enters epoch " + last.next());
        primary.start();
        commitLater();
        checkLocalBlocks(member);
    }

    private void checkLocalBlocks(int member) {
        for (SimBlock block : log.getLast().blocks()) {
            if (block.isLocal() && deletedBlocks.get(member).contains(block.identity())) {
                throw new Violation(
                        BucketOracle.EVENTS_READABLE,
                        "the primary of " + this + " has no files for " + block);
            }
        }
    }

    @Override
    public String toString() {
        return cluster + "/" + id;
    }
}
