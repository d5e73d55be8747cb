package io.lynse.snapshots;

import io.lynse.backend.Backend;
import io.lynse.backend.CatalogOperations;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.collection.AliasAction;
import io.lynse.model.collection.AliasChange;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionInfo;
import io.lynse.model.collection.CollectionName;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Replaces the collections of a database. All are loaded before the first one is switched. A {@link
 * RestoreMarker} exists while the database has both old and new collections. Collections and
 * aliases that clients create during the load are kept.
 */
record DatabaseReplacement(
        Backend backend, CatalogOperations unscoped, BackendCalls calls, String database) {

    void run(Map<CollectionName, CollectionSource> sources, boolean overwrite) {
        CatalogOperations catalog = backend.catalog();
        // The marker must not count against a quota of collections.
        RestoreMarker marker = RestoreMarker.ofDatabase(unscoped, database);
        if (sources.containsKey(marker.name())) {
            throw SnapshotRoot.invalid(
                    "snapshot_path",
                    "the snapshot has a collection with the reserved name "
                            + marker.name().collection());
        }
        catalog.createDatabase(database, false, calls.deadline());
        var replacements = new LinkedHashMap<CollectionName, CollectionReplacement>();
        for (CollectionName name : sources.keySet())
            replacements.put(name, new CollectionReplacement(backend, unscoped, calls, name));
        // The switches detect every creation that this listing misses.
        Set<CollectionId> previous =
                catalog.listCollections(database).stream()
                        .map(CollectionInfo::id)
                        .collect(Collectors.toSet());
        if (!overwrite && !previous.isEmpty()) {
            throw new LynseException(
                    new LynseError.Conflict(
                            "another request has created a collection in the database "
                                    + database
                                    + "; restore under another name"));
        }
        Set<String> aliases = Set.copyOf(catalog.listAliases(database).keySet());
        try {
            replacements.forEach(
                    (name, each) -> each.load(Objects.requireNonNull(sources.get(name))));
            replacements.values().forEach(CollectionReplacement::requireCommittable);
            calls.run((_, deadline) -> marker.create(deadline));
            switchAll(replacements.values(), previous, aliases, marker);
        } catch (RuntimeException failed) {
            replacements.values().forEach(CollectionReplacement::abandon);
            throw failed;
        }
    }

    private void switchAll(
            Collection<CollectionReplacement> replacements,
            Set<CollectionId> previous,
            Set<String> previousAliases,
            RestoreMarker marker) {
        CatalogOperations catalog = backend.catalog();
        try {
            // A snapshot has no aliases, and one of its collections may need the name of an alias.
            for (String alias : catalog.listAliases(database).keySet()) {
                if (!previousAliases.contains(alias)) continue;
                var change = new AliasChange(database, List.of(new AliasAction.Delete(alias)));
                calls.run((_, deadline) -> catalog.changeAliases(change, deadline));
            }
            replacements.forEach(CollectionReplacement::commit);
            for (CollectionInfo old : catalog.listCollections(database)) {
                if (!previous.contains(old.id()) || old.name().equals(marker.name())) continue;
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
