package io.lynse.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.model.collection.CollectionId;
import io.lynse.model.version.FormatLevel;

import org.junit.jupiter.api.Test;

import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

class DropRecordsTest {
    private static final int LEVEL = FormatLevel.LOG_LAYOUT.number();
    private static final int MAX = 4096;

    @Test
    void theOldestDropExpiresFirstWhateverItsId() {
        DropRecords records = DropRecords.NONE.with(ids(2, MAX + 1), LEVEL).with(ids(1, 1), LEVEL);
        assertThat(records.ids())
                .hasSize(MAX)
                .contains(new CollectionId(1))
                .doesNotContain(new CollectionId(2));
    }

    @Test
    void oneChangeIsRecordedWhole() {
        assertThat(DropRecords.NONE.with(ids(1, MAX + 5), LEVEL).ids()).hasSize(MAX + 5);
    }

    @Test
    void theRecordsOfALargeDatabaseSurviveLaterDrops() {
        int level = FormatLevel.MANY_COLLECTIONS.number();
        DropRecords records =
                DropRecords.NONE.with(ids(1, 20_000), level).with(ids(20_001, 20_001), level);

        assertThat(records.ids()).hasSize(20_001);
    }

    private static Set<CollectionId> ids(long first, long last) {
        return LongStream.rangeClosed(first, last)
                .mapToObj(CollectionId::new)
                .collect(Collectors.toSet());
    }
}
