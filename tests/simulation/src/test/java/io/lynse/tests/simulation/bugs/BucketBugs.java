package io.lynse.tests.simulation.bugs;

import io.lynse.objectstore.claim.ClaimPolicy.Claim;
import io.lynse.objectstore.claim.ClaimPolicy.ClaimDecision;
import io.lynse.objectstore.layout.BucketKey.FileKey;
import io.lynse.objectstore.layout.BucketLayout;
import io.lynse.objectstore.layout.BucketReader;
import io.lynse.objectstore.layout.LostObjects;
import io.lynse.objectstore.layout.StoredCluster;
import io.lynse.objectstore.layout.StoredCluster.ClusterOrigin;
import io.lynse.objectstore.layout.StoredManifest;
import io.lynse.objectstore.store.ForwardingObjectStore;
import io.lynse.objectstore.store.ObjectStore;
import io.lynse.objectstore.store.ObjectStore.ObjectInfo;
import io.lynse.tests.simulation.bucket.BucketBug;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;

/**
 * Bugs in uploads, restores and garbage collection. They need the simulation of the object store.
 */
final class BucketBugs {

    private BucketBugs() {}

    /** A primary publishes its manifest on top of the restore point, whatever its own epoch is. */
    static final class UnfencedPublish extends PublishDespiteClaim {
        @Override
        public StoredManifest published(StoredManifest own, BucketReader reader) {
            StoredManifest current = reader.restorePoint(own.cluster(), own.group()).orElse(own);
            if (current.epoch().compareTo(own.epoch()) <= 0) return own;
            return new StoredManifest(
                    own.cluster(),
                    own.group(),
                    current.epoch(),
                    current.serial() + 1,
                    own.lsn(),
                    own.completeUntil(),
                    own.lastSequence(),
                    own.files(),
                    own.blocks(),
                    own.compressed(),
                    own.unreadLists(),
                    own.formatLevel());
        }
    }

    /** A new primary uploads before it has applied the entries that its predecessor committed. */
    static final class UploadBeforeInherited extends BucketBug {
        @Override
        public boolean awaitsInheritedLog() {
            return false;
        }
    }

    /** A primary deletes a block's local files before the entry that records it is committed. */
    static final class DeleteBeforeCommit extends BucketBug {
        @Override
        public boolean deletesBeforeCommit() {
            return true;
        }
    }

    /** A deposed primary deletes the files of later epochs, because its manifest lacks them. */
    static final class DeposedPrimarySweeps extends PublishDespiteClaim {
        @Override
        public List<ObjectInfo> deletedByPrimary(StoredManifest own, ObjectStore store) {
            return store.list(BucketLayout.groupPrefix(own.cluster(), own.group())).stream()
                    .filter(info ->
                            BucketLayout.parse(info.key()).orElseThrow() instanceof FileKey file
                                    && file.epoch().compareTo(own.epoch()) > 0)
                    .toList();
        }
    }

    /** A sweep has no grace period. */
    static final class SweepWithoutGrace extends BucketBug {
        @Override
        public List<ObjectInfo> garbage(
                ObjectStore store, String cluster, Instant now, Duration grace) {
            return super.garbage(store, cluster, now, Duration.ZERO);
        }
    }

    /** A sweep keeps the objects of its own backups, but not those of a restored cluster. */
    static final class SweepIgnoresSuccessor extends BucketBug {
        @Override
        public List<ObjectInfo> garbage(
                ObjectStore store, String cluster, Instant now, Duration grace) {
            var alone =
                    new ForwardingObjectStore(store) {
                        @Override
                        public List<String> listDirectories(String prefix) {
                            return prefix.isEmpty()
                                    ? List.of(cluster)
                                    : super.listDirectories(prefix);
                        }
                    };
            return super.garbage(alone, cluster, now, grace);
        }
    }

    /** A restored cluster replaces a source that has not uploaded since the restore began. */
    static final class DrillSupersedesSource extends BucketBug {
        @Override
        public List<StoredCluster> currentClusters(BucketReader reader) {
            List<StoredCluster> all = reader.clusters();
            List<ClusterOrigin> restores =
                    all.stream().map(StoredCluster::origin).filter(Objects::nonNull).toList();
            return all.stream()
                    .filter(each ->
                            restores.stream()
                                    .noneMatch(origin ->
                                            origin.source().equals(each.cluster())
                                                    && origin.restored()
                                                            .isAfter(each.lastUpload())))
                    .toList();
        }
    }

    /** A file copy of a data directory uses the store until the original renews its claim. */
    static final class CloneKeepsClaim extends BucketBug {
        @Override
        public ClaimDecision decide(Claim own, List<Claim> stored, boolean copied) {
            return super.decide(own, stored, false);
        }
    }

    /** A primary publishes nothing while the store lacks one of its blocks. */
    static final class LostObjectStopsUploads extends BucketBug {
        @Override
        public boolean publishes(StoredManifest manifest, ObjectStore store) {
            return LostObjects.find(store, manifest).isEmpty();
        }
    }

    /** A new primary reuses files although a manifest of its predecessor can still arrive. */
    static final class InheritDuringUpload extends BucketBug {
        @Override
        public boolean inherits(StoredManifest previous, ObjectStore store) {
            return !new BucketReader(store).isSuperseded(previous);
        }
    }

    /** A deposed primary publishes although its successor may have reused its files. */
    static class PublishDespiteClaim extends BucketBug {
        @Override
        public boolean isFenced(StoredManifest own, ObjectStore store) {
            return false;
        }
    }

    /** A sweep treats a lost block list as empty. */
    static final class SweepIgnoresLostList extends BucketBug {
        @Override
        public List<ObjectInfo> garbage(
                ObjectStore store, String cluster, Instant now, Duration grace) {
            var lenient =
                    new ForwardingObjectStore(store) {
                        @Override
                        public InputStream get(String key, long offset) {
                            if (!key.contains("/manifests/")) return super.get(key, offset);
                            StoredManifest read = new BucketReader(store).manifest(key);
                            return new ByteArrayInputStream(
                                    read.withListedBlocks(List.of(), List.of()).encode());
                        }
                    };
            return super.garbage(lenient, cluster, now, grace);
        }
    }
}
