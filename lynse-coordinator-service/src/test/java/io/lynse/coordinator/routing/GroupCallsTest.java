package io.lynse.coordinator.routing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.lynse.coordinator.metadata.MemoryAuthority;
import io.lynse.coordinator.shardclient.Entry;
import io.lynse.coordinator.shardclient.EntryOutcome;
import io.lynse.coordinator.shardclient.FakeShard;
import io.lynse.coordinator.shardclient.ShardClients;
import io.lynse.coordinator.shardclient.View;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.Command;
import io.lynse.metadata.Durability;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ReplicaImage;
import io.lynse.metadata.ReplicaState;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.Deadline;
import io.lynse.model.Epoch;
import io.lynse.model.Lsn;
import io.lynse.model.NodeId;
import io.lynse.model.ShardGroupId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class GroupCallsTest {

    private static final ShardGroupId SG0 = new ShardGroupId("sg0");
    private static final Duration LONG = Duration.ofSeconds(120);
    private static final Duration PATIENCE = Duration.ofSeconds(2);

    /** An interrupted thread cannot back off, so it would retry in a tight loop. */
    @Test
    void anInterruptedCallerDoesNotAskAgain() {
        var attempts = new AtomicInteger();
        try (var shards = ShardClients.over(FakeShard::channel); var calls = calls(shards)) {
            Thread.currentThread().interrupt();
            assertThatThrownBy(() -> calls.write(SG0, PATIENCE, Deadline.after(LONG), (node, fence, deadline) -> {
                attempts.incrementAndGet();
                throw new LynseException(new LynseError.Unavailable("unavailable", PATIENCE));
            })).isInstanceOfSatisfying(LynseException.class, refused -> assertThat(refused.error()).isInstanceOf(LynseError.Unavailable.class));
            assertThat(Thread.interrupted()).isTrue();
            assertThat(attempts).hasValue(1);
        } finally {
            Thread.interrupted();
        }
    }

    /** Otherwise the first attempt could have left the deduplication table, and the write would be applied twice. */
    @Test
    void aWriteThatMayHaveBeenTakenSaysSoWhenItComesAgain() {
        var before = new Lsn(41);
        assertThat(known(before)).containsExactly(null, null, before);
        assertThat(known(Lsn.NONE)).as("no LSN is sent if no member has reported one").containsOnlyNulls();
    }

    /** Returns the LSN in the fence of each of three attempts. The second attempt has an unknown outcome. */
    private static List<@Nullable Lsn> known(Lsn committed) {
        var known = new ArrayList<@Nullable Lsn>();
        try (var shards = ShardClients.over(FakeShard::channel); var calls = calls(shards, new KnownNodes(committed))) {
            calls.write(SG0, PATIENCE, Deadline.after(LONG), (node, fence, deadline) -> {
                known.add(fence.since());
                if (known.size() == 1) throw new LynseException(new LynseError.Unavailable("unavailable", PATIENCE));
                if (known.size() == 2) throw new LynseException(new LynseError.OutcomeUnknown("the connection broke"));
                return new EntryOutcome.Done<>(true);
            });
        }
        return known;
    }

    /** A final attempt with no time left would turn the rejection into an unknown outcome. */
    @Test
    @Tag("long") // fails if the JVM pauses for 100 ms just before an attempt
    void aWriteThatWasRefusedUntilItsDeadlineIsRefused() {
        var error = new LynseError.Unavailable("unavailable", PATIENCE);
        try (var shards = ShardClients.over(FakeShard::channel); var calls = calls(shards)) {
            assertThatThrownBy(() -> calls.write(SG0, PATIENCE, Deadline.after(PATIENCE.dividedBy(4)), (node, fence, deadline) -> {
                throw new LynseException(deadline.passed() ? new LynseError.OutcomeUnknown("timed out") : error);
            })).isInstanceOfSatisfying(LynseException.class, refused -> assertThat(refused.error()).isInstanceOf(LynseError.Unavailable.class));
        }
    }

    /** Simulates a request that was queued until its deadline. */
    @Test
    void aWriteWhoseTimeIsOverIsNotSent() {
        try (var shards = ShardClients.over(FakeShard::channel); var calls = calls(shards)) {
            assertThatThrownBy(() -> calls.write(SG0, PATIENCE, Deadline.after(Duration.ZERO), (_, _, _) -> {
                throw new LynseException(new LynseError.OutcomeUnknown("timed out"));
            })).isInstanceOfSatisfying(LynseException.class, refused -> assertThat(refused.error()).isInstanceOf(LynseError.Unavailable.class));
        }
    }

    /** A hung process keeps its connections open, so only the metadata shows that the primary has changed. */
    @Test
    void aCallOfAPrimaryThatHangsIsGivenUpWhenAnotherOneLeadsAndGoesThere() {
        var primary = new MemberImage("http://127.0.0.1:19998", new NodeId("hanging"));
        var replica = new MemberImage("http://127.0.0.1:19999", new NodeId("other"));
        var group = new ShardGroupImage(SG0, primary, new Epoch(1), 1, List.of(new ReplicaImage(replica, ReplicaState.ACTIVE)));
        var authority = new MemoryAuthority(ClusterImage.initial("cluster", 64, Durability.DEFAULT, List.of(group)));
        try (var hanging = new FakeShard(primary.uri(), "hanging"); var other = new FakeShard(replica.uri(), "other");
                var shards = ShardClients.over(FakeShard::channel); var calls = new GroupCalls(authority, shards, new KnownNodes(), new Patience(LONG, LONG, LONG, LONG))) {
            hanging.feel(FakeShard.Mood.HANGS);
            var asked = new CopyOnWriteArrayList<String>();
            var write = CompletableFuture.supplyAsync(() -> calls.write(SG0, LONG, Deadline.after(LONG), (node, fence, deadline) -> {
                asked.add(node.address().uri() + " in epoch " + fence.epoch());
                return node.append(fence, Entry.createDatabase("db"), deadline);
            }));
            await().atMost(LONG).until(() -> !asked.isEmpty());
            authority.propose(new Command.Promote(SG0, replica, new Epoch(1), new Epoch(1)), Deadline.after(LONG));
            shards.at(replica.uri()).probe(new View(authority.image(), authority.image().group(SG0), "", List.of()), Deadline.after(LONG));
            assertThat(write.join()).isZero();
            assertThat(asked).startsWith(primary.uri() + " in epoch 1").endsWith(replica.uri() + " in epoch 2");
        }
    }

    private static GroupCalls calls(ShardClients shards) {
        return calls(shards, new KnownNodes());
    }

    private static GroupCalls calls(ShardClients shards, KnownNodes known) {
        var group = new ShardGroupImage(SG0, new MemberImage("http://127.0.0.1:1", new NodeId("a")), new Epoch(1), 1, List.of());
        var authority = new MemoryAuthority(ClusterImage.initial("cluster", 64, Durability.DEFAULT, List.of(group)));
        return new GroupCalls(authority, shards, known, new Patience(LONG, LONG, LONG, LONG));
    }
}
