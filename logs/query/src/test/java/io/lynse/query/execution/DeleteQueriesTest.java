package io.lynse.query.execution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.error.LynseError;
import io.lynse.model.request.Deadline;
import io.lynse.query.api.DeletionOutcome;
import io.lynse.query.api.DeletionTarget;
import io.lynse.query.api.LogQuery;
import io.lynse.query.api.QueryException;
import io.lynse.query.api.QueryShard;
import io.lynse.wire.v1.DeleteEvents;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.IntStream;

class DeleteQueriesTest implements DeletionTarget {
    private final TwoShards cluster = new TwoShards();

    /** Each deleted event as its shard, stream and sequence number. */
    private final List<String> deleted = Collections.synchronizedList(new ArrayList<>());

    private Predicate<DeleteEvents> applies = _ -> true;

    @AfterEach
    void close() {
        cluster.close();
    }

    @Override
    public void requireDeletionSupport(Deadline deadline) {}

    @Override
    public EntryWriter beforeSearch(QueryShard shard) {
        return (written, _) -> {
            DeleteEvents entry = written.message();
            if (!applies.test(entry)) return 0;
            entry.getBlocks(0)
                    .getRunsList()
                    .forEach(sequence ->
                            deleted.add(shard.name() + " " + entry.getStream() + " " + sequence));
            return entry.getBlocks(0).getRunsCount();
        };
    }

    private DeletionOutcome delete(String text) {
        return cluster.queries.delete(LogQuery.of(text), this, TwoShards.minute());
    }

    @Test
    void filtersTimeRangesAndSubsearchesSelectTheEvents() {
        cluster.a.append(
                "app",
                List.of(
                        InMemoryShard.event(1, "user", "eve"),
                        InMemoryShard.event(2, "user", "bob")));
        cluster.a.append(
                "web",
                List.of(
                        InMemoryShard.event(3, "user", "eve"),
                        InMemoryShard.event(9, "user", "eve")));
        cluster.b.append("app", List.of(InMemoryShard.event(4, "user", "eve")));
        cluster.b.append("leaks", List.of(InMemoryShard.event(5, "user", "eve")));

        DeletionOutcome outcome =
                delete(
                        "index=* latest=\"1970-01-01T00:00:08Z\" [search index=leaks | fields user]"
                                + " | where index != \"leaks\" | delete");

        assertThat(outcome.eventsByStream()).isEqualTo(Map.of("app", 2L, "web", 1L));
        assertThat(deleted).containsExactlyInAnyOrder("a app 1", "a web 3", "b app 1");
        assertThat(delete("index=* [search index=none | fields user] | delete").events())
                .as("an empty subsearch")
                .isZero();
    }

    @Test
    void pagesCoverEachEventOnceAndSpareLaterEvents() {
        for (int i = 0; i < 150; i++) cluster.a.append(InMemoryShard.event(i));
        var entries = new ArrayList<DeleteEvents>();
        applies =
                entry -> {
                    cluster.a.append(InMemoryShard.event(0));
                    entries.add(entry);
                    return entries.size() != 2; // another deletion came first
                };

        assertThat(delete("event | delete").events()).isEqualTo(150);
        assertThat(entries).hasSize(4);
        assertThat(deleted)
                .containsExactlyInAnyOrderElementsOf(
                        IntStream.rangeClosed(1, 150).mapToObj(n -> "a main " + n).toList());
    }

    @Test
    void anUnavailableShardIsNamedAndDoesNotStopTheOthers() {
        cluster.fill(200).a.beforeCall =
                TwoShards.failWith(new LynseError.Unavailable("down", Duration.ZERO));

        DeletionOutcome outcome = delete("n<10 | delete");

        assertThat(outcome.events()).isEqualTo(5);
        assertThat(Objects.requireNonNull(outcome.failure()))
                .returns(QueryException.Code.SHARDS_UNAVAILABLE, QueryException::code)
                .hasMessageContaining("5 events")
                .hasMessageContaining("finish: a.");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "| delete",
                "event | head 1 | delete",
                "event | eval n=1 | where n=1 | delete",
                "event | delete | head 1",
                "event | delete | delete",
                "event | delete n=1",
                "[search event | delete] | delete",
                "$a = event | delete; from $a",
                "$a = event | head 1; from $a | delete"
            })
    void otherUsesAreRefused(String text) {
        cluster.fill(200);
        assertThatThrownBy(() -> delete(text)).isInstanceOf(QueryException.class);
        assertThatThrownBy(() -> cluster.run(text)).isInstanceOf(QueryException.class);
        assertThat(deleted).isEmpty();
    }

    /** The event of the user u0 has the session {@code *}, and that of u1 has an empty one. */
    private void appendSessions() {
        List<String> sessions = List.of("*", "", "s", "s2", "s2");
        for (int i = 0; i < sessions.size(); i++) {
            cluster.a.append(
                    "c",
                    List.of(InMemoryShard.event(i, "user", "u" + i, "session", sessions.get(i))));
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "[search index=c user=u0 | fields session]",
                "[search index=c user=u0 | return session]",
                "[search index=c user=u0 | fields session | format]",
                "[search index=c user=u0 | stats values(session) as session]",
                "session IN [search index=c user=u0 | fields session]",
                "[search index=c [search index=c user=u0 | fields session] | fields user]",
                "[search index=c user=u1 | fields session]",
                "[search index=c user=u2 | return $session]",
                "[search index=c user=u2 | rename session as query | fields query]",
                "[search index=c user=u2 | fields sesion index]",
                "[search index=c user=u2 | fields sesion index | format]",
                "[search index=c user=u2 | fields sesion* index]",
                "[search index=c user=u2 | fields _time index]",
                "[| makeresults format=json data=\"[{\\\"index\\\":\\\"c\\\"},{\\\"user\\\":1}]\"]",
                "NOT [search index=none | fields user]",
                "user NOT IN [search index=none | fields user]",
                "\"\"",
                "\" \"",
                "\"**\"",
                "user=\"**\"",
                "user>=\"\"",
                "[search index=c \"\" user=u3 | fields user]",
                "| where contains(user, \"\")",
                "| where user=\"u2\" OR match(user, \"\")",
                "| where like(user, \"%%\")",
                "| where like(user, \"%\")",
                "| where like(user, \"%\" + \"\" + \"%\")",
                "| where match(user, \"^\")",
                "| where match(user, \"u2|\")",
                "| regex user=\"()$\"",
                "| where startswith(user, trim(\" \"))",
                "| where contains(user, \"\") IN (true)",
                "| where isnotnull(mvfind(user, \"\"))",
                "| where user > \"\"",
                "| where user BETWEEN \"\" AND \"z\"",
                "| where contains(lower(user), lower(\"\"))"
            })
    void aStoredPatternOrAnEmptyPartRefusesTheDeletion(String condition) {
        appendSessions();

        assertThatThrownBy(() -> delete("index=c " + condition + " | delete"))
                .isInstanceOfSatisfying(
                        QueryException.class,
                        refusal ->
                                assertThat(refusal.code())
                                        .isEqualTo(QueryException.Code.INVALID_QUERY));
        assertThat(deleted).isEmpty();
        assertThatCode(() -> cluster.run("index=c " + condition))
                .as("without delete")
                .doesNotThrowAnyException();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            textBlock =
                    """
                    2; [search index=c user=u3 | fields session]
                    1; [search index=c user=u3 | return session user]
                    2; [search index=c [search index=c user=u3 | fields session] | stats count by user | fields user]
                    1; [| makeresults | eval user="u2" | fields user]
                    3; NOT [search index=c user=u3 | fields session]
                    1; | where session = "*"
                    1; session=""
                    5; session=*
                    """)
    void exactConditionsDeleteTheirEvents(long events, String condition) {
        appendSessions();

        assertThat(delete("index=c " + condition + " | delete").events()).isEqualTo(events);
    }

    @ParameterizedTest
    @ValueSource(strings = {"index=**", "index=\"**\" user=u1", "from c, **"})
    void anEmptyPartOfAStreamPatternRefusesTheDeletion(String streams) {
        appendSessions();

        assertThatThrownBy(() -> delete(streams + " | delete"))
                .isInstanceOfSatisfying(
                        QueryException.class,
                        refusal ->
                                assertThat(refusal.code())
                                        .isEqualTo(QueryException.Code.INVALID_QUERY));
        assertThat(deleted).isEmpty();
        assertThatCode(() -> cluster.run(streams)).doesNotThrowAnyException();
    }

    @Test
    void onlyADeletionRunsTheCommand() {
        String text = "event | delete";
        assertThat(cluster.queries.isDeletion(LogQuery.of(text))).isTrue();
        assertThatThrownBy(() -> cluster.run(text)).isInstanceOf(QueryException.class);
        assertThatThrownBy(() -> cluster.queries.validate(text)).isInstanceOf(QueryException.class);
        assertThatThrownBy(() -> cluster.queries.tail(text, 0, 0))
                .isInstanceOf(QueryException.class);
        assertThatThrownBy(() ->
                        cluster.queries.delete(
                                new LogQuery(text, 0, 1, true), this, TwoShards.minute()))
                .isInstanceOf(QueryException.class);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "delete",
                "DELETE /users",
                "from main delete",
                "index=main delete",
                "from main | search delete",
                "search delete",
                "\"a | delete\"",
                "method=DELETE"
            })
    void theWordInASearchDeletesNothing(String text) {
        assertThat(cluster.queries.isDeletion(LogQuery.of(text))).isFalse();
    }
}
