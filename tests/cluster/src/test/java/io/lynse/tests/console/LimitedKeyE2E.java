package io.lynse.tests.console;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.process.FreePorts;
import io.lynse.tests.inprocess.Server;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** The console with a key that is limited to one database and one stream. */
class LimitedKeyE2E {
    private static final String ADMIN = "admin-key-0123456789";
    private static final String LIMITED = "limited-key-0123456789";
    private static final String KEY_FIELD = "dialog input[name=key]";

    @RegisterExtension final Browser browser = new Browser();

    @Test
    void thePagesShowOnlyTheDataOfTheKey(@TempDir Path directory) throws IOException {
        Path keys =
                Files.writeString(
                        directory.resolve("keys"),
                        "ops admin %s\nshop read %s databases=shop streams=shop"
                                .formatted(ADMIN, LIMITED));
        try (Server server =
                Server.node(
                        directory.resolve("node"),
                        "127.0.0.1",
                        FreePorts.find(1).getFirst(),
                        Map.of("lynse.http.api-keys-file", keys.toString()))) {
            Api admin = server.api().withKey(ADMIN);
            for (String name : List.of("shop", "payroll")) {
                admin.call("/create_database", Map.of("database_name", name));
                admin.call(
                        "/required_collection",
                        Map.of(
                                "database_name",
                                name,
                                "collection_name",
                                name + "-items",
                                "dim",
                                2));
                admin.send(
                                "POST",
                                "/api/v1/ingest/raw",
                                Map.of("X-Index", name),
                                (name + " started").getBytes(UTF_8))
                        .orFail("ingest");
            }

            browser.open(server.api(), "").waitForCount(KEY_FIELD, 1);
            browser.type(KEY_FIELD, LIMITED, Keys.ENTER).waitForText("main", "shop started");
            assertThat(browser.texts("#top nav a"))
                    .containsExactly("Logs", "Vectors", "Requests", "Queries", "Usage");
            browser.click("#top nav a", "Vectors").waitForText("main", "shop-items");
            assertThat(browser.texts("main").getFirst()).doesNotContain("payroll");
            browser.click("#top nav a", "Logs").waitForText("main", "shop started");
            assertThat(browser.texts("main").getFirst()).doesNotContain("payroll");
        }
    }
}
