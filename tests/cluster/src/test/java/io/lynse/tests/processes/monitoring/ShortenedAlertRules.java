package io.lynse.tests.processes.monitoring;

import io.lynse.testkit.http.Api;

import org.yaml.snakeyaml.Yaml;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * The rules of {@code alerts.yaml} with all durations shortened, so that a test can wait for alerts
 * to fire and resolve.
 *
 * @param alerts the alert names
 * @param text a rules file for Prometheus
 */
record ShortenedAlertRules(List<String> alerts, String text) {

    private static final Pattern WINDOW = Pattern.compile("\\[\\d+m]");
    private static final String SHORT_WINDOW = "[20s]";
    private static final Pattern OFFSET = Pattern.compile("offset \\d+m");
    private static final String SHORT_OFFSET = "offset 5s";
    private static final Pattern LAG = Pattern.compile("(lag_seconds[^)]*\\)) > \\d+");

    ShortenedAlertRules {
        alerts = List.copyOf(alerts);
    }

    static ShortenedAlertRules of(String rules) {
        var alerts = new ArrayList<String>();
        var groups = new ArrayList<Map<String, Object>>();
        Map<String, List<Map<String, Object>>> file = new Yaml().load(rules);
        for (Map<String, Object> group : file.getOrDefault("groups", List.of())) {
            var shortened = new ArrayList<Map<String, Object>>();
            for (Object each : (List<?>) group.getOrDefault("rules", List.of())) {
                var rule = new LinkedHashMap<String, Object>();
                ((Map<?, ?>) each).forEach((key, value) -> rule.put(key.toString(), value));
                alerts.add(String.valueOf(rule.get("alert")));
                rule.computeIfPresent("for", (_, _) -> "1s");
                rule.computeIfPresent("expr", (_, expression) -> shorten(expression.toString()));
                shortened.add(rule);
            }
            groups.add(Map.of("name", String.valueOf(group.get("name")), "rules", shortened));
        }
        // JSON is YAML, too.
        return new ShortenedAlertRules(
                alerts, Api.JSON.writeValueAsString(Map.of("groups", groups)));
    }

    private static String shorten(String expression) {
        String shortened =
                OFFSET.matcher(WINDOW.matcher(expression).replaceAll(SHORT_WINDOW))
                        .replaceAll(SHORT_OFFSET);
        return LAG.matcher(shortened).replaceAll("$1 > 2");
    }
}
