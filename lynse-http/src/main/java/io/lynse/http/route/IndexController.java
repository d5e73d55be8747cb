package io.lynse.http.route;

import io.lynse.error.LynseException;
import io.lynse.http.backend.MaintenanceOperations;
import io.lynse.http.codec.JsonObject;
import io.lynse.model.CollectionName;
import io.lynse.model.Deadline;
import io.lynse.model.index.IndexMode;
import io.lynse.model.index.IndexParameter;
import io.lynse.model.index.IndexParameters;

import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Controller;
import org.springframework.web.bind.annotation.PostMapping;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

/** The routes that build and remove indexes. */
@Controller
final class IndexController {

    private final RouteContext context;
    private final MaintenanceOperations maintenance;

    IndexController(RouteContext context, MaintenanceOperations maintenance) {
        this.context = context;
        this.maintenance = maintenance;
    }

    @PostMapping("/build_index")
    Envelope build(JsonObject body, Deadline deadline) {
        CollectionName name = body.collection();
        String requestedMode = body.textOrNull("index_mode");
        String text = requestedMode == null ? IndexMode.DEFAULT.text() : requestedMode;
        IndexMode mode = IndexMode.parse(text).orElseThrow(() -> invalidMode(text));
        IndexParameters parameters = IndexParameters.of(mode, requestedParameters(body));
        maintenance.setIndex(name, mode, parameters, deadline);
        context.audit("build_index", name);
        return Envelope.of(name)
                .with("index_mode", text)
                .with("n_clusters", body.raw("n_clusters"))
                .with("params", body.raw("params"));
    }

    /**
     * Returns the index parameters by name. For older servers, the client also sends {@code
     * n_clusters} outside {@code params}.
     */
    private static Map<String, @Nullable Object> requestedParameters(JsonObject body) {
        var requested = new HashMap<String, @Nullable Object>();
        int clusters = body.nonNegativeInt("n_clusters", 0);
        if (clusters > 0) requested.put(IndexParameter.N_CLUSTERS.text(), clusters);
        Map<String, @Nullable Object> parameters = body.objectOrNull("params");
        if (parameters != null) requested.putAll(parameters);
        return requested;
    }

    private static LynseException invalidMode(String text) {
        String reason =
                knownFamily(text) ? "unsupported index/metric combination" : "unknown index type";
        return RouteContext.invalid(
                "index_mode", "Invalid argument: " + reason + " '" + text + "'");
    }

    private static boolean knownFamily(String text) {
        String family = text.strip().toUpperCase(Locale.ROOT).split("-", 2)[0];
        return Arrays.stream(IndexMode.Family.values())
                .anyMatch(known -> known.name().equals(family));
    }

    @PostMapping("/remove_index")
    Envelope remove(JsonObject body, Deadline deadline) {
        CollectionName name = body.collection();
        maintenance.setIndex(name, null, IndexParameters.NONE, deadline);
        context.audit("remove_index", name);
        return Envelope.of(name);
    }
}
