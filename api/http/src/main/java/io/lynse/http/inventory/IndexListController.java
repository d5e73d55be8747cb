package io.lynse.http.inventory;

import io.lynse.backend.Backend;
import io.lynse.config.settings.QdrantSettings;
import io.lynse.http.codec.JsonObject;
import io.lynse.http.route.Envelope;
import io.lynse.http.routetable.Access;
import io.lynse.http.routetable.RoutePolicy;
import io.lynse.http.routetable.Trait;
import io.lynse.model.attachment.RemovedVectors;
import io.lynse.model.attachment.VectorField;
import io.lynse.model.collection.CollectionInfo;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.index.IndexSummary;
import io.lynse.model.request.Deadline;

import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Controller;
import org.springframework.web.bind.annotation.PostMapping;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Serves {@code /list_indexes}. */
@Controller
public final class IndexListController {
    /** A status page must not wait for a failover. */
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private static final Set<String> VECTOR_KINDS = Set.of("dense", "multivector", "sparse");

    private final Backend backend;
    private final IndexInventory inventory;
    private final @Nullable QdrantSettings qdrant;

    public IndexListController(
            Backend backend, IndexInventory inventory, @Nullable QdrantSettings qdrant) {
        this.backend = backend;
        this.inventory = inventory;
        this.qdrant = qdrant;
    }

    @PostMapping("/list_indexes")
    @RoutePolicy(access = Access.READ, traits = Trait.SCOPED)
    Envelope list(JsonObject body, Deadline deadline) {
        CollectionName name = body.collection();
        // The catalog checks the key's scope.
        CollectionInfo info = backend.catalog().describeCollection(name);
        RemovedVectors removed = RemovedVectors.of(backend.catalog().properties(name));
        Map<String, List<IndexSummary>> groups = inventory.indexes(info, deadline.atMost(TIMEOUT));
        var indexes =
                IndexSummary.sum(List.copyOf(groups.values())).stream()
                        .filter(index -> !isRemoved(index, removed))
                        .map(IndexListController::toJson)
                        .toList();
        var missing =
                groups.entrySet().stream()
                        .filter(group -> group.getValue().isEmpty())
                        .map(Map.Entry::getKey)
                        .toList();
        Integer qdrantPort =
                qdrant != null && qdrant.database().equals(name.database())
                        ? qdrant.httpPort()
                        : null;
        return Envelope.of(name)
                .with("indexes", indexes)
                .with("missing_groups", missing)
                .with("qdrant_port", qdrantPort);
    }

    private static boolean isRemoved(IndexSummary index, RemovedVectors removed) {
        if (!VECTOR_KINDS.contains(index.kind())) return false;
        if (index.kind().equals("sparse")) return removed.hasSparse(index.name());
        return index.name().equals(VectorField.DEFAULT_NAME)
                ? removed.hasMain()
                : removed.hasField(index.name());
    }

    private static Map<String, @Nullable Object> toJson(IndexSummary index) {
        boolean isVector = VECTOR_KINDS.contains(index.kind());
        var json = new LinkedHashMap<String, @Nullable Object>();
        json.put("kind", index.kind());
        json.put("name", index.name());
        json.put("dim", index.dimension() == 0 ? null : index.dimension());
        json.put("vectors", isVector ? index.stored().vectors() : null);
        json.put("vector_bytes", isVector ? index.stored().bytes() : null);
        json.put("estimated", index.stored().estimated());
        json.put("index_mode", index.mode().isEmpty() ? null : index.mode());
        json.put("state", index.progress().state().text());
        json.put("indexed_rows", index.progress().indexedRows());
        json.put("index_bytes", index.progress().bytes());
        return json;
    }
}
