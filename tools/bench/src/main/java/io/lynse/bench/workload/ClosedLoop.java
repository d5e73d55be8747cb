package io.lynse.bench.workload;

import io.lynse.bench.Samples;
import io.lynse.bench.cluster.LoadTarget;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

/**
 * One measurement window. Each client is a thread with a connection to every server, and sends its
 * next request when it has a response. Request i goes to server i mod n. The first failure ends the
 * window.
 */
final class ClosedLoop {

    private static final int SAMPLED_RESPONSES = 20;

    /**
     * The load of a window, which ends at the first of its two limits.
     *
     * @param intervalSeconds request i is not sent before i times this interval. If no client is
     *     free at that time, the delay counts as latency.
     * @param sampled the number of requests, from the first one, whose responses are kept
     */
    record Plan(
            int clients, long requestsMax, double seconds, double intervalSeconds, int sampled) {

        static Plan timed(int clients, double seconds) {
            return new Plan(clients, Long.MAX_VALUE, seconds, 0, SAMPLED_RESPONSES);
        }

        /** Sends each request once, and keeps all responses. */
        static Plan once(int clients, int requests) {
            return new Plan(clients, requests, Double.POSITIVE_INFINITY, 0, requests);
        }

        static Plan paced(int clients, double perSecond, double seconds) {
            return new Plan(
                    clients,
                    (long) Math.ceil(perSecond * seconds),
                    seconds,
                    1 / perSecond,
                    SAMPLED_RESPONSES);
        }
    }

    /**
     * The result of a window. The responses are in the order of the requests.
     *
     * @param halfSeconds the time until half of the plan's requests were sent, or NaN
     */
    record Outcome(
            double seconds,
            double halfSeconds,
            Samples millis,
            double firstMillis,
            List<byte[]> responses) {
        int requests() {
            return millis.size();
        }
    }

    private final List<LoadTarget> targets;
    private final Requests requests;
    private final Plan plan;
    private final byte[][] responses;
    private final AtomicLong next = new AtomicLong();
    private final AtomicReference<@Nullable IOException> failure = new AtomicReference<>();
    private volatile boolean stopped;
    private long startNanos;
    private double firstMillis;
    private double halfSeconds = Double.NaN;

    ClosedLoop(List<LoadTarget> targets, Requests requests, Plan plan) {
        this.targets = targets;
        this.requests = requests;
        this.plan = plan;
        responses = new byte[Math.min(plan.sampled(), requests.count())][];
    }

    Outcome run() throws IOException, InterruptedException {
        var threads = new ArrayList<Thread>();
        List<Samples> latencies = Stream.generate(Samples::new).limit(plan.clients()).toList();
        for (Samples millis : latencies) {
            List<Requests.Connection> connections =
                    targets.stream().map(requests.connector()).toList();
            threads.add(
                    Thread.ofPlatform()
                            .daemon()
                            .name("bench-load")
                            .unstarted(() -> runClient(connections, millis)));
        }
        startNanos = System.nanoTime();
        threads.forEach(Thread::start);
        for (Thread thread : threads) thread.join();
        double seconds = elapsedSeconds();
        IOException first = failure.get();
        if (first != null) throw first;
        var all = new Samples();
        latencies.forEach(all::addAll);
        return new Outcome(
                seconds,
                halfSeconds,
                all,
                firstMillis,
                Arrays.stream(responses).limit(all.size()).toList());
    }

    /** Ends the window after the next request of each client. */
    void stop() {
        stopped = true;
    }

    /** Sends at least one request, however short the window is. */
    private void runClient(List<Requests.Connection> connections, Samples millis) {
        int server = 0;
        try {
            do {
                long sequence = next.getAndIncrement();
                if (sequence >= plan.requestsMax()) return;
                server = (int) (sequence % targets.size());
                millis.add(send(connections.get(server), sequence));
            } while (!stopped && failure.get() == null && elapsedSeconds() < plan.seconds());
        } catch (IOException | InterruptedException | RuntimeException cause) {
            failure.compareAndSet(null, Requests.failedAt(targets.get(server), cause));
        } finally {
            connections.forEach(Requests.Connection::close);
        }
    }

    /** Returns the latency in milliseconds. */
    private double send(Requests.Connection connection, long sequence)
            throws IOException, InterruptedException {
        long earlyNanos =
                plan.intervalSeconds() == 0
                        ? 0
                        : (long) (1e9 * (sequence * plan.intervalSeconds() - elapsedSeconds()));
        TimeUnit.NANOSECONDS.sleep(earlyNanos);
        long begin = System.nanoTime() + Math.min(0, earlyNanos);
        if (sequence == plan.requestsMax() / 2) halfSeconds = elapsedSeconds();
        connection.send((int) (sequence % requests.count()));
        double millis = (System.nanoTime() - begin) / 1e6;
        if (sequence == 0) firstMillis = millis;
        if (sequence < responses.length) responses[(int) sequence] = connection.response();
        return millis;
    }

    private double elapsedSeconds() {
        return (System.nanoTime() - startNanos) / 1e9;
    }
}
