package io.lynse.coordinator.failover;

import static io.lynse.coordinator.failover.FailoverPolicyTest.A;
import static io.lynse.coordinator.failover.FailoverPolicyTest.B;
import static io.lynse.coordinator.failover.FailoverPolicyTest.C;
import static io.lynse.coordinator.failover.FailoverPolicyTest.IDLE;
import static io.lynse.coordinator.failover.FailoverPolicyTest.REPLICATED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.CopyState;
import io.lynse.model.Epoch;
import io.lynse.model.Lsn;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.FieldSource;

/** Each case checks whether member A may be promoted. */
class RestartCheckTest {

    static final List<Arguments> TABLE = List.of(
            arguments("the only in-sync member needs no witness", IDLE, Map.of(A, log(7, 41)), true),
            arguments("no other in-sync member has reported", REPLICATED, Map.of(A, log(7, 41)), false),
            arguments("one witness is enough", REPLICATED, Map.of(A, log(7, 41), B, log(7, 41)), true),
            arguments("a witness has a longer log", REPLICATED, Map.of(A, log(7, 40), B, log(7, 40), C, log(7, 41)), false),
            arguments("a witness has an entry of a later epoch", REPLICATED, Map.of(A, log(6, 50), B, log(7, 41)), false),
            arguments("a witness has a longer log of an earlier epoch", REPLICATED, Map.of(A, log(7, 41), B, log(6, 50)), true),
            arguments("a witness of an older version reports no epoch", REPLICATED, Map.of(A, log(7, 40), B, log(0, 41)), false),
            arguments("a lost replica is no witness", REPLICATED, Map.of(A, log(7, 41), B, corrupt(CopyState.LOST, 0)), false),
            arguments("corrupt replicas are not waited for", REPLICATED,
                    Map.of(A, log(7, 41), B, corrupt(CopyState.LOST, 0), C, corrupt(CopyState.DAMAGED, 41)), true),
            arguments("a corrupt replica has committed more", REPLICATED,
                    Map.of(A, log(7, 41), B, log(7, 41), C, corrupt(CopyState.DAMAGED, 42)), false),
            arguments("a stale replica has committed more in this epoch", IDLE, Map.of(A, log(7, 41), B, committed(7, 42)), false),
            arguments("a stale replica has committed more in an earlier epoch", IDLE, Map.of(A, log(6, 41), B, committed(6, 42)), true),
            arguments("the log reaches the floor", withFloor(41), Map.of(A, log(7, 41)), true),
            arguments("the log ends below the floor", withFloor(42), Map.of(A, log(7, 41)), false));

    @ParameterizedTest(name = "{0}")
    @FieldSource("TABLE")
    void decides(String when, ShardGroupImage group, Map<MemberImage, MemberReport> reports, boolean allowed) {
        var objection = new RestartCheck(group, reports, true).objection(A);

        assertThat(objection.isEmpty()).isEqualTo(allowed);
        objection.ifPresent(problem -> assertThat(problem.message()).contains("force-promote"));
    }

    @Test
    void theWitnessCanBeWaivedButTheFloorCannot() {
        assertThat(new RestartCheck(REPLICATED, Map.of(A, log(7, 41)), false).objection(A)).isEmpty();
        assertThat(new RestartCheck(withFloor(42), Map.of(A, log(7, 41)), false).objection(A)).isPresent();
    }

    private static ShardGroupImage withFloor(long floor) {
        return new ShardGroupImage(IDLE.id(), A, IDLE.epoch(), IDLE.version(), IDLE.replicas(), new Lsn(floor));
    }

    private static MemberReport log(long lastEpoch, long last) {
        return report(new LogReport(new Epoch(lastEpoch), new Lsn(last), Lsn.NONE, true), CopyState.WHOLE);
    }

    private static MemberReport committed(long lastEpoch, long lsn) {
        return report(new LogReport(new Epoch(lastEpoch), new Lsn(lsn), new Lsn(lsn), true), CopyState.WHOLE);
    }

    private static MemberReport corrupt(CopyState copy, long committed) {
        return report(new LogReport(new Epoch(7), new Lsn(committed), new Lsn(committed), true), copy);
    }

    private static MemberReport report(LogReport log, CopyState copy) {
        return new MemberReport(false, new Epoch(7), Epoch.NONE, log, false, copy, false, false, "");
    }
}
