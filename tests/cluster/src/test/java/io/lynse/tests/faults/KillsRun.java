package io.lynse.tests.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;
import static org.awaitility.Awaitility.await;

import io.lynse.model.collection.CollectionName;
import io.lynse.testkit.http.Api;
import io.lynse.testkit.process.Repository;
import io.lynse.tests.processes.RowRouting;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * Measures how long clients wait when a node fails, with default settings. Each {@link Outage} runs
 * {@code -Dlynse.kills=3} times.
 *
 * <p>The cluster has three replicated groups. Each group has one writer and one reader, and one
 * more client searches all groups. Requests time out after 10 seconds. Rounds alternate between the
 * leading and the standby coordinator, as a load balancer would. A round passes if no request fails
 * and no gap exceeds the outage's target. The results are meaningful only on an otherwise idle
 * machine.
 *
 * <p>Nodes use the JVM options of {@code bin/lynse serve}, or those of the fault suite with {@code
 * -Dlynse.small-nodes=true}. {@code -Dlynse.rows=N} loads N rows before the first outage.
 */
class KillsRun {

    private static final int KILLS = Integer.getInteger("lynse.kills", 3);
    private static final int ROWS = Integer.getInteger("lynse.rows", 0);
    private static final int BATCH_ROWS = 1_000;
    private static final String JVM =
            Boolean.getBoolean("lynse.small-nodes") ? Member.SMALL_JVM : Member.SERVER_JVM;
    private static final Duration TIMEOUT = Duration.ofSeconds(300);
    // Longer than any allowed gap.
    private static final Duration OBSERVATION_PERIOD = Duration.ofSeconds(8);
    // Longer than the coordinator's own timeout.
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(15);
    private static final int COLD_WARM_UP_REQUESTS = 2_000;
    private static final int WARM_UP_REQUESTS = 200;
    private static final double OTHERS_MAX_SECONDS = 1.0;
    private static final String DATABASE = "kills";
    private static final String COLLECTION = "rows";

    /**
     * One injected outage.
     *
     * @param group the node's shard group, or -1 for a coordinator
     * @param wasRaftLeader whether the coordinators considered the node the Raft leader
     * @param standby whether the clients used the standby coordinator
     * @param startNanos from {@code System.nanoTime()}, like {@code ended}
     */
    private record Event(
            int group,
            boolean wasRaftLeader,
            boolean standby,
            Instant at,
            long startNanos,
            long endNanos) {}

    /**
     * The longest gaps and latencies of one round, in seconds.
     *
     * @param at when the outage began, for finding it in the nodes' logs
     * @param others the longest gap in writes to unaffected groups, or 0 if there were none
     * @param longest the longest request since the clients started, which was before the outage
     */
    private record Round(
            Instant at,
            boolean wasRaftLeader,
            boolean standby,
            double writes,
            double reads,
            double searches,
            double others,
            double longest,
            List<String> failures) {

        boolean exceedsTarget(Outage outage) {
            return Math.max(Math.max(writes, reads), searches) > outage.gapMaxSeconds()
                    || others > OTHERS_MAX_SECONDS;
        }

        boolean passes(Outage outage) {
            return failures.isEmpty() && !exceedsTarget(outage);
        }
    }

    /** The rounds of both test methods, for a single table. */
    private static final Map<Outage, List<Round>> ROUNDS = new EnumMap<>(Outage.class);

    private static int planned;

    private final AtomicLong nextId = new AtomicLong();

    /**
     * Successful requests that each client needs before an outage. A new cluster needs more,
     * because it is cold and a production cluster would be warm.
     */
    private int warmUpRequests = COLD_WARM_UP_REQUESTS;

    private RowRouting rowGroups =
            new RowRouting(new CollectionName(DATABASE, COLLECTION), List.of());

    @Test
    void gapsStayWithinTargetsWhenProcessFails() throws Exception {
        Path directory = Repository.freshDirectory("kills");
        try (var environment = FaultEnvironment.processesOnly(directory)) {
            measureOutages(environment, directory, Outage.ofProcesses());
        }
    }

    @Test
    void gapsStayWithinTargetsWhenDiskFails() throws Exception {
        String name = "kills-disks";
        LoopDisk.unmountBelow(
                Repository.root().resolve("tests/cluster/target/processes").resolve(name));
        Path directory = Repository.freshDirectory(name);
        try (var environment = FaultEnvironment.withDisks(directory)) {
            assumeThat(environment.supportedFaults())
                    .as(
                            "faults that this machine supports; skipped: %s",
                            environment.skippedFaults())
                    .contains(Fault.Kind.STUCK_DISK, Fault.Kind.FULL_DISK);
            measureOutages(environment, directory, Outage.ofDisks());
        }
    }

    private void measureOutages(FaultEnvironment environment, Path directory, List<Outage> outages)
            throws IOException, InterruptedException {
        assumeThat(outages).as("selected outages of this kind").isNotEmpty();
        planned += KILLS * outages.size();
        var failed = new ArrayList<String>();
        try (var cluster =
                new LiveCluster(
                        environment, directory, JVM, List.of("--request-timeout-secs", "10"))) {
            cluster.start();
            await().atMost(TIMEOUT)
                    .ignoreExceptionsInstanceOf(IOException.class)
                    .until(() -> tryCreateCollection(cluster));
            rowGroups = RowRouting.of(cluster.leader().node().api(), DATABASE, COLLECTION);
            loadRows(cluster.leader().node().api());
            for (int i = 0; i < KILLS; i++) {
                for (Outage outage : outages) {
                    Round round = round(cluster, outage, outage.usesStandby(i));
                    System.out.printf("%s: %s%n", outage, round);
                    ROUNDS.computeIfAbsent(outage, _ -> new ArrayList<>()).add(round);
                    if (!round.passes(outage)) failed.add(outage + ": " + round);
                }
            }
            await().atMost(TIMEOUT).until(() -> cluster.healthProblems().isEmpty());
        }
        assertThat(failed).isEmpty();
    }

    private static boolean tryCreateCollection(LiveCluster cluster) throws IOException {
        Api api = cluster.leader().node().api();
        return api.post("/create_database", Map.of("database_name", DATABASE)).status() == 200
                && api.post(
                                        "/required_collection",
                                        Map.of(
                                                "database_name",
                                                DATABASE,
                                                "collection_name",
                                                COLLECTION,
                                                "dim",
                                                1))
                                .status()
                        == 200;
    }

    private void loadRows(Api api) throws IOException {
        while (nextId.get() < ROWS) {
            api.call(
                    "/upsert",
                    rows(
                            LongStream.generate(nextId::getAndIncrement)
                                    .limit(BATCH_ROWS)
                                    .boxed()
                                    .toList()));
        }
    }

    private Round round(LiveCluster cluster, Outage outage, boolean standby)
            throws IOException, InterruptedException {
        Member victim = victim(cluster, outage);
        Member endpoint =
                standby
                        ? cluster.withRole(Fault.Victim.STANDBY_COORDINATOR).getFirst()
                        : cluster.leader();
        Event event;
        List<AvailabilityProbe> writers = new ArrayList<>();
        List<AvailabilityProbe> readers = new ArrayList<>();
        List<AvailabilityProbe> searchers = new ArrayList<>();
        try {
            for (int i = 0; i < LiveCluster.GROUPS; i++) {
                Api api = endpoint.node().api().withTimeout(REQUEST_TIMEOUT);
                String name = "sg" + i;
                long known = nextIdInGroup(name);
                api.call("/upsert", row(known));
                writers.add(new AvailabilityProbe(api, () -> write(name)));
                readers.add(new AvailabilityProbe(api, () -> read(known)));
            }
            searchers.add(
                    new AvailabilityProbe(
                            endpoint.node().api().withTimeout(REQUEST_TIMEOUT), KillsRun::search));
            await().atMost(TIMEOUT)
                    .until(() ->
                            searchers.getFirst().successCount() > warmUpRequests
                                    && IntStream.range(0, LiveCluster.GROUPS)
                                            .allMatch(i ->
                                                    writers.get(i).successCount() > warmUpRequests
                                                            && readers.get(i).successCount()
                                                                    > warmUpRequests));
            warmUpRequests = WARM_UP_REQUESTS;
            // The Raft leader may have changed during the warm-up. A coordinator victim is kept,
            // because the clients' endpoint was chosen with it.
            if (!outage.affectsCoordinator()) victim = victim(cluster, outage);
            int group = outage.affectsCoordinator() ? -1 : cluster.groupOf(victim);
            boolean wasRaftLeader = cluster.withRole(Fault.Victim.RAFT_LEADER).contains(victim);
            Instant at = Instant.now();
            long startNanos = System.nanoTime();
            outage.begin(cluster, victim, "sg" + group);
            TimeUnit.NANOSECONDS.sleep(
                    Math.max(0, startNanos + OBSERVATION_PERIOD.toNanos() - System.nanoTime()));
            event = new Event(group, wasRaftLeader, standby, at, startNanos, System.nanoTime());
        } finally {
            writers.forEach(AvailabilityProbe::close);
            readers.forEach(AvailabilityProbe::close);
            searchers.forEach(AvailabilityProbe::close);
            outage.end(victim);
        }
        return summarize(writers, readers, searchers.getFirst(), event);
    }

    /** Waits for a healthy cluster and selects the node for the outage. */
    private static Member victim(LiveCluster cluster, Outage outage) {
        await().atMost(TIMEOUT).until(() -> cluster.healthProblems().isEmpty());
        Member victim =
                switch (outage.victim()) {
                    case LEADING_COORDINATOR -> cluster.leader();
                    case STANDBY_COORDINATOR -> cluster.withRole(outage.victim()).getFirst();
                    case REPLICA -> {
                        List<Member> raftLeaders = cluster.withRole(Fault.Victim.RAFT_LEADER);
                        yield cluster.withRole(outage.victim()).stream()
                                .filter(replica -> !raftLeaders.contains(replica))
                                .findFirst()
                                .orElseThrow();
                    }
                    default -> cluster.primary(outage, TIMEOUT);
                };
        await().atMost(TIMEOUT).until(() -> cluster.healthProblems().isEmpty());
        return victim;
    }

    private static Round summarize(
            List<AvailabilityProbe> writers,
            List<AvailabilityProbe> readers,
            AvailabilityProbe searcher,
            Event event) {
        double writes = 0;
        double reads = 0;
        double others = 0;
        for (int i = 0; i < writers.size(); i++) {
            boolean affected = event.group < 0 || event.group == i;
            if (affected) {
                writes = Math.max(writes, writers.get(i).gap(event.startNanos, event.endNanos));
                reads = Math.max(reads, readers.get(i).gap(event.startNanos, event.endNanos));
            } else {
                others = Math.max(others, writers.get(i).gap(event.startNanos, event.endNanos));
            }
        }
        List<AvailabilityProbe> all = new ArrayList<>(writers);
        all.addAll(readers);
        all.add(searcher);
        double longest =
                all.stream().mapToDouble(AvailabilityProbe::longestLatencySeconds).max().orElse(0);
        return new Round(
                event.at,
                event.wasRaftLeader,
                event.standby,
                writes,
                reads,
                searcher.gap(event.startNanos, event.endNanos),
                others,
                longest,
                all.stream().flatMap(client -> client.failures().stream()).toList());
    }

    private long nextIdInGroup(String group) {
        return LongStream.generate(nextId::getAndIncrement)
                .filter(id -> rowGroups.groupOf(id).equals(group))
                .findFirst()
                .orElseThrow();
    }

    private AvailabilityProbe.Request write(String group) {
        return new AvailabilityProbe.Request("/upsert", row(nextIdInGroup(group)));
    }

    private static Map<String, ?> row(long id) {
        return rows(List.of(id));
    }

    private static Map<String, ?> rows(List<Long> ids) {
        return Map.of(
                "database_name",
                DATABASE,
                "collection_name",
                COLLECTION,
                "ids",
                ids,
                "vectors",
                ids.stream().map(id -> List.of(id.floatValue())).toList());
    }

    private static AvailabilityProbe.Request read(long id) {
        return new AvailabilityProbe.Request(
                "/read_by_only_id",
                Map.of("database_name", DATABASE, "collection_name", COLLECTION, "id", id));
    }

    private static AvailabilityProbe.Request search() {
        return new AvailabilityProbe.Request(
                "/search",
                Map.of(
                        "database_name",
                        DATABASE,
                        "collection_name",
                        COLLECTION,
                        "vector",
                        List.of(1),
                        "k",
                        1));
    }

    /** Prints the gaps as a table. If the run was aborted, the missing rounds count as failed. */
    @AfterAll
    static void printTable() {
        System.out.println(
                "| outage | rounds | as Raft leader | target | over target | write gap (max;"
                        + " median) | read gap | search gap | write gap in other groups | failed"
                        + " requests |");
        System.out.println("|---|---|---|---|---|---|---|---|---|---|");
        ROUNDS.forEach((outage, rounds) -> System.out.println(tableRow(outage, rounds)));
        long passed =
                ROUNDS.entrySet().stream()
                        .mapToLong(entry ->
                                entry.getValue().stream()
                                        .filter(round -> round.passes(entry.getKey()))
                                        .count())
                        .sum();
        System.out.println(passed + " passed, " + (planned - passed) + " failed");
    }

    private static String tableRow(Outage outage, List<Round> rounds) {
        return String.format(
                Locale.ROOT,
                "| %s | %d | %d | %.1f s | %d | %s | %s | %s | %s | %d |",
                outage,
                rounds.size(),
                rounds.stream().filter(Round::wasRaftLeader).count(),
                outage.gapMaxSeconds(),
                rounds.stream().filter(round -> round.exceedsTarget(outage)).count(),
                gaps(rounds, Round::writes),
                gaps(rounds, Round::reads),
                gaps(rounds, Round::searches),
                outage.affectsCoordinator() ? "-" : gaps(rounds, Round::others),
                rounds.stream().mapToInt(round -> round.failures().size()).sum());
    }

    /** Formats the longest and the median gap. */
    private static String gaps(List<Round> rounds, ToDoubleFunction<Round> gap) {
        double[] sorted = rounds.stream().mapToDouble(gap).sorted().toArray();
        double median = (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
        return String.format(Locale.ROOT, "%.2f; %.2f s", sorted[sorted.length - 1], median);
    }
}
