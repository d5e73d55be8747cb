package io.lynse.http.scope;

import static io.lynse.http.auth.Caller.scope;

import io.lynse.backend.CatalogOperations;
import io.lynse.backend.status.DefinitionSizes;
import io.lynse.http.auth.Caller;
import io.lynse.http.auth.KeyScope;
import io.lynse.http.error.ErrorCodes;
import io.lynse.http.error.HttpRejection;
import io.lynse.http.quota.StorageQuotas;
import io.lynse.model.collection.AliasAction;
import io.lynse.model.collection.AliasChange;
import io.lynse.model.collection.CollectionDefinition;
import io.lynse.model.collection.CollectionInfo;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.collection.CollectionSpec;
import io.lynse.model.collection.CollectionSwitch;
import io.lynse.model.index.IndexParameters;
import io.lynse.model.request.Deadline;
import io.lynse.model.version.FormatLevel;
import io.lynse.snapshots.RestoreMarker;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/**
 * Limits the catalog to the names that the current caller can see and use.
 *
 * <p>An alias is in the scope only if both its own name and its collection are. The check of a name
 * precedes every lookup, so no response shows whether a name outside the scope exists.
 */
record ScopedCatalog(CatalogOperations all, StorageQuotas quotas) implements CatalogOperations {
    @Override
    public List<String> listDatabases() {
        return all.listDatabases().stream()
                .filter(name -> scope().allows(KeyScope.Kind.DATABASE, name))
                .toList();
    }

    @Override
    public boolean databaseExists(String database) {
        scope().require(KeyScope.Kind.DATABASE, database);
        return all.databaseExists(database);
    }

    @Override
    public void createDatabase(String database, boolean dropIfExists, Deadline deadline) {
        scope().require(KeyScope.Kind.DATABASE, database);
        if (dropIfExists) scope().requireWholeDatabase(database);
        quotas.createDatabase(
                database,
                () -> all.databaseExists(database) ? 0 : DefinitionSizes.ofName(database),
                () -> all.createDatabase(database, dropIfExists, deadline));
    }

    @Override
    public void dropDatabase(String database, Deadline deadline) {
        scope().requireWholeDatabase(database);
        all.dropDatabase(database, deadline);
    }

    @Override
    public List<CollectionInfo> listCollections(String database) {
        scope().require(KeyScope.Kind.DATABASE, database);
        return all.listCollections(database).stream()
                .filter(info -> scope().allows(info.name()))
                .toList();
    }

    @Override
    public boolean collectionExists(CollectionName name) {
        return all.collectionExists(allowed(name));
    }

    @Override
    public CollectionInfo openCollection(
            CollectionName name, CollectionSpec spec, boolean dropIfExists, Deadline deadline) {
        CollectionName checked = allowed(name);
        return quotas.create(
                () -> all.resolve(checked),
                dropIfExists,
                () ->
                        quotas.define(
                                () -> name,
                                () -> growthOfOpening(name, spec, dropIfExists),
                                () -> all.openCollection(name, spec, dropIfExists, deadline)));
    }

    private long growthOfOpening(CollectionName name, CollectionSpec spec, boolean replaces) {
        long bytes = DefinitionSizes.ofCollection(name, spec.description(), Map.of(), List.of());
        if (!exists(name)) return bytes;
        if (!replaces) return 0;
        // A replacement without a description also works if the collection cannot be described.
        long added = DefinitionSizes.ofText(spec.description());
        return added == 0 ? 0 : added - descriptionBytes(name);
    }

    private boolean exists(CollectionName name) {
        return all.databaseExists(name.database()) && all.collectionExists(name);
    }

    private long descriptionBytes(CollectionName name) {
        return DefinitionSizes.ofText(all.describeCollection(name).description());
    }

    @Override
    public CollectionInfo describeCollection(CollectionName name) {
        return all.describeCollection(allowed(name));
    }

    @Override
    public IndexParameters indexParameters(CollectionName name) {
        return all.indexParameters(allowed(name));
    }

    @Override
    public void dropCollection(CollectionName name, Deadline deadline) {
        all.dropCollection(allowed(name), deadline);
    }

    @Override
    public void switchCollection(CollectionSwitch change, Deadline deadline) {
        requireUnlimitedKey();
        all.switchCollection(change, deadline);
    }

    @Override
    public void abandonLoad(CollectionName hidden, Deadline deadline) {
        all.abandonLoad(allowed(hidden), deadline);
    }

    @Override
    public List<CollectionName> listLoads() {
        requireUnlimitedKey();
        return all.listLoads();
    }

    @Override
    public void updateDescription(CollectionName name, String description, Deadline deadline) {
        CollectionName checked = allowed(name);
        quotas.redefine(
                () -> all.resolve(checked),
                () -> DefinitionSizes.ofText(description) - descriptionBytes(name),
                () -> all.updateDescription(name, description, deadline));
    }

    @Override
    public CollectionInfo createCollection(
            CollectionName name, CollectionDefinition definition, Deadline deadline) {
        requireSettable(allowed(name), definition.properties().keySet());
        LongSupplier growth =
                () ->
                        exists(name)
                                ? 0
                                : DefinitionSizes.ofCollection(
                                        name,
                                        definition.spec().description(),
                                        definition.properties(),
                                        definition.vectorFields());
        return quotas.create(
                () -> all.resolve(name),
                false,
                () ->
                        quotas.define(
                                () -> name,
                                growth,
                                () -> all.createCollection(name, definition, deadline)));
    }

    @Override
    public SortedMap<String, String> properties(CollectionName name) {
        return all.properties(allowed(name));
    }

    @Override
    public void updateProperties(
            CollectionName name, Map<String, String> set, List<String> remove, Deadline deadline) {
        requireSettable(allowed(name), set.keySet());
        quotas.redefine(
                () -> all.resolve(name),
                () -> growthOfProperties(name, set, remove),
                () -> all.updateProperties(name, set, remove, deadline));
    }

    private long growthOfProperties(
            CollectionName name, Map<String, String> set, List<String> remove) {
        Map<String, String> before = all.properties(name);
        var after = new TreeMap<>(before);
        remove.forEach(after::remove);
        after.putAll(set);
        return DefinitionSizes.ofProperties(after) - DefinitionSizes.ofProperties(before);
    }

    @Override
    public void requirePropertySupport(Deadline deadline) {
        all.requirePropertySupport(deadline);
    }

    @Override
    public void requireFormatLevel(FormatLevel level, Deadline deadline) {
        all.requireFormatLevel(level, deadline);
    }

    @Override
    public int enabledFormatLevel() {
        return all.enabledFormatLevel();
    }

    @Override
    public int shardCount(CollectionName name) {
        return all.shardCount(allowed(name));
    }

    @Override
    public int shardsMax() {
        return all.shardsMax();
    }

    @Override
    public void refresh() {
        all.refresh();
    }

    @Override
    public SortedMap<String, String> listAliases(String database) {
        if (!scope().isLimited()) return all.listAliases(database);
        scope().require(KeyScope.Kind.DATABASE, database);
        var visible = new TreeMap<String, String>();
        all.listAliases(database)
                .forEach((alias, collection) -> {
                    if (scope().allows(new CollectionName(database, alias))
                            && scope().allows(new CollectionName(database, collection)))
                        visible.put(alias, collection);
                });
        return visible;
    }

    @Override
    public void changeAliases(AliasChange change, Deadline deadline) {
        if (scope().isLimited()) require(change);
        quotas.changeAliases(
                () -> growthOfAliases(change), () -> all.changeAliases(change, deadline));
    }

    /** Returns the growth by collection. A change that only moves or shortens aliases has none. */
    private Map<CollectionName, Long> growthOfAliases(AliasChange change) {
        Map<String, String> before = all.listAliases(change.database());
        Map<String, String> after = change.applyTo(before);
        var growth = new HashMap<CollectionName, Long>();
        if (DefinitionSizes.ofNames(after.keySet()) <= DefinitionSizes.ofNames(before.keySet()))
            return growth;
        after.forEach((alias, collection) -> {
            if (!before.containsKey(alias))
                growth.merge(
                        new CollectionName(change.database(), collection),
                        DefinitionSizes.ofName(alias),
                        Long::sum);
        });
        return growth;
    }

    @Override
    public CollectionName resolve(CollectionName name) {
        Caller.uses(name);
        scope().require(name);
        CollectionName collection = all.resolve(name);
        if (scope().allows(collection)) return collection;
        throw new HttpRejection(
                403,
                ErrorCodes.FORBIDDEN,
                "The alias '%s' points to a collection to which the API key has no access. Use another key."
                        .formatted(name.collection()));
    }

    @Override
    public IntegerRouting integerRouting(CollectionName name, Deadline deadline) {
        return all.integerRouting(allowed(name), deadline);
    }

    @Override
    public Map<String, Object> extraConfig(CollectionName name) {
        return all.extraConfig(allowed(name));
    }

    /** Returns the given name, or throws a 403 if the caller has no access to it. */
    CollectionName allowed(CollectionName name) {
        Caller.uses(name);
        // A coordinator also accepts an alias where it expects a collection's own name.
        if (scope().limitsCollections()) {
            CollectionName _ = resolve(name);
        } else {
            scope().require(name);
        }
        return name;
    }

    private static void requireUnlimitedKey() {
        if (scope().isLimited())
            throw new IllegalStateException("this operation needs an unscoped backend");
    }

    /** A restore creates the aliases that its marker lists, without a check of their names. */
    private void requireSettable(CollectionName name, Set<String> properties) {
        if (!scope().limitsCollections()
                || !RestoreMarker.recordsAliases(resolve(name), properties)) return;
        throw new HttpRejection(
                403,
                ErrorCodes.FORBIDDEN,
                "The property 'aliases' of '%s' is reserved for restores. Use a key without collections=."
                        .formatted(name.collection()));
    }

    /** Checks every name of the change, and the collections to which its aliases point before. */
    private void require(AliasChange change) {
        change.actions().stream()
                .flatMap(action -> namesOf(action).stream())
                .distinct()
                .forEach(name -> allowed(new CollectionName(change.database(), name)));
    }

    private static List<String> namesOf(AliasAction action) {
        return switch (action) {
            case AliasAction.Create(String alias, String collection) -> List.of(alias, collection);
            case AliasAction.Delete(String alias) -> List.of(alias);
            case AliasAction.Rename(String alias, String newAlias) -> List.of(alias, newAlias);
        };
    }
}
