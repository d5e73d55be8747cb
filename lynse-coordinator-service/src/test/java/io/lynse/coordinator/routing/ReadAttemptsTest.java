package io.lynse.coordinator.routing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.lynse.coordinator.routing.ReadAttempts.Next;
import io.lynse.coordinator.routing.ReadAttempts.Requirement;
import io.lynse.error.LynseError;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ReplicaImage;
import io.lynse.metadata.ReplicaState;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.cluster.ShardGroupId;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.FieldSource;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

class ReadAttemptsTest {

    static final MemberImage A = member("a");
    static final MemberImage B = member("b");
    static final MemberImage C = member("c");
    static final Epoch E7 = new Epoch(7);

    // Group sg0, epoch 7: a is primary, b is active, c is stale.
    static final ShardGroupImage GROUP = group(A);
    static final ShardGroupImage UNBOUND_PRIMARY = group(new MemberImage("http://a:1", null));

    static final List<Arguments> TABLE =
            List.of(
                    arguments(
                            "the primary is tried first",
                            ReadAttempts.first(Requirement.CONFIRMED, 0),
                            GROUP,
                            "",
                            read(A)),
                    arguments(
                            "then an in-sync replica, with the primary's confirmation",
                            afterFailures(1, Requirement.CONFIRMED),
                            GROUP,
                            "",
                            read(B)),
                    arguments(
                            "the members are tried again while a promotion is possible",
                            afterFailures(2, Requirement.CONFIRMED),
                            GROUP,
                            "",
                            read(A)),
                    arguments(
                            "a read from any member can start at a replica",
                            ReadAttempts.first(Requirement.CONFIRMED, 1),
                            GROUP,
                            "",
                            read(B)),
                    arguments(
                            "a stale replica is never tried",
                            ReadAttempts.first(Requirement.CONFIRMED, 2),
                            GROUP,
                            "",
                            read(A)),
                    arguments(
                            "a strong read uses only the primary",
                            afterFailures(1, Requirement.STRONG),
                            GROUP,
                            "",
                            read(A)),
                    arguments(
                            "no promotion is possible: confirmed reads are tried first",
                            afterFailures(1, Requirement.CONFIRMED),
                            GROUP,
                            "no quorum",
                            read(B)),
                    arguments(
                            "no promotion is possible: falls back to an unconfirmed read",
                            afterFailures(2, Requirement.CONFIRMED),
                            GROUP,
                            "no quorum",
                            new Next.ReadUnconfirmed(A, E7, "no quorum")),
                    arguments(
                            "unconfirmed reads rotate through the members",
                            afterFailures(3, Requirement.CONFIRMED),
                            GROUP,
                            "no quorum",
                            new Next.ReadUnconfirmed(B, E7, "no quorum")),
                    arguments(
                            "a strong read never falls back",
                            afterFailures(9, Requirement.STRONG),
                            GROUP,
                            "no quorum",
                            read(A)),
                    arguments(
                            "an unbound primary is skipped",
                            ReadAttempts.first(Requirement.CONFIRMED, 0),
                            UNBOUND_PRIMARY,
                            "",
                            read(B)),
                    arguments(
                            "a strong read waits for an unbound primary",
                            ReadAttempts.first(Requirement.STRONG, 0),
                            UNBOUND_PRIMARY,
                            "",
                            new Next.Wait()));

    @ParameterizedTest(name = "{0}")
    @FieldSource("TABLE")
    void decides(
            String when,
            ReadAttempts attempts,
            ShardGroupImage group,
            String noPromotion,
            Next expected) {
        assertThat(
                        attempts.next(
                                group,
                                _ -> false,
                                Optional.of(noPromotion).filter(reason -> !reason.isEmpty())))
                .isEqualTo(expected);
    }

    @Test
    void unresponsiveMemberIsTriedLast() {
        assertThat(
                        ReadAttempts.first(Requirement.CONFIRMED, 0)
                                .next(GROUP, A::equals, Optional.empty()))
                .isEqualTo(read(B));
        ReadAttempts afterB = ReadAttempts.first(Requirement.CONFIRMED, 0).afterFailure(B);
        assertThat(afterB.next(GROUP, A::equals, Optional.empty())).isEqualTo(read(A));
        assertThat(afterB.next(GROUP, A::equals, Optional.of("no quorum")))
                .as("skipped if no promotion is possible")
                .isEqualTo(new Next.ReadUnconfirmed(B, E7, "no quorum"));
        assertThat(
                        afterFailures(2, Requirement.CONFIRMED)
                                .next(GROUP, A::equals, Optional.of("no quorum")))
                .isEqualTo(new Next.ReadUnconfirmed(B, E7, "no quorum"));
        assertThat(
                        ReadAttempts.first(Requirement.STRONG, 0)
                                .next(GROUP, A::equals, Optional.empty()))
                .as("only the primary may serve a strong read")
                .isEqualTo(read(A));
    }

    /** The replica may still reach the primary, even if this coordinator cannot. */
    @Test
    void triesConfirmedReadOnReplicaAfterThePrimaryBecomesUnresponsive() {
        assertThat(
                        afterFailures(1, Requirement.CONFIRMED)
                                .next(GROUP, A::equals, Optional.of("no quorum")))
                .isEqualTo(read(B));
        assertThat(afterFailures(1, Requirement.CONFIRMED).next(GROUP, A::equals, Optional.empty()))
                .isEqualTo(read(B));
    }

    static final List<Arguments> FAILURES =
            List.of(
                    arguments(
                            "not the primary",
                            new LynseError.NotPrimary(
                                    new ShardGroupId("sg0"), "this node is a replica"),
                            true,
                            true),
                    arguments("stale epoch", new LynseError.StaleEpoch(E7, E7.next()), true, true),
                    arguments(
                            "unavailable",
                            new LynseError.Unavailable("connection refused", Duration.ofSeconds(1)),
                            true,
                            true),
                    arguments(
                            "collection not created yet",
                            new LynseError.NotFound("collection", "7"),
                            true,
                            true),
                    arguments(
                            "overloaded",
                            new LynseError.Overloaded("too many", Duration.ofSeconds(1)),
                            true,
                            false),
                    arguments("timeout", new LynseError.DeadlineExceeded("timed out"), true, false),
                    arguments(
                            "internal error",
                            new LynseError.Internal("a file is corrupt"),
                            true,
                            false),
                    arguments(
                            "client error",
                            LynseError.invalid("ids", "external id 5 does not exist"),
                            false,
                            false));

    @ParameterizedTest(name = "{0}")
    @FieldSource("FAILURES")
    void retriesDependingOnTheError(
            String description, LynseError failure, boolean afterOne, boolean afterAll) {
        assertThat(afterFailures(1, Requirement.CONFIRMED).isRetryable(GROUP, failure))
                .isEqualTo(afterOne);
        assertThat(afterFailures(2, Requirement.CONFIRMED).isRetryable(GROUP, failure))
                .isEqualTo(afterAll);
    }

    /** Only the primary may serve a strong read. */
    @Test
    void soleMemberIsRetriedOnceAfterATimeout() {
        var timeout = new LynseError.DeadlineExceeded("timed out");
        assertThat(afterFailures(1, Requirement.STRONG).isRetryable(GROUP, timeout)).isTrue();
        assertThat(afterFailures(2, Requirement.STRONG).isRetryable(GROUP, timeout)).isFalse();
        assertThat(ReadAttempts.first(Requirement.STRONG, 0).isLastAttempt(GROUP)).isFalse();
        assertThat(afterFailures(1, Requirement.STRONG).isLastAttempt(GROUP)).isTrue();
        assertThat(
                        afterFailures(1, Requirement.STRONG)
                                .isRetryable(
                                        GROUP,
                                        new LynseError.Overloaded(
                                                "too many", Duration.ofSeconds(1))))
                .isFalse();
    }

    @Test
    void noPromotionIsExpectedIfTheMetadataIsUnresponsiveForTheDetectionTime() {
        Duration detectionTime = Duration.ofNanos(300);
        MetadataContact pending = MetadataContact.NONE_PENDING.onRequest(100).onRequest(350);
        assertThat(MetadataContact.NONE_PENDING.noPromotionReason(detectionTime, 10_000))
                .as("no request is pending")
                .isEmpty();
        assertThat(pending.noPromotionReason(detectionTime, 399)).isEmpty();
        assertThat(pending.noPromotionReason(detectionTime, 400)).isPresent();
        assertThat(pending.onResponse().onRequest(390).noPromotionReason(detectionTime, 400))
                .isEmpty();
    }

    private static ReadAttempts afterFailures(int failed, Requirement need) {
        ReadAttempts attempts = ReadAttempts.first(need, 0);
        for (int i = 0; i < failed; i++) {
            attempts =
                    attempts.afterFailure(
                            attempts.next(GROUP, _ -> false, Optional.empty())
                                            instanceof Next.Read(MemberImage member, _)
                                    ? member
                                    : null);
        }
        return attempts;
    }

    private static Next read(MemberImage member) {
        return new Next.Read(member, E7);
    }

    private static MemberImage member(String name) {
        return new MemberImage("http://" + name + ":1", new NodeId("node-" + name));
    }

    private static ShardGroupImage group(MemberImage primary) {
        return new ShardGroupImage(
                new ShardGroupId("sg0"),
                primary,
                E7,
                1,
                List.of(
                        new ReplicaImage(B, ReplicaState.ACTIVE),
                        new ReplicaImage(C, ReplicaState.STALE)));
    }
}
