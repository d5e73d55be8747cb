package io.lynse.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.lynse.backend.InMemoryDatabases;
import io.lynse.error.LynseError;
import io.lynse.model.request.ReadContext;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import tools.jackson.databind.JsonNode;

import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/**
 * Tests the routes for text, sparse and hybrid search, vector fields, blobs and pages. In the fake
 * backend, a filter is a field name. The JSON in this class uses single quotes.
 */
class CollectionRoutesIT {

    private static final String Q = "?database_name=d&collection_name=c";

    private static final InMemoryDatabases databases = new InMemoryDatabases(false);
    private static TestServer server;

    @BeforeAll
    static void start() {
        server = new TestServer(databases, Map.of());
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @BeforeEach
    void fill() {
        databases.coverage(null);
        databases.failCounts(null);
        server.params("/create_database", "{\"database_name\":\"d\",\"drop_if_exists\":true}");
        call("/required_collection", "'dim':3");
        call(
                "/add",
                "'ids':[1,2,3,4],'vectors':[[4.25,0,0],[3,0,0],[2,0,0],[1,0,0]],'fields':[{'a':1},{'t':'pie'},{'a':3,'t':'pie"
                    + " pie'},{'a':4}]");
        call("/create_vector_field", "'field_name':'img','dim':2,'metric':'l2'");
        call("/add_named_vectors", "'field_name':'img','ids':[1,2],'vectors':[[2.5,0],[1,0]]");
        call(
                "/add_sparse_vectors",
                "'ids':[1,4],'vectors':[{'indices':[7,7],'values':[1,2]},{'values':[5],'x':[{}],'indices':[7]}]");
    }

    private static HttpResponse<byte[]> send(String path, String keys) {
        return server.json(
                path,
                ("{'database_name':'d','collection_name':'c'," + keys + "}").replace('\'', '"'));
    }

    private static JsonNode call(String path, String keys) {
        return TestServer.params(send(path, keys));
    }

    private static String at(JsonNode params, String pointer) {
        return params.at(pointer).toString().replace('"', '\'');
    }

    @ParameterizedTest(name = "{0} {1}: {2}")
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    /bm25_search | 'text':'pie' | /items | {'fields':[],'ids':[3,2],'index':'BM25-INVERTED','k':10,'scores':[2.0,1.0]}
                    /text_search | 'text':'pie','offset':1,'return_fields':true | /items/fields | [{'t':'pie'}]
                    /text_search | 'text':'pie','text_fields':['a'] | /items/ids | []
                    /sparse_search | 'vector':{'indices':[7],'values':[2]} | /items/scores | [10.0,6.0]
                    /sparse_search | 'vector':{'indices':[7],'values':[2]},'offset':1 | /items/ids | [1]
                    /hybrid_search | 'vector':[1,0,0],'text':'pie','k':2 | /items/ids | [3,2]
                    /hybrid_search | 'vector':[1,0,0],'text':'pie','k':10000 | /items/ids | [3,2,1,4]
                    /hybrid_search | 'vector':[1,0,0],'text':'pie','k':1,'candidate_limit':1 | /items/ids | [1]
                    /hybrid_search | 'vector':[1,0,0],'text':'pie','k':1,'offset':2,'return_fields':true | /items/fields | [{'a':1}]
                    /hybrid_search | 'vector':[0,0],'vector_field':'img','fusion':'weighted' | /items/ids | [2,1]
                    /search | 'vector':[0,0],'vector_field':'img' | /items | {'fields':[],'ids':[2,1],'k':10,'scores':[1.0,6.25],'vector_field':'img'}
                    /search | 'vector':[0,0],'vector_field':'img','approx':true,'eps':1 | /items/scores | [1.0,6.0]
                    /search | 'vector':[1,0,0],'k':1,'approx':true,'eps':1,'where':'a' | /items/scores | [4.25]
                    /search | 'vector':[1,0,0],'k':1,'offset':3,'return_fields':true | /items | {'fields':[{'a':4}],'ids':[4],'k':1,'scores':[1.0],'vector_field':'default'}
                    /search | 'vector':[1,0,0],'offset':9,'return_fields':true | /items/ids | []
                    /batch_search | 'vectors':[[1,0,0],[-1,0,0]],'k':1,'offset':1 | /results/1/ids | [3]
                    /search_range | 'vector':[1,0,0],'threshold':2,'offset':1 | /result/ids | [2,3]
                    /search_profile | 'vector':[1,0,0],'k':2,'offset':1 | /items/ids | [2,3]
                    /list_vector_fields | 'x':0 | /fields/1 | {'dimension':2,'dtypes':'float32','index_mode':'FLAT-L2','metric':'l2','name':'img'}
                    /create_vector_field | 'field_name':'f','dim':2,'metric':'js' | /field/index_mode | 'FLAT-JENSEN-SHANNON'
                    /create_vector_field | 'field_name':'f','dim':2,'index_mode':'FLAT-HAVERSINE' | /field/metric | 'haversine'
                    /count | 'where':'a' | /count | 3
                    /delete | 'where':'a','ids':[1,2,9] | /deleted | 1
                    """)
    void responds(String path, String keys, String pointer, String expected) {
        assertThat(at(call(path, keys), pointer)).isEqualTo(expected);
    }

    @ParameterizedTest(name = "{0} {1}")
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    /text_search | 'text':5 | text:
                    /text_search | 'text':'a','text_fields':[1] | text_fields[0]
                    /text_search | 'text':'a','offset':-1 | offset:
                    /text_search | 'text':'a','allow_partial':1 | allow_partial:
                    /search | 'vector':[1,0,0],'offset':9991 | k + offset 10001
                    /search | 'vector':[1,0,0],'offset':2147483647 | k + offset
                    /search | 'vector':[1,0,0],'offset':'1' | offset:
                    /sparse_search | 'vector':[1] | vector:
                    /sparse_search | 'vector':{'indices':[7],'values':[1]},'idf':1 | idf:
                    /sparse_search | 'vector':{'indices':[99],'values':[3e38]},'idf':true | after IDF weighting
                    /sparse_search | 'vector':{'indices':[4294967296],'values':[1]} | vector.indices
                    /sparse_search | 'vector':{'indices':[1],'values':[1e39]} | vector: sparse values must be finite
                    /add_sparse_vectors | 'ids':[1],'vectors':[{'indices':[-1],'values':[1]}] | vectors[0].indices
                    /add_sparse_vectors | 'ids':[1],'vectors':[{'indices':[1],'values':[null]}] | vectors[0].values
                    /add_sparse_vectors | 'ids':[1],'vectors':[{'indices':[1,2],'values':[1]}] | vectors[0]: sparse vector has 2
                    /add_sparse_vectors | 'ids':[1],'vectors':[{'values':[1]}] | vectors[0]: missing field
                    /add_sparse_vectors | 'ids':[1],'vectors':[] | vectors length
                    /hybrid_search | 'k':1 | a vector, text, or both
                    /hybrid_search | 'text':'a','text_weight':1e39 | text_weight:
                    /hybrid_search | 'text':'a','candidate_limit':10001 | candidate_limit
                    /create_vector_field | 'field_name':'default','dim':2 | field_name:
                    /create_vector_field | 'field_name':'a b','dim':2 | field_name:
                    /create_vector_field | 'field_name':'f','dim':0 | dim:
                    /create_vector_field | 'field_name':'f','dim':16385 | dim:
                    /create_vector_field | 'field_name':'f','dim':2,'metric':'l2','index_mode':'FLAT-IP' | does not match index mode
                    /create_vector_field | 'field_name':'f','dim':3,'metric':'geo' | requires dimension 2
                    /build_index | 'index_mode':'FLAT-HAVERSINE' | requires dimension 2
                    /add_named_vectors | 'field_name':'f','ids':[],'vectors':[] | field_name:
                    /remove_vector_field_index | 'field_name':'f' | field_name:
                    /query | 'limit':0 | limit
                    /query | 'limit':10001 | limit
                    /query | 'cursor':'x' | cursor requires limit
                    /query | 'limit':1,'cursor':'x' | cursor
                    /query | 'limit':1,'filter_ids':[1] | filter_ids
                    /delete | 'where':null | where:
                    /delete | 'where':1 | where:
                    /delete_blob | 'key':'' | key
                    """)
    void rejectsBadInputAndWritesNothing(String path, String keys, String reason) {
        String before = stored();
        HttpResponse<byte[]> response = send(path, keys);
        assertThat(TestServer.text(response)).contains(reason);
        assertThat(response.statusCode()).isEqualTo(400);
        assertThat(stored()).isEqualTo(before);
    }

    @Test
    void idfScalesTheScoresOfASparseSearch() {
        JsonNode found = call("/sparse_search", "'vector':{'indices':[7],'values':[2]},'idf':true");

        assertThat(found.at("/items/scores/0").asDouble())
                .isCloseTo(10 * Math.log(0.5 / 2.5 + 1), within(1e-5));
    }

    private static String stored() {
        return at(call("/list_vector_fields", "'x':0"), "")
                + call("/count", "'x':0")
                + call("/sparse_search", "'vector':{'indices':[1,7],'values':[1,1]}");
    }

    @Test
    void aFieldKeepsTheMetricOfItsLastIndex() {
        call("/build_vector_field_index", "'field_name':'img','index_mode':'HNSW-COS'");
        call("/remove_vector_field_index", "'field_name':'img'");
        assertThat(at(call("/list_vector_fields", "'x':0"), "/fields/1/index_mode"))
                .isEqualTo("'FLAT-COS'");
    }

    @Test
    void binarySearchTakesAFieldAndAnOffset() {
        byte[] block =
                server.binary(
                                "/search_binary" + Q + "&dim=2&vector_field=img&offset=1",
                                ApiIT.floats(0, 0))
                        .body();
        ByteBuffer hits = ByteBuffer.wrap(block).order(ByteOrder.LITTLE_ENDIAN);
        assertThat(hits.getInt()).isEqualTo(1);
        assertThat(hits.getLong()).isEqualTo(1);
        assertThat(hits.getFloat()).isEqualTo(6.25f);
    }

    @Test
    void pagesContinueAfterADeletedRow() {
        JsonNode first = call("/query", "'limit':2,'return_ids_only':true,'include_deleted':false");
        assertThat(at(first, "/result")).isEqualTo("[1,2]");
        call("/delete", "'where':'t'");
        JsonNode second =
                call(
                        "/query_vectors",
                        "'limit':2,'include_deleted':false,'cursor':" + first.get("next_cursor"));
        assertThat(at(second, "/result/1")).isEqualTo("[4]");
        assertThat(second.get("next_cursor").isNull()).isTrue();
    }

    @Test
    void deletedRowsAreCountedOnlyOnRequest() {
        assertThat(at(call("/delete", "'where':'t'"), "/deleted")).isEqualTo("2");
        assertThat(at(call("/count", "'x':0"), "/count")).isEqualTo("2");
        assertThat(at(call("/count", "'include_deleted':true"), "/count")).isEqualTo("4");
        assertThat(at(call("/query", "'return_ids_only':true,'include_deleted':false"), "/result"))
                .isEqualTo("[1,4]");
        JsonNode profile = call("/search_profile", "'vector':[1,0,0],'where':'a'");
        assertThat(at(profile, "/profile/filter_matches")).isEqualTo("3");
        assertThat(at(profile, "/profile/scanned_vectors")).isEqualTo("2");
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    /search | 'vector':[1,0,0]
                    /batch_search | 'vectors':[[1,0,0]]
                    /search_range | 'vector':[1,0,0],'threshold':0
                    /search_profile | 'vector':[1,0,0]
                    /text_search | 'text':'pie'
                    /hybrid_search | 'text':'pie'
                    /sparse_search | 'vector':{'indices':[],'values':[]}
                    """)
    void reportsCoverageIfAPartialResultIsAllowed(String path, String keys) {
        assertThat(call(path, keys).has("coverage")).isFalse();
        assertThat(at(call(path + "?allow_partial=true", keys), "/coverage"))
                .isEqualTo("{'groups':1,'missing':[],'partial':false,'responded':1}");
        databases.coverage(new ReadContext.Coverage(3, new TreeMap<>(Map.of("sg1", "down"))));
        HttpResponse<byte[]> response = send(path, keys + ",'allow_partial':true");
        assertThat(response.headers().firstValue("X-Lynse-Partial")).hasValue("sg1");
        assertThat(at(TestServer.params(response), "/coverage"))
                .isEqualTo(
                        "{'groups':3,'missing':[{'group':'sg1','reason':'down'}],'partial':true,'responded':2}");
    }

    @Test
    void profileOmitsTheCountsThatAGroupCannotServe() {
        databases.failCounts(new LynseError.Unavailable("upgrade that node", Duration.ZERO));
        JsonNode response = call("/search_profile", "'vector':[1,0,0],'where':'a'");
        assertThat(at(response, "/items/ids")).isEqualTo("[1,3,4]");
        assertThat(at(response, "/profile/total_vectors")).isEqualTo("4");
        assertThat(at(response, "/profile/filter_matches")).isEqualTo("null");
    }

    @Test
    void haversineIndexCanPrecedeTheFirstRow() {
        call("/required_collection", "'drop_if_exists':true");
        assertThat(send("/build_index", "'index_mode':'FLAT-HAVERSINE'").statusCode())
                .isEqualTo(200);
    }

    @Test
    void onlySearchesCanBePartial() {
        databases.coverage(new ReadContext.Coverage(3, new TreeMap<>(Map.of("sg1", "down"))));
        assertThat(call("/count", "'allow_partial':true").has("coverage")).isFalse();
        assertThat(
                        server.binary(
                                        "/search_binary" + Q + "&dim=3&allow_partial=true",
                                        ApiIT.floats(1, 0, 0))
                                .headers()
                                .firstValue("X-Lynse-Partial"))
                .hasValue("sg1");
    }

    @Test
    void bulkAddAlwaysReturnsTheCount() {
        JsonNode params =
                TestServer.params(
                        server.binary(
                                "/bulk_add_binary" + Q + "&dim=3&n_vectors=1&return_ids=true",
                                ApiIT.floats(1, 0, 0)));
        assertThat(at(params, "/n_vectors")).isEqualTo("1");
        assertThat(at(params, "/ids")).isEqualTo("[5]");
    }

    @Test
    void storesABlobWhateverItsContentType() {
        var content = new byte[2_000_000];
        new Random(1).nextBytes(content);
        String blob = "_blob" + Q + "&key=a%2Fb";
        TestServer.params(
                server.send(
                        HttpRequest.newBuilder(server.uri("/write" + blob))
                                .header("content-type", "application/x-www-form-urlencoded")
                                .POST(HttpRequest.BodyPublishers.ofByteArray(content))
                                .build()));
        assertThat(server.get("/read" + blob).body()).isEqualTo(content);
        assertThat(server.get("/read" + blob + "&offset=5&length=2").body())
                .containsExactly(content[5], content[6]);
        assertThat(server.get("/read" + blob + "&offset=-1").statusCode()).isEqualTo(400);
        assertThat(at(call("/delete_blob", "'key':'a/b'"), "/deleted")).isEqualTo("true");
        assertThat(server.get("/read" + blob).statusCode()).isEqualTo(204);
        assertThat(server.binary("/write" + blob + "x".repeat(1022), new byte[1]).statusCode())
                .isEqualTo(400);
    }
}
