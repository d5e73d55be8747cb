package io.lynse.coordinator.reshard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.backend.health.HealthProblem;
import io.lynse.backend.status.CollectionOverview;
import io.lynse.coordinator.reshard.ReshardingLoop.Status;
import io.lynse.coordinator.reshard.ReshardingRun.Progress;
import io.lynse.coordinator.reshard.ReshardingRun.Stage;
import io.lynse.metadata.CollectionImage;
import io.lynse.metadata.Resharding.Phase;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.collection.CollectionPart;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

class ReshardingOverviewTest {
    private static final ReshardImages COPYING =
            ReshardImages.shardNodes(3).create("docs", 8, 1).start("docs", 3);

    private final AtomicInteger inventories = new AtomicInteger();

    @Test
    void theTenLargestNarrowCollectionsAreSuggested() {
        ReshardImages cluster = ReshardImages.shardNodes(3).create("wide", 8, 3);
        for (int i = 0; i < 12; i++) cluster = cluster.create("c" + i, 8, 1);

        assertStatus(
                cluster,
                null,
                status -> {
                    assertThat(status.path("reshard_suggestions")).hasSize(10);
                    assertThat(status.at("/reshard_suggestions/0/command").asString(""))
                            .isEqualTo("lynse cluster reshard db/c11 --shards 3");
                });
    }

    @Test
    void noGroupIsCalledUnlessACollectionIsNarrowOrBeingResharded() {
        assertStatus(
                ReshardImages.shardNodes(3).create("wide", 8, 3),
                null,
                status -> assertThat(status.path("reshard_suggestions")).isEmpty());
        assertThat(inventories).hasValue(0);
    }

    @Test
    void theLeaderReportsRowsAndTheLastError() {
        assertStatus(
                COPYING,
                new Status(new Progress(Stage.COPYING, 7, 0), "sg1 is down", 1),
                status ->
                        assertThat(status.at("/reshardings/0").toString())
                                .contains(
                                        "\"stage\":\"copying\"",
                                        "\"rows_done\":7,\"rows_total\":1000000",
                                        "sg1 is down"));
    }

    @ParameterizedTest
    @CsvSource({"SEALING, switching", "CANCELLING, cancelling", "SWITCHED, uploading"})
    void thePhaseOverridesAnOlderStage(Phase phase, String stage) {
        assertStatus(
                COPYING.advance("docs", phase),
                new Status(new Progress(Stage.CATCHING_UP, 7, 0), "", 0),
                status ->
                        assertThat(status.at("/reshardings/0/stage").asString()).isEqualTo(stage));
    }

    @Test
    void aRetryDoesNotReverseTheProgress() {
        var starting = new Progress(Stage.STARTING, 0, 0);
        var copying = new Progress(Stage.COPYING, 7, 0);

        assertThat(starting.following(starting)).isEqualTo(starting);
        assertThat(starting.following(copying)).isEqualTo(copying);
        assertThat(new Progress(Stage.COPYING, 2, 0).following(copying)).isEqualTo(copying);
    }

    @Test
    void onlyRepeatedFailuresAreAProblem() {
        assertThat(problems(COPYING, "disk full", 2)).isEmpty();
        assertThat(problems(COPYING, "", 3)).isEmpty();
        assertThat(problems(COPYING, "disk full", 3))
                .singleElement()
                .satisfies(problem -> {
                    assertThat(problem.code()).isEqualTo("resharding_failing");
                    assertThat(problem.cause()).contains("db/docs", "disk full");
                    assertThat(problem.command()).endsWith("db/docs --cancel");
                });
        assertThat(problems(COPYING.advance("docs", Phase.SWITCHED), "denied", 3))
                .singleElement()
                .satisfies(problem -> assertThat(problem.command()).isNull());
    }

    @Test
    void aNameIsOneWordOfTheCommand() {
        assertThat(ReshardCommandLine.of(new CollectionName("db", "it's $(id)"), "--cancel"))
                .isEqualTo("lynse cluster reshard 'db/it'\\''s $(id)' --cancel");
        assertThat(ReshardCommandLine.of(new CollectionName("-db", "a"), "--cancel"))
                .isEqualTo("lynse cluster reshard --cancel -- -db/a");
    }

    private List<HealthProblem> problems(ReshardImages cluster, String error, int failures) {
        var status = new Status(new Progress(Stage.STARTING, 0, 0), error, failures);
        return overview(cluster, status).problems(cluster.image());
    }

    /** The rows are counted in the background. */
    private void assertStatus(
            ReshardImages cluster, @Nullable Status status, Consumer<JsonNode> assertions) {
        ReshardingOverview overview = overview(cluster, status);
        await().atMost(Duration.ofMinutes(1))
                .pollDelay(Duration.ZERO)
                .untilAsserted(() -> {
                    var json = new HashMap<String, Object>();
                    overview.addTo(json, cluster.image());
                    assertions.accept(JsonMapper.shared().valueToTree(json));
                });
    }

    private ReshardingOverview overview(ReshardImages cluster, @Nullable Status status) {
        var counts =
                new RowCounts(_ -> {
                    inventories.incrementAndGet();
                    return cluster.image().collections().values().stream()
                            .map(ReshardingOverviewTest::withMillionsOfRows)
                            .toList();
                });
        return new ReshardingOverview(_ -> Optional.ofNullable(status), counts);
    }

    /** A later collection is larger. */
    private static CollectionOverview withMillionsOfRows(CollectionImage collection) {
        long rows = collection.id().value() * 1_000_000;
        var part = new CollectionPart(rows, 0, CollectionPart.IndexPhase.EXACT, rows, null, false);
        return new CollectionOverview(collection.info(), List.of("sg0"), Map.of("sg0", part));
    }
}
