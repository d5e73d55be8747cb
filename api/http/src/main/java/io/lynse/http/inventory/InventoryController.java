package io.lynse.http.inventory;

import io.lynse.backend.status.CollectionInventory;
import io.lynse.backend.status.CollectionOverview;
import io.lynse.http.auth.Caller;
import io.lynse.http.auth.KeyScope;
import io.lynse.http.error.LogErrors;
import io.lynse.http.logs.LogParameters;
import io.lynse.http.routetable.Access;
import io.lynse.http.routetable.RoutePolicy;
import io.lynse.http.routetable.Trait;
import io.lynse.model.collection.CollectionInfo;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.request.Deadline;

import jakarta.servlet.http.HttpServletRequest;

import org.jspecify.annotations.Nullable;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

import java.time.Duration;
import java.util.ArrayList;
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

        boolean bySize = sortsBySize(parameters);
        KeyScope scope = Caller.scope();
        List<CollectionInfo> allowed =
                inventory.collections().stream().filter(info -> scope.allows(info.name())).toList();
        List<CollectionInfo> matching = allowed.stream().filter(filter::matches).toList();
        if (parameters.flag("unready"))
            matching = inventory.unready(matching, Deadline.after(TIMEOUT));
        var data = new LinkedHashMap<String, Object>();
        if (bySize) {
            Map<CollectionName, Long> sizes =
                    inventory.storedBytes(matching, Deadline.after(TIMEOUT));
            // A collection of unknown size may be the largest, so it comes first.
            Comparator<CollectionName> largestFirst =
                    Comparator.comparingLong(name -> -sizes.getOrDefault(name, Long.MAX_VALUE));
            List<CollectionInfo> page =
                    page(matching, largestFirst.thenComparing(ORDER), offset, limit);
            data.put(
                    "collections",
                    toJson(inventory.describe(page, Deadline.after(TIMEOUT)), sizes));
        } else {
            List<CollectionInfo> page = page(matching, ORDER, offset, limit);
            List<CollectionOverview> overviews = inventory.describe(page, Deadline.after(TIMEOUT));
            // This avoids a second timeout for a group that has just failed to respond.
            List<CollectionInfo> available =
                    overviews.stream()
                            .filter(each -> each.storedRows().isPresent())
                            .map(CollectionOverview::info)
                            .toList();
            data.put(
                    "collections",
                    toJson(overviews, inventory.storedBytes(available, Deadline.after(TIMEOUT))));
        }
        data.put("matching", matching.size());
        data.put("total", allowed.size());
        return Map.of("data", data);
    }

    private static boolean sortsBySize(LogParameters parameters) {
        return switch (parameters.text("sort", "name")) {
            case "name" -> false;
            case "stored_bytes" -> true;
            default -> throw LogErrors.validation("sort must be name or stored_bytes");
        };
    }

    private static List<CollectionInfo> page(
            List<CollectionInfo> all, Comparator<CollectionName> order, long offset, long limit) {
        return all.stream()
                .sorted(Comparator.comparing(CollectionInfo::name, order))
                .skip(offset)
                .limit(limit)
                .toList();
    }

    private static List<Map<String, @Nullable Object>> toJson(
            List<CollectionOverview> overviews, Map<CollectionName, Long> sizes) {
        var entries = new ArrayList<Map<String, @Nullable Object>>();
        for (CollectionOverview overview : overviews) {
            Map<String, @Nullable Object> json = overview.toJson();
            json.put("stored_bytes", sizes.get(overview.info().name()));
            entries.add(json);
        }
        return entries;
    }
}
