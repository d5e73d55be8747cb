package io.lynse.tests.console;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lynse.cli.demo.LoadSampleCommand;
import io.lynse.testkit.http.Api;
import io.lynse.testkit.process.FreePorts;
import io.lynse.testkit.process.Repository;
import io.lynse.tests.inprocess.Server;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.openqa.selenium.Keys;

import picocli.CommandLine;

import java.io.IOException;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Investigates the demo's logs in a browser: both languages, completion, stored queries and
 * downloads.
 */
class LogInvestigationIT {

    private static final Instant START =
            Instant.now().truncatedTo(ChronoUnit.HOURS).minus(4, ChronoUnit.HOURS);

    private static Server server;
    private static Path directory;

    @RegisterExtension final Browser browser = new Browser();
    private final QueryEditor editor = new QueryEditor(browser);

    @BeforeAll
    static void loadTheDemo(@TempDir Path temporary) throws IOException {
        directory = temporary;
        server =
                Server.node(
                        directory.resolve("node"),
                        "127.0.0.1",
                        FreePorts.find(1).getFirst(),
                        Map.of());
        Path sample = Repository.root().resolve("samples/debian-packages");
        assertThat(
                        new CommandLine(new LoadSampleCommand())
                                .execute("--url=" + server.api().base(), "--data=" + sample))
                .isZero();
        // With 7 events per second, a page of 5,000 ends among events of the same time.
        ingestNumbers("many", 20_007, 7);
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {"Native; timeout", "LogQL; {index=\"main\"} |= \"timeout\""})
    void findsTheFailingHostAndDownloadsItsLines(String language, String query) throws IOException {
        List<String> expected =
                server.api()
                        .postJson("/api/v1/query", "{\"q\": \"status=504 host=web-03\"}")
                        .orFail("query")
                        .json()
                        .at("/data/events")
                        .valueStream()
                        .map(event -> event.path("_raw").asString())
                        .toList();
        open("");

        editor.type(query, Keys.ENTER).waitForText("#event-count", "75 events");
        browser.waitForText("#query-language", language).waitForCount("[aria-busy=true]", 0);
        browser.click("#fields .disclosure", "host")
                .waitForText(".top-values li:first-child", "web-03");
        browser.click(".top-values .value")
                .waitForText("#event-count", expected.size() + " events");

        assertThat(rawLines(download("jsonl")))
                .hasSizeGreaterThan(50)
                .isEqualTo(expected.reversed());
        assertThat(Files.readAllLines(download("csv")))
                .hasSize(expected.size() + 1)
                .filteredOn(line -> line.contains(",\"web-03\""))
                .hasSameSizeAs(expected);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"from main", "{index=\"main\"}", "# all\n({index=\"main\"} | json) # lines"})
    void theHistogramIsSplitByLevel(String query) {
        open(query, "from=all")
                .waitForText("#event-count", "3,600 events")
                .waitForText("#histogram .badge", "75 errors")
                .waitForCount("#error-histogram canvas", 1);
        assertThat(browser.texts("#histogram .u-label")).contains("info", "error");
    }

    @Test
    void theHistogramCountsAllEventsIfTheLevelHasTooManyValues() {
        open("from many | eval level=_raw").waitForText("#event-count", "20,007 events");
    }

    @Test
    void theLogqlHistogramCountsExactlyTheRangeIncludingLinesWithParserErrors() {
        open(
                        "{index=\"many\"} | json",
                        "from=" + START.plusSeconds(3) + "&to=" + START.plusSeconds(1003))
                .waitForText("#event-count", "7,000 events");
    }

    @Test
    void aMetricQueryHasAChartAndARoundedTableButAnExactDownload() throws IOException {
        open("sum by (host) (count_over_time({index=\"main\"} |= \"timeout\" [6h]))")
                .waitForText("#results .u-series:nth-child(2)", "web-03");
        browser.click(".output button", "Table")
                .waitForText(".plain tbody tr:first-child", "web-03");

        editor.type("timeout | top 1 host", Keys.ENTER).waitForText(".plain", "percent");
        assertThat(browser.texts(".plain td")).endsWith("81.333");

        editor.type("vector(2) / 3", Keys.ENTER).waitForText(".plain", "0.667");
        assertThat(download("jsonl")).content().contains("\"value\":0.6666666666666666}");
        editor.type("vector(2) / 0", Keys.ENTER).waitForText(".plain", "NaN");
        assertThat(download("jsonl")).content().contains("\"value\":\"NaN\"}");
    }

    @Test
    void aPushedJsonLineIsShownWithoutAParserAndKeepsItsNanoseconds() throws IOException {
        String line = "{\"order\":9223372036854775807}";
        var stream =
                Map.of(
                        "stream",
                        Map.of("index", "pushed", "app", "shop"),
                        "values",
                        List.of(List.of(START.getEpochSecond() + "000000789", line)));
        server.api()
                .postJson(
                        "/loki/api/v1/push",
                        Api.JSON.writeValueAsString(Map.of("streams", List.of(stream))));

        open("{app=\"shop\"}").waitForText(".events .line", line);

        assertThat(download("jsonl")).content().contains(START.plusNanos(789).toString());
    }

    @Test
    void logqlHasPatternsAndMarkedErrors() {
        open("{index=\"main\"}", "from=-6h&view=patterns")
                .click(".patterns button", "timeout")
                .waitForText("#event-count", "75 events");
        editor.type("{index=\"main\"} | jsn x", Keys.ENTER)
                .waitForText("#query-error mark", "jsn")
                .waitForCount("#download:disabled", 1);
    }

    @Test
    void completesStreamsFieldsValuesAndCommands() {
        open("");
        editor.type("from ");
        complete("mai", "main");
        complete(" pat", "path");
        complete("=/che", "/checkout");
        complete(" | timec", "timechart");
        complete(" coun", "count");
        browser.press(" by hos");
        editor.waitForSuggestions("host").press(Keys.ENTER);

        browser.waitUntil(() -> assertThat(browser.url()).contains("by+hos&"));
        assertThat(editor.text())
                .isEqualTo("from main path=\"/checkout\" | timechart count by hos");
    }

    @Test
    void completesLabelsTheirValuesAndStages() {
        open("");
        editor.type("{");
        complete("inde", "index");
        complete("=mai", "main");
        browser.press(", host=\"\"}", Keys.LEFT, Keys.LEFT, "w");
        editor.waitForSuggestions("web-01", "web-02")
                .press(Keys.DOWN, Keys.DOWN, Keys.ENTER, Keys.END);
        complete(" | jso", "json");
        complete(" | host_", "host_extracted");
        complete("=\"", "web-02");

        assertThat(editor.text())
                .isEqualTo("{index=\"main\", host=\"web-02\"} | json | host_extracted=\"web-02\"");
    }

    @Test
    void theHistorySurvivesAReloadAndListsEachQueryOnce() {
        open("timeout").waitForText("#event-count", "75 events");
        open("{index=\"main\"}").waitForText("#event-count", "3,600 events");
        browser.click("#history")
                .click("#library .entry", "timeout")
                .waitForText("#event-count", "75 events")
                .click("#history");

        assertThat(browser.texts("#library .mono")).containsExactly("timeout", "{index=\"main\"}");
        browser.click("#library button", "Clear history").waitForCount("#library .entry", 0);
    }

    @Test
    void aQueryIsSavedReplacedRunAndDeleted() {
        String name = "<b>outage</b>";
        open("timeout")
                .click("#saved")
                .click("#library button", "Save the current query")
                .type("dialog [name=name]", name, Keys.ENTER)
                .waitForText("#library .entry", name);
        editor.type("{index=\"main\"}")
                .click("#library button", "Save the current query")
                .type("dialog [name=name]", name, Keys.ENTER)
                .click("dialog button", "Replace")
                .waitForText("#library .entry", "{index=");

        open("", "from=-5m")
                .click("#saved")
                .click("#library .entry", name)
                .waitForText("#event-count", "3,600 events");
        browser.click("#saved")
                .click("#library button", "Delete")
                .click("dialog button", "Delete")
                .waitForText("#library", "No queries yet");
    }

    @ParameterizedTest
    @ValueSource(strings = {"from many", "{index=\"many\"}"})
    void aDownloadAboveTheLimitHasTheNewestRowsAndIsMarked(String query) throws IOException {
        open(query);

        Path file = download("jsonl");

        browser.waitForText("#download-status .warning", "20,000 rows");
        assertThat(file.toString()).endsWith("-truncated.jsonl");
        assertThat(rawLines(file).stream().map(Integer::valueOf).sorted().toList())
                .isEqualTo(IntStream.range(7, 20_007).boxed().toList());
    }

    @Test
    void aLogqlDownloadFailsIfAWholePageHasOneTimestamp() throws IOException {
        ingestNumbers("burst", 5001, 5001);

        open("{index=\"burst\"}")
                .click("#download")
                .click("dialog button", "Download")
                .waitForText("#download-status .critical", "Use a native query");
    }

    @Test
    void csvIsSafeForSpreadsheetsAndJsonLinesAreExact() throws IOException {
        var fields =
                Map.of(
                        "@a",
                        "=1+1",
                        "b",
                        "-2+3",
                        "c",
                        -0.123456789,
                        "d",
                        Long.MAX_VALUE,
                        "e",
                        "007",
                        "f",
                        "é,\"x\"\ny");
        ingest(
                List.of(
                        Map.of(
                                "index",
                                "cells",
                                "time",
                                START.getEpochSecond(),
                                "event",
                                "x",
                                "fields",
                                fields)));
        open("from cells | table '@a', b, c, d, e, f").waitForText(".plain", "9223372036854775807");
        assertThat(browser.texts(".plain td")).contains("-0.123");

        assertThat(Files.readString(download("csv")))
                .isEqualTo(
                        """
                        \uFEFF"'@a","b","c","d","e","f"\r
                        "'=1+1","'-2+3",-0.123456789,"'9223372036854775807","'007","é,""x""
                        y"\r
                        """);
        assertThat(Api.JSON.readTree(Files.readString(download("jsonl"))))
                .isEqualTo(Api.JSON.readTree(Api.JSON.writeValueAsString(fields)));
    }

    private Browser open(String query) {
        return open(query, "from=-6h");
    }

    private Browser open(String query, String parameters) {
        return browser.open(
                server.api(), "#/logs?q=" + URLEncoder.encode(query, UTF_8) + "&" + parameters);
    }

    private void complete(String typed, String suggestion) {
        browser.press(typed);
        editor.waitForSuggestions(suggestion).press(Keys.TAB);
    }

    private Path download(String format) throws IOException {
        Path target = Files.createTempDirectory(directory, "download");
        browser.downloadTo(target)
                .click("#download")
                .click("dialog [value=" + format + "]")
                .click("dialog button", "Download")
                .waitForText("#download-status code", "." + format);
        Path file = target.resolve(browser.texts("#download-status code").getFirst());
        browser.waitUntil(() -> assertThat(file).isNotEmptyFile());
        return file;
    }

    private static List<String> rawLines(Path file) throws IOException {
        return Files.readAllLines(file).stream()
                .map(line -> Api.JSON.readTree(line).path("_raw").asString())
                .toList();
    }

    private static void ingestNumbers(String stream, int count, int perSecond) throws IOException {
        long start = START.getEpochSecond();
        ingest(
                IntStream.range(0, count)
                        .mapToObj(n ->
                                Map.of(
                                        "index",
                                        stream,
                                        "time",
                                        start + n / perSecond,
                                        "event",
                                        String.valueOf(n)))
                        .toList());
    }

    private static void ingest(List<?> events) throws IOException {
        server.api()
                .postJson("/api/v1/ingest", Api.JSON.writeValueAsString(events))
                .orFail("ingest");
    }
}
