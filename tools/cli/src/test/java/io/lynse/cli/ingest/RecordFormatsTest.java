package io.lynse.cli.ingest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lynse.events.extract.EpochTimes;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.ValueSource;

import picocli.CommandLine;

import java.io.IOException;
import java.io.StringReader;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

@SuppressWarnings("StringConcatToTextBlock") // a text block would hide the line ends
class RecordFormatsTest implements RecordSink {

    private static final String TIME = "2026-03-14T09:15:02Z";

    private final List<String> texts = new ArrayList<>();
    private final List<String> times = new ArrayList<>();
    private final List<Long> skipped = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();

    @Override
    public void add(long line, String text, long timeNanos, Map<String, String> fields) {
        texts.add(text);
        times.add(format(timeNanos));
    }

    @Override
    public void skip(long line, String reason) {
        skipped.add(line);
    }

    @Override
    public void note(String message) {
        notes.add(message);
    }

    private static String format(long nanos) {
        return nanos == EpochTimes.NONE ? "none" : Instant.EPOCH.plusNanos(nanos).toString();
    }

    private InputFormat read(String input, String... arguments) throws IOException {
        var options = new FormatOptions();
        new CommandLine(options).setCaseInsensitiveEnumValuesAllowed(true).parseArgs(arguments);
        InputFormat format = InputFormat.detect("standard input", input, true, options);
        switch (format) {
            case InputFormat.Lines _ -> {}
            case InputFormat.Table table ->
                    new CsvEvents(table.layout(), table.sample(), options, this)
                            .read(new StringReader(input));
            case InputFormat.Json _ -> {
                var splitter = new JsonSplitter(new JsonEvents(options, this));
                for (byte next : input.getBytes(UTF_8)) splitter.add(new byte[] {next});
                splitter.finish();
            }
        }
        return format;
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "[2026-03-04 09:15:02] started, at last\n[2026-03-04 09:15:03] done, really\n",
                "[{\"user\":\"a\"}] GET /\n[{\"user\":\"b\"}] GET /\n",
                "Starting, please wait\n"
                        + "2026-03-04 09:15:02,120 INFO a\n"
                        + "2026-03-04 09:15:03,120 INFO b\n",
                "2026-03-04 09:15:02,INFO,a\n2026-03-04 09:15:03,INFO,b\n",
                "one, two, three\nfour, five, six\nseven, eight, nine\n",
                "INFO,disk,ok\nWARN,disk,full\n",
                "INFO|main|starting\nWARN|pool|42\nWARN|db|17\n",
                "worker,job,started\nworker,queue,12\nworker,retries,3\n",
                "2026-03-04 09:15:02 result:\ntime,n\n2026-03-04 09:15:02,1\n",
                "{\"time\":1,\"a\":2}\n{\"time\":2,\"a\":3}\n",
                "{\n  \"config\": 1\n}\nstarted\nready\n",
                "#fields\tts\tuid\n1700000000.1\tC1\n1700000000.2\tC2\n"
            })
    void aTextLogStaysLines(String log) throws IOException {
        assertThat(read(log)).isEqualTo(new InputFormat.Lines());
    }

    static final List<Arguments> EXPORTS =
            List.of(
                    arguments(
                            "Splunk",
                            "\"_raw\",\"_time\",host\r\n"
                                    + "\"a \"\"b\"\"\r\n"
                                    + "\tat c\",\"2026-03-14T10:15:02.000+0100\",h\r\n",
                            "a \"b\"\n\tat c"),
                    arguments(
                            "Kibana",
                            "\"@timestamp\",code\n\"Mar 14, 2026 @ 09:15:02.000\",007\n",
                            "{\"@timestamp\":\"Mar 14, 2026 @ 09:15:02.000\",\"code\":\"007\"}"),
                    arguments(
                            "Grafana",
                            "Time,Line,tsNs\n2026-03-14 10:15:02,level=info,1773479702000000000\n",
                            "level=info"),
                    arguments(
                            "Event Viewer",
                            "Level,Date and Time,Event ID\nError,3/14/2026 9:15:02 AM,7,\"a\nb\"\n",
                            "{\"Level\":\"Error\",\"Date and Time\":\"3/14/2026 9:15:02"
                                    + " AM\",\"Event ID\":\"7\",\"message\":\"a\\n"
                                    + "b\"}"),
                    arguments(
                            "PowerShell",
                            "#TYPE EventLogRecord\n"
                                    + "\"Id\",\"TimeCreated\"\n"
                                    + "\"7\",\"14/03/2026 09:15:02\"\n",
                            "{\"Id\":\"7\",\"TimeCreated\":\"14/03/2026 09:15:02\"}"),
                    arguments(
                            "spreadsheet",
                            "Report;;;\n"
                                    + "Author;Ann;;\n"
                                    + ";;;\n"
                                    + "Datum;Uhrzeit;ms;ip\n"
                                    + "14.03.2026;09:15:02;1.234,5;192.168.100.200\n",
                            "{\"Datum\":\"14.03.2026\",\"Uhrzeit\":\"09:15:02\",\"ms\":\"1234.5\",\"ip\":\"192.168.100.200\"}"),
                    arguments(
                            "TSV without quoting",
                            "ts\trequest\tv\n1773479702\t\"GET /\" 200\t1.10\nts\trequest\tv\n",
                            "{\"ts\":\"1773479702\",\"request\":\"\\\"GET /\\\""
                                    + " 200\",\"v\":\"1.10\"}"),
                    arguments(
                            "declared delimiter and an unusual name",
                            "sep=|\rseen|a|a\r2026-03-14 09:15:02|x|y\r",
                            "{\"seen\":\"2026-03-14 09:15:02\",\"a\":\"x\",\"a_3\":\"y\"}"));

    @ParameterizedTest(name = "{0}")
    @FieldSource("EXPORTS")
    void readsExports(String name, String export, String text) throws IOException {
        read(export);
        assertThat(texts).containsExactly(text);
        assertThat(times).containsExactly(TIME);
        assertThat(skipped).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    time,n;03/04/2026 09:15:02,1                           | --date-order
                    time,n;03/04/26 09:15:02,1                             | --date-order
                    a,b;2026-03-04 09:15:02,2026-03-05 09:15:02            | --time-field
                    time,n;2026.063 09h15,1                                | --time-format
                    time,n;46095.3854282407,1                              | --time-format serial
                    time,n;09:15:02,1                                      | --time-field
                    """)
    void anUnclearTimeNamesTheOptionThatDecides(String rows, String option) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> read(rows.replace(';', '\n'), "--format=csv"))
                .withMessageContaining(option);
        assertThat(texts).isEmpty();
    }

    @Test
    void optionsDecideTheTime() throws IOException {
        read("time,n\n03/04/2026 09:15,1\n", "--date-order=dmy", "--timezone=Europe/Berlin");
        read(
                "a,b\n2020-01-01 00:00:00,2026.063 09h15\n",
                "--time-field=b",
                "--time-format=yyyy.DDD HH'h'mm");
        read(
                "{\"at\":{\"day\":\"4 March 2026\",\"clock\":\"9:15 pm\"}}\n",
                "--time-field=at.day",
                "--time-field=at.clock");
        read("time,n\n46095.3854398148,1\n", "--time-format=serial");
        read("time,n\n09:15:02,1\n", "--time-field=none");
        assertThat(times)
                .containsExactly(
                        "2026-04-03T07:15:00Z",
                        "2026-03-04T09:15:00Z",
                        "2026-03-04T21:15:00Z",
                        TIME,
                        "none");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    Saturday, March 14, 2026 12:15:02 AM | 2026-03-14T00:15:02Z
                    14-Mar-26 12:15 PM                   | 2026-03-14T12:15:00Z
                    2026/3/14 9:15                       | 2026-03-14T09:15:00Z
                    20260314091502                       | 2026-03-14T09:15:02Z
                    20260314                             | 2026-03-14T00:00:00Z
                    14/Mar/2026:09:15:02 +0100           | 2026-03-14T08:15:02Z
                    1773479702,5                         | 2026-03-14T09:15:02.500Z
                    1.77348E+12                          | none
                    46095.385                            | none
                    2026-02-30 09:15:02                  | none
                    2026-03-14 09:15:02 Tokyo time       | none
                    """)
    void readsTimeValues(String value, String time) {
        assertThat(format(new TimeValues(ZoneOffset.UTC, null, null).parse(value))).isEqualTo(time);
    }

    @Test
    void listsOfNumbersStayAsTheyAreWritten() throws IOException {
        read("time,ports\n1773479702,\"80,443\"\n1773479703,\"22,5432\"\n");
        assertThat(texts.getFirst()).contains("80,443");
        assertThat(notes).anyMatch(note -> note.contains("--decimal"));
    }

    @Test
    void anAmbiguousNumberStaysAsItIsWritten() throws IOException {
        read("time;n\n1773479702;1,234\n");
        read("time;n\n1773479702;1,234\n", "--decimal=comma");
        assertThat(texts)
                .containsExactly(
                        "{\"time\":\"1773479702\",\"n\":\"1,234\"}",
                        "{\"time\":\"1773479702\",\"n\":\"1.234\"}");
        assertThat(notes).filteredOn(note -> note.contains("--decimal")).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"\n", "\r\n", "\r"})
    void aBadRowCostsNoOtherRow(String lineEnd) throws IOException {
        String good = "1773479702,\"two\nlines\"\n".repeat(1000);
        String bad =
                "1773479702,\"open\n"
                        + good
                        + "soon,x\n1773479702,x,y\n"
                        + good
                        + "1773479702,\"open\n1773479702,last";
        read(("time,_raw\n" + good + bad).replace("\n", lineEnd));
        assertThat(skipped).containsExactly(2002L, 4003L, 4004L, 6005L);
        assertThat(texts).hasSize(3001).endsWith("last");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "[\n"
                        + "  {\n"
                        + "    \"a\": \"x } y\",\n"
                        + "    \"b\": [\n"
                        + "      {}\n"
                        + "    ]\n"
                        + "  },\n"
                        + "  {\n"
                        + "    \"n\": 1.10\n"
                        + "  }\n"
                        + "]\n",
                "[{\"a\":\"x } y\",\"b\":[{}]},{\"n\":1.10}]",
                "{\"a\":\"x } y\",\"b\":[{}]},\n{\"n\":1.10},\n",
                "{\r\n\"a\": \"x } y\",\r\n\"b\": [\r\n{}\r\n]\r\n}\r\n{\r\n\"n\": 1.10\r\n}",
                "{\"a\":\"x } y\",\"b\":[{}]}{\"n\":1.10}",
                "[{\"a\":\"x } y\",\"b\":[{}]}]\n[{\"n\":1.10},]"
            })
    void readsJsonRecordsInAnyLayout(String json) throws IOException {
        read(json);
        assertThat(texts).containsExactly("{\"a\":\"x } y\",\"b\":[{}]}", "{\"n\":1.10}");
        assertThat(skipped).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"{~\"b\":\"open~}", "{~\"b\":1", "{~\"b\":oops~}", "17", "{~\"b\":1}}"})
    void aBadJsonRecordCostsNoOtherRecord(String bad) throws IOException {
        String array = "[~{~\"a\":1~},~" + bad + ",~{~\"c\":3~},~{~\"d\":4~}~]";
        for (String lineEnd : List.of("\n", "")) {
            texts.clear();
            skipped.clear();
            read(array.replace("~", lineEnd));
            assertThat(texts).startsWith("{\"a\":1}").endsWith("{\"c\":3}", "{\"d\":4}");
            assertThat(skipped).hasSize(1);
        }
    }

    @Test
    void readsAnArrayThatIsLargerThanALine() throws IOException {
        read("[" + "{\"a\":\"0123456789\"},".repeat(60_000) + "{\"cut\":");
        assertThat(texts).hasSize(60_000);
        assertThat(skipped).containsExactly(1L);
    }
}
