package io.lynse.events.extract;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.events.extract.ContinuationClassifier.Role;
import io.lynse.events.model.LogEvent;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

import java.util.List;

/** Each line of a log starts with the initial of its role and a bar. */
class ContinuationClassifierTest {

    static final List<String> LOGS =
            List.of(
                    """
                    F|2026-03-04 09:15:02.120 ERROR could not save
                    C|java.lang.IllegalStateException: stale since 2020-01-01 00:00:00
                    C|\tat shop.Pool.take(Pool.java:88)
                    C|Caused by: Expired (2020-01-01 00:00:00)
                    C|    '2020-01-01 00:00:00',
                    C|WHERE created > '2020-01-01 00:00:00'
                    C|[parameters: (2020-01-01 00:00:00,)]
                    C|DETAIL:  Key (ts)=(2020-01-01 00:00:00) already exists.
                    C|the token expired at 2020-01-01T00:00:00Z
                    C|next attempt at 09:20:00
                    C|#0 /app/a.php(12): parse('2020-01-01 00:00:00')
                    C|  {"created":"2020-01-01T00:00:00Z"}
                    F|2026-03-04 09:15:03.000 INFO saved
                    """,
                    """
                    F|ERROR 2026-03-04 09:15:02 a level comes first
                    F| INFO 2026-03-04 09:15:02 and is aligned on the right
                    F|   2026-03-04 09:15:02 indented
                    F|10.0.0.1 - - [04/Mar/2026:09:15:02 +0000] "GET / HTTP/1.1" 200
                    F|web.example - - [04/Mar/2026:09:15:02 +0000] "GET / HTTP/1.1" 200
                    F|level=info ts=2026-03-04T09:15:02Z msg=logfmt
                    F|Mar  4 09:15:02 web sshd[1]: syslog
                    F|web-1  | 2026-03-04 09:15:02 compose
                    F|Started GET "/" for 127.0.0.1 at 2026-03-04 09:15:02 +0000
                    C|Completed 200 OK
                    F|09:15:02.123 [main] ERROR a time without a day
                    C|java.lang.Error: no
                    F|03/04/2026 09:15:02 an ambiguous date
                    F|2026年3月4日09:15:02 an unknown format
                    """,
                    """
                    F|{"level":"info"}
                    F|{"time":"2026-03-04T09:15:02Z"}
                    R|{"level":"info"}
                    R|host=b level=info
                    R|<14>1 - gw-2 app - - - syslog without a time
                    D|panic: boom
                    C|goroutine 1 [running]:
                    """,
                    """
                    F|job ran at 2020-01-01 00:00:00
                    F|a date in a message does not date the next line
                    F|java.lang.IllegalStateException: closed
                    C|\tat shop.Pool.take(Pool.java:88)
                    C|Caused by: expired at 2020-01-01 00:00:00
                    F|Traceback (most recent call last):
                    C|  File "a.py", line 1, in <module>
                    C|ValueError: no
                    F|panic: boom
                    C|goroutine 1 [running]:
                    C|main.main()
                    C|\t/app/main.go:3 +0x1d
                    C|exit status 2
                    F|starting (again)
                    """,
                    """
                    F|  a file that is indented throughout
                    F|  has no continuations
                    C|    but this one
                    """);

    static final List<String> CONTAINER_LOGS =
            List.of(
                    """
                    F|2026-03-04T09:15:02.1Z stdout F 2026-03-04 09:15:02 ERROR failed
                    C|2026-03-04T09:15:02.2Z stdout F java.lang.Error: no
                    C|2026-03-04T09:15:02.3Z stdout F
                    C|2026-03-04T09:15:02.4Z stdout F \tat a.B
                    F|2026-03-04T09:15:02.5Z stderr F \tanother stream
                    """,
                    """
                    F|{"log":"failed\\n","stream":"stdout","time":"2026-03-04T09:15:02Z"}
                    C|{"log":"\\u0009at a.B\\n","stream":"stdout","time":"2026-03-04T09:15:02Z"}
                    F|{"log":"next\\n","stream":"stdout","time":"2026-03-04T09:15:02Z"}
                    """);

    private final LineParser parser = new LineParser(1_800_000_000_000_000_000L);

    private Role classify(ContinuationClassifier classifier, String line) {
        LogEvent event = new LogEvent().reset(line.strip());
        return classifier.next(
                event, parser.parse(event), line.length() - line.stripLeading().length());
    }

    private void assertRole(ContinuationClassifier classifier, String marked) {
        assertThat(classify(classifier, marked.substring(2)).name())
                .as(marked)
                .startsWith(marked.substring(0, 1));
    }

    @ParameterizedTest
    @FieldSource("LOGS")
    void classifiesEachLineAlsoAfterItsStateIsPassedOn(String log) {
        String state = new ContinuationClassifier(parser, false).state();
        for (String marked : log.lines().toList()) {
            var classifier = new ContinuationClassifier(parser, false);
            classifier.restore(state);
            assertRole(classifier, marked);
            state = classifier.state();
        }
    }

    @ParameterizedTest
    @FieldSource("CONTAINER_LOGS")
    void looksInsideContainerLinesOnlyToJoinThem(String log) {
        var joining = new ContinuationClassifier(parser, true);
        var separate = new ContinuationClassifier(parser, false);
        for (String marked : log.lines().toList()) {
            assertRole(joining, marked);
            assertThat(classify(separate, marked.substring(2))).isEqualTo(Role.FIRST);
        }
    }

    @Test
    void theDateInAnExceptionDoesNotDateItsTrace() {
        var classifier = new ContinuationClassifier(parser, false);
        classify(classifier, "a.ExpiredException: expired at 2020-01-01 00:00:00");
        assertThat(classifier.timeNanos()).isEqualTo(EpochTimes.NONE);
    }
}
