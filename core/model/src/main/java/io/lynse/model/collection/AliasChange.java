package io.lynse.model.collection;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.capacity.Capacity;
import io.lynse.model.capacity.LimitedResource;
import io.lynse.model.version.FormatLevel;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Changes to the aliases of one database. The actions apply in order, and either all or none take
 * effect. The metadata owners and a standalone node share these rules. Stored commands and log
 * entries are replayed with the same rules, so the rules and limits are part of the format.
 *
 * <p>The methods take the database's aliases as a map from alias to collection name.
 */
public record AliasChange(String database, List<AliasAction> actions) {

    /** The maximum number of aliases in one database. */
    public static final int ALIASES_MAX = 1000;

    /** The maximum number of actions in one change. */
    public static final int ACTIONS_MAX = 100;

    public AliasChange {
        database = Names.database(database);
        actions = List.copyOf(actions);
        if (actions.isEmpty() || actions.size() > ACTIONS_MAX) {
            throw new LynseException(
                    LynseError.invalid(
                            "actions",
                            "actions must have between 1 and "
                                    + ACTIONS_MAX
                                    + " elements, got "
                                    + actions.size()));
        }
    }

    /** Returns the {@link FormatLevel} that is needed to store this change. */
    public FormatLevel formatLevel() {
        return actions.stream()
                .flatMap(action ->
                        switch (action) {
                            case AliasAction.Create create ->
                                    Stream.of(create.alias(), create.collection());
                            case AliasAction.Delete delete -> Stream.of(delete.alias());
                            case AliasAction.Rename rename ->
                                    Stream.of(rename.alias(), rename.newAlias());
                        })
                .map(Names::formatLevel)
                .reduce(FormatLevel.ROW_CHANGES, FormatLevel::max);
    }

    /** Returns why the change is rejected, or empty if it can be applied. */
    public Optional<LynseError> validationError(
            Map<String, String> aliases, Predicate<CollectionName> collectionExists) {
        Predicate<String> isCollection =
                name -> collectionExists.test(new CollectionName(database, name));
        var changed = new TreeMap<>(aliases);
        for (AliasAction action : actions) {
            LynseError error = error(action, changed, isCollection);
            if (error != null) return Optional.of(error);
            apply(action, changed);
        }
        if (changed.size() <= ALIASES_MAX) return Optional.empty();
        return Optional.of(
                LynseError.invalid(
                        "actions",
                        "a database can have at most "
                                + ALIASES_MAX
                                + " aliases, but these actions would leave "
                                + changed.size()));
    }

    private static @Nullable LynseError error(
            AliasAction action, Map<String, String> aliases, Predicate<String> isCollection) {
        return switch (action) {
            case AliasAction.Create(String alias, String collection) -> {
                if (isCollection.test(alias))
                    yield new LynseError.AlreadyExists("collection", alias);
                yield isCollection.test(collection)
                        ? null
                        : new LynseError.NotFound("collection", collection);
            }
            case AliasAction.Delete _ -> null;
            case AliasAction.Rename(String alias, String newAlias) -> {
                if (!aliases.containsKey(alias)) yield new LynseError.NotFound("alias", alias);
                if (isCollection.test(newAlias))
                    yield new LynseError.AlreadyExists("collection", newAlias);
                yield aliases.containsKey(newAlias) && !newAlias.equals(alias)
                        ? new LynseError.AlreadyExists("alias", newAlias)
                        : null;
            }
        };
    }

    /** Returns the aliases after this change, which must have been validated. */
    public SortedMap<String, String> applyTo(Map<String, String> aliases) {
        var changed = new TreeMap<>(aliases);
        actions.forEach(action -> apply(action, changed));
        return changed;
    }

    private static void apply(AliasAction action, Map<String, String> aliases) {
        switch (action) {
            case AliasAction.Create(String alias, String collection) ->
                    aliases.put(alias, collection);
            case AliasAction.Delete(String alias) -> aliases.remove(alias);
            case AliasAction.Rename(String alias, String newAlias) -> {
                String collection = aliases.remove(alias);
                if (collection != null) aliases.put(newAlias, collection);
            }
        }
    }

    /** Like {@link #applyTo}, but returns all aliases of each collection whose aliases change. */
    public Map<CollectionName, List<String>> changedCollections(Map<String, String> aliases) {
        Map<String, List<String>> before = byCollection(new TreeMap<>(aliases));
        Map<String, List<String>> after = byCollection(applyTo(aliases));
        before.keySet().forEach(collection -> after.putIfAbsent(collection, List.of()));
        var changed = new LinkedHashMap<CollectionName, List<String>>();
        after.forEach((collection, names) -> {
            if (!names.equals(before.get(collection)))
                changed.put(new CollectionName(database, collection), names);
        });
        return changed;
    }

    private static Map<String, List<String>> byCollection(SortedMap<String, String> aliases) {
        var grouped = new TreeMap<String, List<String>>();
        aliases.forEach((alias, collection) ->
                grouped.computeIfAbsent(collection, _ -> new ArrayList<>()).add(alias));
        return grouped;
    }

    /** Returns the error for a request that creates, replaces or drops a collection by an alias. */
    public static LynseError nameIsAlias(CollectionName name) {
        return LynseError.invalid(
                "collection_name",
                "'"
                        + name.collection()
                        + "' is an alias, so it cannot be used to create, replace or drop a"
                        + " collection; use the collection's name, or delete the alias first");
    }

    /** Returns the capacity of the database with the most aliases, or empty without databases. */
    public static Optional<Capacity> fullestDatabase(Map<String, Integer> aliasCounts) {
        return aliasCounts.entrySet().stream()
                .max(Map.Entry.comparingByValue())
                .map(most ->
                        new Capacity(
                                LimitedResource.ALIASES,
                                most.getKey(),
                                most.getValue(),
                                ALIASES_MAX));
    }
}
