package io.lynse.coordinator.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;

import io.lynse.coordinator.health.ClusterHealth;
import io.lynse.coordinator.health.IdleDetector;
import io.lynse.coordinator.health.NodeBreaker;
import io.lynse.coordinator.health.NodeProbe;
import io.lynse.coordinator.health.PendingAlarms;
import io.lynse.coordinator.health.ProbeResult;
import io.lynse.coordinator.lease.FixedLeadership;
import io.lynse.coordinator.metadata.InMemoryAuthority;
import io.lynse.coordinator.shardclient.FakeShard;
import io.lynse.coordinator.shardclient.HostedClusters;
import io.lynse.coordinator.shardclient.ShardClients;
import io.lynse.coordinator.shardclient.control.GroupAssignment;
import io.lynse.coordinator.status.NodeState;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.Durability;
import io.lynse.metadata.LeaseEpoch;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.row.HybridClock;
import io.lynse.tls.Tls;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;

/** Uses a group of one node. */
class MonitorSchedulerTest {

    // in-process server names are global to the JVM.
    private static final String NODE = "http://heartbeat:1";
    private static final String COORDINATOR = "http://coordinator:1";
    private static final Duration LONG = Duration.ofMinutes(1);
    private static final int PROBES = 40;

    private final AtomicInteger probes = new AtomicInteger();
    private final AtomicInteger attempts = new AtomicInteger();
    private final ClusterHealth health = new ClusterHealth();

    /** Each attempt reads the metadata and logs a warning, and the failure can persist for days. */
    @Test
    void failedReconciliationBacksOff() {
        try (var _ = new FakeShard(NODE, "node");
                var shards = ShardClients.overChannels(FakeShard::channel)) {
            NodeProbe probe = NodeProbe.over(shards, Tls.NONE);
            NodeProbe counted =
                    (uri, assignment, _) -> {
                        probes.incrementAndGet();
                        return probe.probe(uri, assignment, LONG);
                    };
            try (var scheduler =
                    new MonitorScheduler(
                            context(counted, shards, LONG),
                            NodeBreaker.registry(3),
                            _ -> fail(),
                            new GroupMonitorCore.Settings(Duration.ofMillis(20), true))) {
                scheduler.start();
                await().atMost(LONG).until(() -> attempts.get() > 0);
                int before = probes.get();
                await().atMost(LONG).until(() -> probes.get() >= before + PROBES);
                assertThat(attempts.get())
                        .as("one attempt, or a few if the machine paused")
                        .isLessThan(PROBES / 4);
            }
        }
    }

    @Test
    void idleClusterOmitsProbesOfAnEmptyGroupUntilARequestFails() {
        try (var _ = new FakeShard(NODE, "node");
                var shards = ShardClients.overChannels(FakeShard::channel)) {
            NodeProbe probe = NodeProbe.over(shards, Tls.NONE);
            NodeProbe counted =
                    (uri, assignment, _) -> {
                        probes.incrementAndGet();
                        return probe.probe(uri, assignment, LONG);
                    };
            MonitorContext context = context(counted, shards, LONG);
            var interval = Duration.ofMillis(20);
            try (var scheduler =
                    new MonitorScheduler(
                            context,
                            NodeBreaker.registry(3),
                            _ -> {},
                            new GroupMonitorCore.Settings(interval, true))) {
                scheduler.start();
                var poll = new IdleDetector.Poll(1, LeaseEpoch.NONE, Map.of());
                long neverExpires = System.nanoTime() + Duration.ofDays(1).toNanos();
                await().atMost(LONG)
                        .during(interval.multipliedBy(PROBES))
                        .until(() -> {
                            health.idleDetector().record(poll, neverExpires);
                            return probes.getAndSet(0) == 0;
                        });

                context.alarms().reportNode(NODE);

                await().atMost(LONG).until(() -> probes.get() >= PROBES);
            }
        }
    }

    /** Each probe of the hung node takes a full interval, so the monitor is never idle. */
    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void hungNodeDoesNotBlockStartup() {
        NodeProbe hanging =
                (_, _, timeout) -> {
                    try {
                        Thread.sleep(timeout);
                    } catch (InterruptedException stopped) {
                        Thread.currentThread().interrupt();
                    }
                    return new ProbeResult.Unresponsive("timed out");
                };
        var interval = Duration.ofMillis(50);
        try (var shards = ShardClients.overChannels(FakeShard::channel);
                var scheduler =
                        new MonitorScheduler(
                                context(hanging, shards, interval.multipliedBy(3)),
                                NodeBreaker.registry(3),
                                _ -> fail(),
                                new GroupMonitorCore.Settings(interval, true))) {
            scheduler.start();
            assertThat(health.node(NODE))
                    .hasValueSatisfying(node -> assertThat(node.isHealthy()).isFalse());
        }
    }

    @Test
    void groupsProbeTogetherAndAMemberThatHasNotOpenedIsNotSuspect() {
        ClusterImage image =
                ClusterImage.initial(
                        "cluster", 64, 4, 1, List.of("a:9400"), List.of(HostedClusters.host("a")));
        var batchSizes = new CopyOnWriteArrayList<Integer>();
        var unopened =
                new NodeProbe() {
                    @Override
                    public ProbeResult probe(
                            String uri, GroupAssignment assignment, Duration timeout) {
                        return new ProbeResult.Unresponsive("not running");
                    }

                    @Override
                    public void startAll(List<Request> requests, Duration timeout) {
                        batchSizes.add(requests.size());
                        NodeProbe.super.startAll(requests, timeout);
                    }
                };
        try (var shards = ShardClients.overChannels(FakeShard::channel);
                var scheduler =
                        new MonitorScheduler(
                                context(image, unopened, shards, LONG),
                                NodeBreaker.registry(3),
                                _ -> fail(),
                                new GroupMonitorCore.Settings(LONG, true))) {
            scheduler.start();

            assertThat(batchSizes).containsExactly(4);
            for (ShardGroupImage group : image.groups().values()) {
                assertThat(health.node(group.primary().uri()).orElseThrow().state())
                        .isEqualTo(NodeState.UNKNOWN);
            }
        }
    }

    @Test
    void probeThatAShutdownInterruptsLogsNoError() throws InterruptedException {
        var blocking = new AtomicBoolean();
        var blockedProbe = new AtomicReference<@Nullable Thread>();
        NodeProbe probe =
                (_, _, _) -> {
                    if (!blocking.get()) return new ProbeResult.Unresponsive("timed out");
                    blockedProbe.set(Thread.currentThread());
                    try {
                        new CountDownLatch(1).await();
                    } catch (InterruptedException stopped) {
                        Thread.currentThread().interrupt();
                    }
                    throw new IllegalStateException("the transport is closed");
                };
        var interval = Duration.ofMillis(20);
        var logger = (Logger) LoggerFactory.getLogger(GroupMonitor.class);
        var appender = new ListAppender<ILoggingEvent>();
        appender.start();
        logger.addAppender(appender);
        try (var shards = ShardClients.overChannels(FakeShard::channel)) {
            try (var scheduler =
                    new MonitorScheduler(
                            context(probe, shards, interval.multipliedBy(3)),
                            NodeBreaker.registry(3),
                            _ -> fail(),
                            new GroupMonitorCore.Settings(interval, true))) {
                scheduler.start();
                blocking.set(true);
                await().atMost(LONG).until(() -> blockedProbe.get() != null);
            }
            assertThat(Objects.requireNonNull(blockedProbe.get()).join(LONG)).isTrue();
        } finally {
            logger.detachAppender(appender);
        }
        assertThat(appender.list).noneMatch(event -> event.getLevel().equals(Level.ERROR));
    }

    private MonitorContext context(NodeProbe probe, ShardClients shards, Duration detectionTime) {
        var group =
                new ShardGroupImage(
                        new ShardGroupId("sg0"),
                        new MemberImage(NODE, null),
                        new Epoch(1),
                        1,
                        List.of());
        return context(
                ClusterImage.initial("cluster", 8, Durability.DEFAULT, List.of(group)),
                probe,
                shards,
                detectionTime);
    }

    private MonitorContext context(
            ClusterImage image, NodeProbe probe, ShardClients shards, Duration detectionTime) {
        var authority = new InMemoryAuthority(image);
        var promotions = new PromotionStats();
        return new MonitorContext(
                authority,
                FixedLeadership.alone(),
                new RecordingPeers(),
                probe,
                new Switchover(authority, shards, promotions, COORDINATOR),
                promotions,
                health,
                new HybridClock(System::currentTimeMillis),
                new PendingAlarms(health),
                COORDINATOR,
                detectionTime);
    }

    private void fail() {
        attempts.incrementAndGet();
        throw new IllegalStateException("simulated reconciliation failure");
    }
}
