package io.lynse.shard.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.grpc.Context;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.memory.MemoryBudget;
import io.lynse.memory.RequestMemory;
import io.lynse.model.attachment.EncodedAttachments;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.field.Fields;
import io.lynse.model.filter.RowSelection;
import io.lynse.model.page.PageRequest;
import io.lynse.model.page.RowPage;
import io.lynse.model.page.RowSource;
import io.lynse.model.page.WholeRowRequest;
import io.lynse.model.request.Deadline;
import io.lynse.model.row.RowId;
import io.lynse.model.row.Rows;
import io.lynse.model.row.WholeRow;
import io.lynse.shard.grpc.transport.StaleEpochCounter;
import io.lynse.wire.v1.ReadFence;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

class LocalRowsTest {
    private final MemoryBudget budget = MemoryBudget.unlimited();
    private final RequestMemory memory = new RequestMemory(budget, budget);
    private final AtomicLong now = new AtomicLong();
    private final SmallReads reads =
            new SmallReads(
                    new OpenCalls("g00-1"), new StaleEpochCounter(), new InlineReads(4, now::get));
    private ReadFence fence = ReadFence.newBuilder().setAllowLease(true).build();

    @Test
    void aCancelledCallerLeavesAHungReadWhichKeepsTheMemory() {
        var disk = new CompletableFuture<Void>().orTimeout(20, TimeUnit.SECONDS);
        var usedLater = new CompletableFuture<Long>();
        try (Context.CancellableContext context = Context.current().withCancellation()) {
            Supplier<Fields> hung =
                    () -> {
                        context.cancel(null);
                        disk.join();
                        memory.countHeap(100);
                        usedLater.complete(budget.usedBytes());
                        return Fields.EMPTY;
                    };
            assertFails(LynseError.Unavailable.class, () -> context.run(() -> read(hung)));
        }
        memory.close();

        assertThat(disk.complete(null)).as("the disk still hung").isTrue();
        assertThat(usedLater.orTimeout(20, TimeUnit.SECONDS).join()).isGreaterThanOrEqualTo(100);
    }

    @Test
    void aClientsReadRunsOnItsThreadOnlyJustAfterAFastRead() {
        assertThat(runsInline()).isFalse();
        assertThat(runsInline()).isTrue();

        now.addAndGet(Duration.ofMillis(20).toNanos());
        assertThat(runsInline()).isFalse();
        assertThat(runsInline()).isTrue();

        fence = ReadFence.getDefaultInstance();
        assertThat(runsInline()).isFalse();
    }

    @Test
    void whileAnInlineReadHangsOtherReadsGetTheirOwnThreads() {
        read(() -> Fields.EMPTY);
        var inline = new ArrayList<Boolean>();

        read(() -> {
            inline.add(runsInline());
            now.addAndGet(Duration.ofMillis(10).toNanos());
            inline.add(runsInline());
            inline.add(runsInline());
            return Fields.EMPTY;
        });

        assertThat(inline).containsExactly(true, false, false);
        assertThat(runsInline()).isTrue();
    }

    private boolean runsInline() {
        var handler = new AtomicReference<Thread>();
        read(() -> {
            handler.set(Thread.currentThread());
            return Fields.EMPTY;
        });
        return Thread.currentThread().equals(handler.get());
    }

    @Test
    void corruptFieldsFailTheCall() {
        assertFails(
                LynseError.Internal.class,
                () -> read(() -> Fields.trusted(new byte[] {1, 0, 0, 0, 127})));
    }

    private static void assertFails(Class<? extends LynseError> error, Runnable call) {
        assertThatExceptionOfType(LynseException.class)
                .isThrownBy(call::run)
                .extracting(LynseException::error)
                .isInstanceOf(error);
    }

    private void read(Supplier<Fields> stored) {
        new LocalRows(new OneRow(stored), _ -> {}, fence, reads)
                .readWholeRows(
                        new CollectionId(1),
                        new WholeRowRequest(new WholeRowRequest.Scan(null, null, 1), true, false),
                        memory,
                        Deadline.after(Duration.ofMinutes(1)));
    }

    private record OneRow(Supplier<Fields> stored) implements RowSource {
        @Override
        public Rows read(
                CollectionId id,
                RowSelection selection,
                boolean withVectors,
                boolean withFields,
                RequestMemory memory,
                Deadline deadline) {
            throw new AssertionError("Unexpected read");
        }

        @Override
        public RowPage readPage(
                CollectionId id, PageRequest request, RequestMemory memory, Deadline deadline) {
            throw new AssertionError("Unexpected read of a page");
        }

        @Override
        public List<WholeRow> readWholeRows(
                CollectionId id, WholeRowRequest request, RequestMemory memory, Deadline deadline) {
            return List.of(
                    new WholeRow(RowId.of("a"), stored.get(), null, EncodedAttachments.NONE));
        }
    }
}
