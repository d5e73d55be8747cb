package io.lynse.coordinator.database;

import io.lynse.coordinator.collection.CatalogLookup;
import io.lynse.coordinator.collection.CollectionService;
import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.coordinator.search.ReadService;
import io.lynse.coordinator.search.SearchService;
import io.lynse.coordinator.write.WriteService;
import io.lynse.http.backend.Backend;
import io.lynse.http.backend.BlobOperations;
import io.lynse.http.backend.FilterOperations;
import io.lynse.http.backend.TextOperations;
import io.lynse.http.backend.VectorFieldOperations;

/** Assembles the {@link Backend} of a coordinator. */
public final class ClusterBackend {

    private ClusterBackend() {}

    public static Backend create(
            MetadataAuthority authority,
            CatalogLookup catalog,
            CollectionService collections,
            WriteService writes,
            SearchService searches,
            ReadService reads) {
        return new Backend(
                new ClusterCatalog(authority, catalog, collections, reads),
                new ClusterWrites(catalog, writes, reads),
                new ClusterSearch(catalog, searches),
                new ClusterReads(catalog, reads),
                new ClusterMaintenance(authority, catalog, collections, reads),
                Backend.unsupported(VectorFieldOperations.class),
                Backend.unsupported(TextOperations.class),
                Backend.unsupported(BlobOperations.class),
                Backend.unsupported(FilterOperations.class));
    }
}
