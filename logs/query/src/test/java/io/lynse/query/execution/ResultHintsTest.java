package io.lynse.query.execution;

import static io.lynse.query.execution.InMemoryShard.event;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.error.LynseError;
import io.lynse.query.api.LogQuery;
import io.lynse.query.api.QueryHint;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Instant;
import java.util.List;

class ResultHintsTest {
    private static final int CHUNKS = 40;

    private final TwoShards shards = new TwoShards();

    /** Only the oldest chunk has the field {@code rare}. */
    @BeforeEach
    void fill() {
        shards.a.append(event(1, "rare", 1, "items", "[1]", "http.method", "GET"));
        for (int second = 2; second <= CHUNKS; second++)
            shards.a.append(event(second, "status", 200, "trace_id", "t" + second));
        shards.b.append("nginx", List.of(event(100, "uri", "/")));
    }

    @AfterEach
    void close() {
        shards.close();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "status=200; true",
                "| stats count; true",
                "from * [search status=200 | fields trace_id]; true",
                "from main status=200; false",
                "status=200 index=main; false",
                "from * | timechart count; false",
                "| makeresults; false"
            })
    void namesTheStreamsThatAQueryWithoutASourceOmits(String query, boolean omits) {
        assertThat(shards.queries.omittedStreams(query).stream())
                .hasSize(omits ? 1 : 0)
                .allSatisfy(hint -> {
                    assertThat(hint.code()).isEqualTo(QueryHint.Code.DEFAULT_STREAM);
                    assertThat(hint.suggestion()).contains("'nginx'");
                });
    }

    @Test
    void omitsNoStreamIfOnlyTheDefaultStreamExists() {
        try (var onlyMain = new TwoShards().fill(200)) {
            assertThat(onlyMain.queries.omittedStreams("n=1")).isEmpty();
        }
    }

    private List<QueryHint> hints(String text) {
        return hints(text, Long.MIN_VALUE);
    }

    private List<QueryHint> hints(String text, long fromNanos) {
        var query =
                new LogQuery(
                        text, fromNanos, Long.MAX_VALUE, false, Instant.ofEpochSecond(200), true);
        return shards.run(query, 0, 10).outcome().hints();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            quoteCharacter = '`',
            value = {
                "stauts=200; UNKNOWN_FIELD; 'status'",
                "STATUS=200 | stats count; UNKNOWN_FIELD; 'status'",
                "method=GET | tail 5; UNKNOWN_FIELD; 'http.method'",
                "| stats count by traceid; UNKNOWN_FIELD; 'trace_id'",
                "| stats avg(statu); UNKNOWN_FIELD; 'status'",
                "| table _time, statu; UNKNOWN_FIELD; 'status'",
                "| eval kb=status | where kbs>1; UNKNOWN_FIELD; 'kb'",
                "| stats count by status | sort -cuont; UNKNOWN_FIELD; 'count'",
                "| where status=ERROR; UNKNOWN_FIELD; double quotes",
                "items.id=1; UNKNOWN_FIELD; 'items{}.id'",
                "itemz{}=1; UNKNOWN_FIELD; 'items'",
                "uri=/; UNKNOWN_FIELD; parse",
                "from ngnix; UNKNOWN_STREAM; 'nginx'",
                "a index IN (main, Nginx); UNKNOWN_STREAM; 'nginx'",
                "| where index=\"nginx\"; DEFAULT_STREAM; 'nginx'",
                "status:200; AMBIGUOUS_SYNTAX; FIELD=VALUE",
                "NOT status:200; AMBIGUOUS_SYNTAX; FIELD=VALUE",
                "earliest=-1m latest=-2m; TIME_RANGE; before the end"
            })
    void namesTheCause(String query, QueryHint.Code code, String suggested) {
        assertThat(hints(query))
                .singleElement()
                .satisfies(hint -> {
                    assertThat(hint.code()).isEqualTo(code);
                    assertThat(hint.suggestion()).contains(suggested);
                });
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "status=404",
                "rare=2",
                "items{}=2",
                "| eval a=1 | search a{}=2",
                "from main, nginx uri=/a",
                "| eval a=1, b=a | where b=2",
                "| rex \"(?<id>x)\" | search id=1",
                "| parse json(_raw) | search any=1",
                "| parse combined(_raw) | search method=GET",
                "| rename status as s | fillnull value=0 f | search s=1 f=1",
                "| stats count as n by status | where n=0",
                "a OR CASE(b) | where _time=1",
                "typo=1 earliest=-1s"
            })
    void saysNothingAboutFieldsThatExistOrAreCreated(String query) {
        assertThat(hints(query)).isEmpty();
    }

    @Test
    void considersOnlyTheTimeRange() {
        assertThat(hints("rare=1", 5_000_000_000L))
                .extracting(QueryHint::code)
                .containsExactly(QueryHint.Code.UNKNOWN_FIELD);
    }

    @Test
    void reportsThatTheRequestNarrowsTheRangeOfTheQuery() {
        assertThat(hints("earliest=-1h", 5_000_000_000L))
                .extracting(QueryHint::code)
                .containsExactly(QueryHint.Code.TIME_RANGE);
        assertThat(hints("earliest=-190s", 5_000_000_000L)).isEmpty();
    }

    @Test
    void aResultWithValuesAndAMissingWordCostNoCall() {
        assertThat(hints("| stats count by status")).isEmpty();
        assertThat(hints("absent")).isEmpty();
        assertThat(shards.a.calls).hasValue(2);
    }

    @Test
    void aMissingValueCostsOneChunk() {
        assertThat(hints("trace_id=absent")).isEmpty();
        assertThat(shards.openedChunks()).isEqualTo(CHUNKS + 1);
    }

    @Test
    void aQueryThatReadsFewChunksGetsOnlyASample() {
        assertThat(hints("| head 1 | table typo").getFirst().message()).contains("8 recent events");
        assertThat(shards.openedChunks()).isLessThan(CHUNKS);
    }

    @Test
    void aShardThatCannotAnswerDoesNotFailTheQuery() {
        Runnable refuse = TwoShards.failWith(LynseError.invalid("request", "unknown kind"));
        shards.a.beforeCall =
                () -> {
                    if (shards.a.calls.get() > 1) refuse.run();
                };
        assertThat(hints("stauts=200")).isEmpty();
        assertThat(shards.a.calls).hasValue(2);
    }
}
