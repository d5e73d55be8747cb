package io.lynse.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.model.collection.CollectionId;

import org.junit.jupiter.api.Test;

import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

class DropRecordsTest {
    private static final int MAX = DropRecords.RECORDS_MAX;

    @Test
    void theOldestDropExpiresFirstWhateverItsId() {
        DropRecords records = DropRecords.NONE.with(ids(2, MAX + 1)).with(ids(1, 1));
        assertThat(records.ids())
                .hasSize(MAX)
                .contains(new CollectionId(1))
                .doesNotContain(new CollectionId(2));
    }

    @Test
    void oneChangeIsRecordedWhole() {
        assertThat(DropRecords.NONE.with(ids(1, MAX + 5)).ids()).hasSize(MAX + 5);
    }

    private static Set<CollectionId> ids(long first, long last) {
        return LongStream.rangeClosed(first, last)
                .mapToObj(CollectionId::new)
                .collect(Collectors.toSet());
    }
}
