package io.lynse.tests.processes.metadata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.testkit.http.ApiResponse;
import io.lynse.testkit.process.Cluster;
import io.lynse.testkit.process.Node;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;

/**
 * Several clients concurrently create 1,000 collections with 4,096 buckets each. Then a new
 * coordinator starts without a cache.
 */
@Tag("long")
@Tag("size")
class ManyCollectionsE2E {

    private static final int COLLECTIONS = 1000;
    private static final int CLIENTS = 8;
    private static final Duration TIMEOUT = Duration.ofSeconds(120);

    private Cluster cluster;
    private Node first;
    private Node second;

    @BeforeEach
    void start() throws IOException {
        cluster =
                Cluster.builder("many-collections")
                        .singleNodeGroups(2)
                        .metadataOwners("sg0")
                        .coordinators("first", "second")
                        .build();
        first = cluster.node("first");
        second = cluster.node("second");
        for (Node node : List.of(cluster.primary(0), cluster.primary(1), first)) node.start();
        first.awaitReady();
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void newCoordinatorSeesAllConcurrentlyCreatedCollections() throws Exception {
        await().atMost(TIMEOUT)
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() ->
                        first.api().post("/create_database", Map.of("database_name", "db")).status()
                                == 200);
        createAll();

        long start = System.nanoTime();
        second.start().awaitReady();
        long ready = System.nanoTime();
        System.out.printf(
                Locale.ROOT,
                "%,d collections: a new coordinator was ready after %.1f s%n",
                COLLECTIONS,
                (ready - start) / 1e9);

        assertThat(names(second)).hasSize(COLLECTIONS);
        JsonNode tables = second.api().get("/cluster_info").orFail("/cluster_info").params();
        assertThat(tables.at("/collections").size()).isEqualTo(COLLECTIONS);
        for (int i = 0; i < COLLECTIONS; i += 100) {
            second.api()
                    .call(
                            "/upsert",
                            Map.of(
                                    "database_name",
                                    "db",
                                    "collection_name",
                                    "c" + i,
                                    "ids",
                                    List.of(1, 2, 3, 4),
                                    "vectors",
                                    List.of(List.of(1), List.of(2), List.of(3), List.of(4))));
        }
    }

    private void createAll() throws InterruptedException, ExecutionException {
        try (ExecutorService clients = Executors.newFixedThreadPool(CLIENTS)) {
            List<Future<ApiResponse>> responses =
                    IntStream.range(0, COLLECTIONS)
                            .mapToObj(i ->
                                    clients.submit(() ->
                                            first.api()
                                                    .post(
                                                            "/required_collection",
                                                            Map.of(
                                                                    "database_name",
                                                                    "db",
                                                                    "collection_name",
                                                                    "c" + i,
                                                                    "dim",
                                                                    1))))
                            .toList();
            for (Future<ApiResponse> response : responses) {
                assertThat(response.get().status()).as("%s", response.get()).isEqualTo(200);
            }
        }
    }

    private static JsonNode names(Node coordinator) throws IOException {
        return coordinator
                .api()
                .call("/show_collections", Map.of("database_name", "db"))
                .get("collections");
    }
}
