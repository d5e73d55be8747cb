package io.lynse.tests.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.process.Repository;
import io.lynse.tests.inprocess.Server;
import io.lynse.tests.inprocess.SharedLayouts;
import io.lynse.tests.processes.SharedServers;

import org.awaitility.core.ThrowingRunnable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.openqa.selenium.By;
import org.openqa.selenium.ElementNotInteractableException;
import org.openqa.selenium.Keys;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.StaleElementReferenceException;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.interactions.Actions;
import org.openqa.selenium.logging.LogEntry;
import org.openqa.selenium.logging.LogType;
import org.openqa.selenium.remote.RemoteWebDriver;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.logging.Level;

/**
 * Operates the console like a user. Declare it as a field of a test class:
 *
 * <pre>{@code @RegisterExtension final Browser browser = new Browser();}</pre>
 *
 * <p>Each test starts with empty browser storage, the light color scheme, the UTC time zone and a
 * viewport of 1280 by 800 pixels. Selectors are CSS, and match only visible elements. Actions wait
 * for their element. A JavaScript error, a violation of the content security policy or a missing
 * console file fails the test. A failed test leaves a screenshot in {@code target/screenshots}.
 */
final class Browser implements BeforeEachCallback, AfterEachCallback {

    private static final String BLANK = "about:blank";

    private final List<String> errors = new ArrayList<>();
    private @Nullable Chromium chromium;
    private @Nullable SharedLayouts layouts;

    @Override
    public void beforeEach(ExtensionContext context) throws IOException {
        chromium = Chromium.shared();
        layouts = SharedServers.layouts(context);
        errors.clear();
        useTimeZone("UTC");
        preferColorScheme("light");
        resize(1280, 800);
    }

    @Override
    public void afterEach(ExtensionContext context) throws IOException {
        if (chromium == null) return; // The test was skipped.
        try {
            if (context.getExecutionException().isPresent()) {
                screenshot(context.getRequiredTestMethod().getName());
            }
            assertNoErrors();
        } finally {
            script("if (origin !== 'null') { localStorage.clear(); sessionStorage.clear(); }");
            chromium.get(BLANK);
            chromium.manage().logs().get(LogType.BROWSER);
        }
    }

    /** Returns a client of the standalone node of {@link SharedLayouts}. */
    Api server() {
        return Objects.requireNonNull(layouts).standalone().api();
    }

    /** Loads a route, such as {@code #/logs}, from the {@linkplain #server shared node}. */
    Browser open(String route) {
        return open(server(), route);
    }

    /** Loads a route from the given server. */
    Browser open(Api server, String route) {
        // A change of only the fragment would not reload the page.
        driver().get(BLANK);
        driver().get(server.base() + "/console/" + route);
        return this;
    }

    Browser clearCache() {
        chromium().devTools("Network.clearBrowserCache", Map.of());
        return this;
    }

    Browser clearCookies() {
        chromium().devTools("Network.clearBrowserCookies", Map.of());
        return this;
    }

    Browser reload() {
        driver().navigate().refresh();
        return this;
    }

    Browser click(String selector) {
        return click(selector, "");
    }

    /** Clicks the first enabled element that matches the selector and contains the text. */
    Browser click(String selector, String text) {
        return waitUntil(() -> find(selector, text).click());
    }

    /** Replaces the content of a field. The keys may include {@link Keys#ENTER}. */
    Browser type(String selector, CharSequence... keys) {
        return waitUntil(() -> {
            WebElement field = find(selector, "");
            field.sendKeys(Keys.chord(Keys.CONTROL, "a"), Keys.DELETE);
            field.sendKeys(keys);
        });
    }

    /** Sends keys to the element that has the focus. */
    Browser press(CharSequence... keys) {
        new Actions(driver()).sendKeys(keys).perform();
        return this;
    }

    Browser waitForText(String text) {
        return waitForText("body", text);
    }

    /** Waits until an element that matches the selector displays the text. */
    Browser waitForText(String selector, String text) {
        return waitUntil(
                () -> assertThat(String.join("\n", texts(selector))).as(selector).contains(text));
    }

    /** Waits until exactly this many visible elements match the selector. */
    Browser waitForCount(String selector, int count) {
        return waitUntil(() -> assertThat(texts(selector)).as(selector).hasSize(count));
    }

    /** Repeats the assertions until they pass. Fails at once if the page reports an error. */
    Browser waitUntil(ThrowingRunnable assertions) {
        await().atMost(Server.TIMEOUT.dividedBy(2))
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(50))
                .failFast(this::assertNoErrors)
                .ignoreExceptionsMatching(failure ->
                        failure instanceof StaleElementReferenceException
                                || failure instanceof ElementNotInteractableException)
                .untilAsserted(assertions);
        return this;
    }

    /** Returns the displayed text of each visible element that matches, without waiting. */
    List<String> texts(String selector) {
        Object texts =
                script(
                        """
                        return [...document.querySelectorAll(arguments[0])]
                            .filter(element => element.checkVisibility())
                            .map(element => (element.innerText ?? element.textContent).trim());
                        """,
                        selector);
        return ((List<?>) Objects.requireNonNull(texts)).stream().map(String::valueOf).toList();
    }

    /** Runs a function body in the page. The body receives {@code arguments}. */
    @Nullable Object script(String body, Object... arguments) {
        return driver().executeScript(body, arguments);
    }

    String url() {
        return Objects.requireNonNull(driver().getCurrentUrl());
    }

    /** Sets the size of the viewport in CSS pixels. */
    Browser resize(int width, int height) {
        chromium()
                .devTools(
                        "Emulation.setDeviceMetricsOverride",
                        Map.of(
                                "width",
                                width,
                                "height",
                                height,
                                "deviceScaleFactor",
                                1,
                                "mobile",
                                false));
        return this;
    }

    Browser downloadTo(Path directory) {
        chromium()
                .devTools(
                        "Browser.setDownloadBehavior",
                        Map.of("behavior", "allow", "downloadPath", directory.toString()));
        return this;
    }

    Browser useTimeZone(String zone) {
        chromium().devTools("Emulation.setTimezoneOverride", Map.of("timezoneId", zone));
        return this;
    }

    /** Emulates the operating system's preference, {@code light} or {@code dark}. */
    Browser preferColorScheme(String scheme) {
        var feature = Map.of("name", "prefers-color-scheme", "value", scheme);
        chromium().devTools("Emulation.setEmulatedMedia", Map.of("features", List.of(feature)));
        return this;
    }

    /** Saves the viewport as {@code target/screenshots/NAME.png}. */
    Browser screenshot(String name) throws IOException {
        Path directory = Repository.root().resolve("tests/cluster/target/screenshots");
        Files.write(
                Files.createDirectories(directory).resolve(name + ".png"),
                driver().getScreenshotAs(OutputType.BYTES));
        return this;
    }

    /** Returns Selenium's driver, for operations that this class lacks. */
    RemoteWebDriver driver() {
        return chromium();
    }

    /** Returns and forgets the errors that the page has reported, for a test that expects them. */
    List<String> takeErrors() {
        collectErrors();
        List<String> taken = List.copyOf(errors);
        errors.clear();
        return taken;
    }

    private Chromium chromium() {
        return Objects.requireNonNull(chromium, "the Browser field needs @RegisterExtension");
    }

    private WebElement find(String selector, String text) {
        return driver().findElements(By.cssSelector(selector)).stream()
                .filter(element -> text.isEmpty() || element.getText().contains(text))
                .filter(element -> element.isDisplayed() && element.isEnabled())
                .findFirst()
                .orElseThrow(() ->
                        new AssertionError(
                                "no enabled element matches %s with the text \"%s\""
                                        .formatted(selector, text)));
    }

    private void assertNoErrors() {
        collectErrors();
        assertThat(errors).as("errors in the browser's console").isEmpty();
    }

    private void collectErrors() {
        for (LogEntry entry : driver().manage().logs().get(LogType.BROWSER)) {
            if (entry.getLevel().equals(Level.SEVERE) && !isFailedApiCall(entry.getMessage())) {
                errors.add(entry.getMessage());
            }
        }
    }

    /** Chromium logs every error response, although the console handles those of the API. */
    private static boolean isFailedApiCall(String message) {
        return message.contains(" - Failed to load resource") && !message.contains("/console/");
    }
}
