package io.lynse.tests.console;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.testkit.process.FreePorts;
import io.lynse.tests.inprocess.Server;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;

import java.io.IOException;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

/** The pages Queries and Usage, and the queries that the Logs page abandons. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class QueriesPageIT {
    private static final String ADMIN = "admin-key-0123456789";
    private static final String READER = "reader-key-0123456789";
    private static final String LIMITED = "limited-key-0123456789";
    private static final String WRITER = "writer-key-0123456789";
    private static final String KEY_FIELD = "dialog input[name=key]";
    private static final String ENDLESS =
            "| makeresults count=100000000 | eval n=mvrange(0,100000) | stats count";

    @RegisterExtension final Browser browser = new Browser();

    @SuppressWarnings("NullAway.Init")
    private Server server;

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        Path keys =
                Files.writeString(
                        directory.resolve("keys"),
                        """
                        ops admin %s
                        analyst read %s
                        shop admin %s databases=shop
                        shipper write %s ingest_bytes_per_second=1 requests_per_second=50
                        """
                                .formatted(ADMIN, READER, LIMITED, WRITER));
        server =
                Server.node(
                        directory.resolve("node"),
                        "127.0.0.1",
                        FreePorts.find(1).getFirst(),
                        Map.of("lynse.http.api-keys-file", keys.toString()));
    }

    @AfterAll
    void stop() {
        server.close();
    }

    @Test
    void aQueryAppearsAndIsCancelledAfterAConfirmation() throws Exception {
        signIn("#/queries", ADMIN).waitForText("main", "No running queries");
        // A live tail runs until it is cancelled, and needs no CPU.
        String text = "\"<b>bold</b>\" OR " + "x".repeat(1500);
        Api reader = server.api().withKey(READER);
        var tail =
                new FutureTask<ApiResponse>(
                        () -> reader.get("/api/v1/tail?q=" + URLEncoder.encode(text, UTF_8)));
        Thread.startVirtualThread(tail);

        browser.waitForText("tbody", text).waitForText("tbody", "analyst");
        browser.waitForCount("main b", 0).screenshot("queries");
        long collapsed = measure("document.querySelector('tbody').offsetHeight");
        browser.click("button.text").waitForCount("button[aria-expanded=true]", 1);
        assertThat(measure("document.querySelector('tbody').offsetHeight"))
                .isGreaterThan(collapsed);
        browser.click("button.text").resize(360, 640).screenshot("queries-narrow");
        assertThat(measure("document.documentElement.scrollWidth")).isLessThanOrEqualTo(360);

        browser.click(".action button").waitForText("dialog", text).screenshot("queries-dialog");
        browser.waitForCount("dialog b", 0).click("dialog button", "Keep running");
        browser.waitForCount("dialog", 0);
        assertThat(runningTexts()).containsExactly(text);

        browser.click(".action button").click("dialog button", "Cancel query");
        browser.waitForText("main", "Cancelled qry_").waitForText("main", "No running queries");
        assertThat(tail.get(Server.TIMEOUT.toSeconds(), TimeUnit.SECONDS).text())
                .contains("event: error");
    }

    @Test
    void aLimitedKeyGetsOnlyThePagesThatItMayUse() {
        signIn("#/cluster", LIMITED).waitForCount(".page-vectors", 1);

        assertThat(browser.texts("#top nav a"))
                .containsExactly("Vectors", "Requests", "Queries", "Usage");
        browser.click("#top nav a", "Queries").waitForText("main", "No running queries");
    }

    @Test
    void aShipperAndAnOperatorSeeTheShippersRefusals() throws IOException {
        Api shipper = server.api().withKey(WRITER);
        for (int i = 0; i < 3; i++)
            shipper.send("POST", "/api/v1/ingest/raw", Map.of(), "a".repeat(4096).getBytes(UTF_8));

        signIn("", WRITER).waitForText("tbody", "2 refused").waitForText("tbody", "4 KiB");
        assertThat(browser.texts("#top nav a")).containsExactly("Usage");
        assertThat(browser.texts("tbody td:first-child")).containsExactly("shipper");

        browser.click("#sign-out").type(KEY_FIELD, ADMIN, Keys.ENTER).click("#top nav a", "Usage");
        browser.waitForText("tbody", "ops").waitForText("tbody", "0 of 50").screenshot("usage");
    }

    @Test
    void theUsagePageRanksManyStreamsAndCombinesTheNodesMeasurements() {
        signIn("#/queries", ADMIN).waitForText("main", "No running queries");
        browser.script(
                """
                const indexes = Array.from({length: 10000}, (_, i) => ({ name: `team-${i}`, stored_bytes: i * i * 99 }));
                indexes.push({ name: 'unreadable', stored_bytes: null });
                const row = (node, stored_bytes, used_age_seconds) => ({
                    key: 'shop', node, requests: 1, ingest_bytes: 0, active_queries: 0, used_age_seconds,
                    quotas: { stored_bytes: 10240, max_streams: 5 }, refused: { stored_bytes: 2 },
                    used: { stored_bytes, max_streams: 5 } });
                const usage = [row('node-1', 1024, 600), row('node-2', 9216, 3)];
                const original = fetch;
                window.fetch = async (url, options) => /indexes|usage/.test(url)
                    ? Response.json({ data: { indexes, usage, unreachable_nodes: [] } }) : original(url, options);
                """);

        browser.click("#top nav a", "Usage").waitForText("#largest-streams", "20 of 10,001");
        assertThat(browser.texts("#largest-streams td a"))
                .hasSize(20)
                .startsWith("unreadable", "team-9999", "team-9998");
        browser.waitForText("#storage-quotas", "4 refused nearly full 9 KiB of 10 KiB")
                .waitForText("#storage-quotas", "full 5 of 5")
                .waitForCount("#storage-quotas tbody tr", 1);

        browser.type("#size-filter", "TEAM 1234").waitForCount("#largest-streams tr", 1);
        browser.resize(360, 640);
        assertThat(measure("document.documentElement.scrollWidth")).isLessThanOrEqualTo(360);
    }

    @Test
    void unreachableNodesAreNamedAndAnEndedQueryIsNoError() {
        signIn("#/queries", ADMIN).waitForText("main", "No running queries");
        browser.script(
                """
                const query = { id: 'qry_0000000000000001', node: 'node-1', state: 'waiting',
                    age_ms: 5, memory_bytes: 0, key: 'shop', address: '127.0.0.1', route: '/search',
                    database: 'shop', collection: 'items' };
                const data = { queries: [query], unreachable_nodes: ['node-2', 'node-3'] };
                const original = fetch;
                window.fetch = async (url, options) =>
                    options.method === 'GET' ? Response.json({ data }) : original(url, options);
                """);

        browser.waitForText("main [role=alert]", "node-2, node-3")
                .waitForText("tbody", "shop/items")
                .click(".action button")
                .click("dialog button", "Cancel query")
                .waitForText("main [role=status]", "has already ended");
    }

    @Test
    void theLogsPageCancelsItsQueryWhenTheUserStartsAnotherOrLeaves() {
        signIn("#/logs", READER);
        for (String query : List.of(ENDLESS + " as a", ENDLESS + " as b")) {
            new QueryEditor(browser)
                    .type(query, Keys.ENTER)
                    .waitUntil(() -> assertThat(runningTexts()).containsExactly(query));
        }

        browser.click("#top nav a", "Vectors")
                .waitUntil(() -> assertThat(runningTexts()).isEmpty());
    }

    @Test
    void aReaderCannotSaveQueriesAndSigningOutErasesTheHistory() {
        // Another test stores events on this server.
        signIn("#/logs?q=absent", READER).waitForCount("#results .empty", 1);
        browser.click("#saved").waitForText("#library", "needs a key with the role admin");
        browser.click("#history").waitForText("#library .entry", "absent");

        browser.click("#sign-out").waitForCount(KEY_FIELD, 1);

        assertThat(browser.script("return sessionStorage.length + localStorage.length"))
                .isEqualTo(0L);
    }

    private Browser signIn(String route, String key) {
        return browser.open(server.api(), route)
                .type(KEY_FIELD, key, Keys.ENTER)
                .waitForCount("dialog", 0);
    }

    private List<String> runningTexts() throws IOException {
        return server.api()
                .withKey(ADMIN)
                .get("/api/v1/cluster/queries")
                .orFail("list")
                .json()
                .at("/data/queries")
                .valueStream()
                .map(query -> query.path("query").asString(""))
                .toList();
    }

    private long measure(String expression) {
        return ((Number) Objects.requireNonNull(browser.script("return " + expression)))
                .longValue();
    }
}
