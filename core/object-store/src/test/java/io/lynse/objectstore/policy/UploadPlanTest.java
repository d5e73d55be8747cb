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
import io.lynse.objectstore.layout.StoredManifest.ManifestFile;
import io.lynse.objectstore.layout.StoredManifest.SnapshotFile;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.FieldSource;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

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
            plan = plan.next(Arrays.stream(attempt.split(" ")).map(UploadPlanTest::file).toList());
            for (ManifestFile file : plan.missing()) {
                written.add(file.key());
                if (!attempt.contains(file.file().path() + "!")) plan = plan.uploaded(file);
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
        UploadPlan plan = START.next(List.of(file("a")));
        assertThatThrownBy(() -> plan.manifest(new Lsn(1), Instant.EPOCH, 0, List.of()))
                .isInstanceOf(IllegalStateException.class);
    }

    private static SnapshotFile file(String text) {
        char letter = text.charAt(0);
        return new SnapshotFile(String.valueOf(Character.toLowerCase(letter)), 1, 1, letter);
    }
}
