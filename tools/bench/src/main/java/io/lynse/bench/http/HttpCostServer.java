package io.lynse.bench.http;

import io.lynse.backend.Backend;
import io.lynse.backend.BlobOperations;
import io.lynse.backend.CatalogOperations;
import io.lynse.backend.FilterOperations;
import io.lynse.backend.MaintenanceOperations;
import io.lynse.backend.ReadOperations;
import io.lynse.backend.SearchOperations;
import io.lynse.backend.SearchOperations.BatchSearchResult;
import io.lynse.backend.SearchOperations.SearchResult;
import io.lynse.backend.TextOperations;
import io.lynse.backend.ValueOperations;
import io.lynse.backend.VectorFieldOperations;
import io.lynse.backend.WriteOperations;
import io.lynse.http.app.HttpApi;
import io.lynse.http.app.ServiceInfo;
import io.lynse.model.field.FieldBlock;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowBatch;
import io.lynse.model.row.Vectors;
import io.lynse.model.search.Hits;
import io.lynse.shippers.ShipperRoutes;

import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Map;
import java.util.Random;

/**
 * Runs the HTTP API over a stub service, so that only the HTTP cost remains. Every search returns
 * ten fixed hits, and every write returns its ids.
 */
public final class HttpCostServer {

    private HttpCostServer() {}

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @Import({ShipperRoutes.class, HttpApi.class}) // Every request passes the shippers' filter.
    static class App {
        @Bean
        ServiceInfo serviceInfo() {
            return ServiceInfo.node(Path.of("."), () -> true);
        }

        @Bean
        Backend backend() {
            Hits hits = tenHits();
            var result = new SearchResult(hits, false);
            InvocationHandler handler =
                    (proxy, method, args) ->
                            switch (method.getName()) {
                                case "resolve" -> args[0];
                                case "search" -> result;
                                case "batchSearch" ->
                                        new BatchSearchResult(
                                                Collections.nCopies(
                                                        ((Vectors) args[1]).count(), hits),
                                                false);
                                case "write" -> idsOf((RowBatch) args[1]);
                                case "listDatabases", "listCollections" -> java.util.List.of();
                                case "toString" -> "nothing";
                                case "hashCode" -> System.identityHashCode(proxy);
                                case "equals" -> proxy == args[0];
                                default ->
                                        throw new UnsupportedOperationException(method.getName());
                            };
            return new Backend(
                    proxy(CatalogOperations.class, handler),
                    proxy(WriteOperations.class, handler),
                    proxy(SearchOperations.class, handler),
                    proxy(ReadOperations.class, handler),
                    proxy(MaintenanceOperations.class, handler),
                    proxy(VectorFieldOperations.class, handler),
                    proxy(TextOperations.class, handler),
                    proxy(BlobOperations.class, handler),
                    proxy(FilterOperations.class, handler),
                    proxy(ValueOperations.class, handler));
        }

        private static <T> T proxy(Class<T> type, InvocationHandler handler) {
            return type.cast(
                    Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
        }

        private static Ids idsOf(RowBatch batch) {
            return batch.ids() == null ? Ids.range(0, batch.count()) : batch.ids();
        }

        private static Hits tenHits() {
            var random = new Random(1);
            long[] ids = random.longs(10, 0, 61_436).toArray();
            float[] scores = new float[10];
            for (int i = 0; i < scores.length; i++) {
                scores[i] = 0.9f - 0.03f * random.nextFloat() * (i + 1);
            }
            return new Hits(Ids.of(ids), scores, FieldBlock.NONE);
        }
    }

    /**
     * Starts the server.
     *
     * @param args the port
     */
    public static void main(String[] args) {
        HttpApi.application(
                        App.class,
                        Map.of(
                                "server.address",
                                "127.0.0.1",
                                "server.port",
                                args[0],
                                "logging.level.root",
                                "warn"))
                .run();
        System.out.println("ready " + ProcessHandle.current().pid());
    }
}
