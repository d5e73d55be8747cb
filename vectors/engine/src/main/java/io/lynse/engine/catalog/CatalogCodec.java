package io.lynse.engine.catalog;

import io.lynse.model.blob.SavedObjectChange;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionInfo;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.index.IndexMode;
import io.lynse.model.index.IndexParameters;
import io.lynse.model.reshard.CollectionAccess;
import io.lynse.model.version.FormatLevel;
import io.lynse.wire.DefinitionWire;
import io.lynse.wire.EntryWire;
import io.lynse.wire.ErasureWire;
import io.lynse.wire.IndexWire;
import io.lynse.wire.ReshardWire;
import io.lynse.wire.Wire;
import io.lynse.wire.v1.CatalogCollection;
import io.lynse.wire.v1.CatalogState;
import io.lynse.wire.v1.SkippedCollectionIds;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;

/** Converts a {@link CatalogImage} to and from its fields in the catalog file. */
public final class CatalogCodec {

    private CatalogCodec() {}

    static void encode(CatalogImage catalog, CatalogState.Builder out) {
        out.setNextCollectionId(catalog.nextId()).addAllDatabases(catalog.databases());
        out.setUsesAttachments(catalog.uses(FormatLevel.ATTACHMENTS));
        out.setUsesRowChanges(catalog.uses(FormatLevel.ROW_CHANGES));
        out.setUsesScorers(catalog.uses(FormatLevel.SCORERS));
        out.setUsesGenerations(catalog.uses(FormatLevel.RESHARDING));
        out.setUsesRemovedVectors(catalog.uses(FormatLevel.VECTOR_STORAGE));
        out.setUsesHiddenCollections(catalog.uses(FormatLevel.ATOMIC_LOADS));
        for (CollectionRecord record : catalog.storedRecords()) out.addCollections(message(record));
        catalog.erasures().forEach(each -> out.addErasures(ErasureWire.message(each)));
        for (SkippedIds.Range range : catalog.skippedIds().ranges()) {
            out.addSkippedCollectionIds(
                    SkippedCollectionIds.newBuilder().setStart(range.start()).setEnd(range.end()));
        }
    }

    /** Throws a {@link RuntimeException} if the message is not a valid catalog. */
    public static CatalogImage decode(CatalogState state) {
        var records = new LinkedHashMap<CollectionId, CollectionRecord>();
        Lsn savedObjectsAfter = null;
        for (CatalogCollection each : state.getCollectionsList()) {
            var id = new CollectionId(each.getCollectionId());
            if (id.equals(SavedObjectChange.COLLECTION)) {
                savedObjectsAfter = new Lsn(each.getCreatedLsn());
                continue;
            }
            if (BlobCompanion.isCompanionId(id)) {
                CollectionRecord owner = records.get(BlobCompanion.ownerOf(id));
                if (owner == null)
                    throw new IllegalArgumentException(
                            "the blobs " + id + " belong to no collection");
                records.put(owner.info().id(), owner.withBlobsAfter(new Lsn(each.getCreatedLsn())));
                continue;
            }
            var info =
                    new CollectionInfo(
                            id,
                            CollectionName.ofStored(each.getDatabase(), each.getCollection()),
                            each.getDimension(),
                            Wire.elementType(each.getElementType()),
                            each.hasDescription() ? each.getDescription() : null,
                            each.hasIndexMode()
                                    ? IndexMode.parse(each.getIndexMode()).orElseThrow()
                                    : null);
            records.put(
                    id,
                    new CollectionRecord(
                            info,
                            parameters(info.indexMode(), each.getIndexParameters()),
                            new Lsn(each.getCreatedLsn()),
                            new Lsn(each.getDimensionLsn()),
                            each.getVectorFieldsList().stream()
                                    .map(EntryWire::vectorField)
                                    .toList(),
                            Lsn.NONE,
                            each.getAliasesList(),
                            DefinitionWire.properties(each.getPropertiesList()),
                            ReshardWire.access(each.getAccess())));
        }
        var skipped =
                SkippedIds.of(
                        state.getSkippedCollectionIdsList().stream()
                                .map(range ->
                                        new SkippedIds.Range(range.getStart(), range.getEnd()))
                                .toList());
        CatalogImage image =
                CatalogImage.of(
                        state.getDatabasesList(),
                        records.values(),
                        state.getNextCollectionId(),
                        skipped);
        for (var each : state.getErasuresList())
            image = image.withErasure(ErasureWire.applied(each));
        if (savedObjectsAfter != null) image = image.withSavedObjectsAfter(savedObjectsAfter);
        if (state.getUsesRemovedVectors()) return image.withLevel(FormatLevel.VECTOR_STORAGE);
        if (state.getUsesHiddenCollections()) return image.withLevel(FormatLevel.ATOMIC_LOADS);
        if (state.getUsesGenerations()) return image.withLevel(FormatLevel.RESHARDING);
        if (state.getUsesScorers()) return image.withLevel(FormatLevel.SCORERS);
        if (state.getUsesRowChanges()) return image.withLevel(FormatLevel.ROW_CHANGES);
        return state.getUsesAttachments() ? image.withLevel(FormatLevel.ATTACHMENTS) : image;
    }

    private static CatalogCollection message(CollectionRecord record) {
        CollectionInfo info = record.info();
        var out =
                CatalogCollection.newBuilder()
                        .setCollectionId(info.id().value())
                        .setDatabase(info.name().database())
                        .setCollection(info.name().storedCollection())
                        .setDimension(info.dimension())
                        .setElementType(Wire.elementType(info.elementType()))
                        .setIndexParameters(IndexWire.message(record.indexParameters()))
                        .addAllAliases(record.aliases())
                        .addAllProperties(DefinitionWire.messages(record.properties()))
                        .setCreatedLsn(record.created().value())
                        .setDimensionLsn(record.dimensionFixed().value());
        if (!record.access().equals(CollectionAccess.INITIAL))
            out.setAccess(ReshardWire.message(record.access()));
        String description = info.description();
        if (description != null) out.setDescription(description);
        IndexMode mode = info.indexMode();
        if (mode != null) out.setIndexMode(mode.text());
        record.vectorFields().forEach(field -> out.addVectorFields(EntryWire.vectorField(field)));
        return out.build();
    }

    private static IndexParameters parameters(
            @Nullable IndexMode mode, io.lynse.wire.v1.IndexParameters given) {
        return mode == null ? IndexParameters.NONE : IndexWire.parameters(mode, given);
    }
}
