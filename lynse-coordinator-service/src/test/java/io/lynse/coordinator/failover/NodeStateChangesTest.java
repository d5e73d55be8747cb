package io.lynse.coordinator.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.coordinator.status.NodeState;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.StringJoiner;

class NodeStateChangesTest {

    /** The member a1 is on the node a. The member a9 leaves its group after its probe. */
    @ParameterizedTest
    @CsvSource(
            textBlock =
                    """
                    a1=HEALTHY a2=HEALTHY b1=HEALTHY,                a1=HEALTHY b1=HEALTHY
                    a1=HEALTHY a1=SUSPECT a1=UNKNOWN a1=HEALTHY,     a1=HEALTHY
                    a1=UNHEALTHY a2=UNHEALTHY a1=HEALTHY a2=HEALTHY, a1=UNHEALTHY a2=HEALTHY
                    a1=UNHEALTHY a2=WRONG_KEY a1=WRONG_KEY,          a1=UNHEALTHY a2=WRONG_KEY
                    a9=UNHEALTHY a1=UNHEALTHY,                       a9=UNHEALTHY a1=UNHEALTHY
                    """)
    void reportsEachChangeOfANodeOnce(String results, String expected) {
        var changes = new NodeStateChanges();
        var reported = new StringJoiner(" ");
        for (String result : results.split(" ", -1)) {
            changes.record(
                            result.substring(0, 1),
                            result.substring(0, 2),
                            NodeState.valueOf(result.substring(3)),
                            member -> !member.equals("a9"))
                    .ifPresent(_ -> reported.add(result));
        }
        assertThat(reported).hasToString(expected);
    }
}
