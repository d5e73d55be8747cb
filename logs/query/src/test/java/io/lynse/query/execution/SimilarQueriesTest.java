package io.lynse.query.execution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.error.LynseError;
import io.lynse.events.model.LogEvent;
import io.lynse.query.api.LogQueries;
import io.lynse.query.api.LogQuery;
import io.lynse.query.api.NamePatterns;
import io.lynse.query.api.QueryException;
import io.lynse.query.pattern.PatternRanker;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

class SimilarQueriesTest {
    private static final String SIMILAR = " | similar \"bad drive\" field=line ";

    @AutoClose private final TwoShards shards = new TwoShards();

    @BeforeEach
    void storeEvents() {
        shards.a.append(event(1, "user alice logged in"), event(4, "disk 2 full"), event(6, "42"));
        shards.b.append(
                event(2, "user bob logged in"), event(3, "disk 7 full"), event(5, "stopping"));
    }

    @Test
    void ranksPatternsAndEmbedsEachOnce() {
        TwoShards.Answer answer = shards.run(SIMILAR);

        assertThat(answer.outcome().columns())
                .containsExactly("pattern", "score", "count", "example");
        assertThat(answer.column("score")).containsExactly(1.0, 0.6, 0.0);
        assertThat(answer.column("example"))
                .containsExactly("disk 2 full", "stopping", "user bob logged in");
        assertThat(shards.embedder.documents)
                .containsExactlyInAnyOrder("disk full", "stopping", "user logged in");
    }

    @Test
    void laterCommandsReadTheEventsOfTheBestPatterns() {
        assertThat(shards.run(SIMILAR + "events=true limit=2").column("line"))
                .containsExactly("disk 7 full", "disk 2 full", "stopping");
        assertThat(
                        shards.run(
                                        SIMILAR
                                                + "events=true | where _score > 0.7 | stats count"
                                                + " by _pattern")
                                .rows())
                .containsExactly(Map.of("_pattern", "disk <*> full", "count", 2L));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "sendHTTPRequest to 10.0.0.1 can't use max_retry_count | send HTTP Request to can't"
                        + " use max retry count",
                "caught java.io.IOException in 'main' | caught IO Exception in main",
                "Jun 14 15:16:01 web cron[12]: job failed | cron job failed",
                "磁盘已满 डिस्क | 磁盘已满 डिस्क"
            })
    void theModelReceivesWords(String line, String words) {
        shards.a.append("app", List.of(event(1, line)));

        shards.run("from app" + SIMILAR);

        assertThat(shards.embedder.documents).containsExactly(words);
    }

    @ParameterizedTest
    @ValueSource(strings = {"events=false", "events=true"})
    void streamsOutsideTheScopeAreNeitherEmbeddedNorReturned(String option) {
        shards.a.append("app", List.of(event(1, "stopping")));
        LogQueries scoped =
                shards.queries.scoped(() -> NamePatterns.parse("app"), tables -> tables);

        assertThat(run(scoped, "from *" + SIMILAR + option)).hasSize(1);
        assertThat(shards.embedder.documents).containsExactly("stopping");
    }

    @Test
    void withoutAnEndpointTheErrorNamesTheSettingBeforeAnyScan() {
        var queries = new DistributedQueries(() -> List.of(shards.a), 1 << 20);

        assertThatThrownBy(() -> run(queries, SIMILAR))
                .hasMessageContaining("LYNSE_EMBEDDINGS_URL");
        assertThat(shards.openedChunks()).isZero();
    }

    @Test
    void aFailedEndpointHasItsOwnCode() {
        shards.embedder.beforeCall =
                TwoShards.failWith(new LynseError.Unavailable("down", Duration.ZERO));

        assertFails(SIMILAR, QueryException.Code.EMBEDDINGS_UNAVAILABLE);
    }

    @Test
    void tooManyPatternsFailBeforeAnyIsEmbedded() {
        storeVariants("", PatternRanker.TEXTS_MAX + 1);

        assertFails("from app" + SIMILAR, QueryException.Code.QUERY_MEMORY_EXCEEDED);
        assertThat(shards.embedder.documents).isEmpty();
        assertThat(
                        shards.run(
                                        "from app | head "
                                                + PatternRanker.TEXTS_MAX
                                                + SIMILAR
                                                + "limit=0")
                                .rows())
                .hasSize(PatternRanker.TEXTS_MAX);
    }

    @Test
    void tooManyVariantsFailOnlyIfEventsAreReturned() {
        storeVariants("internationalization ".repeat(40), 2000);

        assertThat(shards.run("from app" + SIMILAR).column("count")).containsExactly(2000L);
        assertFails(
                "from app" + SIMILAR + "events=true", QueryException.Code.QUERY_MEMORY_EXCEEDED);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "disk",
                "\" \"",
                "\"a\" min_score=2",
                "\"a\" min_score=NaN",
                "\"a\" limit=-1",
                "\"a\" events=x",
                "\"a\" url=x"
            })
    void rejectsInvalidArguments(String arguments) {
        assertFails("| similar " + arguments, QueryException.Code.INVALID_QUERY);
    }

    /** The lines differ in a letter, because a number would be masked. */
    private void storeVariants(String prefix, int count) {
        shards.a.append(
                "app",
                IntStream.range(0, count)
                        .mapToObj(i -> event(i, prefix + Character.toString('一' + i)))
                        .toList());
    }

    private void assertFails(String text, QueryException.Code code) {
        assertThatThrownBy(() -> shards.run(text))
                .isInstanceOfSatisfying(
                        QueryException.class,
                        failure -> assertThat(failure.code()).isEqualTo(code));
    }

    private static List<Map<String, Object>> run(LogQueries queries, String text) {
        var rows = new ArrayList<Map<String, Object>>();
        queries.run(LogQuery.of(text), 0, 100, rows::add, TwoShards.minute());
        return rows;
    }

    private static LogEvent event(int time, String line) {
        return InMemoryShard.event(time, "line", line);
    }
}
