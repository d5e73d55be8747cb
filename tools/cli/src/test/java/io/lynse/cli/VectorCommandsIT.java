package io.lynse.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.cli.demo.StubCoordinator;
import io.lynse.cli.demo.StubCoordinator.Request;
import io.lynse.cli.demo.StubCoordinator.Response;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import picocli.CommandLine;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/** Tests {@code lynse collections} and {@code lynse search}. */
class VectorCommandsIT {

    private static final String HITS =
            """
            {"items": {"ids": [7, "=x"], "scores": [0.5, -0.25],
                       "fields": [{"title": "a\\u001b[2J", "id": "inner"}, {"title": "=1+1"}]}}
            """;
    private static final String COLLECTIONS =
            """
            {"data": {"collections": [
              {"database": "d", "name": "a", "dim": 4, "dtype": "float32", "rows": 128, "vector_bytes": 2048,
               "index_mode": "HNSW-IP", "index_state": "ready", "stored_bytes": 5120, "unavailable_groups": []},
              {"database": "d", "name": "b", "dim": 2, "dtype": "float16", "rows": null, "vector_bytes": null,
               "index_mode": null, "index_state": null, "unavailable_groups": ["g01"]}]}}
            """;

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();
    private StubCoordinator server;

    @BeforeEach
    void start() throws IOException {
        server =
                new StubCoordinator()
                        .on("/search", _ -> Response.ok(HITS))
                        .on("/bm25_search", _ -> Response.ok(HITS))
                        .on(
                                "/read_by_only_id",
                                _ -> Response.ok("{\"item\":[[[1.5,2.5]],[7],[{}]]}"));
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void collectionsShowsUnknownSizesAndNamesTheirGroups() {
        serveCollections();
        assertThat(run("collections")).isZero();
        assertThat(out.toString().lines())
                .containsExactly(
                        "COLLECTION  ROWS  DIM  TYPE     VECTORS  INDEX    STATE  STORED",
                        "d/a         128   4    float32  2.0 KiB  HNSW-IP  ready  5.0 KiB",
                        "d/b         -     2    float16  -        -        -      -");
        assertThat(err.toString()).contains("g01");
    }

    @Test
    void collectionsAsJsonAreThoseOfTheRoute() {
        serveCollections();
        assertThat(run("collections", "--output", "json")).isZero();
        assertThat(out.toString().lines().map(VectorCommandsIT::json))
                .containsExactlyElementsOf(json(COLLECTIONS).at("/data/collections"));
    }

    @Test
    void collectionsOfAnOlderServerFailWithAdvice() {
        assertThat(run("collections")).isEqualTo(1);
        assertThat(err.toString()).contains("status --verbose");
    }

    @Test
    void searchByIdSendsTheVectorOfTheRowAndEscapesTheTable() {
        assertThat(run("search", "d/c", "--id", "7", "-k", "2", "--where", "n > 1")).isZero();
        assertThat(request(0).path("id")).isEqualTo(json("[7]"));
        assertThat(request(1))
                .isEqualTo(
                        json(
                                """
                                {"database_name": "d", "collection_name": "c", "vector": [1.5, 2.5],
                                 "k": 2, "where": "n > 1", "return_fields": true}
                                """));
        assertThat(out.toString().lines())
                .containsExactly(
                        "id  score  title       fields.id",
                        "7   0.5    a\\u001b[2J  inner",
                        "=x  -0.25  =1+1");
    }

    @ParameterizedTest
    @CsvSource({"embed_field,/hybrid_search", "language,/bm25_search"})
    void aQuestionPrintsEscapedPassages(String property, String route) {
        String config = "{\"config\":{\"properties\":{\"" + property + "\":\"text\"}}}";
        server.on("/get_collection_config", _ -> Response.ok(config))
                .on(route, _ -> Response.ok(HITS.replace("title", "text")));
        assertThat(run("search", "what is TCP/IP")).isZero();
        assertThat(request(1).path("text").stringValue()).isEqualTo("what is TCP/IP");
        assertThat(out.toString().lines())
                .containsExactly(
                        "1. 7 (score 0.5000)",
                        "   a\\u001b[2J",
                        "",
                        "2. =x (score -0.2500)",
                        "   =1+1");
    }

    @Test
    void csvHasNoFormulas() {
        assertThat(run("search", "d/c", "--text", "a", "--output", "csv", "--fields", "title"))
                .isZero();
        assertThat(server.requests()).extracting(Request::path).containsExactly("/bm25_search");
        assertThat(out.toString().lines())
                .containsExactly("id,score,title", "7,0.5,a\\u001b[2J", "'=x,-0.25,'=1+1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"-0.5,2.5", "[-0.5, 2.5]", "-5e-1 2.5\n"})
    void searchByVectorKeepsTheFieldsExactInJson(String vector) {
        assertThat(run("search", "d/c", "--vector", vector, "--output", "json")).isZero();
        assertThat(request(0).path("vector")).isEqualTo(json("[-0.5, 2.5]"));
        assertThat(out.toString().lines().map(line -> json(line).path("fields")))
                .containsExactlyElementsOf(json(HITS).at("/items/fields"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"007", "\"7\"", "doc-1", "99999999999999999999"})
    void idThatIsNotAPlainIntegerIsAString(String id) {
        assertThat(run("search", "d/c", "--id", id)).isZero();
        assertThat(request(0).at("/id/0").stringValue()).isEqualTo(id.replace("\"", ""));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "c --id 1              | DATABASE/COLLECTION",
                "d/c/e --id 1          | DATABASE/COLLECTION",
                "d/c                   | exactly one",
                "d/c --id 1 --text a   | exactly one",
                "d/c --id 1 -k 0       | at least 1",
                "d/c --vector 1,,2     | component 2",
                "d/c --vector 1,NaN    | component 2",
                "d/c --vector 1e99     | component 1",
                "d/c --vector []       | component 1",
            })
    void invalidSearchSendsNoRequest(String arguments, String message) {
        assertThat(run(("search " + arguments).split(" "))).isEqualTo(2);
        assertThat(err.toString().lines().findFirst().orElseThrow()).contains(message);
        assertThat(server.requests()).isEmpty();
    }

    private void serveCollections() {
        byte[] body = COLLECTIONS.getBytes(StandardCharsets.UTF_8);
        server.on("/api/v1/collections", _ -> new Response(200, body));
    }

    private JsonNode request(int index) {
        return json(server.requests().get(index).text());
    }

    private static JsonNode json(String text) {
        return JsonMapper.shared().readTree(text);
    }

    private int run(String... arguments) {
        CommandLine line =
                LynseMain.commandLine(arguments)
                        .setOut(new PrintWriter(out, true))
                        .setErr(new PrintWriter(err, true));
        String port = String.valueOf(server.uri().getPort());
        return LynseMain.execute(line, Map.of(DefaultAddress.PORT_VARIABLE, port), arguments);
    }
}
