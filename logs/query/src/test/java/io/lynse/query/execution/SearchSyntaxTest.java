package io.lynse.query.execution;

import static io.lynse.query.execution.InMemoryShard.event;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.lynse.events.model.FieldType;
import io.lynse.events.model.LogEvent;
import io.lynse.query.api.LogQuery;
import io.lynse.query.api.QueryException;
import io.lynse.query.codec.ValueInput;
import io.lynse.query.codec.ValueOutput;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;

/** Runs the forms of a search that select streams and times, or compare exactly. */
class SearchSyntaxTest {
    private static final Instant NOW = Instant.parse("2025-01-15T08:00:00Z");

    private final TwoShards shards = new TwoShards();

    private static LogEvent logged(int id, int minutesAgo, String line, String level, int status) {
        return new LogEvent()
                .reset(line)
                .setTime((NOW.getEpochSecond() - 60L * minutesAgo) * 1_000_000_000L)
                .set("id", FieldType.LONG, Integer.toString(id))
                .set("level", FieldType.STRING, level)
                .set("status", FieldType.LONG, Integer.toString(status));
    }

    @BeforeEach
    void fill() {
        shards.a.append("main", List.of(logged(1, 1500, "Error old", "ERROR", 500)));
        shards.b.append("main", List.of(logged(2, 90, "error like", "error", 200)));
        shards.a.append("app", List.of(logged(3, 60, "error app", "info", 503)));
        shards.b.append("app", List.of(logged(4, 5, "fine", "info", 404)));
        shards.b.append("web", List.of(event(NOW.getEpochSecond(), "id", 5, "latest", "v2")));
    }

    @AfterEach
    void close() {
        shards.close();
    }

    private String ids(String text, long fromNanos) {
        var query = new LogQuery(text, fromNanos, Long.MAX_VALUE, false, NOW, false);
        TwoShards.Answer answer = shards.run(query, 0, 100);
        answer.rows()
                .forEach(row -> assertThat(row.keySet()).allMatch(name -> name.matches("\\w+")));
        return answer.column("id").stream().map(String::valueOf).collect(Collectors.joining());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "from * earliest=-1h latest=now; 34",
                "from * error (earliest=-1d@d latest=-1h); 12",
                "from * | where status>0 | search earliest=01/15/2025:07:30:00; 4",
                "from * earliest=-2h earliest=-10m; 45",
                "from app[-30m]; 4",
                "from main, app[-2h..-30m]; 23",
                "index=app[..-30m]; 3",
                "from *,!app; 125",
                "from * \"latest\"=v2; 5",
                "from * | eval latest=id | search latest=2; 2",
                "index IN (app, web); 345",
                "index NOT IN (app, web); 12",
                "index!=app; 125",
                "error index=app; 3",
                "error index=app,main; 123",
                "search index=app; 34",
                "| search index=app; 34",
                "index=app OR index=web; 345",
                "index=app AND error; 3",
                "(index=app fine) OR (index=main old); 14",
                "index=*; 12345",
                "from app index=web; ''",
                "FROM app WHERE status>=500; 3",
                "from main, app where level=\"error\" or status=404 | head 5; 24",
                "from * status LIKE \"5%\"; 13",
                "from * level like \"E_R%\"; 12",
                "from * status NOT LIKE \"5_0\"; 234",
                "from * NOT status LIKE \"5_0\"; 2345",
                "from * fine OR status LIKE \"5_0\" earliest=-2d; 14",
                "error like; 2",
                "from * status NOT IN (500, 503); 24",
                "from * CASE(Error); 1",
                "from * CASE(\"error a*\") OR CASE(Fine); 3",
                "from * NOT CASE(error); 145",
                "from * level=CASE(error); 2",
                "from * level!=CASE(ERR*); 234"
            })
    void selectsTheEvents(String query, String expectedIds) {
        assertThat(ids(query, Long.MIN_VALUE)).isEqualTo(expectedIds);
    }

    @Test
    void theRangesOfTheRequestAndTheQueryBothApply() {
        long hourAgo = NOW.minusSeconds(3600).getEpochSecond() * 1_000_000_000L;
        assertThat(ids("from *[-7d..-1m]", hourAgo)).isEqualTo("34");
    }

    @Test
    void aCaseSensitiveWordMatchesTheReadableText() {
        shards.a.append(
                "json", List.of(logged(6, 1, "{\"path\":\"\\/api\\/Orders\"}", "info", 200)));
        assertThat(ids("from json CASE(/api/Orders)", Long.MIN_VALUE)).isEqualTo("6");
        assertThat(ids("from json CASE(/api/orders)", Long.MIN_VALUE)).isEmpty();
    }

    @Test
    void aLiveTailRejectsATimeRange() {
        QueryException failure =
                assertThrows(
                        QueryException.class, () -> shards.queries.tail("a earliest=-1h", 1, 0));
        assertThat(failure.code()).isEqualTo(QueryException.Code.UNSUPPORTED_COMMAND);
        assertThat(failure).hasMessageContaining("position 3");
    }

    private static byte[] request(String search) {
        return new ShardRequest.Aggregate(new ShardRequest.Scope(search + " | stats count", 0, 9))
                .encode();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "error",
                "index=app a",
                "a index=main",
                "from * index!=app",
                "latest=true",
                "would like tea",
                "| eval d=strftime(_time, if(a, \"%Y-%m-%d\", \"%H%%\"))"
            })
    void aQueryOfTheFirstVersionIsSentInThatVersion(String search) {
        assertThat(new ValueInput(request(search)).readLong()).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "earliest=-1h",
                "from app[-1h]",
                "a index=app",
                "index=main AND a",
                "from *,!app",
                "from app where a=1",
                "a LIKE b",
                "a NOT IN (b)",
                "CASE(a)",
                "| eval d=strftime(_time, \"%F\")",
                "| eval d=strftime(_time, f)"
            })
    void newSyntaxNeedsTheSecondVersionOnBothSides(String search) {
        byte[] request = request(search);
        assertThat(new ValueInput(request).readLong()).isEqualTo(2);

        byte[] first = new ValueOutput().writeLong(1).take();
        System.arraycopy(first, 0, request, 0, first.length);
        byte[] response = shards.a.execute(request, TwoShards.minute());
        assertThat(assertThrows(QueryException.class, () -> ShardResponse.open(response)).code())
                .isEqualTo(QueryException.Code.INVALID_QUERY);
    }
}
