package io.lynse.tests.simulation.bucket;

import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;
import io.lynse.objectstore.claim.ClaimPolicy;
import io.lynse.objectstore.claim.ClaimPolicy.Claim;
import io.lynse.objectstore.claim.ClaimPolicy.ClaimDecision;
import io.lynse.objectstore.layout.BucketLayout;
import io.lynse.objectstore.layout.StoredManifest;
import io.lynse.objectstore.policy.UploadPlan;
import io.lynse.objectstore.policy.UploadPlan.PlannedObject;
import io.lynse.tests.oracle.Violation;
import io.lynse.tests.simulation.RandomSource;
import io.lynse.tests.simulation.World;

import java.util.List;
import java.util.Set;

/**
 * The claim of the data directory of one group, and the clones that an operator starts from it. A
 * clone has the ids of its original and a short retention. It is a file copy, or a volume snapshot
 * that starts after the original's next renewal.
 */
final class BucketClone {
    private static final byte[] MARKER = new byte[1];

    private final BucketSimulation simulation;
    private final BucketGroup original;
    private final RandomSource random;
    private final String prefix;
    private Claim claim = Claim.NONE;
    long starts;

    BucketClone(BucketSimulation simulation, BucketGroup original) {
        this.simulation = simulation;
        this.original = original;
        random = simulation.world.randomSource("clone");
        prefix = BucketLayout.directoryClaimsPrefix(original.cluster, "directory");
    }

    /** Renews the original's claim until the faults end. */
    void renew() {
        if (!simulation.hasFaults()) return;
        List<Claim> stored = storedClaims();
        if (simulation.bug.decide(claim, stored, false) != ClaimDecision.OWNER) {
            throw new Violation("the original keeps its claim", claim + " among " + stored);
        }
        claim = ClaimPolicy.renew(claim, stored, "token" + simulation.nextId());
        simulation.bucket.put(
                prefix + claim.name(),
                MARKER,
                BucketSimulation.DELAY_MAX,
                confirmed -> {
                    for (Claim old : storedClaims()) {
                        if (confirmed && !old.equals(claim))
                            simulation.bucket.delete(prefix + old.name(), _ -> {});
                    }
                    simulation.world.schedule(random.between(0, 4 * World.SECOND), this::renew);
                });
    }

    /** Copies the directory, and starts the copy later. */
    void copy() {
        if (storedClaims().isEmpty()) return;
        Claim copied = claim;
        GroupContents contents = original.committed();
        boolean fileCopy = random.chance(0.7);
        simulation.world.schedule(
                random.between(0, BucketSimulation.DELAY_MAX),
                () -> start(copied, contents, fileCopy));
    }

    private void start(Claim copied, GroupContents contents, boolean fileCopy) {
        List<Claim> stored = storedClaims();
        boolean renewed = stored.stream().anyMatch(each -> each.generation() > copied.generation());
        if (!simulation.hasFaults() || (!fileCopy && !renewed)) return;
        starts++;
        switch (simulation.bug.decide(copied, stored, fileCopy)) {
            case COPY -> {}
            case SUPERSEDED, OUTDATED_STORE -> holdSweeps();
            case OWNER -> publish(contents.expire(simulation.nextId(), 0));
        }
    }

    /** Stores the sweep hold, which the operator deletes after stopping the clone. */
    private void holdSweeps() {
        String hold = BucketLayout.sweepHold(original.cluster);
        simulation.bucket.putNow(hold, MARKER);
        simulation.world.schedule(
                random.between(0, BucketSimulation.GRACE), () -> simulation.bucket.remove(hold));
    }

    private void publish(GroupContents contents) {
        Epoch epoch = simulation.reader.highestEpoch(original.cluster, original.id).next();
        UploadPlan plan =
                UploadPlan.start(original.cluster, original.id, epoch)
                        .next(contents.checkpointFiles(), GroupContents.PACKS);
        for (PlannedObject object : plan.missing()) {
            simulation.bucket.putNow(object.key(), contents.content(object));
            plan = plan.uploaded(Set.of(object.key()));
        }
        StoredManifest manifest =
                plan.manifest(
                        new Lsn(contents.lsn()),
                        simulation.bucket.now(),
                        contents.lastSequence(),
                        contents.manifestBlocks());
        simulation.oracle.onCloneManifest(manifest);
        simulation.bucket.putNow(manifest.key(), manifest.encode());
    }

    private List<Claim> storedClaims() {
        return Claim.parse(
                simulation.store.list(prefix).stream()
                        .map(each -> each.key().substring(prefix.length()))
                        .toList());
    }
}
