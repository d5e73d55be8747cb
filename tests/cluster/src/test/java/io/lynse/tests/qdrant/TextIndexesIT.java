package io.lynse.tests.qdrant;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.tests.inprocess.Layout;
import io.lynse.tests.inprocess.Server;
import io.lynse.tests.inprocess.SharedLayouts;
import io.lynse.tests.processes.SharedServers;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Text indexes, BM25 documents and IDF weights. The JSON in this class has single quotes. */
@ExtendWith(SharedServers.class)
class TextIndexesIT {
    private static final AtomicInteger NAMES = new AtomicInteger();
    private static final List<String> BODIES =
            List.of(
                    "'The invoice lists spare bolts'",
                    "['Spare parts','arrive on Monday']",
                    "'Running totals of the café'",
                    "'今天是星期一，我们在北京开会'",
                    "'Счёт придёт в понедельник'");

    private final String collection = "/collections/text_indexes_" + NAMES.incrementAndGet();
    private Api qdrant;

    @BeforeEach
    void connect(SharedLayouts layouts) throws IOException {
        qdrant = Api.at(layouts.equalNode().qdrantRestPort()).withTimeout(Server.TIMEOUT);
    }

    @Test
    void aMatchFollowsTheOptionsOfItsIndex() throws IOException {
        load();
        String cases =
                """
                'tokenizer':'multilingual','min_token_len':2 | 'text':'SPARE' | [0, 1]
                'tokenizer':'multilingual','min_token_len':2 | 'text':'spare monday' | [1]
                'tokenizer':'multilingual','min_token_len':2 | 'text':'今天北京' | [3]
                'tokenizer':'multilingual','min_token_len':2 | 'text_any':'cafe понедельник' | [2, 4]
                'tokenizer':'multilingual','min_token_len':2 | 'phrase':'在北京开会' | [3]
                'tokenizer':'multilingual','min_token_len':2 | 'phrase':'parts arrive' | []
                'tokenizer':'prefix' | 'text':'invo spa' | [0]
                'ascii_folding':true,'lowercase':false | 'text_any':'cafe spare' | [0, 2]
                'stopwords':'english' | 'phrase':'totals café' | [2]
                'stopwords':{'custom':['spare']} | 'text':'spare' | []
                'stemmer':{'type':'snowball','language':'english'} | 'text':'runs total' | [2]
                'min_token_len':4 | 'phrase':'totals café' | [2]
                """;
        for (String line : cases.lines().toList()) {
            String[] parts = line.split(" \\| ", 3);
            index(parts[0]).orFail(line);
            assertThat(ids("scroll", "{" + filter(parts[1]) + "}")).as(line).hasToString(parts[2]);
        }
    }

    @Test
    void writesSelectPointsByAnAnalyzedMatch() throws IOException {
        load();
        index("'stemmer':{'type':'snowball','language':'en'}").orFail("index");

        call(
                "POST",
                "/points/payload",
                "{'payload':{'body':'bolted'}," + filter("'text':'run'") + "}");
        call("POST", "/points/delete", "{" + filter("'text':'bolt'") + "}");

        assertThat(ids("scroll", "{}")).containsExactly(1, 3, 4);
    }

    @Test
    void anIndexWithAnUnknownLanguageIsRefused() throws IOException {
        load();
        assertRefused(index("'stopwords':'klingon'"), "klingon");
        assertRefused(index("'stemmer':{'type':'snowball','language':'klingon'}"), "klingon");
        assertThat(call("GET", "", "").at("/payload_schema")).isEmpty();
    }

    /** The expected vectors are from Qdrant's library, qdrant-edge-py 0.9.0. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    {} | We added the running totals, and added them again | 243905464 1214258741 1271291307 | 1.67419744 1.67419744 1.90141797
                    {'language':'german','k':2,'b':0.5,'avg_len':4} | Die aktuellen Rechnungen | 146333812 229098344 | 1.20000005 1.20000005
                    {'tokenizer':'prefix','min_token_len':2,'max_token_len':3,'stopwords':{'custom':['bar']},'stemmer':{'type':'none'},'lowercase':false,'ascii_folding':true} | The Cafés bar | 65885655 846094069 1428307939 1556326665 | 1.67419744 1.67419744 1.67419744 1.67419744
                    """)
    void aDocumentHasQdrantsVector(String options, String text, String indices, String values)
            throws IOException {
        load();
        call("PUT", "/points/vectors", point(0, document(text, options)));

        JsonNode vector = call("GET", "/points/0", "").at("/vector/words");
        assertThat(vector.get("indices").valueStream().map(JsonNode::asString))
                .containsExactly(indices.split(" "));
        assertThat(vector.get("values").valueStream().map(value -> (float) value.asDouble()))
                .isEqualTo(Arrays.stream(values.split(" ")).map(Float::valueOf).toList());
    }

    @Test
    void aDocumentQueryFindsDocuments() throws IOException {
        load();
        List<String> texts = List.of("red apples and pears", "an apple", "pears", "the");
        for (int id = 0; id < texts.size(); id++)
            call("PUT", "/points", point(id, document(texts.get(id), "{}")));

        assertThat(ids("query", "{'using':'words','query':" + document("Apples", "{}") + "}"))
                .containsExactly(1, 0);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    {'b':2} | b must
                    {'avg_len':0} | avg_len
                    {'k':'1'} | k must
                    {'min_token_len':-1} | min_token_len
                    {'stemmer':{'type':'porter'}} | stemmer.type
                    {'stopwords':{'custom':[1]}} | custom
                    {'disable_stemmer':true} | disable_stemmer
                    """)
    void anInvalidOptionWritesNothing(String options, String named) throws IOException {
        load();
        assertRefused(send("PUT", "/points", point(9, document("text", options))), named);
        assertThat(ids("scroll", "{}")).hasSameSizeAs(BODIES);
    }

    @ParameterizedTest
    @EnumSource
    void theNativeApiHasAnalyzedMatches(Layout layout, SharedLayouts layouts) throws IOException {
        Api api = layouts.server(layout).api();
        api.call("/create_database", Map.of("database_name", "text_match"));
        String name = "{'database_name':'text_match','collection_name':'notes',";
        send(api, "POST", "/required_collection", name + "'dim':1}").orFail("create");
        String rows = "'ids':[1,2],'vectors':[[1],[1]],'fields':[{'t':'totals'},{'t':'other'}]}";
        send(api, "POST", "/add", name + rows).orFail("add");
        String search =
                name
                        + "'vector':[1],'k':5,'where':'text_match(`t`,`all`,`the total`,"
                        + "`stemmer=english`,`stopwords=english`)'}";

        assertThat(
                        send(api, "POST", "/search", search)
                                .orFail("search")
                                .json()
                                .at("/params/items/ids"))
                .hasToString("[1]");
        assertRefused(send(api, "POST", "/search", search.replace("stemmer", "stem")), "stem=");
    }

    @Test
    void idfCountsOnlyTheCorpus() throws IOException {
        load();
        for (int id = 0; id < 4; id++)
            call(
                    "PUT",
                    "/points/vectors",
                    point(id, "{'indices':[%d],'values':[1]}".formatted(id / 3)));
        String query =
                "{'using':'words','query':{'indices':[0],'values':[1]},'params':{'idf':{'corpus':{'must':[{'has_id':[2,3,4]}]}}}";

        // The corpus has two vectors, and one of them has the index. A prefetch leads to a scorer.
        for (String rest : List.of("}", ",'prefetch':{'filter':{'must':[{'has_id':[0,1,2]}]}}}")) {
            assertThat(call("POST", "/points/query", query + rest).get("points"))
                    .hasSize(3)
                    .allSatisfy(point ->
                            assertThat(point.get("score").asDouble())
                                    .isCloseTo(Math.log(2), within(1e-6)));
        }
    }

    @ParameterizedTest
    @EnumSource
    void theNativeApiHasAnIdfCorpus(Layout layout, SharedLayouts layouts) throws IOException {
        Api api = layouts.server(layout).api();
        api.call("/create_database", Map.of("database_name", "idf_corpus"));
        String name = "{'database_name':'idf_corpus','collection_name':'notes',";
        send(api, "POST", "/required_collection", name + "'dim':1}").orFail("create");
        send(api, "POST", "/add", name + "'ids':[1,2,3],'vectors':[[1],[1],[1]]}").orFail("add");
        String vector = "{'indices':[7],'values':[1]}";
        String vectors = String.join(",", vector, vector, "{'indices':[8],'values':[1]}");
        send(
                        api,
                        "POST",
                        "/add_sparse_vectors",
                        name + "'ids':[1,2,3],'vectors':[" + vectors + "]}")
                .orFail("attach");
        Map<String, String> queryKeys =
                Map.of("/sparse_search", "vector", "/score_search", "query");

        for (boolean flushed : List.of(false, true)) {
            if (flushed)
                api.call(
                        "/checkpoint",
                        Map.of("database_name", "idf_corpus", "collection_name", "notes"));
            for (String route : queryKeys.keySet()) {
                String search =
                        "%s'%s':%s,'idf_where':'has_id(2,3)','idf':"
                                .formatted(name, queryKeys.get(route), vector);
                JsonNode found = send(api, "POST", route, search + "true}").orFail(route).json();
                assertThat(found.at("/params/items/ids/0").asInt()).isOne();
                assertThat(found.at("/params/items/scores/0").asDouble())
                        .isCloseTo(Math.log(2), within(1e-6));
                assertRefused(send(api, "POST", route, search + "false}"), "idf_where");
            }
        }
    }

    private void load() throws IOException {
        call("PUT", "", "{'sparse_vectors':{'words':{'modifier':'idf'}}}");
        call(
                "PUT",
                "/points",
                IntStream.range(0, BODIES.size())
                        .mapToObj(id ->
                                "{'id':%d,'vector':{},'payload':{'body':%s}}"
                                        .formatted(id, BODIES.get(id)))
                        .collect(Collectors.joining(",", "{'points':[", "]}")));
    }

    private ApiResponse index(String options) throws IOException {
        return send(
                "PUT",
                "/index",
                "{'field_name':'body','field_schema':{'type':'text'," + options + "}}");
    }

    private static String filter(String match) {
        return "'filter':{'must':[{'key':'body','match':{" + match + "}}]}";
    }

    private static String document(String text, String options) {
        return "{'model':'Qdrant/bm25','text':'%s','options':%s}".formatted(text, options);
    }

    private static String point(int id, String vector) {
        return "{'points':[{'id':%d,'vector':{'words':%s}}]}".formatted(id, vector);
    }

    private List<Integer> ids(String route, String body) throws IOException {
        return call("POST", "/points/" + route, body)
                .get("points")
                .valueStream()
                .map(point -> point.get("id").asInt())
                .toList();
    }

    private static void assertRefused(ApiResponse response, String named) {
        assertThat(response.status()).as("%s", response).isEqualTo(400);
        assertThat(response.text()).contains(named);
    }

    private JsonNode call(String method, String path, String body) throws IOException {
        return send(method, path, body).orFail(path).json().get("result");
    }

    private ApiResponse send(String method, String path, String body) throws IOException {
        return send(qdrant, method, collection + path, body);
    }

    /** A backtick stands for a single quote. */
    private static ApiResponse send(Api api, String method, String path, String body)
            throws IOException {
        return api.send(
                method,
                path,
                Map.of("Content-Type", "application/json"),
                body.replace('\'', '"').replace('`', '\'').getBytes(UTF_8));
    }
}
