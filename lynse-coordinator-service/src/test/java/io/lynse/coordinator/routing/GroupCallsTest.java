package io.lynse.coordinator.routing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.lynse.coordinator.metadata.InMemoryAuthority;
import io.lynse.coordinator.shardclient.FakeShard;
import io.lynse.coordinator.shardclient.ShardClients;
import io.lynse.coordinator.shardclient.control.GroupAssignment;
import io.lynse.coordinator.shardclient.data.EntryOutcome;
import io.lynse.coordinator.shardclient.data.OutgoingEntry;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.Command;
import io.lynse.metadata.Durability;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ReplicaImage;
import io.lynse.metadata.ReplicaState;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.request.Deadline;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

class GroupCallsTest {

    private static final ShardGroupId SG0 = new ShardGroupId("sg0");
    private static final Duration LONG = Duration.ofSeconds(120);
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /** An interrupted thread cannot back off, so it would retry in a tight loop. */
    @Test
    void interruptedCallerDoesNotRetry() {
        var attempts = new AtomicInteger();
        try (var shards = ShardClients.overChannels(FakeShard::channel);
                var calls = calls(shards)) {
            Thread.currentThread().interrupt();
            assertThatThrownBy(() ->
                            calls.write(
                                    SG0,
                                    TIMEOUT,
                                    Deadline.after(LONG),
                                    (node, fence, deadline) -> {
                                        attempts.incrementAndGet();
                                        throw new LynseException(
                                                new LynseError.Unavailable("unavailable", TIMEOUT));
                                    }))
                    .isInstanceOfSatisfying(
                            LynseException.class,
                            failure ->
                                    assertThat(failure.error())
                                            .isInstanceOf(LynseError.Unavailable.class));
            assertThat(Thread.interrupted()).isTrue();
            assertThat(attempts).hasValue(1);
        } finally {
            Thread.interrupted();
        }
    }

    /**
     * Otherwise the first attempt could have left the deduplication table, and the write would be
     * applied twice.
     */
    @Test
    void retryAfterUnknownOutcomeCarriesTheCommittedLsn() {
        var before = new Lsn(41);
        assertThat(fenceLsns(before)).containsExactly(null, null, before);
        assertThat(fenceLsns(Lsn.NONE))
                .as("no LSN is sent if no member has reported one")
                .containsOnlyNulls();
    }

    /**
     * Returns the LSN in the fence of each of three attempts. The second attempt has an unknown
     * outcome.
     */
    private static List<@Nullable Lsn> fenceLsns(Lsn committed) {
        var lsns = new ArrayList<@Nullable Lsn>();
        try (var shards = ShardClients.overChannels(FakeShard::channel);
                var calls = calls(shards, new FakeFailureReports(committed))) {
            calls.write(
                    SG0,
                    TIMEOUT,
                    Deadline.after(LONG),
                    (node, fence, deadline) -> {
                        lsns.add(fence.retrySince());
                        if (lsns.size() == 1) {
                            throw new LynseException(
                                    new LynseError.Unavailable("unavailable", TIMEOUT));
                        }
                        if (lsns.size() == 2) {
                            throw new LynseException(
                                    new LynseError.OutcomeUnknown("the connection broke"));
                        }
                        return new EntryOutcome.Done<>(true);
                    });
        }
        return lsns;
    }

    /** A final attempt with no time left would turn the rejection into an unknown outcome. */
    @Test
    @Tag("long")
    @Tag("timing") // fails if the JVM pauses for 100 ms just before an attempt
    void writeRejectedUntilItsDeadlineFailsAsUnavailable() {
        var error = new LynseError.Unavailable("unavailable", TIMEOUT);
        try (var shards = ShardClients.overChannels(FakeShard::channel);
                var calls = calls(shards)) {
            assertThatThrownBy(() ->
                            calls.write(
                                    SG0,
                                    TIMEOUT,
                                    // The first attempt also loads the classes of the call.
                                    Deadline.after(Duration.ofSeconds(5)),
                                    (node, fence, deadline) -> {
                                        throw new LynseException(
                                                deadline.passed()
                                                        ? new LynseError.OutcomeUnknown("timed out")
                                                        : error);
                                    }))
                    .isInstanceOfSatisfying(
                            LynseException.class,
                            failure ->
                                    assertThat(failure.error())
                                            .isInstanceOf(LynseError.Unavailable.class));
        }
    }

    /** Simulates a request that was queued until its deadline. */
    @Test
    void expiredWriteIsNotSent() {
        try (var shards = ShardClients.overChannels(FakeShard::channel);
                var calls = calls(shards)) {
            assertThatThrownBy(() ->
                            calls.write(
                                    SG0,
                                    TIMEOUT,
                                    Deadline.after(Duration.ZERO),
                                    (_, _, _) -> {
                                        throw new LynseException(
                                                new LynseError.OutcomeUnknown("timed out"));
                                    }))
                    .isInstanceOfSatisfying(
                            LynseException.class,
                            failure ->
                                    assertThat(failure.error())
                                            .isInstanceOf(LynseError.Unavailable.class));
        }
    }

    /**
     * A hung process keeps its connections open, so only the metadata shows that the primary has
     * changed.
     */
    @Test
    void callToHungPrimaryIsRetriedOnTheNewPrimary() {
        var primary = new MemberImage("http://127.0.0.1:19998", new NodeId("hanging"));
        var replica = new MemberImage("http://127.0.0.1:19999", new NodeId("other"));
        var group =
                new ShardGroupImage(
                        SG0,
                        primary,
                        new Epoch(1),
                        1,
                        List.of(new ReplicaImage(replica, ReplicaState.ACTIVE)));
        var authority =
                new InMemoryAuthority(
                        ClusterImage.initial("cluster", 64, Durability.DEFAULT, List.of(group)));
        try (var hanging = new FakeShard(primary.uri(), "hanging");
                var other = new FakeShard(replica.uri(), "other");
                var shards = ShardClients.overChannels(FakeShard::channel);
                var calls =
                        new GroupCalls(
                                authority,
                                shards,
                                new FakeFailureReports(),
                                new RetryTimeouts(LONG, LONG, LONG, LONG))) {
            hanging.injectFault(FakeShard.Fault.HANGS);
            var targets = new CopyOnWriteArrayList<String>();
            var write =
                    CompletableFuture.supplyAsync(() ->
                            calls.write(
                                    SG0,
                                    LONG,
                                    Deadline.after(LONG),
                                    (node, fence, deadline) -> {
                                        targets.add(
                                                node.address().uri()
                                                        + " in epoch "
                                                        + fence.epoch());
                                        return node.append(
                                                fence,
                                                OutgoingEntry.createDatabase("db"),
                                                deadline);
                                    }));
            await().atMost(LONG).until(() -> !targets.isEmpty());
            authority.propose(
                    new Command.Promote(SG0, replica, new Epoch(1), new Epoch(1)),
                    Deadline.after(LONG));
            shards.at(replica.uri())
                    .probe(
                            new GroupAssignment(
                                    authority.image(), authority.image().group(SG0), "", List.of()),
                            Deadline.after(LONG));
            assertThat(write.join()).isZero();
            assertThat(targets)
                    .startsWith(primary.uri() + " in epoch 1")
                    .endsWith(replica.uri() + " in epoch 2");
        }
    }

    private static GroupCalls calls(ShardClients shards) {
        return calls(shards, new FakeFailureReports());
    }

    private static GroupCalls calls(ShardClients shards, FakeFailureReports failureReports) {
        var group =
                new ShardGroupImage(
                        SG0,
                        new MemberImage("http://127.0.0.1:1", new NodeId("a")),
                        new Epoch(1),
                        1,
                        List.of());
        var authority =
                new InMemoryAuthority(
                        ClusterImage.initial("cluster", 64, Durability.DEFAULT, List.of(group)));
        return new GroupCalls(
                authority, shards, failureReports, new RetryTimeouts(LONG, LONG, LONG, LONG));
    }
}
