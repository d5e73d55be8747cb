package io.lynse.tests.processes.monitoring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.testkit.process.Node;
import io.lynse.testkit.process.Repository;
import io.lynse.tests.processes.ReplicatedGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.awaitility.core.ConditionTimeoutException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Checks that each alert fires during its fault and resolves afterwards. A real Prometheus monitors the cluster with our rules, with shortened durations. Run it with {@code mvn -Palerts verify}. {@link MonitoringE2E} tests the real durations with promtool. */
class AlertsRun {

    private static final Duration PATIENCE = Duration.ofSeconds(180);
    private static final Duration LOOK = Duration.ofMillis(500);

    /** The alerts that no external fault can trigger, with the reason. */
    private static final Map<String, String> NOT_HERE = Map.of("LynseMembersDiffer",
            "no external fault writes a wrong row with a valid checksum; DivergenceIT injects one into a replica, and alerts-test.yaml tests the rule");

    /**
     * A fault and the alerts that it must trigger.
     *
     * @param meanwhile repeated at every poll until all of the alerts have fired
     * @param after ends the fault
     */
    private record Fault(String what, List<String> alerts, ReplicatedGroup.Steps begin, ReplicatedGroup.Steps meanwhile, ReplicatedGroup.Steps after) {}

    private final Map<String, String> told = new TreeMap<>();
    private final Set<String> failed = new TreeSet<>();

    @Test
    void everyAlertFiresInItsFaultAndIsOverAfterwards() throws IOException {
        QuickRules rules = QuickRules.of(Files.readString(Repository.root().resolve("helm/lynse/monitoring/alerts.yaml")));
        try (var cluster = new WatchedCluster(Repository.freshFolder("alerts")); var prometheus = Prometheus.start(cluster.scrapedWith(rules))) {
            cluster.start();
            List<Fault> faults = faults(cluster);
            assertThat(Stream.concat(faults.stream().flatMap(fault -> fault.alerts().stream()), NOT_HERE.keySet().stream()))
                    .as("every alert has its fault").containsExactlyInAnyOrderElementsOf(rules.alerts());
            for (Fault fault : faults) befall(cluster, prometheus, fault);
        }
        System.out.println("| alert | fault | fired after | resolved after |\n|---|---|---|---|");
        told.values().forEach(System.out::println);
        NOT_HERE.forEach((alert, reason) -> System.out.println("skipped: " + alert + ": " + reason));
        System.out.println(told.size() - failed.size() + " passed, " + failed.size() + " failed, " + NOT_HERE.size() + " skipped");
        assertThat(failed).isEmpty();
    }

    private static List<Fault> faults(WatchedCluster cluster) throws IOException {
        ReplicatedGroup.Steps nothing = () -> {};
        Node replica = cluster.replica();
        var paused = new ArrayList<Node>();
        ReplicatedGroup.Steps resume = () -> {
            for (Node node : paused) node.resume();
            paused.clear();
        };
        return List.of(
                new Fault("a replica is killed", List.of("LynseShardDown", "LynseShardUnhealthy", "LynseReplicaStale", "LynseGroupWithoutReplica", "LynseMetadataDegraded"),
                        replica::kill, cluster::writeARow, () -> replica.start().awaitReady()),
                new Fault("a primary hangs", List.of("LynsePrimaryEpochChanged"), () -> pause(paused, cluster.primary()), nothing, resume),
                new Fault("the only node of a group hangs", List.of("LynseGroupWithoutPrimary", "LynseSlowQueries", "LynseRequestsFail", "LynseRequestMemoryShort"),
                        () -> pause(paused, cluster.loner()), cluster::clientsTry, resume),
                new Fault("two of three owners hang", List.of("LynseMetadataStuck", "LynseNoLeader"),
                        () -> pause(paused, cluster.loner(), cluster.replica()), nothing, resume),
                new Fault("the leading coordinator hangs", List.of("LynseCoordinatorDown", "LynseLeaderChanged"), () -> pause(paused, cluster.leader()), nothing, resume),
                new Fault("all coordinators hang", List.of("LynseNoCoordinator"), () -> pause(paused, cluster.standby(), cluster.leader()), nothing, resume),
                new Fault("a replica is rebuilt from a throttled snapshot", List.of("LynseCopyGivenUp", "LynseReplicaLags"),
                        () -> cluster.rebuild(cluster.replica()), cluster::writeARow, nothing),
                new Fault("a byte of the catalog is corrupt", List.of("LynseCopyDamaged", "LynseShardNotReady"),
                        () -> cluster.restartLoner(() -> cluster.flip("catalog"), Map.of()), nothing, () -> cluster.healLoner(() -> cluster.flip("catalog"))),
                new Fault("a byte of a collection is corrupt, and free disk space is below the soft limit", List.of("LynseCollectionUnavailable", "LynseDiskLow"),
                        () -> cluster.restartLoner(() -> cluster.flip("segments_"), marks("900TB", "1MB")), nothing,
                        () -> cluster.healLoner(() -> cluster.flip("segments_"))),
                new Fault("free disk space is below the hard limit", List.of("LynseDiskFull"),
                        () -> cluster.restartLoner(nothing, marks("900TB", "800TB")), nothing, () -> cluster.healLoner(nothing)));
    }

    private static void pause(Collection<Node> paused, Node... nodes) throws IOException {
        for (Node node : nodes) {
            node.pause();
            paused.add(node);
        }
    }

    private static Map<String, String> marks(String soft, String hard) {
        return Map.of("LYNSE_DISK_SOFT_FREE", soft, "LYNSE_DISK_HARD_FREE", hard);
    }

    /** Checks that the fault's alerts are inactive before it, fire during it, and resolve after it. */
    private void befall(WatchedCluster cluster, Prometheus prometheus, Fault fault) throws IOException {
        await("the cluster is healthy before: " + fault.what()).atMost(PATIENCE).pollInterval(LOOK).ignoreExceptionsInstanceOf(IOException.class).until(cluster::isWell);
        var left = new TreeSet<>(fault.alerts());
        await("no alert fires before: " + fault.what()).atMost(PATIENCE).pollInterval(LOOK).until(() -> firing(prometheus).stream().noneMatch(left::contains));
        System.out.println(fault.what());
        var fired = new TreeMap<String, Double>();
        fault.begin().run();
        long begun = System.nanoTime();
        look(left, () -> {
            fault.meanwhile().run();
            for (String alert : firing(prometheus)) if (left.remove(alert)) fired.put(alert, seconds(begun));
        });
        fault.after().run();
        long ended = System.nanoTime();
        var over = new TreeMap<String, Double>();
        var still = new TreeSet<>(fired.keySet());
        look(still, () -> {
            if (!prometheus.reachesAll()) return; // a node that is not up yet reports no metrics, which would look like a resolved alert
            Set<String> now = firing(prometheus);
            for (String alert : List.copyOf(still)) {
                if (now.contains(alert)) continue;
                still.remove(alert);
                over.put(alert, seconds(ended));
            }
        });
        failed.addAll(left);
        failed.addAll(still);
        for (String alert : fault.alerts()) told.put(alert, "| %s | %s | %s | %s |".formatted(alert, fault.what(), told(fired.get(alert)), told(over.get(alert))));
    }

    private static void look(Set<String> left, ReplicatedGroup.Steps steps) {
        try {
            await().atMost(PATIENCE).pollInterval(LOOK).until(() -> {
                steps.run();
                return left.isEmpty();
            });
        } catch (ConditionTimeoutException late) {
            System.out.println("FAILED: still waiting for " + left);
        }
    }

    private static Set<String> firing(Prometheus prometheus) throws IOException {
        var firing = new TreeSet<String>();
        prometheus.get("/api/v1/alerts").path("alerts").forEach(alert -> {
            if (alert.path("state").asString().equals("firing")) firing.add(alert.at("/labels/alertname").asString());
        });
        return firing;
    }

    private static double seconds(long since) {
        return (System.nanoTime() - since) / 1e9;
    }

    private static String told(@Nullable Double seconds) {
        return seconds == null ? "**never**" : "%.0f s".formatted(seconds);
    }
}
