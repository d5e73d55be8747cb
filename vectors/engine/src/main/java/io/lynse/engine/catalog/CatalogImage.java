package io.lynse.engine.catalog;

import io.lynse.model.attachment.VectorField;
import io.lynse.model.blob.SavedObjectChange;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.collection.AliasChange;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionInfo;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.collection.CollectionProperties;
import io.lynse.model.index.IndexParameters;
import io.lynse.model.reshard.CollectionAccess;
import io.lynse.model.row.ElementType;
import io.lynse.model.row.RowErasure;
import io.lynse.model.version.FormatLevel;
import io.lynse.storage.dataset.DatasetCatalog;
import io.lynse.storage.dataset.StoredCollection;
import io.lynse.wire.v1.CatalogState;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The engine's immutable implementation of {@link Catalog}. Every change returns a new image. */
public final class CatalogImage implements Catalog, DatasetCatalog {

    public static final CatalogImage EMPTY =
            new CatalogImage(
                    new TreeSet<>(),
                    new TreeMap<>(),
                    new TreeMap<>(CatalogImage::compare),
                    1,
                    SkippedIds.NONE,
                    FormatLevel.VECTORS,
                    null,
                    List.of());

    private static final int ERASURES_MAX = 1_000;

    private final SortedSet<String> databases;
    private final TreeMap<Long, CollectionRecord> byId;
    private final TreeMap<CollectionName, CollectionRecord> byName;
    private final long nextId;
    private final SkippedIds skipped;
    private final FormatLevel formatLevel; // The highest level of any applied entry.
    private final @Nullable CollectionRecord savedObjects;
    private final List<RowErasure.Applied> erasures;

    private CatalogImage(
            SortedSet<String> databases,
            TreeMap<Long, CollectionRecord> byId,
            TreeMap<CollectionName, CollectionRecord> byName,
            long nextId,
            SkippedIds skipped,
            FormatLevel formatLevel,
            @Nullable CollectionRecord savedObjects,
            List<RowErasure.Applied> erasures) {
        this.erasures = erasures;
        this.formatLevel = formatLevel;
        this.savedObjects = savedObjects;
        this.databases = databases;
        this.byId = byId;
        this.byName = byName;
        this.nextId = nextId;
        this.skipped = skipped;
    }

    static CatalogImage of(
            Collection<String> databases,
            Collection<CollectionRecord> records,
            long nextId,
            SkippedIds skipped) {
        CatalogImage image =
                new CatalogImage(
                        new TreeSet<>(databases),
                        new TreeMap<>(),
                        new TreeMap<>(CatalogImage::compare),
                        nextId,
                        skipped,
                        FormatLevel.VECTORS,
                        null,
                        List.of());
        for (CollectionRecord record : records) image = image.with(record);
        return image;
    }

    @Override
    public List<String> databases() {
        return List.copyOf(databases);
    }

    @Override
    public boolean hasDatabase(String database) {
        return databases.contains(database);
    }

    @Override
    public Optional<CollectionInfo> find(CollectionName name) {
        return Optional.ofNullable(byName.get(name)).map(CollectionRecord::info);
    }

    @Override
    public Optional<CollectionInfo> findByAlias(CollectionName alias) {
        if (alias.isHidden()) return Optional.empty();
        return recordsOf(alias.database())
                .filter(record -> record.aliases().contains(alias.collection()))
                .findFirst()
                .map(CollectionRecord::info);
    }

    @Override
    public SortedMap<String, String> aliases(String database) {
        var aliases = new TreeMap<String, String>();
        for (CollectionRecord record : recordsOf(database).toList()) {
            record.aliases()
                    .forEach(alias -> aliases.put(alias, record.info().name().collection()));
        }
        return aliases;
    }

    /** Applies a change that has been validated. */
    public CatalogImage withAliases(AliasChange change) {
        var aliases = change.aliasesByCollection(aliases(change.database()));
        CatalogImage image = this;
        for (CollectionRecord record : recordsOf(change.database()).toList()) {
            List<String> names = aliases.getOrDefault(record.info().name().collection(), List.of());
            if (!names.equals(record.aliases())) image = image.with(record.withAliases(names));
        }
        return image;
    }

    private Stream<CollectionRecord> recordsOf(String database) {
        return byName.values().stream()
                .filter(record -> !record.info().name().isHidden())
                .filter(record -> record.info().name().database().equals(database));
    }

    @Override
    public Optional<CollectionInfo> byId(CollectionId id) {
        return Optional.ofNullable(record(id)).map(CollectionRecord::info);
    }

    @Override
    public IndexParameters indexParameters(CollectionId id) {
        CollectionRecord record = record(id);
        return record == null ? IndexParameters.NONE : record.indexParameters();
    }

    @Override
    public List<CollectionInfo> collections(String database) {
        return collections().stream()
                .filter(info -> info.name().database().equals(database))
                .toList();
    }

    @Override
    public List<CollectionInfo> collections() {
        return byName.values().stream()
                .map(CollectionRecord::info)
                .filter(info -> !info.name().isHidden())
                .toList();
    }

    @Override
    public List<CollectionInfo> generations() {
        return byId.values().stream()
                .map(CollectionRecord::info)
                .sorted(Comparator.comparing(CollectionInfo::name, CatalogImage::compare))
                .toList();
    }

    @Override
    public CollectionAccess access(CollectionId id) {
        CollectionRecord record = record(id);
        return record == null ? CollectionAccess.MISSING : record.access();
    }

    @Override
    public List<StoredCollection> storedCollections() {
        return storedRecords().stream()
                .map(record -> new StoredCollection(record.info().id(), record.created()))
                .toList();
    }

    @Override
    public Optional<CollectionInfo> describe(CollectionId id) {
        if (id.equals(SavedObjectChange.COLLECTION))
            return Optional.ofNullable(savedObjects).map(CollectionRecord::info);
        if (!BlobCompanion.isCompanionId(id)) return byId(id);
        return Optional.ofNullable(record(BlobCompanion.ownerOf(id)))
                .map(CollectionRecord::blobCompanion)
                .map(CollectionRecord::info);
    }

    @Override
    public void writeTo(CatalogState.Builder out) {
        CatalogCodec.encode(this, out);
    }

    @Override
    public CollectionProperties properties(CollectionId id) {
        CollectionRecord record = record(id);
        return record == null ? CollectionProperties.NONE : record.properties();
    }

    @Override
    public List<VectorField> vectorFields(CollectionId id) {
        CollectionRecord record = record(id);
        return record == null ? List.of() : record.vectorFields();
    }

    /**
     * Returns everything that has a directory, in id order: the collections, the saved objects and
     * the blob companions.
     */
    public List<CollectionRecord> storedRecords() {
        var stored = new ArrayList<>(byId.values());
        if (savedObjects != null) stored.add(savedObjects);
        for (CollectionRecord record : byId.values()) {
            CollectionRecord companion = record.blobCompanion();
            if (companion != null) stored.add(companion);
        }
        return stored;
    }

    /** Returns the hidden collection of the saved objects, or null if none was ever stored. */
    public @Nullable CollectionRecord savedObjects() {
        return savedObjects;
    }

    /** Adds the collection of the saved objects, whose data is in the entries after the LSN. */
    public CatalogImage withSavedObjectsAfter(Lsn lsn) {
        // The name appears only in reports of corruption.
        var info =
                new CollectionInfo(
                        SavedObjectChange.COLLECTION,
                        new CollectionName("_system", "saved_objects"),
                        1,
                        ElementType.FLOAT32,
                        null,
                        null);
        return new CatalogImage(
                databases,
                byId,
                byName,
                nextId,
                skipped,
                formatLevel,
                new CollectionRecord(info, IndexParameters.NONE, lsn, Lsn.NONE),
                erasures);
    }

    @Override
    public FormatLevel formatLevel() {
        return formatLevel;
    }

    /** Returns whether the data may contain anything that needs a level. */
    boolean uses(FormatLevel level) {
        return formatLevel.isAtLeast(level);
    }

    /** Gives a hidden collection its visible name, in place of the collection that has the name. */
    public CatalogImage withVisible(CollectionRecord hidden) {
        CollectionRecord replaced = byName.get(hidden.info().name().visible());
        CatalogImage rest = without(hidden.info().id());
        return replaced == null
                ? rest.with(hidden.visible())
                : rest.without(replaced.info().id())
                        .with(hidden.visible().withAliases(replaced.aliases()));
    }

    @Override
    public List<RowErasure.Applied> erasures() {
        return erasures;
    }

    /** Records an erasure. Above the limit, the oldest record is evicted. */
    public CatalogImage withErasure(RowErasure.Applied added) {
        var kept = erasures.stream().skip(erasures.size() < ERASURES_MAX ? 0 : 1);
        return new CatalogImage(
                databases,
                byId,
                byName,
                nextId,
                skipped,
                formatLevel,
                savedObjects,
                Stream.concat(kept, Stream.of(added)).toList());
    }

    /** Returns an image whose file is refused by a release without a level. This is permanent. */
    public CatalogImage withLevel(FormatLevel level) {
        return uses(level)
                ? this
                : new CatalogImage(
                        databases, byId, byName, nextId, skipped, level, savedObjects, erasures);
    }

    public @Nullable CollectionRecord record(CollectionId id) {
        return byId.get(id.value());
    }

    /** Returns the id for the next collection that is created without an explicit id. */
    public long nextId() {
        return nextId;
    }

    SkippedIds skippedIds() {
        return skipped;
    }

    /** Returns whether no collection on this node has ever had this id, including dropped ones. */
    public boolean isUnused(CollectionId id) {
        return id.value() >= nextId || skipped.contains(id.value());
    }

    public CatalogImage withDatabase(String database) {
        var updated = new TreeSet<>(databases);
        updated.add(database);
        return new CatalogImage(
                updated, byId, byName, nextId, skipped, formatLevel, savedObjects, erasures);
    }

    /** Removes a database, which must have no collections. */
    public CatalogImage withoutDatabase(String database) {
        var updated = new TreeSet<>(databases);
        updated.remove(database);
        return new CatalogImage(
                updated, byId, byName, nextId, skipped, formatLevel, savedObjects, erasures);
    }

    /** Adds or replaces a collection. Its id is never reused. */
    public CatalogImage with(CollectionRecord record) {
        var ids = new TreeMap<>(byId);
        ids.put(record.info().id().value(), record);
        return changed(ids, namesAfterChange(ids, record.info().name()), record.info().id());
    }

    /**
     * Removes a collection. Its id is never reused, even if the collection was unknown, because a
     * drop can arrive before the create.
     */
    public CatalogImage without(CollectionId id) {
        var ids = new TreeMap<>(byId);
        CollectionRecord removed = ids.remove(id.value());
        return changed(
                ids, removed == null ? byName : namesAfterChange(ids, removed.info().name()), id);
    }

    private CatalogImage changed(
            TreeMap<Long, CollectionRecord> ids,
            TreeMap<CollectionName, CollectionRecord> names,
            CollectionId used) {
        long id = used.value();
        SkippedIds stillSkipped = id < nextId ? skipped.without(id) : skipped.with(nextId, id);
        return new CatalogImage(
                databases,
                ids,
                names,
                Math.max(nextId, id + 1),
                stillSkipped,
                formatLevel,
                savedObjects,
                erasures);
    }

    /**
     * Resolves one name again. Two of its generations accept reads only before the switch of a
     * resharding, when the older one is still current.
     */
    private TreeMap<CollectionName, CollectionRecord> namesAfterChange(
            TreeMap<Long, CollectionRecord> ids, CollectionName name) {
        var names = new TreeMap<CollectionName, CollectionRecord>(CatalogImage::compare);
        names.putAll((Map<CollectionName, CollectionRecord>) byName);
        names.remove(name);
        ids.values().stream()
                .filter(each -> each.info().name().equals(name) && each.access().acceptsReads())
                .findFirst()
                .ifPresent(current -> names.put(name, current));
        return names;
    }

    private static int compare(CollectionName a, CollectionName b) {
        return Comparator.comparing(CollectionName::database)
                .thenComparing(CollectionName::collection)
                .thenComparingLong(CollectionName::load)
                .compare(a, b);
    }
}
