package io.lynse.tests.console;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lynse.testkit.http.Api;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import tools.jackson.databind.JsonNode;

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

    @Test
    void editingAnImportedRuleChangesOnlyTheEditedField() throws IOException {
        String yaml =
                """
                groups:
                  - name: api
                    limit: 5
                    rules:
                      - alert: Paged errors
                        expr: vector(3)
                        labels: {pod: ""}
                        annotations:
                          description: "  {{ $value }} errors\\r\\n\\n  a=b\\n"
                """;
        var body =
                Map.of(
                        "files",
                        Map.of("paged.yaml", yaml),
                        "stream",
                        "paged",
                        "external_labels",
                        Map.of("site", "oslo"));
        Api api = browser.server();
        JsonNode imported =
                api.send(
                                "PUT",
                                "/api/v1/alerts/import",
                                Map.of("Content-Type", "application/json"),
                                Api.JSON.writeValueAsBytes(body))
                        .orFail("import")
                        .json();
        String path =
                "/api/v1/alerts/rules/" + imported.requiredAt("/data/rules/0/name").asString();
        JsonNode expected =
                api.get(path)
                        .json()
                        .requiredAt("/data/rule")
                        .asObject()
                        .put("keep_firing_for", "2m");
        browser.open("#/alerts")
                .waitForText("section", "Imported from paged, group api")
                .click("button", "Edit")
                .type("[name=keep_firing_for]", "2m")
                .click("button", "Test")
                .waitForText("form table", "3 errors")
                .screenshot("alerts-logql")
                .click("button", "Save")
                .waitForCount("main form", 0);
        JsonNode saved = api.get(path).json().requiredAt("/data/rule");
        browser.click("section button", "Delete")
                .click("dialog button", "Delete")
                .waitForText("No alert rules");
        assertThat(saved).isEqualTo(expected);
    }
}
