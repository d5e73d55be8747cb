package io.lynse.tests.vectors;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.AppenderBase;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.request.Deadline;
import io.lynse.model.text.Embedder;
import io.lynse.model.text.Embedder.Purpose;
import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.testkit.http.MockEmbeddings;
import io.lynse.testkit.http.MockEmbeddings.Response;
import io.lynse.testkit.process.Certificate;
import io.lynse.testkit.process.FreePorts;
import io.lynse.tests.inprocess.Server;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Text writes and searches on one node, with an endpoint that works and one that fails. */
class EmbeddingsIT {

    private static final String KEY = "key-of-the-mock-endpoint";
    private static final String ROWS =
            "'ids':[1,2],'fields':[{'text':'red apple'},{'text':'blue sky'}]";
    private static final AtomicInteger NAMES = new AtomicInteger();
    private static final List<String> LOG = new CopyOnWriteArrayList<>();
    private static final AppenderBase<ILoggingEvent> APPENDER =
            new AppenderBase<>() {
                @Override
                protected void append(ILoggingEvent event) {
                    LOG.add(
                            event.getFormattedMessage()
                                    + event.getKeyValuePairs()
                                    + ThrowableProxyUtil.asString(event.getThrowableProxy()));
                }
            };

    private static MockEmbeddings endpoint;
    private static Server server;
    private static Api qdrant;

    private final String name = "c" + NAMES.incrementAndGet();
    private final String uncachedRows = ROWS.replace("'}", " " + name + "'}");

    @BeforeAll
    static void start(@TempDir Path directory, @TempDir Path certificates) throws IOException {
        Certificate authority = Certificate.authority(certificates, "ca");
        endpoint = new MockEmbeddings(authority.sign("embeddings").serverContext());
        List<Integer> ports = FreePorts.find(2);
        server =
                Server.node(
                        directory,
                        "127.0.0.1",
                        ports.getFirst(),
                        Map.of(
                                "lynse.embeddings.url",
                                endpoint.url(),
                                "lynse.embeddings.ca-bundle",
                                authority.certificate().toString(),
                                "lynse.embeddings.model",
                                MockEmbeddings.MODEL,
                                "lynse.embeddings.api-key",
                                KEY,
                                "lynse.embeddings.query-prefix",
                                "?",
                                "lynse.qdrant.http-port",
                                ports.getLast()));
        qdrant = Api.at(ports.getLast()).withTimeout(Server.TIMEOUT);
        APPENDER.start();
        rootLogger().addAppender(APPENDER);
        server.api().call("/create_database", Map.of("database_name", "qdrant"));
    }

    @AfterAll
    static void stop() {
        rootLogger().detachAppender(APPENDER);
        server.close();
        endpoint.close();
        assertThat(LOG).noneMatch(line -> line.contains(KEY));
    }

    private static Logger rootLogger() {
        return (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
    }

    @BeforeEach
    void createCollection() throws IOException {
        endpoint.respondWith(MockEmbeddings::embed);
        call("/required_collection", "'embed_field':'text','dim':128");
    }

    @ParameterizedTest
    @ValueSource(strings = {"float32", "float16"})
    void writesAndSearchesTakeText(String type) throws IOException {
        call(
                "/required_collection",
                "'embed_field':'text','drop_if_exists':true,'dtypes':'" + type + "'");
        call("/add", ROWS);
        assertNearest("blue sky", 2);
        call("/upsert", "'ids':[2],'fields':[{'text':'green grass'}]");
        assertNearest("green grass", 2);
        call("/replace", "'ids':[1],'fields':[{'text':'白雪'}]");
        assertNearest("白雪", 1);
        call("/update", "'ids':[1],'set':{'text':'black coal'}");
        call("/update", "'ids':[1],'set':{'year':2024}");
        assertNearest("black coal", 1);
        assertThat(call("/batch_search", "'query_texts':['grass','coal'],'k':1").findValues("ids"))
                .hasToString("[[2], [1]]");
        // Only the vector search finds row 1.
        for (String key : List.of("text", "query_text"))
            assertThat(call("/hybrid_search", "'" + key + "':'grass'").at("/items/ids"))
                    .hasToString("[2,1]");
    }

    @Test
    void invalidTextChangesNothing() throws IOException {
        call("/add", ROWS);
        for (String fields :
                List.of(
                        "{}",
                        "{'text':null}",
                        "{'text':' '}",
                        "{'text':7}",
                        "{'text':['a']}",
                        "{'text':'" + "a".repeat(32_769) + "'}")) {
            assertRefused("/upsert", "'ids':[1,2],'fields':[{'text':'other'}," + fields + "]");
            assertRefused("/update", "'ids':[1],'overwrite':" + fields);
        }
        assertRefused("/add", "'ids':[3]");
        assertRefused("/add", "'ids':[3],'fields':[null]");
        assertRefused("/update", "'ids':[1],'unset':['text']");
        assertRefused("/update", "'ids':[1],'set_path':'text','set':{'a':1}");
        assertRefused("/search", "'query_text':'a','vector_field':'image'");
        assertThat(
                        qdrant("POST", "/points/payload", "{'points':[1],'payload':{'text':'new'}}")
                                .status())
                .isEqualTo(400);
        assertNearest("red apple", 1);
    }

    @Test
    void aCollectionRefusesAnotherModel() throws IOException {
        call("/required_collection", "'embedding_model':'other'");
        assertRefused("/add", ROWS);
        assertRefused("/search", "'query_text':'a'");
        assertRefused("/required_collection", "'embed_field':'text'");
        call("/add", rowWithVector());
        assertRefused("/required_collection", "'properties':{'embedding_model':'mock-model'}");
        call("/required_collection", "'embed_field':'','embedding_model':''");
        assertRefused("/required_collection", "'embed_field':'text'");
    }

    @Test
    void aFaultyEndpointWritesNothing() throws IOException {
        float[] vector = MockEmbeddings.vector("a");
        String valid = Response.of(List.of(vector, vector)).body();
        String first = String.valueOf(vector[0]);
        List<Response> faults =
                List.of(
                        new Response(500, KEY),
                        new Response(401, "{\"error\":{\"message\":\"bad key " + KEY + "\"}}"),
                        new Response(429, Map.of("Retry-After", "86400"), KEY),
                        new Response(200, "<html>" + KEY),
                        new Response(200, "null"),
                        new Response(200, valid + " ".repeat(1 << 20)),
                        new Response(200, valid.replace(first, "NaN")),
                        new Response(200, valid.replace(first, "null")),
                        new Response(200, valid.replace(first, "1e99")),
                        new Response(200, valid.replace("\"index\":1", "\"index\":0")),
                        new Response(200, valid.replace("\"index\":1", "\"index\":2")),
                        Response.of(List.of(vector)),
                        Response.of(List.of(vector, new float[vector.length])),
                        Response.of(List.of(vector, new float[] {1})),
                        Response.of(List.of(new float[] {1}, new float[] {1})));
        for (Response fault : faults) {
            endpoint.respondWith(_ -> fault);
            assertThat(post("/add", uncachedRows, Map.of()).status())
                    .as("fault %d", faults.indexOf(fault))
                    .isEqualTo(503);
        }
        endpoint.respondWith(MockEmbeddings::embed);
        call("/add", uncachedRows); // fails if an id exists
        assertNearest("blue sky " + name, 2);
        assertThat(server.series()).noneMatch(line -> line.contains(KEY));
    }

    @Test
    void hybridSearchRefusesAQueryTextThatItCannotEmbed() throws IOException {
        call("/add", ROWS);
        String vector = Arrays.toString(MockEmbeddings.vector("a"));
        assertRefused("/hybrid_search", "'text':'sky','query_text':'apple','vector':" + vector);
        call("/required_collection", "'embed_field':''");
        assertRefused("/hybrid_search", "'text':'sky','query_text':'apple'");
        assertRefused("/hybrid_search", "'query_text':'apple'");
        assertThat(call("/hybrid_search", "'text':'sky'").at("/items/ids")).hasToString("[2]");
    }

    @Test
    void similarRecoversFromAQuestionOfTheWrongDimension() throws IOException {
        server.api()
                .send(
                        "POST",
                        "/api/v1/ingest/raw",
                        Map.of("Content-Type", "text/plain"),
                        "disk failed".getBytes(StandardCharsets.UTF_8))
                .orFail("ingest");
        endpoint.respondWith(request ->
                request.texts().contains("? broken disk")
                        ? Response.of(List.of(new float[] {1}))
                        : MockEmbeddings.embed(request));
        Map<String, Object> query = Map.of("q", "* | similar \"broken disk\"");
        assertThat(server.api().post("/api/v1/query", query).status()).isEqualTo(503);
        endpoint.respondWith(MockEmbeddings::embed);
        assertThat(server.api().post("/api/v1/query", query).orFail("similar").text())
                .contains("disk failed");
    }

    @Test
    void aRefusedTextIsNamedAndNothingIsWritten() throws IOException {
        endpoint.respondWith(request ->
                request.texts().stream().anyMatch(text -> text.contains("row 270 "))
                        ? new Response(400, KEY)
                        : MockEmbeddings.embed(request));

        ApiResponse refused = post("/add", numberedRows(300), Map.of());

        assertThat(refused.status()).isEqualTo(400);
        assertThat(refused.text()).contains("fields[270].text").doesNotContain(KEY);
        endpoint.respondWith(MockEmbeddings::embed);
        call("/add", numberedRows(300)); // fails if an id exists
    }

    @Test
    void aRefusedQdrantDocumentIsNamedByItsPoint() throws IOException {
        qdrant("DELETE", "", "").orFail("drop");
        qdrant("PUT", "", "{'vectors':{'size':128,'distance':'Cosine'}}").orFail("create");
        endpoint.respondWith(request ->
                request.texts().contains("too long")
                        ? new Response(413, "")
                        : MockEmbeddings.embed(request));
        String point = "{'id':%d,'vector':{'text':'%s','model':'mock-model'}}";

        ApiResponse refused =
                qdrant(
                        "PUT",
                        "/points",
                        "{'points':[%s,%s]}"
                                .formatted(
                                        point.formatted(7, name), point.formatted(8, "too long")));

        assertThat(refused.status()).isEqualTo(400);
        assertThat(refused.text()).contains("points[1]");
    }

    @Test
    void aBatchThatIsTooLargeIsSplit() throws IOException {
        endpoint.respondWith(request ->
                request.texts().size() > 5
                        ? new Response(400, "too many tokens")
                        : MockEmbeddings.embed(request));

        call("/add", numberedRows(41));

        assertNearest("row 0 " + name, 0);
        assertNearest("row 40 " + name, 40);
    }

    private String numberedRows(int count) {
        return "'ids':%s,'fields':[%s]"
                .formatted(
                        IntStream.range(0, count).boxed().toList(),
                        IntStream.range(0, count)
                                .mapToObj(row -> "{'text':'row " + row + " " + name + "'}")
                                .collect(Collectors.joining(",")));
    }

    @Test
    void temporaryErrorsAreRetriedAndVectorsAreOrderedByIndex() throws IOException {
        var attempts = new AtomicInteger();
        endpoint.respondWith(request ->
                switch (attempts.incrementAndGet()) {
                    case 1 -> new Response(429, "busy");
                    case 2 -> new Response(500, "failed");
                    default ->
                            new Response(
                                    200,
                                    "{\"model\":\"m\",\"data\":"
                                            + Api.JSON
                                                    .readTree(MockEmbeddings.embed(request).body())
                                                    .path("data")
                                                    .valueStream()
                                                    .toList()
                                                    .reversed()
                                            + "}");
                });
        call("/add", uncachedRows);
        assertNearest("blue sky " + name, 2);
    }

    @Test
    void aSlowEndpointDelaysOnlyTextRequests() throws Exception {
        var release = new CompletableFuture<Boolean>();
        int before = endpoint.requests().size();
        endpoint.respondWith(request -> {
            release.join();
            return MockEmbeddings.embed(request);
        });
        var write = new FutureTask<>(() -> call("/add", uncachedRows));
        Thread.startVirtualThread(write);
        try {
            await().atMost(Server.TIMEOUT).until(() -> endpoint.requests().size() > before);
            call("/add", rowWithVector());
            assertThatThrownBy(() ->
                            embedder()
                                    .embed(
                                            List.of(name),
                                            Purpose.QUERY,
                                            Deadline.after(Duration.ofMillis(50))))
                    .isInstanceOfSatisfying(
                            LynseException.class,
                            failed ->
                                    assertThat(failed.error())
                                            .isInstanceOf(LynseError.Unavailable.class));
        } finally {
            release.complete(true);
        }
        assertThat(write.get().path("ids")).hasToString("[1,2]");
    }

    @Test
    void textsAreBatchedCachedAndPrefixed() {
        List<String> texts = IntStream.range(0, 80).mapToObj(i -> "batched " + i % 40).toList();
        for (int i = 0; i < 2; i++)
            assertThat(embedder().embed(texts, Purpose.QUERY, Deadline.after(Server.TIMEOUT)))
                    .hasSize(80);
        assertThat(endpoint.requests())
                .filteredOn(request -> request.texts().getFirst().startsWith("? batched"))
                .allMatch(request -> request.authorization().equals("Bearer " + KEY))
                .extracting(request -> request.texts().size())
                .containsExactly(32, 8);
    }

    @Test
    void aKeyedRetryToleratesDifferentFloats() throws IOException {
        var calls = new AtomicInteger();
        endpoint.respondWith(request -> {
            float[] vector = MockEmbeddings.vector(request.texts().getFirst());
            vector[0] += 0.001f * calls.incrementAndGet();
            return Response.of(List.of(vector));
        });
        for (String path : List.of("/add", "/replace", "/update")) {
            String body =
                    path.equals("/update")
                            ? "'ids':[1],'set':{'text':'keyed'}"
                            : "'ids':[1],'fields':[{'text':'keyed'}]";
            var headers = Map.of("Idempotency-Key", path);
            post(path, body, headers).orFail(path);
            // A wrong dimension evicts the text from the cache.
            assertThatThrownBy(() ->
                            embedder()
                                    .embed(
                                            List.of("keyed"),
                                            Purpose.DOCUMENT,
                                            1,
                                            Deadline.after(Server.TIMEOUT)))
                    .isInstanceOf(LynseException.class);
            int before = calls.get();
            post(path, body, headers).orFail(path);
            assertThat(calls).hasValueGreaterThan(before);
            assertThat(post(path, body.replace("keyed", "changed"), headers).status())
                    .isEqualTo(422);
        }
    }

    @Test
    void qdrantDocumentsAreEmbeddedAndRecordTheModel() throws IOException {
        qdrant("DELETE", "", "").orFail("drop");
        qdrant("PUT", "", "{'vectors':{'v':{'size':128,'distance':'Cosine'}}}").orFail("create");
        String points =
                "{'points':[{'id':1,'vector':{'v':{'text':'red','model':'mock-model'}}},{'id':2,'vector':{'v':{'text':'blue','model':'mock-model'}}}]}";
        assertThat(qdrant("PUT", "/points", points.replace("mock", "other")).status())
                .isEqualTo(400);
        qdrant("PUT", "/points", points).orFail("upsert");
        ApiResponse found =
                qdrant(
                        "POST",
                        "/points/query",
                        "{'prefetch':{'using':'v','query':{'text':'blue','model':'mock-model'}},'query':{'fusion':'rrf'}}");
        assertThat(found.json().findValues("id")).hasToString("[2, 1]");
        assertThat(
                        call("/get_collection_config", "")
                                .at("/config/properties/embedding_model")
                                .asString())
                .isEqualTo(MockEmbeddings.MODEL);
    }

    private static Embedder embedder() {
        return server.context().getBean(Embedder.class);
    }

    private static String rowWithVector() {
        return "'ids':[9],'vectors':[" + Arrays.toString(MockEmbeddings.vector("a")) + "]";
    }

    private void assertNearest(String text, int id) throws IOException {
        JsonNode items = call("/search", "'query_text':'" + text + "'").path("items");
        assertThat(items.at("/ids/0").asInt()).isEqualTo(id);
        assertThat(items.at("/scores/0").asDouble()).isCloseTo(1, within(0.01));
    }

    private void assertRefused(String path, String keys) throws IOException {
        assertThat(post(path, keys, Map.of()).status()).as("%s %.80s", path, keys).isEqualTo(400);
    }

    private JsonNode call(String path, String keys) throws IOException {
        return post(path, keys, Map.of()).orFail(path).params();
    }

    private ApiResponse post(String path, String keys, Map<String, String> headers)
            throws IOException {
        String body =
                "{'database_name':'qdrant','collection_name':'%s'%s}"
                        .formatted(name, keys.isEmpty() ? "" : "," + keys);
        return send(server.api(), "POST", path, headers, body);
    }

    private ApiResponse qdrant(String method, String path, String body) throws IOException {
        return send(qdrant, method, "/collections/" + name + path, Map.of(), body);
    }

    private static ApiResponse send(
            Api api, String method, String path, Map<String, String> headers, String body)
            throws IOException {
        var all = new HashMap<>(headers);
        all.put("Content-Type", "application/json");
        ApiResponse response =
                api.send(
                        method,
                        path,
                        all,
                        body.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
        assertThat(response.text() + response.headers().map()).doesNotContain(KEY);
        return response;
    }
}
