package io.lynse.metadata;

import io.lynse.model.capacity.Capacity;
import io.lynse.model.capacity.LimitedResource;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.collection.CollectionProperties;
import io.lynse.model.index.IndexProperties;

import org.pcollections.TreePMap;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The collections of a {@link ClusterImage}, with their indexes and totals. Instances are
 * immutable, and share their structure, so a lookup or a change takes logarithmic time. Every
 * listing is sorted by full name.
 */
public final class CollectionCatalog {

    static final CollectionCatalog EMPTY = new CollectionCatalog(new Parts());

    /** The fields change only before a catalog is constructed from them. */
    private static final class Parts {
        TreePMap<String, CollectionImage> byName = TreePMap.empty();
        TreePMap<Long, CollectionImage> byGeneration = TreePMap.empty();
        TreePMap<Long, CollectionImage> byOrigin = TreePMap.empty();
        TreePMap<String, CollectionImage> byAlias = TreePMap.empty();
        TreePMap<String, CollectionImage> hidden = TreePMap.empty();
        TreePMap<String, CollectionImage> resharding = TreePMap.empty();
        TreePMap<String, CollectionImage> switched = TreePMap.empty();
        final Map<ShardGroupId, Integer> shardCounts = new HashMap<>();
        final Map<ShardGroupId, GroupDeclarations> declarations = new HashMap<>();
        long propertyBytes;
        long encodedBytesMax;

        Parts() {}

        Parts(Parts base) {
            byName = base.byName;
            byGeneration = base.byGeneration;
            byOrigin = base.byOrigin;
            byAlias = base.byAlias;
            hidden = base.hidden;
            resharding = base.resharding;
            switched = base.switched;
            shardCounts.putAll(base.shardCounts);
            declarations.putAll(base.declarations);
            propertyBytes = base.propertyBytes;
            encodedBytesMax = base.encodedBytesMax;
        }

        void put(CollectionImage next) {
            CollectionImage old = byName.get(next.name().toString());
            if (old != null) {
                index(old, /* adds= */ false);
                if (!old.generations().equals(next.generations()))
                    declare(old, CollectionProperties.NONE);
            }
            index(next, /* adds= */ true);
            declare(next, IndexProperties.select(next.properties()));
        }

        void remove(CollectionImage old) {
            index(old, /* adds= */ false);
            declare(old, CollectionProperties.NONE);
        }

        private void index(CollectionImage each, boolean adds) {
            String name = each.name().toString();
            byName = update(byName, name, each, adds);
            byOrigin = update(byOrigin, each.origin().value(), each, adds);
            for (Generation generation : each.generations())
                byGeneration = update(byGeneration, generation.id().value(), each, adds);
            for (String alias : each.aliases())
                byAlias = update(byAlias, each.name().database() + "/" + alias, each, adds);
            if (each.name().isHidden()) hidden = update(hidden, name, each, adds);
            if (each.resharding() != null) resharding = update(resharding, name, each, adds);
            if (!each.id().equals(each.origin())) switched = update(switched, name, each, adds);

            int sign = adds ? 1 : -1;
            each.table().groups().forEach(group -> shardCounts.merge(group, sign, Integer::sum));
            propertyBytes += sign * each.properties().bytes();
            encodedBytesMax += sign * EncodedSizeBound.of(each);
        }

        private static <K> TreePMap<K, CollectionImage> update(
                TreePMap<K, CollectionImage> index,
                K key,
                CollectionImage collection,
                boolean adds) {
            if (adds) return index.plus(key, collection);
            // An alias may already have moved to another collection.
            return collection.equals(index.get(key)) ? index.minus(key) : index;
        }

        /** Includes the target of a resharding, so that its rows are indexed during the copy. */
        private void declare(CollectionImage collection, CollectionProperties properties) {
            for (Generation generation : collection.generations()) {
                for (ShardGroupId group : generation.table().groups()) {
                    GroupDeclarations before =
                            declarations.getOrDefault(group, GroupDeclarations.NONE);
                    declarations.put(group, before.with(generation.id(), properties));
                }
            }
        }
    }

    private final Parts parts;

    private CollectionCatalog(Parts parts) {
        this.parts = parts;
    }

    public static CollectionCatalog of(Collection<CollectionImage> collections) {
        var parts = new Parts();
        collections.forEach(parts::put);
        return new CollectionCatalog(parts);
    }

    /** Adds a collection, or replaces the collection with its name. */
    CollectionCatalog with(CollectionImage collection) {
        var next = new Parts(parts);
        next.put(collection);
        return new CollectionCatalog(next);
    }

    /** Removes a collection that this catalog contains. */
    CollectionCatalog without(CollectionImage collection) {
        var next = new Parts(parts);
        next.remove(collection);
        return new CollectionCatalog(next);
    }

    NavigableMap<String, CollectionImage> byName() {
        return parts.byName;
    }

    /** Returns the collection that lists a generation, which need not be its current one. */
    public Optional<CollectionImage> byGeneration(CollectionId id) {
        return Optional.ofNullable(parts.byGeneration.get(id.value()));
    }

    Optional<CollectionImage> byOrigin(CollectionId origin) {
        return Optional.ofNullable(parts.byOrigin.get(origin.value()));
    }

    Optional<CollectionImage> byAlias(CollectionName alias) {
        return Optional.ofNullable(parts.byAlias.get(alias.toString()));
    }

    SortedMap<String, String> aliasesOf(String database) {
        var aliases = new TreeMap<String, String>();
        range(parts.byAlias, database)
                .forEach((alias, target) ->
                        aliases.put(
                                alias.substring(database.length() + 1),
                                target.name().collection()));
        return aliases;
    }

    /** Returns the collections of a database, including the hidden ones. */
    public Collection<CollectionImage> inDatabase(String database) {
        return range(parts.byName, database).values();
    }

    private static Map<String, CollectionImage> range(
            TreePMap<String, CollectionImage> byFullName, String database) {
        return byFullName.subMap(database + '/', database + (char) ('/' + 1));
    }

    public Collection<CollectionImage> hidden() {
        return parts.hidden.values();
    }

    /** Returns the collections that have a {@link Resharding}. */
    public Collection<CollectionImage> resharding() {
        return parts.resharding.values();
    }

    /** Returns the collections whose current generation has replaced another one. */
    public Collection<CollectionImage> switched() {
        return parts.switched.values();
    }

    public int visibleCount() {
        return parts.byName.size() - parts.hidden.size();
    }

    /** Returns the number of collections whose current generation has a shard in the group. */
    int shardCount(ShardGroupId group) {
        return parts.shardCounts.getOrDefault(group, 0);
    }

    /** Returns a group's index declarations. Unrelated changes keep the instance. */
    public GroupDeclarations declarations(ShardGroupId group) {
        return parts.declarations.getOrDefault(group, GroupDeclarations.NONE);
    }

    long propertyBytes() {
        return parts.propertyBytes;
    }

    public Capacity propertyCapacity() {
        return new Capacity(
                LimitedResource.PROPERTY_BYTES,
                Capacity.CLUSTER,
                propertyBytes(),
                DefinitionRules.CLUSTER_BYTES_MAX);
    }

    /** Returns the number of aliases of each database that has any. Visits every alias. */
    public Map<String, Integer> aliasCounts() {
        var counts = new TreeMap<String, Integer>();
        for (CollectionImage target : parts.byAlias.values())
            counts.merge(target.name().database(), 1, Integer::sum);
        return counts;
    }

    /** Returns an upper bound of the size of the collections in an encoded image. */
    public long encodedBytesMax() {
        return parts.encodedBytesMax;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof CollectionCatalog that && byName().equals(that.byName());
    }

    @Override
    public int hashCode() {
        return byName().hashCode();
    }

    @Override
    public String toString() {
        return byName().toString();
    }
}
