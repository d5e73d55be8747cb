package io.lynse.objectstore.policy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.objectstore.layout.BucketLayout;
import io.lynse.objectstore.layout.StoredManifest;
import io.lynse.objectstore.layout.StoredManifest.CheckpointFileInfo;
import io.lynse.objectstore.layout.StoredManifest.ManifestBlock;
import io.lynse.objectstore.layout.StoredManifest.ManifestFile;
import io.lynse.objectstore.layout.StoredManifest.ManifestSegment;
import io.lynse.objectstore.store.ObjectStore.ObjectInfo;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.FieldSource;

import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;

class SweepPolicyTest {
    private static final ShardGroupId GROUP = new ShardGroupId("g");
    private static final Instant OLD = Instant.ofEpochSecond(1);
    private static final Instant CUTOFF = Instant.ofEpochSecond(2);
    private static final Instant RECENT = Instant.ofEpochSecond(3);

    // Epoch 5, serial 10. Block 1 has expired, block 20 is in the store, and block 40 is local.
    private static final StoredManifest HORIZON =
            manifest(5, 10, 50, List.of(file(5, 3)), stored(20, block(4, 20)), local(40));
    private static final StoredManifest BACKUP =
            manifest(2, 1, 9, List.of(file(2, 1)), stored(2, block(2, 2)));

    static final List<Arguments> TABLE =
            List.of(
                    kept("a file of the horizon", old(file(5, 3))),
                    deleted("a file that the horizon has dropped", old(file(5, 4))),
                    deleted("a file of the horizon's own serial", old(file(5, 10))),
                    kept("a file of an upload in progress", old(file(5, 11))),
                    deleted("a file of an earlier epoch", old(file(4, 99))),
                    kept("a file of a later epoch", old(file(6, 1))),
                    kept("a file that arrived recently", recent(file(4, 1))),
                    kept("a file of a backup", old(file(2, 1))),
                    deleted("an earlier manifest", old(manifestKey(5, 9))),
                    deleted("a deposed primary's late manifest", recent(manifestKey(4, 99))),
                    deleted("an expired block", old(block(5, 1))),
                    kept("an expired block of a backup", old(block(2, 2))),
                    kept("a recorded block", old(block(4, 20))),
                    deleted("a second copy of a recorded block", old(block(5, 20))),
                    kept("a rewrite that is not recorded yet", old(rewritten(20, 7))),
                    deleted("a rewrite of an expired block", old(rewritten(1, 7))),
                    kept("a block that is not recorded yet", old(block(5, 40))),
                    kept("a block that an inherited entry can record", old(block(4, 40))),
                    kept("a block after the horizon's last event", old(block(5, 51))),
                    kept("a later epoch's block with a reused sequence number", old(block(6, 1))),
                    kept("a backup", old(BucketLayout.backup("c", "b"))),
                    kept("a restore plan", old(BucketLayout.restorePlan("c"))),
                    kept("the only image", old(BucketLayout.image("c", 1))),
                    kept("an unknown object", old("c/groups/g/notes.txt")),
                    kept("another cluster's object", old("d" + file(4, 1).substring(1))),
                    kept("a group without a manifest", old(file(4, 1).replace("/g/", "/h/"))));

    @ParameterizedTest(name = "{0}")
    @FieldSource("TABLE")
    void decides(String what, ObjectInfo object, List<ObjectInfo> expected) {
        assertThat(garbage(List.of(old(HORIZON.key()), object), HORIZON)).isEqualTo(expected);
    }

    @Test
    void aSupersededManifestIsRetainedForTheGracePeriod() {
        StoredManifest next = manifest(6, 1, 50, List.of());
        ObjectInfo horizon = old(HORIZON.key());
        ObjectInfo file = old(file(5, 3));
        ObjectInfo block = old(block(4, 20));
        assertThat(garbage(List.of(block, file, horizon, recent(next.key())), HORIZON, next))
                .isEmpty();
        assertThat(garbage(List.of(block, file, horizon, old(next.key())), next))
                .containsExactly(block, file, horizon);
    }

    @Test
    void aRewriteMakesOnlyTheOtherCopiesUpToItsDeletionGarbage() {
        StoredManifest horizon = manifest(5, 10, 50, List.of(), stored(20, rewritten(20, 7)));
        ObjectInfo first = old(block(4, 20));
        ObjectInfo earlier = old(rewritten(20, 6));
        assertThat(
                        garbage(
                                List.of(
                                        old(horizon.key()),
                                        first,
                                        earlier,
                                        old(rewritten(20, 7)),
                                        old(rewritten(20, 8))),
                                horizon))
                .containsExactly(first, earlier);
    }

    private static String rewritten(long firstSequence, long deletionLsn) {
        return BucketLayout.rewrittenSegment(
                "c", GROUP, new Epoch(5), firstSequence, 1, new Lsn(deletionLsn));
    }

    @Test
    void nothingIsDeletedWithoutAHorizon() {
        assertThat(garbage(List.of(recent(HORIZON.key()), old(file(4, 1))), HORIZON)).isEmpty();
    }

    @Test
    void aForcedPromotionKeepsTheBlocksThatItBringsBack() {
        StoredManifest forced = manifest(6, 1, 9, List.of(), stored(1, block(4, 1)));
        StoredManifest last = manifest(6, 2, 60, List.of());
        List<ObjectInfo> listing =
                List.of(
                        old(block(4, 1)),
                        old(HORIZON.key()),
                        recent(forced.key()),
                        recent(last.key()));
        assertThat(garbage(listing, HORIZON, forced, last)).isEmpty();
    }

    @Test
    void anImageIsRetainedForTheGracePeriod() {
        ObjectInfo first = old(BucketLayout.image("c", 9));
        assertThat(
                        garbage(
                                List.of(
                                        first,
                                        old(BucketLayout.image("c", 10)),
                                        recent(BucketLayout.image("c", 11)))))
                .containsExactly(first);
    }

    private static List<ObjectInfo> garbage(List<ObjectInfo> listing, StoredManifest... roots) {
        var byKey = new HashMap<String, StoredManifest>();
        for (StoredManifest root : roots) byKey.put(root.key(), root);
        var policy = new SweepPolicy("c", CUTOFF, _ -> {});
        var group = new GroupRoots(CUTOFF);
        listing.forEach(group::add);
        listing.forEach(policy::addImage);
        policy.addRoots(group, key -> Objects.requireNonNull(byKey.get(key)));
        policy.pin(BACKUP);
        return listing.stream()
                .filter(info ->
                        BucketLayout.parse(info.key())
                                .filter(key -> policy.isGarbage(key, info))
                                .isPresent())
                .toList();
    }

    private static Arguments kept(String what, ObjectInfo object) {
        return arguments("keeps " + what, object, List.of());
    }

    private static Arguments deleted(String what, ObjectInfo object) {
        return arguments("deletes " + what, object, List.of(object));
    }

    private static ObjectInfo old(String key) {
        return new ObjectInfo(key, 1, OLD);
    }

    private static ObjectInfo recent(String key) {
        return new ObjectInfo(key, 1, RECENT);
    }

    private static CheckpointFileInfo catalog() {
        return new CheckpointFileInfo("catalog", 1, 1, 1);
    }

    private static String file(long epoch, long serial) {
        return BucketLayout.file("c", GROUP, new Epoch(epoch), serial, catalog());
    }

    private static String block(long epoch, long firstSequence) {
        return BucketLayout.blockSegment("c", GROUP, new Epoch(epoch), firstSequence, 1);
    }

    private static String manifestKey(long epoch, long serial) {
        return BucketLayout.manifest("c", GROUP, new Epoch(epoch), serial);
    }

    private static ManifestBlock stored(long firstSequence, String key) {
        return new ManifestBlock("logs", firstSequence, List.of(new ManifestSegment(key, 1, 1)));
    }

    private static ManifestBlock local(long firstSequence) {
        return new ManifestBlock("logs", firstSequence, List.of());
    }

    private static StoredManifest manifest(
            long epoch,
            long serial,
            long lastSequence,
            List<String> files,
            ManifestBlock... blocks) {
        return new StoredManifest(
                "c",
                GROUP,
                new Epoch(epoch),
                serial,
                new Lsn(1),
                OLD,
                lastSequence,
                files.stream().map(key -> new ManifestFile(catalog(), key)).toList(),
                List.of(blocks));
    }
}
