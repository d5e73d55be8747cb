package io.lynse.coordinator.failover;

import static io.lynse.coordinator.failover.FailoverPolicyTest.A;
import static io.lynse.coordinator.failover.FailoverPolicyTest.B;
import static io.lynse.coordinator.failover.FailoverPolicyTest.C;
import static io.lynse.coordinator.failover.FailoverPolicyTest.IN_SYNC_REPLICAS;
import static io.lynse.coordinator.failover.FailoverPolicyTest.STALE_REPLICAS;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.DataIntegrity;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.FieldSource;

import java.util.List;
import java.util.Map;

/** Each case checks whether member A may be promoted. */
class RestartCheckTest {

    static final List<Arguments> TABLE =
            List.of(
                    arguments(
                            "the only in-sync member needs no witness",
                            STALE_REPLICAS,
                            Map.of(A, log(7, 41)),
                            true),
                    arguments(
                            "no other in-sync member has reported",
                            IN_SYNC_REPLICAS,
                            Map.of(A, log(7, 41)),
                            false),
                    arguments(
                            "one witness is enough",
                            IN_SYNC_REPLICAS,
                            Map.of(A, log(7, 41), B, log(7, 41)),
                            true),
                    arguments(
                            "a witness has a longer log",
                            IN_SYNC_REPLICAS,
                            Map.of(A, log(7, 40), B, log(7, 40), C, log(7, 41)),
                            false),
                    arguments(
                            "a witness has an entry of a later epoch",
                            IN_SYNC_REPLICAS,
                            Map.of(A, log(6, 50), B, log(7, 41)),
                            false),
                    arguments(
                            "a witness has a longer log of an earlier epoch",
                            IN_SYNC_REPLICAS,
                            Map.of(A, log(7, 41), B, log(6, 50)),
                            true),
                    arguments(
                            "a witness of an older version reports no epoch",
                            IN_SYNC_REPLICAS,
                            Map.of(A, log(7, 40), B, log(0, 41)),
                            false),
                    arguments(
                            "a lost replica is no witness",
                            IN_SYNC_REPLICAS,
                            Map.of(A, log(7, 41), B, corrupt(DataIntegrity.LOST, 0)),
                            false),
                    arguments(
                            "corrupt replicas are not waited for",
                            IN_SYNC_REPLICAS,
                            Map.of(
                                    A,
                                    log(7, 41),
                                    B,
                                    corrupt(DataIntegrity.LOST, 0),
                                    C,
                                    corrupt(DataIntegrity.CORRUPT, 41)),
                            true),
                    arguments(
                            "a corrupt replica has committed more",
                            IN_SYNC_REPLICAS,
                            Map.of(
                                    A,
                                    log(7, 41),
                                    B,
                                    log(7, 41),
                                    C,
                                    corrupt(DataIntegrity.CORRUPT, 42)),
                            false),
                    arguments(
                            "a stale replica has committed more in this epoch",
                            STALE_REPLICAS,
                            Map.of(A, log(7, 41), B, committed(7, 42)),
                            false),
                    arguments(
                            "a stale replica has committed more in an earlier epoch",
                            STALE_REPLICAS,
                            Map.of(A, log(6, 41), B, committed(6, 42)),
                            true),
                    arguments(
                            "the log reaches the floor",
                            withFloor(41),
                            Map.of(A, log(7, 41)),
                            true),
                    arguments(
                            "the log ends below the floor",
                            withFloor(42),
                            Map.of(A, log(7, 41)),
                            false));

    @ParameterizedTest(name = "{0}")
    @FieldSource("TABLE")
    void decides(
            String when,
            ShardGroupImage group,
            Map<MemberImage, CandidateReport> reports,
            boolean allowed) {
        var objection = new RestartCheck(group, reports, true).objection(A);

        assertThat(objection.isEmpty()).isEqualTo(allowed);
        objection.ifPresent(problem -> assertThat(problem.message()).contains("force-promote"));
    }

    @Test
    void theWitnessCanBeWaivedButTheFloorCannot() {
        assertThat(new RestartCheck(IN_SYNC_REPLICAS, Map.of(A, log(7, 41)), false).objection(A))
                .isEmpty();
        assertThat(new RestartCheck(withFloor(42), Map.of(A, log(7, 41)), false).objection(A))
                .isPresent();
    }

    private static ShardGroupImage withFloor(long floor) {
        return new ShardGroupImage(
                STALE_REPLICAS.id(),
                A,
                STALE_REPLICAS.epoch(),
                STALE_REPLICAS.version(),
                STALE_REPLICAS.replicas(),
                new Lsn(floor));
    }

    private static CandidateReport log(long lastEpoch, long last) {
        return report(
                new LogReport(new Epoch(lastEpoch), new Lsn(last), Lsn.NONE, true),
                DataIntegrity.INTACT);
    }

    private static CandidateReport committed(long lastEpoch, long lsn) {
        return report(
                new LogReport(new Epoch(lastEpoch), new Lsn(lsn), new Lsn(lsn), true),
                DataIntegrity.INTACT);
    }

    private static CandidateReport corrupt(DataIntegrity integrity, long committed) {
        return report(
                new LogReport(new Epoch(7), new Lsn(committed), new Lsn(committed), true),
                integrity);
    }

    private static CandidateReport report(LogReport log, DataIntegrity integrity) {
        return new CandidateReport(
                false, new Epoch(7), Epoch.NONE, log, false, integrity, false, false, "");
    }
}
