package io.lynse.tests.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;
import static org.awaitility.Awaitility.await;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.testkit.http.RequestBodies;
import io.lynse.testkit.process.FreePorts;
import io.lynse.tests.inprocess.ClusterJson;
import io.lynse.tests.inprocess.Server;
import io.lynse.tests.inprocess.ShardNodes;
import io.lynse.tests.processes.SharedServers;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** Tests the Vectors and Requests pages on two shard groups, with keys and Qdrant's API. */
@ExtendWith(SharedServers.class)
class SearchPlanPageIT {
    private static final String PAGE = "#/vectors?collection=qdrant/items";
    private static final String QDRANT = "/api/v1/qdrant/collections/items";
    private static final String READ_KEY = "read-key-0123456789";
    private static final String OTHER_KEY = "other-key-0123456789";
    private static final String ADMIN_KEY = "admin-key-0123456789";
    private static final String LISTED_ORIGIN = "https://app.example.com";
    private static final int ROWS = 8_000;
    private static final Map<String, Object> ITEMS =
            Map.of("database_name", "qdrant", "collection_name", "items");

    private static ShardNodes nodes;
    private static Server coordinator;
    private static Api admin;
    private static Api qdrantPort;
    private static Api otlpPort;

    @RegisterExtension final Browser browser = new Browser();

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        Path keys =
                Files.writeString(
                        directory.resolve("keys"),
                        "reader read %s\nother read %s databases=other\noperator admin %s\n"
                                .formatted(READ_KEY, OTHER_KEY, ADMIN_KEY));
        nodes = new ShardNodes(directory, 2);
        List<Integer> ports = FreePorts.find(2);
        int port = ports.getFirst();
        coordinator =
                Server.coordinator(
                        ClusterJson.write(directory, nodes.uris()),
                        directory.resolve("cache.json"),
                        Map.of(
                                "lynse.http.api-keys-file",
                                keys.toString(),
                                "lynse.http.api-key",
                                "node-key-0123456789",
                                "lynse.health.failures",
                                60,
                                "lynse.qdrant.http-port",
                                port,
                                "lynse.logs.otlp-listen",
                                "127.0.0.1:" + ports.getLast(),
                                "lynse.qdrant.cors-origins",
                                LISTED_ORIGIN));
        admin = coordinator.api().withKey(ADMIN_KEY);
        otlpPort = Api.at(ports.getLast()).withKey(ADMIN_KEY);
        qdrantPort = Api.at(port).withKey(ADMIN_KEY);
        admin.callWithRetry("/create_database", Map.of("database_name", "qdrant"));
        var dense = Map.of("size", 4, "distance", "Euclid");
        var multi =
                Map.of(
                        "size",
                        4,
                        "distance",
                        "Dot",
                        "multivector_config",
                        Map.of("comparator", "max_sim"));
        // The first dense vector becomes the main vector.
        put(
                "",
                Map.of(
                        "vectors",
                        new TreeMap<>(Map.of("body", dense, "image", dense, "tokens", multi)),
                        "sparse_vectors",
                        Map.of("words", Map.of())));
        var random = new Random(1);
        put(
                "/points?wait=true",
                Map.of(
                        "points",
                        IntStream.range(0, ROWS).mapToObj(id -> point(id, random)).toList()));
        call("/build_vector_field_index", Map.of("field_name", "image", "index_mode", "IVF-L2"));
        call("/build_index", Map.of("index_mode", "HNSW-L2"));
        await().atMost(Server.TIMEOUT)
                .untilAsserted(() ->
                        assertThat(
                                        call("/list_indexes", Map.of())
                                                .findValuesAsString("indexed_rows"))
                                .startsWith("8000", "8000"));
    }

    /**
     * Every 100th row has the word "rare", and every 10th has a sparse vector and a multivector.
     */
    private static Map<String, Object> point(int id, Random random) {
        double[] dense = random.doubles(4).toArray();
        var vectors = new HashMap<String, Object>(Map.of("body", dense, "image", dense));
        if (id % 10 == 0) {
            vectors.put("words", Map.of("indices", List.of(id % 20), "values", List.of(1)));
            vectors.put("tokens", List.of(dense, dense));
        }
        return Map.of(
                "id",
                id,
                "vector",
                vectors,
                "payload",
                Map.of("n", id, "title", id % 100 == 0 ? "rare item" : "item"));
    }

    @AfterAll
    static void stop() {
        coordinator.close();
        nodes.close();
    }

    @Test
    void aHybridSearchShowsItsIndexesAndTheRowsThatItRead() {
        open(PAGE).waitForText("#indexes", "HNSW-L2").click("form button", "Hybrid");
        browser.type("#input", "rare").type("#near", "100", Keys.ENTER);
        browser.waitForText("#result-summary", "10 hits");
        assertThat(browser.texts(".expand")).startsWith("100");
        List<String> dense = browser.texts("#results .plan tbody tr:first-child > *");
        assertThat(dense).startsWith("Dense vector default", "HNSW graph").contains("8,000");
        assertThat(Integer.parseInt(dense.getLast().replace(",", ""))).isBetween(80, ROWS / 2);
        assertThat(browser.texts("#results .plan tbody tr:last-child > *"))
                .startsWith("Text", "Inverted index")
                .endsWith("8,000", "80");

        // The collection has a graph, but a selective filter makes the search scan.
        browser.type("#where", "n < 7", Keys.ENTER).waitForText("#result-summary", "7 hits");
        assertThat(browser.texts("#results .plan").getFirst())
                .contains("field:n", "Field index")
                .containsPattern("[sS]can\\s+\\d\\s+7\\s+7")
                .doesNotContain("HNSW");
        browser.waitUntil(() ->
                assertThat(indexRows())
                        .anyMatch(row ->
                                row.matches("all fields Text search .* ready 8,000" + " .*B")));

        browser.type("#near", "[1, 2]", Keys.ENTER).waitForText("#near-problem", "dimension is 4");
    }

    @Test
    void listsEveryVectorWithItsIndex() {
        open(PAGE).waitForText("#indexes", "words");
        assertThat(indexRows().subList(0, 4))
                .satisfiesExactly(
                        row ->
                                assertThat(row)
                                        .matches(
                                                "default \\(body\\) Dense 4 dim 8,000 .*B HNSW-L2"
                                                        + " ready 8,000 .*B"),
                        row ->
                                assertThat(row)
                                        .matches(
                                                "image Dense 4 dim 8,000 .*B IVF-L2 ready 8,000"
                                                        + " .*B"),
                        row -> assertThat(row).startsWith("tokens Multivector 4 dim 800 "),
                        row -> assertThat(row).startsWith("words Sparse 800 "));
    }

    @Test
    void everyKindOfVectorHasTheScoresOfQdrantsApi() throws IOException {
        String path = "/api/v1/qdrant/collections/scores";
        qdrant(
                "PUT",
                path,
                """
                {"vectors": {
                   "cosine": {"size": 2, "distance": "Cosine"},
                   "<b>ü</b>": {"size": 2, "distance": "Euclid"},
                   "bytes": {"size": 2, "distance": "Manhattan", "on_disk": true,
                             "hnsw_config": {"m": 8}, "datatype": "uint8"},
                   "tokens": {"size": 2, "distance": "Euclid",
                              "multivector_config": {"comparator": "max_sim"}}},
                 "sparse_vectors": {"words": {"index": {"on_disk": true}, "modifier": "idf"}}}
                """);
        String point =
                """
                {"id": %1$d, "vector": {
                   "cosine": [%1$d, 1], "<b>ü</b>": [%1$d, 2], "bytes": [%1$d, 3],
                   "tokens": [[%1$d, 0], [0, %1$d]],
                   "words": {"indices": [0, %1$d], "values": [%1$d, 1]}}}
                """;
        var points = IntStream.of(1, 2, 5).mapToObj(point::formatted).toList();
        qdrant("PUT", path + "/points", "{\"points\": " + points + "}");

        open("#/vectors?collection=qdrant/scores").click("form button", "By vector");
        for (List<String> search :
                List.of(
                        List.of("cosine", "[3, 4]", "Cosine similarity"),
                        List.of("<b>ü</b>", "[6, 4]", "Euclidean distance"),
                        List.of("bytes", "[1.9, 300]", "Manhattan distance"),
                        List.of("tokens", "[[4, 1], [1, 6]]", "MaxSim Euclidean distance"),
                        List.of(
                                "words",
                                "{\"indices\": [0, 2], \"values\": [1, 3]}",
                                "Dot product with IDF"))) {
            String query = "{\"using\": \"%s\", \"query\": %s}".formatted(search.toArray());
            JsonNode expected = qdrant("POST", path + "/points/query", query).at("/result/points");
            browser.click("#using option", search.get(0))
                    .type("#input", search.get(1), Keys.ENTER)
                    .waitForText("#score-name", search.get(2));
            assertThat(browser.texts(".expand"))
                    .hasSize(3)
                    .isEqualTo(expected.findValuesAsString("id"));
            assertThat(browser.texts(".score"))
                    .zipSatisfy(
                            expected.findValues("score"),
                            (shown, score) ->
                                    assertThat(Double.parseDouble(shown))
                                            .isCloseTo(score.asDouble(), withinPercentage(0.001)));
        }
        assertThat(browser.script("return document.querySelector('main b')")).isNull();
    }

    @Test
    void aSearchByRowWorksAfterAChangeOfTheEmbeddingModel() throws IOException {
        String path = "/api/v1/qdrant/collections/migrated";
        qdrant("PUT", path, "{\"vectors\": {\"old\": {\"size\": 1, \"distance\": \"Dot\"}}}");
        qdrant(
                "PUT",
                path + "/vectors/new",
                "{\"dense\": {\"size\": 2, \"distance\": \"Cosine\"}}");
        qdrant(
                "PUT",
                path + "/points",
                """
                {"points": [{"id": 1, "vector": {"old": [1], "new": [1, 0]}},
                            {"id": 2, "vector": {"old": [2], "new": [3, 4]}}]}
                """);
        qdrant("DELETE", path + "/vectors/old", "");

        open("#/vectors?collection=qdrant/migrated")
                .click("a[aria-label='Find similar to 1']")
                .waitForText("#result-summary", "cosine similarity, higher is nearer");
        assertThat(browser.texts(".score")).containsExactly("1.00000", "0.600000");
        browser.click(".expand").waitForText("pre.vector", "[1, 0]");
        browser.waitForText(".details h3", "Vector: new");
    }

    @Test
    void everyExampleRunsWithAReadKey() {
        openRequestBox();
        var plans = new HashMap<String, String>();
        for (String title : browser.texts(".examples button")) {
            browser.click(".examples button", title)
                    .click("#request-send")
                    .waitForText("#response-status", "Status 200");
            plans.put(title, String.join("", browser.texts("#request .plan")));
        }
        assertThat(plans.get("Search by vector")).contains("HNSW graph");
        assertThat(plans.get("Search image")).contains("image", "Inverted lists");
        assertThat(plans.get("Query tokens")).contains("Scoring");
        assertThat(plans.get("Hybrid query"))
                .contains("Sparse vector words", "Inverted index", "400");
    }

    @Test
    void theStarterExamplesCreateAndSearchACollectionInEachApi() {
        browser.open(coordinator.api(), "#/requests").type("dialog input", ADMIN_KEY, Keys.ENTER);
        browser.waitForText("#examples", "Qdrant examples");
        for (String api : List.of("native", "qdrant")) {
            String buttons = "[data-api=" + api + "] button";
            var responses = new StringBuilder();
            for (String title : browser.texts(buttons)) {
                browser.click(buttons, title)
                        .click("#request-send")
                        .waitForText("#response-status", "Status 200");
                responses.append(browser.texts("#response"));
            }
            assertThat(responses).contains("\"title\": \"first\"", "console-example");
        }
    }

    @Test
    void theHistoryStoresNoKeyAndEndsWithTheSignOut() {
        openRequestBox().click(".examples button", "Count rows").click("#request-send");
        browser.waitForText("#response-status", "Status 200");
        for (String body :
                List.of("[\"" + READ_KEY + "\"]", "{\"api_key\": \"" + OTHER_KEY + "\"}")) {
            browser.type("#request-body", body)
                    .click("#request-send")
                    .waitForCount("#not-stored", 1);
            assertThat(browser.texts(".entry")).hasSize(1);
            assertThat(
                            browser.script(
                                    "return JSON.stringify({...sessionStorage, 'lynse.key': ''})"))
                    .asString()
                    .contains("/count")
                    .doesNotContain(READ_KEY, OTHER_KEY);
        }
        assertThat(browser.script("return localStorage.length")).isEqualTo(0L);

        browser.click(".entry").click("#sign-out").waitForCount("dialog input", 1);
        assertThat(browser.script("return sessionStorage.length")).isEqualTo(0L);
    }

    @Test
    void theRequestBoxReportsBadInputAndRefusals() {
        openRequestBox().click(".examples button", "Scroll points");
        browser.type("#request-path", "/../search")
                .click("#request-send")
                .waitForText("#request [role=alert]", "The path");
        browser.type("#request-path", "/collections/items/points/delete")
                .type("#request-body", "{")
                .click("#request-send")
                .waitForText("#request [role=alert]", "not valid JSON");
        browser.type("#request-body", "{\"points\": [1]}")
                .click("#request-send")
                .waitForText("#response-status", "Status 403");
    }

    @Test
    void aShellPassesTheCopiedRequestToCurlUnchanged() throws IOException {
        String body = "{\"a\": \"it's $HOME `pwd` \\\\ !\",\n\"id\": 9007199254740993}";
        openRequestBox()
                .type("#request-path", "/it's?a=[1]&b")
                .type("#request-body", body)
                .click("#request-copy")
                .waitForText("#curl", "curl");
        String command = browser.texts("#curl").getFirst();
        assertThat(command).doesNotContain(READ_KEY);

        Process shell =
                new ProcessBuilder(
                                "sh",
                                "-c",
                                "curl() { printf '%s|' \"$@\"; }; LYNSE_API_KEY=k; " + command)
                        .start();
        assertThat(new String(shell.getInputStream().readAllBytes(), UTF_8).split("\\|"))
                .containsExactly(
                        "-g",
                        "-X",
                        "POST",
                        admin.base() + "/it's?a=[1]&b",
                        "-H",
                        "Authorization: Bearer k",
                        "-H",
                        "Content-Type: application/json",
                        "-d",
                        body);
    }

    @Test
    void otlpPortDoesNotServeQdrantRequests() throws IOException {
        assertThat(admin.get(QDRANT).status()).isEqualTo(200);
        assertThat(otlpPort.get(QDRANT).status()).isEqualTo(404);
    }

    @Test
    void qdrantRequestsOnTheHttpPortPassTheKeyAndOriginChecks() throws IOException {
        assertThat(admin.withKey("").get(QDRANT).status()).isEqualTo(401);
        assertThat(admin.withKey(OTHER_KEY).get(QDRANT).status()).isEqualTo(403);
        assertThat(admin.withKey(OTHER_KEY).post("/list_indexes", ITEMS).status()).isEqualTo(403);
        assertThat(admin.withKey(OTHER_KEY).get("/api/v1/qdrant/metrics").status()).isEqualTo(403);
        assertThat(qdrantPort.get(QDRANT).status()).isEqualTo(404);

        byte[] body = "{\"points\": [99999]}".getBytes(UTF_8);
        var foreign = Map.of("Origin", LISTED_ORIGIN);
        assertThat(
                        qdrantPort
                                .send("POST", "/collections/items/points/delete", foreign, body)
                                .status())
                .isEqualTo(200);
        assertThat(
                        admin.withKey("")
                                .send("POST", QDRANT + "/points/delete", foreign, body)
                                .status())
                .isEqualTo(403);
        var preflight = Map.of("Origin", LISTED_ORIGIN, "Access-Control-Request-Method", "DELETE");
        assertThat(
                        admin.send("OPTIONS", QDRANT, preflight, new byte[0])
                                .headers()
                                .allValues("Access-Control-Allow-Origin"))
                .isEmpty();
    }

    @Test
    void onlyAProfiledRequestGetsAPlan() throws IOException {
        assertThat(query(Map.of()).headers().allValues("X-Lynse-Plan")).isEmpty();
        assertThat(query(Map.of("X-Lynse-Profile", "true")).headers().allValues("X-Lynse-Plan"))
                .singleElement()
                .asString()
                .contains("\"complete\":true", "hnsw");
        assertThat(query(Map.of("X-Lynse-Profile", "yes")).status()).isEqualTo(400);
    }

    private static ApiResponse query(Map<String, String> headers) throws IOException {
        return qdrantPort.send(
                "POST",
                "/collections/items/points/query",
                headers,
                "{\"query\": [0, 1, 0, 1], \"using\": \"body\"}".getBytes(UTF_8));
    }

    private List<String> indexRows() {
        return browser.texts("#indexes tbody tr").stream()
                .map(row -> row.replaceAll("\\s+", " "))
                .toList();
    }

    private Browser open(String route) {
        return browser.open(coordinator.api(), route).type("dialog input", READ_KEY, Keys.ENTER);
    }

    private Browser openRequestBox() {
        return open(PAGE)
                .waitForText("#indexes", "words")
                .click("#open-requests")
                .waitForText("#examples", "Qdrant examples");
    }

    private static void put(String path, Map<String, ?> body) throws IOException {
        admin.send("PUT", QDRANT + path, Map.of(), Api.JSON.writeValueAsBytes(body)).orFail(path);
    }

    private static JsonNode qdrant(String method, String path, String body) throws IOException {
        ApiResponse response = admin.send(method, path, Map.of(), body.getBytes(UTF_8));
        response.orFail(path);
        return Api.JSON.readTree(response.body());
    }

    private static JsonNode call(String path, Map<String, ?> body) throws IOException {
        return admin.call(path, RequestBodies.merge(ITEMS, body));
    }
}
