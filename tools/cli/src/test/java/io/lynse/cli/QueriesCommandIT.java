package io.lynse.cli;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lynse.cli.demo.StubCoordinator;
import io.lynse.cli.demo.StubCoordinator.Response;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

class QueriesCommandIT {

    private static final String PATH = "/api/v1/cluster/queries";
    private static final String ID = "qry_00000000000000a1";
    private static final String SEARCH =
            """
            {"id": "qry_00000000000000a1", "node": "a", "state": "running", "age_ms": 125400,
             "memory_bytes": 3145728, "key": "shop", "address": "127.0.0.1", "route": "/search",
             "database": "shop", "collection": "items", "k": 10, "query": "price > 5"}\
            """;

    @AutoClose private final StubCoordinator server = new StubCoordinator();
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    QueriesCommandIT() throws IOException {}

    @Test
    void theTableHasOneLinePerQuery() {
        list(SEARCH + "," + logQuery("x".repeat(199) + "😀😀"), "");

        assertThat(run("queries", "--api-key", "secret")).isZero();

        assertThat(out.toString().lines().map(line -> line.replaceAll(" {2,}", "|")))
                .containsExactly(
                        "id|node|key|state|age|memory|route|target|text",
                        ID + "|a|shop|running|2m05s|3.0 MiB|/search|shop/items|price > 5",
                        "qry_2|b|ops|waiting|1.2s|0 B|/api/v1/query|" + "x".repeat(199) + "😀...");
        assertThat(server.requests().getFirst().headers())
                .containsEntry("Authorization", "Bearer secret");
    }

    @Test
    void jsonHasEveryField() {
        list(SEARCH, "");

        assertThat(run("queries", "--format", "json")).isZero();

        assertThat(JsonMapper.shared().readTree(out.toString()))
                .isEqualTo(JsonMapper.shared().readTree(SEARCH));
    }

    @ParameterizedTest
    @ValueSource(strings = {"table", "json", "csv"})
    void controlCharactersDoNotReachTheTerminal(String format) {
        String escapes = "\\u001b[2J\\u009b\\u0007\\r\\u202e";
        list(logQuery(escapes) + "," + SEARCH.replace("items", escapes), '"' + escapes + '"');

        run("queries", "--format", format);

        for (StringWriter output : List.of(out, err))
            assertThat(output.toString()).contains("[2J").matches("[ -~\n]+");
    }

    @Test
    void anEmptyListIsANoteOnStandardError() {
        list("", "");

        assertThat(run("queries")).isZero();

        assertThat(out.toString()).isEmpty();
        assertThat(err.toString()).contains("No running queries");
    }

    @Test
    void anIncompleteListIsPrintedAndFailsWithTheMissingNodes() {
        list(SEARCH, "\"node-2\", \"node-3\"");

        assertThat(run("queries")).isEqualTo(1);

        assertThat(out.toString()).contains(ID);
        assertThat(err.toString()).contains("node-2, node-3");
    }

    @ParameterizedTest
    @ValueSource(strings = {"queries OPTIONS cancel ID", "queries cancel ID OPTIONS"})
    void cancelAcceptsOptionsOnEitherSideAndNamesTheNode(String command) {
        server.on(PATH + "/" + ID, _ -> json(200, "{\"data\": {\"node\": \"node-2\"}}"));

        String options = "--api-key secret --url " + server.uri();
        assertThat(execute(command.replace("ID", ID).replace("OPTIONS", options).split(" ")))
                .isZero();

        assertThat(server.requests().getFirst().method()).isEqualTo("DELETE");
        assertThat(server.requests().getFirst().headers())
                .containsEntry("Authorization", "Bearer secret");
        assertThat(err.toString()).contains(ID, "node-2");
    }

    @Test
    void anUnknownIdIsNotReportedAsAnOldServer() {
        server.on(PATH + "/" + ID, _ -> error(404, "NOT_FOUND", "No running query has the id"));

        assertThat(run("queries", "cancel", ID)).isEqualTo(1);

        assertThat(err.toString()).contains("No running query").doesNotContain("0.3.0");
    }

    @ParameterizedTest
    @ValueSource(strings = {"queries", "queries cancel " + ID})
    void anOldServerIsReported(String command) {
        for (String path : List.of(PATH, PATH + "/" + ID))
            server.on(path, sent -> error(404, "NOT_FOUND", "no such route: " + sent.method()));

        assertThat(run(command.split(" "))).isEqualTo(1);

        assertThat(err.toString()).contains("release 0.3.0");
    }

    @ParameterizedTest
    @ValueSource(strings = {"queries cancel ..", "queries cancel"})
    void aUsageErrorSendsNothing(String command) {
        assertThat(run(command.split(" "))).isEqualTo(2);

        assertThat(server.requests()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"query x", "query x --all"})
    void aCancelledQueryIsReportedAndNotRetried(String command) {
        for (String path : List.of("/api/v1/query", "/api/v1/query/stream"))
            server.on(path, _ -> error(499, "QUERY_CANCELLED", "An operator cancelled the query."));

        assertThat(run(command.split(" "))).isEqualTo(1);

        assertThat(err.toString().lines())
                .containsExactly("lynse: QUERY_CANCELLED: An operator cancelled the query.");
        assertThat(server.requests()).hasSize(1);
    }

    private static String logQuery(String text) {
        return """
        {"id": "qry_2", "node": "b", "state": "waiting", "age_ms": 1250, "memory_bytes": 0,
         "key": "ops", "route": "/api/v1/query", "query": "%s"}\
        """
                .formatted(text);
    }

    private void list(String queries, String unreachable) {
        String body =
                "{\"data\": {\"queries\": [%s], \"unreachable_nodes\": [%s]}}"
                        .formatted(queries, unreachable);
        server.on(PATH, _ -> json(200, body));
    }

    private static Response error(int status, String code, String message) {
        return json(
                status,
                "{\"error\": {\"code\": \"%s\", \"message\": \"%s\"}}".formatted(code, message));
    }

    private static Response json(int status, String body) {
        return new Response(status, body.getBytes(UTF_8));
    }

    private int run(String... arguments) {
        var all = new ArrayList<>(List.of(arguments));
        all.addAll(List.of("--url", server.uri().toString()));
        return execute(all.toArray(String[]::new));
    }

    private int execute(String... arguments) {
        var line =
                LynseMain.commandLine(arguments)
                        .setOut(new PrintWriter(out, true))
                        .setErr(new PrintWriter(err, true));
        return LynseMain.execute(line, Map.of(), arguments);
    }
}
