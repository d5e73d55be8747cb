package io.lynse.query.syntax;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.lynse.query.api.QueryException;
import io.lynse.query.command.ParsedQuery;
import io.lynse.query.command.QueryParser;
import io.lynse.query.command.Search;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/** Syntax of other languages is rejected or gets a hint. In the tables, ^ marks the position. */
class ForeignSyntaxTest {
    /** Each line has a query, and a part of the spelling that the error suggests. */
    static Stream<String> rejected() {
        return """
        a OR ^earliest=-1h => first search
        NOT (a ^latest=now) => first search
        | head 5 | search ^earliest=-1h => first search
        earliest=^yesterday => -1d@d
        t=^now() => earliest=
        _time>^-1h => earliest=
        | where _time = ^"2025-01-15" => 2025-01-15T08:00:00Z
        ^_index_earliest=-1h => earliest
        from ^app[1h] => -15m
        from ^a[-1h], b => web[-2h..-1h]
        from app ^[-1h] => app[-1h]
        from ^'app' => no single quotes
        ^INDEX nginx error | stats count => from NAME
        id=^[search a] => FIELD IN
        ^items{}.*=x => Name each field
        | stats sum(^len(x)) => eval
        | stats count by a ^by b => once
        | stats ^sum(a*) as b => total_*
        | dedup a^* => List each field
        | eval t=strftime(_time, "%F ^%J") => %Y
        | eval t=strftime(_time, ^if(a, "%F", "%J")) => %Y
        from app ^-- note | head => Remove
        | where x > 5 ^-- note | head => Remove
        | where x > 5 ^--note => Remove
        | where status=500 or ^502 => in (500, 502)
        | where ^"error" => search
        | where x ^rlike "a" => match(
        | where a ^&& b => and, or
        a ^&& b => AND
        a |^| b => OR
        ^!level=debug => NOT
        ^status<>200 => !=
        ^x=~"re" => match(
        x ^BETWEEN 1 AND 5 => >=
        x ^IS NULL => NOT FIELD=*
        x LIKE ^'5%' => double quotes
        x IN (^CASE(a)) => level=CASE(
        ^isnull(x) => where
        ^SELECT * FROM app => from app
        error ^ORDER BY x => sort
        error ^LIMIT 5 => head
        ^{app="x"} |= "a" => without braces
        ^`macro` a => macro
        error ^stats count by host => Put |
        """
                .lines();
    }

    @ParameterizedTest
    @MethodSource("rejected")
    void rejectsWithThePositionAndTheRightSpelling(String line) {
        String[] parts = line.split(" => ", 2);
        QueryException failure =
                assertThrows(
                        QueryException.class, () -> QueryParser.parse(parts[0].replace("^", "")));
        assertThat(failure.code()).isEqualTo(QueryException.Code.INVALID_QUERY);
        assertThat(failure).hasMessageContaining("position " + (parts[0].indexOf('^') + 1) + ":");
        assertThat(failure.suggestion()).contains(parts[1]);
    }

    static Stream<String> doubtful() {
        return """
        ^level:error
               ^“disk full”
        error ^-debug
        error ^!debug
        level=^'error'
        value ^is null
        ^index out of bounds
        must be ^between 1 and 5
        error ^limit 5
        status=^500,502
        duration>^100ms
        _time>^1736928000000
        | where x != ^null
        | where level=^'error'
        | where host=^"web-*"
        | where ^"user-agent"="curl"
        """
                .lines();
    }

    @ParameterizedTest
    @MethodSource("doubtful")
    void keepsPlausibleWordsWithAHint(String line) {
        ParsedQuery pipeline = QueryParser.parse(line.replace("^", ""));
        assertThat(pipeline.version()).isEqualTo(1);
        assertThat(pipeline.doubts().getFirst().hint().message())
                .contains("position " + (line.indexOf('^') + 1) + " ");
    }

    @Test
    void ordinaryWordsAndQuotedTextStayText() {
        for (String word :
                List.of(
                        "[error]",
                        "[main]",
                        "[search]",
                        "like",
                        "where",
                        "earliest",
                        "case",
                        "a{}b",
                        "http://a/b",
                        "12:30",
                        "\"[search a]\"",
                        "\"a && b -- c\"",
                        "\"level:error\"")) {
            for (String prefix : List.of("", "from app ", "| search ")) {
                ParsedQuery pipeline = QueryParser.parse(prefix + word);
                assertThat(pipeline.stages())
                        .containsExactly(
                                new Search(new SearchCondition.Text(word.replace("\"", ""))));
                assertThat(pipeline.doubts()).isEmpty();
            }
        }
    }

    @Test
    void anySequenceOfKeywordsIsParsedOrRejected() {
        String[] parts =
                "from index search where WHERE not NOT LIKE like in ( ) case( now() earliest = != < , | \" \"%\" a 😀 [-1h] [ -- OR AND stats sort dedup"
                        .split(" ", 0);
        var random = new Random(1);
        for (int run = 0; run < 5_000; run++) {
            var text = new StringBuilder();
            for (int left = random.nextInt(7); left > 0; left--)
                text.append(parts[random.nextInt(parts.length)])
                        .append(random.nextInt(3) == 0 ? "" : " ");
            try {
                assertThat(QueryParser.parse(text.toString()).version()).isBetween(1, 3);
            } catch (QueryException rejected) {
                assertThat(rejected).as(text.toString()).hasMessageContaining("position");
            }
        }
    }
}
