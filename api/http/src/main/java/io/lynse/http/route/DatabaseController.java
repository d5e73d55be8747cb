package io.lynse.http.route;

import io.lynse.backend.CatalogOperations;
import io.lynse.error.LynseException;
import io.lynse.http.auth.Caller;
import io.lynse.http.auth.KeyScope;
import io.lynse.http.codec.JsonObject;
import io.lynse.http.codec.StrictRequest;
import io.lynse.http.routetable.Access;
import io.lynse.http.routetable.RoutePolicy;
import io.lynse.http.routetable.Trait;
import io.lynse.model.collection.Names;
import io.lynse.model.request.Deadline;

import jakarta.servlet.http.HttpServletRequest;

import org.springframework.stereotype.Controller;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;

/** The routes that create, drop and list databases. */
@Controller
final class DatabaseController {

    private static final StrictRequest REPLACEMENT =
            StrictRequest.ofMembers("database_name", "drop_if_exists");

    private final RouteContext context;
    private final CatalogOperations catalog;

    DatabaseController(RouteContext context, CatalogOperations catalog) {
        this.context = context;
        this.catalog = catalog;
    }

    @GetMapping("/list_databases")
    @RoutePolicy(access = Access.ANY, traits = Trait.SCOPED)
    Envelope list() {
        return Envelope.of().with("databases", catalog.listDatabases());
    }

    @PostMapping("/create_database")
    @RoutePolicy(
            access = Access.ANY,
            traits = {Trait.SCOPED, Trait.LEADER_ONLY, Trait.MAY_ACT_AS_ADMIN})
    Envelope create(JsonObject body, HttpServletRequest request, Deadline deadline) {
        String name = body.database();
        boolean dropIfExists = body.flag("drop_if_exists", false);
        // Clients also use this route to open an existing database, which any key may do.
        boolean isAdmin = Caller.scope(Access.ADMIN).allows(KeyScope.Kind.DATABASE, name);
        if (isAdmin || dropIfExists || !catalog.databaseExists(name)) {
            Caller.require(Access.ADMIN, "Creating or replacing a database");
            if (dropIfExists) {
                REPLACEMENT.checkQuery(request.getQueryString());
                body.check(REPLACEMENT);
            }
            catalog.createDatabase(name, dropIfExists, deadline);
            context.audit("create_database", name, null);
        }
        return Envelope.ofDatabase(body.text("database_name")); // echo the untrimmed name
    }

    @PostMapping({"/drop_database", "/delete_database"})
    @RoutePolicy(
            access = Access.ADMIN,
            traits = {Trait.SCOPED, Trait.LEADER_ONLY})
    @Destructive(members = "database_name")
    Envelope drop(JsonObject body, Deadline deadline) {
        String name = body.database();
        catalog.dropDatabase(name, deadline);
        context.audit("drop_database", name, null);
        return Envelope.ofDatabase(body.text("database_name")); // echo the untrimmed name
    }

    /** Checks whether a database exists. An invalid name returns false instead of an error. */
    @PostMapping("/database_exists")
    @RoutePolicy(access = Access.ANY, traits = Trait.SCOPED)
    Envelope exists(JsonObject body) {
        String name = body.text("database_name");
        try {
            return Envelope.ofDatabase(name)
                    .with("exists", catalog.databaseExists(Names.database(name)));
        } catch (LynseException invalidName) {
            return Envelope.ofDatabase(name).with("exists", false);
        }
    }
}
