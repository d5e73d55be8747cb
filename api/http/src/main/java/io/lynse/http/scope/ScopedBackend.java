package io.lynse.http.scope;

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
import io.lynse.http.auth.Caller;
import io.lynse.http.auth.KeyScope;
import io.lynse.model.AliasChange;
import io.lynse.model.CollectionName;

import org.jspecify.annotations.Nullable;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Set;

/**
 * Limits a {@link Backend} to the databases of the current caller.
 *
 * <p>The first argument of an operation names its database. Proxies check that argument, so a new
 * operation is covered without a change here. An operation of another form fails for limited keys
 * until this class has a rule for it.
 */
final class ScopedBackend {
    private static final Set<String> WITHOUT_DATA =
            Set.of("refresh", "requireSupport", "requirePropertySupport");

    private ScopedBackend() {}

    static Backend of(Backend all) {
        return new Backend(
                scoped(CatalogOperations.class, all.catalog()),
                scoped(WriteOperations.class, all.writes()),
                scoped(SearchOperations.class, all.search()),
                scoped(ReadOperations.class, all.reads()),
                scoped(MaintenanceOperations.class, all.maintenance()),
                scoped(VectorFieldOperations.class, all.vectorFields()),
                scoped(TextOperations.class, all.text()),
                scoped(BlobOperations.class, all.blobs()),
                scoped(FilterOperations.class, all.filters()),
                scoped(ValueOperations.class, all.values()));
    }

    private static <T> T scoped(Class<T> type, T target) {
        return type.cast(
                Proxy.newProxyInstance(
                        type.getClassLoader(),
                        new Class<?>[] {type},
                        (_, method, arguments) -> invoke(target, method, arguments)));
    }

    private static @Nullable Object invoke(
            Object target, Method method, Object @Nullable [] arguments) throws Throwable {
        if (method.getDeclaringClass() != Object.class && Caller.scope().isLimited()) {
            KeyScope scope = Caller.scope();
            if (target instanceof CatalogOperations catalog
                    && method.getName().equals("listDatabases")) {
                return catalog.listDatabases().stream()
                        .filter(name -> scope.allows(KeyScope.Kind.DATABASE, name))
                        .toList();
            }
            if (!WITHOUT_DATA.contains(method.getName()))
                scope.require(KeyScope.Kind.DATABASE, database(method, arguments));
        }
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException failed) {
            throw failed.getTargetException();
        }
    }

    private static String database(Method method, Object @Nullable [] arguments) {
        return switch (arguments == null ? null : arguments[0]) {
            case CollectionName name -> name.database();
            case AliasChange change -> change.database();
            case String database when method.getDeclaringClass() == CatalogOperations.class ->
                    database;
            case null, default -> throw new IllegalStateException("no scope rule for " + method);
        };
    }
}
