package io.lynse.tests.processes.monitoring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.testkit.process.Node;
import io.lynse.testkit.process.Repository;
import io.lynse.tests.faults.SlowDisk;
import io.lynse.tests.processes.ReplicatedGroup;

import org.awaitility.core.ConditionTimeoutException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Checks that each alert fires during its fault and resolves afterwards. A real Prometheus monitors
 * the cluster with our rules, with shortened durations. Run it with {@code mvn -Palerts verify}.
 * {@link MonitoringE2E} tests the real durations with promtool.
 */
class AlertsRun {

    private static final Duration TIMEOUT = Duration.ofSeconds(180);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    /** The alerts that this run does not trigger, with the reason. */
    private static final Map<String, String> SKIPPED_ALERTS =
            Map.ofEntries(
                    Map.entry(
                            "LynseMembersDiffer",
                            "no external fault writes a wrong row with a valid checksum;"
                                + " DivergenceIT injects one into a replica, and alerts-test.yaml"
                                + " tests the rule"),
                    Map.entry("LynseNodeDown", "needs equal nodes; EqualNodeAlertsE2E triggers it"),
                    Map.entry(
                            "LynseGroupLacksMembers",
                            "needs equal nodes; EqualNodeAlertsE2E triggers it"),
                    Map.entry(
                            "LynseNodeNotReady",
                            "needs equal nodes; alerts-test.yaml tests the rule"),
                    Map.entry(
                            "LynseMemberNotRunning",
                            "needs equal nodes; alerts-test.yaml tests the rule"),
                    Map.entry(
                            "LynseMoveStuck", "needs equal nodes; alerts-test.yaml tests the rule"),
                    Map.entry(
                            "LynseDrainStuck",
                            "needs equal nodes; alerts-test.yaml tests the rule"),
                    Map.entry(
                            "LynseLogQueriesRejected",
                            "this run sends no log traffic; alerts-test.yaml tests the rule"),
                    Map.entry(
                            "LynseLogQueriesIncomplete",
                            "this run sends no log traffic; alerts-test.yaml tests the rule"),
                    Map.entry(
                            "LynseLogEventsRefused",
                            "this run sends no log traffic; alerts-test.yaml tests the rule"),
                    Map.entry(
                            "LynseQuotaExceeded",
                            "this run has no keys file; alerts-test.yaml tests the rule"),
                    Map.entry(
                            "LynseKeysReloadFailed",
                            "this run has no keys file; alerts-test.yaml tests the rule"),
                    Map.entry(
                            "LynseKeysDiffer",
                            "this run has no keys file; alerts-test.yaml tests the rule"),
                    Map.entry(
                            "LynseOidcRefreshFailed",
                            "this run has no OIDC provider; alerts-test.yaml tests the rule"),
                    Map.entry(
                            "LynseTlsReloadFailed",
                            "this run has no TLS; alerts-test.yaml tests the rule"),
                    Map.entry(
                            "LynseCertificateExpiring",
                            "this run has no TLS; alerts-test.yaml tests the rule"),
                    Map.entry(
                            "LynseCapacityNearLimit",
                            "this run fills no limit; CapacityRefusalIT checks the metric, and"
                                    + " alerts-test.yaml tests the rule"),
                    Map.entry(
                            "LynseReshardingFailing",
                            "this run has no resharding; alerts-test.yaml tests the rule"),
                    Map.entry(
                            "LynseUploadsFailing",
                            "this run has no object store; alerts-test.yaml tests the rule"),
                    Map.entry(
                            "LynseRestorePointOld",
                            "this run has no object store; alerts-test.yaml tests the rule"));

    /**
     * A fault and the alerts that it must trigger.
     *
     * @param meanwhile repeated at every poll until all of the alerts have fired
     * @param after ends the fault
     */
    private record Fault(
            String description,
            List<String> alerts,
            ReplicatedGroup.Steps begin,
            ReplicatedGroup.Steps meanwhile,
            ReplicatedGroup.Steps after) {}

    private final Map<String, String> report = new TreeMap<>();
    private final Set<String> failed = new TreeSet<>();

    @Test
    void everyAlertFiresDuringItsFaultAndResolves() throws IOException {
        ShortenedAlertRules rules =
                ShortenedAlertRules.of(
                        Files.readString(
                                Repository.root().resolve("helm/lynse/monitoring/alerts.yaml")));
        try (var cluster = new AlertsCluster(Repository.freshDirectory("alerts"));
                var prometheus = Prometheus.start(cluster.writePrometheusConfig(rules))) {
            cluster.start();
            List<Fault> faults = faults(cluster);
            assertThat(
                            Stream.concat(
                                    faults.stream().flatMap(fault -> fault.alerts().stream()),
                                    SKIPPED_ALERTS.keySet().stream()))
                    .as("every alert has its fault")
                    .containsExactlyInAnyOrderElementsOf(rules.alerts());
            for (Fault fault : faults) checkFault(cluster, prometheus, fault);
        }
        System.out.println("| alert | fault | fired after | resolved after |\n|---|---|---|---|");
        report.values().forEach(System.out::println);
        SKIPPED_ALERTS.forEach(
                (alert, reason) -> System.out.println("skipped: " + alert + ": " + reason));
        System.out.println(
                report.size()
                        - failed.size()
                        + " passed, "
                        + failed.size()
                        + " failed, "
                        + SKIPPED_ALERTS.size()
                        + " skipped");
        assertThat(failed).isEmpty();
    }

    private static List<Fault> faults(AlertsCluster cluster) throws IOException {
        ReplicatedGroup.Steps nothing = () -> {};
        Node replica = cluster.replica();
        SlowDisk disk = SlowDisk.compile(cluster.directory());
        var paused = new ArrayList<Node>();
        ReplicatedGroup.Steps resume =
                () -> {
                    for (Node node : paused) node.resume();
                    paused.clear();
                };
        return List.of(
                new Fault(
                        "a replica is killed",
                        List.of(
                                "LynseShardDown",
                                "LynseShardUnhealthy",
                                "LynseReplicaStale",
                                "LynseGroupWithoutReplica",
                                "LynseMetadataDegraded"),
                        replica::kill,
                        cluster::writeRowsAsync,
                        () -> replica.start().awaitReady()),
                new Fault(
                        "a primary hangs",
                        List.of("LynsePrimaryEpochChanged"),
                        () -> pause(paused, cluster.primary()),
                        nothing,
                        resume),
                new Fault(
                        "the only node of a group hangs",
                        List.of(
                                "LynseGroupWithoutPrimary",
                                "LynseSlowQueries",
                                "LynseRequestsFail",
                                "LynseRequestMemoryShort"),
                        () -> pause(paused, cluster.singleMember()),
                        cluster::sendLoadAsync,
                        resume),
                new Fault(
                        "two of three owners hang",
                        List.of("LynseMetadataStuck", "LynseNoLeader"),
                        () -> pause(paused, cluster.singleMember(), cluster.replica()),
                        nothing,
                        resume),
                new Fault(
                        "the leading coordinator hangs",
                        List.of("LynseCoordinatorDown", "LynseLeaderChanged"),
                        () -> pause(paused, cluster.leader()),
                        nothing,
                        resume),
                new Fault(
                        "all coordinators hang",
                        List.of("LynseNoCoordinator"),
                        () -> pause(paused, cluster.standby(), cluster.leader()),
                        nothing,
                        resume),
                new Fault(
                        "a replica is rebuilt from a throttled snapshot",
                        List.of("LynseCopyGivenUp", "LynseReplicaLags"),
                        () -> cluster.rebuild(cluster.replica()),
                        cluster::writeRowsAsync,
                        nothing),
                new Fault(
                        "a byte of the catalog is corrupt",
                        List.of("LynseCopyDamaged", "LynseShardNotReady"),
                        () ->
                                cluster.restartSingleMember(
                                        () -> cluster.flipBit("catalog"), Map.of()),
                        nothing,
                        () -> cluster.restoreSingleMember(() -> cluster.flipBit("catalog"))),
                new Fault(
                        "a byte of a collection is corrupt, and free disk space is below the soft"
                                + " limit",
                        List.of("LynseCollectionUnavailable", "LynseDiskLow"),
                        () ->
                                cluster.restartSingleMember(
                                        () -> cluster.flipBit("segments_"),
                                        diskLimits("900TB", "1MB")),
                        nothing,
                        () -> cluster.restoreSingleMember(() -> cluster.flipBit("segments_"))),
                new Fault(
                        "each fsync takes 400 ms longer",
                        List.of("LynseDiskSlow"),
                        () -> {
                            cluster.restartSingleMember(nothing, disk.environment());
                            cluster.singleMember().awaitReady();
                            disk.slowDown();
                        },
                        cluster::writeRowsAsync,
                        disk::restore),
                new Fault(
                        "free disk space is below the hard limit",
                        List.of("LynseDiskFull"),
                        () -> cluster.restartSingleMember(nothing, diskLimits("900TB", "800TB")),
                        nothing,
                        () -> cluster.restoreSingleMember(nothing)));
    }

    private static void pause(Collection<Node> paused, Node... nodes) throws IOException {
        for (Node node : nodes) {
            node.pause();
            paused.add(node);
        }
    }

    private static Map<String, String> diskLimits(String soft, String hard) {
        return Map.of("LYNSE_DISK_SOFT_FREE", soft, "LYNSE_DISK_HARD_FREE", hard);
    }

    /**
     * Checks that the fault's alerts are inactive before it, fire during it, and resolve after it.
     */
    private void checkFault(AlertsCluster cluster, Prometheus prometheus, Fault fault)
            throws IOException {
        await("the cluster is healthy before: " + fault.description())
                .atMost(TIMEOUT)
                .pollInterval(POLL_INTERVAL)
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(cluster::isHealthy);
        var pending = new TreeSet<>(fault.alerts());
        await("no alert fires before: " + fault.description())
                .atMost(TIMEOUT)
                .pollInterval(POLL_INTERVAL)
                .until(() -> firing(prometheus).stream().noneMatch(pending::contains));
        System.out.println(fault.description());
        var fired = new TreeMap<String, Double>();
        fault.begin().run();
        long start = System.nanoTime();
        pollUntilEmpty(
                pending,
                () -> {
                    fault.meanwhile().run();
                    for (String alert : firing(prometheus)) {
                        if (pending.remove(alert)) fired.put(alert, seconds(start));
                    }
                });
        fault.after().run();
        long ended = System.nanoTime();
        var resolved = new TreeMap<String, Double>();
        var unresolved = new TreeSet<>(fired.keySet());
        pollUntilEmpty(
                unresolved,
                () -> {
                    // A node that is not up yet reports no metrics, which would look like a
                    // resolved alert.
                    if (!prometheus.allTargetsUp()) return;
                    Set<String> now = firing(prometheus);
                    for (String alert : List.copyOf(unresolved)) {
                        if (now.contains(alert)) continue;
                        unresolved.remove(alert);
                        resolved.put(alert, seconds(ended));
                    }
                });
        failed.addAll(pending);
        failed.addAll(unresolved);
        for (String alert : fault.alerts()) {
            report.put(
                    alert,
                    "| %s | %s | %s | %s |"
                            .formatted(
                                    alert,
                                    fault.description(),
                                    report(fired.get(alert)),
                                    report(resolved.get(alert))));
        }
    }

    private static void pollUntilEmpty(Set<String> pending, ReplicatedGroup.Steps steps) {
        try {
            await().atMost(TIMEOUT)
                    .pollInterval(POLL_INTERVAL)
                    .until(() -> {
                        steps.run();
                        return pending.isEmpty();
                    });
        } catch (ConditionTimeoutException late) {
            System.out.println("FAILED: still waiting for " + pending);
        }
    }

    static Set<String> firing(Prometheus prometheus) throws IOException {
        var firing = new TreeSet<String>();
        prometheus
                .get("/api/v1/alerts")
                .path("alerts")
                .forEach(alert -> {
                    if (alert.path("state").asString().equals("firing")) {
                        firing.add(alert.at("/labels/alertname").asString());
                    }
                });
        return firing;
    }

    private static double seconds(long since) {
        return (System.nanoTime() - since) / 1e9;
    }

    private static String report(@Nullable Double seconds) {
        return seconds == null ? "**never**" : String.format(Locale.ROOT, "%.0f s", seconds);
    }
}
