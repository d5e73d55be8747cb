package io.lynse.qdrant.model;

import io.lynse.backend.Backend;
import io.lynse.backend.BlobOperations;
import io.lynse.backend.CatalogOperations;
import io.lynse.backend.FilterOperations;
import io.lynse.backend.MaintenanceOperations;
import io.lynse.backend.ReadOperations;
import io.lynse.backend.SearchOperations;
import io.lynse.backend.TextOperations;
import io.lynse.backend.ValueOperations;
import io.lynse.backend.VectorFieldOperations;
import io.lynse.backend.WriteOperations;

import java.lang.reflect.Proxy;
import java.util.function.Function;

/** Creates a backend whose results depend only on the name of the called method. */
public final class FakeBackend {
    private FakeBackend() {}

    public static Backend of(Function<String, Object> results) {
        return new Backend(
                fake(CatalogOperations.class, results),
                fake(WriteOperations.class, results),
                fake(SearchOperations.class, results),
                fake(ReadOperations.class, results),
                fake(MaintenanceOperations.class, results),
                fake(VectorFieldOperations.class, results),
                fake(TextOperations.class, results),
                fake(BlobOperations.class, results),
                fake(FilterOperations.class, results),
                fake(ValueOperations.class, results));
    }

    private static <T> T fake(Class<T> type, Function<String, Object> results) {
        return type.cast(
                Proxy.newProxyInstance(
                        type.getClassLoader(),
                        new Class<?>[] {type},
                        (_, method, _) -> results.apply(method.getName())));
    }
}
