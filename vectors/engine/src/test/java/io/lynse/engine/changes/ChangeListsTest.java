package io.lynse.engine.changes;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.memory.MemoryAccount;
import io.lynse.memory.MemoryPlan;
import io.lynse.memory.MemoryPool;
import io.lynse.memory.MemoryUse;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.reshard.ChangeCursor;
import io.lynse.model.reshard.ChangedKeys;
import io.lynse.model.reshard.KeyKind;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowId;
import io.lynse.storage.resource.TaskPool;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

class ChangeListsTest {
    private static final CollectionId ID = new CollectionId(1);
    private static final CollectionId OTHER = new CollectionId(2);
    private static final long LIST_BYTES_MAX = 8 << 20;

    private final TaskPool pool = TaskPool.fixed("test", 1);
    private final MemoryAccount memory =
            new MemoryPool(new MemoryPlan(1L << 30, 1L << 32))
                    .open(MemoryUse.CHANGED_KEYS, 12 << 20);
    private final ChangeLists lists = new ChangeLists(pool.newGroup(), memory, LIST_BYTES_MAX);

    @AfterEach
    void closeReleasesAllMemory() {
        lists.close();
        pool.close();
        assertThat(memory.usedBytes()).isZero();
    }

    @Test
    void recordsNothingUntilAListIsRead() {
        lists.record(ID, KeyKind.ROWS, Ids.of(1));

        assertThat(lists.isListed(ID)).isFalse();
        ChangedKeys first = lists.read(ID, ChangeCursor.NONE);
        assertThat(first.restarted()).isTrue();
        assertThat(lists.read(ID, first.next()))
                .isEqualTo(new ChangedKeys(first.next(), false, List.of(), List.of(), false));
    }

    @Test
    void cursorRepeatsItsKeysAndDiscardsEarlierOnes() {
        ChangeCursor start = start(ID);
        lists.record(ID, KeyKind.ROWS, Ids.of(2, 1));
        lists.record(ID, KeyKind.BLOBS, texts("a"));
        lists.record(ID, KeyKind.ROWS, Ids.of(List.of(RowId.of(2), RowId.of("x".repeat(40_000)))));

        ChangedKeys page = lists.read(ID, start);

        assertThat(page.rows()).containsExactly(RowId.of(2), RowId.of(1));
        assertThat(page.blobs()).containsExactly(RowId.of("a"));
        assertThat(lists.read(ID, start)).isEqualTo(page);
        assertThat(lists.read(ID, page.next()).rows()).isEmpty();
        assertThat(memory.usedBytes()).isZero();
        assertThat(lists.read(ID, start).restarted()).isTrue();
    }

    @Test
    void delayedCallWithAnUnknownCursorLosesNoKeys() {
        ChangeCursor start = start(ID);
        lists.record(ID, KeyKind.ROWS, Ids.of(1));

        assertThat(lists.read(ID, ChangeCursor.NONE).restarted()).isTrue();

        assertThat(lists.read(ID, start).rows()).containsExactly(RowId.of(1));
    }

    @Test
    void pagesAreBoundedInKeysAndBytes() {
        ChangeCursor start = start(ID);
        lists.record(ID, KeyKind.ROWS, Ids.range(0, ChangeList.PAGE_KEYS_MAX + 1));
        for (int i = 0; i < 60; i++) lists.record(ID, KeyKind.ROWS, texts(i + "x".repeat(30_000)));

        ChangedKeys page = lists.read(ID, start);
        assertThat(page.rows()).hasSize(ChangeList.PAGE_KEYS_MAX);
        var rest = new ArrayList<RowId>();
        while (page.more()) {
            page = lists.read(ID, page.next());
            assertThat(page.rows()).hasSizeBetween(1, 35);
            rest.addAll(page.rows());
        }

        assertThat(rest)
                .hasSize(61)
                .doesNotHaveDuplicates()
                .startsWith(RowId.of(ChangeList.PAGE_KEYS_MAX));
    }

    @Test
    void overflowOfOneListOrOfAllListsRestartsOnlyTheGrowingOne() {
        ChangeCursor first = start(ID);
        ChangeCursor other = start(OTHER);
        lists.record(OTHER, KeyKind.ROWS, Ids.range(0, 900_000));

        lists.record(ID, KeyKind.ROWS, Ids.range(0, 900_000));
        assertThat(lists.read(ID, first).restarted()).isTrue();
        assertThat(lists.read(OTHER, other).restarted()).isFalse();

        lists.record(OTHER, KeyKind.ROWS, Ids.range(0, 200_000));
        assertThat(lists.read(OTHER, other).restarted()).isTrue();
    }

    @Test
    void onlyAListThatIsNotReadExpires() {
        ChangeCursor active = start(ID);
        start(OTHER);
        lists.record(OTHER, KeyKind.ROWS, Ids.of(1));

        for (int check = 0; check < ChangeLists.IDLE_CHECKS_MAX; check++) {
            assertThat(lists.isListed(OTHER)).isTrue();
            lists.discardIdle();
            assertThat(lists.read(ID, active).restarted()).isFalse();
        }

        assertThat(lists.isListed(OTHER)).isFalse();
    }

    private ChangeCursor start(CollectionId id) {
        return lists.read(id, ChangeCursor.NONE).next();
    }

    private static Ids texts(String key) {
        return Ids.of(List.of(RowId.of(key)));
    }
}
