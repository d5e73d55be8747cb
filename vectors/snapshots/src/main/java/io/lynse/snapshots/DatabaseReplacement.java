package io.lynse.snapshots;

import io.lynse.backend.Backend;
import io.lynse.backend.CatalogOperations;
import io.lynse.error.LynseException;
import io.lynse.model.AliasAction;
import io.lynse.model.AliasChange;
import io.lynse.model.CollectionInfo;
import io.lynse.model.CollectionName;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Replaces the collections of a database. All are loaded before the first one is switched. A {@link
 * RestoreMarker} exists while the database has both old and new collections.
 */
record DatabaseReplacement(
        Backend backend, CatalogOperations unscoped, BackendCalls calls, String database) {

    void run(Map<CollectionName, CollectionSource> sources) {
        CatalogOperations catalog = backend.catalog();
        RestoreMarker marker = RestoreMarker.ofDatabase(catalog, database);
        if (sources.containsKey(marker.name())) {
            throw SnapshotRoot.invalid(
                    "snapshot_path",
                    "the snapshot has a collection with the reserved name "
                            + marker.name().collection());
        }
        catalog.createDatabase(database, false, calls.deadline());
        var replacements = new ArrayList<CollectionReplacement>();
        try {
            sources.forEach(
                    (name, source) -> {
                        var replacement = new CollectionReplacement(backend, unscoped, calls, name);
                        replacement.load(source);
                        replacements.add(replacement);
                    });
            calls.run((_, deadline) -> marker.create(deadline));
            switchAll(replacements, sources.keySet(), marker);
        } catch (RuntimeException failed) {
            replacements.forEach(CollectionReplacement::abandon);
            throw failed;
        }
    }

    private void switchAll(
            List<CollectionReplacement> replacements,
            Set<CollectionName> kept,
            RestoreMarker marker) {
        CatalogOperations catalog = backend.catalog();
        try {
            // A snapshot has no aliases, and one of its collections may need the name of an alias.
            for (String alias : catalog.listAliases(database).keySet()) {
                var change = new AliasChange(database, List.of(new AliasAction.Delete(alias)));
                calls.run((_, deadline) -> catalog.changeAliases(change, deadline));
            }
            replacements.forEach(CollectionReplacement::commit);
            for (CollectionInfo old : catalog.listCollections(database)) {
                if (kept.contains(old.name()) || old.name().equals(marker.name())) continue;
                calls.run((_, deadline) -> catalog.dropCollection(old.name(), deadline));
            }
            calls.run((_, deadline) -> marker.remove(deadline));
        } catch (LynseException failed) {
            throw failed.afterCompletedStep(
                    "the database may have both previous and restored collections, as the"
                            + " collection "
                            + marker.name()
                            + " shows; a restore with overwrite replaces all of them");
        }
    }
}
