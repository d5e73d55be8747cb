package io.lynse.tests.console;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.security.auth.module.UnixSystem;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.process.FreePorts;
import io.lynse.testkit.process.Repository;
import io.lynse.tests.inprocess.Server;

import org.jspecify.annotations.Nullable;
import org.openqa.selenium.ImmutableCapabilities;
import org.openqa.selenium.remote.CommandInfo;
import org.openqa.selenium.remote.HttpCommandExecutor;
import org.openqa.selenium.remote.RemoteWebDriver;
import org.openqa.selenium.remote.http.HttpMethod;

import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The one headless Chromium of this JVM. It starts on first use and ends with the JVM. */
final class Chromium extends RemoteWebDriver {

    private static final String DEV_TOOLS = "devTools";
    private static final List<String> FLAGS =
            List.of(
                    "--headless",
                    "--lang=en-US",
                    "--disable-gpu",
                    "--disable-dev-shm-usage",
                    "--no-first-run",
                    // Each page load would start a renderer process, and so would the browser's own
                    // UI.
                    "--disable-site-isolation-trials",
                    "--disable-features="
                            + String.join(
                                    ",",
                                    "BackForwardCache",
                                    "InitialWebUI",
                                    "PreloadTopChromeWebUI",
                                    "RenderDocument",
                                    "SpareRendererForSitePerProcess",
                                    "WebUIOmniboxAimPopup",
                                    "WebUIOmniboxPopup",
                                    "WebUIReloadButton"),
                    // The remaining flags keep the browser on the loopback interface.
                    "--disable-quic",
                    "--disable-background-networking",
                    "--disable-component-update",
                    "--disable-sync",
                    "--no-proxy-server",
                    "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1");

    private static @Nullable Chromium shared;

    private Chromium(URI chromedriver, Path binary) throws IOException {
        super(
                new HttpCommandExecutor(
                        Map.of(
                                DEV_TOOLS,
                                new CommandInfo(
                                        "/session/:sessionId/goog/cdp/execute", HttpMethod.POST)),
                        chromedriver.toURL()),
                new ImmutableCapabilities(
                        "goog:chromeOptions",
                        Map.of("binary", binary.toString(), "args", flags()),
                        "goog:loggingPrefs",
                        Map.of("browser", "ALL")));
    }

    /** Returns the browser. If it is not installed, skips the test, or fails it with CI=true. */
    static synchronized Chromium shared() throws IOException {
        if (shared != null) return shared;
        Optional<Path> binary = onPath("chromium").or(() -> onPath("chromium-browser"));
        Optional<Path> chromedriver = onPath("chromedriver");
        boolean installed = binary.isPresent() && chromedriver.isPresent();
        String missing =
                "chromium or chromedriver is not on the PATH; install the packages chromium and"
                        + " chromium-driver";
        if (!installed && "true".equals(System.getenv("CI"))) throw new AssertionError(missing);
        assumeTrue(installed, missing);
        shared = new Chromium(startDriver(chromedriver.orElseThrow()), binary.orElseThrow());
        return shared;
    }

    /** Runs a command of the Chrome DevTools Protocol in the current tab. */
    void devTools(String command, Map<String, ?> parameters) {
        execute(DEV_TOOLS, Map.of("cmd", command, "params", parameters));
    }

    private static URI startDriver(Path executable) throws IOException {
        int port = FreePorts.find(1).getFirst();
        Path directory = Repository.freshDirectory("chromium-" + ProcessHandle.current().pid());
        Path log = directory.resolve("chromedriver.log");
        Process process =
                new ProcessBuilder(executable.toString(), "--port=" + port)
                        .redirectErrorStream(true)
                        .redirectOutput(log.toFile())
                        .start();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(process)));
        Api driver = Api.at(port);
        await().atMost(Server.TIMEOUT)
                .failFast("chromedriver exited; see " + log, () -> !process.isAlive())
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> driver.get("/status").status() == 200);
        return URI.create(driver.base());
    }

    private static void stop(Process chromedriver) {
        try {
            // Ending the session also deletes the browser's temporary profile.
            if (shared != null) shared.quit();
        } finally {
            chromedriver.descendants().forEach(ProcessHandle::destroy);
            chromedriver.destroy();
        }
    }

    private static List<String> flags() {
        var flags = new ArrayList<>(FLAGS);
        // Chromium refuses to start its sandbox as root.
        if (new UnixSystem().getUid() == 0) flags.add("--no-sandbox");
        return flags;
    }

    static Optional<Path> onPath(String name) {
        return Stream.of(System.getenv("PATH").split(File.pathSeparator))
                .map(directory -> Path.of(directory, name))
                .filter(Files::isExecutable)
                .findFirst();
    }
}
