package io.lynse.query.execution;

import io.lynse.query.budget.QueryBudget;
import io.lynse.query.budget.QueryWork;
import io.lynse.query.source.Pending;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;

/** Keeps the states of a request's scan threads across the steps of a scan. Not thread-safe. */
final class ScanWorkers<W> {
    private final ScanThreads threads;
    private final QueryBudget budget;
    private final Supplier<W> newWorker;
    private final List<W> workers = new ArrayList<>();

    ScanWorkers(ScanThreads threads, QueryBudget budget, Supplier<W> newWorker) {
        this.threads = threads;
        this.budget = budget;
        this.newWorker = newWorker;
    }

    /** See {@link ScanThreads#forEach}. */
    <T> void forEach(List<T> items, BiConsumer<W, T> action) {
        var used = new AtomicInteger();
        threads.<T>forEach(
                items,
                budget,
                () -> {
                    if (used.get() == workers.size()) workers.add(newWorker.get());
                    W worker = workers.get(used.getAndIncrement());
                    return item -> action.accept(worker, item);
                });
    }

    /** Is like {@link #forEach}, but starts no other thread. */
    <T> void forEachSerially(List<T> items, BiConsumer<W, T> action) {
        for (T item : items) forEach(List.of(item), action);
    }

    /** Starts the reads of all items, and then processes their results in parallel. */
    <T> void forEachStarted(List<T> items, Function<T, Pending<?>> start) {
        var started = new ArrayList<Pending<?>>();
        try {
            for (T item : items) {
                QueryWork.count(QueryWork.ITEM_STEPS);
                started.add(start.apply(item));
            }
            forEach(
                    started,
                    (_, pending) -> {
                        try (pending) {
                            pending.await();
                        }
                    });
        } finally {
            started.forEach(Pending::close);
        }
    }
}
