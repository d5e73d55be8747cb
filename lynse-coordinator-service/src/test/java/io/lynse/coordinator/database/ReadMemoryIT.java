package io.lynse.coordinator.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;

import io.grpc.Status;
import io.lynse.coordinator.shardclient.FakeShard;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.memory.MemoryBudget;
import io.lynse.memory.RequestMemory;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.collection.CollectionSpec;
import io.lynse.model.field.FieldBlock;
import io.lynse.model.filter.RowSelection;
import io.lynse.model.request.Deadline;
import io.lynse.model.request.ReadCall;
import io.lynse.model.row.ElementType;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowBatch;
import io.lynse.model.row.Rows;
import io.lynse.model.row.Vectors;
import io.lynse.model.row.WriteKind;
import io.lynse.wire.v1.Chunk;
import io.lynse.wire.v1.RowsReply;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Tests the memory accounting of large reads from two groups when one group's response is slow,
 * invalid or interrupted.
 */
class ReadMemoryIT {

    private static final CollectionName DOCS = new CollectionName("db", "docs");
    private static final int ROWS = 100;
    private static final int DIMENSION = 8192;

    private final FakeCluster cluster = new FakeCluster();
    // With a larger budget, the vectors would be on the heap.
    private final MemoryBudget heap = new MemoryBudget("on the heap", 4 << 20);
    private final MemoryBudget offHeap = new MemoryBudget("outside", 64 << 20);

    @BeforeEach
    void start() {
        cluster.startAndAwaitPrimaries();
        cluster.backend.catalog().createDatabase("db", false, deadline());
        cluster.backend
                .catalog()
                .openCollection(
                        DOCS,
                        new CollectionSpec(DIMENSION, ElementType.FLOAT32, null),
                        false,
                        deadline());
        var batch =
                new RowBatch(
                        WriteKind.ADD,
                        Vectors.of(new float[ROWS][DIMENSION]),
                        Ids.range(0, ROWS),
                        FieldBlock.NONE);
        cluster.backend.writes().write(DOCS, batch, null, RequestMemory.unbounded(), deadline());
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void abandonedReadHoldsItsMemoryUntilAllGroupsRespond() throws InterruptedException {
        var requested = new CountDownLatch(1);
        var slow = new CountDownLatch(1);
        cluster.b.setRowsSender((response, reply) -> {
            requested.countDown();
            awaitLatch(slow);
            FakeShard.sendInOneChunk(response, reply);
        });
        Thread reader =
                Thread.ofVirtual()
                        .start(() -> {
                            try (RequestMemory memory = memory()) {
                                read(memory);
                            } catch (LynseException _) { // expected: the read is interrupted
                            }
                        });
        requested.await();
        // The other group's response is complete and has been counted.
        await().until(() -> heap.usedBytes() > 0);
        reader.interrupt();
        reader.join();
        assertThat(offHeap.usedBytes()).isPositive();
        slow.countDown();
        await().untilAsserted(() -> assertThat(heap.usedBytes() + offHeap.usedBytes()).isZero());
    }

    @Test
    void invalidResponseFailsAndReleasesItsMemory() {
        cluster.a.setRowsSender((response, reply) ->
                FakeShard.sendInOneChunk(response.concat(otherDimension()), reply));
        assertThatThrownBy(
                        () -> {
                            try (RequestMemory memory = memory()) {
                                read(memory);
                            }
                        })
                .isInstanceOf(LynseException.class)
                .extracting(failed -> ((LynseException) failed).error())
                .isInstanceOf(LynseError.Internal.class);
        await().untilAsserted(() -> assertThat(heap.usedBytes() + offHeap.usedBytes()).isZero());
    }

    @Test
    void interruptedResponseReleasesItsMemoryBeforeTheRetry() {
        long expected = heldAfterARead();
        var attempts = new AtomicInteger();
        cluster.a.setRowsSender((response, reply) -> {
            if (attempts.getAndIncrement() > 0) {
                FakeShard.sendInOneChunk(response, reply);
                return;
            }
            reply.onNext(
                    Chunk.newBuilder().setData(response.substring(0, response.size() - 1)).build());
            // The vectors of both groups have arrived.
            await().until(() -> offHeap.usedBytes() >= (long) ROWS * DIMENSION * Float.BYTES);
            reply.onError(
                    Status.UNAVAILABLE.withDescription("connection reset").asRuntimeException());
        });
        assertThat(heldAfterARead()).isEqualTo(expected);
        assertThat(attempts).hasValue(2);
    }

    private long heldAfterARead() {
        try (RequestMemory memory = memory()) {
            read(memory);
            return heap.usedBytes() + offHeap.usedBytes();
        }
    }

    /** When appended to an encoded reply, these bytes override its dimension field. */
    private static ByteString otherDimension() {
        return RowsReply.newBuilder().setDimension(DIMENSION + 1).build().toByteString();
    }

    private RequestMemory memory() {
        return new RequestMemory(heap, offHeap);
    }

    private Rows read(RequestMemory memory) {
        return cluster.backend
                .reads()
                .read(
                        DOCS,
                        new RowSelection.Head(ROWS),
                        true,
                        true,
                        ReadCall.defaults(memory, deadline()));
    }

    private static void awaitLatch(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException stopped) {
            throw new IllegalStateException(stopped);
        }
    }

    private static Deadline deadline() {
        return Deadline.after(Duration.ofSeconds(20));
    }
}
