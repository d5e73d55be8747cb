package io.lynse.tests.faults;

import static org.awaitility.Awaitility.await;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.tests.ledger.Ledger;
import io.lynse.tests.ledger.LedgerProblem;
import io.lynse.tests.ledger.ObservedRow;
import io.lynse.tests.ledger.Version;
import io.lynse.tests.processes.Ingest;

import org.awaitility.core.ConditionTimeoutException;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;

/**
 * One fault run. It creates a collection, starts writers and readers on both coordinators, kills a
 * primary in a {@link CrashWindow} and injects a schedule of faults. When the cluster has
 * recovered, it verifies the data.
 */
final class FaultTrial {

    private static final String DATABASE = "faults";
    private static final int ALL_ROWS = 10_000_000;
    private static final int FIRST_ROWS = 500;
    private static final Duration TIMEOUT = Duration.ofSeconds(180);
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(15);
    private static final Duration WRITE_INTERVAL = Duration.ofMillis(60);
    private static final Duration READ_INTERVAL = Duration.ofMillis(20);

    /**
     * The result of a run.
     *
     * @param violations the violated guarantees, by kind; empty if the run passed
     * @param summary a one-line summary
     * @param faults the fault history
     */
    record Result(List<String> violations, String summary, List<String> faults) {}

    private final FaultEnvironment environment;
    private final LiveCluster cluster;
    private final long seed;
    private final Map<String, Object> collection;
    private final Ledger ledger = new Ledger();
    private final List<String> violations = new ArrayList<>();

    FaultTrial(FaultEnvironment environment, LiveCluster cluster, long seed) {
        this.environment = environment;
        this.cluster = cluster;
        this.seed = seed;
        this.collection = Map.of("database_name", DATABASE, "collection_name", "run_" + seed);
    }

    Result run(Duration duration) throws IOException, InterruptedException {
        await().atMost(TIMEOUT)
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(this::tryCreateCollection);
        var random = new Random(seed);
        List<Fault> plan = Fault.plan(seed, environment.supportedFaults(), duration.toMillis());
        List<Api> endpoints =
                cluster.coordinators().stream()
                        .map(member -> member.node().api().withTimeout(REQUEST_TIMEOUT))
                        .toList();
        Ingest writers =
                Ingest.start(
                        endpoints,
                        WRITE_INTERVAL,
                        DATABASE,
                        "run_" + seed,
                        ledger,
                        0,
                        random.nextLong());
        Readers readers =
                Readers.start(endpoints, collection, ledger, READ_INTERVAL, random.nextLong());
        var injector = new FaultInjector(environment, cluster);
        String firstFault;
        try (writers;
                readers) {
            firstFault = injectFirstFault(injector, random);
            injector.injectAll(plan);
        }
        violations.addAll(injector.errors());
        if (readers.strongCount() == 0) violations.add("no strong read succeeded");
        if (readers.anyMemberCount() == 0) violations.add("no read from any member succeeded");
        if (!readers.hasReadFromReplica()) violations.add("no replica served a default read");
        verify(readers);
        String summary =
                "%s, then %d faults; %d rows acknowledged, %d requests failed; %d reads, %d of them strong, %d from any member, %d failed, %d stale"
                        .formatted(
                                firstFault,
                                plan.size(),
                                ledger.acknowledgedRows(),
                                writers.failures().size(),
                                readers.successCount(),
                                readers.strongCount(),
                                readers.anyMemberCount(),
                                readers.failureCount(),
                                readers.staleCount());
        return new Result(violations, summary, injector.history());
    }

    /**
     * Injects the first fault, while the cluster is healthy and taking writes. Returns a
     * description of the outcome.
     */
    private String injectFirstFault(FaultInjector injector, Random random)
            throws IOException, InterruptedException {
        if (!environment.supportedFaults().contains(Fault.Kind.PARTITION)) {
            return "crash window skipped because partitions are not supported";
        }
        await().atMost(TIMEOUT)
                .until(() ->
                        ledger.acknowledgedRows() >= FIRST_ROWS
                                && cluster.healthProblems().isEmpty());
        CrashWindow window = CrashWindow.of(seed);
        boolean replaced = injector.killPrimary(window, random);
        return "a primary killed " + window + (replaced ? " and replaced" : " and NOT replaced");
    }

    private boolean tryCreateCollection() throws IOException {
        Api api = cluster.coordinators().getFirst().node().api();
        return api.post("/create_database", Map.of("database_name", DATABASE)).status() == 200
                && api.post(
                                        "/required_collection",
                                        Map.of(
                                                "database_name",
                                                DATABASE,
                                                "collection_name",
                                                "run_" + seed,
                                                "dim",
                                                Version.DIMENSION))
                                .status()
                        == 200;
    }

    private void verify(Readers readers) throws IOException {
        addViolations(readers.problems(), "read");
        restartExitedNodes();
        try {
            await().atMost(TIMEOUT)
                    .pollInterval(Duration.ofMillis(500))
                    .until(() -> cluster.healthProblems().isEmpty());
        } catch (ConditionTimeoutException notYet) {
            violations.add("not healthy after " + TIMEOUT + ": " + cluster.healthProblems());
        }
        Api endpoint = cluster.coordinators().getLast().node().api();
        // Retry, because reading all rows can time out if the machine stalls.
        List<ObservedRow> found =
                await().atMost(TIMEOUT)
                        .ignoreExceptionsInstanceOf(IOException.class)
                        .until(() -> rows(endpoint), _ -> true);
        addViolations(ledger.problems(found), "found");
        for (int group = 0; group < LiveCluster.GROUPS; group++) {
            verifyMembersAgree(cluster.group(group));
        }
    }

    private void addViolations(List<LedgerProblem> problems, String source) {
        Map<LedgerProblem.Kind, List<LedgerProblem>> kinds =
                problems.stream()
                        .collect(
                                Collectors.groupingBy(
                                        LedgerProblem::kind,
                                        () -> new EnumMap<>(LedgerProblem.Kind.class),
                                        Collectors.toList()));
        kinds.forEach((kind, ofKind) ->
                violations.add(
                        source
                                + " "
                                + ofKind.size()
                                + " "
                                + kind
                                + ", for example "
                                + ofKind.subList(0, Math.min(5, ofKind.size()))));
    }

    /** Restarts the nodes that have exited, as a process supervisor would. */
    private void restartExitedNodes() throws IOException {
        for (Member member : cluster.members()) {
            if (member.node().isAlive()) continue;
            violations.add(member.node().name() + " exited unexpectedly");
            member.node().start().awaitReady();
        }
    }

    /**
     * Waits until all members have the same rows. A replica applies committed entries slightly
     * later than the primary.
     */
    private void verifyMembersAgree(List<Member> group) {
        try {
            await().atMost(TIMEOUT)
                    .ignoreExceptions()
                    .until(() -> group.stream().map(this::rowsOf).distinct().count() == 1);
        } catch (ConditionTimeoutException different) {
            violations.add(
                    "divergence between "
                            + group.stream()
                                    .map(member ->
                                            member.node().name()
                                                    + " with "
                                                    + rowsOf(member).size()
                                                    + " rows")
                                    .toList());
        }
    }

    private List<ObservedRow> rowsOf(Member member) {
        try {
            return rows(member.node().api());
        } catch (IOException unresponsive) {
            throw new UncheckedIOException(unresponsive);
        }
    }

    private List<ObservedRow> rows(Api api) throws IOException {
        JsonNode triple = postOrThrow(api, "/head", bodyWith("n", ALL_ROWS)).get("head");
        return ObservedRow.of(triple, postOrThrow(api, "/list_deleted_ids", collection).get("ids"));
    }

    private static JsonNode postOrThrow(Api api, String path, Map<String, Object> body)
            throws IOException {
        ApiResponse response = api.post(path, body);
        if (response.status() != 200) {
            throw new IOException(api.base() + path + " returned " + response);
        }
        return response.params();
    }

    private Map<String, Object> bodyWith(String key, Object value) {
        return Map.of("database_name", DATABASE, "collection_name", "run_" + seed, key, value);
    }
}
