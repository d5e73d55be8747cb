package io.lynse.tests.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Verifies that the fixture detects the errors that the other browser tests rely on it to detect.
 */
class BrowserIT {

    @RegisterExtension final Browser browser = new Browser();

    @Test
    void anUncaughtErrorFailsTheTest() {
        assertDetected("setTimeout(() => { throw new Error('planted'); })", "planted");
    }

    @Test
    void aViolationOfTheContentSecurityPolicyFailsTheTest() {
        assertDetected("document.documentElement.setAttribute('style', 'color: red')", "style-src");
    }

    @Test
    void aMissingConsoleFileFailsTheTest() {
        assertDetected("fetch('/console/missing.js')", "missing.js");
    }

    private void assertDetected(String script, String error) {
        browser.open("").waitForText("nav", "Cluster").script(script);
        assertThatThrownBy(() -> browser.waitForCount("never-present", 1))
                .hasStackTraceContaining(error);
        assertThat(browser.takeErrors()).anyMatch(message -> message.contains(error));
    }
}
