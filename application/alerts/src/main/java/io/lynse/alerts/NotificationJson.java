package io.lynse.alerts;

import tools.jackson.databind.json.JsonMapper;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The request bodies of Alertmanager's API v2 and of its webhook format, version 4. */
final class NotificationJson {
    /**
     * Alertmanager resolves an alert that is not sent again within this time, which must outlast a
     * failover.
     */
    private static final Duration VALIDITY = Duration.ofMinutes(15);

    private static final String NO_END = "0001-01-01T00:00:00Z";

    private NotificationJson() {}

    static byte[] encode(Destination.Kind kind, List<Notification> batch, long nowMillis) {
        Object body =
                switch (kind) {
                    case ALERTMANAGER ->
                            batch.stream()
                                    .map(each ->
                                            alert(
                                                    each,
                                                    time(nowMillis + VALIDITY.toMillis()),
                                                    nowMillis))
                                    .toList();
                    case WEBHOOK -> webhook(batch, nowMillis);
                };
        return JsonMapper.shared().writeValueAsBytes(body);
    }

    /** Alertmanager rejects a start after the end, and ignores a resolution in the future. */
    private static Map<String, Object> alert(
            Notification notification, String firingEnd, long nowMillis) {
        Long end = notification.endMillis();
        var json = new LinkedHashMap<String, Object>();
        json.put("labels", notification.alert().labels());
        json.put("annotations", notification.alert().annotations());
        json.put("startsAt", time(Math.min(notification.alert().sinceMillis(), nowMillis)));
        json.put("endsAt", end == null ? firingEnd : time(Math.min(end, nowMillis)));
        return json;
    }

    private static Map<String, Object> webhook(List<Notification> batch, long nowMillis) {
        var alerts = new ArrayList<Map<String, Object>>();
        var labels = new TreeMap<>(batch.getFirst().alert().labels());
        var annotations = new TreeMap<>(batch.getFirst().alert().annotations());
        for (Notification each : batch) {
            Map<String, Object> alert = alert(each, NO_END, nowMillis);
            alert.put("status", each.resolves() ? "resolved" : "firing");
            alert.put("fingerprint", each.alert().fingerprint());
            alerts.add(alert);
            labels.entrySet().retainAll(each.alert().labels().entrySet());
            annotations.entrySet().retainAll(each.alert().annotations().entrySet());
        }
        var json = new LinkedHashMap<String, Object>();
        json.put("version", "4");
        json.put("receiver", "lynse");
        json.put("status", batch.stream().allMatch(Notification::resolves) ? "resolved" : "firing");
        json.put("commonLabels", labels);
        json.put("commonAnnotations", annotations);
        json.put("alerts", alerts);
        return json;
    }

    private static String time(long millis) {
        return Instant.ofEpochMilli(millis).toString();
    }
}
