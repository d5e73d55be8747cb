package io.lynse.storage.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.lynse.model.cluster.Lsn;
import io.lynse.model.cluster.NodeId;
import io.lynse.storage.log.RetainedRange.Hold;
import io.lynse.storage.log.RetentionPolicy.SegmentBytes;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.FieldSource;

import java.time.Duration;
import java.util.List;

class RetentionPolicyTest {

    /** Entries 101 to 499 in segments of 10 bytes. The checkpoint needs the entries from 400 on. */
    private static final List<SegmentBytes> LOG =
            List.of(segment(101), segment(200), segment(300), segment(400));

    private static final RetentionClaim.Checkpoint CHECKPOINT =
            new RetentionClaim.Checkpoint(new Lsn(400));

    /** Followers may retain three segments, and pins last one hour. */
    private static final RetentionLimits LIMITS = new RetentionLimits(30, Duration.ofHours(1));

    static final List<Arguments> TABLE =
            List.of(
                    arguments("no other claims", List.of(), LIMITS, CHECKPOINT, List.of()),
                    arguments(
                            "a follower",
                            List.of(follower("a", 350)),
                            LIMITS,
                            follower("a", 350),
                            List.of()),
                    arguments(
                            "the slowest of two",
                            List.of(follower("a", 350), follower("b", 250)),
                            LIMITS,
                            follower("b", 250),
                            List.of()),
                    arguments(
                            "a follower at the byte limit",
                            List.of(follower("a", 200)),
                            LIMITS,
                            follower("a", 200),
                            List.of()),
                    arguments(
                            "a follower over the byte limit",
                            List.of(follower("a", 199)),
                            LIMITS,
                            CHECKPOINT,
                            List.of(follower("a", 199))),
                    arguments(
                            "one follower over the limit and one within it",
                            List.of(follower("a", 150), follower("b", 300)),
                            LIMITS,
                            follower("b", 300),
                            List.of(follower("a", 150))),
                    arguments(
                            "a follower whose next entry is trimmed",
                            List.of(follower("a", 100)),
                            new RetentionLimits(1_000, Duration.ofHours(1)),
                            CHECKPOINT,
                            List.of(follower("a", 100))),
                    arguments(
                            "a caught-up follower",
                            List.of(follower("a", 500)),
                            LIMITS,
                            CHECKPOINT,
                            List.of()),
                    arguments(
                            "a follower at the checkpoint when disk space is low",
                            List.of(follower("a", 400)),
                            LIMITS.withoutFollowers(),
                            CHECKPOINT,
                            List.of()),
                    arguments(
                            "a lagging follower when disk space is low",
                            List.of(follower("a", 350)),
                            LIMITS.withoutFollowers(),
                            CHECKPOINT,
                            List.of(follower("a", 350))),
                    arguments(
                            "a pin has no byte limit",
                            List.of(pin(110, 59)),
                            LIMITS,
                            pin(110, 59),
                            List.of()),
                    arguments(
                            "a pin when disk space is low",
                            List.of(pin(110, 59)),
                            LIMITS.withoutFollowers(),
                            pin(110, 59),
                            List.of()),
                    arguments(
                            "a pin at the age limit",
                            List.of(pin(110, 60)),
                            LIMITS,
                            pin(110, 60),
                            List.of()),
                    arguments(
                            "a pin over the age limit",
                            List.of(pin(110, 61)),
                            LIMITS,
                            CHECKPOINT,
                            List.of(pin(110, 61))),
                    arguments(
                            "an old pin within the checkpoint's range",
                            List.of(pin(450, 61)),
                            LIMITS,
                            CHECKPOINT,
                            List.of()),
                    arguments(
                            "a pin and a slower follower",
                            List.of(pin(300, 1), follower("a", 250)),
                            LIMITS,
                            follower("a", 250),
                            List.of()),
                    arguments(
                            "a pin at the checkpoint",
                            List.of(pin(400, 1)),
                            LIMITS,
                            CHECKPOINT,
                            List.of()));

    @ParameterizedTest(name = "{0}")
    @FieldSource("TABLE")
    void decidesWhatToRetain(
            String when,
            List<RetentionClaim> others,
            RetentionLimits limits,
            RetentionClaim holder,
            List<RetentionClaim> expired) {
        RetainedRange retained = RetentionPolicy.decide(CHECKPOINT, others, LOG, limits);
        assertThat(retained.holds().getFirst().claim()).isEqualTo(holder);
        assertThat(retained.from()).isEqualTo(holder.from());
        assertThat(retained.expired()).extracting(Hold::claim).containsExactlyElementsOf(expired);
        assertThat(retained.holds()).hasSize(1 + others.size() - expired.size());
    }

    @Test
    void reportsBytesPerClaim() {
        RetainedRange retained =
                RetentionPolicy.decide(
                        CHECKPOINT,
                        List.of(follower("a", 350), follower("b", 450), pin(110, 1)),
                        LOG,
                        LIMITS);
        assertThat(retained.bytes()).isEqualTo(40);
        assertThat(retained.holds())
                .containsExactly(
                        new Hold(pin(110, 1), 40),
                        new Hold(follower("a", 350), 20),
                        new Hold(CHECKPOINT, 10),
                        new Hold(follower("b", 450), 10));
        assertThat(retained.bytesFor(RetentionClaim.Follower.class)).isEqualTo(20);
        assertThat(retained.bytesFor(RetentionClaim.Checkpoint.class)).isEqualTo(10);
        assertThat(
                        RetentionPolicy.decide(CHECKPOINT, List.of(), LOG, LIMITS)
                                .bytesFor(RetentionClaim.Pin.class))
                .isZero();
    }

    @Test
    void checkpointClaimMayPrecedeLogStart() { // This happens if a collection cannot be opened.
        // The remaining log is retained for it.
        RetainedRange retained =
                RetentionPolicy.decide(
                        new RetentionClaim.Checkpoint(new Lsn(5)),
                        List.of(follower("a", 350)),
                        LOG,
                        LIMITS);
        assertThat(retained.from()).isEqualTo(new Lsn(5));
        assertThat(retained.bytesFor(RetentionClaim.Checkpoint.class)).isEqualTo(40);
    }

    private static SegmentBytes segment(long first) {
        return new SegmentBytes(new Lsn(first), 10);
    }

    private static RetentionClaim follower(String member, long from) {
        return new RetentionClaim.Follower(new NodeId(member), new Lsn(from));
    }

    private static RetentionClaim pin(long from, long minutes) {
        return new RetentionClaim.Pin("backup", "test", new Lsn(from), Duration.ofMinutes(minutes));
    }
}
