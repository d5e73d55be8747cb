package io.lynse.tests.processes.monitoring;

import io.lynse.testkit.http.Api;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.yaml.snakeyaml.Yaml;

/**
 * The rules of {@code alerts.yaml} with all durations shortened, so that a test can wait for alerts to fire and resolve.
 *
 * @param alerts the alert names
 * @param text a rules file for Prometheus
 */
record QuickRules(List<String> alerts, String text) {

    private static final Pattern WINDOW = Pattern.compile("\\[\\d+m]");
    private static final String QUICK_WINDOW = "[20s]";
    private static final Pattern OFFSET = Pattern.compile("offset \\d+m");
    private static final String QUICK_OFFSET = "offset 5s";
    private static final Pattern LAG = Pattern.compile("(lag_seconds[^)]*\\)) > \\d+");

    QuickRules {
        alerts = List.copyOf(alerts);
    }

    static QuickRules of(String rules) {
        var alerts = new ArrayList<String>();
        var groups = new ArrayList<Map<String, Object>>();
        Map<String, List<Map<String, Object>>> file = new Yaml().load(rules);
        for (Map<String, Object> group : file.getOrDefault("groups", List.of())) {
            var quick = new ArrayList<Map<String, Object>>();
            for (Object each : (List<?>) group.getOrDefault("rules", List.of())) {
                var rule = new LinkedHashMap<String, Object>();
                ((Map<?, ?>) each).forEach((key, value) -> rule.put(key.toString(), value));
                alerts.add(String.valueOf(rule.get("alert")));
                rule.computeIfPresent("for", (_, _) -> "1s");
                rule.computeIfPresent("expr", (_, expression) -> quick(expression.toString()));
                quick.add(rule);
            }
            groups.add(Map.of("name", String.valueOf(group.get("name")), "rules", quick));
        }
        return new QuickRules(alerts, Api.JSON.writeValueAsString(Map.of("groups", groups))); // JSON is YAML, too
    }

    private static String quick(String expression) {
        String quick = OFFSET.matcher(WINDOW.matcher(expression).replaceAll(QUICK_WINDOW)).replaceAll(QUICK_OFFSET);
        return LAG.matcher(quick).replaceAll("$1 > 2");
    }
}
