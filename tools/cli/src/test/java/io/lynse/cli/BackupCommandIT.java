package io.lynse.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.cli.demo.StubCoordinator;
import io.lynse.cli.demo.StubCoordinator.Response;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

class BackupCommandIT {
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    @Test
    void followsAJobAndFailsWithItsError() throws IOException {
        String running =
                """
                {"job": "j", "state": "running", "progress": "verified 1 of 9"}\
                """;
        String failed =
                """
                {"job": "j", "state": "failed", "report": ["missing: a/b"], "error": "1 is bad"}\
                """;
        var polls = new AtomicInteger();
        try (var server =
                new StubCoordinator()
                        .on("/cluster/backup/verify", _ -> Response.ok(running))
                        .on(
                                "/cluster/backup/progress",
                                _ ->
                                        Response.ok(
                                                polls.getAndIncrement() == 0 ? running : failed))) {
            var line =
                    LynseMain.commandLine("backup")
                            .setOut(new PrintWriter(out, true))
                            .setErr(new PrintWriter(err, true));

            int code =
                    LynseMain.execute(
                            line,
                            Map.of(),
                            "backup",
                            "verify",
                            "nightly",
                            "--url",
                            server.uri().toString());

            assertThat(code).isEqualTo(1);
            assertThat(out.toString().lines()).containsExactly("missing: a/b");
            assertThat(err.toString().lines())
                    .containsExactly("verified 1 of 9", "lynse: 1 is bad");
        }
    }
}
