package io.lynse.tests.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.testkit.process.FreePorts;
import io.lynse.tests.inprocess.Server;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.openqa.selenium.Keys;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Tests what all pages of the console share: the API key, the theme, navigation and loading. */
class ConsoleShellIT {

    private static final String KEY = "correct-key";
    private static final String PREFIX = "/lynse";
    private static final String KEY_FIELD = "dialog input[name=key]";
    private static final String CURRENT_PAGE = "#top nav [aria-current=page]";
    private static final long FIRST_LOAD_BYTES_MAX = 400_000;

    @RegisterExtension final Browser browser = new Browser();

    @Test
    void aWrongKeyIsRejectedAndTheRightKeyLastsUntilSignOut(@TempDir Path directory) {
        int port = FreePorts.find(1).getFirst();
        try (Server server =
                Server.node(directory, "127.0.0.1", port, Map.of("lynse.http.api-key", KEY))) {
            server.api()
                    .withKey(KEY)
                    .callWithRetry("/create_database", Map.of("database_name", "d"));
            server.api()
                    .withKey(KEY)
                    .callWithRetry(
                            "/required_collection",
                            Map.of("database_name", "d", "collection_name", "guarded", "dim", 2));

            browser.open(server.api(), "#/vectors").waitForCount(KEY_FIELD, 1);
            assertThat(browser.texts("dialog [role=alert]")).isEmpty();
            browser.type(KEY_FIELD, "wrong-key", Keys.ENTER).waitForCount("dialog [role=alert]", 1);
            assertThat(browser.texts("main").getFirst()).doesNotContain("guarded");

            browser.type(KEY_FIELD, KEY, Keys.ENTER).waitForText("main", "guarded");
            browser.reload().waitForText("main", "guarded").waitForCount("dialog", 0);
            assertThat(browser.url()).doesNotContain(KEY);
            assertThat(text("return JSON.stringify(localStorage) + document.cookie"))
                    .doesNotContain(KEY);

            browser.click("#sign-out").waitForCount(KEY_FIELD, 1);
            browser.press(Keys.ESCAPE).click("main button", "Enter a key");
            browser.type(KEY_FIELD, KEY, Keys.ENTER).waitForText("main", "guarded");
        }
    }

    @Test
    void theThemeFollowsTheSystemUntilTheUserChoosesOne() {
        browser.open("").waitForText("#theme", "Dark");
        String light = background();

        browser.preferColorScheme("dark").waitForText("#theme", "Light");
        assertThat(background()).isNotEqualTo(light);

        browser.click("#theme").reload().waitForText("#theme", "Dark");
        assertThat(background()).isEqualTo(light);
    }

    @Test
    void theKeyboardOpensAPageAndCanSkipTheHeader() {
        browser.open("").waitForText(CURRENT_PAGE, "Cluster");
        for (String expected : List.of("Skip to content", "Lynse", "Cluster", "Logs")) {
            browser.press(Keys.TAB);
            assertThat(text("return document.activeElement.textContent")).isEqualTo(expected);
        }
        assertThat(text("return getComputedStyle(document.activeElement).outlineStyle"))
                .isEqualTo("solid");
        browser.press(Keys.ENTER).waitForText(CURRENT_PAGE, "Logs");
        assertThat(browser.driver().getTitle()).startsWith("Logs");

        browser.driver().navigate().back();
        browser.waitForText(CURRENT_PAGE, "Cluster");

        browser.open("").waitForText(CURRENT_PAGE, "Cluster").press(Keys.TAB, Keys.ENTER);
        assertThat(text("return document.activeElement.id")).isEqualTo("main");
    }

    @Test
    void theConsoleWorksUnderThePathPrefixOfAProxy() throws IOException {
        Api server = browser.server();
        server.callWithRetry("/create_database", Map.of("database_name", "shell"));
        server.callWithRetry(
                "/required_collection",
                Map.of("database_name", "shell", "collection_name", "proxied", "dim", 2));
        var proxy =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        proxy.createContext(PREFIX + "/", exchange -> forwardGet(exchange, server));
        proxy.start();
        try {
            String base = Api.at(proxy.getAddress().getPort()).base() + PREFIX;
            browser.driver().get(base + "/console#/vectors");
            browser.waitForText("main", "proxied");
            assertThat(browser.url()).isEqualTo(base + "/console/#/vectors");
        } finally {
            proxy.stop(0);
        }
    }

    @Test
    void theBrowserRefusesMarkupFromStrings() {
        browser.open("").waitForText(CURRENT_PAGE, "Cluster");

        String outcome =
                text(
                        """
                        try { document.body.innerHTML = '<b>text</b>'; return 'accepted'; }
                        catch (error) { return error.name; }
                        """);

        assertThat(outcome).isEqualTo("TypeError");
        assertThat(browser.takeErrors()).anyMatch(error -> error.contains("TrustedHTML"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"cluster", "logs", "vectors"})
    void theFirstLoadIsSmallAndUsesOnlyTheServer(String page) {
        browser.clearCache().open("#/" + page).waitForCount(".page-" + page, 1);

        long transferred = consoleBytes("transferSize");
        long uncompressed = consoleBytes("decodedBodySize");
        System.out.printf(
                "first load of %s: %d bytes transferred, %d uncompressed%n",
                page, transferred, uncompressed);
        assertThat(uncompressed).isLessThan(FIRST_LOAD_BYTES_MAX);
        assertThat(transferred).isPositive().isLessThan(uncompressed);
        assertThat(
                        text(
                                """
                                const urls = performance.getEntriesByType('resource').map(entry => entry.name);
                                return [...new Set(urls.map(url => new URL(url).origin))].join();
                                """))
                .isEqualTo(browser.server().base());
    }

    private static void forwardGet(HttpExchange exchange, Api server) throws IOException {
        try (exchange) {
            String path = exchange.getRequestURI().toString().substring(PREFIX.length());
            ApiResponse response = server.get(path);
            for (String name : List.of("Content-Type", "Location")) {
                response.headers()
                        .firstValue(name)
                        .ifPresent(value -> exchange.getResponseHeaders().set(name, value));
            }
            exchange.sendResponseHeaders(response.status(), 0);
            exchange.getResponseBody().write(response.body());
        }
    }

    /** Sums a property of the Resource Timing API over the page and its files. */
    private long consoleBytes(String property) {
        Object sum =
                browser.script(
                        """
                        return performance.getEntries()
                            .filter(entry => entry.name.includes('/console/'))
                            .reduce((sum, entry) => sum + (entry[arguments[0]] ?? 0), 0);
                        """,
                        property);
        return ((Number) Objects.requireNonNull(sum)).longValue();
    }

    private String background() {
        return text("return getComputedStyle(document.body).backgroundColor");
    }

    private String text(String script) {
        return String.valueOf(browser.script(script));
    }
}
