package io.lynse.tests.console;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lynse.testkit.http.Api;
import io.lynse.tests.inprocess.SharedLayouts;
import io.lynse.tests.processes.SharedServers;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.openqa.selenium.Keys;

import java.io.IOException;
import java.net.URLEncoder;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;

/** Investigates an incident among the pods of a Kubernetes namespace on the Logs page. */
@ExtendWith(SharedServers.class)
class PodLogsIT {

    private static final List<String> PODS =
            List.of(
                    "cart-5f6d8-b2kqx",
                    "cart-5f6d8-w9zlm",
                    "checkout-7d9f8-h4tnp",
                    "checkout-7d9f8-x2vrc",
                    "gateway-6c4b7-j8dfs",
                    "gateway-6c4b7-q5mwe",
                    "invoices-84c9d-k7pgt",
                    "invoices-84c9d-r3ybn");
    private static final String FAILING = PODS.get(3);
    private static final int STEPS = 60;
    private static final int FAILED_STEP = 30;
    private static final String FAILURE =
            "ERROR payment failed\njava.net.ConnectException: Connection refused\n"
                    + "\tat shop.Checkout.pay(Checkout.java:42)";
    private static final String HEADERS = ".output .events th";
    private static final String FIRST_EVENT = ".output .events tbody:first-of-type";

    private static Instant start;
    private static Api api;

    @RegisterExtension final Browser browser = new Browser();
    private final QueryEditor editor = new QueryEditor(browser);

    @BeforeAll
    static void pushTheLinesOfEightPods(SharedLayouts layouts) throws IOException {
        api = layouts.standalone().api();
        start = Instant.now().minusSeconds(600);
        var streams = new ArrayList<Map<String, ?>>();
        for (int step = 0; step < STEPS; step++) {
            for (String pod : PODS)
                streams.add(entry(labels(pod), start.plusSeconds(step * 5L), line(pod, step)));
        }
        // The level and the output of the failure are labels, which must not narrow its context.
        var labels = new HashMap<>(labels(FAILING));
        labels.putAll(Map.of("level", "error", "stream", "stderr"));
        streams.add(entry(labels, start.plusSeconds(FAILED_STEP * 5L + 1), FAILURE));
        push(streams);
    }

    @Test
    void findsTheFailingPodReadsItsSurroundingLinesAndTailsIt() throws IOException {
        open("{index=\"pods\", namespace=\"incident\"}").waitForText("#row-count", "100 rows");
        assertThat(browser.texts(HEADERS)).containsExactly("Time", "pod", "Event");
        assertThat(contents(".events .label")).hasSameElementsAs(PODS);

        editor.type("{index=\"pods\"} |= \"payment failed\"", Keys.ENTER)
                .waitForText(".common-labels", "pod=" + FAILING);
        assertThat(contents(".events mark")).containsExactly("payment failed");
        assertSurroundingsAreThoseOfTheFailingPod();

        browser.click("#surroundings .origin button", "pod=")
                .waitForText("#surroundings th", "pod");
        assertThat(contents("#surroundings .label")).containsOnly(PODS.get(2), FAILING);
        browser.click("#surroundings button", "Close");

        editor.type("{index=\"pods\", pod=\"" + FAILING + "\"}")
                .click(".output button", "Live tail")
                .waitForText(FIRST_EVENT, line(FAILING, STEPS - 1));
        Instant now = Instant.now();
        push(
                List.of(
                        entry(labels(PODS.get(2)), now, "still healthy"),
                        entry(labels(FAILING), now, "reconnected")));
        browser.waitForText(FIRST_EVENT, "reconnected").waitForText("#tail-count", "51 received");
        assertThat(contents("#tail .line")).doesNotContain("still healthy");
        browser.click(".events .disclosure")
                .click("button.surroundings")
                .waitForText("#surroundings [aria-current]", "reconnected");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "from pods \"payment failed\"",
                "{index=\"pods\"} |= \"payment failed\" | line_format \"rewritten\""
            })
    void theSurroundingLinesFollowTheLabelSetInOtherQueries(String query) {
        open(query);
        assertSurroundingsAreThoseOfTheFailingPod();
    }

    private void assertSurroundingsAreThoseOfTheFailingPod() {
        browser.click(".events .disclosure")
                .click("button.surroundings")
                .waitForText("#surroundings [aria-current]", "payment failed");
        var expected =
                new ArrayList<>(
                        IntStream.rangeClosed(FAILED_STEP - 19, FAILED_STEP + 20)
                                .mapToObj(step -> line(FAILING, step))
                                .toList());
        expected.add(20, FAILURE);
        assertThat(contents("#surroundings .line")).isEqualTo(expected);
    }

    @Test
    void aMatchStaysVisibleAndTheUrlHoldsTheLayout() {
        open("from pods upstream_reset").waitForCount(".events mark", STEPS / 10 * 2);
        assertThat(isFirstMatchVisible()).isTrue();
        assertThat(contents(".events .line").getFirst()).isEqualTo(line(PODS.get(5), 50));

        browser.click(".wrap-lines").waitForText(FIRST_EVENT, " … ");
        assertThat(isFirstMatchVisible()).isTrue();

        browser.click(".column-menu summary").click(".column-menu label", "node_name");
        browser.click(".column-menu label", "pod").reload().waitForText(FIRST_EVENT, " … ");
        assertThat(browser.texts(HEADERS)).containsExactly("Time", "node_name", "Event");

        browser.click(".column-menu summary").click(".column-menu button");
        assertThat(browser.texts(HEADERS)).containsExactly("Time", "pod", "Event");
    }

    @Test
    void colorCodesBecomeColorsAndAMatchCanSpanThem() {
        open("from pods \"[CartService] added item 59\"").waitForCount(".events tbody", 2);

        assertThat(contents(".events .line"))
                .containsOnly("[Nest] 1 - LOG [CartService] added item 59");
        assertThat(contents(FIRST_EVENT + " .ansi-green")).containsExactly("[Nest] 1 - LOG ");
        assertThat(String.join("", contents(FIRST_EVENT + " mark")))
                .isEqualTo("[CartService] added item 59");
    }

    @ParameterizedTest
    @ValueSource(strings = {"from pods-text", "{index=\"pods-text\"}"})
    void labelsStayTextInThePageAndInTheQueryOfTheSurroundingLines(String query)
            throws IOException {
        String pod = "<img src=x>\"} or \"*\\ | head 1\n`";
        var labels = Map.of("index", "pods-text", "pod", pod, "user's team", "<b>a</b>");
        var other = Map.of("index", "pods-text", "pod", "other", "user's team", "<b>a</b>");
        push(
                List.of(
                        entry(labels, start, "first"),
                        entry(other, start.plusSeconds(1), "other"),
                        entry(labels, start.plusSeconds(2), "\u001b[31m<u>last</u>")));

        open(query).click(".events .disclosure").click("button.surroundings");

        browser.waitForText("#surroundings [aria-current]", "<u>last</u>");
        assertThat(contents("#surroundings .line")).containsExactly("first", "<u>last</u>");
        assertThat(contents(".output .label")).containsExactly(pod, "other", pod);
        assertThat(contents("main :is(img, b, u)")).isEmpty();
    }

    @Test
    void theKubernetesFieldsOfOtherShippersIdentifyAPod() throws IOException {
        String lines =
                """
                {"message":"first","kubernetes":{"pod_name":"a"}}
                {"message":"other","kubernetes":{"pod_name":"b"}}
                {"message":"last","kubernetes":{"pod_name":"a"}}
                """;
        api.send(
                        "POST",
                        "/api/v1/ingest/raw",
                        Map.of("X-Index", "pods-json"),
                        lines.getBytes(UTF_8))
                .orFail("ingest");

        for (String query : List.of("from pods-json last", "{index=\"pods-json\"} |= \"last\"")) {
            open(query).click(".events .disclosure").click("button.surroundings");
            browser.waitForText("#surroundings [aria-current]", "last");
            assertThat(contents("#surroundings .line"))
                    .map(line -> line.split(" ")[0])
                    .containsExactly("first", "last");
        }
    }

    @Test
    void onlyTheTextsThatAQuerySearchesForAreMarked() {
        open("from pods-none").waitForText("The query has no results");
        Map<String, List<String>> expected =
                Map.of(
                        "from web, app get NOT post status=500 \"a.b\" | stats count by get",
                        List.of("GET", "a.b"),
                        "status IN (500, 502) NOT (a.b OR post) TERM(get) CASE(Post) | search"
                                + " tim*out",
                        List.of("GET", "tim", "out"),
                        "{a=\"GET\"} |= \"a.b\" or `post` != \"500\" | b=\"axb\" # |= \"web\"",
                        List.of("a.b", "post"),
                        "{a=\"b\"} |~ `(?i)get.*5\\d+|time(out|r)`",
                        List.of("GET", "500", "timeout"),
                        // A browser would need exponential time for this expression.
                        "{a=\"b\"} |~ `(\\w+\\s?)+`",
                        List.of());
        String script =
                """
                const [query, line] = arguments;
                return import('/console/pages/logs/dialect.js').then(({ dialectOf }) =>
                  dialectOf(query).searchTerms(query)
                    .flatMap((term) => [...line.matchAll(term)])
                    .sort((a, b) => a.index - b.index)
                    .map(([match]) => match));
                """;
        expected.forEach((query, matches) ->
                assertThat(browser.script(script, query, "GET web a.b axb post 500 timeout"))
                        .as(query)
                        .isEqualTo(matches));
    }

    private boolean isFirstMatchVisible() {
        return Boolean.TRUE.equals(
                browser.script(
                        """
                        const mark = document.querySelector('.events mark');
                        return mark.getBoundingClientRect().right <= mark.closest('td').getBoundingClientRect().right;
                        """));
    }

    /** Unlike {@link Browser#texts}, also reads the rows outside the viewport. */
    private List<String> contents(String selector) {
        Object texts =
                browser.script(
                        "return [...document.querySelectorAll(arguments[0])].map(e =>"
                                + " e.textContent)",
                        selector);
        return ((List<?>) Objects.requireNonNull(texts)).stream().map(String::valueOf).toList();
    }

    private Browser open(String query) {
        return browser.open("#/logs?q=" + URLEncoder.encode(query, UTF_8));
    }

    /** Both pods of the failing application are on one node. */
    private static Map<String, String> labels(String pod) {
        String app = pod.substring(0, pod.indexOf('-'));
        return Map.of(
                "index",
                "pods",
                "namespace",
                "incident",
                "app",
                app,
                "container",
                app,
                "pod",
                pod,
                "node_name",
                "node-" + (1 + PODS.indexOf(pod) / 4));
    }

    private static String line(String pod, int step) {
        return switch (pod.substring(0, pod.indexOf('-'))) {
            case "cart" ->
                    "\u001b[32m[Nest] 1 - LOG \u001b[39m\u001b[38;5;3m[CartService] \u001b[39madded"
                            + " item "
                            + step;
            case "checkout" -> "INFO order " + step + " paid on " + pod;
            case "gateway" ->
                    "10.0.0.7 - - \"GET /api/cart/"
                            + step
                            + " HTTP/1.1\" 200 512"
                            + " \"https://shop.example.com/products?utm_source=mail\" \"Mozilla/5.0"
                            + " (X11; Linux x86_64) AppleWebKit/537.36\" "
                            + (step % 10 == 0 ? "upstream_reset" : "via_upstream");
            default -> "level=info msg=\"invoice sent\" n=" + step;
        };
    }

    private static Map<String, ?> entry(Map<String, String> labels, Instant time, String line) {
        return Map.of(
                "stream", labels, "values", List.of(List.of(time.toEpochMilli() + "000000", line)));
    }

    private static void push(List<Map<String, ?>> streams) throws IOException {
        String body = Api.JSON.writeValueAsString(Map.of("streams", streams));
        assertThat(api.postJson("/loki/api/v1/push", body).status()).isEqualTo(204);
    }
}
