package io.lynse.http.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.backend.Backend;
import io.lynse.backend.InMemoryDatabases;
import io.lynse.backend.LogBackend;
import io.lynse.http.error.HttpRejection;
import io.lynse.http.quota.ClusterMeter;
import io.lynse.http.quota.StorageQuotas;
import io.lynse.http.routetable.Access;
import io.lynse.http.scope.ScopedBackend;
import io.lynse.http.scope.ScopedLogBackend;
import io.lynse.model.collection.CollectionName;
import io.lynse.query.api.DeletionTarget;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;

import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.lang.reflect.Array;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.lang.reflect.RecordComponent;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Tests the properties of the access rules that the compiler cannot check. */
class ScopedBackendTest {
    private static final DeletionTarget TARGET = stub(DeletionTarget.class, "target");

    @ParameterizedTest
    @ValueSource(strings = {"databases=other", "databases=d collections=other"})
    void everyOperationRefusesACollectionOutsideTheScope(String scope) throws Exception {
        Backend all = new InMemoryDatabases(false).backend();
        Backend backend = ScopedBackend.of(all, quotasOf(all));
        var caller = TestKeys.caller(KeyGrant.PROCESS_KEY.withScope(KeyScope.parse(scope)), "test");
        var request = ScopedValue.where(Caller.CURRENT, caller);
        for (RecordComponent part : Backend.class.getRecordComponents()) {
            Object operations = part.getAccessor().invoke(backend);
            for (Method method : part.getType().getMethods()) {
                List<Class<?>> types = List.of(method.getParameterTypes());
                if (method.isDefault() || !types.contains(CollectionName.class)) continue;
                Object[] arguments = types.stream().map(ScopedBackendTest::argument).toArray();
                assertThatThrownBy(
                                () -> request.call(() -> method.invoke(operations, arguments)),
                                "%s",
                                method)
                        .hasCauseInstanceOf(HttpRejection.class);
            }
        }
    }

    @Test
    void onlyConvenienceMethodsHaveADefault() {
        assertThat(
                        Stream.of(Backend.class.getRecordComponents())
                                .flatMap(part -> Stream.of(part.getType().getMethods()))
                                .filter(Method::isDefault)
                                .map(Method::getName))
                .as("ScopedBackend inherits a default method, and ignores a backend's override")
                .isSubsetOf("checkWriteFilter", "retrieve", "scan", "searchSparse");
    }

    @Test
    void noLogOperationHasADefault() {
        assertThat(LogBackend.class.getMethods())
                .as("ScopedLogBackend would compile without an access rule")
                .noneMatch(Method::isDefault);
    }

    @Test
    void aLimitedKeyGetsNoDeletionTarget() {
        LogBackend backend = logBackendOf(KeyScope.parse("streams=a"), KeyQuota.NONE);

        assertThatThrownBy(backend::deletionTarget).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void aQuotaDoesNotHideTheDeletionTarget() {
        LogBackend backend =
                logBackendOf(
                        KeyScope.UNLIMITED, new KeyQuota(Map.of(KeyQuota.Kind.MAX_STREAMS, 1L)));

        assertThat(backend).isInstanceOf(ScopedLogBackend.class);
        assertThat(backend.deletionTarget()).isSameAs(TARGET);
    }

    /** Returns a key's view of a backend that has only a deletion target. */
    private static LogBackend logBackendOf(KeyScope scope, KeyQuota quota) {
        var grant =
                new KeyGrant(
                        Permission.of(Set.of(Access.ADMIN), new Allowance("key", scope, quota)));
        return ScopedValue.where(Caller.CURRENT, TestKeys.caller(grant, "test"))
                .call(() ->
                        ScopedLogBackend.forCaller(
                                stub(LogBackend.class, TARGET),
                                quotasOf(new InMemoryDatabases(false).backend())));
    }

    /** Returns an object whose methods all have the given result. */
    private static <T> T stub(Class<T> type, Object result) {
        return type.cast(
                Proxy.newProxyInstance(
                        type.getClassLoader(), new Class<?>[] {type}, (_, _, _) -> result));
    }

    private static StorageQuotas quotasOf(Backend all) {
        var meter =
                new ClusterMeter(
                        all.catalog(), Assertions::fail, Assertions::fail, Assertions::fail);
        return new StorageQuotas(meter, new UsageRegistry(new SimpleMeterRegistry()));
    }

    /** Returns a collection name, or the default value of any other type. */
    private static Object argument(Class<?> type) {
        return type == CollectionName.class
                ? new CollectionName("d", "c")
                : Array.get(Array.newInstance(type, 1), 0);
    }
}
