package io.lynse.objectstore.layout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.error.LynseException;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.objectstore.layout.BucketKey.ManifestKey;
import io.lynse.objectstore.layout.StoredManifest.CheckpointFileInfo;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;

class BucketLayoutTest {
    private static final ShardGroupId GROUP = new ShardGroupId("g0");
    private static final Epoch EPOCH = new Epoch(7);

    @Test
    void onlyAKeyBelowAClustersDirectoriesIsAClaim() {
        assertThat(
                        BucketLayout.isDirectoryClaim(
                                BucketLayout.directoryClaimsPrefix("c", "d") + "1-t"))
                .isTrue();
        assertThat(BucketLayout.isDirectoryClaim(BucketLayout.backup("c", "directories")))
                .isFalse();
        assertThat(BucketLayout.isDirectoryClaim("a")).isFalse();
    }

    @Test
    void keysNeverChange() {
        String epoch = "c/groups/g0/e0000000000000000007/";
        var file = new CheckpointFileInfo("collections/3/_0.cfs", 9, 1, 0xabc);
        assertThat(BucketLayout.image("c", 12)).isEqualTo("c/images/0000000000000000012");
        assertThat(BucketLayout.backup("c", "v1.2")).isEqualTo("c/backups/v1.2");
        assertThat(BucketLayout.restorePlan("c")).isEqualTo("c/restore-plan");
        assertThat(BucketLayout.manifest("c", GROUP, EPOCH, 2))
                .isEqualTo(epoch + "manifests/0000000000000000002");
        assertThat(BucketLayout.file("c", GROUP, EPOCH, 2, file))
                .isEqualTo(epoch + "files/0000000000000000002-00000abc-collections-3-_0.cfs");
        assertThat(BucketLayout.blockSegment("c", GROUP, EPOCH, 5, -1))
                .isEqualTo(epoch + "blocks/0000000000000000005-ffffffffffffffff.seg");
    }

    @Test
    void manifestsSortByEpochAndThenBySerial() {
        assertThat(
                        List.of(
                                BucketLayout.manifest("c", GROUP, new Epoch(9), 9),
                                BucketLayout.manifest("c", GROUP, new Epoch(9), 10),
                                BucketLayout.manifest("c", GROUP, new Epoch(9), Long.MAX_VALUE),
                                BucketLayout.manifest("c", GROUP, new Epoch(10), 1)))
                .isSorted();
    }

    @ParameterizedTest
    @ValueSource(strings = {"..", ".", "../x", "a/b", "a\\b", "a b+c", "%2F", "größe", "a\nb"})
    void aNameStaysWithinItsLevel(String name) {
        var group = new ShardGroupId(name);
        String key = BucketLayout.manifest(name, group, EPOCH, 1);
        assertThat(key.split("/", -1))
                .hasSize(6)
                .allMatch(level -> level.matches("[\\w%][\\w%.-]*"));
        assertThat(BucketLayout.parse(key)).contains(new ManifestKey(name, group, EPOCH, 1));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "..", ".hidden", "a/b", "a b", "-x", "größe", "a\n"})
    void rejectsInvalidBackupNames(String name) {
        assertThatThrownBy(() -> BucketLayout.backup("c", name)).isInstanceOf(LynseException.class);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "notes.txt",
                "c/images/12",
                "c/images/+000000000000000012",
                "c/images/-000000000000000012",
                "c/images/9999999999999999999",
                "../images/0000000000000000012",
                "%zz/restore-plan",
                "c/backups/a/b",
                "c/groups/g0/x0000000000000000007/manifests/0000000000000000002",
                "c/groups/g0/e0000000000000000007/other/0000000000000000002",
                "c/groups/g0/e0000000000000000007/files/0000000000000000002-a/../b"
            })
    void doesNotParseForeignKeys(String key) {
        assertThat(BucketLayout.parse(key)).isEmpty();
    }

    @Test
    void aSummaryBelongsToTheSameRewriteAsItsSegments() {
        String segment =
                BucketLayout.rewrittenSegment(
                        "c", new ShardGroupId("sg0"), new Epoch(2), 5, 7, new Lsn(9));
        String summary = BucketLayout.blockSummary(segment);

        assertThat(BucketLayout.parse(summary)).isPresent().isEqualTo(BucketLayout.parse(segment));
        assertThat(BucketLayout.isBlockSummary(summary)).isTrue();
        assertThat(BucketLayout.isBlockSummary(segment)).isFalse();
    }
}
