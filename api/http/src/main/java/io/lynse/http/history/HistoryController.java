package io.lynse.http.history;

import io.lynse.http.logs.LogParameters;
import io.lynse.http.routetable.Access;
import io.lynse.http.routetable.RoutePolicy;

import jakarta.servlet.http.HttpServletRequest;

import org.jspecify.annotations.Nullable;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/** Serves {@code /api/v1/cluster/events} and {@code /api/v1/cluster/activity}. */
@RestController
public final class HistoryController {
    private static final int DEFAULT_LIMIT = 100;

    private final EventHistory events;
    private final ActivityHistory activity;

    public HistoryController(EventHistory events, ActivityHistory activity) {
        this.events = events;
        this.activity = activity;
    }

    @GetMapping("/api/v1/cluster/events")
    @RoutePolicy(access = Access.MONITOR)
    Map<String, Object> events(HttpServletRequest request) {
        LogParameters parameters = LogParameters.ofQueryString(request);
        int limit = (int) parameters.integer("limit", DEFAULT_LIMIT, 1, EventHistory.EVENTS_MAX);
        long after = parameters.integer("after", -1, 0, Long.MAX_VALUE);
        EventHistory.Excerpt excerpt =
                after < 0 ? events.newest(limit) : events.after(after, limit);
        var data = new LinkedHashMap<String, Object>();
        data.put("events", excerpt.events().stream().map(HistoryController::eventJson).toList());
        data.put("last_seq", excerpt.lastSeq());
        data.put("since", events.since().toString());
        data.put("observer", events.observer());
        return Map.of("data", data);
    }

    @GetMapping("/api/v1/cluster/activity")
    @RoutePolicy(access = Access.MONITOR)
    Map<String, Object> activity(HttpServletRequest request) {
        long since = LogParameters.ofQueryString(request).integer("since", 0, 0, Long.MAX_VALUE);
        var data = new LinkedHashMap<String, Object>();
        data.put("observer", events.observer());
        data.put("interval_seconds", ActivityHistory.INTERVAL.toSeconds());
        data.put("samples", activity.after(since).stream().map(ActivitySample::toJson).toList());
        return Map.of("data", data);
    }

    private static Map<String, @Nullable Object> eventJson(EventHistory.Numbered numbered) {
        ClusterEvent event = numbered.event();
        var json = new LinkedHashMap<String, @Nullable Object>();
        json.put("seq", numbered.seq());
        json.put("time", numbered.time().toString());
        json.put("type", event.type().name().toLowerCase(Locale.ROOT));
        json.put("severity", event.type().severity().name().toLowerCase(Locale.ROOT));
        json.put("group", event.group());
        json.put("node", event.node());
        json.put("message", event.message());
        return json;
    }
}
