package io.lynse.engine.apply;

import io.lynse.engine.blob.BlobWriter;
import io.lynse.engine.blob.SavedObjectWriter;
import io.lynse.engine.catalog.BlobCompanion;
import io.lynse.engine.catalog.CatalogImage;
import io.lynse.engine.catalog.CollectionRecord;
import io.lynse.engine.changes.ChangeLists;
import io.lynse.engine.collection.Collection;
import io.lynse.engine.collection.CollectionLease;
import io.lynse.engine.collection.OpenCollections;
import io.lynse.engine.row.CopiedRows;
import io.lynse.engine.view.ReadView;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.attachment.RemovedVectors;
import io.lynse.model.attachment.VectorField;
import io.lynse.model.blob.SavedObjectChange;
import io.lynse.model.change.RowChange;
import io.lynse.model.change.RowChangeRules;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.collection.AliasChange;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionInfo;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.collection.CollectionProperties;
import io.lynse.model.collection.CollectionSwitch;
import io.lynse.model.index.IndexMode;
import io.lynse.model.reshard.CollectionAccess;
import io.lynse.model.reshard.KeyKind;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowBatch;
import io.lynse.model.row.RowErasure;
import io.lynse.model.row.RowId;
import io.lynse.model.version.FormatLevel;
import io.lynse.storage.dataset.CollectionUnavailableException;
import io.lynse.storage.dataset.Dataset;
import io.lynse.storage.entry.ApplyResult.CollectionChanged;
import io.lynse.storage.entry.ApplyResult.DatabaseChanged;
import io.lynse.storage.entry.ApplyResult.KeyClaimed;
import io.lynse.storage.entry.ApplyResult.Rejected;
import io.lynse.storage.entry.ApplyResult.Result;
import io.lynse.storage.entry.ApplyResult.RowsChanged;
import io.lynse.storage.entry.ApplyResult.RowsCompacted;
import io.lynse.storage.entry.ApplyResult.RowsMarked;
import io.lynse.storage.entry.ApplyResult.RowsWritten;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Applies entries to the catalog and to the vector collections. Only the apply thread changes them;
 * any thread may read the catalog. See {@link Dataset#apply} for the contract.
 */
public final class CollectionUpdates {

    private final OpenCollections collections;
    private final ChangeLists changes;
    private final List<CollectionLease> leases = new ArrayList<>();
    private volatile CatalogImage catalog;

    public CollectionUpdates(
            OpenCollections collections, ChangeLists changes, CatalogImage catalog) {
        this.changes = changes;
        this.collections = collections;
        this.catalog = catalog;
    }

    public CatalogImage catalog() {
        return catalog;
    }

    /**
     * Applies an entry that the catalog already includes. Only its collection may lack it. The
     * access is not checked, because a later entry may have changed it. Storage skips the entries
     * that the access has rejected.
     */
    public Result reapply(Lsn lsn, VectorOperation entry) {
        if (entry.targetCollection() instanceof CollectionId target
                && collections.isClosedAfter(target, lsn)) return new DatabaseChanged();
        return switch (entry) {
            case VectorOperation.WriteRows _,
                    VectorOperation.MarkRows _,
                    VectorOperation.ChangeRows _,
                    VectorOperation.Compact _,
                    VectorOperation.PurgeVectors _,
                    VectorOperation.AttachVectors _,
                    VectorOperation.DeleteMatching _,
                    VectorOperation.ChangeSavedObject _,
                    VectorOperation.DeleteBlob _,
                    VectorOperation.CopyRows _ ->
                    execute(lsn, entry);
            case VectorOperation.EraseRows(var erasure) -> erase(lsn, erasure);
            // Without a companion, the entry was rejected or its collection has been dropped.
            case VectorOperation.WriteBlob blob ->
                    hasBlobs(blob.id()) ? execute(lsn, entry) : new Rejected(notFound(blob.id()));
            case VectorOperation.CopyBlobs copy ->
                    hasBlobs(copy.id()) ? execute(lsn, entry) : new RowsChanged(0);
            case VectorOperation.CreateDatabase _,
                    VectorOperation.DropDatabase _,
                    VectorOperation.CreateCollection _,
                    VectorOperation.DropCollection _,
                    VectorOperation.UpdateCollection _,
                    VectorOperation.ChangeAliases _,
                    VectorOperation.DefineCollection _,
                    VectorOperation.ChangeProperties _,
                    VectorOperation.RemoveVectors _,
                    VectorOperation.DefineVectorField _,
                    VectorOperation.SetAccess _,
                    VectorOperation.SwitchCollection _,
                    VectorOperation.AbandonLoad _,
                    VectorOperation.ClaimKey _,
                    VectorOperation.ComputeChecksum _,
                    VectorOperation.Malformed _ ->
                    new DatabaseChanged();
        };
    }

    public Result apply(Lsn lsn, VectorOperation entry) {
        if (entry instanceof VectorOperation.AttachmentLevel)
            catalog = catalog.withLevel(FormatLevel.ATTACHMENTS);
        if (entry instanceof VectorOperation.ChangeRows)
            catalog = catalog.withLevel(FormatLevel.ROW_CHANGES);
        if (entry.formatLevel().isAtLeast(FormatLevel.SCORERS))
            catalog = catalog.withLevel(FormatLevel.SCORERS);
        if (entry.formatLevel().isAtLeast(FormatLevel.RESHARDING))
            catalog = catalog.withLevel(FormatLevel.RESHARDING);
        if (entry.formatLevel().isAtLeast(FormatLevel.ATOMIC_LOADS))
            catalog = catalog.withLevel(FormatLevel.ATOMIC_LOADS);
        if (entry.formatLevel().isAtLeast(FormatLevel.VECTOR_STORAGE))
            catalog = catalog.withLevel(FormatLevel.VECTOR_STORAGE);
        CollectionId target = entry.targetCollection();
        CollectionRecord record =
                target == null ? null : catalog.record(BlobCompanion.ownerOf(target));
        if (record == null) return execute(lsn, entry);
        CollectionId id = record.info().id();
        if (!accepts(record.access(), entry)) return new Rejected(new LynseError.Sealed(id));
        Result result = execute(lsn, entry);
        if (changes.isListed(id) && !(result instanceof Rejected)) recordKeys(id, entry, result);
        return result;
    }

    /** Returns whether a generation accepts an entry that changes its rows or blobs. */
    private static boolean accepts(CollectionAccess access, VectorOperation entry) {
        return switch (entry) {
            case VectorOperation.CopyRows copy -> access.acceptsCopies(copy.version());
            case VectorOperation.CopyBlobs copy -> access.acceptsCopies(copy.version());
            default -> access.acceptsWrites();
        };
    }

    private void recordKeys(CollectionId id, VectorOperation entry, Result result) {
        if (entry instanceof VectorOperation.Compact) return; // See compact.
        Ids keys =
                switch (entry) {
                    case VectorOperation.WriteRows _ -> ((RowsWritten) result).ids();
                    case VectorOperation.ChangeRows rows -> rows.change().ids();
                    case VectorOperation.PurgeVectors purge -> purge.ids();
                    case VectorOperation.MarkRows rows -> rows.ids();
                    case VectorOperation.AttachVectors attach -> attach.batch().ids();
                    case VectorOperation.DeleteMatching delete -> delete.ids();
                    case VectorOperation.CopyRows copy -> copy.rows().ids();
                    case VectorOperation.WriteBlob blob -> Ids.of(List.of(RowId.of(blob.key())));
                    case VectorOperation.DeleteBlob blob -> Ids.of(List.of(RowId.of(blob.key())));
                    case VectorOperation.CopyBlobs copy -> copy.blobs().keys();
                    default ->
                            throw new IllegalStateException(
                                    "the changed keys of "
                                            + entry.getClass().getSimpleName()
                                            + " are not defined");
                };
        changes.record(
                id, id.equals(entry.targetCollection()) ? KeyKind.ROWS : KeyKind.BLOBS, keys);
    }

    private Result execute(Lsn lsn, VectorOperation entry) {
        try {
            return switch (entry) {
                case VectorOperation.WriteRows(var id, var batch, var clock) ->
                        write(lsn, id, batch, clock);
                case VectorOperation.ChangeRows(var id, var change, var clock) ->
                        changeRows(lsn, id, change, clock);
                case VectorOperation.MarkRows(var id, var ids, var deleted) -> {
                    Collection collection = lease(id);
                    if (!collection.hasApplied(lsn)) collection.setTombstones(lsn, ids, deleted);
                    yield new RowsMarked();
                }
                case VectorOperation.Compact(var id) -> compact(lsn, id);
                case VectorOperation.EraseRows(var erasure) -> {
                    catalog = catalog.withErasure(new RowErasure.Applied(erasure, lsn));
                    yield erase(lsn, erasure);
                }
                case VectorOperation.RemoveVectors remove -> removeVectors(remove);
                case VectorOperation.PurgeVectors purge -> purgeVectors(lsn, purge);
                case VectorOperation.SetAccess set -> setAccess(lsn, set);
                case VectorOperation.CopyRows copy -> copyRows(lsn, copy);
                case VectorOperation.CopyBlobs copy -> copyBlobs(lsn, copy);
                case VectorOperation.AttachVectors(var id, var batch, var stored) -> {
                    Collection collection = lease(id);
                    if (!collection.hasApplied(lsn)) collection.attach(lsn, batch, stored);
                    yield new RowsChanged(batch.ids().size());
                }
                case VectorOperation.DeleteMatching(var id, var ids, var where) -> {
                    Collection collection = lease(id);
                    yield new RowsChanged(
                            collection.hasApplied(lsn)
                                    ? 0
                                    : collection.deleteMatching(lsn, ids, where));
                }
                case VectorOperation.DefineVectorField define -> defineVectorField(define);
                case VectorOperation.WriteBlob(var id, var key, var content) ->
                        writeBlob(lsn, id, key, content);
                case VectorOperation.DeleteBlob(var id, var key) -> deleteBlob(lsn, id, key);
                case VectorOperation.ChangeSavedObject(var change) ->
                        changeSavedObject(lsn, change);
                case VectorOperation.ClaimKey(var ids) -> new KeyClaimed(ids);
                // A checksum entry changes no state.
                case VectorOperation.ComputeChecksum() -> new DatabaseChanged();
                case VectorOperation.Malformed(var error) -> new Rejected(error);
                case VectorOperation.CreateDatabase(var database) -> createDatabase(database);
                case VectorOperation.DropDatabase(var database, long idLimit) ->
                        dropDatabase(lsn, database, idLimit);
                case VectorOperation.CreateCollection create ->
                        createCollection(lsn, create, List.of(), CollectionProperties.NONE);
                case VectorOperation.DefineCollection(var create, var fields, var properties) ->
                        createCollection(lsn, create, fields, properties);
                case VectorOperation.ChangeProperties(var id, var change) -> {
                    CollectionRecord record = record(id);
                    CollectionRecord changed =
                            record.withProperties(change.applyTo(record.properties()));
                    collections.declareIndexes(changed);
                    catalog = catalog.with(changed);
                    yield new CollectionChanged(record.info());
                }
                case VectorOperation.DropCollection(var id) -> dropCollection(lsn, id);
                case VectorOperation.SwitchCollection(var change) -> switchCollection(lsn, change);
                case VectorOperation.AbandonLoad(var id) -> abandonLoad(lsn, id);
                case VectorOperation.ChangeAliases(var change) -> changeAliases(change);
                case VectorOperation.UpdateCollection update -> updateCollection(update);
            };
        } catch (LynseException rejected) {
            if (rejected.getCause() instanceof CollectionUnavailableException unavailable) {
                throw unavailable;
            }
            return new Rejected(rejected.error());
        } finally {
            for (CollectionLease lease : leases) {
                lease.markChanged(lsn);
                lease.close();
            }
            leases.clear();
        }
    }

    /** Returns a collection that stays open until the current entry is applied. */
    private Collection lease(CollectionId id) {
        CollectionLease lease = collections.leaseForEntry(id);
        leases.add(lease);
        return lease.collection();
    }

    private Result write(Lsn lsn, CollectionId id, RowBatch batch, long clock) {
        CollectionRecord record = record(id);
        Collection collection = lease(id);
        if (collection.hasApplied(lsn)) return new RowsWritten(Ids.NONE);
        int dimension = record.dimensionAt(lsn);
        int batchDimension = batch.vectors().dimension();
        if (batch.count() > 0 && dimension > 0 && batchDimension != dimension) {
            throw invalid(
                    "vectors",
                    "Dimension mismatch: expected " + dimension + ", got " + batchDimension);
        }
        var ids = collection.write(lsn, batch, clock);
        if (batch.count() > 0 && record.info().dimension() == 0) {
            catalog = catalog.with(record.withDimension(batchDimension, lsn));
        }
        return new RowsWritten(ids);
    }

    private Result changeRows(Lsn lsn, CollectionId id, RowChange change, long clock) {
        CollectionRecord record = record(id);
        Collection collection = lease(id);
        if (collection.hasApplied(lsn)) return new RowsChanged(0);
        RowChangeRules.checkDimension(change, record.dimensionAt(lsn));
        long changed = collection.change(lsn, change, clock);
        if (changed > 0 && record.info().dimension() == 0 && change.insertedDimension() != 0) {
            catalog = catalog.with(record.withDimension(change.insertedDimension(), lsn));
        }
        return new RowsChanged(changed);
    }

    private Result compact(Lsn lsn, CollectionId id) {
        Collection collection = lease(id);
        if (collection.hasApplied(lsn)) return new RowsCompacted(0);
        // A list of changed keys can start during the compaction, so the view is always retained.
        try (ReadView before = collection.view()) {
            long removed = collection.compact(lsn);
            if (removed > 0) changes.recordCompaction(id, before);
            return new RowsCompacted(removed);
        } catch (IOException failure) {
            throw collection.reportFailure(failure);
        }
    }

    private Result erase(Lsn lsn, RowErasure erasure) {
        CollectionId id = erasure.collection();
        collections.erase(lsn, id == null ? null : catalog.record(id));
        return new DatabaseChanged();
    }

    private Result removeVectors(VectorOperation.RemoveVectors remove) {
        CollectionRecord record = record(remove.id());
        CollectionRecord changed =
                record.withProperties(remove.change().applyTo(record.properties()))
                        .withoutRemovedVectors();
        catalog = catalog.with(changed);
        collections.onVectorsRemoved(changed);
        return new DatabaseChanged();
    }

    private Result purgeVectors(Lsn lsn, VectorOperation.PurgeVectors purge) {
        Collection collection = lease(purge.id());
        if (!collection.hasApplied(lsn)) collection.purge(lsn, purge.ids(), purge.removed());
        return new RowsChanged(purge.ids().size());
    }

    private Result setAccess(Lsn lsn, VectorOperation.SetAccess set) {
        VectorOperation.CreateCollection create = set.create();
        if (create != null && catalog.record(set.id()) == null) {
            requireDatabase(create.name());
            requireUnused(set.id());
            add(
                    newRecord(lsn, set.id(), create, List.of(), CollectionProperties.NONE)
                            .withAccess(set.access()));
            return new DatabaseChanged();
        }
        CollectionRecord record = record(set.id());
        if (create != null && !create.name().equals(record.info().name())) throw idInUse(set.id());
        CollectionAccess current = record.access();
        if (!current.allowsChangeTo(set.access())) {
            throw new LynseException(
                    new LynseError.Conflict(
                            "cannot set collection %s to %s at version %d, because it is already %s at version %d"
                                    .formatted(
                                            set.id(),
                                            set.access().mode(),
                                            set.access().version(),
                                            current.mode(),
                                            current.version())));
        }
        catalog = catalog.with(record.withAccess(set.access()));
        return new DatabaseChanged();
    }

    private Result copyRows(Lsn lsn, VectorOperation.CopyRows copy) {
        CollectionRecord record = record(copy.id());
        Collection collection = lease(copy.id());
        CopiedRows rows = copy.rows();
        if (collection.hasApplied(lsn)) return new RowsChanged(0);
        int dimension = record.dimensionAt(lsn);
        if (dimension > 0 && rows.dimension() > 0 && rows.dimension() != dimension) {
            throw invalid(
                    "dimension",
                    "Dimension mismatch: expected " + dimension + ", got " + rows.dimension());
        }
        if (rows.elementType() != record.info().elementType()) {
            throw invalid(
                    "element_type",
                    "the copied rows do not have the element type of the collection");
        }
        collection.copy(lsn, rows, copy.used());
        if (rows.dimension() > 0 && record.info().dimension() == 0) {
            catalog = catalog.with(record.withDimension(rows.dimension(), lsn));
        }
        return new RowsChanged(rows.ids().size());
    }

    private Result copyBlobs(Lsn lsn, VectorOperation.CopyBlobs copy) {
        List<BlobWriter.Change> blobs = copy.blobs().blobs();
        if (record(copy.id()).blobCompanion() != null || copy.blobs().hasContent()) {
            Collection companion = openBlobs(lsn, copy.id());
            if (!companion.hasApplied(lsn)) BlobWriter.write(companion, lsn, blobs);
        }
        return new RowsChanged(blobs.size());
    }

    private Result defineVectorField(VectorOperation.DefineVectorField define) {
        CollectionRecord record = record(define.id());
        VectorField field = define.field();
        if (record.removedVectors().hasField(field.name()))
            return new Rejected(RemovedVectors.removedField(field.name()));
        VectorField existing = record.vectorField(field.name());
        if (existing == null && record.vectorFields().size() >= VectorField.FIELDS_MAX) {
            throw invalid(
                    "field_name",
                    "Invalid argument: a collection cannot have more than "
                            + VectorField.FIELDS_MAX
                            + " vector fields");
        }
        if (existing != null) {
            VectorField expected =
                    existing.withIndex(
                            define.replaceIndex() ? field.indexMode() : existing.indexMode(),
                            field.parameters());
            if (!expected.equals(field)) {
                throw invalid(
                        "field_name",
                        "Invalid argument: vector field '"
                                + field.name()
                                + "' already exists with a different configuration");
            }
        }
        if (existing == null || define.replaceIndex()) {
            CollectionRecord changed = record.withVectorField(field);
            catalog = catalog.with(changed);
            collections.requestIndex(changed);
        }
        return new CollectionChanged(record.info());
    }

    private boolean hasBlobs(CollectionId id) {
        CollectionRecord record = catalog.record(id);
        return record != null && record.blobCompanion() != null;
    }

    /** Returns the companion of a collection, and creates it if necessary. */
    private Collection openBlobs(Lsn lsn, CollectionId id) {
        if (!hasBlobs(id)) {
            // A collection's data must be in entries after its creation, so the companion counts
            // as created by the previous entry.
            CollectionRecord owner = record(id).withBlobsAfter(new Lsn(lsn.value() - 1));
            collections.create(Objects.requireNonNull(owner.blobCompanion()));
            catalog = catalog.with(owner);
        }
        return lease(BlobCompanion.idFor(id));
    }

    private Result writeBlob(Lsn lsn, CollectionId id, String key, ByteBuffer content) {
        Collection companion = openBlobs(lsn, id);
        if (!companion.hasApplied(lsn)) BlobWriter.write(companion, lsn, key, content);
        return new RowsChanged(1);
    }

    private Result deleteBlob(Lsn lsn, CollectionId id, String key) {
        if (record(id).blobCompanion() == null) return new RowsChanged(0);
        Collection companion = lease(BlobCompanion.idFor(id));
        boolean deleted = !companion.hasApplied(lsn) && BlobWriter.delete(companion, lsn, key);
        return new RowsChanged(deleted ? 1 : 0);
    }

    private Result changeSavedObject(Lsn lsn, SavedObjectChange change) {
        if (catalog.savedObjects() == null) {
            CatalogImage created = catalog.withSavedObjectsAfter(new Lsn(lsn.value() - 1));
            collections.create(Objects.requireNonNull(created.savedObjects()));
            catalog = created;
        }
        boolean applied = SavedObjectWriter.apply(lease(SavedObjectChange.COLLECTION), lsn, change);
        return new RowsChanged(applied ? 1 : 0);
    }

    private Result createDatabase(String database) {
        if (!catalog.hasDatabase(database)) catalog = catalog.withDatabase(database);
        return new DatabaseChanged();
    }

    private Result dropDatabase(Lsn lsn, String database, long idLimit) {
        boolean emptied = catalog.hasDatabase(database);
        for (CollectionInfo info : catalog.generations()) {
            if (!info.name().database().equals(database)) continue;
            if (info.id().value() < idLimit) dropCollection(lsn, info.id());
            else emptied = false;
        }
        if (emptied) catalog = catalog.withoutDatabase(database);
        return new DatabaseChanged();
    }

    private Result createCollection(
            Lsn lsn,
            VectorOperation.CreateCollection create,
            List<VectorField> fields,
            CollectionProperties properties) {
        CollectionName name = create.name();
        requireDatabase(name);
        CollectionId id = create.id() != null ? create.id() : new CollectionId(catalog.nextId());
        CollectionRecord sameId = catalog.record(id);
        // This is a retry, whose first response may have been lost.
        if (sameId != null && sameId.info().name().equals(name)) {
            return new CollectionChanged(sameId.info());
        }
        requireUnused(id);
        if (catalog.find(name).isPresent()) {
            throw new LynseException(new LynseError.AlreadyExists("collection", name.collection()));
        }
        if (catalog.findByAlias(name).isPresent())
            throw new LynseException(AliasChange.nameIsAlias(name));
        CollectionRecord record = newRecord(lsn, id, create, fields, properties);
        add(record);
        return new CollectionChanged(record.info());
    }

    private void requireDatabase(CollectionName name) {
        if (!catalog.hasDatabase(name.database())) {
            throw new LynseException(new LynseError.NotFound("database", name.database()));
        }
    }

    private void requireUnused(CollectionId id) {
        if (!catalog.isUnused(id) || !BlobCompanion.isOwnerId(id)) throw idInUse(id);
    }

    private static LynseException idInUse(CollectionId id) {
        return new LynseException(
                new LynseError.Conflict(
                        "collection id " + id + " is already assigned to another collection"));
    }

    private static CollectionRecord newRecord(
            Lsn lsn,
            CollectionId id,
            VectorOperation.CreateCollection create,
            List<VectorField> fields,
            CollectionProperties properties) {
        create.spec().requireValid();
        var info =
                new CollectionInfo(
                        id,
                        create.name(),
                        create.spec().dimension(),
                        create.spec().elementType(),
                        create.spec().description(),
                        create.mode());
        return new CollectionRecord(
                info,
                create.parameters(),
                lsn,
                Lsn.NONE,
                fields,
                Lsn.NONE,
                List.of(),
                properties,
                CollectionAccess.INITIAL);
    }

    private void add(CollectionRecord record) {
        collections.create(record);
        catalog = catalog.with(record);
    }

    private Result dropCollection(Lsn lsn, CollectionId id) {
        CollectionRecord record = catalog.record(id);
        if (record != null) collections.drop(record, lsn);
        catalog = catalog.without(id);
        changes.discard(id, "the collection was dropped");
        return new DatabaseChanged();
    }

    private Result switchCollection(Lsn lsn, CollectionSwitch change) {
        CollectionRecord loaded = record(change.loaded());
        if (!loaded.info().name().isHidden()) return new DatabaseChanged();
        CollectionName name = loaded.info().name().visible();
        CollectionId current = catalog.find(name).map(CollectionInfo::id).orElse(null);
        var error = change.validationError(name, current, catalog.findByAlias(name).isPresent());
        if (error.isPresent()) return new Rejected(error.get());
        CollectionRecord replaced = current == null ? null : record(current);
        // One assignment, so that every reader finds a collection with the name.
        catalog = catalog.withVisible(loaded);
        if (replaced != null) collections.drop(replaced, lsn);
        return new DatabaseChanged();
    }

    private Result abandonLoad(Lsn lsn, CollectionId id) {
        boolean hidden = catalog.byId(id).filter(info -> info.name().isHidden()).isPresent();
        return hidden ? dropCollection(lsn, id) : new DatabaseChanged();
    }

    private Result changeAliases(AliasChange change) {
        if (!catalog.hasDatabase(change.database())) {
            return new Rejected(new LynseError.NotFound("database", change.database()));
        }
        var error =
                change.validationError(
                        catalog.aliases(change.database()), name -> catalog.find(name).isPresent());
        if (error.isPresent()) return new Rejected(error.get());
        catalog = catalog.withAliases(change);
        return new DatabaseChanged();
    }

    private Result updateCollection(VectorOperation.UpdateCollection update) {
        CollectionRecord record = record(update.id());
        if (update.description() != null) record = record.withDescription(update.description());
        VectorOperation.IndexChange index = update.index();
        if (index != null) {
            IndexMode mode = index.mode();
            record.removedVectors().requireIndexable(mode);
            if (mode != null
                    && mode.approximate()
                    && !index.evenIfEmpty()
                    && collections
                                    .peek(
                                            update.id(),
                                            Collection::counts,
                                            (status, _) -> status.counts())
                                    .rows()
                            == 0) {
                throw new LynseException(
                        new LynseError.EmptyCollection(record.info().name().collection()));
            }
            record = record.withIndex(mode, index.parameters());
        }
        catalog = catalog.with(record);
        if (index != null) collections.requestIndex(record);
        return new CollectionChanged(record.info());
    }

    private CollectionRecord record(CollectionId id) {
        CollectionRecord record = catalog.record(id);
        if (record == null) throw new LynseException(notFound(id));
        return record;
    }

    private static LynseError notFound(CollectionId id) {
        return new LynseError.NotFound("collection", id.toString());
    }

    private static LynseException invalid(String field, String reason) {
        return new LynseException(LynseError.invalid(field, reason));
    }
}
