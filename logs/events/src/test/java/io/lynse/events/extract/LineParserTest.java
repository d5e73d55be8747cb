package io.lynse.events.extract;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.events.model.EventBatchWriter;
import io.lynse.events.model.LogEvent;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneId;
import java.util.HashMap;
import java.util.Map;

class LineParserTest {
    private static final Instant NOW = Instant.parse("2025-03-10T12:00:00Z");

    private final LogEvent event = new LogEvent();

    private String time(String line, Instant now) {
        // The line is a slice, so a read outside its bounds changes the result.
        byte[] bytes = ("x" + line + "0\"}").getBytes(StandardCharsets.UTF_8);
        var parser = new LineParser(now.getEpochSecond() * 1_000_000_000);
        long nanos = parser.parse(event.reset(bytes, 1, bytes.length - 4));
        var withKnownTime = new LogEvent().reset(bytes, 1, bytes.length - 4);
        parser.parseFields(withKnownTime);
        assertThat(new EventBatchWriter().add(withKnownTime).toBytes())
                .as("the fields do not depend on the search for a time")
                .isEqualTo(new EventBatchWriter().add(event).toBytes());
        return nanos == EpochTimes.NONE ? "none" : Instant.EPOCH.plusNanos(nanos).toString();
    }

    private Map<String, Object> fields(String line) {
        time(line, NOW);
        var fields = new HashMap<String, Object>();
        for (int i = 0; i < event.fieldCount(); i++)
            fields.put(event.field(i).name(), event.field(i).value());
        assertThat(fields).hasSize(event.fieldCount());
        return fields;
    }

    @ParameterizedTest
    @CsvSource({
        "1700000000000000001, 1700000000000000001",
        "0000000001700000000, 1700000000000000000",
        "9223372036854775807, 9223372036854775807",
        "9223372036854775809,",
        "9999999999999999999,",
        "20146744073709551616,"
    })
    void epochNumbersAreExactUpToTheLargestLong(String text, @Nullable Long nanos) {
        assertThat(EpochTimes.parse(text.getBytes(StandardCharsets.UTF_8), 0, text.length()))
                .isEqualTo(nanos == null ? EpochTimes.NONE : nanos);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    2015-10-18 18:01:47,978 INFO             | 2015-10-18T18:01:47.978Z
                    2015-10-18T18:01:47.123456789+02:00      | 2015-10-18T16:01:47.123456789Z
                    2015-10-18T18:01:47-0130                 | 2015-10-18T19:31:47Z
                    2015-10-18T18:01:47.1234567890Z          | 2015-10-18T18:01:47Z
                    2015-10-18T18:01:47+99:00                | 2015-10-18T18:01:47Z
                    2015-02-30 01:00:00 2015-02-28 01:00:00  | 2015-02-28T01:00:00Z
                    [10/Feb/2026:08:12:03 -0500] GET         | 2026-02-10T13:12:03Z
                    [Sun Dec 04 04:47:44 2005]               | 2005-12-04T04:47:44Z
                    Sun Dec  4 04:47:44.5 2005               | 2005-12-04T04:47:44.500Z
                    Sun Mar 2 04:47:44 up                    | 2025-03-02T04:47:44Z
                    Mar 11 12:00:00 h                        | 2025-03-11T12:00:00Z
                    Mar 11 12:00:01 h                        | 2024-03-11T12:00:01Z
                    Feb 29 00:00:00 h                        | 2024-02-29T00:00:00Z
                    - 1117838570 2005.06.03 R02              | 2005-06-03T22:42:50Z
                    20171224-1:2:35:89                       | 2017-12-24T01:02:35.089Z
                    a2015-10-18 18:01:47                     | none
                    2015-10-18 18:01:470                     | none
                    2015-10-18 18:01:4                       | none
                    2015-10-18 24:00:00                      | none
                    9999-12-31 23:59:59                      | none
                    0001-01-01T00:00:00Z                     | none
                    081109 203615 17/06/09 03-17 1700000000  | none
                    {"ts":1,"timestamp":1700000000.000000001}| 2023-11-14T22:13:20.000000001Z
                    {"time":1700000000123}                   | 2023-11-14T22:13:20.123Z
                    {"time":1700000000123456}                | 2023-11-14T22:13:20.123456Z
                    {"_time":"1700000000123456789"}          | 2023-11-14T22:13:20.123456789Z
                    {"time":1.7e9}                           | 2023-11-14T22:13:20Z
                    {"time":"soon","ts":1700000005}          | 2023-11-14T22:13:25Z
                    {"time":"soon","_time":5}                | 1970-01-01T00:00:05Z
                    {"time":99999999999,"ts":1e999999999}    | none
                    {"a":{"time":5},"b":"2020-01-02 03:04:05"} | 2020-01-02T03:04:05Z
                    """)
    void findsTheTime(String line, String expected) {
        assertThat(time(line, NOW)).isEqualTo(expected);
    }

    @Test
    void searchesTheFirst128CharactersForATimestamp() {
        assertThat(time("é".repeat(126) + " 2020-01-02 03:04:05", NOW)).startsWith("2020");
        assertThat(time("é".repeat(127) + " 2020-01-02 03:04:05", NOW)).isEqualTo("none");
    }

    @Test
    void flattensJsonIntoTypedFields() {
        assertThat(fields("{\"a\":{\"b\":1,\"c\":{\"d\":-1.5},\"e\":{}},\"f\":[1, {}],\"g\":true}"))
                .isEqualTo(Map.of("a.b", 1L, "a.c.d", -1.5, "f", "[1, {}]", "g", true));
        for (int i = 0; i < event.fieldCount(); i++)
            assertThat(event.offsetInRaw(event.field(i))).isPositive();
    }

    @Test
    void keepsTheLastDuplicateThatIsNotNull() {
        assertThat(fields("{\"a\":1,\"a\":\"x\",\"a\":null,\"b.c\":1,\"b\":{\"c\":2}}"))
                .isEqualTo(Map.of("a", "x", "b.c", 2L));
    }

    @Test
    void keepsTheTextOfNumbersThatDoNotFit() {
        assertThat(fields("{\"a\":-9223372036854775808,\"b\":9223372036854775808,\"c\":1e999}"))
                .isEqualTo(Map.of("a", Long.MIN_VALUE, "b", "9223372036854775808", "c", "1e999"));
    }

    @Test
    void decodesEscapesAndReplacesLoneSurrogates() {
        assertThat(fields("{\"\\u0061\":\"\\\"\\n\\ud83d\\ude00\\ud83d\\u0041\\ude00\"}"))
                .isEqualTo(Map.of("a", "\"\n😀\uFFFDA\uFFFD"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\"a\":1, k=v }",
                "{\"a\":1} k=v",
                "{\"a\":01,\"b\":\" k=v \"}",
                "{\"a\":\"\\x k=v \"}",
                "{\"a\":\" k=v \\u12\"}",
                "{\"a\":\" k=v \",}",
                "{\"a\":\" k=v \",\"b\":[1,]}",
                "{\"a\":\" k=v \\",
                "[\" k=v \"]"
            })
    void treatsInvalidJsonAsAnOrdinaryLine(String line) {
        assertThat(fields(line)).isEqualTo(Map.of("k", "v"));
    }

    @Test
    void limitsTheDepthOfJson() {
        int arrays = JsonCursor.DEPTH_MAX - 1;
        String deepest = "[".repeat(arrays) + "]".repeat(arrays);
        assertThat(fields("{\"a\":" + deepest + "}")).containsOnlyKeys("a");
        assertThat(fields("{\"a\":[" + deepest + "]}")).isEmpty();
        assertThat(fields("{\"a\":".repeat(100_000))).isEmpty();
    }

    @Test
    void skipsFieldsBeyondTheLimits() {
        String longest = "n".repeat(FieldExtractor.NAME_BYTES_MAX);
        assertThat(fields(longest + "=1 n" + longest + "=2")).containsOnlyKeys(longest);
        assertThat(fields("{\"" + longest + "\":{\"a\":1},\"b\":2}")).containsOnlyKeys("b");
        var line = new StringBuilder();
        for (int i = 0; i <= FieldExtractor.FIELDS_MAX; i++) line.append(" k" + i + "=1");
        assertThat(fields(line + " k0=2"))
                .hasSize(FieldExtractor.FIELDS_MAX)
                .containsEntry("k0", "2");
    }

    @Test
    void scansKeyValuePairs() {
        assertThat(
                        fields(
                                "a=1,b=\"x \\\" \\\\ \\n"
                                        + " z=1\" (c=3) a=2 a= d=\"\" e=f=g /h=1 9i=1 j=\"k"))
                .isEqualTo(Map.of("a", "2", "b", "x \" \\ \\n z=1", "c", "3", "d", "", "e", "f=g"));
    }

    @Test
    void fillsTheBuiltInFieldsAndKeepsOtherNames() {
        assertThat(
                        fields(
                                "{\"host\":7,\"source\":\"s\",\"sourcetype\":\"t\",\"index\":1,\"_x\":1}"))
                .isEqualTo(
                        Map.of(
                                "host",
                                "7",
                                "_source",
                                "s",
                                "_sourcetype",
                                "t",
                                "extracted_index",
                                1L,
                                "_x",
                                1L));
        assertThat(fields("{\"host\":{\"name\":\"h\"}}"))
                .isEqualTo(Map.of("host", "h", "host.name", "h"));
    }

    @Test
    void reservesOnlyTheBuiltInNames() {
        assertThat(
                        fields(
                                "_time=1 _raw=2 _source=3 _sourcetype=4 _UNIT=a trace-id=b @x=c"
                                        + " --flag=d e@f=g"))
                .isEqualTo(Map.of("_UNIT", "a", "trace-id", "b", "@x", "c"));
    }

    @Test
    void keepsTheOtherFieldsOfALineWithNanOrControlCharacters() {
        assertThat(
                        fields(
                                "{\"a\":NaN,\"b\":Infinity,\"c\":-Infinity,\"d\":[NaN],\"e\":\"x"
                                        + "\ty\",\"f\":1}"))
                .isEqualTo(
                        Map.of(
                                "a",
                                "NaN",
                                "b",
                                "Infinity",
                                "c",
                                "-Infinity",
                                "d",
                                "[NaN]",
                                "e",
                                "x\ty",
                                "f",
                                1L));
        assertThat(fields("{\"a\":Nope,\"f\":1}")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "^[2m2025-03-04T09:15:02Z^[0m ^[31mERROR^[0m ^[36muser^[0m^[2m=^[0mu1"
                        + " code=^[33m502^[0m",
                "2025-03-04T09:15:02Z #033[36muser#033[0m=u1 code=#033[33m502#033[0m",
                "{\"time\":\"^[2m2025-03-04T09:15:02Z\",\"^[1muser\":\"u1^[0m\",\"code\":\"\\u001b[33m502\"}",
                "^[1m{^[34m\"time\"^[0m:\"2025-03-04T09:15:02Z\",\"user\":\"u1\",\"code\":\"502\"}^[0m",
                "{\"log\":\"\\u001b[2m2025-03-04T09:15:02Z \\u001b[36muser\\u001b[0m=u1 code=502\\n"
                        + "\"}",
                "{\"user\":\"#033[1mu1\",\"code\":\"502\",\"time\":\"2025-03-04T09:15:02Z\"}",
                "{\"message\":\" #033[2m2025-03-04T09:15:02Z #033[36muser#033[0m=u1 code=502\"}"
            })
    void ignoresColours(String template) {
        String line = template.replace('^', '\033');
        assertThat(time(line, NOW)).isEqualTo("2025-03-04T09:15:02Z");
        assertThat(fields(line)).containsEntry("user", "u1").containsEntry("code", "502");
        assertThat(event.raw()).isEqualTo(line);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\"log\":\"ESCAPED\\n\",\"stream\":\"stdout\",\"time\":\"2025-03-04T09:15:02Z\"}",
                "{\"line\":\"ESCAPED\",\"source\":\"stderr\",\"tag\":\"4f2a\"}",
                "{\"line\":OBJECT,\"source\":\"stdout\",\"tag\":\"4f2a\"}",
                "4f2a OBJECT",
                "2025-03-04T09:15:02.123456789Z stdout F OBJECT",
                "{\"date\":1741079702.5,\"log\":\"2025-03-04T09:15:02Z stderr F ESCAPED\"}",
                "{\"_SYSTEMD_UNIT\":\"app.service\",\"MESSAGE\":\"ESCAPED\"}",
                "{\"host\":\"gw-1\",\"message\":\" ESCAPED\"}",
                "<14>1 2025-03-04T09:15:02Z gw-1 app - - - OBJECT",
                "Mar  4 09:15:02 gw-1 app[7]: @cee:OBJECT"
            })
    void opensTheJsonInsideAWrapper(String template) {
        String object =
                "{\"level\":\"error\",\"http\":{\"status\":502},\"msg\":\"failed user=u1\"}";
        String line =
                template.replace("OBJECT", object).replace("ESCAPED", object.replace("\"", "\\\""));
        assertThat(fields(line))
                .containsEntry("level", "error")
                .containsEntry("http.status", 502L)
                .containsEntry("user", "u1");
        assertThat(event.raw()).isEqualTo(line);
    }

    @Test
    void prefersOuterNamesToInnerNames() {
        assertThat(fields("{\"hostname\":\"h\",\"level\":6,\"log\":\"level=error host=db a=1\"}"))
                .containsEntry("level", 6L)
                .containsEntry("host", "h")
                .containsEntry("a", "1");
        assertThat(fields("2025-03-04T09:15:02Z stderr F a=1 {\"a\":2,\"stream\":3,\"b\":4}"))
                .isEqualTo(Map.of("stream", "stderr", "a", "1", "b", 4L));
        assertThat(fields("sent body={\"level\":\"debug\"}")).doesNotContainKey("level");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\"message\":\"connecting to host=db source=kafka port=5\"}",
                "2025-03-04 09:15:02 INFO sending"
                        + " {\"host\":\"db\",\"source\":\"web\",\"port\":\"5\"}"
            })
    void theSubjectOfAMessageIsNotTheOriginOfTheEvent(String line) {
        assertThat(fields(line)).containsEntry("port", "5").doesNotContainKeys("host", "_source");
    }

    @Test
    void limitsTheNestingOfLines() {
        String line = "a=1";
        for (int i = 1; i <= 8; i++) {
            line = "{\"log\":\"" + line.replace("\\", "\\\\").replace("\"", "\\\"") + "\"}";
            assertThat(fields(line).containsKey("a")).as("%d wrappers", i).isEqualTo(i <= 4);
        }
    }

    @Test
    void appliesTheSameRulesToABulkDocument() {
        event.reset(
                "{\"_HOSTNAME\":\"h\",\"x\":NaN,\"log\":\"2025\\/03\\/04 09:15:02 level=error\"}");
        assertThat(FieldExtractor.json(event.rawBytes(), 0, event.rawLength(), event)).isTrue();
        long nanos = new LineParser(0, ZoneId.of("Asia/Tokyo")).finishDocument(event);
        assertThat(Instant.EPOCH.plusNanos(nanos)).isEqualTo("2025-03-04T00:15:02Z");
        assertThat(event.find("host")).extracting(LogEvent.Field::value).isEqualTo("h");
        assertThat(event.find("level")).extracting(LogEvent.Field::value).isEqualTo("error");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    gw-1        | {"hostname":"gw-1","agent":{"hostname":"other"}}
                    gw-1        | {"host":{"hostname":"gw-1"}}
                    gw-1        | {"host":"","_HOSTNAME":"gw-1"}
                    gw-1        | {"HOST":"gw-1"}
                    gw-1        | {"Hostname":"gw-1"}
                    gw-1        | {"MachineName":"gw-1"}
                    gw-1        | {"agent":{"hostname":"gw-1"}}
                    gw-1        | {"kubernetes":{"host":"gw-1"}}
                    gw-1        | {"ts":1741079702,"message":"Mar  4 09:15:02 gw-1 cron[7]: up"}
                    gw-1        | level=info hostname=gw-1
                    gw-1        | 2025-03-04 09:15:02 level=info hostname=gw-1
                    gw-1        | 2025-03-04 09:15:02 started on host=gw-1
                    gw-1        | {"message":"level=info host=gw-1"}
                    gw-1        | {"log":"2025-03-04 09:15:02 INFO up host=gw-1"}
                    gw-1        | 2025-03-04T09:15:02Z stdout F {"hostname":"gw-1"}
                    gw-1        | 2025-03-04 09:15:02 +0000 app.access: {"host":"gw-1"}
                    gw-1        | 2025-03-04T09:15:02Z gw-1 Hostd[7]: up
                                | 2025-03-04T09:15:02Z Processing item[3]: done
                                | 2025-03-04T09:15:02Z Using root: /srv
                                | 2025-03-04 09:15:02 resolving hostname=db.example
                    gw-1        | <14>1 2025-03-04T17:15:02.5+08:00 gw-1 app - - - up
                    gw-1        | <14>1 - gw-1 app - - - up
                    gw-1        | <34>Mar  4 09:15:02 gw-1 su: up
                    gw-1        | <34>2025-03-04T09:15:02Z gw-1 su: up
                    gw-1        | <166>Mar 04 2025 09:15:02 gw-1 : %ASA-6-302013: up
                    gw-1        | Mar 04 09:15:02.123456 gw-1 app[7]: up
                    gw-1        | 2025-03-04T17:15:02+0800 gw-1 app[7]: up host=other
                    gw-1        | 2025-03-04T17:15:02.123456+08:00 gw-1 backup: up
                    mail        | 2025-03-04T17:15:02+08:00 mail kernel: up
                    mail        | 2025-03-04T17:15:02+08:00 mail postfix/smtpd[7]: up
                    EST         | Mar  4 09:15:02 EST app: up
                    pm          | Mar  4 09:15:02 pm app: up
                    2001:db8::1 | Mar  4 09:15:02 2001:db8::1 app: up
                                | <14>1 2025-03-04T09:15:02Z - app - - - up
                                | <34>Mar  4 09:15:02 su[7]: up
                                | <34>Mar  4 09:15:02 su: up
                                | Mar  4 09:15:02 INFO up
                                | Mar 04, 2025 9:15:02 AM com.example.App main
                                | 2025-03-04T09:15:02Z ERROR worker[7]: down
                                | 2025-03-04T09:15:02.123456+00:00 connection failed: timeout
                                | 2025-03-04T09:15:02.123456+00:00 worker-1 ERROR: down
                                | 2025-03-04T09:15:02Z stdout F app[7]: up
                                | type=USER_LOGIN auid=1000 msg='op=login hostname=laptop'
                    """)
    void findsTheHost(@Nullable String host, String line) {
        assertThat(fields(line).get("host")).isEqualTo(host);
    }

    @Test
    void takesTheSyslogHostWhateverTheYear() {
        assertThat(fields("Jun  4 15:16:01 combo sshd: host=other")).containsEntry("host", "combo");
        assertThat(fields("at Jun  4 15:16:01 combo")).isEmpty();
        assertThat(time("Feb 29 00:00:00 h", Instant.parse("2027-01-01T00:00:00Z")))
                .isEqualTo("none");
        assertThat(event.find("host")).isNotNull();
    }
}
