package io.lynse.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.cli.client.LynseClient;
import io.lynse.cli.client.Target;
import io.lynse.cli.demo.StubCoordinator;
import io.lynse.cli.demo.StubCoordinator.Request;
import io.lynse.cli.demo.StubCoordinator.Response;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Tests {@code lynse cluster reshard}, and the reshardings in {@code lynse status}. */
class ReshardCommandIT {
    private static final String NAMES =
            "\"database_name\":\"db\",\"collection_name\":\"docs\",\"from_shards\":1,\"to_shards\":3";
    private static final Response NONE = Response.ok("{\"reshardings\":[]}");

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();
    private final List<String> progress = new ArrayList<>();
    private StubCoordinator server;
    private LynseClient client;
    private ReshardMonitor monitor;

    @BeforeEach
    void start() throws IOException {
        server = new StubCoordinator();
        client = new LynseClient(server.uri(), null, Duration.ofMinutes(1));
        monitor =
                new ReshardMonitor(client, new Target("db", "docs"), Duration.ZERO, progress::add);
    }

    @AfterEach
    void stop() {
        client.close();
        server.close();
    }

    @Test
    void theWaitOutlastsAnOutageAndReportsEachChangeOnce() throws InterruptedException {
        respondInTurn(
                listed("copying", 500, ""),
                listed("copying", 501, ""),
                Response.error(503, "no leader"),
                Response.error(502, ""),
                listed("starting", 0, "sg1 is down"),
                listed("uploading", 0, ""));

        monitor.awaitSwitch(3);

        assertThat(progress)
                .satisfiesExactly(
                        line -> assertThat(line).contains("copying, 500 of 2,000 rows (25%)"),
                        line -> assertThat(line).contains("retrying", "no leader"),
                        line -> assertThat(line).contains("starting", "sg1 is down"));
    }

    @Test
    void aReshardingThatLeftTheListSucceededOnlyIfTheCollectionHasItsShards()
            throws InterruptedException {
        respondInTurn(NONE, plan(true), NONE, plan(false));

        assertThat(monitor.awaitSwitch(3).path("switched").asBoolean()).isTrue();
        assertThatThrownBy(() -> monitor.awaitSwitch(3)).hasMessageContaining("cancelled");
        assertThat(server.requests())
                .filteredOn(request -> request.method().equals("POST"))
                .hasSize(2)
                .allMatch(request -> request.text().contains("\"dry_run\":true"));
    }

    @Test
    void finishIsRepeatedForANewLeader() throws InterruptedException {
        respondInTurn(listed("uploading", 0, ""), listed("grace_period", 0, ""), NONE);
        server.on("/cluster/reshard/finish", _ -> Response.ok("{}"));

        monitor.awaitFinish();

        assertThat(server.requests())
                .map(Request::path)
                .containsOnlyOnce("/cluster/reshard/finish");
    }

    @Test
    void aLostResponseIsRetriedAndJsonGoesToStandardOutput() {
        respondInTurn(Response.error(504, "unknown"), plan(false), listed("uploading", 0, ""));

        assertThat(run("cluster reshard db/alias --shards 3 --output json")).as("%s", err).isZero();
        assertThat(out.toString().lines()).singleElement().asString().contains("\"switched\":true");
        assertThat(err.toString()).contains("db/docs has 3 shards");
    }

    @Test
    void cancelWaitsUntilTheReshardingHasEnded() {
        respondInTurn(listed("cancelling", 0, ""), NONE);
        String accepted = "{%s,\"changed\":true,\"shards\":1}".formatted(NAMES);
        server.on("/cluster/reshard/cancel", _ -> Response.ok(accepted));

        assertThat(run("cluster reshard db/docs --cancel")).as("%s", err).isZero();
        assertThat(out.toString()).containsSubsequence("cancelling", "is cancelled");
    }

    @Test
    void aCancellationFailsTheWaitingCommand() {
        respondInTurn(plan(false), listed("cancelling", 0, ""));

        assertThat(run("cluster reshard db/docs --shards 3")).isEqualTo(1);
        assertThat(err.toString()).contains("was cancelled");
    }

    @Test
    void anOlderServerAndItsLeaderAreNamed() {
        server.on(
                "/coordinator_status",
                _ ->
                        Response.ok(
                                "{\"leader\":{\"leader_id\":\"n2\",\"leader_uri\":\"http://n2:1\"}}"));

        assertThat(run("cluster reshard db/docs --shards 3")).isEqualTo(1);
        assertThat(err.toString()).contains(server.uri().toString(), "http://n2:1", "upgrade");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "db/docs",
                "docs --shards 2",
                "db/docs --shards 2 --cancel",
                "db/docs --cancel --dry-run",
                "db/docs --finish --force",
                "db/docs --shards 2 --dry-run --force"
            })
    void contradictoryArgumentsSendNothing(String arguments) {
        assertThat(run("cluster reshard " + arguments)).isEqualTo(2);
        assertThat(server.requests()).isEmpty();
    }

    @Test
    void statusShowsProgressAndSuggestionsAndStaysHealthy() {
        String status =
                """
                {"data": {"status": "healthy", "nodes": [], "reshardings": [{%s, "stage": "copying"}],
                  "reshard_suggestions": [{"database_name": "db", "collection_name": "big", "rows": 900000,
                    "from_shards": 1, "to_shards": 3, "command": "lynse cluster reshard db/big --shards 3"}]}}
                """
                        .formatted(NAMES);
        server.on("/cluster_info", _ -> Response.ok("{}"))
                .on(
                        "/api/v1/cluster/status",
                        _ -> new Response(200, status.getBytes(StandardCharsets.UTF_8)));
        respondInTurn(listed("copying", 500, ""), Response.error(503, "no leader"));

        assertThat(run("status --check")).as("%s", err).isZero();
        assertThat(out.toString())
                .contains("500 of 2,000 rows", "db/big has 900,000 rows in 1 shard")
                .contains("command: lynse cluster reshard db/big --shards 3");

        out.getBuffer().setLength(0);
        assertThat(run("status --verbose")).as("without a leader: %s", err).isZero();
        assertThat(out.toString())
                .contains("db/docs from 1 to 3 shards: copying", "reshard db/big --shards 3");
    }

    private static Response plan(boolean switched) {
        return Response.ok("{%s,\"switched\":%s}".formatted(NAMES, switched));
    }

    private static Response listed(String stage, long rows, String error) {
        boolean switched = stage.equals("uploading") || stage.equals("grace_period");
        return Response.ok(
                """
                {"reshardings": [{%s, "stage": "%s", "switched": %s, "rows_done": %d,
                  "rows_total": 2000, "last_error": "%s"}]}
                """
                        .formatted(NAMES, stage, switched, rows, error));
    }

    private void respondInTurn(Response... responses) {
        var pending = new ConcurrentLinkedQueue<>(List.of(responses));
        server.on("/cluster/reshard", _ -> pending.remove());
    }

    private int run(String arguments) {
        var line =
                LynseMain.commandLine(arguments.split(" ", -1))
                        .setOut(new PrintWriter(out, true))
                        .setErr(new PrintWriter(err, true));
        String all = arguments + " --url " + server.uri();
        return LynseMain.execute(line, Map.of(), all.split(" ", -1));
    }
}
