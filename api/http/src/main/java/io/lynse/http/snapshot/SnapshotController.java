package io.lynse.http.snapshot;

import io.lynse.http.auth.Caller;
import io.lynse.http.auth.KeyScope;
import io.lynse.http.codec.JsonObject;
import io.lynse.http.quota.StorageQuotas;
import io.lynse.http.route.Destructive;
import io.lynse.http.route.Envelope;
import io.lynse.http.route.RouteContext;
import io.lynse.http.routetable.Access;
import io.lynse.http.routetable.RoutePolicy;
import io.lynse.http.routetable.Trait;
import io.lynse.model.collection.CollectionName;
import io.lynse.snapshots.SnapshotLocation;
import io.lynse.snapshots.SnapshotRoot;
import io.lynse.snapshots.SnapshotService;

import org.springframework.stereotype.Controller;
import org.springframework.web.bind.annotation.PostMapping;

import java.util.List;

/**
 * The routes that snapshot, restore, export and import. Each responds when its work is complete.
 */
@Controller
final class SnapshotController {
    private final RouteContext context;
    private final SnapshotRoot root;
    private final SnapshotService service;
    private final StorageQuotas quotas;

    SnapshotController(
            RouteContext context,
            SnapshotRoot root,
            SnapshotService service,
            StorageQuotas quotas) {
        this.quotas = quotas;
        this.context = context;
        this.root = root;
        this.service = service;
    }

    @PostMapping("/snapshot_collection")
    @RoutePolicy(
            access = Access.ADMIN,
            traits = {Trait.SCOPED, Trait.LEADER_ONLY, Trait.LONG_RUNNING})
    Envelope snapshotCollection(JsonObject body) {
        CollectionName name = body.collection();
        SnapshotLocation target = root(name).locate("snapshot", body.text("snapshot_path"));
        service.snapshotCollection(name, withinQuota(target));
        context.audit("snapshot_collection", name.database(), name.collection());
        return Envelope.of(name).with(target.field(), target.given());
    }

    @PostMapping("/restore_collection")
    @RoutePolicy(
            access = Access.ADMIN,
            traits = {Trait.SCOPED, Trait.LEADER_ONLY, Trait.LONG_RUNNING})
    @Destructive(members = {"database_name", "collection_name", "snapshot_path", "overwrite"})
    Envelope restoreCollection(JsonObject body) {
        CollectionName name = body.unresolvedCollection();
        SnapshotLocation source = root(name).locate("snapshot", body.text("snapshot_path"));
        service.restoreCollection(name, source, body.flag("overwrite", false));
        context.audit("restore_collection", name.database(), name.collection());
        return Envelope.of(name).with(source.field(), source.given());
    }

    @PostMapping("/export_collection")
    @RoutePolicy(
            access = Access.ADMIN,
            traits = {Trait.SCOPED, Trait.LEADER_ONLY, Trait.LONG_RUNNING})
    Envelope exportCollection(JsonObject body) {
        CollectionName name = body.collection();
        SnapshotLocation target = root(name).locate("export", body.text("export_path"));
        service.exportCollection(name, withinQuota(target));
        context.audit("export_collection", name.database(), name.collection());
        return Envelope.of(name).with(target.field(), target.given());
    }

    @PostMapping("/import_collection")
    @RoutePolicy(
            access = Access.ADMIN,
            traits = {Trait.SCOPED, Trait.LEADER_ONLY, Trait.LONG_RUNNING})
    @Destructive(members = {"database_name", "collection_name", "export_path", "overwrite"})
    Envelope importCollection(JsonObject body) {
        CollectionName name = body.unresolvedCollection();
        SnapshotLocation source = root(name).locate("export", body.text("export_path"));
        service.importCollection(name, source, body.flag("overwrite", false));
        context.audit("import_collection", name.database(), name.collection());
        return Envelope.of(name).with(source.field(), source.given());
    }

    @PostMapping("/snapshot_database")
    @RoutePolicy(
            access = Access.ADMIN,
            traits = {Trait.SCOPED, Trait.LEADER_ONLY, Trait.LONG_RUNNING})
    Envelope snapshotDatabase(JsonObject body) {
        String name = body.database();
        SnapshotLocation target = root(name).locate("snapshot", body.text("snapshot_path"));
        List<String> omitted = service.omittedAliases(name);
        service.snapshotDatabase(name, withinQuota(target));
        context.audit("snapshot_database", name, null);
        Envelope envelope = Envelope.ofDatabase(name).with(target.field(), target.given());
        return omitted.isEmpty() ? envelope : envelope.with("omitted_aliases", omitted);
    }

    @PostMapping("/restore_database")
    @RoutePolicy(
            access = Access.ADMIN,
            traits = {Trait.SCOPED, Trait.LEADER_ONLY, Trait.LONG_RUNNING})
    @Destructive(members = {"database_name", "snapshot_path", "overwrite"})
    Envelope restoreDatabase(JsonObject body) {
        String name = body.database();
        SnapshotLocation source = root(name).locate("snapshot", body.text("snapshot_path"));
        service.restoreDatabase(name, source, body.flag("overwrite", false));
        context.audit("restore_database", name, null);
        return Envelope.ofDatabase(name).with(source.field(), source.given());
    }

    private SnapshotLocation withinQuota(SnapshotLocation target) {
        return target.withGuard(quotas.guard(target.root().owner()));
    }

    /** A limited key could otherwise restore the snapshot of another database into its own. */
    private SnapshotRoot root(String database) {
        KeyScope scope = Caller.scope();
        scope.requireWholeDatabase(database);
        return scope.isLimited() ? root.forLimitedKeys(database) : root;
    }

    private SnapshotRoot root(CollectionName name) {
        KeyScope scope = Caller.scope();
        scope.require(name);
        return scope.allowsWholeDatabase(name.database())
                ? root(name.database())
                : root.forLimitedKeys(name);
    }
}
