package io.lynse.tests.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.RequestBodies;
import io.lynse.tests.inprocess.SharedLayouts;
import io.lynse.tests.processes.SharedServers;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.openqa.selenium.Keys;

import java.io.IOException;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Tests the console's Vectors and Requests pages against a standalone node. */
@ExtendWith(SharedServers.class)
class VectorsPageIT {

    private static final String DATABASE = "vectors-page";
    private static final String POINTS = "#/vectors?collection=vectors-page/points";
    private static final String UNUSUAL = "#/vectors?collection=vectors-page/unusual";
    private static final String HTML = "<img src=x onerror=alert(1)>";

    /** A JavaScript number rounds this value, 2^53 + 1, to 2^53. */
    private static final long LARGE_ID = 9_007_199_254_740_993L;

    private static Api api;

    @RegisterExtension final Browser browser = new Browser();

    @BeforeAll
    static void createCollections(SharedLayouts layouts) throws IOException {
        api = layouts.standalone().api();
        api.call("/create_database", Map.of("database_name", DATABASE));

        // Row n is the point (n, 0). Row 30 is deleted.
        List<Integer> ids = IntStream.rangeClosed(0, 30).boxed().toList();
        call("/required_collection", "points", Map.of("dim", 2));
        call(
                "/add",
                "points",
                Map.of(
                        "ids", ids,
                        "vectors", ids.stream().map(n -> List.of(n, 0)).toList(),
                        "fields",
                                ids.stream()
                                        .map(n -> Map.of("n", n, "title", "point p" + n))
                                        .toList()));
        call("/delete", "points", Map.of("ids", List.of(30)));
        call("/build_index", "points", Map.of("index_mode", "FLAT-L2"));

        call("/required_collection", "unusual", Map.of("dim", 2, "description", HTML));
        call(
                "/add",
                "unusual",
                Map.of(
                        "ids", List.of(7, "7", LARGE_ID, HTML),
                        "vectors",
                                List.of(
                                        List.of(1, 0),
                                        List.of(0, 1),
                                        List.of(-1, 0),
                                        List.of(0, -1)),
                        "fields",
                                List.of(
                                        Map.of(),
                                        Map.of(),
                                        Map.of("id", LARGE_ID + 2),
                                        Map.of("<b>name</b>", HTML))));
    }

    @Test
    void listsFiltersAndOpensCollections() {
        browser.open("#/vectors?filter=vectors-page").waitForCount("#collections tbody tr", 2);
        assertThat(browser.texts("#collections tbody tr:first-child > *"))
                .containsExactly(
                        "vectors-page/points", "30", "2", "248 B", "FLAT-L2 exact", "1 group");

        browser.click("#collection-filter")
                .press(Keys.END, " l2")
                .waitForCount("#collections tbody tr", 1);
        browser.click("#collections a").waitForText("#facts", "FLAT-L2");
        browser.waitForText("#result-summary", "Rows 1–25 of 30");
    }

    @Test
    void pagesTheCollectionsAndSelectsTheUnreadyOnes() {
        browser.open("#/vectors?filter=vectors-page&offset=1")
                .waitForCount("#collections tbody tr", 1);
        browser.click("#collection-pages button", "Previous")
                .waitForCount("#collections tbody tr", 2);
        browser.click("#collection-unready").waitForCount("#collections tbody tr", 0);
        assertThat(browser.texts("#collection-count"))
                .singleElement()
                .asString()
                .startsWith("0 of ");
    }

    @Test
    void pagesThroughLiveRowsAndExpandsOne() {
        browser.open(POINTS).click("#results button", "Next");
        waitForIds("25", "26", "27", "28", "29");
        browser.waitForText("#result-summary", "Rows 26–30 of 30");
        assertThat(browser.texts("#results button:disabled")).containsExactly("Next");

        browser.click(".expand").waitForText("pre.vector", "[25, 0]");
        browser.waitForText("pre.fields", "\"title\": \"point p25\"");

        browser.click("#results button.small", "Previous")
                .waitForText("#result-summary", "Rows 1–25");
    }

    @Test
    void filtersRowsAndMarksTheErrorInABadFilter() {
        browser.open(POINTS).type("#where", "n >> 27", Keys.ENTER);
        browser.waitForText("#where-problem", "character 4");
        assertThat(browser.texts("#where-problem mark")).containsExactly(">");

        browser.type("#where", "n > 27", Keys.ENTER);
        waitForIds("28", "29");
        assertThat(browser.texts("[role=alert]")).isEmpty();
    }

    @Test
    void findsRowsSimilarToARowAndKeepsTheFilter() {
        browser.open(POINTS + "&where=n+IN+(3,5,6)").click("a[aria-label='Find similar to 5']");
        waitForIds("5", "6", "3");
        assertThat(browser.texts(".score")).containsExactly("0.00000", "1.00000", "4.00000");
        assertThat(browser.texts("#result-summary").getFirst())
                .containsPattern("3 hits in [\\d.]+ m?s")
                .contains("lower is nearer");

        browser.click(".expand").waitForText("pre.vector", "[5, 0]");
    }

    @Test
    void searchesEachNamedVectorWithItsNativeScore() throws IOException {
        var names = Map.of("database_name", "named", "collection_name", "rows");
        api.call("/create_database", Map.of("database_name", "named"));
        api.call("/required_collection", RequestBodies.merge(names, Map.of("dim", 1)));
        for (var field :
                List.of(
                        Map.of("field_name", "image", "dim", 2, "metric", "cosine"),
                        Map.of("field_name", "tokens", "dim", 2, "multivector", true))) {
            api.call("/create_vector_field", RequestBodies.merge(names, field));
        }
        api.call(
                "/replace",
                RequestBodies.merge(
                        names,
                        Map.of(
                                "ids",
                                List.of("it's", 2, 3),
                                "vectors",
                                List.of(List.of(1), List.of(2), List.of(0)),
                                "attachments",
                                Api.JSON.readTree(
                                        """
                                        [{"named": {"image": [1, 0], "tokens": [[1, 0], [0, 1]]},
                                          "sparse": {"indices": [4], "values": [2]}},
                                         {"named": {"image": [0, 1], "tokens": [[3, 4]]}},
                                         {"no_vector": true}]
                                        """))));

        browser.open("#/vectors?collection=named/rows&row=it's");
        waitForScores("Inner product", "2.00000", "1.00000");
        browser.click("#using option", "image");
        waitForScores("Cosine distance", "0.00000", "1.00000");
        browser.click("#using option", "tokens").reload();
        waitForScores("MaxSim", "7.00000", "2.00000");
        browser.click(".expand").waitForText("pre.vector", "[[3, 4]]");
        browser.click("#using option", "sparse");
        waitForScores("Inner product", "4.00000");

        browser.click("form button", "By vector").type("#input", "1 2", Keys.ENTER);
        browser.waitForText("#input-problem", "is sparse");
        browser.click("form button", "Hybrid")
                .type("#input", "word")
                .type("#near", "2", Keys.ENTER);
        browser.waitForText("#using-problem", "dense vector");
        browser.click("#using option", "image").click("form button", "Search");
        waitForIds("2", "\"it's\"");

        // The server returns zeros for a missing main vector, which must not become the query.
        browser.open("#/vectors?collection=named/rows&row=3");
        browser.waitForText("#input-problem", "has no vector default");
        browser.open("#/vectors?collection=named/rows&row=2&using=gone");
        browser.waitForText("#using-problem", "no vector gone");
    }

    @Test
    void searchesByMeaningInACollectionThatEmbeds() throws IOException {
        api.call("/create_database", Map.of("database_name", "meaning"));
        api.call(
                "/required_collection",
                Map.of(
                        "database_name",
                        "meaning",
                        "collection_name",
                        "notes",
                        "embed_field",
                        "text"));
        api.call(
                "/add",
                Map.of(
                        "database_name",
                        "meaning",
                        "collection_name",
                        "notes",
                        "ids",
                        List.of(1, 2),
                        "fields",
                        List.of(Map.of("text", "green tea"), Map.of("text", "black coffee"))));

        browser.open("#/vectors?collection=meaning/notes").click("form button", "By meaning");
        browser.type("#input", "coffee", Keys.ENTER);

        // A word search would omit the second hit.
        waitForIds("2", "1");
    }

    @Test
    void estimatesTheSparseVectorsOfALargeSegment() throws IOException {
        var names = Map.of("database_name", "sampled", "collection_name", "rows");
        api.call("/create_database", Map.of("database_name", "sampled"));
        api.call("/required_collection", RequestBodies.merge(names, Map.of("dim", 1)));
        List<Integer> ids = IntStream.range(0, 20_480).boxed().toList();
        api.call(
                "/add",
                RequestBodies.merge(
                        names,
                        Map.of(
                                "ids",
                                ids,
                                "vectors",
                                Collections.nCopies(ids.size(), List.of(1)))));
        var sparse = Map.of("indices", List.of(1), "values", List.of(1));
        List<Integer> even = ids.stream().filter(id -> id % 2 == 0).toList();
        api.call(
                "/add_sparse_vectors",
                RequestBodies.merge(
                        names,
                        Map.of("ids", even, "vectors", Collections.nCopies(even.size(), sparse))));
        api.call("/checkpoint", names);

        browser.open("#/vectors?collection=sampled/rows").waitForText("#indexes", "Sparse");
        assertThat(browser.texts("#indexes tbody tr:nth-child(2) .number").getFirst())
                .matches("≈ (9|10|11),\\d{3}");
        browser.click("#open-requests").waitForText("#examples", "--qdrant-http-port");
        browser.click(".examples button", "Sparse search")
                .click("#request-send")
                .waitForText("#request .plan", "Sparse vector");
    }

    @Test
    void searchesByAPastedVectorAndKeepsTheSearchInTheUrl() {
        browser.open(POINTS + "&vector=1,2,3&k=2");
        browser.waitForText("#input-problem", "dimension is 2, but the vector's length is 3");

        browser.type("#input", "1 x", Keys.ENTER).waitForText("#input-problem", "Component 2");

        browser.type("#input", "[9.2 0.]", Keys.ENTER);
        waitForIds("9", "10");
        browser.reload();
        waitForIds("9", "10");
    }

    @Test
    void parsesVectorsAsOtherToolsPrintThem() {
        browser.open(POINTS);
        assertThat(
                        List.of(
                                "[0.5, -2e0]",
                                "0.5\t-2",
                                "0.5; -2;",
                                "[[ .5\n -2. ]]",
                                "array([0.5, -2.], dtype=float32)"))
                .allSatisfy(text -> assertThat(parseVector(text)).isEqualTo("0.5 -2"));
        Map.of(
                        "0,5 1,5", "decimal point",
                        "0,5;1,5", "decimal point",
                        "1,,2", "Component 2 is empty",
                        "[1 ... 2]", "abbreviated",
                        "1 NaN", "Component 2 is not a number",
                        "1e39", "too large")
                .forEach((text, cause) -> assertThat(parseVector(text)).contains(cause));
    }

    @Test
    void searchesByText() {
        browser.open(POINTS).click("form button", "By text").press("P12", Keys.ENTER);
        waitForIds("12");
        browser.waitForText("#result-summary", "BM25, higher is nearer");
    }

    @Test
    void keepsIdsExact() {
        browser.open(UNUSUAL + "&row=8&k=1").waitForText("#input-problem", "integer id 8");
        for (String id : List.of("7", "\"7\"", String.valueOf(LARGE_ID))) {
            browser.type("#input", id, Keys.ENTER);
            waitForIds(id);
        }
        browser.waitForText("#result-summary", "inner product, higher is nearer");
        browser.waitForText("td.cell", String.valueOf(LARGE_ID + 2));
    }

    @Test
    void showsHtmlAsText() {
        browser.open(UNUSUAL).waitForText(".description", HTML).waitForText("td.cell", HTML);
        browser.waitForText("th.cell", "<b>name</b>");
        browser.click(".summary:last-child a").waitForCount(".score", 4);
        browser.click(".expand").waitForText("pre.vector", "[0, -1]");
        browser.waitForText(".details code", HTML).waitForText("pre.fields", HTML);
        assertThat(browser.script("return document.querySelector('main img, main b')")).isNull();
    }

    @Test
    void theHistoryAndTheTextOfARequestSurviveAReload() {
        String body = "{\"database_name\": \"" + HTML + "\"}";
        browser.open("#/requests").waitForText("#examples", "--qdrant-http-port");
        assertThat(browser.texts("[data-api=qdrant]")).isEmpty();
        browser.type("#request-path", "/list_collections").type("#request-body", body);
        browser.click("#request-send").click("#request-send").waitForCount("#response", 1);
        browser.click(".examples button", "List collections").click("#request-send");
        browser.waitForText("#response-status", "Status 200").type("#request-path", "/unsent");

        browser.reload().waitForText("#examples", "Native examples").waitForCount(".entry", 2);
        assertThat(value("request-path")).isEqualTo("/unsent");
        assertThat(browser.texts(".entry .target"))
                .containsExactly("GET /api/v1/collections", "POST /list_collections");
        browser.type("#request-history input", "ONERROR").waitForCount(".entry", 1);
        browser.click(".entry", HTML);
        assertThat(value("request-method")).isEqualTo("POST");
        assertThat(value("request-body")).isEqualTo(body);
        assertThat(browser.texts("#response, #request .loading, main img")).isEmpty();

        browser.click("#request-history button", "Clear history").waitForCount(".entry", 0);
        assertThat(browser.script("return localStorage.length")).isEqualTo(0L);
    }

    private String value(String id) {
        return String.valueOf(
                browser.script("return document.getElementById(arguments[0]).value", id));
    }

    /** Returns the components separated by spaces, or the error. */
    private String parseVector(String text) {
        return String.valueOf(
                browser.script(
                        """
                        return import('./pages/vectors/vector-text.js')
                            .then(module => module.parseVector(arguments[0]))
                            .then(parsed => parsed.error ?? parsed.vector.join(' '));
                        """,
                        text));
    }

    private void waitForScores(String name, String... scores) {
        browser.waitForText("#score-name", name)
                .waitUntil(() -> assertThat(browser.texts(".score")).containsExactly(scores));
    }

    private void waitForIds(String... ids) {
        browser.waitUntil(() -> assertThat(browser.texts(".expand")).containsExactly(ids));
    }

    private static void call(String path, String collection, Map<String, ?> parameters)
            throws IOException {
        var body = new HashMap<String, Object>(parameters);
        body.put("database_name", DATABASE);
        body.put("collection_name", collection);
        api.call(path, body);
    }
}
