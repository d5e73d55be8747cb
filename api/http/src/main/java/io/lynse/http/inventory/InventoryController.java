package io.lynse.http.inventory;

import io.lynse.backend.status.CollectionInventory;
import io.lynse.backend.status.CollectionOverview;
import io.lynse.http.auth.Caller;
import io.lynse.http.auth.KeyScope;
import io.lynse.http.logs.LogParameters;
import io.lynse.http.routetable.Access;
import io.lynse.http.routetable.RoutePolicy;
import io.lynse.http.routetable.Trait;
import io.lynse.model.collection.CollectionInfo;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.request.Deadline;

import jakarta.servlet.http.HttpServletRequest;

import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Serves {@code /api/v1/collections}. */
@RestController
public final class InventoryController {
    /** A status page must not wait for a failover. */
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private static final Comparator<CollectionName> ORDER =
            Comparator.comparing(CollectionName::database)
                    .thenComparing(CollectionName::collection);

    private final CollectionInventory inventory;

    public InventoryController(CollectionInventory inventory) {
        this.inventory = inventory;
    }

    @GetMapping("/api/v1/collections")
    @RoutePolicy(
            access = Access.READ,
            traits = {Trait.SCOPED, Trait.EVERY_NODE})
    Map<String, Object> collections(HttpServletRequest request) {
        LogParameters parameters = LogParameters.ofQueryString(request);
        CollectionFilter filter = CollectionFilter.of(parameters);
        long offset = parameters.integer("offset", 0, 0, Integer.MAX_VALUE);
        long limit = parameters.integer("limit", Integer.MAX_VALUE, 0, Integer.MAX_VALUE);

        KeyScope scope = Caller.scope();
        List<CollectionInfo> allowed =
                inventory.collections().stream().filter(info -> scope.allows(info.name())).toList();
        List<CollectionInfo> matching = allowed.stream().filter(filter::matches).toList();
        if (parameters.flag("unready"))
            matching = inventory.unready(matching, Deadline.after(TIMEOUT));
        List<CollectionInfo> page =
                matching.stream()
                        .sorted(Comparator.comparing(CollectionInfo::name, ORDER))
                        .skip(offset)
                        .limit(limit)
                        .toList();

        var data = new LinkedHashMap<String, Object>();
        data.put(
                "collections",
                inventory.describe(page, Deadline.after(TIMEOUT)).stream()
                        .map(CollectionOverview::toJson)
                        .toList());
        data.put("matching", matching.size());
        data.put("total", allowed.size());
        return Map.of("data", data);
    }
}
