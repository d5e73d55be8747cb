package io.lynse.tests.processes.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

import io.lynse.testkit.process.FreePorts;
import io.lynse.testkit.process.Node;
import io.lynse.testkit.process.Repository;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

/**
 * If STS rejects the node's role, the log has the reason. A fake on loopback stands for STS and S3.
 */
class RejectedRoleE2E {

    private static final String ROLE = "arn:aws:iam::123456789012:role/lynse";
    private static final String TOKEN =
            "eyJhbGciOiJSUzI1NiIsImtpZCI6InRlc3QifQ.eyJzdWIiOiJseW5zZSJ9.c2lnbmF0dXJl";
    private static final String REASON = "Not authorized to perform sts:AssumeRoleWithWebIdentity";

    @Test
    void logNamesTheRoleAndTheReasonButNotTheToken() throws IOException {
        Path directory = Repository.freshDirectory("rejected-role");
        HttpServer sts =
                HttpServer.create(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                        0,
                        "/",
                        RejectedRoleE2E::deny);
        sts.start();
        String endpoint = "http://127.0.0.1:" + sts.getAddress().getPort();
        var variables =
                Map.of(
                        "AWS_EC2_METADATA_DISABLED", "true",
                        "AWS_SHARED_CREDENTIALS_FILE", "missing",
                        "AWS_CONFIG_FILE", "missing",
                        "AWS_REGION", "us-east-1",
                        "AWS_ENDPOINT_URL_STS", endpoint,
                        "AWS_ROLE_ARN", ROLE,
                        "AWS_WEB_IDENTITY_TOKEN_FILE",
                                Files.writeString(directory.resolve("token"), TOKEN).toString(),
                        "LYNSE_STORAGE_S3_BUCKET", "lynse",
                        "LYNSE_STORAGE_S3_ENDPOINT", endpoint,
                        "LYNSE_STORAGE_S3_FORCE_PATH_STYLE", "true");
        try (Node node =
                Node.shard(
                                "a",
                                FreePorts.find(1).getFirst(),
                                directory,
                                "--storage-upload-interval",
                                "1s")
                        .withVariables(variables)) {
            node.start()
                    .awaitReady()
                    .api()
                    .call("/create_database", Map.of("database_name", "shop"));
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> node.output().contains("checkpoint upload failed"));

            assertThat(node.output())
                    .contains(ROLE, REASON, "HTTP 403 AccessDenied")
                    .doesNotContain(TOKEN, "no AWS credentials were found");
        } finally {
            sts.stop(0);
        }
    }

    private static void deny(HttpExchange exchange) throws IOException {
        byte[] body =
                """
                <ErrorResponse xmlns="https://sts.amazonaws.com/doc/2011-06-15/">
                <Error><Type>Sender</Type><Code>AccessDenied</Code><Message>%s with %s</Message></Error>
                </ErrorResponse>
                """
                        .formatted(REASON, TOKEN)
                        .getBytes(StandardCharsets.UTF_8);
        try (exchange) {
            exchange.getRequestBody().readAllBytes();
            exchange.sendResponseHeaders(403, body.length);
            exchange.getResponseBody().write(body);
        }
    }
}
