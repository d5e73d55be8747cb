package io.lynse.coordinator.write;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.coordinator.metadata.InMemoryAuthority;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.Command;
import io.lynse.metadata.Durability;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.collection.CollectionSpec;
import io.lynse.model.request.Deadline;
import io.lynse.model.row.ElementType;
import io.lynse.model.row.Ids;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;

class IdBlocksTest {

    private static final CollectionId DOCS = new CollectionId(1);
    private static final Deadline DEADLINE = Deadline.after(Duration.ofMinutes(1));

    private InMemoryAuthority authority =
            new InMemoryAuthority(
                    ClusterImage.initial(
                            "c",
                            4,
                            Durability.DEFAULT,
                            List.of(
                                    new ShardGroupImage(
                                            new ShardGroupId("sg0"),
                                            new MemberImage("http://a:1", null),
                                            new Epoch(1),
                                            1,
                                            List.of()))));
    private IdBlocks blocks = new IdBlocks(authority);
    private int floorLookups;

    @BeforeEach
    void declare() {
        authority.propose(new Command.CreateDatabase("db"), DEADLINE);
        authority.propose(
                new Command.DeclareCollection(
                        new CollectionName("db", "docs"),
                        new CollectionSpec(0, ElementType.FLOAT32, null),
                        null),
                DEADLINE);
    }

    @Test
    void idsOfAFreshCollectionCountFromZeroWithoutGaps() {
        assertThat(take(3)).isEqualTo(new Ids.Range(0, 3));
        assertThat(take(2)).isEqualTo(new Ids.Range(3, 2));
        assertThat(take(1)).isEqualTo(new Ids.Range(5, 1));
        assertThat(take(1000)).isEqualTo(new Ids.Range(6, 1000));
        assertThat(take(1)).isEqualTo(new Ids.Range(1006, 1));
        assertThat(floorLookups).isEqualTo(1);
    }

    @Test
    void firstBlockStartsAboveStoredIds() {
        assertThat(take(2, 7)).isEqualTo(new Ids.Range(7, 2));
    }

    @Test
    void manySmallRequestsNeedFewBlocks() {
        long expected = 0;
        for (int i = 0; i < 10_000; i++) assertThat(take(1).start()).isEqualTo(expected++);
        assertThat(allocations()).hasSizeLessThan(20);
    }

    @Test
    void aBulkLoadTakesBoundedBlocks() {
        for (int i = 0; i < 60; i++) take(1000);
        assertThat(allocations()).hasSizeLessThan(15).allMatch(block -> block.count() <= 8192);
    }

    @Test
    void looksUpFloorAgainAfterCollision() {
        take(2, 0);
        blocks.invalidate(DOCS);
        assertThat(take(2, 50)).isEqualTo(new Ids.Range(50, 2));
        assertThat(floorLookups).isEqualTo(2);
    }

    @Test
    void skipsIdsAllocatedByAnotherCoordinator() {
        take(2);
        authority.propose(new Command.AllocateIds(DOCS, 10, 0), DEADLINE);
        assertThat(take(3)).isEqualTo(new Ids.Range(12, 3));
    }

    /**
     * While the metadata is unavailable, each queued request would wait several seconds in turn.
     */
    @Test
    void queuedRequestTimesOutAtItsDeadline() throws Exception {
        var started = new CountDownLatch(1);
        var release = new CountDownLatch(1);
        Thread first =
                Thread.ofVirtual()
                        .start(() ->
                                blocks.take(
                                        DOCS,
                                        1,
                                        () -> {
                                            started.countDown();
                                            await(release);
                                            return 0;
                                        },
                                        DEADLINE));
        started.await();
        assertThatThrownBy(
                        () -> blocks.take(DOCS, 1, () -> 0, Deadline.after(Duration.ofMillis(20))))
                .isInstanceOfSatisfying(
                        LynseException.class,
                        late ->
                                assertThat(late.error())
                                        .isInstanceOf(LynseError.Unavailable.class));
        release.countDown();
        first.join();
    }

    /** Otherwise a coordinator would keep state for every collection that ever existed. */
    @Test
    void evictsDroppedCollectionOnNextAllocation() {
        take(2);
        authority.propose(new Command.DropCollection(new CollectionName("db", "docs")), DEADLINE);
        authority.propose(
                new Command.DeclareCollection(
                        new CollectionName("db", "more"),
                        new CollectionSpec(0, ElementType.FLOAT32, null),
                        null),
                DEADLINE);
        assertThat(blocks.take(new CollectionId(2), 1, () -> 0, DEADLINE))
                .isEqualTo(new Ids.Range(0, 1));
        assertThatThrownBy(() -> take(1)).isInstanceOf(LynseException.class);
        assertThat(floorLookups).as("the floor is looked up again").isEqualTo(2);
    }

    private Ids.Range take(int count) {
        return take(count, 0);
    }

    private Ids.Range take(int count, long floor) {
        return blocks.take(
                DOCS,
                count,
                () -> {
                    floorLookups++;
                    return floor;
                },
                DEADLINE);
    }

    private List<Command.AllocateIds> allocations() {
        return authority.commands().stream()
                .filter(Command.AllocateIds.class::isInstance)
                .map(Command.AllocateIds.class::cast)
                .toList();
    }

    private static void await(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }
}
