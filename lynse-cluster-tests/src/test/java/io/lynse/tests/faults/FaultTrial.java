package io.lynse.tests.faults;

import static org.awaitility.Awaitility.await;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.tests.ledger.Ledger;
import io.lynse.tests.ledger.LedgerProblem;
import io.lynse.tests.ledger.ObservedRow;
import io.lynse.tests.ledger.Version;
import io.lynse.tests.processes.Ingest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import org.awaitility.core.ConditionTimeoutException;
import tools.jackson.databind.JsonNode;

/** One fault run. It creates a collection, starts writers and readers on both coordinators, kills a primary in a {@link CrashWindow} and injects a schedule of faults. When the cluster has recovered, it verifies the data. */
final class FaultTrial {

    private static final String DATABASE = "faults";
    private static final int ALL_ROWS = 10_000_000;
    private static final int FIRST_ROWS = 500;
    private static final Duration PATIENCE = Duration.ofSeconds(180);
    private static final Duration REQUEST = Duration.ofSeconds(15);
    private static final Duration WRITER_PAUSE = Duration.ofMillis(60);
    private static final Duration READER_PAUSE = Duration.ofMillis(20);

    /**
     * The result of a run.
     *
     * @param broken the violated guarantees, by kind; empty if the run passed
     * @param summary a one-line summary
     * @param faults the fault history
     */
    record Verdict(List<String> broken, String summary, List<String> faults) {}

    private final Machine machine;
    private final LiveCluster cluster;
    private final long seed;
    private final Map<String, Object> collection;
    private final Ledger ledger = new Ledger();
    private final List<String> broken = new ArrayList<>();

    FaultTrial(Machine machine, LiveCluster cluster, long seed) {
        this.machine = machine;
        this.cluster = cluster;
        this.seed = seed;
        this.collection = Map.of("database_name", DATABASE, "collection_name", "run_" + seed);
    }

    Verdict run(Duration length) throws IOException, InterruptedException {
        await().atMost(PATIENCE).ignoreExceptionsInstanceOf(IOException.class).until(this::createsCollection);
        var random = new Random(seed);
        List<Fault> plan = Fault.plan(seed, machine.possible(), length.toMillis());
        List<Api> doors = cluster.coordinators().stream().map(member -> member.node().api().withTimeout(REQUEST)).toList();
        Ingest writers = Ingest.start(doors, WRITER_PAUSE, DATABASE, "run_" + seed, ledger, 0, random.nextLong());
        Readers readers = Readers.start(doors, collection, ledger, READER_PAUSE, random.nextLong());
        var mishaps = new FaultInjector(machine, cluster);
        String opening;
        try (writers; readers) {
            opening = open(mishaps, random);
            mishaps.carryOut(plan);
        }
        broken.addAll(mishaps.wrong());
        if (readers.strong() == 0) broken.add("no strong read succeeded");
        if (readers.spread() == 0) broken.add("no read from any member succeeded");
        judge(readers);
        String summary = "%s, then %d faults; %d rows acknowledged, %d requests failed; %d reads, %d of them strong, %d from any member, %d failed, %d stale"
                .formatted(opening, plan.size(), ledger.acknowledgedRows(), writers.failures().size(), readers.answered(), readers.strong(), readers.spread(), readers.failed(), readers.older());
        return new Verdict(broken, summary, mishaps.told());
    }

    /** Injects the first fault, while the cluster is healthy and taking writes. Returns a description of the outcome. */
    private String open(FaultInjector mishaps, Random random) throws IOException, InterruptedException {
        if (!machine.possible().contains(Fault.Kind.PARTITION)) return "crash window skipped because partitions are not supported";
        await().atMost(PATIENCE).until(() -> ledger.acknowledgedRows() >= FIRST_ROWS && cluster.troubles().isEmpty());
        CrashWindow window = CrashWindow.of(seed);
        boolean replaced = mishaps.killPrimary(window, random);
        return "a primary killed " + window + (replaced ? " and replaced" : " and NOT replaced");
    }

    private boolean createsCollection() throws IOException {
        Api api = cluster.coordinators().getFirst().node().api();
        return api.post("/create_database", Map.of("database_name", DATABASE)).status() == 200
                && api.post("/required_collection", Map.of("database_name", DATABASE, "collection_name", "run_" + seed, "dim", Version.DIMENSION)).status() == 200;
    }

    private void judge(Readers readers) throws IOException {
        tell(readers.problems(), "read");
        startWhatHasEnded();
        try {
            await().atMost(PATIENCE).pollInterval(Duration.ofMillis(500)).until(() -> cluster.troubles().isEmpty());
        } catch (ConditionTimeoutException notYet) {
            broken.add("not healthy after " + PATIENCE + ": " + cluster.troubles());
        }
        Api door = cluster.coordinators().getLast().node().api();
        // Retry, because reading all rows can time out if the machine stalls.
        List<ObservedRow> found = await().atMost(PATIENCE).ignoreExceptionsInstanceOf(IOException.class).until(() -> rows(door), _ -> true);
        tell(ledger.problems(found), "found");
        for (int group = 0; group < LiveCluster.GROUPS; group++) compare(cluster.group(group));
    }

    private void tell(List<LedgerProblem> problems, String how) {
        Map<LedgerProblem.Kind, List<LedgerProblem>> kinds = problems.stream().collect(Collectors.groupingBy(LedgerProblem::kind, () -> new EnumMap<>(LedgerProblem.Kind.class), Collectors.toList()));
        kinds.forEach((kind, those) -> broken.add(how + " " + those.size() + " " + kind + ", for example " + those.subList(0, Math.min(5, those.size()))));
    }

    /** Restarts the nodes that have exited, as a process supervisor would. */
    private void startWhatHasEnded() throws IOException {
        for (Member member : cluster.members()) {
            if (member.node().isAlive()) continue;
            broken.add(member.node().name() + " exited unexpectedly");
            member.node().start().awaitReady();
        }
    }

    /** Waits until all members have the same rows. A replica applies committed entries slightly later than the primary. */
    private void compare(List<Member> group) {
        try {
            await().atMost(PATIENCE).ignoreExceptions().until(() -> group.stream().map(this::copy).distinct().count() == 1);
        } catch (ConditionTimeoutException different) {
            broken.add("divergence between " + group.stream().map(member -> member.node().name() + " with " + copy(member).size() + " rows").toList());
        }
    }

    private List<ObservedRow> copy(Member member) {
        try {
            return rows(member.node().api());
        } catch (IOException silent) {
            throw new UncheckedIOException(silent);
        }
    }

    private List<ObservedRow> rows(Api api) throws IOException {
        JsonNode triple = answered(api, "/head", with("n", ALL_ROWS)).get("head");
        return ObservedRow.of(triple, answered(api, "/list_deleted_ids", collection).get("ids"));
    }

    private static JsonNode answered(Api api, String path, Map<String, Object> body) throws IOException {
        ApiResponse answer = api.post(path, body);
        if (answer.status() != 200) throw new IOException(api.base() + path + " returned " + answer);
        return answer.params();
    }

    private Map<String, Object> with(String key, Object value) {
        return Map.of("database_name", DATABASE, "collection_name", "run_" + seed, key, value);
    }
}
