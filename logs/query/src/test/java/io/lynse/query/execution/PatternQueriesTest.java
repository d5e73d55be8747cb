package io.lynse.query.execution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.events.model.FieldType;
import io.lynse.events.model.LogEvent;
import io.lynse.query.api.LogQuery;
import io.lynse.query.api.QueryException;
import io.lynse.query.api.QueryHint;
import io.lynse.query.api.QueryOutcome;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

class PatternQueriesTest {
    @AutoClose private final TwoShards shards = new TwoShards();

    @BeforeEach
    void storeEvents() {
        shards.a.append(event(1, "user alice logged in", "a"), event(4, "disk 2 full", "a"));
        shards.b.append(event(2, "user carol logged in", "b"), event(3, "user bob logged in", "b"));
    }

    @Test
    void aSpanAddsTheCountOfEachTimeBucket() {
        assertThat(shards.run("| patterns span=2s").rows().getFirst())
                .containsAllEntriesOf(shards.run("| patterns").rows().getFirst())
                .containsEntry("times", List.of(Instant.EPOCH, Instant.ofEpochSecond(2)))
                .containsEntry("counts", List.of(1L, 2L));
    }

    @Test
    void patternsHaveACountAShareAndTheNewestExample() {
        TwoShards.Answer answer = shards.run("| patterns");

        assertThat(answer.outcome().columns())
                .containsExactly("pattern", "count", "percent", "example");
        assertThat(hints("| patterns")).isEmpty();
        assertThat(answer.rows())
                .containsExactly(
                        Map.of(
                                "pattern",
                                "user <*> logged in",
                                "count",
                                3L,
                                "percent",
                                75.0,
                                "example",
                                "user bob logged in"),
                        Map.of(
                                "pattern",
                                "disk <*> full",
                                "count",
                                1L,
                                "percent",
                                25.0,
                                "example",
                                "disk 2 full"));
    }

    @Test
    void byCountsEachValueOfAFieldSeparately() {
        TwoShards.Answer answer = shards.run("| patterns by=host max_templates=1 span=2s");

        assertThat(answer.outcome().columns()).startsWith("pattern", "host", "count");
        assertThat(answer.column("pattern")).containsOnly("user <*> logged in");
        assertThat(answer.column("host")).containsExactly("b", "a");
        assertThat(answer.column("counts")).containsExactly(List.of(2L), List.of(1L));
        assertThat(answer.column("example"))
                .containsExactly("user bob logged in", "user alice logged in");
        assertThat(shards.run("| patterns by=absent").rows())
                .isEqualTo(shards.run("| patterns").rows());
        assertThatThrownBy(() -> shards.run("| patterns by=count"))
                .isInstanceOf(QueryException.class);
    }

    @Test
    void linesThatNeedAnotherFilterAreCountedSeparately() {
        shards.b.append(event(5, "{\"msg\":\"user dave logged in\"}", "b"));
        TwoShards.Answer answer = shards.run("| patterns logql=true");

        assertThat(answer.column("pattern"))
                .containsExactly(
                        "user <_> logged in", "<_>:\"user <_> logged in\"}", "disk <_> full");
        assertThat(answer.column("count")).containsExactly(3L, 1L, 1L);
    }

    @Test
    void theOptionsOfPatternsApply() {
        assertThat(shards.run("| patterns max_templates=1").column("percent"))
                .containsExactly(75.0);
        assertThat(shards.run("| patterns similarity=0.8").rows()).hasSize(4);
        assertThat(shards.run("| head 3 | patterns field=host").column("pattern"))
                .containsExactly("b", "a");
        assertThat(hints("| table _raw | patterns")).isEmpty();
        assertThat(hints("| patterns field=hots")).singleElement().asString().contains("'host'");
    }

    @Test
    void clusterReturnsOneWholeEventPerPattern() {
        TwoShards.Answer answer = shards.run("| cluster");

        assertThat(answer.outcome().type()).isEqualTo(QueryOutcome.Type.EVENTS);
        assertThat(answer.rows().getFirst().keySet())
                .containsExactly(
                        "_time", "_raw", "index", "host", "cluster_count", "cluster_label");
        assertThat(
                        shards.run(
                                        "| cluster t=0.5 showcount=true countfield=n labelfield=id"
                                                + " match=termlist | table _raw host n id")
                                .rows())
                .containsExactly(
                        Map.of("_raw", "user bob logged in", "host", "b", "n", 3L, "id", 1L),
                        Map.of("_raw", "disk 2 full", "host", "a", "n", 1L, "id", 2L));
        assertThat(shards.run("| stats count by _raw | cluster showcount=f").outcome().columns())
                .containsExactly("_raw", "count", "cluster_label");
    }

    @Test
    void labelOnlyKeepsEveryEventInItsOrder() {
        assertThat(shards.run("| cluster labelonly=true").column("cluster_label"))
                .containsExactly(1L, 1L, 1L, 2L);
    }

    @Test
    void matchPatternKeepsTheEventsOfAPattern() {
        assertThat(shards.run("| matchpattern \"user <*> logged in\"").column("host"))
                .containsExactly("a", "b", "b");
    }

    @Test
    void anExampleAmongEventsOfOneTimeDoesNotDependOnTheirPlace() {
        List<LogEvent> events =
                List.of(
                        event(9, "job 7 done", "x"),
                        event(9, "job 8 done", "x"),
                        event(9, "job 8 done", "y"));
        for (int first = 0; first < events.size(); first++) {
            try (var split = new TwoShards()) {
                split.a.append(events.get(first));
                split.b.append(events.get((first + 1) % 3), events.get((first + 2) % 3));

                assertThat(split.run("| patterns").column("example")).containsExactly("job 8 done");
                assertThat(split.run("| cluster").column("host")).containsExactly("y");
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "cluster match=termset, match",
        "cluster match=ngramset, match",
        "cluster delims=\";\", delims",
        "cluster t=2, similarity",
        "cluster countfield=cluster_label, cluster_label",
        "patterns similarity=high, similarity",
        "patterns depth=4, depth"
    })
    void anUnsupportedOptionIsRefusedByName(String command, String name) {
        assertThatExceptionOfType(QueryException.class)
                .isThrownBy(() -> shards.run("| " + command))
                .withMessageContaining(name)
                .extracting(QueryException::code)
                .isEqualTo(QueryException.Code.INVALID_QUERY);
    }

    @ParameterizedTest
    @ValueSource(strings = {"patterns", "cluster", "cluster labelonly=t"})
    void tooManyMasksExceedTheBudget(String command) {
        try (var small = new TwoShards(new ShardQuerySettings(2, 16, 64 << 20, 0), 1 << 20)) {
            small.a.append(
                    "main",
                    IntStream.range(0, 3000)
                            .mapToObj(n ->
                                    event(
                                            n,
                                            Integer.toBinaryString(n)
                                                    .replace("0", "x ")
                                                    .replace("1", "y "),
                                            "a"))
                            .toList());

            assertThatExceptionOfType(QueryException.class)
                    .isThrownBy(() -> small.run("| " + command))
                    .extracting(QueryException::code)
                    .isEqualTo(QueryException.Code.QUERY_MEMORY_EXCEEDED);
        }
    }

    private List<QueryHint> hints(String text) {
        var query = new LogQuery(text, Long.MIN_VALUE, Long.MAX_VALUE, false, Instant.EPOCH, true);
        return shards.run(query, 0, 10).outcome().hints();
    }

    private static LogEvent event(long second, String line, String host) {
        LogEvent event = new LogEvent().reset(line).setTime(second * 1_000_000_000L);
        event.set("host", FieldType.STRING, host);
        return event;
    }
}
