package io.lynse.tests.oracle;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.collection.CollectionName;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.Set;

class RestoreOracleTest {
    private static final CollectionName NAME = new CollectionName("db", "docs");
    private static final ShardGroupId GROUP = new ShardGroupId("g");
    private static final List<String> KEYS = List.of("a", "b");

    private CollectionHistory<String, Integer> history = new CollectionHistory<>(KEYS);

    @Test
    void onlyAWriteFromTheReportedTimeOnMayBeLost() {
        history.write("a", 1, Set.of(GROUP)).acknowledge(10);
        history.write("a", null, Set.of(GROUP)).acknowledge(20);

        assertThat(verdict(report(20), KEYS, Map.of("a", 1))).isEmpty();
        assertThat(verdict(report(20), KEYS, Map.of())).isEmpty();
        assertThat(verdict(report(20), KEYS, Map.of("a", 2))).startsWith(RestoreOracle.COMPLETE);
        assertThat(verdict(report(21, "db/docs"), KEYS, Map.of("a", 1)))
                .startsWith(RestoreOracle.COMPLETE);
    }

    @Test
    void aLoadIsRestoredWholeOrNotAtAll() {
        history = history.load(Map.of("a", 1, "b", 1), _ -> Set.of(GROUP));
        history.loadedStates().forEach(state -> state.acknowledge(10));

        assertThat(verdict(report(5), KEYS, Map.of())).isEmpty();
        assertThat(verdict(report(5), KEYS, Map.of("a", 1, "b", 1))).isEmpty();
        assertThat(verdict(report(5), KEYS, Map.of("a", 1))).startsWith(RestoreOracle.COMPLETE);
        assertThat(verdict(report(11), KEYS, Map.of())).startsWith(RestoreOracle.COMPLETE);
    }

    @Test
    void failingReadsNeedTheCollectionsNameAndConsent() {
        List<String> readable = List.of("a");
        var withoutConsent = new RestoreReport(Map.of(), List.of("db/docs"), false);

        assertThat(verdict(report(1, "rows of db/docs."), readable, Map.of())).isEmpty();
        assertThat(verdict(report(1, "db/docs2"), readable, Map.of()))
                .startsWith(RestoreOracle.NAMED);
        assertThat(verdict(withoutConsent, readable, Map.of())).startsWith(RestoreOracle.CONSENT);
    }

    private static RestoreReport report(long completeUntil, String... missing) {
        return new RestoreReport(Map.of(GROUP, completeUntil), List.of(missing), true);
    }

    private String verdict(
            RestoreReport report, List<String> readable, Map<String, Integer> contents) {
        try {
            RestoreOracle.check(report, NAME, history, readable, contents);
            return "";
        } catch (Violation violation) {
            return String.valueOf(violation.getMessage());
        }
    }
}
