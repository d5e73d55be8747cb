package io.lynse.query.execution;

import io.lynse.query.budget.QueryBudget;
import io.lynse.query.budget.QueryWork;
import io.lynse.query.source.BlockIndex;
import io.lynse.query.source.ChunkCandidates;
import io.lynse.query.source.ChunkTree;
import io.lynse.query.source.ChunkTree.Extent;
import io.lynse.query.source.EventView;
import io.lynse.query.source.Pending;
import io.lynse.query.source.StreamFilter;
import io.lynse.query.source.StreamSummary;
import io.lynse.query.transform.EventSelection;
import io.lynse.query.transform.LabelPruning;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/**
 * Visits the chunks of a range. This is a best-first search of the {@link ChunkTree}s in steps, and
 * its memory depends on the {@link ScanWindow} instead of the range. Each step
 *
 * <ol>
 *   <li>lets the visitor skip or answer nodes,
 *   <li>prunes blocks by their summaries,
 *   <li>lists and prunes the chunks of leaves ({@link LeafPruning}), and
 *   <li>runs the visitor's tasks ({@link ChunkReadAhead}).
 * </ol>
 *
 * Each stage starts all its reads before it waits for one. Not thread-safe.
 */
final class ChunkScan<W> {
    /** If segments overlap widely in time, further tasks run out of order. */
    private static final int WAITING_TASKS_MAX = 4096;

    /** Listing this many local leaves takes less time than starting another thread for them. */
    private static final int SERIAL_LEAVES_MAX = 4;

    /** A node that the scan has reached. */
    private static final class Visit {
        final String stream;
        final ChunkTree node;
        final @Nullable Visit block;

        /** The unfinished leaves of a block, or tasks of a leaf. */
        final AtomicInteger unfinished = new AtomicInteger();

        ChunkCandidates candidates;
        boolean isAnswered;

        Visit(String stream, ChunkTree node, @Nullable Visit block) {
            this.stream = stream;
            this.node = node;
            this.block = block;
            candidates = block == null ? ChunkCandidates.ALL : block.candidates;
        }
    }

    private record Shortcut(Visit visit, Pending<Supplier<ChunkCandidates>> answer) {}

    private record WaitingTask<W>(Extent extent, ScanTask<W> task) {}

    private final EventRange range;
    private final EventSelection selection;
    private final ScanVisitor<W> visitor;
    private final LabelPruning labels;
    private final LeafPruning pruning;
    private final ScanWindow window;
    private final PriorityQueue<Visit> unopened;
    private final PriorityQueue<WaitingTask<W>> waiting;
    private final Queue<Visit> finishedBlocks = new ConcurrentLinkedQueue<>();

    // The nodes of the current step.
    private final List<Visit> blocks = new ArrayList<>();
    private final List<Visit> leaves = new ArrayList<>();
    private final List<Shortcut> shortcuts = new ArrayList<>();
    private int remoteLeaves;

    ChunkScan(
            EventView view,
            StreamFilter streams,
            EventRange range,
            EventSelection selection,
            ScanVisitor<W> visitor) {
        this.range = range;
        this.selection = selection;
        this.visitor = visitor;
        labels = selection.newLabelPruning();
        pruning = new LeafPruning(range, selection, labels);
        window = new ScanWindow(visitor.mayStopEarly(), labels.isSelective());
        unopened =
                new PriorityQueue<>(
                        (left, right) -> visitor.compare(left.node.extent(), right.node.extent()));
        waiting = new PriorityQueue<>((left, right) -> visitor.compare(left.extent, right.extent));
        if (range.minTimeNanos() > range.maxTimeNanos()) return;
        for (StreamSummary stream : streams.select(view)) {
            add(
                    stream.name(),
                    view.chunkTrees(
                            stream.name(),
                            range.minTimeNanos(),
                            range.maxTimeNanos(),
                            range.afterSequence()),
                    null);
        }
    }

    void run(ScanThreads threads, QueryBudget budget) {
        var workers = new ScanWorkers<>(threads, budget, visitor::newWorker);
        var readAhead =
                new ChunkReadAhead(
                        window.remoteLeavesMax(),
                        visitor::mayStopSoon,
                        visitor.columns(),
                        visitor::needs);
        try {
            while (!unopened.isEmpty()) {
                budget.checkDeadline();
                collect(window.blocksMax());
                if (!blocks.isEmpty()) {
                    openBlocks(workers);
                    collect(0);
                }
                readAhead.run(takeReady(openLeaves(workers)), workers);
                reportFinishedBlocks();
            }
        } finally {
            shortcuts.forEach(each -> each.answer.close());
        }
    }

    private void add(String stream, List<ChunkTree> nodes, @Nullable Visit block) {
        for (ChunkTree node : nodes) {
            if (node.extent().firstSequence() > range.lastSequence()) continue;
            unopened.add(new Visit(stream, node, block));
            if (block != null) block.unfinished.incrementAndGet();
        }
    }

    /** Takes nodes in order until the window is full. */
    private void collect(int blocksMax) {
        while (!unopened.isEmpty() && window.hasRoom(leaves.size() - remoteLeaves, remoteLeaves)) {
            QueryWork.count(QueryWork.ITEM_STEPS);
            reportFinishedBlocks();
            if (unopened.element().node instanceof ChunkTree.Block && blocks.size() >= blocksMax)
                return;
            Visit next = unopened.remove();
            if (visitor.trySkip(next.stream, next.node)) {
                finish(next);
                continue;
            }
            switch (next.node) {
                case ChunkTree.Branch branch -> add(next.stream, branch.children().get(), null);
                case ChunkTree.Block block -> {
                    if (startShortcut(next) || (block.index() != null && !selection.keepsAll()))
                        blocks.add(next);
                    else descend(next);
                }
                case ChunkTree.Leaf leaf -> collectLeaf(next, leaf);
            }
        }
    }

    private void collectLeaf(Visit visit, ChunkTree.Leaf leaf) {
        if (!visit.candidates.includesSegment(leaf.extent())) {
            visitor.onPruned(visit.stream, leaf, times -> times.estimate(leaf.extent()));
            visitor.onLeafDone(visit.stream, leaf);
            finish(visit);
            return;
        }
        startShortcut(visit);
        leaves.add(visit);
        if (leaf.isRemote()) remoteLeaves++;
    }

    private boolean startShortcut(Visit visit) {
        Pending<Supplier<ChunkCandidates>> answer = visitor.startShortcut(visit.stream, visit.node);
        if (answer != null) shortcuts.add(new Shortcut(visit, answer));
        return answer != null;
    }

    private void runShortcuts(ScanWorkers<W> workers) {
        if (shortcuts.isEmpty()) return;
        workers.forEach(
                List.copyOf(shortcuts),
                (_, each) -> {
                    ChunkCandidates rest = each.answer.await().get();
                    each.visit.isAnswered = rest.equals(ChunkCandidates.NONE);
                    if (!rest.equals(ChunkCandidates.ALL)) each.visit.candidates = rest;
                    each.answer.close();
                });
        shortcuts.clear();
    }

    private void openBlocks(ScanWorkers<W> workers) {
        runShortcuts(workers);
        blocks.removeIf(block -> block.isAnswered);
        List<byte[]> texts = selection.requiredTexts();
        if (!texts.isEmpty()) pruneBlocks(workers, (_, index) -> index.lookUp(texts));
        if (labels.isSelective()) pruneBlocks(workers, labels::candidates);
        blocks.forEach(this::descend);
        blocks.clear();
        window.onBlocksOpened();
    }

    /** Searches the summaries of the blocks that no earlier search has narrowed. */
    private void pruneBlocks(
            ScanWorkers<W> workers,
            BiFunction<String, BlockIndex, Pending<ChunkCandidates>> search) {
        workers.forEachStarted(
                blocks,
                visit -> {
                    BlockIndex index = ((ChunkTree.Block) visit.node).index();
                    if (index == null || !visit.candidates.equals(ChunkCandidates.ALL))
                        return () -> visit.candidates;
                    return search.apply(visit.stream, index).map(found -> visit.candidates = found);
                });
    }

    private void descend(Visit visit) {
        var block = (ChunkTree.Block) visit.node;
        if (visit.candidates.equals(ChunkCandidates.NONE) && range.contains(block.extent()))
            visitor.onPruned(visit.stream, block, times -> times.estimate(block.extent()));
        else add(visit.stream, block.children().get(), visit);
        if (visit.unfinished.get() == 0) finishedBlocks.add(visit);
    }

    /** Returns the tasks of the step's leaves, in the order of the leaves. */
    private List<ScanTask<W>> openLeaves(ScanWorkers<W> workers) {
        record Opened<W>(Visit visit, LeafPruning.Listing listing, List<ScanTask<W>> tasks) {}

        runShortcuts(workers);
        var opened = new ArrayList<Opened<W>>();
        var remote = new ArrayList<LeafPruning.Listing>();
        for (Visit visit : leaves) {
            if (visit.isAnswered) {
                finish(visit);
                continue;
            }
            var listing =
                    new LeafPruning.Listing(
                            visit.stream, (ChunkTree.Leaf) visit.node, visit.candidates);
            opened.add(new Opened<>(visit, listing, new ArrayList<>()));
            if (listing.leaf.isRemote()) remote.add(listing);
        }
        BiConsumer<W, Opened<W>> open =
                (worker, each) -> each.tasks.addAll(plan(worker, each.visit, each.listing));
        if (!remote.isEmpty())
            pruning.pruneRemote(remote, visitor, workers, () -> workers.forEach(opened, open));
        else if (opened.size() <= SERIAL_LEAVES_MAX && !visitor.readsLabelTables())
            workers.forEachSerially(opened, open);
        else workers.forEach(opened, open);
        long events = 0;
        long pruned = 0;
        for (LeafPruning.Listing each : remote) {
            events += each.leaf.extent().events();
            pruned += each.prunedEvents(EventRange.ALL);
        }
        window.onLeavesOpened(leaves.size() - remoteLeaves, remoteLeaves, 2 * pruned > events);
        leaves.clear();
        remoteLeaves = 0;
        var tasks = new ArrayList<ScanTask<W>>();
        for (Opened<W> each : opened) tasks.addAll(each.tasks);
        return tasks;
    }

    private List<ScanTask<W>> plan(W worker, Visit visit, LeafPruning.Listing listing) {
        if (!listing.leaf.isRemote()) pruning.pruneLocal(listing);
        visitor.onPruned(visit.stream, listing.leaf, listing::prunedEvents);
        var tasks = new ArrayList<ScanTask<W>>();
        for (ScanTask<W> task : visitor.plan(worker, visit.stream, listing.leaf, listing.chunks))
            tasks.add(new ScanTask<>(task.chunks(), task.action().andThen(_ -> onTaskDone(visit))));
        visit.unfinished.set(tasks.size() + 1); // the plan counts as a task
        onTaskDone(visit);
        return tasks;
    }

    /** Adds planned tasks, and returns those that no unopened node precedes. */
    private List<ScanTask<W>> takeReady(List<ScanTask<W>> planned) {
        if (!visitor.mayStopEarly()) return planned;
        for (ScanTask<W> task : planned)
            waiting.add(new WaitingTask<>(Extent.of(task.chunks().getFirst()), task));
        var ready = new ArrayList<ScanTask<W>>();
        while (!waiting.isEmpty()
                && (unopened.isEmpty()
                        || waiting.size() > WAITING_TASKS_MAX
                        || visitor.compare(
                                        waiting.element().extent, unopened.element().node.extent())
                                <= 0)) ready.add(waiting.remove().task);
        return ready;
    }

    private void onTaskDone(Visit leaf) {
        if (leaf.unfinished.decrementAndGet() > 0) return;
        visitor.onLeafDone(leaf.stream, (ChunkTree.Leaf) leaf.node);
        finish(leaf);
    }

    private void finish(Visit visit) {
        if (visit.block != null && visit.block.unfinished.decrementAndGet() == 0)
            finishedBlocks.add(visit.block);
    }

    private void reportFinishedBlocks() {
        while (!finishedBlocks.isEmpty()) {
            Visit block = finishedBlocks.remove();
            visitor.onBlockDone(block.stream, (ChunkTree.Block) block.node);
        }
    }
}
