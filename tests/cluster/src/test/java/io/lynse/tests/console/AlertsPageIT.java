package io.lynse.tests.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.io.IOException;
import java.util.Map;

/** The alerts page. No other test may leave an alert rule on the shared node. */
class AlertsPageIT {
    @RegisterExtension final Browser browser = new Browser();

    @Test
    void aRuleIsTestedSavedDisabledAndDeleted() throws IOException {
        browser.server()
                .send(
                        "POST",
                        "/api/v1/ingest/raw",
                        Map.of("X-Index", "paged"),
                        "host=web-1 cause=\"<b>disk</b>\"\nhost=web-2 cause=timeout"
                                .getBytes(UTF_8))
                .orFail("ingest");
        browser.open("#/alerts")
                .waitForText("No alert rules")
                .click("button", "New rule")
                .type("[name=name]", "ManyErrors")
                .type("[name=query]", "from paged | stats count by host, cause")
                .type("[name=window]", "1h")
                .type("[name=delay]", "0s")
                .type("[name=labels]", "severity=page")
                .type("[name=annotations]", "summary={{value}} errors on {{host}}")
                .click("button", "Test")
                .waitForText("form table", "cause=<b>disk</b>")
                .click("button", "Save")
                .waitForText("section table", "1 errors on web-2")
                .waitForCount("main b", 0)
                .click("button", "Edit")
                .click("button", "Test")
                .waitForText("form table", "severity=page")
                .screenshot("alerts")
                .click("button", "Cancel")
                .click("button", "Disable")
                .waitForText("section", "disabled")
                .click("section button", "Delete")
                .click("dialog button", "Delete")
                .waitForText("No alert rules");
    }
}
