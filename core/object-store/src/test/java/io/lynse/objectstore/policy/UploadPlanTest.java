package io.lynse.objectstore.policy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.objectstore.layout.BucketKey.FileKey;
import io.lynse.objectstore.layout.BucketLayout;
import io.lynse.objectstore.layout.StoredManifest;
import io.lynse.objectstore.layout.StoredManifest.CheckpointFileInfo;
import io.lynse.objectstore.policy.PackPolicy.FileKind;
import io.lynse.objectstore.policy.UploadPlan.PlannedObject;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.FieldSource;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;

class UploadPlanTest {
    private static final UploadPlan START =
            UploadPlan.start("c", new ShardGroupId("g"), new Epoch(1));

    // An attempt lists its files. The PUT of a file with "!" fails, and "A" is "a" with other
    // contents.
    // The result is the serial in the key of each file of the last attempt.
    static final List<Arguments> TABLE =
            List.of(
                    arguments(
                            "the first attempt uploads everything",
                            List.of("a b"),
                            List.of(1L, 1L)),
                    arguments(
                            "an unchanged file keeps its key",
                            List.of("a", "a b", "a b c"),
                            List.of(1L, 2L, 3L)),
                    arguments(
                            "changed contents get another key",
                            List.of("a b", "A b"),
                            List.of(2L, 1L)),
                    arguments(
                            "a dropped file is uploaded again",
                            List.of("a b", "b", "a b"),
                            List.of(3L, 1L)),
                    arguments(
                            "a failed attempt is resumed", List.of("a b!", "a b"), List.of(1L, 2L)),
                    arguments(
                            "a failed attempt also drops files",
                            List.of("a", "b!", "a"),
                            List.of(3L)));

    @ParameterizedTest(name = "{0}")
    @FieldSource("TABLE")
    void assignsKeys(String when, List<String> attempts, List<Long> serials) {
        UploadPlan plan = START;
        var written = new ArrayList<String>();
        for (String attempt : attempts) {
            plan =
                    plan.next(
                            Arrays.stream(attempt.split(" ")).map(UploadPlanTest::file).toList(),
                            PackPolicy.NO_PACKS);
            for (PlannedObject object : plan.missing()) {
                written.add(object.key());
                if (!attempt.contains(object.files().getFirst().path() + "!"))
                    plan = plan.uploaded(Set.of(object.key()));
            }
        }
        StoredManifest manifest = plan.manifest(new Lsn(1), Instant.EPOCH, 0, List.of());
        assertThat(manifest.serial()).isEqualTo(attempts.size());
        assertThat(manifest.files())
                .map(file -> ((FileKey) BucketLayout.parse(file.key()).orElseThrow()).serial())
                .isEqualTo(serials);
        assertThat(written).doesNotHaveDuplicates();
    }

    @Test
    void refusesAManifestWhileAFileIsMissing() {
        UploadPlan plan = START.next(List.of(file("a")), PackPolicy.NO_PACKS);
        assertThatThrownBy(() -> plan.manifest(new Lsn(1), Instant.EPOCH, 0, List.of()))
                .isInstanceOf(IllegalStateException.class);
    }

    @ParameterizedTest
    @CsvSource({"EVENTS, 1", "ROWS, 2"})
    void packsAndTheirDeadSpaceStayBounded(FileKind kind, int storedPerLiveByteMax) {
        var random = new Random(1);
        var files = new ArrayList<CheckpointFileInfo>();
        UploadPlan plan = START;
        for (int round = 0; round < 60; round++) {
            if (round % 20 > 14) files.removeIf(_ -> random.nextInt(4) == 0);
            for (int i = 0; i < 30; i++)
                files.add(new CheckpointFileInfo(round + "." + i, random.nextInt(4000), 0, 0));
            plan = plan.next(files, new PackPolicy(_ -> kind));
            assertThat(plan.missing()).hasSizeBetween(1, 2);
            plan = complete(plan);
            StoredManifest manifest = plan.manifest(new Lsn(1), Instant.EPOCH, 0, List.of());
            long live = files.stream().mapToLong(CheckpointFileInfo::bytes).sum();
            assertThat(manifest.bytes()).isBetween(live, live * storedPerLiveByteMax);
            assertThat(manifest.objects()).hasSizeLessThanOrEqualTo(PackPolicy.SMALL_PACKS_MAX + 2);
        }
    }

    @Test
    void aDroppedCollectionLeavesNoDeadSpace() {
        var policy = new PackPolicy(_ -> FileKind.ROWS);
        var kept = new CheckpointFileInfo("collections/1/a", 100, 0, 0);
        UploadPlan plan = START;
        for (String path : List.of("collections/2/a", "collections/2/b"))
            plan =
                    complete(
                            plan.next(
                                    List.of(kept, new CheckpointFileInfo(path, 1, 0, 0)), policy));
        assertThat(plan.files().getFirst().objectBytes()).isEqualTo(101);
        assertThat(plan.next(List.of(kept), policy).files().getFirst().objectBytes())
                .isEqualTo(100);
    }

    @Test
    void aDropRetiresOnlyThePacksOfItsCollection() {
        var policy = new PackPolicy(_ -> FileKind.ROWS);
        List<CheckpointFileInfo> files = smallCollections(1_000);
        UploadPlan plan = complete(START.next(files, policy));
        files.removeIf(file -> file.path().endsWith("segments_1"));
        plan = complete(plan.next(files, policy));
        StoredManifest stored = plan.manifest(new Lsn(1), Instant.EPOCH, 0, List.of());
        assertThat(stored.objects()).hasSizeGreaterThan(5);

        files.removeIf(file -> file.path().startsWith("collections/7/"));

        assertThat(plan.next(files, policy).missing()).hasSize(1);
        UploadPlan restarted =
                UploadPlan.start("c", stored.group(), new Epoch(2)).inheriting(stored);
        assertThat(
                        restarted.next(files, policy).missing().stream()
                                .mapToInt(object -> object.files().size())
                                .sum())
                .as("uploaded files if the dead space is unknown")
                .isEqualTo(files.size());
    }

    @Test
    void aCompressedManifestTakesLessThan100BytesPerCollection() {
        int collections = 20_000;
        StoredManifest manifest =
                complete(
                                UploadPlan.start(
                                                new UUID(1, 2).toString(),
                                                BucketLayout.STANDALONE_GROUP,
                                                new Epoch(1))
                                        .next(
                                                smallCollections(collections),
                                                new PackPolicy(_ -> FileKind.ROWS)))
                        .manifest(new Lsn(1), Instant.EPOCH, 0, List.of())
                        .withCompression(true);
        byte[] bytes = manifest.encode();

        assertThat(bytes.length).isLessThan(100 * collections);
        StoredManifest decoded = StoredManifest.decode(bytes, "key");
        assertThat(decoded).isEqualTo(manifest);
        assertThat(decoded.files().get(1).key()).isSameAs(decoded.files().getFirst().key());
    }

    private static List<CheckpointFileInfo> smallCollections(int count) {
        var random = new Random(1);
        var files = new ArrayList<CheckpointFileInfo>();
        for (int id = 0; id < count; id++) {
            for (String name : List.of("_0.cfe", "_0.cfs", "_0.si", "segments_1")) {
                int bytes =
                        name.endsWith("cfs")
                                ? random.nextInt(60_000, 80_000)
                                : random.nextInt(400, 420);
                files.add(
                        new CheckpointFileInfo(
                                "collections/" + id + "/" + name,
                                bytes,
                                bytes - 8,
                                random.nextInt()));
            }
        }
        return files;
    }

    private static UploadPlan complete(UploadPlan plan) {
        return plan.uploaded(
                plan.missing().stream().map(PlannedObject::key).collect(Collectors.toSet()));
    }

    private static CheckpointFileInfo file(String text) {
        char letter = text.charAt(0);
        return new CheckpointFileInfo(String.valueOf(Character.toLowerCase(letter)), 1, 1, letter);
    }

    @Test
    void eachErasureRetiresThePacksWithDeadSpaceOnce() {
        var policy = new PackPolicy(_ -> FileKind.ROWS);
        var catalog = new CheckpointFileInfo("catalog", 1, 0, 0);
        var kept = new CheckpointFileInfo("collections/1/a", 100, 0, 0);
        var merged = new CheckpointFileInfo("collections/1/b", 1, 0, 0);
        UploadPlan plan = complete(START.next(List.of(kept, merged, catalog), policy, new Lsn(5)));

        plan = complete(plan.next(List.of(kept, catalog), policy, new Lsn(5)));
        assertThat(plan.files().getFirst().objectBytes()).isEqualTo(101);

        plan = plan.next(List.of(kept, catalog), policy, new Lsn(9));
        assertThat(plan.files().getFirst().objectBytes()).isEqualTo(100);
        assertThat(StoredManifest.erasedLsn(plan.files())).isEqualTo(new Lsn(9));
    }
}
