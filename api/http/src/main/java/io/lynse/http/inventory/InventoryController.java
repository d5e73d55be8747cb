package io.lynse.http.inventory;

import io.lynse.http.auth.Caller;
import io.lynse.http.auth.KeyScope;
import io.lynse.http.routetable.Access;
import io.lynse.http.routetable.RoutePolicy;
import io.lynse.http.routetable.Trait;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.request.Deadline;

import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

import java.time.Duration;
import java.util.Comparator;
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
    Map<String, Object> collections() {
        KeyScope scope = Caller.scope();
        var collections =
                inventory.list(Deadline.after(TIMEOUT)).stream()
                        .filter(overview -> scope.allows(overview.info().name()))
                        .sorted(Comparator.comparing(overview -> overview.info().name(), ORDER))
                        .map(CollectionOverview::toJson)
                        .toList();
        return Map.of("data", Map.of("collections", collections));
    }
}
