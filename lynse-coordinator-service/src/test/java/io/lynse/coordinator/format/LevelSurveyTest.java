package io.lynse.coordinator.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.error.LynseException;
import io.lynse.metadata.CoordinatorImage;
import io.lynse.metadata.LeaseImage;
import io.lynse.model.version.FormatLevel;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.OptionalInt;
import java.util.TreeMap;

class LevelSurveyTest {
    private static final OptionalInt CURRENT = OptionalInt.of(FormatLevel.CURRENT.number());
    private static final OptionalInt OLDER = OptionalInt.of(FormatLevel.RESHARDING.number());
    private static final OptionalInt DOWN = OptionalInt.empty();

    @Test
    void aRefusalNamesEveryOutdatedOrUnreachableProcess() {
        var older =
                new CoordinatorImage(
                        new LeaseImage.Holder("c", "x"),
                        "http://c:1",
                        1,
                        FormatLevel.RESHARDING.number());
        assertThat(
                        ClusterUpgrade.obstacle(survey(CURRENT, OLDER, OLDER, DOWN), List.of(older))
                                .orElseThrow()
                                .message())
                .contains("node-1", "node-2", "node-3", "http://c:1")
                .doesNotContain("node-0");
        assertThat(ClusterUpgrade.obstacle(survey(CURRENT, CURRENT), List.of())).isEmpty();
    }

    @Test
    void aNewClusterStartsAtTheLevelOfItsOldestNode() {
        assertThat(new InitialLevel(() -> survey(CURRENT, CURRENT)).getAsInt())
                .isEqualTo(FormatLevel.CURRENT.number());
        assertThat(new InitialLevel(() -> survey(CURRENT, OLDER)).getAsInt())
                .isEqualTo(FormatLevel.RESHARDING.number());
    }

    @Test
    void aNodeThatStaysUnreachableLeavesANewClusterUnfinalized() {
        var level = new InitialLevel(() -> survey(CURRENT, DOWN));
        for (int i = 0; i < InitialLevel.RETRIES_MAX; i++)
            assertThatThrownBy(level::getAsInt).isInstanceOf(LynseException.class);
        assertThat(level.getAsInt()).isEqualTo(FormatLevel.VECTORS.number());
    }

    private static LevelSurvey survey(OptionalInt... levels) {
        var byNode = new TreeMap<String, OptionalInt>();
        for (OptionalInt level : levels) byNode.put("node-" + byNode.size(), level);
        return new LevelSurvey(byNode);
    }
}
