package io.lynse.engine;

import io.lynse.engine.catalog.CatalogImage;
import io.lynse.engine.catalog.CollectionRecord;
import io.lynse.engine.collection.Collection;
import io.lynse.engine.collection.OpenCollections;
import io.lynse.engine.derived.codes.CodeIndexKey;
import io.lynse.engine.derived.codes.CodeIndexSpec;
import io.lynse.engine.derived.codes.CodeIndexer;
import io.lynse.engine.derived.codes.IndexedVectors;
import io.lynse.engine.named.NamedVectorSearcher;
import io.lynse.engine.view.ReadView;
import io.lynse.model.attachment.VectorField;
import io.lynse.model.collection.CollectionId;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** Presents the catalog and the open collections of an engine to its {@link CodeIndexer}. */
record CodeIndexedCollections(
        Supplier<CatalogImage> catalog,
        OpenCollections collections,
        NamedVectorSearcher namedVectors)
        implements CodeIndexer.IndexedCollections {

    @Override
    public List<CollectionId> ids() {
        return collections.all().stream().map(Collection::id).toList();
    }

    @Override
    public List<CodeIndexKey> wanted(CollectionId id) {
        CollectionRecord record = catalog.get().record(id);
        if (record == null) return List.of();
        var keys = new ArrayList<CodeIndexKey>();
        CodeIndexSpec main = CodeIndexSpec.of(record.info().indexMode(), record.indexParameters());
        if (main != null) keys.add(CodeIndexKey.of(IndexedVectors.MAIN, main));
        for (VectorField field : record.vectorFields()) {
            if (field.multivector()) continue;
            CodeIndexSpec spec = CodeIndexSpec.of(field.indexMode(), field.parameters());

            IndexedVectors vectors = namedVectors.vectorsOf(field);
            if (spec != null) keys.add(CodeIndexKey.of(vectors, spec));
        }
        return keys;
    }

    @Override
    public ReadView view(CollectionId id) {
        return collections.get(id).view();
    }

    @Override
    public void flush(CollectionId id) {
        collections.get(id).flush();
    }
}
