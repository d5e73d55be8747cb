package io.lynse.tests.overload;

import io.lynse.tests.overload.Outcome.Type;
import io.lynse.tests.overload.RequestSequence.Numbered;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** Collects the outcomes, latencies and failures of a run. Thread-safe. */
final class TrialReport {
    /** A node that runs out of memory first fails the requests that have caused it. */
    private static final int RECENT_REQUESTS = 16;

    private static final int FAILURES_WITH_REQUESTS = 2;
    private static final int INVALID_PERCENT_MAX = 2;

    private final long startNanos = System.nanoTime();
    private final Map<Integer, String> inFlight = new TreeMap<>();
    private final Deque<String> recent = new ArrayDeque<>();
    private final Map<Kind, Map<Type, Integer>> outcomes = new EnumMap<>(Kind.class);
    private final Map<String, List<Duration>> latencies = new TreeMap<>();
    private final List<String> failures = new ArrayList<>();
    private int finished;
    private int invalid;

    synchronized void start(Numbered request, TrialNode node) {
        inFlight.put(
                request.number(),
                "%s on %s %s".formatted(elapsed(), node.process().name(), request));
    }

    synchronized void finish(Numbered request, Outcome outcome) {
        String started = Objects.requireNonNull(inFlight.remove(request.number()));
        outcomes.computeIfAbsent(request.kind(), _ -> new EnumMap<>(Type.class))
                .merge(outcome.type(), 1, Integer::sum);
        if (outcome.type() != Type.BUSY) {
            finished++;
            recent.addLast(outcome.type() + " at " + elapsed() + ", from " + started);
            if (recent.size() > RECENT_REQUESTS) recent.removeFirst();
        }
        if (outcome.type() == Type.FAULT) fail(outcome.detail() + "\n  from " + started);
        if (outcome.type() == Type.INVALID) {
            invalid++;
            System.out.println("refused as invalid: " + outcome.detail() + "\n  " + request);
        }
    }

    synchronized void recordSmall(String name, Duration took) {
        latencies.computeIfAbsent(name, _ -> new ArrayList<>()).add(took);
    }

    synchronized void fail(String problem) {
        failures.add(elapsed() + " " + problem);
        System.out.println("FAILURE at " + failures.getLast());
        if (failures.size() <= FAILURES_WITH_REQUESTS) printRequests();
    }

    synchronized void printRequests() {
        inFlight.values().forEach(request -> System.out.println("  in flight since " + request));
        recent.forEach(request -> System.out.println("  ended with " + request));
    }

    /** Fails the run if the generator has tested the parsers instead of the execution. */
    synchronized void checkValidity() {
        if (invalid > 2 + finished * INVALID_PERCENT_MAX / 100)
            fail(invalid + " of " + finished + " generated requests were refused as invalid");
    }

    synchronized List<String> failures() {
        return List.copyOf(failures);
    }

    synchronized void print() {
        var text = new StringBuilder("%n%-16s".formatted("first key"));
        for (Type type : Type.values()) text.append("%13s".formatted(type));
        outcomes.forEach((kind, counts) -> {
            text.append("%n%-16s".formatted(kind));
            for (Type type : Type.values())
                text.append("%13d".formatted(counts.getOrDefault(type, 0)));
        });
        text.append(
                "%n%n%-16s%13s%13s%13s%13s"
                        .formatted("second key", "requests", "p50 ms", "p99 ms", "max ms"));
        latencies.forEach((name, times) -> {
            List<Duration> sorted = times.stream().sorted().toList();
            text.append("%n%-16s%13d".formatted(name, sorted.size()));
            for (int percent : List.of(50, 99, 100))
                text.append(
                        "%13d"
                                .formatted(
                                        sorted.get(Math.ceilDiv(sorted.size() * percent, 100) - 1)
                                                .toMillis()));
        });
        System.out.println(text);
    }

    private String elapsed() {
        return String.format(Locale.ROOT, "%.1f s", (System.nanoTime() - startNanos) / 1e9);
    }
}
