package io.lynse.shard.replica;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;

import io.lynse.model.collection.CollectionId;
import io.lynse.storage.dataset.RowChecksum;
import io.lynse.storage.dataset.StateChecksum;

import org.junit.jupiter.api.Test;

import java.util.Comparator;
import java.util.Map;
import java.util.TreeMap;

class EncodedChecksumTest {

    @Test
    void equalChecksumsHaveEqualEncodings() {
        assertThat(checksum(Map.of(1L, new RowChecksum(2, -3), 300L, new RowChecksum(0, 0))))
                .isEqualTo(
                        checksum(
                                new TreeMap<>(
                                        Map.of(
                                                300L,
                                                new RowChecksum(0, 0),
                                                1L,
                                                new RowChecksum(2, -3)))));
        assertThat(checksum(Map.of(1L, new RowChecksum(2, -3))))
                .isNotEqualTo(checksum(Map.of(1L, new RowChecksum(2, 3))));
    }

    @Test
    void describesWhichCollectionsDiffer() {
        EncodedChecksum primary =
                checksum(
                        Map.of(
                                1L,
                                new RowChecksum(2, 5),
                                2L,
                                new RowChecksum(7, 1),
                                3L,
                                new RowChecksum(4, 4)));
        EncodedChecksum replica =
                checksum(
                        Map.of(
                                1L,
                                new RowChecksum(2, 5),
                                2L,
                                new RowChecksum(6, 1),
                                3L,
                                new RowChecksum(4, 5),
                                4L,
                                new RowChecksum(0, 0)));
        assertThat(primary.differenceFrom(replica))
                .isEqualTo(
                        "collection 2 has 7 rows on the primary and 6 on the replica, collection 3"
                            + " has 4 rows on the primary and the same number of different rows on"
                            + " the replica, collection 4 exists on only one member");
        assertThat(primary.differenceFrom(new EncodedChecksum(ByteString.copyFromUtf8("no sum"))))
                .isEmpty();
    }

    private static EncodedChecksum checksum(Map<Long, RowChecksum> collections) {
        var sorted =
                new TreeMap<CollectionId, RowChecksum>(
                        Comparator.comparingLong(CollectionId::value));
        collections.forEach((id, checksum) -> sorted.put(new CollectionId(id), checksum));
        return EncodedChecksum.of(new StateChecksum(sorted));
    }
}
