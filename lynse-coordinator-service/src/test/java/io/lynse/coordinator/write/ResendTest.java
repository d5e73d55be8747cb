package io.lynse.coordinator.write;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.lynse.coordinator.routing.RowPartition.Part;
import io.lynse.error.LynseError;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.collection.CollectionId;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.FieldSource;

import java.time.Duration;
import java.util.List;

class ResendTest {
    private static final LynseError SEALED = new LynseError.Sealed(new CollectionId(1));

    static final List<Arguments> OTHER_PARTS =
            List.of(
                    arguments("was written", null, true),
                    arguments("was rejected", LynseError.invalid("ids", "id 1 exists"), true),
                    arguments("is unknown", new LynseError.OutcomeUnknown("timeout"), false),
                    arguments("failed unexpectedly", new LynseError.Internal("bug"), false),
                    arguments(
                            "was not sent",
                            new LynseError.Unavailable("down", Duration.ofSeconds(1)),
                            false));

    @ParameterizedTest(name = "another part {0}")
    @FieldSource("OTHER_PARTS")
    void sealedRowsMoveInRequestOrder(String when, @Nullable LynseError other, boolean isFinal) {
        List<PartOutcome> outcomes = outcomes(other);
        var resend = Resend.of(outcomes, false);
        assertThat(resend.rows()).containsExactly(0, 2, 3, 4);
        assertThat(resend.finished()).containsExactly(outcomes.get(1));
    }

    @ParameterizedTest(name = "another part {0}")
    @FieldSource("OTHER_PARTS")
    void keyedRowsMoveOnlyIfARetryWouldMoveTheSame(
            String when, @Nullable LynseError other, boolean isFinal) {
        List<PartOutcome> outcomes = outcomes(other);
        var resend = Resend.of(outcomes, true);
        if (isFinal) {
            assertThat(resend).isEqualTo(Resend.of(outcomes, false));
            return;
        }
        assertThat(resend.rows()).isEmpty();
        assertThat(resend.finished()).hasSize(3).first().isEqualTo(outcomes.get(1));
        assertThat(resend.finished().subList(1, 3))
                .allMatch(outcome -> outcome.error() instanceof LynseError.Unavailable);
    }

    private static List<PartOutcome> outcomes(@Nullable LynseError other) {
        return List.of(
                outcome("sg0", SEALED, 2, 4),
                outcome("sg1", other, 1),
                outcome("sg2", SEALED, 0, 3));
    }

    private static PartOutcome outcome(String group, @Nullable LynseError error, int... rows) {
        return new PartOutcome(new Part(new ShardGroupId(group), rows), error);
    }
}
