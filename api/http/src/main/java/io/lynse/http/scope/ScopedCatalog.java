package io.lynse.http.scope;

import io.lynse.backend.CatalogOperations;
import io.lynse.http.auth.KeyScope;
import io.lynse.http.error.ErrorCodes;
import io.lynse.http.error.HttpRejection;
import io.lynse.model.collection.AliasAction;
import io.lynse.model.collection.AliasChange;
import io.lynse.model.collection.CollectionInfo;
import io.lynse.model.collection.CollectionName;
import io.lynse.snapshots.RestoreMarker;

import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The names that a limited key can see and use.
 *
 * <p>An alias is in the scope only if both its own name and its collection are. The check of a name
 * precedes every lookup, so no response shows whether a name outside the scope exists.
 */
record ScopedCatalog(CatalogOperations all, KeyScope scope) {
    List<String> listDatabases() {
        return all.listDatabases().stream()
                .filter(name -> scope.allows(KeyScope.Kind.DATABASE, name))
                .toList();
    }

    List<CollectionInfo> listCollections(String database) {
        return all.listCollections(database).stream()
                .filter(info -> scope.allows(info.name()))
                .toList();
    }

    SortedMap<String, String> listAliases(String database) {
        var visible = new TreeMap<String, String>();
        all.listAliases(database)
                .forEach(
                        (alias, collection) -> {
                            if (scope.allows(new CollectionName(database, alias))
                                    && scope.allows(new CollectionName(database, collection)))
                                visible.put(alias, collection);
                        });
        return visible;
    }

    CollectionName resolve(CollectionName name) {
        scope.require(name);
        CollectionName collection = all.resolve(name);
        if (scope.allows(collection)) return collection;
        throw new HttpRejection(
                403,
                ErrorCodes.FORBIDDEN,
                "The alias '%s' points to a collection to which the API key has no access. Use another key."
                        .formatted(name.collection()));
    }

    /** A coordinator also accepts an alias where it expects a collection's own name. */
    void require(CollectionName name) {
        if (scope.limitsCollections()) {
            CollectionName _ = resolve(name);
        } else {
            scope.require(name);
        }
    }

    /** A restore creates the aliases that its marker lists, without a check of their names. */
    void requireSettable(CollectionName name, Set<?> properties) {
        if (!scope.limitsCollections() || !RestoreMarker.recordsAliases(resolve(name), properties))
            return;
        throw new HttpRejection(
                403,
                ErrorCodes.FORBIDDEN,
                "The property 'aliases' of '%s' is reserved for restores. Use a key without collections=."
                        .formatted(name.collection()));
    }

    /** Checks every name of the change, and the collections to which its aliases point before. */
    void require(AliasChange change) {
        change.actions().stream()
                .flatMap(action -> namesOf(action).stream())
                .distinct()
                .forEach(name -> require(new CollectionName(change.database(), name)));
    }

    private static List<String> namesOf(AliasAction action) {
        return switch (action) {
            case AliasAction.Create(String alias, String collection) -> List.of(alias, collection);
            case AliasAction.Delete(String alias) -> List.of(alias);
            case AliasAction.Rename(String alias, String newAlias) -> List.of(alias, newAlias);
        };
    }
}
