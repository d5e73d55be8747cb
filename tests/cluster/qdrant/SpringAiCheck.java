import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.qdrant.client.QdrantClient;
import io.qdrant.client.QdrantGrpcClient;

import org.springframework.ai.document.Document;
import org.springframework.ai.embedding.Embedding;
import org.springframework.ai.embedding.EmbeddingModel;
import org.springframework.ai.embedding.EmbeddingRequest;
import org.springframework.ai.embedding.EmbeddingResponse;
import org.springframework.ai.vectorstore.SearchRequest;
import org.springframework.ai.vectorstore.SimpleVectorStore;
import org.springframework.ai.vectorstore.VectorStore;
import org.springframework.ai.vectorstore.qdrant.QdrantVectorStore;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Compares Spring AI's {@link QdrantVectorStore} on Lynse with its in-memory {@link
 * SimpleVectorStore}. Arguments: a collection name, and {@code HOST:GRPC_PORT} of each node.
 */
final class SpringAiCheck {

    private static final String QUERY = "query";
    private static final EmbeddingModel MODEL = new RandomEmbeddings();
    private static final List<String> FILTERS =
            List.of(
                    "topic == 'search'",
                    "topic != 'search'",
                    "year == 2021",
                    "year >= 2020 && year < 2023",
                    "rating > 3.5 || topic == 'storage'",
                    "topic in ['storage', 'cluster']",
                    "topic nin ['storage', 'cluster']",
                    "NOT(topic == 'cluster' || year > 2022)");

    private final VectorStore reference = SimpleVectorStore.builder(MODEL).build();
    private final List<VectorStore> stores;
    private int requests;

    private SpringAiCheck(List<VectorStore> stores) {
        this.stores = stores;
    }

    public static void main(String[] arguments) throws Exception {
        var clients = new ArrayList<QdrantClient>();
        var stores = new ArrayList<VectorStore>();
        try {
            for (String node : List.of(arguments).subList(1, arguments.length)) {
                String[] address = node.split(":", 2);
                int port = Integer.parseInt(address[1]);
                var client =
                        new QdrantClient(
                                QdrantGrpcClient.newBuilder(address[0], port, false).build());
                clients.add(client);
                QdrantVectorStore store =
                        QdrantVectorStore.builder(client, MODEL)
                                .collectionName(arguments[0])
                                .initializeSchema(true)
                                .build();
                store.afterPropertiesSet();
                stores.add(store);
            }
            new SpringAiCheck(stores).run();
        } finally {
            clients.forEach(QdrantClient::close);
        }
    }

    private void run() {
        List<Document> documents = IntStream.range(0, 80).mapToObj(SpringAiCheck::article).toList();
        change(store -> store.add(documents));
        compare(search().build());
        compare(search().topK(80).similarityThreshold(0.8).build());
        for (String filter : FILTERS) {
            compare(search().filterExpression(filter).build());
        }

        var replacement = new Document(documents.getLast().getId(), QUERY, Map.of("topic", "new"));
        change(store -> store.add(List.of(replacement)));
        compare(search().build());
        change(store -> store.delete(documents.stream().limit(20).map(Document::getId).toList()));
        compare(search().topK(80).build());
        change(store -> store.delete("topic == 'search'"));
        compare(search().topK(80).build());
    }

    private VectorStore nextStore() {
        return stores.get(requests++ % stores.size());
    }

    private void change(Consumer<VectorStore> change) {
        change.accept(reference);
        change.accept(nextStore());
    }

    private void compare(SearchRequest request) {
        List<Document> expected = reference.similaritySearch(request);
        List<Document> actual = nextStore().similaritySearch(request);
        assertThat(expected).as("%s", request).isNotEmpty();
        assertThat(actual.stream().map(SpringAiCheck::content))
                .as("%s", request)
                .containsExactlyElementsOf(expected.stream().map(SpringAiCheck::content).toList());
        for (int i = 0; i < expected.size(); i++) {
            assertThat(actual.get(i).getScore())
                    .isCloseTo(expected.get(i).getScore(), within(1e-5));
        }
    }

    /** Returns the fields as text, because Qdrant's client reads every integer as a long. */
    private static String content(Document document) {
        Map<String, Object> metadata = document.getMetadata();
        return "%s %s %s %s %s"
                .formatted(
                        document.getId(),
                        document.getText(),
                        metadata.get("topic"),
                        metadata.get("year"),
                        metadata.get("rating"));
    }

    private static SearchRequest.Builder search() {
        return SearchRequest.builder().query(QUERY).topK(8);
    }

    private static Document article(int number) {
        return new Document(
                new UUID(number * 0x9E3779B97F4A7C15L, number).toString(),
                "article " + number,
                Map.of(
                        "topic",
                        List.of("storage", "search", "cluster").get(number % 3),
                        "year",
                        2018 + number % 8,
                        "rating",
                        number % 10 / 2.0));
    }

    /** Embeds a text as a random vector whose seed is the text. */
    private static final class RandomEmbeddings implements EmbeddingModel {

        @Override
        public EmbeddingResponse call(EmbeddingRequest request) {
            List<String> texts = request.getInstructions();
            return new EmbeddingResponse(
                    IntStream.range(0, texts.size())
                            .mapToObj(i -> new Embedding(vector(texts.get(i)), i))
                            .toList());
        }

        @Override
        public float[] embed(Document document) {
            return vector(document.getText());
        }

        private static float[] vector(String text) {
            var random = new Random(text.hashCode());
            float[] vector = new float[16];
            for (int i = 0; i < vector.length; i++) vector[i] = random.nextFloat();
            return vector;
        }
    }
}
