package com.example.search;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.example.search.DocumentController.Hit;
import com.example.search.DocumentController.NewDocument;
import com.jayway.jsonpath.JsonPath;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.SpringBootTest.WebEnvironment;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.boot.testcontainers.service.connection.ServiceConnection;
import org.springframework.web.client.RestClient;
import org.testcontainers.qdrant.QdrantContainer;
import org.testcontainers.utility.DockerImageName;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** Tests the application, with its real embedding model, against Lynse in a container. */
@SpringBootTest(webEnvironment = WebEnvironment.RANDOM_PORT)
class SearchApplicationTest {

    private static final String IMAGE = System.getProperty("lynse.image", "lynse-shard:local");
    private static final String KEY = "key-for-tests";
    private static final int HTTP_PORT = 7637;

    @ServiceConnection
    private static final QdrantContainer lynse =
            new QdrantContainer(
                            DockerImageName.parse(IMAGE).asCompatibleSubstituteFor("qdrant/qdrant"))
                    .withEnv("LYNSE_QDRANT_HTTP_PORT", "6333")
                    .withEnv("LYNSE_QDRANT_GRPC_PORT", "6334")
                    .withEnv("LYNSE_API_KEY", KEY)
                    .withApiKey(KEY) // This passes the key to Spring AI.
                    .withExposedPorts(6333, 6334, HTTP_PORT)
                    .withStartupTimeout(Duration.ofMinutes(3));

    private final RestClient application;
    private final RestClient loki;

    SearchApplicationTest(@LocalServerPort int port, @Value("${lynse.url}") String lynseUrl) {
        application = RestClient.create("http://127.0.0.1:" + port + "/documents");
        loki = RestClient.create(lynseUrl + "/loki/api/v1");
    }

    /** Spring configures Logback before it applies dynamic properties, so this sets system ones. */
    @BeforeAll
    static void startLynse() {
        lynse.start();
        System.setProperty(
                "lynse.url", "http://" + lynse.getHost() + ":" + lynse.getMappedPort(HTTP_PORT));
        System.setProperty("lynse.api-key", KEY);
    }

    @Test
    void ranksDocumentsByMeaning() {
        add("home", "Knead the dough and let it rise overnight.");
        add("home", "Patch the inner tube, then inflate the tire.");
        add("home", "Water the fern twice a week.");

        assertThat(search("home", "fixing a bicycle")).first().asString().startsWith("Patch");
        assertThat(search("home", "baking bread")).first().asString().startsWith("Knead");
    }

    @Test
    void deletesOnlyTheGivenTopic() {
        add("drafts", "The first version of the report.");
        add("published", "The final version of the report.");
        assertThat(search("drafts", "report")).hasSize(1);

        application.delete().uri("?topic=drafts").retrieve().toBodilessEntity();

        assertThat(search("drafts", "report")).isEmpty();
        assertThat(search("published", "report")).hasSize(1);
    }

    @Test
    void sendsKeyValuePairsAsFields() {
        add("astronomy", "Saturn has rings.");

        assertThat(awaitLine("{app=\"document-search\"} | topic=\"astronomy\""))
                .startsWith("stored a document");
    }

    @Test
    void sendsAStackTraceAsOneEvent() {
        LoggerFactory.getLogger(getClass())
                .error("expected failure", new IllegalStateException("test"));

        assertThat(awaitLine("{app=\"document-search\"} |= \"expected failure\" | level=\"ERROR\""))
                .contains("IllegalStateException: test", "sendsAStackTraceAsOneEvent");
    }

    private void add(String topic, String text) {
        application.post().body(new NewDocument(topic, text)).retrieve().toBodilessEntity();
    }

    private List<String> search(String topic, String query) {
        Hit[] hits =
                application
                        .get()
                        .uri("?topic={topic}&query={query}", topic, query)
                        .retrieve()
                        .requiredBody(Hit[].class);
        return Stream.of(hits).map(hit -> String.valueOf(hit.text())).toList();
    }

    private String awaitLine(String logQl) {
        return await().atMost(Duration.ofMinutes(1))
                .until(() -> findLines(logQl), lines -> !lines.isEmpty())
                .getFirst();
    }

    private List<String> findLines(String logQl) {
        String response =
                loki.get()
                        .uri("/query_range?query={query}", logQl)
                        .headers(headers -> headers.setBearerAuth(KEY))
                        .retrieve()
                        .requiredBody(String.class);
        return JsonPath.read(response, "$.data.result[*].values[*][1]");
    }
}
