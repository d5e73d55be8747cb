package io.lynse.bench;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

class LogQueryTrialTest {

    private static final JsonMapper JSON = JsonMapper.shared();

    private final GeneratedEvents generator = new GeneratedEvents(1_000);
    private final List<String> lines = new ArrayList<>();

    LogQueryTrialTest() {
        while (generator.hasNext()) lines.add(generator.next());
    }

    @Test
    void recordedAnswersMatchTheGeneratedLines() {
        assertThat(lines.stream().mapToInt(String::length).average().orElseThrow())
                .isBetween(260.0, 280.0);
        assertThat(countBy(event -> event.path("trace_id").asString())).hasSize(1_000);
        assertThat(generator.countByStatus())
                .isEqualTo(countBy(event -> event.path("status").asString()));
        assertThat(generator.countByBucket()).isEqualTo(countBy(LogQueryTrialTest::bucket));
        assertThat(generator.countByHost())
                .isEqualTo(countBy(event -> event.path("host").asString()));
        Map<String, Long> errors =
                countBy(event ->
                        event.path("level").asString().equals("error") ? bucket(event) : "other");
        errors.remove("other");
        assertThat(generator.errorsByBucket()).isEqualTo(errors);
        assertThat(generator.keywordCount())
                .isPositive()
                .isEqualTo(
                        lines.stream()
                                .filter(line -> line.contains(GeneratedEvents.KEYWORD))
                                .count());
    }

    @Test
    void everyCheckRejectsAWrongAnswer() {
        JsonNode wrong = JSON.readTree("{\"events\":[{\"_raw\":\"other\"}],\"rows\":[[200,1]]}");
        assertThat(LogQueryTrial.all(generator))
                .hasSize(8)
                .noneMatch(trial -> trial.rounds().apply(0).isCorrect().test(wrong));
    }

    @Test
    void everyCheckOfVictoriaLogsRejectsAWrongAnswer() {
        JsonNode wrong = JSON.readTree("[{\"status\":\"200\",\"n\":\"100000\"}]");
        assertThat(VictoriaLogsServer.trials(generator))
                .hasSize(8)
                .noneMatch(trial -> trial.rounds().apply(0).isCorrect().test(wrong));
    }

    @Test
    void lookupInVictoriaLogsMustReturnEveryField() {
        var lookup = VictoriaLogsServer.trials(generator).getFirst().rounds().apply(0);
        String answer =
                "["
                        + lines.getFirst()
                                .replace("\"timestamp\"", "\"_time\"")
                                .replace("\"message\"", "\"_msg\"")
                        + "]";
        assertThat(lookup.isCorrect().test(JSON.readTree(answer))).isTrue();
        assertThat(lookup.isCorrect().test(JSON.readTree(answer.replace("web-", "db-")))).isFalse();
    }

    @Test
    void topCountsMustDescendAndNameEachKeyOnce() {
        Map<String, Long> all = Map.of("1", 5L, "2", 5L, "3", 9L);
        assertThat(LogQueryTrial.hasTopCounts(JSON.readTree("[[3,9],[2,5],[1,5]]"), all)).isTrue();
        assertThat(List.of("[[2,5],[3,9],[1,5]]", "[[3,9],[2,5],[2,5]]", "[[3,9],[2,5]]"))
                .noneMatch(rows -> LogQueryTrial.hasTopCounts(JSON.readTree(rows), all));
    }

    @Test
    void aCompressedInputFileHasTheSameBatches(@TempDir Path directory) throws IOException {
        var plain = EventBatchFile.write(directory.resolve("a"), new GeneratedEvents(6_000), false);
        var compressed =
                EventBatchFile.write(directory.resolve("b"), new GeneratedEvents(6_000), true);
        assertThat(compressed.read(1)).isEqualTo(plain.read(1));
        assertThat(compressed.bytes()).isEqualTo(Files.size(plain.file()));
        assertThat(Files.size(compressed.file())).isLessThan(6_000 * 100);
    }

    @Test
    void percentileIsExactInSmallGroupsAndHasARankToleranceInLargeGroups() {
        assertThat(LogQueryTrial.isP95(1.9, new int[] {1, 0, 1})).isTrue();
        assertThat(LogQueryTrial.isP95(2, new int[] {1, 0, 1})).isFalse();

        int[] uniform = new int[100];
        Arrays.fill(uniform, 200);
        assertThat(LogQueryTrial.isP95(95, uniform)).isTrue();
        assertThat(LogQueryTrial.isP95(97, uniform)).isFalse();
    }

    private Map<String, Long> countBy(Function<JsonNode, String> key) {
        return lines.stream()
                .map(JSON::readTree)
                .collect(Collectors.groupingBy(key, Collectors.counting()));
    }

    private static String bucket(JsonNode event) {
        long seconds = Instant.parse(event.path("timestamp").asString()).getEpochSecond();
        return Instant.ofEpochSecond(seconds - seconds % (60L * GeneratedEvents.BUCKET_MINUTES))
                .toString();
    }
}
