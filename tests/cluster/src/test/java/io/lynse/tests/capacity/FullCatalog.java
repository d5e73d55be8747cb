package io.lynse.tests.capacity;

import static io.lynse.tests.capacity.ClusterClient.assertRefused;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.testkit.http.ApiResponse;
import io.lynse.testkit.http.RequestBodies;

import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Many databases, as many aliases as a database holds, and collections whose properties and
 * descriptions fill the cluster metadata. It must be the last content that is created.
 */
final class FullCatalog implements Content {

    private static final int DATABASES = 1000;
    private static final int ALIASES = 1000;
    private static final int ACTIONS_PER_REQUEST = 100;
    private static final int LONGEST_TEXT = 255 << 10;
    private static final int SHORTEST_TEXT = 63;
    private static final Map<String, String> FILLER = Map.of("database_name", "d0");
    private static final Map<String, String> ALIASED =
            Map.of("database_name", LargeCollection.DATABASE);

    private final ClusterClient client;
    private int fillers;

    FullCatalog(ClusterClient client) {
        this.client = client;
    }

    @Override
    public void fill() {
        ClusterClient.forEach(
                DATABASES,
                number -> client.call("/create_database", Map.of("database_name", "d" + number)));
        for (int first = 0; first < ALIASES; first += ACTIONS_PER_REQUEST)
            createAliases(first, ACTIONS_PER_REQUEST).orFail("aliases");
        assertRefused(createAliases(ALIASES, 1), 400, ALIASES);
        fillWith(text -> Map.of("properties", Map.of("notes", text)), 8 << 20);
        fillWith(text -> Map.of("description", text), 16 << 20);
    }

    private ApiResponse createAliases(int first, int count) {
        var actions =
                IntStream.range(first, first + count)
                        .mapToObj(number ->
                                Map.of(
                                        "action",
                                        "create",
                                        "alias_name",
                                        "a" + number,
                                        "collection_name",
                                        LargeCollection.NAME))
                        .toList();
        return client.respond(
                "POST",
                "/change_aliases",
                RequestBodies.merge(ALIASED, Map.of("actions", actions)));
    }

    /** Creates collections with shorter and shorter texts, until the shortest is refused too. */
    private void fillWith(Function<String, Map<String, ?>> options, int limit) {
        for (int length = LONGEST_TEXT; length >= SHORTEST_TEXT; ) {
            ApiResponse response = createFiller(fillers, options.apply("x".repeat(length)));
            if (response.status() == 200) {
                fillers++;
            } else {
                assertRefused(response, 400, limit);
                length /= 4;
            }
        }
    }

    private ApiResponse createFiller(int number, Map<String, ?> options) {
        return client.respond(
                "POST",
                "/required_collection",
                RequestBodies.merge(
                        RequestBodies.merge(filler(number), Map.of("dim", 2)), options));
    }

    private static Map<String, Object> filler(int number) {
        return RequestBodies.merge(FILLER, Map.of("collection_name", "f" + number));
    }

    /** Asserts that a drop works at the limit, and that its space can be used again. */
    void replaceOneCollection() {
        var description = Map.of("description", "x".repeat(LONGEST_TEXT / 2));
        assertThat(createFiller(fillers, description).status()).isEqualTo(400);
        client.call("/drop_collection", filler(0));
        createFiller(0, description).orFail("a collection in the space of a dropped one");
    }

    @Override
    public void verify() {
        assertThat(
                        client.get("/list_databases")
                                .at("/params/databases")
                                .valueStream()
                                .filter(name -> name.asString().matches("d\\d+")))
                .hasSize(DATABASES);
        assertThat(client.call("/show_collections", FILLER).path("collections").size())
                .isEqualTo(fillers);
        assertThat(client.call("/list_aliases", ALIASED).path("aliases").size()).isEqualTo(ALIASES);
    }

    @Override
    public String toString() {
        return DATABASES + " databases, " + ALIASES + " aliases and full metadata";
    }
}
