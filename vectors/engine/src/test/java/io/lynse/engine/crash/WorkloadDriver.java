package io.lynse.engine.crash;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.engine.Engine;
import io.lynse.engine.TestEngine;
import io.lynse.error.LynseException;
import io.lynse.model.collection.CollectionInfo;
import io.lynse.model.search.Query;
import io.lynse.storage.entry.ApplyResult;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;

/**
 * Runs a workload against an engine and checks every result against the model. One thread submits
 * operations, so that they get their LSNs in order, and keeps several in flight. A second thread
 * takes checkpoints and a third runs searches.
 */
final class WorkloadDriver {

    /** Observes operations. Called on the submitting thread and on the apply thread. */
    interface Listener {

        /** Called before the operation is submitted. */
        void begun(long lsn, Op op);

        /** Called when the result of the operation arrives. */
        void acknowledged(long lsn, Op op);
    }

    private static final int CHECKPOINT_EVERY = 15;
    // More frequent searches would starve the writer of CPU.
    private static final Duration SEARCH_INTERVAL = Duration.ofNanos(500_000);

    private final Engine engine;
    private final Workload workload;
    private final int incarnation;
    private final NaiveEngine model;
    private final Listener listener;
    private final Random random;
    private final AtomicReference<@Nullable Throwable> firstFailure = new AtomicReference<>();
    private final AtomicBoolean stopped = new AtomicBoolean();

    /**
     * @param model a model of the engine's current state. Every submitted operation is applied to
     *     it.
     */
    WorkloadDriver(
            Engine engine,
            Workload workload,
            int incarnation,
            NaiveEngine model,
            Listener listener) {
        this.engine = engine;
        this.workload = workload;
        this.incarnation = incarnation;
        this.model = model;
        this.listener = listener;
        this.random = new Random(workload.seed() ^ incarnation);
    }

    /**
     * Runs until the given number of operations have completed or the engine stops accepting
     * writes.
     *
     * @throws AssertionError if a result differs from the model
     */
    void run(int operations) {
        int window = 1 + random.nextInt(8);
        var permits = new Semaphore(window);
        try (ExecutorService background = Executors.newFixedThreadPool(2)) {
            background.execute(this::searchUntilStopped);
            for (int i = 0; i < operations && !stopped.get(); i++) {
                permits.acquireUninterruptibly();
                submit(permits);
                if (random.nextInt(CHECKPOINT_EVERY) == 0) {
                    background.execute(() -> ignoringExpectedFailures(engine::checkpoint));
                }
            }
            permits.acquireUninterruptibly(window);
            stopped.set(true);
        }
        Throwable found = firstFailure.get();
        if (found != null) {
            throw new AssertionError("unexpected result: " + found.getMessage(), found);
        }
    }

    private void submit(Semaphore permits) {
        Op op = workload.next(incarnation, model);
        ApplyResult.@Nullable Result expected = model.apply(op);
        long lsn = model.lsn();
        listener.begun(lsn, op);
        engine.submit(
                        TestEngine.EPOCH,
                        op.type().getNumber(),
                        1,
                        op.message(lsn).toByteString().asReadOnlyByteBuffer())
                .whenComplete((applied, failure) -> {
                    try {
                        if (failure == null) {
                            check(applied, lsn, expected);
                            if (!stopped.get()) listener.acknowledged(lsn, op);
                        } else if (failure instanceof LynseException) {
                            // Later operations must not count, because their LSNs no longer
                            // match the model.
                            stopped.set(true);
                        } else {
                            stop(failure);
                        }
                    } catch (AssertionError | RuntimeException unexpected) {
                        stop(unexpected);
                    } finally {
                        permits.release();
                    }
                });
    }

    private static void check(
            ApplyResult applied, long lsn, ApplyResult.@Nullable Result expected) {
        assertThat(applied.lsn().value()).as("LSN").isEqualTo(lsn);
        if (expected == null) {
            assertThat(applied.result())
                    .as("entry %s", lsn)
                    .isInstanceOf(ApplyResult.Rejected.class);
        } else if (!(expected instanceof ApplyResult.DatabaseChanged)) {
            if (expected instanceof ApplyResult.RowsWritten(var ids)
                    && applied.result() instanceof ApplyResult.RowsWritten(var written)) {
                assertThat(written.toList()).as("ids of entry %s", lsn).isEqualTo(ids.toList());
            } else {
                assertThat(applied.result()).as("entry %s", lsn).isEqualTo(expected);
            }
        } else {
            assertThat(applied.result())
                    .as("entry %s", lsn)
                    .isNotInstanceOf(ApplyResult.Rejected.class);
        }
    }

    private void searchUntilStopped() {
        var searchRandom = new Random(random.nextLong());
        while (!stopped.get()) {
            ignoringExpectedFailures(() -> {
                List<CollectionInfo> all = engine.catalog().collections();
                if (all.isEmpty()) return;
                CollectionInfo info = all.get(searchRandom.nextInt(all.size()));
                if (info.dimension() > 0) {
                    engine.search(
                            info.id(),
                            new Query(
                                    Workload.vector(info.dimension(), searchRandom),
                                    new Query.Options(5, true, 0)));
                }
            });
            LockSupport.parkNanos(SEARCH_INTERVAL.toNanos());
        }
    }

    /** Runs a task and ignores expected failures, such as a dropped collection or a failed disk. */
    private static void ignoringExpectedFailures(Runnable task) {
        try {
            task.run();
        } catch (LynseException
                | java.io.UncheckedIOException
                | io.lynse.storage.log.LogFailedException expected) {
            Thread.yield();
        }
    }

    private void stop(Throwable cause) {
        firstFailure.compareAndSet(null, cause);
        stopped.set(true);
    }
}
