package io.lynse.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.cli.demo.StubCoordinator;
import io.lynse.cli.demo.StubCoordinator.Response;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.util.Map;

class AlertsCommandIT {

    @Test
    void setWarnsAboutAMisspelledField() throws IOException {
        assertThat(setRule(json(200, "{\"data\": {\"hints\": [\"did you mean level\"]}}")))
                .contains("did you mean level");
    }

    @Test
    void setSucceedsIfOnlyItsTestFails() throws IOException {
        assertThat(
                        setRule(
                                json(
                                        400,
                                        "{\"error\": {\"code\": \"INVALID_QUERY\", \"message\":"
                                                + " \"no such lookup\"}}")))
                .contains("no such lookup");
    }

    /** Saves a rule, and returns the command's error output. */
    private static String setRule(Response test) throws IOException {
        try (var server =
                new StubCoordinator()
                        .on(
                                "/api/v1/alerts/rules/Errors",
                                _ -> json(200, "{\"data\": {\"destinations\": [\"webhook\"]}}"))
                        .on("/api/v1/alerts/test", _ -> test)) {
            var err = new StringWriter();
            var line = LynseMain.commandLine("alerts").setErr(new PrintWriter(err, true));
            String[] arguments = {
                "alerts",
                "set",
                "Errors",
                "levl=error",
                "--for",
                "5m",
                "--url",
                server.uri().toString()
            };
            assertThat(LynseMain.execute(line, Map.of(), arguments)).isZero();
            assertThat(server.requests().getFirst().text())
                    .contains("levl=error", "\"for\":\"5m\"");
            return err.toString();
        }
    }

    private static Response json(int status, String body) {
        return new Response(status, body.getBytes(StandardCharsets.UTF_8));
    }
}
