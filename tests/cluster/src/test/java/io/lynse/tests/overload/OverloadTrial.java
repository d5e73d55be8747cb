package io.lynse.tests.overload;

import io.lynse.model.request.Deadline;
import io.lynse.testkit.process.Node;
import io.lynse.tests.overload.RequestSequence.Numbered;

import tools.jackson.databind.JsonNode;

import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/** One run against nodes that are ready: the expensive key, the second key and the checks. */
final class OverloadTrial {
    private static final Duration BUSY_PAUSE = Duration.ofMillis(250);
    private static final Duration BUSY_RETRY_TIME = Duration.ofSeconds(3);
    private static final Duration ROUND_PAUSE = Duration.ofMillis(200);
    private static final int FAILURES_MAX = 30;
    private static final long DISK_BYTES_PER_NODE_MAX = 3L << 30;

    private interface Task {
        void run() throws IOException, InterruptedException;
    }

    private final TrialSettings settings;
    private final List<TrialNode> nodes;
    private final RequestSequence sequence;
    private final TrialReport report = new TrialReport();
    private final SmallRequests small = new SmallRequests(report);
    private final AtomicInteger issued = new AtomicInteger();
    private final AtomicLong peakDiskBytes = new AtomicLong();
    private final Set<String> exited = ConcurrentHashMap.newKeySet();
    private final Deadline end;
    private volatile boolean aborted;

    OverloadTrial(TrialSettings settings, List<TrialNode> nodes) {
        this.settings = settings;
        this.nodes = nodes;
        sequence = new RequestSequence(settings.seed(), settings.kinds());
        end = Deadline.after(settings.duration());
    }

    /** Runs the trial on loaded data, prints its report, and returns its failures. */
    List<String> run() throws IOException, InterruptedException {
        System.out.println(settings + "; to repeat it, pass -Dlynse.seed=" + settings.seed());
        Map<String, Long> epochs = primaryEpochs();
        try {
            // The first request of each kind loads classes, which takes seconds on a small machine.
            nodes.forEach(small::runRound);
            runClients();
            checkNodes();
            if (nodes.stream().allMatch(node -> node.process().isAlive())) {
                Map<String, Long> after = primaryEpochs();
                if (!after.equals(epochs))
                    report.fail("a group failed over: the epochs " + epochs + " became " + after);
                for (TrialNode node : nodes) small.verifyWrites(node);
            }
            report.checkValidity();
        } finally {
            report.print();
            System.out.println("largest data directory: " + (peakDiskBytes.get() >> 20) + " MiB");
        }
        return report.failures();
    }

    private void runClients() throws InterruptedException {
        var running = new CountDownLatch(settings.connections());
        try (ScheduledExecutorService timer = timer();
                ExecutorService threads = Executors.newCachedThreadPool()) {
            for (int i = 0; i < settings.connections(); i++) {
                TrialNode node = nodes.get(i % nodes.size());
                start(
                        threads,
                        () -> {
                            try {
                                sendExpensiveRequests(node, new ExpensiveClient(node, timer));
                            } finally {
                                running.countDown();
                            }
                        });
            }
            for (TrialNode node : nodes) {
                repeat(threads, running, ROUND_PAUSE, () -> small.runRound(node));
                repeat(threads, running, ROUND_PAUSE, () -> small.checkHealth(node));
            }
            repeat(threads, running, Duration.ofMillis(50), this::checkNodes);
            repeat(threads, running, Duration.ofSeconds(5), this::checkDisks);
            running.await();
        }
    }

    private static ScheduledExecutorService timer() {
        var timer = new ScheduledThreadPoolExecutor(1);
        timer.setRemoveOnCancelPolicy(true);
        return timer;
    }

    private void repeat(
            ExecutorService threads, CountDownLatch running, Duration pause, Task task) {
        start(
                threads,
                () -> {
                    do {
                        task.run();
                    } while (!running.await(pause.toMillis(), TimeUnit.MILLISECONDS) && !aborted);
                });
    }

    private void start(ExecutorService threads, Task task) {
        threads.execute(() -> {
            try {
                task.run();
            } catch (IOException | InterruptedException | RuntimeException | Error failed) {
                aborted = true;
                var trace = new StringWriter();
                failed.printStackTrace(new PrintWriter(trace));
                report.fail("a client of the test failed: " + trace);
            }
        });
    }

    private void sendExpensiveRequests(TrialNode node, ExpensiveClient client)
            throws IOException, InterruptedException {
        while (!aborted && !end.passed()) {
            int index = issued.getAndIncrement();
            if (index >= settings.requests()) return;
            Numbered next = sequence.get(settings.firstRequest() + index);
            // Without retries, refusals would use up the requests of a short run.
            Deadline retries = Deadline.after(BUSY_RETRY_TIME);
            while (!aborted && !retries.passed()) {
                report.start(next, node);
                Duration wait =
                        next.disconnectAfter() == null
                                ? settings.clientTimeout()
                                : next.disconnectAfter();
                Outcome outcome = client.send(next.request(), wait);
                report.finish(next, outcome);
                if (outcome.type() != Outcome.Type.BUSY) break;
                Thread.sleep(BUSY_PAUSE);
            }
        }
    }

    private void checkNodes() {
        for (TrialNode node : nodes) {
            Node process = node.process();
            if (process.isAlive() || !exited.add(process.name())) continue;
            aborted = true;
            List<String> lines = process.output().lines().toList();
            report.fail(
                    "%s exited with code %d:\n%s"
                            .formatted(
                                    process.name(),
                                    process.awaitExit(),
                                    String.join(
                                            "\n",
                                            lines.subList(
                                                    Math.max(0, lines.size() - 5), lines.size()))));
        }
        if (report.failures().size() >= FAILURES_MAX) aborted = true;
    }

    private void checkDisks() {
        for (TrialNode node : nodes) {
            long bytes = size(node.process().dataDirectory().toFile());
            peakDiskBytes.accumulateAndGet(bytes, Math::max);
            if (bytes <= DISK_BYTES_PER_NODE_MAX) continue;
            aborted = true;
            report.fail(
                    node.process().name()
                            + " holds "
                            + (bytes >> 20)
                            + " MiB despite the retention rule");
        }
    }

    /** A file that the node deletes during the walk counts as empty. */
    private static long size(File file) {
        File[] children = file.listFiles();
        return children == null
                ? file.length()
                : Stream.of(children).mapToLong(OverloadTrial::size).sum();
    }

    /** Returns the epoch of each shard group. A standalone node has no groups. */
    private Map<String, Long> primaryEpochs() throws IOException {
        var epochs = new TreeMap<String, Long>();
        if (nodes.size() == 1) return epochs;
        for (JsonNode group : nodes.getFirst().admin().clusterInfo().required("shard_groups"))
            epochs.put(group.required("name").asString(), group.required("primary_epoch").asLong());
        return epochs;
    }
}
