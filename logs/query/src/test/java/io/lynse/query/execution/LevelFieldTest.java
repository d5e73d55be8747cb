package io.lynse.query.execution;

import static io.lynse.query.execution.InMemoryShard.event;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import io.lynse.events.model.FieldType;
import io.lynse.model.request.Deadline;
import io.lynse.query.api.LogQueries;
import io.lynse.query.api.LogQuery;
import io.lynse.query.api.QueryHint;
import io.lynse.query.api.QueryShard;
import io.lynse.query.api.TailSession;
import io.lynse.query.codec.ValueInput;
import io.lynse.query.command.QueryParser;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/** Tests the field {@code detected_level} of native queries. */
class LevelFieldTest {
    private final TwoShards shards = new TwoShards();

    /** The events 1 to 5 are errors of different logging libraries. */
    @BeforeEach
    void fill() {
        shards.a.append(
                event(1, "n", 1, "level", 50),
                event(2, "n", 2, "log.level", "ERROR"),
                event(6, "n", 6, "level", "info"),
                event(7, "n", 7));
        var line = event(4).reset("E0115 08:00:00.000001 1 main.go:7] failed");
        line.setTime(4_000_000_000L).set("n", FieldType.LONG, "4");
        shards.b.append(event(3, "n", 3, "severity_number", 17), line);
        shards.b.append(
                event(5, "n", 5, "severity", "err"),
                event(8, "n", 8, "level", "error", "detected_level", "own"),
                event(9, "n", 9, "detected_level", "ERR"));
    }

    @AfterEach
    void close() {
        shards.close();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "detected_level=error; 1 2 3 4 5",
                "detected_level=ERROR n>3; 4 5",
                "detected_level IN (info, unknown); 6 7",
                "NOT detected_level=error; 6 7 8 9",
                "detected_level=own; 8",
                "detected_level=err; 9",
                "detected_level=info OR n=1; 1 6",
                "| where detected_level=\"info\" or n=1; 1 6",
                "| where searchmatch(\"detected_level=info\"); 6",
                "| eval x=1 | search detected_level=info; 6",
                "| rename l* as m* | search detected_level=info; 6",
                "| sort -n | head 5 | search detected_level=error; 5",
                "| dedup detected_level; 1 6 7 8 9",
                "| eval detected_level=\"x\" | search detected_level=x n<3; 1 2",
                "[search n=6 | fields detected_level]; 6",
                "n=1 | append [search n>5] | search detected_level IN (error, info); 1 6"
            })
    void findsTheLevelOfEveryLibraryAndPrefersAStoredField(String query, String expected) {
        assertThat(shards.run(query).column("n"))
                .containsExactlyInAnyOrderElementsOf(
                        Arrays.stream(expected.split(" ")).map(Long::valueOf).toList());
    }

    @ParameterizedTest
    @CsvSource({
        "| stats count by detected_level",
        "| eval x=1 | stats count by detected_level",
        "| head 100 | stats count by detected_level",
        "| timechart span=1h count by detected_level | fields - _time",
        "| top detected_level | fields - percent"
    })
    void groupsByTheLevel(String query) {
        assertThat(shards.run(query).rows())
                .containsExactlyInAnyOrder(
                        Map.of("detected_level", "error", "count", 5L),
                        Map.of("detected_level", "info", "count", 1L),
                        Map.of("detected_level", "unknown", "count", 1L),
                        Map.of("detected_level", "own", "count", 1L),
                        Map.of("detected_level", "ERR", "count", 1L));
    }

    @Test
    void eventsHaveTheFieldOnlyIfTheQueryNamesIt() {
        assertThat(shards.run("n=1").rows().getFirst()).doesNotContainKey("detected_level");
        assertThat(shards.run("n=1 detected_level=*").column("detected_level"))
                .isEqualTo(List.of("error"));
    }

    @Test
    void aDeletionCountsWhatTheSearchFinds() {
        var query = LogQuery.of("detected_level=error | delete");
        assertThat(shards.queries.delete(query, null, TwoShards.minute()).events()).isEqualTo(5);
    }

    /** Release 0.7.0 sends these queries with an older version, and derives no level. */
    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "detected_level=*; 8 9",
                "detected_level=err; 9",
                "NOT detected_level=error n<3; 1 2",
                "| where isnull(detected_level) and n>5; 6 7",
                "| sort -n | head 5 | search detected_level=*; 8 9",
                "| foreach n [eval x=detected_level] | search x=*; 8 9",
                "[search n=8 | fields detected_level]; 8"
            })
    void readsOnlyTheStoredFieldBeforeTheFinalization(String query, String expected) {
        assertThat(runBeforeFinalization(query).column("n"))
                .containsExactlyInAnyOrderElementsOf(
                        Arrays.stream(expected.split(" ")).map(Long::valueOf).toList());
    }

    @ParameterizedTest
    @CsvSource({"| stats count by detected_level", "| timechart span=1h count by detected_level"})
    void theTwoMeaningsShareNoCachedResult(String query) {
        for (int round = 0; round < 3; round++) {
            assertThat(runBeforeFinalization(query).column("count"))
                    .containsExactlyInAnyOrder(7L, 1L, 1L);
            assertThat(shards.run(query).column("count"))
                    .containsExactlyInAnyOrder(5L, 1L, 1L, 1L, 1L);
        }
    }

    @Test
    void deletionsAndTailsAlsoReadOnlyTheStoredFieldBeforeTheFinalization() {
        var deletion = LogQuery.of("detected_level=* | delete");
        assertThat(beforeFinalization().delete(deletion, null, TwoShards.minute()).events())
                .isEqualTo(2);

        var numbers = new ArrayList<Object>();
        try (TailSession tail = beforeFinalization().tail("detected_level=*", 100, 0)) {
            tail.catchUp(row -> numbers.add(row.get("n")), TwoShards.minute());
            shards.a.append(event(10, "n", 10), event(11, "n", 11, "detected_level", "own"));
            while (!numbers.contains(11L))
                tail.poll(row -> numbers.add(row.get("n")), Duration.ofMillis(10));
        }
        assertThat(numbers).containsExactly(8L, 9L, 11L);
    }

    @Test
    void aHintSaysThatTheLevelIsNotDerivedYet() {
        assertThat(runBeforeFinalization("detected_level=*").outcome().hints())
                .singleElement()
                .extracting(QueryHint::suggestion, STRING)
                .contains("finalize-upgrade");
        assertThat(runBeforeFinalization("n=1").outcome().hints()).isEmpty();
    }

    private TwoShards.Answer runBeforeFinalization(String text) {
        var query = new LogQuery(text, Long.MIN_VALUE, Long.MAX_VALUE, false, Instant.now(), true);
        var rows = new ArrayList<Map<String, Object>>();
        return new TwoShards.Answer(
                rows, beforeFinalization().run(query, 0, 100, rows::add, TwoShards.minute()));
    }

    private LogQueries beforeFinalization() {
        List<QueryShard> older = List.of(new Version4(shards.a), new Version4(shards.b));
        return new DistributedQueries(() -> older, 64 << 20).derivingLevelIf(() -> false);
    }

    /** Accepts only the requests that a shard of release 0.7.0 accepts. */
    private record Version4(QueryShard shard) implements QueryShard {
        @Override
        public String name() {
            return shard.name();
        }

        @Override
        public byte[] execute(byte[] request, Deadline deadline) {
            assertThat(new ValueInput(request).readLong()).isLessThanOrEqualTo(4);
            return shard.execute(request, deadline);
        }
    }

    @Test
    void onlyANativeQueryOfTheLevelNeedsNewerShards() {
        assertThat(QueryParser.parse("| stats count by detected_level").version()).isEqualTo(5);
        assertThat(QueryParser.parse("my_detected_level=error").version()).isEqualTo(1);
        assertThat(QueryParser.parse("| logql entries \"{detected_level=`error`}\"").version())
                .isEqualTo(3);
    }
}
