package io.lynse.coordinator.lease;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;

import io.lynse.coordinator.metadata.InMemoryAuthority;
import io.lynse.coordinator.status.CoordinatorRole;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.Command;
import io.lynse.metadata.CoordinatorImage;
import io.lynse.metadata.Decision;
import io.lynse.metadata.Durability;
import io.lynse.metadata.LeaseEpoch;
import io.lynse.metadata.LeaseImage;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.request.Deadline;
import io.lynse.model.version.FormatLevel;

import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Tests coordinators that share metadata and a fake clock. A lease lasts 5 s, of which the holder
 * uses 4 s.
 */
class LeaseElectorTest {

    private static final LeaseEpoch FIRST = LeaseEpoch.NONE.next();

    private long now;
    private final InMemoryAuthority metadata =
            new InMemoryAuthority(
                    ClusterImage.initial(
                            "cluster-1",
                            8,
                            Durability.DEFAULT,
                            List.of(
                                    new ShardGroupImage(
                                            new ShardGroupId("sg0"),
                                            new MemberImage("http://a:1", null),
                                            new Epoch(1),
                                            1,
                                            List.of()))));
    private final LeaseElector c1 = newController("c1", "x");
    private final LeaseElector c2 = newController("c2", "y");

    @Test
    void singleCoordinatorAnnouncesItselfAndBecomesLeader() {
        pollUntilIdle(c1);
        assertThat(metadata.commands())
                .containsExactly(
                        new Command.AnnounceCoordinator(
                                holder("c1", "x"), "http://c1:1", FormatLevel.CURRENT.number()),
                        new Command.AcquireLease(holder("c1", "x"), LeaseEpoch.NONE, 0));
        assertThat(c1.heldLease()).contains(FIRST);
        assertThat(c1.status().role()).isEqualTo(CoordinatorRole.SINGLE);
        assertThat(c1.status().leader())
                .isNotNull()
                .satisfies(leader -> {
                    assertThat(leader.id()).isEqualTo("c1");
                    assertThat(leader.uri()).isEqualTo("http://c1:1");
                    assertThat(leader.self()).isTrue();
                    assertThat(Duration.between(leader.updatedAt(), leader.expiresAt()))
                            .isEqualTo(Duration.ofSeconds(5));
                });
    }

    /**
     * Other coordinators could not find an unregistered leader. It takes a slot once the others
     * have long been inactive.
     */
    @Test
    void unregisteredCoordinatorDoesNotBecomeLeader() {
        for (int i = 0; i < Decision.COORDINATORS_MAX; i++) {
            metadata.propose(
                    new Command.AnnounceCoordinator(holder("other" + i, "x"), "http://other:1"),
                    deadline());
        }
        pollUntilIdle(c1);
        assertThat(c1.heldLease()).isEmpty();
        assertThat(metadata.image().lease()).isEqualTo(LeaseImage.NONE);
        assertThat(c1.noLeaderError().message())
                .contains(
                        "the cluster already has the maximum of "
                                + Decision.COORDINATORS_MAX
                                + " coordinators");
        advanceSeconds(49.9);
        pollUntilIdle(c1);
        assertThat(c1.heldLease()).isEmpty();
        assertThat(metadata.image().coordinators()).hasSize(Decision.COORDINATORS_MAX);
        advanceSeconds(0.1);
        pollUntilIdle(c1);
        advanceSeconds(2);
        pollUntilIdle(c1);
        assertThat(c1.heldLease()).isPresent();
        assertThat(c1.noLeaderError().message())
                .isEqualTo("no active coordinator leader is available");
    }

    @Test
    void theSecondStandsByAndKnowsWhereTheLeaderIs() {
        pollUntilIdle(c1, c2, c1);
        assertThat(c1.status().role()).isEqualTo(CoordinatorRole.LEADER);
        assertThat(c2.status().role()).isEqualTo(CoordinatorRole.STANDBY);
        assertThat(c2.awaitLeader(Deadline.after(Duration.ZERO)))
                .isNotNull()
                .satisfies(leader -> {
                    assertThat(leader.uri()).isEqualTo("http://c1:1");
                    assertThat(leader.self()).isFalse();
                });
    }

    @Test
    void steadyStateNeedsFewProposals() {
        pollUntilIdle(c1, c2);
        int before = metadata.commands().size();
        for (int tenth = 0; tenth < 150; tenth++) {
            advanceSeconds(0.1);
            pollUntilIdle(c1, c2);
        }
        assertThat(c1.heldLease()).contains(FIRST);
        // Over 15 s, expect one renewal per second and three announcements per lease from the
        // standby.
        assertThat(metadata.commands().size() - before).isBetween(20, 25);
    }

    @Test
    void idleClusterHalvesTheRenewals() {
        var idle = new AtomicBoolean(true);
        c1.useHostPolls(_ -> true, idle::get);
        pollUntilIdle(c1);

        assertThat(proposalsInSeconds(20)).isEqualTo(10);
        idle.set(false);
        assertThat(proposalsInSeconds(20)).isEqualTo(20);
        assertThat(c1.heldLease()).contains(FIRST);
    }

    @Test
    void idleClusterDelaysNoTakeover() {
        c1.useHostPolls(_ -> true, () -> true);
        c2.useHostPolls(_ -> true, () -> true);
        pollUntilIdle(c1, c2);

        advanceSeconds(2);
        pollUntilIdle(c1, c2);
        advanceSeconds(4.5);
        pollUntilIdle(c2);
        assertThat(c2.heldLease()).isEmpty();

        advanceSeconds(0.5);
        pollUntilIdle(c2);
        assertThat(c2.heldLease()).contains(FIRST.next());
    }

    private int proposalsInSeconds(int seconds) {
        int before = metadata.commands().size();
        for (int step = 0; step < 4 * seconds; step++) {
            advanceSeconds(0.25);
            pollUntilIdle(c1);
        }
        return metadata.commands().size() - before;
    }

    /** The lease expires although the controller is never polled. */
    @Test
    void aLeaseEndsByTheClock() {
        pollUntilIdle(c1);
        advanceSeconds(3.9);
        assertThat(c1.heldLease()).contains(FIRST);
        advanceSeconds(0.1);
        assertThat(c1.heldLease()).isEmpty();
    }

    @Test
    void standbyAcquiresAnExpiredLease() {
        pollUntilIdle(c1, c2);
        for (int tenth = 0; tenth < 49; tenth++) {
            advanceSeconds(0.1);
            pollUntilIdle(c2);
        }
        assertThat(c2.heldLease()).isEmpty();
        advanceSeconds(0.1);
        pollUntilIdle(c2);
        assertThat(c2.heldLease()).contains(FIRST.next());
        assertThat(c1.heldLease()).isEmpty();
        pollUntilIdle(c1);
        assertThat(c1.status().role()).isEqualTo(CoordinatorRole.STANDBY);
    }

    @Test
    void standbyAcquiresAReleasedLeaseImmediately() {
        pollUntilIdle(c1, c2);
        c1.stepDown("another coordinator reaches the primary");
        assertThat(c1.heldLease()).isEmpty();
        pollUntilIdle(c1, c2, c1);
        assertThat(c2.heldLease()).contains(FIRST.next());
    }

    @Test
    void duplicateProcessStaysStandby() {
        LeaseElector duplicate = newController("c2", "again");
        pollUntilIdle(c1, c2, duplicate);
        assertThat(duplicate.status().olderDuplicate())
                .isNotNull()
                .extracting(CoordinatorImage::process)
                .isEqualTo(holder("c2", "y"));
        assertThat(c2.status().olderDuplicate()).isNull();
        c1.stepDown("test");
        pollUntilIdle(c1, duplicate, c1, duplicate);
        assertThat(duplicate.heldLease()).isEmpty();
        pollUntilIdle(c2);
        assertThat(c2.heldLease()).isPresent();
    }

    @Test
    void duplicateBecomesLeaderAfterTheOriginalDies() {
        LeaseElector duplicate = newController("c1", "again");
        pollUntilIdle(c1, duplicate);
        for (int tenth = 0; tenth < 51; tenth++) {
            advanceSeconds(0.1);
            pollUntilIdle(duplicate);
        }
        assertThat(duplicate.heldLease()).contains(FIRST.next());
        assertThat(duplicate.status().olderDuplicate()).isNull();
    }

    @Test
    void deadProcessWithTheSameIdIsNotLoggedAsAnError() {
        LeaseElector wiped = newController("c1", "wiped");
        pollUntilIdle(c1);
        assertThat(errorsDuringOneLease(wiped)).isEmpty();
        assertThat(wiped.heldLease()).isPresent();
    }

    @Test
    void runningProcessWithTheSameIdIsLoggedOnce() {
        LeaseElector duplicate = newController("c1", "again");
        pollUntilIdle(c1);
        assertThat(errorsDuringOneLease(c1, duplicate))
                .singleElement()
                .asString()
                .contains("--coordinator-id");
    }

    private List<String> errorsDuringOneLease(LeaseElector... running) {
        var logger = (Logger) LoggerFactory.getLogger(LeaseElector.class);
        var appender = new ListAppender<ILoggingEvent>();
        appender.start();
        logger.addAppender(appender);
        try {
            for (int tenth = 0; tenth < 55; tenth++) {
                pollUntilIdle(running);
                advanceSeconds(0.1);
            }
        } finally {
            logger.detachAppender(appender);
        }
        return appender.list.stream()
                .filter(event -> event.getLevel().equals(Level.ERROR))
                .map(ILoggingEvent::getMessage)
                .toList();
    }

    @Test
    void closeReleasesTheLeaseAndDeregisters() {
        LeaseElector alone =
                new LeaseElector(
                        metadata,
                        holder("c1", "started"),
                        null,
                        "http://c1:1",
                        LeaseCore.Settings.DEFAULT);
        alone.start();
        assertThat(alone.heldLease()).contains(FIRST);
        alone.close();
        assertThat(alone.heldLease()).isEmpty();
        assertThat(metadata.image().lease().holder()).isNull();
        assertThat(metadata.image().coordinators()).isEmpty();
        pollUntilIdle(c2);
        assertThat(c2.heldLease()).contains(FIRST.next());
    }

    @Test
    void leaderRetiresDeadCoordinators() {
        pollUntilIdle(c1, c2);
        for (int second = 0; second < 51; second++) {
            advanceSeconds(1);
            pollUntilIdle(c1);
        }
        assertThat(metadata.image().coordinators().keySet()).containsExactly(holder("c1", "x"));
        pollUntilIdle(c2);
        assertThat(metadata.image().coordinators().keySet())
                .containsExactly(holder("c1", "x"), holder("c2", "y"));
    }

    @Test
    void notifiesListenersOfGainedAndLostLeadership() {
        var notifications = new AtomicInteger();
        c1.addListener(notifications::incrementAndGet);
        pollUntilIdle(c1);
        assertThat(notifications).hasValue(1);
        metadata.setUnavailable(true);
        advanceSeconds(4);
        c1.poll();
        assertThat(notifications).hasValue(2);
    }

    // Restarts and leader commands

    /** Simulates a kill and a restart with the same cache file. */
    @Test
    void restartedCoordinatorDoesNotWaitForItsPredecessor() {
        pollUntilIdle(c1);
        LeaseElector restarted =
                new LeaseElector(
                        metadata,
                        holder("c1", "again"),
                        holder("c1", "x"),
                        "http://c1:1",
                        LeaseCore.Settings.DEFAULT,
                        () -> now);
        pollUntilIdle(restarted);
        assertThat(restarted.heldLease()).contains(FIRST.next());
        assertThat(restarted.status().role()).isEqualTo(CoordinatorRole.SINGLE);
        assertThat(metadata.image().coordinators()).containsOnlyKeys(holder("c1", "again"));
    }

    @Test
    void restartedCoordinatorWaitsIfAnotherHasBecomeLeader() {
        pollUntilIdle(c1, c2);
        c1.stepDown("test");
        pollUntilIdle(c1, c2);
        LeaseElector restarted =
                new LeaseElector(
                        metadata,
                        holder("c1", "again"),
                        holder("c1", "x"),
                        "http://c1:1",
                        LeaseCore.Settings.DEFAULT,
                        () -> now);
        pollUntilIdle(restarted);
        assertThat(restarted.heldLease()).isEmpty();
        assertThat(c2.heldLease()).contains(FIRST.next());
    }

    /** The third process has a different cache file, so it has no predecessor. */
    @Test
    void aThirdProcessWithTheIdNeverLeadsBesideTheRestartedOne() {
        pollUntilIdle(c1);
        LeaseElector restarted =
                new LeaseElector(
                        metadata,
                        holder("c1", "again"),
                        holder("c1", "x"),
                        "http://c1:1",
                        LeaseCore.Settings.DEFAULT,
                        () -> now);
        pollUntilIdle(restarted);
        LeaseElector third = newController("c1", "beside");
        pollUntilIdle(third);
        restarted.stepDown("test");
        pollUntilIdle(restarted, third);
        assertThat(third.heldLease()).isEmpty();
        assertThat(third.status().olderDuplicate()).isNotNull();
    }

    @Test
    void aCommandIsDecidedUnderTheLease() {
        pollUntilIdle(c1);
        new LeaderCommands(metadata, c1).propose(new Command.CreateDatabase("db"), deadline());
        assertThat(metadata.commands())
                .endsWith(new Command.UnderLease(FIRST, new Command.CreateDatabase("db")));
    }

    /** The operator needs the cause in order to fix it. */
    @Test
    void noLeaderErrorIncludesTheMetadataFailure() {
        metadata.setUnavailable(true);
        c1.poll();
        assertThat(c1.noLeaderError().message())
                .isEqualTo("no active coordinator leader is available: simulated metadata outage");
        metadata.setUnavailable(false);
        advanceSeconds(2);
        pollUntilIdle(c1);
        assertThat(c1.noLeaderError().message())
                .isEqualTo("no active coordinator leader is available");
    }

    @Test
    void standbyProposesNothing() {
        pollUntilIdle(c1, c2);
        List<Command> before = metadata.commands();
        assertNoLeader(() ->
                new LeaderCommands(metadata, c2)
                        .propose(new Command.CreateDatabase("db"), deadline()));
        assertThat(metadata.commands()).isEqualTo(before);
    }

    /** Simulates a long pause after the coordinator checked its lease. */
    @Test
    void aCommandOfAnEarlierLeaseChangesNothing() {
        pollUntilIdle(c1, c2);
        c1.stepDown("test");
        pollUntilIdle(c1, c2);
        ClusterImage before = metadata.image();
        assertNoLeader(() ->
                new LeaderCommands(metadata, new FixedLeadership(FIRST))
                        .propose(new Command.CreateDatabase("db"), deadline()));
        assertThat(metadata.image()).isEqualTo(before);
    }

    @Test
    void commandRejectionIsPassedToTheCaller() {
        pollUntilIdle(c1);
        assertThatThrownBy(() ->
                        new LeaderCommands(metadata, c1)
                                .propose(
                                        new Command.Promote(
                                                new ShardGroupId("sg0"),
                                                new MemberImage("http://a:1", null),
                                                new Epoch(1),
                                                new Epoch(1)),
                                        deadline()))
                .isInstanceOfSatisfying(
                        LynseException.class,
                        failure ->
                                assertThat(failure.error())
                                        .isInstanceOf(LynseError.Conflict.class));
    }

    /** It is unknown whether the lease was lost, but the command is known to have been rejected. */
    @Test
    void rejectionIsKeptIfTheLeaseCannotBeChecked() {
        pollUntilIdle(c1, c2);
        metadata.failConfirmedReads();
        assertThatThrownBy(() ->
                        new LeaderCommands(metadata, new FixedLeadership(FIRST.next()))
                                .propose(new Command.CreateDatabase("db"), deadline()))
                .isInstanceOfSatisfying(
                        LynseException.class,
                        failure ->
                                assertThat(failure.error())
                                        .isInstanceOf(LynseError.Conflict.class));
    }

    private static void assertNoLeader(org.assertj.core.api.ThrowableAssert.ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        LynseException.class,
                        failure ->
                                assertThat(failure.error().message())
                                        .isEqualTo("no active coordinator leader is available"));
    }

    private static Deadline deadline() {
        return Deadline.after(Duration.ofSeconds(5));
    }

    private LeaseElector newController(String id, String incarnation) {
        return new LeaseElector(
                metadata,
                holder(id, incarnation),
                null,
                "http://" + id + ":1",
                LeaseCore.Settings.DEFAULT,
                () -> now);
    }

    private static LeaseImage.Holder holder(String id, String incarnation) {
        return new LeaseImage.Holder(id, incarnation);
    }

    /** Polls each controller, in order, until it has no work left. */
    private static void pollUntilIdle(LeaseElector... controllers) {
        for (LeaseElector controller : controllers) {
            int polls = 0;
            while (controller.poll()) {
                assertThat(++polls).isLessThan(Decision.COORDINATORS_MAX + 10);
            }
        }
    }

    private void advanceSeconds(double seconds) {
        now += (long) (seconds * Duration.ofSeconds(1).toNanos());
    }
}
