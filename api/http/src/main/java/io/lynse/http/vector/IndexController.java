package io.lynse.http.vector;

import io.lynse.backend.CatalogOperations;
import io.lynse.backend.MaintenanceOperations;
import io.lynse.backend.VectorFieldOperations;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.http.codec.JsonObject;
import io.lynse.http.route.Envelope;
import io.lynse.http.route.RouteContext;
import io.lynse.http.routetable.Access;
import io.lynse.http.routetable.RoutePolicy;
import io.lynse.http.routetable.Trait;
import io.lynse.model.attachment.VectorField;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.index.IndexMode;
import io.lynse.model.index.IndexParameter;
import io.lynse.model.index.IndexParameters;
import io.lynse.model.request.Deadline;

import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Controller;
import org.springframework.web.bind.annotation.PostMapping;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/** The routes that build and remove indexes. */
@Controller
final class IndexController {

    private final RouteContext context;
    private final CatalogOperations catalog;
    private final MaintenanceOperations maintenance;
    private final VectorFieldOperations fields;

    IndexController(
            RouteContext context,
            CatalogOperations catalog,
            MaintenanceOperations maintenance,
            VectorFieldOperations fields) {
        this.context = context;
        this.catalog = catalog;
        this.maintenance = maintenance;
        this.fields = fields;
    }

    @PostMapping("/build_index")
    @RoutePolicy(
            access = Access.ADMIN,
            traits = {Trait.SCOPED, Trait.LEADER_ONLY})
    Envelope build(JsonObject body, Deadline deadline) {
        CollectionName name = body.collection();
        String text =
                Objects.requireNonNullElse(body.textOrNull("index_mode"), IndexMode.DEFAULT.text());
        IndexMode mode = VectorFieldRules.mode(text);
        IndexParameters parameters = IndexParameters.of(mode, requestedParameters(body));
        requireDimension(mode, name);
        maintenance.setIndex(name, mode, parameters, deadline);
        context.audit("build_index", name);
        return echo(body, text);
    }

    /**
     * Leaves a missing collection to the backend, because a group member must instead refer the
     * client to its coordinator.
     */
    private void requireDimension(IndexMode mode, CollectionName name) {
        try {
            VectorFieldRules.requireDimension(mode, catalog.describeCollection(name).dimension());
        } catch (LynseException failure) {
            if (!(failure.error() instanceof LynseError.NotFound)) throw failure;
        }
    }

    @PostMapping("/build_vector_field_index")
    @RoutePolicy(
            access = Access.ADMIN,
            traits = {Trait.SCOPED, Trait.LEADER_ONLY})
    Envelope buildForField(JsonObject body, Deadline deadline) {
        CollectionName name = body.collection();
        String field = body.text("field_name");
        if (field.equals(VectorField.DEFAULT_NAME))
            return build(body, deadline).with("field_name", field);
        String text =
                Objects.requireNonNullElse(body.textOrNull("index_mode"), IndexMode.DEFAULT.text());
        IndexMode mode = VectorFieldRules.mode(text);
        IndexParameters parameters = IndexParameters.of(mode, requestedParameters(body));
        VectorFieldRules.requireDimension(mode, find(name, field).dimension());
        fields.setVectorFieldIndex(name, field, mode, parameters, deadline);
        context.audit("build_vector_field_index", name);
        return echo(body, text).with("field_name", field);
    }

    private static Envelope echo(JsonObject body, String mode) {
        return Envelope.of(body.collection())
                .with("index_mode", mode)
                .with("n_clusters", body.raw("n_clusters"))
                .with("params", body.raw("params"));
    }

    /** Resets a field to an exact scan. Unlike the main vector, a named field keeps its metric. */
    @PostMapping("/remove_vector_field_index")
    @RoutePolicy(
            access = Access.ADMIN,
            traits = {Trait.SCOPED, Trait.LEADER_ONLY})
    Envelope removeForField(JsonObject body, Deadline deadline) {
        CollectionName name = body.collection();
        String field = body.text("field_name");
        if (field.equals(VectorField.DEFAULT_NAME))
            return remove(body, deadline).with("field_name", field);
        fields.setVectorFieldIndex(
                name,
                field,
                IndexMode.flat(find(name, field).metric()),
                IndexParameters.NONE,
                deadline);
        context.audit("remove_vector_field_index", name);
        return Envelope.of(name).with("field_name", field);
    }

    private VectorField find(CollectionName name, String field) {
        return VectorFieldRules.find(fields.listVectorFields(name), VectorFieldRules.name(field));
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

    @PostMapping("/remove_index")
    @RoutePolicy(
            access = Access.ADMIN,
            traits = {Trait.SCOPED, Trait.LEADER_ONLY})
    Envelope remove(JsonObject body, Deadline deadline) {
        CollectionName name = body.collection();
        maintenance.setIndex(name, null, IndexParameters.NONE, deadline);
        context.audit("remove_index", name);
        return Envelope.of(name);
    }
}
