package io.lynse.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.cli.cluster.RestartPolicy.Action;
import io.lynse.cli.cluster.RestartPolicy.Health;
import io.lynse.cli.cluster.RestartPolicy.History;
import io.lynse.cli.cluster.RestartPolicy.Observation;
import io.lynse.cli.cluster.RestartPolicy.Phase;
import io.lynse.cli.cluster.RestartPolicy.Role;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Duration;

class RestartPolicyTest {

    @ParameterizedTest
    @CsvSource({
        "PRIMARY,         true,  59, WAIT",
        "UNKNOWN,         true,  59, WAIT",
        "PRIMARY,         true,  60, RESTART",
        "PRIMARY,         false, 0,  RESTART",
        "SOLE_PRIMARY,    true,  0,  RESTART",
        "STALE_REPLICA,   true,  0,  RESTART",
        "IN_SYNC_REPLICA, true,  0,  RESTART",
        "COORDINATOR,     true,  0,  RESTART",
    })
    void delaysARestartOnlyWhileAFailoverIsExpected(
            Role role, boolean othersAlive, int seconds, Action expected) {
        var history = new History(Phase.EXITED, Duration.ofSeconds(seconds), 0);
        assertThat(RestartPolicy.decide(history, new Observation(Health.DEAD, role, othersAlive)))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "RUNNING,    0, READY,     PRIMARY,         WAIT",
        "RUNNING,    0, DEAD,      PRIMARY,         REPORT_EXIT",
        "RECOVERING, 1, NOT_READY, IN_SYNC_REPLICA, WAIT",
        "RECOVERING, 1, READY,     STALE_REPLICA,   WAIT",
        "RECOVERING, 1, READY,     UNKNOWN,         WAIT",
        "RECOVERING, 5, READY,     IN_SYNC_REPLICA, REPORT_RECOVERY",
        "RECOVERING, 1, READY,     COORDINATOR,     REPORT_RECOVERY",
        "RECOVERING, 4, DEAD,      STALE_REPLICA,   REPORT_EXIT",
        "RECOVERING, 5, DEAD,      STALE_REPLICA,   ABANDON",
        "RUNNING,    5, DEAD,      PRIMARY,         ABANDON",
        "ABANDONED,  5, DEAD,      STALE_REPLICA,   WAIT",
    })
    void reportsExitsAndRecoveriesUpToTheRestartLimit(
            Phase phase, int restarts, Health health, Role role, Action expected) {
        var history = new History(phase, Duration.ZERO, restarts);
        assertThat(RestartPolicy.decide(history, new Observation(health, role, true)))
                .isEqualTo(expected);
    }
}
