package io.lynse.objectstore.layout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;

import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.objectstore.layout.StoredManifest.CheckpointFileInfo;
import io.lynse.objectstore.layout.StoredManifest.ManifestBlock;
import io.lynse.objectstore.layout.StoredManifest.ManifestFile;
import io.lynse.objectstore.layout.StoredManifest.ManifestSegment;
import io.lynse.objectstore.store.ObjectStoreException;
import io.lynse.objectstore.store.ObjectStoreException.StoreFailure;

import org.junit.jupiter.api.Test;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;
import java.util.zip.InflaterInputStream;

class ObjectCodecTest {
    private static final ShardGroupId GROUP = new ShardGroupId("g");
    private static final Epoch EPOCH = new Epoch(2);
    private static final CheckpointFileInfo FILE = new CheckpointFileInfo("catalog", 8, 7, 9);
    private static final String FILE_KEY = BucketLayout.file("c", GROUP, EPOCH, 1, FILE);
    private static final String SEGMENT_KEY = BucketLayout.blockSegment("s", GROUP, EPOCH, 1, 1);
    private static final StoredManifest MANIFEST =
            new StoredManifest(
                    "c",
                    GROUP,
                    EPOCH,
                    3,
                    new Lsn(4),
                    Instant.ofEpochMilli(5),
                    6,
                    List.of(new ManifestFile(FILE, FILE_KEY)),
                    List.of(
                            new ManifestBlock(
                                    "a", 1, List.of(new ManifestSegment(SEGMENT_KEY, 10, 11))),
                            new ManifestBlock("b", 5, List.of())));
    private static final StoredImage IMAGE =
            new StoredImage(
                    "c",
                    12,
                    Instant.ofEpochMilli(13),
                    DeploymentKind.EQUAL_NODES,
                    List.of(GROUP),
                    ByteString.copyFromUtf8("image"),
                    false);
    private static final StoredBackup BACKUP =
            new StoredBackup("c", "n", Instant.ofEpochMilli(14), IMAGE, List.of(MANIFEST));
    private static final StoredRestorePlan PLAN =
            new StoredRestorePlan("d", Instant.ofEpochMilli(15), BACKUP);

    @Test
    void formatsMatchTheirDescription() {
        byte[] manifest =
                object(
                        "LYNSEMAN",
                        1,
                        "c",
                        "g",
                        2L,
                        3L,
                        4L,
                        5L,
                        6L,
                        1,
                        "catalog",
                        8L,
                        7L,
                        9,
                        FILE_KEY,
                        2,
                        "a",
                        1L,
                        1,
                        SEGMENT_KEY,
                        10L,
                        11,
                        "b",
                        5L,
                        0);
        byte[] image = object("LYNSEIMG", 1, "c", 12L, 13L, 2, 1, "g", "image");
        byte[] backup = object("LYNSEBAK", 1, "c", "n", 14L, 1, image, 1, manifest);
        byte[] plan = object("LYNSERST", 1, "d", 15L, backup);
        assertThat(PLAN.encode()).isEqualTo(plan);
        assertThat(StoredRestorePlan.decode(plan, "key")).isEqualTo(PLAN);
    }

    @Test
    void aManifestWithAPackHasVersionTwoUnlessItIsCompressed() throws IOException {
        byte[] bytes =
                object(
                        "LYNSEMAN",
                        2,
                        "c",
                        "g",
                        2L,
                        3L,
                        4L,
                        5L,
                        6L,
                        1,
                        "catalog",
                        8L,
                        7L,
                        9,
                        FILE_KEY,
                        12L,
                        20L,
                        0);
        StoredManifest manifest = StoredManifest.decode(bytes, "key");
        assertThat(manifest.files()).containsExactly(new ManifestFile(FILE, FILE_KEY, 12, 20));
        assertThat(manifest.encode()).isEqualTo(bytes);
        assertCompresses(manifest.withCompression(true).encode(), 3, bytes);
    }

    @Test
    void copiesOfCompressedObjectsStayCompressed() throws IOException {
        var image =
                new StoredImage(
                        "c",
                        12,
                        IMAGE.created(),
                        IMAGE.kind(),
                        IMAGE.groups(),
                        IMAGE.content(),
                        true);
        assertCompresses(image.encode(), 2, IMAGE.encode());
        StoredManifest manifest = MANIFEST.withCompression(true).completeAtMostUntil(Instant.EPOCH);
        assertThat(manifest.compressed()).isTrue();
        var backup = new StoredBackup("c", "n", Instant.EPOCH, image, List.of(manifest));
        assertThat(StoredBackup.decode(backup.encode(), "key")).isEqualTo(backup);
    }

    private static void assertCompresses(byte[] compressed, int version, byte[] plain)
            throws IOException {
        assertThat(ByteBuffer.wrap(compressed).getInt(8)).isEqualTo(version);
        try (var body =
                new InflaterInputStream(
                        new ByteArrayInputStream(compressed, 12, compressed.length - 16))) {
            assertThat(body.readAllBytes())
                    .isEqualTo(Arrays.copyOfRange(plain, 12, plain.length - 4));
        }
    }

    @Test
    void copiesOfAManifestKeepItsFormatLevel() {
        StoredManifest manifest = MANIFEST.withFormatLevel(19).completeAtMostUntil(Instant.EPOCH);
        var backup = new StoredBackup("c", "n", Instant.EPOCH, null, List.of(manifest));

        assertThat(ByteBuffer.wrap(manifest.encode()).getInt(8)).isEqualTo(5);
        assertThat(StoredManifest.decode(manifest.encode(), "key").formatLevel()).isEqualTo(19);
        assertThat(StoredBackup.decode(backup.encode(), "key")).isEqualTo(backup);
    }

    @Test
    void aStandaloneBackupHasNoImage() {
        var backup = new StoredBackup("c", "n", Instant.now(), null, List.of(MANIFEST));
        assertThat(StoredBackup.decode(backup.encode(), "key")).isEqualTo(backup);
        assertThat(backup.kind()).isEqualTo(DeploymentKind.STANDALONE);
    }

    @Test
    void detectsEveryChangedByteAndEveryTruncation() {
        byte[] intact = MANIFEST.encode();
        for (int i = 0; i < intact.length; i++) {
            byte[] changed = intact.clone();
            changed[i] ^= 1;
            assertRejected(changed, StoreFailure.CORRUPT);
            assertRejected(Arrays.copyOf(intact, i), StoreFailure.CORRUPT);
        }
    }

    @Test
    void rejectsInvalidFieldsDespiteAValidChecksum() {
        assertRejected(IMAGE.encode(), StoreFailure.CORRUPT);
        assertRejected(object("LYNSEMAN", 3, "no zlib stream"), StoreFailure.CORRUPT);
        assertRejected(object("LYNSEMAN", 1, Integer.MAX_VALUE), StoreFailure.CORRUPT);
        assertRejected(
                object(
                        "LYNSEMAN",
                        1,
                        "c",
                        "g",
                        2L,
                        3L,
                        4L,
                        5L,
                        6L,
                        1,
                        "catalog",
                        8L,
                        7L,
                        9,
                        "../x",
                        0),
                StoreFailure.CORRUPT);
    }

    @Test
    void aNewerVersionIsNotReportedAsCorruption() {
        assertRejected(object("LYNSEMAN", 6), StoreFailure.MISCONFIGURED);
    }

    private static void assertRejected(byte[] bytes, StoreFailure expected) {
        assertThatThrownBy(() -> StoredManifest.decode(bytes, "s3://bucket/key"))
                .hasMessageContaining("s3://bucket/key")
                .isInstanceOfSatisfying(
                        ObjectStoreException.class,
                        failure -> assertThat(failure.failure()).isEqualTo(expected));
    }

    private static byte[] object(String magic, Object... fields) {
        ByteBuffer out =
                ByteBuffer.allocate(2048).put(ByteString.copyFromUtf8(magic).toByteArray());
        for (Object field : fields) {
            switch (field) {
                case Integer number -> out.putInt(number);
                case Long number -> out.putLong(number);
                case String text ->
                        out.putInt(text.length()).put(ByteString.copyFromUtf8(text).toByteArray());
                default -> out.putInt(((byte[]) field).length).put((byte[]) field);
            }
        }
        var crc = new CRC32C();
        crc.update(out.duplicate().flip());
        var bytes = new byte[out.putInt((int) crc.getValue()).position()];
        out.get(0, bytes);
        return bytes;
    }
}
