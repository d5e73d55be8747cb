package io.lynse.http.vector;

import io.lynse.backend.CatalogOperations;
import io.lynse.backend.VectorFieldOperations;
import io.lynse.http.codec.JsonObject;
import io.lynse.http.route.Destructive;
import io.lynse.http.route.Envelope;
import io.lynse.http.route.RequestValues;
import io.lynse.http.route.RouteContext;
import io.lynse.http.routetable.Access;
import io.lynse.http.routetable.RoutePolicy;
import io.lynse.http.routetable.Trait;
import io.lynse.model.attachment.EncodedAttachments;
import io.lynse.model.attachment.RemovedVectors;
import io.lynse.model.attachment.VectorField;
import io.lynse.model.collection.CollectionInfo;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.index.IndexMode;
import io.lynse.model.index.IndexParameters;
import io.lynse.model.request.Deadline;
import io.lynse.model.row.ElementType;

import org.springframework.stereotype.Controller;
import org.springframework.web.bind.annotation.PostMapping;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** The routes that create, remove and list vector fields. */
@Controller
final class VectorFieldController {

    private final RouteContext context;
    private final CatalogOperations catalog;
    private final VectorFieldOperations fields;

    VectorFieldController(
            RouteContext context, CatalogOperations catalog, VectorFieldOperations fields) {
        this.context = context;
        this.catalog = catalog;
        this.fields = fields;
    }

    @PostMapping("/create_vector_field")
    @RoutePolicy(
            access = Access.ADMIN,
            traits = {Trait.SCOPED, Trait.LEADER_ONLY})
    Envelope create(JsonObject body, Deadline deadline) {
        CollectionName name = body.collection();
        String fieldName = VectorFieldRules.name(body.text("field_name"));
        body.require("dim");
        var field =
                new VectorField(
                        fieldName,
                        VectorFieldRules.dimension(body.nonNegativeInt("dim", 0)),
                        RequestValues.elementType(body.textOrNull("dtypes")),
                        VectorFieldRules.mode(
                                body.textOrNull("metric"), body.textOrNull("index_mode")),
                        IndexParameters.NONE,
                        body.flag("multivector", false));
        if (field.multivector()) VectorFieldRules.requireMultivectorMode(field.indexMode());
        VectorFieldRules.requireDimension(field.indexMode(), field.dimension());
        fields.createVectorField(name, field, deadline);
        context.audit("create_vector_field", name);
        return Envelope.of(name).with("field", describe(field));
    }

    @PostMapping("/remove_vector_field")
    @RoutePolicy(
            access = Access.ADMIN,
            traits = {Trait.SCOPED, Trait.LEADER_ONLY})
    @Destructive(
            members = {"database_name", "collection_name", "field_name", "sparse"},
            conditions = "sparse")
    Envelope remove(JsonObject body, Deadline deadline) {
        CollectionName name = body.collection();
        String field = body.text("field_name");
        RemovedVectors removed = body.flag("sparse", false) ? sparse(field) : dense(name, field);
        catalog.updateProperties(
                name, removed.removal().set().values(), removed.obsoleteProperties(), deadline);
        context.audit("remove_vector_field", name);
        return Envelope.of(name).with("field_name", field);
    }

    private static RemovedVectors sparse(String name) {
        if (EncodedAttachments.isStorableName(name)) return RemovedVectors.sparse(name);
        throw RouteContext.invalid(
                "field_name",
                "field_name must have 1 to " + EncodedAttachments.NAME_BYTES_MAX + " bytes");
    }

    private RemovedVectors dense(CollectionName name, String field) {
        if (field.equals(VectorField.DEFAULT_NAME)) return RemovedVectors.main();
        List<VectorField> defined = fields.listVectorFields(name);
        boolean isRetry = RemovedVectors.of(catalog.properties(name)).hasField(field);
        return RemovedVectors.field(isRetry ? field : VectorFieldRules.find(defined, field).name());
    }

    @PostMapping("/list_vector_fields")
    @RoutePolicy(access = Access.READ, traits = Trait.SCOPED)
    Envelope list(JsonObject body) {
        CollectionName name = body.collection();
        CollectionInfo info = catalog.describeCollection(name);
        var described = new ArrayList<Map<String, Object>>();
        described.add(
                describe(
                        VectorField.DEFAULT_NAME,
                        info.dimension(),
                        info.elementType(),
                        Objects.requireNonNullElse(info.indexMode(), IndexMode.DEFAULT)));
        boolean withParameters = body.flag("include_params", false);
        if (withParameters) addParameters(described.getLast(), catalog.indexParameters(name));
        for (VectorField field : fields.listVectorFields(name)) {
            described.add(describe(field));
            if (withParameters) addParameters(described.getLast(), field.parameters());
        }
        if (RemovedVectors.of(catalog.properties(name)).hasMain()) described.removeFirst();
        return Envelope.of(name).with("fields", described);
    }

    private static void addParameters(Map<String, Object> field, IndexParameters parameters) {
        var named = new TreeMap<String, Object>();
        parameters
                .values()
                .forEach((parameter, value) ->
                        named.put(parameter.text(), parameter.isFlag() ? true : value));
        field.put("params", named);
    }

    private static Map<String, Object> describe(VectorField field) {
        Map<String, Object> described =
                describe(field.name(), field.dimension(), field.elementType(), field.indexMode());
        if (field.multivector()) described.put("multivector", true);
        return described;
    }

    private static Map<String, Object> describe(
            String name, int dimension, ElementType elementType, IndexMode mode) {
        return new TreeMap<>(
                Map.of(
                        "dimension",
                        dimension,
                        "dtypes",
                        elementType.text(),
                        "index_mode",
                        mode.text(),
                        "metric",
                        mode.metric().name().toLowerCase(Locale.ROOT),
                        "name",
                        name));
    }
}
