package io.lynse.http.scope;

import static java.util.Objects.requireNonNull;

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
import io.lynse.model.collection.AliasChange;
import io.lynse.model.collection.CollectionDefinition;
import io.lynse.model.collection.CollectionName;

import org.jspecify.annotations.Nullable;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.Set;

/**
 * Limits a {@link Backend} to the databases and collections of the current caller.
 *
 * <p>The first argument of an operation names its collection or its database. Proxies check that
 * argument, so a new operation is covered without a change here. A new operation on a database
 * needs a key for the whole database. An operation of another form fails for limited keys until
 * this class has a rule for it.
 */
public final class ScopedBackend {
    private static final Set<String> WITHOUT_DATA =
            Set.of(
                    "refresh",
                    "requirePropertySupport",
                    "requireFormatLevel",
                    "enabledFormatLevel",
                    "shardsMax");

    private ScopedBackend() {}

    public static Backend of(Backend all) {
        return new Backend(
                scoped(CatalogOperations.class, all.catalog(), all),
                scoped(WriteOperations.class, all.writes(), all),
                scoped(SearchOperations.class, all.search(), all),
                scoped(ReadOperations.class, all.reads(), all),
                scoped(MaintenanceOperations.class, all.maintenance(), all),
                scoped(VectorFieldOperations.class, all.vectorFields(), all),
                scoped(TextOperations.class, all.text(), all),
                scoped(BlobOperations.class, all.blobs(), all),
                scoped(FilterOperations.class, all.filters(), all),
                scoped(ValueOperations.class, all.values(), all));
    }

    private static <T> T scoped(Class<T> type, T target, Backend all) {
        return type.cast(
                Proxy.newProxyInstance(
                        type.getClassLoader(),
                        new Class<?>[] {type},
                        (_, method, arguments) -> invoke(target, method, arguments, all)));
    }

    private static @Nullable Object invoke(
            Object target, Method method, Object @Nullable [] arguments, Backend all)
            throws Throwable {
        if (method.getDeclaringClass() != Object.class
                && Caller.scope().isLimited()
                && !WITHOUT_DATA.contains(method.getName())) {
            var catalog = new ScopedCatalog(all.catalog(), Caller.scope());
            switch (arguments == null ? null : arguments[0]) {
                case CollectionName name when method.getName().equals("resolve") -> {
                    return catalog.resolve(name);
                }
                case CollectionName collection -> {
                    for (Object argument : requireNonNull(arguments)) {
                        if (argument instanceof CollectionName name) catalog.require(name);
                    }
                    switch (method.getName()) {
                        case "updateProperties" ->
                                catalog.requireSettable(
                                        collection, ((Map<?, ?>) arguments[1]).keySet());
                        case "createCollection" ->
                                catalog.requireSettable(
                                        collection,
                                        ((CollectionDefinition) arguments[1])
                                                .properties()
                                                .keySet());
                        default -> {}
                    }
                }
                case AliasChange change -> catalog.require(change);
                case String database when target instanceof CatalogOperations -> {
                    KeyScope scope = Caller.scope();
                    scope.require(KeyScope.Kind.DATABASE, database);
                    switch (method.getName()) {
                        case "listCollections" -> {
                            return catalog.listCollections(database);
                        }
                        case "listAliases" -> {
                            return catalog.listAliases(database);
                        }
                        case "databaseExists" -> {}
                        case "createDatabase" -> {
                            boolean dropIfExists = (Boolean) requireNonNull(arguments)[1];
                            if (dropIfExists) scope.requireWholeDatabase(database);
                        }
                        default -> scope.requireWholeDatabase(database);
                    }
                }
                case null, default -> {
                    if (method.getName().equals("listDatabases")) return catalog.listDatabases();
                    throw new IllegalStateException("no scope rule for " + method);
                }
            }
        }
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException failed) {
            throw failed.getTargetException();
        }
    }
}
