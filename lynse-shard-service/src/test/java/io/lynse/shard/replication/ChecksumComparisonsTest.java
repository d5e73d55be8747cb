package io.lynse.shard.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.metadata.MemberImage;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.shard.membership.Fence;
import io.lynse.shard.replication.ReplicationMessage.Compare;
import io.lynse.shard.replication.ReplicationMessage.Compared;
import io.lynse.shard.replication.ReplicationMessage.Outvoted;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Tests how primary A decides which member is wrong when checksums differ. */
class ChecksumComparisonsTest {

    private static final MemberImage A = member("a");
    private static final MemberImage B = member("b");
    private static final MemberImage C = member("c");
    private static final Fence F1 = new Fence(new ShardGroupId("sg0"), new Epoch(1));
    private static final Checksum RIGHT = new FakeChecksum(1);
    private static final Checksum WRONG = new FakeChecksum(2);

    private static final long INTERVAL = ReplicationSettings.DEFAULT.checksumInterval().toNanos();

    private record FakeChecksum(long value) implements Checksum {
        @Override
        public String differenceFrom(Checksum other) {
            return "the rows";
        }
    }

    private final LocalChecksums localChecksums = new LocalChecksums();
    private final ChecksumComparisons comparisons =
            new ChecksumComparisons(ReplicationSettings.DEFAULT, A, F1, localChecksums, 0);
    private List<FollowerProgress> streams = List.of();

    @Test
    void repeatsRequestUntilDifferingMemberHasVerifiedItsFiles() {
        group(B);
        computePrimaryChecksum(1, RIGHT);
        assertThat(respond(B, 1, WRONG, false)).contains(new Effect.Verify(lsn(1)));
        var again = new Effects();
        comparisons.tick(streams, ReplicationSettings.DEFAULT.retry().toNanos(), again);
        assertThat(again.all())
                .containsExactly(new Effect.Send(B, new Compare(F1, 1, lsn(1), RIGHT)));
    }

    @Test
    void groupOfTwoReportsDivergenceWithoutOutvoting() {
        group(B);
        agreeAt(1, B);
        computePrimaryChecksum(2, RIGHT);
        localChecksums.onVerified(lsn(2));
        assertThat(respond(B, 2, WRONG, true)).noneMatch(effect -> effect instanceof Effect.Send);
        assertThat(comparisons.divergence())
                .isEqualTo(new Divergence(lsn(2), Set.of(B), "the rows"));
        assertThat(comparisons.mayDiffer(B)).isTrue();
        agreeAt(3, B);
        assertThat(comparisons.divergence()).isNull();
    }

    @Test
    void outvotesReplicaThatDiffersFromMajority() {
        group(B, C);
        agreeAt(1, B, C);
        computePrimaryChecksum(2, RIGHT);
        localChecksums.onVerified(lsn(2));
        respond(B, 2, RIGHT, false);
        assertThat(respond(C, 2, WRONG, true))
                .contains(new Effect.Send(C, new Outvoted(F1, 2, lsn(2))));
    }

    @Test
    void outvotesNoMemberBeforeBothSidesHaveVerifiedTheirFiles() {
        group(B, C);
        agreeAt(1, B, C);
        computePrimaryChecksum(2, RIGHT);
        respond(B, 2, RIGHT, false);
        assertThat(respond(C, 2, WRONG, true)).containsExactly(new Effect.Verify(lsn(2)));
    }

    @Test
    void outvotesPrimaryThatDiffersFromMajority() {
        group(B, C);
        agreeAt(1, B, C);
        computePrimaryChecksum(2, WRONG);
        localChecksums.onVerified(lsn(2));
        var out = new Effects();
        assertThat(comparisons.responses(B, compared(2, RIGHT, true), streams, out)).isFalse();
        assertThat(comparisons.responses(C, compared(2, RIGHT, true), streams, out)).isTrue();
        assertThat(out.all()).noneMatch(effect -> effect instanceof Effect.Send);
    }

    /**
     * Otherwise an incorrect row on the primary would have two votes against the last correct
     * replica.
     */
    @Test
    void replicaRebuiltFromPrimaryHasNoVote() {
        group(B, C);
        agreeAt(1, B, C);
        comparisons.forget(C); // C is being rebuilt
        computePrimaryChecksum(2, WRONG);
        localChecksums.onVerified(lsn(2));
        respond(C, 2, WRONG, false);
        assertThat(respond(B, 2, RIGHT, true)).noneMatch(effect -> effect instanceof Effect.Send);
        assertThat(comparisons.divergence())
                .isEqualTo(new Divergence(lsn(2), Set.of(B), "the rows"));
    }

    @Test
    void noMemberHasVoteBeforeGroupHasAgreedOnce() {
        group(B, C);
        computePrimaryChecksum(1, RIGHT);
        localChecksums.onVerified(lsn(1));
        respond(B, 1, RIGHT, false);
        assertThat(respond(C, 1, WRONG, true)).noneMatch(effect -> effect instanceof Effect.Send);
        assertThat(comparisons.divergence())
                .isEqualTo(new Divergence(lsn(1), Set.of(C), "the rows"));
    }

    @Test
    void checksumEntryIsDueAfterWritesAndInterval() {
        group(B);
        assertThat(comparisons.isDue(lsn(1), lsn(1), streams, INTERVAL - 1)).isFalse();
        assertThat(comparisons.isDue(lsn(1), lsn(1), streams, INTERVAL)).isTrue();
        comparisons.appended(lsn(2), INTERVAL);
        assertThat(comparisons.isDue(lsn(1), lsn(3), streams, 2 * INTERVAL))
                .as("the previous checksum entry is uncommitted")
                .isFalse();
        assertThat(comparisons.isDue(lsn(3), lsn(3), streams, 2 * INTERVAL)).isTrue();
    }

    @Test
    void idleGroupAppendsNoChecksumEntries() {
        group(B);
        comparisons.appended(lsn(1), 0);
        assertThat(comparisons.isDue(lsn(1), lsn(1), streams, INTERVAL))
                .as("B has not reported a checksum yet")
                .isTrue();
        agreeAt(1, B);
        assertThat(comparisons.agreed()).isEqualTo(lsn(1));
        assertThat(comparisons.isDue(lsn(1), lsn(1), streams, 100 * INTERVAL)).isFalse();
        streams.getFirst().restart(7, 0);
        assertThat(comparisons.isDue(lsn(1), lsn(1), streams, 100 * INTERVAL))
                .as("B is disconnected")
                .isFalse();
        streams.getFirst().markRunning();
        assertThat(comparisons.isDue(lsn(1), lsn(1), streams, 100 * INTERVAL))
                .as("B reconnected, possibly with different data")
                .isTrue();
    }

    @Test
    void singleMemberAppendsNoChecksumEntries() {
        assertThat(comparisons.isDue(lsn(9), lsn(9), List.of(), INTERVAL)).isFalse();
    }

    private void group(MemberImage... others) {
        streams =
                Stream.of(others)
                        .map(other -> {
                            var stream = new FollowerProgress(other, other.equals(B) ? 1 : 2, 0);
                            stream.markRunning();
                            return stream;
                        })
                        .toList();
    }

    private void agreeAt(long lsn, MemberImage... others) {
        computePrimaryChecksum(lsn, RIGHT);
        for (MemberImage other : others) respond(other, lsn, RIGHT, false);
    }

    private void computePrimaryChecksum(long lsn, Checksum checksum) {
        localChecksums.add(lsn(lsn), checksum);
        comparisons.begin(lsn(lsn), streams, 0, new Effects());
    }

    private List<Effect> respond(
            MemberImage member, long lsn, Checksum checksum, boolean verified) {
        var out = new Effects();
        comparisons.responses(member, compared(lsn, checksum, verified), streams, out);
        var effects = new ArrayList<>(out.all());
        effects.removeIf(effect -> effect instanceof Effect.LogMessage);
        return effects;
    }

    private static Compared compared(long lsn, Checksum checksum, boolean verified) {
        return new Compared(F1, 1, lsn(lsn), checksum, verified);
    }

    private static MemberImage member(String name) {
        return new MemberImage("http://" + name, new NodeId(name));
    }

    private static Lsn lsn(long value) {
        return new Lsn(value);
    }
}
