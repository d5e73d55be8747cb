package io.lynse.http.alert;

import static java.util.Objects.requireNonNullElse;

import io.lynse.alerts.Alert;
import io.lynse.alerts.AlertRule;
import io.lynse.alerts.LogQlOptions;
import io.lynse.alerts.RuleQuery;
import io.lynse.alerts.RuleStatus;
import io.lynse.http.codec.JsonObject;
import io.lynse.http.error.LogErrors;
import io.lynse.maintenance.retention.DurationText;
import io.lynse.text.Quantities;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The JSON form of rules and alerts in the API. */
final class AlertJson {
    private static final String LOGQL = "logql";
    private static final long WINDOW_MILLIS_DEFAULT = 300_000;
    private static final long INTERVAL_MILLIS_DEFAULT = 60_000;
    private static final long DELAY_MILLIS_DEFAULT = 30_000;

    private AlertJson() {}

    static AlertRule readRule(String name, JsonObject body) {
        return switch (requireNonNullElse(body.textOrNull("language"), "native")) {
            case "native" -> readNativeRule(name, body);
            case LOGQL -> readLogQlRule(name, body);
            default -> throw LogErrors.validation("language must be native or logql");
        };
    }

    private static AlertRule readLogQlRule(String name, JsonObject body) {
        body.allowOnly(
                "language",
                "query",
                "alertname",
                "stream",
                "interval",
                "for",
                "keep_firing_for",
                "delay",
                "limit",
                "labels",
                "external_labels",
                "annotations",
                "namespace",
                "group",
                "enabled");
        return AlertRule.ofLogQl(
                name,
                body.text("query"),
                millis(body, "interval", INTERVAL_MILLIS_DEFAULT),
                millis(body, "for", 0),
                millis(body, "delay", DELAY_MILLIS_DEFAULT),
                texts(body, "labels"),
                texts(body, "annotations"),
                body.flag("enabled", true),
                new LogQlOptions(
                        requireNonNullElse(body.textOrNull("alertname"), name),
                        body.textOrNull("stream"),
                        millis(body, "keep_firing_for", 0),
                        body.nonNegativeInt("limit", 0),
                        texts(body, "external_labels"),
                        body.has("namespace") || body.has("group")
                                ? new LogQlOptions.Origin(
                                        body.text("namespace"), body.text("group"))
                                : null));
    }

    private static AlertRule readNativeRule(String name, JsonObject body) {
        body.allowOnly(
                "language",
                "query",
                "condition",
                "group_by",
                "window",
                "interval",
                "for",
                "delay",
                "labels",
                "annotations",
                "enabled");
        long window = millis(body, "window", WINDOW_MILLIS_DEFAULT);
        return new AlertRule(
                name,
                body.text("query"),
                requireNonNullElse(body.textOrNull("condition"), "count > 0"),
                body.has("group_by") ? body.texts("group_by") : List.of(),
                window,
                millis(body, "interval", Math.min(window, INTERVAL_MILLIS_DEFAULT)),
                millis(body, "for", 0),
                millis(body, "delay", DELAY_MILLIS_DEFAULT),
                texts(body, "labels"),
                texts(body, "annotations"),
                body.flag("enabled", true),
                null);
    }

    private static long millis(JsonObject body, String field, long defaultMillis) {
        String text = body.textOrNull(field);
        if (text == null) return defaultMillis;
        try {
            return text.matches("0(ms|[smhdw])?") ? 0 : Quantities.duration(text).toMillis();
        } catch (IllegalArgumentException | ArithmeticException malformed) {
            throw LogErrors.validation(
                    field + " must be a duration with a unit, such as 30s, 5m or 1h");
        }
    }

    static Map<String, String> texts(JsonObject body, String field) {
        var texts = new HashMap<String, String>();
        Map<String, @Nullable Object> given = body.objectOrNull(field);
        if (given == null) return texts;
        given.forEach((key, value) -> {
            if (!(value instanceof String text))
                throw LogErrors.validation(field + " must have only strings as values");
            texts.put(key, text);
        });
        return texts;
    }

    static Map<String, Object> rule(AlertRule rule) {
        var json = new LinkedHashMap<String, Object>();
        json.put("query", rule.query());
        if (rule.logql() != null) {
            putOptions(rule.logql(), json);
        } else {
            json.put("condition", rule.condition());
            json.put("group_by", rule.groupBy());
            json.put("window", duration(rule.windowMillis()));
        }
        json.put("interval", duration(rule.intervalMillis()));
        json.put("for", duration(rule.forMillis()));
        json.put("delay", duration(rule.delayMillis()));
        json.put("labels", rule.labels());
        json.put("annotations", rule.annotations());
        json.put("enabled", rule.enabled());
        return json;
    }

    private static void putOptions(LogQlOptions options, Map<String, Object> json) {
        json.put("language", LOGQL);
        json.put("alertname", options.alertName());
        if (options.stream() != null) json.put("stream", options.stream());
        json.put("keep_firing_for", duration(options.keepFiringForMillis()));
        json.put("limit", options.limit());
        json.put("external_labels", options.externalLabels());
        if (options.origin() == null) return;
        json.put("namespace", options.origin().namespace());
        json.put("group", options.origin().group());
    }

    private static String duration(long millis) {
        return millis == 0 ? "0s" : DurationText.exact(Duration.ofMillis(millis));
    }

    static Map<String, Object> status(RuleStatus status) {
        var json = new LinkedHashMap<String, Object>();
        json.put("name", status.saved().rule().name());
        json.put("state", status.state());
        if (status.error() != null) json.put("error", status.error());
        json.put("rule", rule(status.saved().rule()));
        json.put("updated_at", Instant.ofEpochMilli(status.saved().updatedMillis()));
        if (status.evaluatedThrough() != null)
            json.put("evaluated_through", status.evaluatedThrough());
        json.put("undelivered", status.undelivered());
        json.put("alerts", status.alerts().stream().map(AlertJson::alert).toList());
        return json;
    }

    static Map<String, Object> preview(AlertRule rule, long endMillis, RuleQuery.Result result) {
        var json = new LinkedHashMap<String, Object>();
        if (rule.logql() == null)
            json.put("from", Instant.ofEpochMilli(endMillis - rule.windowMillis()));
        json.put("to", Instant.ofEpochMilli(endMillis));
        json.put("scanned", result.scanned());
        json.put(
                "matches",
                result.matches().stream()
                        .limit(RuleStatus.ALERTS_MAX)
                        .map(AlertJson::match)
                        .toList());
        json.put("has_more", result.matches().size() > RuleStatus.ALERTS_MAX);
        json.put("hints", result.hints());
        return json;
    }

    private static Map<String, Object> alert(Alert alert) {
        Map<String, Object> json = match(alert);
        json.put("state", alert.firing() ? "firing" : "pending");
        json.put("since", Instant.ofEpochMilli(alert.sinceMillis()));
        return json;
    }

    private static Map<String, Object> match(Alert alert) {
        var json = new LinkedHashMap<String, Object>();
        json.put("labels", alert.labels());
        json.put("value", alert.value());
        json.put("annotations", alert.annotations());
        return json;
    }
}
