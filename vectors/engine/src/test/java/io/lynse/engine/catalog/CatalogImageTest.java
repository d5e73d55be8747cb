package io.lynse.engine.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;

import io.lynse.model.cluster.Lsn;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionInfo;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.index.IndexMode;
import io.lynse.model.index.IndexParameter;
import io.lynse.model.index.IndexParameters;
import io.lynse.model.reshard.CollectionAccess;
import io.lynse.model.row.ElementType;

import org.junit.jupiter.api.Test;

import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;

class CatalogImageTest {

    private static final CatalogImage EMPTY =
            CatalogImage.EMPTY.withDatabase("b").withDatabase("a");

    @Test
    void listsByName() {
        CatalogImage image =
                EMPTY.with(record(1, "b", "x")).with(record(2, "a", "z")).with(record(3, "a", "y"));
        assertThat(image.databases()).containsExactly("a", "b");
        assertThat(
                        image.collections().stream()
                                .map(CollectionInfo::name)
                                .map(CollectionName::toString))
                .containsExactly("a/y", "a/z", "b/x");
        assertThat(image.collections("a").stream().map(CollectionInfo::id))
                .containsExactly(new CollectionId(3), new CollectionId(2));
        assertThat(image.collections("none")).isEmpty();
    }

    @Test
    void changeDoesNotModifyEarlierImage() {
        CatalogImage before = EMPTY.with(record(1, "a", "x"));
        CatalogImage after = before.without(new CollectionId(1)).withoutDatabase("a");
        assertThat(before.find(new CollectionName("a", "x"))).isPresent();
        assertThat(before.hasDatabase("a")).isTrue();
        assertThat(after.find(new CollectionName("a", "x"))).isEmpty();
        assertThat(after.byId(new CollectionId(1))).isEqualTo(Optional.empty());
        assertThat(after.hasDatabase("a")).isFalse();
    }

    @Test
    void neverReusesAnId() {
        CatalogImage image = EMPTY.with(record(7, "a", "x")).without(new CollectionId(7));
        assertThat(image.nextId()).isEqualTo(8);
        assertThat(image.with(record(3, "a", "y")).nextId()).isEqualTo(8);
        assertThat(image.isUnused(new CollectionId(7))).isFalse();
    }

    /**
     * Ids can arrive in any order, because clients create collections concurrently and groups can
     * be unavailable.
     */
    @Test
    void skippedIdRemainsUnused() {
        CatalogImage image = EMPTY.with(record(2, "a", "x")).with(record(7, "a", "y"));
        assertThat(unused(image)).containsExactly(1L, 3L, 4L, 5L, 6L, 8L);
        image = image.with(record(4, "a", "z")).with(record(1, "a", "w"));
        assertThat(unused(image)).containsExactly(3L, 5L, 6L, 8L);
        assertThat(unused(image.without(new CollectionId(4))))
                .as("a dropped id stays used")
                .containsExactly(3L, 5L, 6L, 8L);
        assertThat(unused(image.without(new CollectionId(5))))
                .as("a drop may arrive before its create")
                .containsExactly(3L, 6L, 8L);
        assertThat(unused(image.without(new CollectionId(8)))).containsExactly(3L, 5L, 6L);
    }

    /**
     * A replayed entry must see the dimension as of its own LSN, or it would be rejected for a
     * different reason.
     */
    @Test
    void dimensionIsVisibleOnlyAfterTheEntryThatSetIt() {
        CollectionRecord fixed = record(1, "a", "x").withDimension(384, new Lsn(5));
        assertThat(fixed.dimensionAt(new Lsn(4))).isZero();
        assertThat(fixed.dimensionAt(new Lsn(5))).isZero();
        assertThat(fixed.dimensionAt(new Lsn(6))).isEqualTo(384);
    }

    @Test
    void updatesPreserveOtherFields() {
        var parameters = new IndexParameters(Map.of(IndexParameter.M, 8));
        CollectionRecord changed =
                record(1, "a", "x")
                        .withDimension(3, new Lsn(5))
                        .withDescription("words")
                        .withIndex(IndexMode.DEFAULT, parameters);
        assertThat(changed.info())
                .isEqualTo(
                        new CollectionInfo(
                                new CollectionId(1),
                                new CollectionName("a", "x"),
                                3,
                                ElementType.FLOAT32,
                                "words",
                                IndexMode.DEFAULT));
        assertThat(changed.indexParameters()).isEqualTo(parameters);
        assertThat(changed.created()).isEqualTo(new Lsn(1));
    }

    @Test
    void aNameDenotesItsOldestGenerationThatAcceptsReads() {
        CollectionRecord source = record(1, "a", "x");
        CollectionRecord target = record(2, "a", "x");
        CatalogImage both = EMPTY.with(target).with(source).with(record(3, "a-b", "x"));
        CatalogImage switched =
                both.with(
                        source.withAccess(new CollectionAccess(CollectionAccess.Mode.RETIRED, 1)));

        assertThat(both.find(source.info().name())).contains(source.info());
        assertThat(both.collections("a")).containsExactly(source.info());
        assertThat(switched.find(source.info().name())).contains(target.info());
        assertThat(switched.collections("a")).containsExactly(target.info());
        assertThat(switched.largestId()).isEqualTo(3);
    }

    /** A copy of any map would allocate 25 times as much. */
    @Test
    void aChangeCopiesNoMap() {
        long few = bytesAllocatedByChanges(200);
        assertThat(bytesAllocatedByChanges(5_000)).isLessThan(4 * few);
    }

    private static long bytesAllocatedByChanges(int collections) {
        CatalogImage image = EMPTY;
        // A shard group skips the ids of the other groups.
        for (int i = 1; i <= collections; i++) image = image.with(record(2L * i, "a", "c" + i));
        var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        for (int i = 1; i <= 100; i++)
            image =
                    image.with(record(image.nextId() + 1, "a", "new" + i))
                            .without(new CollectionId(i));
        return threads.getCurrentThreadAllocatedBytes() - before;
    }

    private static List<Long> unused(CatalogImage image) {
        return LongStream.rangeClosed(1, 8)
                .filter(id -> image.isUnused(new CollectionId(id)))
                .boxed()
                .toList();
    }

    private static CollectionRecord record(long id, String database, String name) {
        var info =
                new CollectionInfo(
                        new CollectionId(id),
                        new CollectionName(database, name),
                        0,
                        ElementType.FLOAT32,
                        null,
                        null);
        return new CollectionRecord(info, IndexParameters.NONE, new Lsn(1), Lsn.NONE);
    }
}
