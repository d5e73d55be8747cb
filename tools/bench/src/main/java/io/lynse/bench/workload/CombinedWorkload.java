package io.lynse.bench.workload;

import io.lynse.bench.Samples;
import io.lynse.bench.cluster.CpuMeter;
import io.lynse.bench.cluster.LoadTarget;
import io.lynse.bench.workload.ClosedLoop.Plan;
import io.lynse.bench.workload.PodLogs.LogQuery;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;

/** Runs the searches of an application, log agents and a dashboard at the same time. */
final class CombinedWorkload {
    private static final String SEARCHES = "searches";
    private static final String PUSHES = "pushes";

    private static final int SEARCH_CLIENTS = 8;
    private static final int PUSH_CLIENTS = 16;
    private static final int LONG_QUERY_CLIENTS = 4;
    private static final int LONG_QUERIES = 1_000;
    private static final int ROUNDS = 3;
    private static final int STORED_PUSHES = 25_000;
    private static final double FIXED_SEARCHES_PER_SECOND = 25;
    private static final double FIXED_PUSHES_PER_SECOND = 25;
    private static final double REFRESH_SECONDS = 5;

    /** Loads the points, and returns when their indexes are built. */
    interface Loader {
        void load() throws IOException, InterruptedException;
    }

    /** Loads with the same name are reported together. */
    private record Load(String name, List<LoadTarget> targets, Requests requests, Plan plan) {}

    private final WorkloadRun run;
    private final List<LoadTarget> logTargets;
    private final LogTenant tenant;
    private final Requests searches;
    private final Requests pushes;
    private final List<LogQuery> queries;

    /** The range of the queries, which includes the whole run. */
    private final long startSeconds = Instant.now().truncatedTo(ChronoUnit.HOURS).getEpochSecond();

    private final long endSeconds = startSeconds + Duration.ofHours(6).toSeconds();

    private long acknowledgedPushes;

    CombinedWorkload(WorkloadRun run, Requests searches, LivePushes live) {
        this.run = run;
        this.searches = searches;
        logTargets = run.logTargets();
        tenant = new LogTenant(run);
        pushes = tenant.pushes(live.count(), live::newSource);
        queries = live.queries();
    }

    void measure(Loader loader) throws IOException, InterruptedException {
        measureBesideLoad(loader);
        long remaining = (long) run.scaled(STORED_PUSHES) - acknowledgedPushes;
        alone("fill", pushes(Plan.once(PUSH_CLIENTS, (int) Math.max(1, remaining))));
        run.pause(10);
        alone("first seconds", searches(Plan.timed(SEARCH_CLIENTS, run.scaled(10))));
        alone("warm-up", searches(Plan.timed(SEARCH_CLIENTS, run.scaled(40))));

        together(
                "fixed rates, first seconds",
                FIXED_SEARCHES_PER_SECOND,
                FIXED_PUSHES_PER_SECOND,
                15);
        together("fixed rates", FIXED_SEARCHES_PER_SECOND, FIXED_PUSHES_PER_SECOND, 45);
        run.withSizes(run.report().row("fixed rates: sizes")).print();

        double quarter = 0;
        for (int round = 1; round <= ROUNDS; round++) quarter = measureRound("round " + round);
        phase(
                "backlog",
                List.of(
                        pacedSearches(quarter, 20),
                        pushes(Plan.timed(PUSH_CLIENTS, run.scaled(20)))));
        phase(
                "long queries",
                List.of(
                        pacedSearches(quarter, 20),
                        pacedPushes(FIXED_PUSHES_PER_SECOND, 20),
                        longQueries(20)));
        verifyLines();
        run.idle(30, 10).put("lines", acknowledgedPushes * PodLogs.PUSH_LINES).print();
    }

    /**
     * Measures the full rates directly before the loads that derive from them, because the speed of
     * a virtual machine changes within minutes. Returns a quarter of the searches' full rate.
     */
    private double measureRound(String round) throws IOException, InterruptedException {
        String full = round + ", full rate";
        double half = alone(full, pushes(Plan.timed(PUSH_CLIENTS, run.scaled(12)))) / 2;
        run.pause(4);
        double quarter = alone(full, searches(Plan.timed(SEARCH_CLIENTS, run.scaled(8)))) / 4;
        together(round + ", together", quarter, half, 30);
        run.pause(4);
        alone(round + ", quarter rate", pacedSearches(quarter, 15));
        return quarter;
    }

    private void measureBesideLoad(Loader loader) throws IOException, InterruptedException {
        var plan =
                new Plan(
                        PUSH_CLIENTS,
                        Long.MAX_VALUE,
                        Double.POSITIVE_INFINITY,
                        1 / FIXED_PUSHES_PER_SECOND,
                        0);
        var loop = new ClosedLoop(logTargets, pushes, plan);
        try (var executor = Executors.newSingleThreadExecutor()) {
            Future<ClosedLoop.Outcome> pushed = executor.submit(loop::run);
            try {
                loader.load();
            } finally {
                loop.stop();
            }
            summarize("beside the load", PUSHES, List.of(await(PUSHES, pushed)), Double.NaN);
        }
    }

    /** Returns the requests per second. */
    private double alone(String name, Load load) throws IOException, InterruptedException {
        return phase(name, List.of(load)).getFirst();
    }

    private void together(String name, double searchRate, double pushRate, double seconds)
            throws IOException, InterruptedException {
        var loads = new ArrayList<Load>();
        loads.add(pacedSearches(searchRate, seconds));
        loads.add(pacedPushes(pushRate, seconds));
        loads.addAll(dashboard(seconds));
        phase(name, loads);
    }

    /** Runs the loads at the same time, and prints a row for each name. Returns the rates. */
    private List<Double> phase(String phase, List<Load> loads)
            throws IOException, InterruptedException {
        System.gc(); // as before every measurement
        CpuMeter cpu = run.cpuMeter();
        long startNanos = System.nanoTime();
        Map<String, List<ClosedLoop.Outcome>> outcomes = new LinkedHashMap<>();
        try (var executor = Executors.newFixedThreadPool(loads.size())) {
            List<Future<ClosedLoop.Outcome>> running =
                    loads.stream()
                            .map(load ->
                                    new ClosedLoop(load.targets(), load.requests(), load.plan()))
                            .map(loop -> executor.submit(loop::run))
                            .toList();
            for (int i = 0; i < loads.size(); i++) {
                Load load = loads.get(i);
                String name = phase + ": " + load.name();
                ClosedLoop.Outcome outcome = await(name, running.get(i));
                run.verify(name, load.requests(), outcome);
                outcomes.computeIfAbsent(load.name(), _ -> new ArrayList<>()).add(outcome);
            }
        }
        double cpuPercent = 100 * run.serverSeconds(cpu) * 1e9 / (System.nanoTime() - startNanos);
        return outcomes.entrySet().stream()
                .map(load -> summarize(phase, load.getKey(), load.getValue(), cpuPercent))
                .toList();
    }

    private double summarize(
            String phase, String load, List<ClosedLoop.Outcome> outcomes, double cpuPercent) {
        var millis = new Samples();
        outcomes.forEach(outcome -> millis.addAll(outcome.millis()));
        double seconds =
                outcomes.stream().mapToDouble(ClosedLoop.Outcome::seconds).max().orElseThrow();
        Report.Row row = run.report().row(phase + ": " + load).putWindow(millis, seconds);
        if (load.equals(PUSHES)) {
            acknowledgedPushes += millis.size();
            row.put("lines_per_s", millis.size() / seconds * PodLogs.PUSH_LINES);
        }
        row.put("cpu_percent", cpuPercent).print();
        return millis.size() / seconds;
    }

    private static ClosedLoop.Outcome await(String name, Future<ClosedLoop.Outcome> outcome)
            throws IOException, InterruptedException {
        try {
            return outcome.get();
        } catch (ExecutionException failure) {
            throw new IOException(name + ": " + failure.getMessage(), failure);
        }
    }

    private Load searches(Plan plan) {
        return new Load(SEARCHES, run.settings().targets(), searches, plan);
    }

    private Load pacedSearches(double perSecond, double seconds) {
        return searches(Plan.paced(SEARCH_CLIENTS, perSecond, run.scaled(seconds)));
    }

    private Load pushes(Plan plan) {
        return new Load(PUSHES, logTargets, pushes, plan);
    }

    private Load pacedPushes(double perSecond, double seconds) {
        return pushes(Plan.paced(PUSH_CLIENTS, perSecond, run.scaled(seconds)));
    }

    /** Returns a load for each panel, because Grafana requests all panels at once. */
    private List<Load> dashboard(double seconds) {
        Plan plan = Plan.paced(1, 1 / REFRESH_SECONDS, run.scaled(seconds));
        return queries.stream()
                .filter(query -> query.aggregates() || query.name().startsWith("newest"))
                .map(panel -> unverified(Collections.nCopies((int) plan.requestsMax(), panel)))
                .map(requests -> new Load("panels", logTargets, requests, plan))
                .toList();
    }

    /** Each query has another pattern, so it reads all lines and finds no cached result. */
    private Load longQueries(double seconds) {
        List<LogQuery> scans =
                IntStream.range(0, LONG_QUERIES)
                        .mapToObj(i -> PodLogs.matchesByApplication("(?i)fail.*\\\\d|absent" + i))
                        .toList();
        return new Load(
                "queries",
                logTargets,
                unverified(scans),
                Plan.timed(LONG_QUERY_CLIENTS, run.scaled(seconds)));
    }

    /** The answers beside pushes are not predictable. */
    private Requests unverified(List<LogQuery> list) {
        Requests requests = tenant.queries(list, startSeconds, endSeconds);
        return new Requests(requests.count(), requests.connector(), (_, _) -> {});
    }

    private void verifyLines() throws IOException, InterruptedException {
        tenant.awaitSearchable();
        LogQuery volume = PodLogs.volume(acknowledgedPushes * PodLogs.PUSH_LINES);
        Requests counts =
                tenant.queries(
                        Collections.nCopies(logTargets.size(), volume), startSeconds, endSeconds);
        phase(
                "count of all lines",
                List.of(new Load("queries", logTargets, counts, Plan.once(1, counts.count()))));
    }
}
