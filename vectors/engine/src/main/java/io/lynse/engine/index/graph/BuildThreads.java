package io.lynse.engine.index.graph;

import org.apache.lucene.util.IORunnable;
import org.apache.lucene.util.IOUtils;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

/**
 * The threads of one build, including the caller's, each with its own {@link NodeLinker}. They
 * belong to no pool of the node, so a build never makes a request wait in a queue.
 */
final class BuildThreads implements AutoCloseable {

    /** One of many independent steps. */
    interface Step {
        void run(NodeLinker linker, int index) throws IOException;
    }

    private final List<NodeLinker> linkers;
    private final IORunnable checkAborted;
    private final ExecutorService executor;

    /**
     * @param linkers one per thread
     * @param checkAborted throws to cancel the build. It is called on all threads.
     */
    BuildThreads(List<NodeLinker> linkers, IORunnable checkAborted) {
        this.linkers = List.copyOf(linkers);
        this.checkAborted = checkAborted;
        executor =
                Executors.newFixedThreadPool(
                        Math.max(1, linkers.size() - 1),
                        Thread.ofPlatform().daemon().name("lynse-graph-build-", 0).factory());
    }

    int count() {
        return linkers.size();
    }

    /** Returns the calling thread's linker, unless the build was aborted. */
    NodeLinker linker() throws IOException {
        checkAborted.run();
        return linkers.getFirst();
    }

    void checkAborted() throws IOException {
        checkAborted.run();
    }

    /** Runs the steps in parallel. After a failure, waits for the running steps and rethrows it. */
    void forEach(int steps, Step step) throws IOException {
        var next = new AtomicLong();
        var failure = new AtomicReference<@Nullable Throwable>();
        var others = new ArrayList<CompletableFuture<Void>>();
        try {
            for (NodeLinker linker : linkers.subList(1, Math.clamp(steps, 1, count()))) {
                others.add(
                        CompletableFuture.runAsync(
                                () -> work(linker, steps, step, next, failure), executor));
            }
            work(linkers.getFirst(), steps, step, next, failure);
        } finally {
            others.forEach(CompletableFuture::join);
        }
        Throwable first = failure.get();
        if (first != null) throw IOUtils.rethrowAlways(first);
    }

    @Override
    public void close() {
        executor.shutdown();
    }

    private void work(
            NodeLinker linker,
            int steps,
            Step step,
            AtomicLong next,
            AtomicReference<@Nullable Throwable> failure) {
        try {
            for (long index = next.getAndIncrement();
                    index < steps && failure.get() == null;
                    index = next.getAndIncrement()) {
                checkAborted.run();
                step.run(linker, (int) index);
            }
        } catch (IOException | RuntimeException | Error thrown) {
            failure.compareAndSet(null, thrown);
        }
    }
}
