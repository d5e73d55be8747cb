package io.lynse.http.route;

import io.lynse.backend.CatalogOperations;
import io.lynse.http.codec.JsonObject;
import io.lynse.http.routetable.Access;
import io.lynse.http.routetable.RoutePolicy;
import io.lynse.http.routetable.Trait;
import io.lynse.model.collection.AliasAction;
import io.lynse.model.collection.AliasChange;
import io.lynse.model.request.Deadline;

import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Controller;
import org.springframework.web.bind.annotation.PostMapping;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The routes that list and change the aliases of collections. */
@Controller
final class AliasController {

    private static final String ACTION = "action";
    private static final String ALIAS = "alias_name";
    private static final String COLLECTION = "collection_name";
    private static final String NEW_ALIAS = "new_alias_name";

    private final RouteContext context;
    private final CatalogOperations catalog;

    AliasController(RouteContext context, CatalogOperations catalog) {
        this.context = context;
        this.catalog = catalog;
    }

    @PostMapping("/list_aliases")
    @RoutePolicy(access = Access.READ, traits = Trait.SCOPED)
    Envelope list(JsonObject body) {
        body.allowOnly("database_name");
        String database = body.database();
        return Envelope.ofDatabase(database).with("aliases", catalog.listAliases(database));
    }

    @PostMapping("/change_aliases")
    @RoutePolicy(
            access = Access.ADMIN,
            traits = {Trait.SCOPED, Trait.LEADER_ONLY})
    Envelope change(JsonObject body, Deadline deadline) {
        body.allowOnly("database_name", "actions");
        String database = body.database();
        body.require("actions");
        if (!(body.raw("actions") instanceof List<?> given))
            throw RouteContext.invalid("actions", "actions must be a list");
        var actions = new ArrayList<AliasAction>();
        for (Object each : given) actions.add(action("actions[" + actions.size() + "]", each));
        catalog.changeAliases(new AliasChange(database, actions), deadline);
        context.audit("change_aliases", database, null);
        return Envelope.ofDatabase(database);
    }

    private static AliasAction action(String location, @Nullable Object value) {
        if (!(value instanceof Map<?, ?> fields))
            throw RouteContext.invalid(location, location + " must be an object");
        String kind = text(location, fields, ACTION);
        String alias = text(location, fields, ALIAS);
        return switch (kind) {
            case "create" -> {
                allowOnly(location, fields, ACTION, ALIAS, COLLECTION);
                yield new AliasAction.Create(alias, text(location, fields, COLLECTION));
            }
            case "delete" -> {
                allowOnly(location, fields, ACTION, ALIAS);
                yield new AliasAction.Delete(alias);
            }
            case "rename" -> {
                allowOnly(location, fields, ACTION, ALIAS, NEW_ALIAS);
                yield new AliasAction.Rename(alias, text(location, fields, NEW_ALIAS));
            }
            default ->
                    throw RouteContext.invalid(
                            location + ".action",
                            location + ".action must be create, delete or rename");
        };
    }

    private static String text(String location, Map<?, ?> fields, String key) {
        if (fields.get(key) instanceof String text) return text;
        String field = location + "." + key;
        throw RouteContext.invalid(field, field + " is required and must be a string");
    }

    private static void allowOnly(String location, Map<?, ?> fields, String... keys) {
        if (Set.of(keys).containsAll(fields.keySet())) return;
        throw RouteContext.invalid(
                location, location + " may only have the fields " + String.join(", ", keys));
    }
}
