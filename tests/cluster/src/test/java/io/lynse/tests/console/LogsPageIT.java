package io.lynse.tests.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lynse.testkit.http.Api;
import io.lynse.tests.inprocess.SharedLayouts;
import io.lynse.tests.processes.SharedServers;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.interactions.Actions;

import java.io.IOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Tests the Logs page of the console in a browser. */
@ExtendWith(SharedServers.class)
class LogsPageIT {

    private static final String QUERY_SYNTAX = "a\" OR \"b\\ | head 1";
    private static final List<String> PATHS = List.of("/a*", "/about", QUERY_SYNTAX);
    private static final String FIRST_EVENT = ".events tbody:first-of-type";

    /** The stream {@code page-web} has one event every 10 seconds for an hour from this time. */
    private static Instant start;

    private static Api api;

    @RegisterExtension final Browser browser = new Browser();
    private final QueryEditor editor = new QueryEditor(browser);

    @BeforeAll
    static void storeEvents(SharedLayouts layouts) throws IOException {
        api = layouts.standalone().api();
        start = Instant.now().truncatedTo(ChronoUnit.HOURS).minus(2, ChronoUnit.HOURS);
        ingest(IntStream.range(0, 360).mapToObj(LogsPageIT::request).toList());
    }

    @Test
    void theUrlHoldsTheQueryTheRangeAndTheView() {
        open("from page-web", storedHour()).waitForText("#event-count", "360 events");
        browser.waitForText(FIRST_EVENT, "request 359").waitForText("#row-count", "100 rows");
        browser.click("#more-rows").waitForText("#row-count", "200 rows");

        String query = "from page-web status=500 | stats count by status";
        editor.type(query, Keys.ENTER).waitForText(".plain", "90");
        browser.click("#time-range option[value='-7d']").click(".output button", "Chart");
        assertThat(List.of(parameter("q"), parameter("from"), parameter("view")))
                .containsExactly(query, "-7d", "chart");
        browser.reload().waitForText(".bars", "90");
        assertThat(editor.text()).isEqualTo(query);

        browser.script("history.go(-3)");
        browser.waitForText(FIRST_EVENT, "request 359").waitForCount(".custom-range", 1);
        assertThat(editor.text()).isEqualTo("from page-web");
    }

    @Test
    void aTypedSearchReadsTheStreamsThatThePageShows() {
        open("", storedHour());
        waitForStreams("All streams");

        editor.type("\"request 359\"", Keys.ENTER).waitForText(FIRST_EVENT, "request 359");
        assertThat(parameter("q")).isEqualTo("from * \"request 359\"");

        browser.click("#streams option[value='page-web']");
        browser.waitUntil(
                () -> assertThat(editor.text()).isEqualTo("from page-web \"request 359\""));
        editor.type("search status=500 | stats count", Keys.ENTER).waitForText(".plain", "90");
        assertThat(parameter("q")).isEqualTo("from page-web | search status=500 | stats count");

        editor.type("status=500 index=page-web", Keys.ENTER);
        waitForStreams("As in the query");
        assertThat(parameter("q")).isEqualTo("status=500 index=page-web");
    }

    @Test
    void aLinkWithoutAStreamReadsTheDefaultStreamAndSaysSo() {
        open("status=500", storedHour()).waitForText(".query-hint", "reads only 'main'");
        waitForStreams("main");
    }

    private void waitForStreams(String label) {
        String selected = "return document.querySelector('#streams')?.selectedOptions[0]?.text";
        browser.waitUntil(() -> assertThat(browser.script(selected)).isEqualTo(label));
    }

    @Test
    void aSyntaxErrorIsMarkedAndItsSuggestionCanBeApplied() {
        // The server counts code points, and the emoji is two UTF-16 units.
        open("from page-web NOT \uD83D\uDE00 | stast count", storedHour())
                .waitForCount("#query-error", 1);
        assertThat(browser.texts("#query-error mark")).containsExactly("stast");

        browser.click("#query-error button", "Use stats").waitForText(".plain", "360");
        browser.waitForCount("#query-error", 0);
    }

    @Test
    void similarShowsPatternsOrTheirEvents() {
        String query =
                "from page-web | eval line=if(status=500, \"disk full\", \"ok\") | similar \"disk\""
                        + " field=line limit=1";
        open(query, storedHour()).waitForText(".plain", "disk full");

        editor.type(query + " events=true", Keys.ENTER).waitForText("#event-count", "90 events");
    }

    @Test
    void anEmptyResultSuggestsTheNearestField() {
        open("from page-web stauts=500", storedHour()).waitForText(".query-hint", "'status'");
    }

    @Test
    void theHistogramZoomsByKeyboardAndByDragging() {
        open("from page-web", storedHour()).waitForText("#event-count", "360 events");
        browser.script("document.querySelector('#histogram button').focus()");
        browser.press(Keys.TAB, Keys.ENTER).waitForText("#event-count", "180 events");
        assertThat(Instant.parse(parameter("from"))).isEqualTo(start.plusSeconds(900));

        WebElement plot = browser.driver().findElement(By.cssSelector("#histogram .u-over"));
        new Actions(browser.driver())
                .moveToElement(plot)
                .clickAndHold()
                .moveByOffset(plot.getSize().getWidth() / 4, 0)
                .release()
                .perform();
        var tolerance = within(10, ChronoUnit.SECONDS);
        browser.waitUntil(() ->
                assertThat(Instant.parse(parameter("from")))
                        .isCloseTo(start.plusSeconds(1800), tolerance));
        assertThat(Instant.parse(parameter("to"))).isCloseTo(start.plusSeconds(2250), tolerance);
    }

    @Test
    void aFieldFilterMatchesItsValueLiterally() {
        open("from page-web | stats count", storedHour())
                .click("#fields .disclosure", "user's path");
        browser.click(".top-values .value", QUERY_SYNTAX).waitForText(".plain", "120");
        browser.waitForCount(".top-values li", 1).script("history.back()");

        // As a wildcard, the asterisk would also exclude /about.
        browser.waitForCount(".top-values li", 3).click(".top-values .exclude[title$='/a*']");
        browser.waitForText(".plain", "240");
        assertThat(editor.text()).endsWith("| stats count");
    }

    @Test
    void aTimechartHasALinePerGroupAndStatsHasABarPerGroup() {
        open("from page-web | timechart span=5m count by status", storedHour());
        browser.waitForCount("#results canvas", 1);
        assertThat(browser.texts("#results .u-label")).containsExactly("200", "500");

        open("from page-web | stats count by status", storedHour() + "&view=chart");
        browser.waitForCount(".bars progress", 2);
        assertThat(browser.texts(".bars tbody :is(th, .number)"))
                .containsExactly("200", "270", "500", "90");
    }

    @Test
    void aNewerQueryAbortsTheOlderOneAndAnIncompleteResultIsLabelled() {
        open("from page-none", storedHour()).waitForText("The query has no results");
        // The first query never completes, and the second gets the metadata of a degraded cluster.
        browser.script(
                """
                const original = fetch;
                window.fetch = async (url, request) => {
                  if (request.body?.includes('slow')) {
                    window.slow = request.signal;
                    await new Promise((resolve) => request.signal.addEventListener('abort', resolve));
                  }
                  const body = await (await original(url, request)).json();
                  const meta = { partial: true, shards_failed: 1, shards_total: 3, approximate: true };
                  return Response.json({ ...body, meta });
                };
                """);
        editor.type("slow", Keys.ENTER);
        browser.waitUntil(
                () -> assertThat(browser.script("return window.slow?.aborted")).isEqualTo(false));
        editor.type("from page-web", Keys.ENTER);

        browser.waitForText("#results", "1 of 3 shard groups").waitForText("#histogram", "Partial");
        browser.waitForText("#results", "Approximate result");
        assertThat(browser.script("return slow.aborted")).isEqualTo(true);
    }

    @Test
    void theTableShowsTheReadsFromTheObjectStoreInBothLanguages() {
        open("from page-none", storedHour()).waitForText("The query has no results");
        browser.script(
                """
                const original = fetch;
                window.fetch = async (url, request) => {
                  const body = await (await original(url, request)).json();
                  if (body.meta) Object.assign(body.meta, { store_gets: 12, store_bytes: 500 });
                  const store = { totalChunksDownloaded: 7, chunk: { compressedBytes: 300 } };
                  if (body.data?.stats) body.data.stats.querier = { store };
                  return Response.json(body);
                };
                """);
        editor.type("from page-web", Keys.ENTER);
        browser.waitForText("#row-count", "500 B from the object store with 12 GETs");
        editor.type("{index=\"page-web\"}", Keys.ENTER);
        browser.waitForText("#row-count", "300 B from the object store with 7 GETs");
    }

    @Test
    void theLiveTailPausesAndKeepsOnlyTheNewestEvents() throws IOException {
        ingestLive(0, 1);
        open("from page-live", "&view=tail").waitForText(FIRST_EVENT, "live 0");
        ingestLive(1, 2);
        browser.waitForText(FIRST_EVENT, "live 1").click("#pause");

        ingestLive(2, 502);
        browser.waitForText("#tail-count", "500 since the pause").waitForCount(".events tbody", 2);

        browser.click("#pause", "Resume").waitForText(FIRST_EVENT, "live 501");
        browser.waitForCount(".events tbody", 300);
    }

    @Test
    void htmlInAnEventIsShownAsText() throws IOException {
        String message = "<img src=x onerror=alert(1)><script>alert(2)</script>";
        String name = "<b>name</b>";
        String value = "\"><u>value</u>";
        ingest(
                List.of(
                        Map.of(
                                "index",
                                "page-html",
                                "event",
                                message,
                                "fields",
                                Map.of(name, value, "id", Long.MAX_VALUE))));
        String markup = "main :is(img, script, b, u)";
        String countMarkup = "return document.querySelectorAll(arguments[0]).length";

        open("from page-html", "")
                .waitForText(".events .line", message)
                .click(".events .disclosure");
        browser.waitForText(".events dt", name).waitForText(".events dd", value);
        browser.waitForText(".events dd", String.valueOf(Long.MAX_VALUE));
        browser.click("#fields .disclosure", name).waitForText(".top-values", value);
        assertThat(browser.script(countMarkup, markup)).isEqualTo(0L);

        browser.click(".top-values .value").click(".output button", "Live tail");
        browser.waitForText("#tail .line", message);
        assertThat(browser.script(countMarkup, markup)).isEqualTo(0L);

        open("from page-html | timechart span=1m count by '" + name + "'", "");
        browser.waitForText("#results .u-legend", value);
        assertThat(browser.script(countMarkup, markup)).isEqualTo(0L);
    }

    @Test
    void aPatternLeadsToItsEventsAndAnEventToItsNeighbors() throws IOException {
        // All lines have the same time, as the lines of one second of syslog do.
        ingest(
                Stream.of("a <b>start</b>", "a job \"1\" failed", "b other host", "a stop")
                        .map(line ->
                                Map.of(
                                        "index",
                                        "page-patterns",
                                        "time",
                                        start.getEpochSecond(),
                                        "host",
                                        line.substring(0, 1),
                                        "event",
                                        line.substring(2)))
                        .toList());

        open("from page-patterns | stats count", storedHour() + "&view=patterns")
                .waitForText(".patterns", "<b>start</b>");
        browser.click(".patterns button", "job \"<*>\" failed").waitForCount(".events tbody", 1);
        browser.click(".events .disclosure").click("button.surroundings");
        browser.waitForText("#surroundings [aria-current]", "job \"1\" failed");
        assertThat(browser.texts("#surroundings .line"))
                .containsExactly("<b>start</b>", "job \"1\" failed", "stop");
    }

    @Test
    void eachValueOfAFieldHasItsOwnLine() {
        open("from page-web | stats values(status)", storedHour()).waitForCount(".plain li", 2);
    }

    @Test
    void aDeletionIsNeverSent() {
        open("from page-web status=500 | delete", storedHour()).waitForCount("#write-notice", 1);
        browser.click(".output button", "Patterns").waitForCount("#write-notice", 1);
        browser.click(".output button", "Live tail").waitForCount("#write-notice", 1);

        assertThat(
                        String.valueOf(
                                browser.script(
                                        "return performance.getEntries().map(e => e.name).join(' ')"
                                                + " + ' '")))
                .contains("/query/explain")
                .doesNotContain("/v1/query ", "/v1/tail");
        browser.click("#write-notice a").waitForText("#event-count", "90 events");
    }

    @Test
    void aDayStartsAtMidnightInTheBrowsersZone() {
        browser.useTimeZone("Asia/Tokyo");

        open("from page-web | timechart span=1d count", storedHour() + "&view=table")
                .waitForText(".plain", " 00:00:00.000");
        browser.waitForText("#event-count", "360 events");
    }

    private Browser open(String query, String otherParameters) {
        return browser.open("#/logs?q=" + URLEncoder.encode(query, UTF_8) + otherParameters);
    }

    private String parameter(String name) {
        return URLDecoder.decode(
                browser.url().replaceFirst(".*[?&]" + name + "=([^&]*).*", "$1"), UTF_8);
    }

    private static String storedHour() {
        return "&from=" + start + "&to=" + start.plusSeconds(3600);
    }

    private static Map<String, ?> request(int n) {
        return Map.of(
                "index",
                "page-web",
                "time",
                start.getEpochSecond() + n * 10L,
                "event",
                "request " + n,
                "fields",
                Map.of("status", n % 4 == 0 ? 500 : 200, "user's path", PATHS.get(n % 3)));
    }

    private static void ingestLive(int from, int to) throws IOException {
        ingest(
                IntStream.range(from, to)
                        .mapToObj(n -> Map.of("index", "page-live", "event", "live " + n))
                        .toList());
    }

    private static void ingest(List<?> events) throws IOException {
        api.postJson("/api/v1/ingest", Api.JSON.writeValueAsString(events)).orFail("ingest");
    }
}
