package io.lynse.tests.simulation.bucket;

import io.lynse.objectstore.claim.ClaimPolicy;
import io.lynse.objectstore.claim.ClaimPolicy.Claim;
import io.lynse.objectstore.claim.ClaimPolicy.ClaimDecision;
import io.lynse.objectstore.layout.BucketReader;
import io.lynse.objectstore.layout.StoredCluster;
import io.lynse.objectstore.layout.StoredManifest;
import io.lynse.objectstore.policy.EpochHandover;
import io.lynse.objectstore.policy.GarbageScan;
import io.lynse.objectstore.store.ObjectStore;
import io.lynse.objectstore.store.ObjectStore.ObjectInfo;
import io.lynse.tests.simulation.PlantedBug;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** Hooks for planting bugs in the bucket simulation. Each method is the correct behavior. */
public class BucketBug extends PlantedBug {

    /** Returns the manifest that a primary stores in place of this manifest. */
    public StoredManifest published(StoredManifest manifest, BucketReader reader) {
        return manifest;
    }

    /** Returns whether a new primary applies its inherited log before its first upload. */
    public boolean awaitsInheritedLog() {
        return true;
    }

    /** Returns whether a primary deletes a block's files as soon as the store confirms its PUT. */
    public boolean deletesBeforeCommit() {
        return false;
    }

    /** Returns the objects that a primary deletes after it has published a manifest. */
    public List<ObjectInfo> deletedByPrimary(StoredManifest published, ObjectStore store) {
        return List.of();
    }

    /** Returns whether a primary stores a manifest whose files it has uploaded. */
    public boolean publishes(StoredManifest manifest, ObjectStore store) {
        return true;
    }

    /** Returns the clusters that a restore of the newest state can choose from. */
    public List<StoredCluster> currentClusters(BucketReader reader) {
        return reader.currentClusters();
    }

    /** Returns what a process may do with its claim. */
    public ClaimDecision decide(Claim own, List<Claim> stored, boolean copied) {
        return ClaimPolicy.decide(own, stored, copied, false);
    }

    /** Returns the objects that a leader deletes. */
    public List<ObjectInfo> garbage(
            ObjectStore store, String cluster, Instant now, Duration grace) {
        var garbage = new ArrayList<ObjectInfo>();
        GarbageScan.find(store, cluster, now, grace, garbage::addAll);
        return garbage;
    }

    /** Returns whether a new primary that has stored its claim reuses a manifest's files. */
    public boolean inherits(StoredManifest previous, ObjectStore store) {
        return EpochHandover.isFinal(store, previous);
    }

    /** Returns whether a primary discards its manifest because of a successor's claim. */
    public boolean isFenced(StoredManifest own, ObjectStore store) {
        return EpochHandover.laterClaim(store, own.cluster(), own.group(), own.epoch()).isPresent();
    }
}
