package io.lynse.shard.replica;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lynse.model.CollectionId;
import io.lynse.storage.dataset.RowSum;
import io.lynse.storage.dataset.StateSum;
import java.util.Comparator;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class SumBytesTest {

    @Test
    void equalRowsAreEqualBytes() {
        assertThat(sum(Map.of(1L, new RowSum(2, -3), 300L, new RowSum(0, 0)))).isEqualTo(sum(new TreeMap<>(Map.of(300L, new RowSum(0, 0), 1L, new RowSum(2, -3)))));
        assertThat(sum(Map.of(1L, new RowSum(2, -3)))).isNotEqualTo(sum(Map.of(1L, new RowSum(2, 3))));
    }

    @Test
    void aPersonIsToldWhichCollectionsDiffer() {
        SumBytes here = sum(Map.of(1L, new RowSum(2, 5), 2L, new RowSum(7, 1), 3L, new RowSum(4, 4)));
        SumBytes there = sum(Map.of(1L, new RowSum(2, 5), 2L, new RowSum(6, 1), 3L, new RowSum(4, 5), 4L, new RowSum(0, 0)));
        assertThat(here.differenceFrom(there)).isEqualTo(
                "collection 2 has 7 rows on the primary and 6 on the replica, collection 3 has 4 rows on the primary and the same number of different rows on the replica, collection 4 exists on only one member");
        assertThat(here.differenceFrom(new SumBytes(ByteString.copyFromUtf8("no sum")))).isEmpty();
    }

    private static SumBytes sum(Map<Long, RowSum> collections) {
        var sorted = new TreeMap<CollectionId, RowSum>(Comparator.comparingLong(CollectionId::value));
        collections.forEach((id, sum) -> sorted.put(new CollectionId(id), sum));
        return SumBytes.of(new StateSum(sorted));
    }
}
