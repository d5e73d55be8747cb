package io.lynse.http.routetable;

import static io.lynse.http.routetable.Access.ADMIN;
import static io.lynse.http.routetable.Access.MONITOR;
import static io.lynse.http.routetable.Access.NODE;
import static io.lynse.http.routetable.Access.PUBLIC;
import static io.lynse.http.routetable.Access.READ;
import static io.lynse.http.routetable.Trait.ALL_METHODS;
import static io.lynse.http.routetable.Trait.DURING_RESTORE;
import static io.lynse.http.routetable.Trait.EVERY_NODE;
import static io.lynse.http.routetable.Trait.LEADER_ONLY;

import io.lynse.wire.GrpcWeb;

import java.util.List;
import java.util.Set;

/** The declarations that belong to no handler of this module. Every service has them. */
final class SharedRoutes {

    /**
     * Actuator serves the probes and the metrics. Only processes of the cluster may call an
     * internal path.
     */
    static final List<Route> WITHOUT_HANDLER =
            List.of(
                    Route.get("/healthz", PUBLIC, EVERY_NODE, DURING_RESTORE, ALL_METHODS),
                    Route.get("/readyz", PUBLIC, EVERY_NODE, DURING_RESTORE, ALL_METHODS),
                    Route.get("/metrics", MONITOR, EVERY_NODE, DURING_RESTORE),
                    Route.get("/meters", MONITOR, EVERY_NODE, DURING_RESTORE),
                    new Route(List.of("GET"), RoutePath.regex("/meters/[^/]+"), MONITOR, Set.of()),
                    Route.post(GrpcWeb.PATH + "/{service}/{method}", NODE),
                    new Route(
                            List.of("POST"),
                            RoutePath.regex("/internal/.*"),
                            NODE,
                            Set.of(ALL_METHODS)));

    /**
     * The released routes of coordinators. A service that lacks one still checks its role and
     * audits it, so that a read key gets a 404 and can recognize a standalone node. The table
     * verifies that the handlers agree with this list. A new route needs no entry.
     */
    static final List<Route> OF_COORDINATORS =
            List.of(
                    Route.get("/cluster_info", MONITOR, EVERY_NODE, DURING_RESTORE),
                    Route.get("/coordinator_status", MONITOR, EVERY_NODE, DURING_RESTORE),
                    Route.post("/cluster/restore-status", READ),
                    Route.post("/cluster/add-group", ADMIN),
                    Route.post("/cluster/add-replica", ADMIN),
                    Route.post("/cluster/change-owners", ADMIN),
                    Route.post("/cluster/drain", ADMIN),
                    Route.post("/cluster/force-promote", ADMIN),
                    Route.post("/cluster/forget", ADMIN),
                    Route.post("/cluster/mark-stale", ADMIN),
                    Route.post("/cluster/move", ADMIN),
                    Route.post("/cluster/rebuild", ADMIN),
                    Route.post("/cluster/remove-replica", ADMIN),
                    Route.post("/cluster/restore-group", ADMIN),
                    Route.post("/cluster/resume-uploads", ADMIN),
                    Route.post("/cluster/set-min-active-members", ADMIN),
                    Route.post("/cluster/switchover", ADMIN));

    static final List<PathGroup> GROUPS =
            List.of(
                    PathGroup.of(
                            SharedRoutes::isClusterCommand,
                            LEADER_ONLY,
                            EVERY_NODE,
                            DURING_RESTORE),
                    PathGroup.under("/api/v1/cluster/", EVERY_NODE, DURING_RESTORE),
                    PathGroup.under("/meters/", EVERY_NODE, DURING_RESTORE),
                    PathGroup.under("/internal/", DURING_RESTORE));

    private SharedRoutes() {}

    /** {@code /cluster/_bulk} is an Elasticsearch route of an index named {@code cluster}. */
    private static boolean isClusterCommand(String path) {
        return path.startsWith("/cluster/") && !path.startsWith("/cluster/_");
    }
}
