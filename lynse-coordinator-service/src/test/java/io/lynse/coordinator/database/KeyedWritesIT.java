package io.lynse.coordinator.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.coordinator.routing.BucketHash;
import io.lynse.coordinator.shardclient.FakeShard.Fault;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.memory.RequestMemory;
import io.lynse.metadata.CollectionImage;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.collection.CollectionSpec;
import io.lynse.model.field.FieldBlock;
import io.lynse.model.filter.RowSelection;
import io.lynse.model.request.Deadline;
import io.lynse.model.request.IdempotencyKey;
import io.lynse.model.request.ReadContext;
import io.lynse.model.row.ElementType;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowBatch;
import io.lynse.model.row.RowId;
import io.lynse.model.row.Vectors;
import io.lynse.model.row.WriteKind;

import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/** Tests writes with an idempotency key through a coordinator with two shard groups. */
class KeyedWritesIT extends TwoGroupTestBase {

    private static final Ids TWENTY = Ids.range(0, 20);

    @Test
    void retryReturnsTheOriginalIdsAndWritesNothing() {
        assertThat(write(TWENTY, key("named"))).isEqualTo(TWENTY);
        Ids generated = generate(30, key("generated"));
        assertThat(generate(5, null).toList()).doesNotContainAnyElementsOf(generated.toList());
        int entries = entries();
        for (int i = 0; i < 3; i++) {
            assertThat(write(TWENTY, key("named"))).isEqualTo(TWENTY);
            assertThat(generate(30, key("generated"))).isEqualTo(generated);
        }
        assertThat(entries()).isEqualTo(entries);
        assertThat(rows()).isEqualTo(55);
    }

    @Test
    void concurrentDuplicatesAreAppliedOnce() throws Exception {
        try (var clients = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int round = 0; round < 10; round++) {
                IdempotencyKey key = key("round " + round);
                Callable<Ids> client = () -> generate(10, key);
                var results = clients.invokeAll(Collections.nCopies(6, client));
                assertThat(results)
                        .extracting(Future::resultNow)
                        .containsOnly(results.getFirst().resultNow());
            }
        }
        assertThat(rows()).isEqualTo(100);
    }

    /** Holds regardless of which groups receive the two requests and which group stores the key. */
    @Test
    void rejectsAReusedKeyBeforeWritingAnyRow() {
        long inSg0 = idIn(FakeCluster.SG0);
        long inSg1 = idIn(FakeCluster.SG1);
        for (int i = 0; i < 8; i++) {
            IdempotencyKey key = key("number " + i);
            write(Ids.of(inSg0), WriteKind.UPSERT, key);
            int entries = entries();
            assertError(
                    new LynseError.KeyReused(), () -> write(Ids.of(inSg1), WriteKind.UPSERT, key));
            assertError(
                    new LynseError.KeyReused(),
                    () -> write(Ids.of(inSg0, inSg1), WriteKind.UPSERT, key));
            assertError(new LynseError.KeyReused(), () -> write(Ids.of(inSg0), WriteKind.ADD, key));
            assertError(new LynseError.KeyReused(), () -> generate(20, key));
            assertError(
                    new LynseError.KeyReused(),
                    () ->
                            cluster.backend
                                    .writes()
                                    .setDeleted(DOCS, Ids.of(inSg1), true, key, deadline()));
            assertThat(entries()).isEqualTo(entries);
        }
        assertThat(rows()).isOne();
    }

    @Test
    void retryCompletesAPartialWrite() {
        cluster.b.injectFault(Fault.REJECTS_BEFORE_WRITE);
        IdempotencyKey key = keyOf(FakeCluster.SG0);
        assertThatThrownBy(() -> write(TWENTY, key))
                .isInstanceOfSatisfying(
                        LynseException.class,
                        failed ->
                                assertThat(failed.error())
                                        .isInstanceOf(LynseError.PartialWrite.class));
        long before = rows();
        assertThat(before).isBetween(1L, 19L);
        cluster.b.injectFault(Fault.NONE);
        assertThat(write(TWENTY, key)).isEqualTo(TWENTY);
        assertThat(rows()).isEqualTo(20);
        assertThat(cluster.a.writeIds()).hasSize(1);
    }

    @Test
    void retryResolvesAnUnknownOutcome() {
        cluster.a.injectFault(Fault.DISCONNECTS_AFTER_WRITE);
        IdempotencyKey key = keyOf(FakeCluster.SG1);
        assertThatThrownBy(() -> generate(20, key, FakeCluster.expiringDeadline()))
                .isInstanceOfSatisfying(
                        LynseException.class,
                        failed ->
                                assertThat(failed.error())
                                        .isInstanceOfSatisfying(
                                                LynseError.PartialWrite.class,
                                                partial ->
                                                        assertThat(partial.unknown())
                                                                .isNotEmpty()));
        cluster.a.injectFault(Fault.NONE);
        Ids ids = generate(20, key);
        assertThat(rows()).isEqualTo(20);
        assertThat(
                        cluster.backend
                                .reads()
                                .read(DOCS, new RowSelection.ById(ids), false, false, readCall())
                                .size())
                .isEqualTo(20);
    }

    @Test
    void keyClaimIsRepeatedIfItsResponseIsLost() {
        cluster.a.injectFault(Fault.DISCONNECTS_AFTER_WRITE);
        Ids ids = Ids.of(idIn(FakeCluster.SG1));
        assertThatThrownBy(() ->
                        cluster.backend
                                .writes()
                                .write(
                                        DOCS,
                                        batch(ids, WriteKind.ADD, 1),
                                        keyOf(FakeCluster.SG0),
                                        RequestMemory.unbounded(),
                                        FakeCluster.expiringDeadline()))
                .isInstanceOfSatisfying(
                        LynseException.class,
                        failed ->
                                assertThat(failed.error())
                                        .isInstanceOf(LynseError.Unavailable.class));
        assertThat(rows()).isZero();
        cluster.a.injectFault(Fault.NONE);
        write(Ids.of(idIn(FakeCluster.SG1)), keyOf(FakeCluster.SG0));
        assertThat(rows()).isOne();
    }

    @Test
    void retryKeepsTheReplacementIdsOfCollidingRows() {
        generate(1, null);
        write(Ids.of(LongStream.range(3, 9).toArray()), null);
        Ids ids = generate(40, key("k"));
        assertThat(ids.toList()).doesNotHaveDuplicates().doesNotContain(RowId.of(3), RowId.of(8));
        int entries = entries();
        assertThat(generate(40, key("k"))).isEqualTo(ids);
        assertThat(entries()).isEqualTo(entries);
        assertThat(rows()).isEqualTo(47);
    }

    /**
     * Id collisions are found per group. The group that was unavailable rejects its part only on
     * the retry.
     */
    @Test
    void retryResolvesCollisionsInAPreviouslyUnavailableGroup() {
        generate(1, null);
        Ids ahead = Ids.of(LongStream.range(3, 13).toArray());
        assertThat(ahead.toList())
                .extracting(this::groupOf)
                .contains(FakeCluster.SG0, FakeCluster.SG1);
        write(ahead, null);
        cluster.b.injectFault(Fault.REJECTS_BEFORE_WRITE);
        IdempotencyKey key = keyOf(FakeCluster.SG0);
        assertThatThrownBy(() -> generate(40, key))
                .isInstanceOfSatisfying(
                        LynseException.class,
                        failed ->
                                assertThat(failed.error())
                                        .isInstanceOf(LynseError.PartialWrite.class));
        assertThat(rows()).isGreaterThan(11);
        cluster.b.injectFault(Fault.NONE);
        Ids ids = generate(40, key);
        assertThat(ids.toList())
                .doesNotHaveDuplicates()
                .doesNotContainAnyElementsOf(ahead.toList());
        assertThat(rows()).isEqualTo(51);
        int entries = entries();
        assertThat(generate(40, key)).isEqualTo(ids);
        assertThat(entries()).isEqualTo(entries);
    }

    /**
     * A group does not cache the result of a part whose collection it lacked, so the part can be
     * resent unchanged.
     */
    @Test
    void aPartThatCameBeforeItsCollectionIsWrittenOnce() {
        cluster.a.clearCollections();
        write(TWENTY, key("k"));
        assertThat(cluster.a.writeIds())
                .extracting(ByteBuffer::wrap)
                .containsOnly(ByteBuffer.wrap(cluster.a.writeIds().getFirst()));
        int entries = entries();
        assertThat(write(TWENTY, key("k"))).isEqualTo(TWENTY);
        assertThat(entries()).isEqualTo(entries);
        assertThat(rows()).isEqualTo(20);
    }

    @Test
    void aLateDeleteDoesNotUndoARestore() {
        write(TWENTY, null);
        cluster.backend.writes().setDeleted(DOCS, TWENTY, true, key("d"), deadline());
        cluster.backend.writes().setDeleted(DOCS, TWENTY, false, null, deadline());
        cluster.backend.writes().setDeleted(DOCS, TWENTY, true, key("d"), deadline());
        assertThat(
                        cluster.backend
                                .reads()
                                .stats(DOCS, false, ReadContext.defaults(), deadline())
                                .tombstones())
                .isZero();
    }

    @Test
    void invalidRequestDoesNotConsumeTheKey() {
        write(Ids.of(1), null);
        var longer =
                new RowBatch(
                        WriteKind.ADD,
                        Vectors.of(new float[] {1, 2, 3}),
                        Ids.of(5),
                        FieldBlock.NONE);
        assertThatThrownBy(() ->
                        cluster.backend
                                .writes()
                                .write(
                                        DOCS,
                                        longer,
                                        key("k"),
                                        RequestMemory.unbounded(),
                                        deadline()))
                .hasMessageContaining("Dimension mismatch");
        assertThatThrownBy(() -> write(Ids.of(5, 5), key("k")))
                .hasMessageContaining("duplicate external id 5");
        assertThat(write(Ids.of(5), key("k"))).isEqualTo(Ids.of(5));
    }

    /**
     * Otherwise only that row's group would reject it, after the other groups had written their
     * rows.
     */
    @Test
    void rejectsAnInvalidRowBeforeWritingAny() {
        int entries = entries();
        var tooLong =
                Ids.of(
                        List.of(
                                RowId.of(1),
                                RowId.of("x".repeat(RowId.TEXT_BYTES_MAX + 1)),
                                RowId.of(3)));
        assertThatThrownBy(() -> write(tooLong, key("k")))
                .hasMessage("string IDs cannot exceed 32765 bytes");
        var halves = new CollectionName("db", "halves");
        cluster.backend
                .catalog()
                .openCollection(
                        halves,
                        new CollectionSpec(2, ElementType.FLOAT16, null),
                        false,
                        deadline());
        var tooLarge =
                new RowBatch(
                        WriteKind.ADD,
                        Vectors.of(new float[][] {{1, 1}, {1, 70_000}}),
                        Ids.range(0, 2),
                        FieldBlock.NONE);
        assertThatThrownBy(() ->
                        cluster.backend
                                .writes()
                                .write(
                                        halves,
                                        tooLarge,
                                        key("k"),
                                        RequestMemory.unbounded(),
                                        deadline()))
                .hasMessage("the value 70000.0 of row 1 is out of range for float16");
        assertThat(entries()).isEqualTo(entries);
        assertThat(write(Ids.of(1), key("k"))).isEqualTo(Ids.of(1));
        cluster.backend
                .writes()
                .write(
                        halves,
                        batch(Ids.of(7), WriteKind.ADD, 1),
                        key("k"),
                        RequestMemory.unbounded(),
                        deadline());
    }

    @Test
    void collectionsHaveTheirOwnKeys() {
        var other = new CollectionName("db", "other");
        cluster.backend.catalog().openCollection(other, UNSET_DIMENSION, false, deadline());
        write(TWENTY, key("k"));
        cluster.backend
                .writes()
                .write(
                        other,
                        batch(Ids.of(7), WriteKind.ADD, 1),
                        key("k"),
                        RequestMemory.unbounded(),
                        deadline());
        assertThat(
                        cluster.backend
                                .reads()
                                .stats(other, false, ReadContext.defaults(), deadline())
                                .rows())
                .isOne();
        cluster.backend.catalog().openCollection(DOCS, UNSET_DIMENSION, true, deadline());
        assertThat(write(Ids.of(3), key("k"))).isEqualTo(Ids.of(3));
        assertThat(rows()).isOne();
    }

    private int entries() {
        return cluster.a.writeIds().size() + cluster.b.writeIds().size();
    }

    private long rows() {
        return cluster.backend
                .reads()
                .stats(DOCS, false, ReadContext.defaults(), deadline())
                .rows();
    }

    private Ids write(Ids ids, @Nullable IdempotencyKey key) {
        return write(ids, WriteKind.ADD, key);
    }

    private Ids write(Ids ids, WriteKind kind, @Nullable IdempotencyKey key) {
        return cluster.backend
                .writes()
                .write(
                        DOCS,
                        batch(ids, kind, ids.size()),
                        key,
                        RequestMemory.unbounded(),
                        deadline());
    }

    private Ids generate(int count, @Nullable IdempotencyKey key) {
        return generate(count, key, deadline());
    }

    private Ids generate(int count, @Nullable IdempotencyKey key, Deadline deadline) {
        return cluster.backend
                .writes()
                .write(
                        DOCS,
                        batch(null, WriteKind.ADD, count),
                        key,
                        RequestMemory.unbounded(),
                        deadline);
    }

    private static RowBatch batch(@Nullable Ids ids, WriteKind kind, int count) {
        float[][] vectors =
                IntStream.range(0, count)
                        .mapToObj(row -> new float[] {row, 1})
                        .toArray(float[][]::new);
        return new RowBatch(kind, Vectors.of(vectors), ids, FieldBlock.NONE);
    }

    private static IdempotencyKey key(String text) {
        return new IdempotencyKey(text);
    }

    /** Returns a key whose claim is stored by the given group. */
    private IdempotencyKey keyOf(ShardGroupId group) {
        return IntStream.range(0, 100)
                .mapToObj(i -> key("key " + i))
                .filter(key -> groupOf(RowId.of(key.text())).equals(group))
                .findFirst()
                .orElseThrow();
    }

    private long idIn(ShardGroupId group) {
        return LongStream.range(0, 100)
                .filter(id -> groupOf(RowId.of(id)).equals(group))
                .findFirst()
                .orElseThrow();
    }

    private ShardGroupId groupOf(RowId id) {
        CollectionImage collection =
                Objects.requireNonNull(cluster.authority.image().collection(DOCS));
        return collection
                .table()
                .groupOf(new BucketHash(DOCS, collection.table().bucketCount()).bucketOf(id));
    }

    private static void assertError(LynseError error, ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        LynseException.class,
                        failure -> assertThat(failure.error()).isEqualTo(error));
    }
}
