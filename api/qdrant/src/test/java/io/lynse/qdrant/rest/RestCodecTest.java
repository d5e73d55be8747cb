package io.lynse.qdrant.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;

import io.lynse.error.LynseException;
import io.lynse.http.codec.JsonOut;
import io.lynse.http.error.HttpRejection;
import io.lynse.memory.MemoryBudget;
import io.lynse.memory.RequestMemory;
import io.qdrant.client.grpc.Points.GetResponse;
import io.qdrant.client.grpc.Points.RetrievedPoint;
import io.qdrant.client.grpc.Points.SetPayloadPoints;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.ByteArrayInputStream;
import java.util.HashMap;
import java.util.Map;

/**
 * In the tables, a path starts after the collection's name, JSON has single quotes, and messages
 * are in protobuf's text format.
 */
class RestCodecTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            textBlock =
                    """
                    PUT /points?wait=true&ordering=strong&timeout=3 | {'points':[{'id':18446744073709551615,'vector':[1,-0.5],'payload':{'vector':[16777217]}}],'wait':false} | wait:true ordering{type:Strong} timeout:3 points{id{num:18446744073709551615} vectors{vector{dense{data:[1,-0.5]}}} payload{key:'vector' value{list_value{values{integer_value:16777217}}}}}
                    PUT /points | {'points':[{'id':'u','vectors':{'indices':[2],'s':{'indices':[4294967295],'values':[1]}}}],'update_mode':'insert_only'} | update_mode:InsertOnly points{id{uuid:'u'} vectors{vectors{vectors{key:'indices' value{dense{data:2}}} vectors{key:'s' value{sparse{indices:4294967295 values:1}}}}}}
                    PUT /points | {'points':[{'id':1,'vector':{}},{'id':2,'vector':[[1]]},{'id':3,'vector':{'text':'t','model':'m'}}]} | points{id{num:1} vectors{vectors{}}} points{id{num:2} vectors{vector{multi_dense{vectors{data:1}}}}} points{id{num:3} vectors{vector{document{text:'t' model:'m'}}}}
                    PUT /points | {'batch':{'ids':[1,2],'vectors':{'a':[[1],[2]]},'payloads':[null,{'k':null}]}} | points{id{num:1} vectors{vectors{vectors{key:'a' value{dense{data:1}}}}}} points{id{num:2} vectors{vectors{vectors{key:'a' value{dense{data:2}}}}} payload{key:'k' value{null_value:NULL_VALUE}}}
                    POST /points?consistency=2 | {'ids':[1]} | ids{num:1} with_payload{enable:true} read_consistency{factor:2}
                    POST /points/delete | {'filter':{}} | points{filter{}}
                    POST /points/delete | {'filter':{'must':[]},'points':null,'shard_key':null,'newer':null} | points{filter{}}
                    POST /points/delete | {'filter':{'must':[{'key':'a','range':{'lt':2,'gt':null}}],'should':[]}} | points{filter{must{field{key:'a' range{lt:2}}}}}
                    PUT /points | {'points':[{'id':1,'version':0,'score':0.5,'vector':[1]}]} | points{id{num:1} vectors{vector{dense{data:1}}}}
                    POST /points/vectors/delete | {'points':[],'vector':['a']} | points_selector{points{}} vectors{names:'a'}
                    POST /points/batch | {'operations':[{'delete':{'points':[1]}},{'set_payload':{'payload':{},'filter':{},'key':'k'}},{'upsert':{'batch':{'ids':[1],'vectors':[[1]]}}}]} | operations{delete_points{points{points{ids{num:1}}}}} operations{set_payload{points_selector{filter{}} key:'k'}} operations{upsert{points{id{num:1} vectors{vector{dense{data:1}}}}}}
                    POST /points/scroll | {'limit':4294967296,'with_payload':{'exclude':['a']},'with_vectors':['v'],'order_by':{'key':'t','start_from':'1970-01-02'}} | limit:4294967295 with_payload{exclude{fields:'a'}} with_vectors{include{names:'v'}} order_by{key:'t' start_from{timestamp{seconds:86400}}}
                    POST /points/count | {'filter':{'must':{'key':'a','match':{'except':[1]}},'should':[{'is_null':{'key':'b'}},{'must_not':{'has_id':[1]}},{'key':'c','is_empty':false}],'must_not':null}} | filter{must{field{key:'a' match{except_integers{integers:1}}}} should{is_null{key:'b'}} should{filter{must_not{has_id{has_id{num:1}}}}} should{field{key:'c' is_empty:false}}}
                    POST /points/count | {'filter':{'must':[{'key':'a','range':{'lt':2,'gt':null}},{'key':'t','range':{'gte':'1970-01-01 01:00:01.5+01:00'}},{'key':'b','match':{'any':[]}}]}} | filter{must{field{key:'a' range{lt:2}}} must{field{key:'t' datetime_range{gte{seconds:1 nanos:500000000}}}} must{field{key:'b' match{keywords{}}}}}
                    POST /points/query | {'prefetch':{'query':[1]},'query':{'fusion':'rrf'},'params':{'idf':'global'},'other':1} | prefetch{query{nearest{dense{data:1}}}} query{fusion:RRF} params{idf{}}
                    POST /points/query | {'query':{'nearest':7,'mmr':{}},'lookup_from':{'collection':'o','vector':'v'}} | query{nearest_with_mmr{nearest{id{num:7}} mmr{}}} lookup_from{collection_name:'o' vector_name:'v'}
                    POST /points/query/batch | {'searches':[{'query':{'recommend':{'positive':[16777217,[2]],'strategy':'best_score'}}}]} | query_points{collection_name:'c' query{recommend{positive{id{num:16777217}} positive{dense{data:2}} strategy:BestScore}}}
                    POST /points/query/groups | {'group_by':'g','with_lookup':'o'} | group_by:'g' with_lookup{collection:'o' with_payload{enable:true}}
                    POST /points/search | {'vector':{'name':'s','vector':{'indices':[3],'values':[2]}},'top':1} | vector_name:'s' vector:2 sparse_indices{data:3} limit:1
                    POST /points/recommend | {'positive':[1,[2]],'limit':1} | positive{num:1} positive_vectors{dense{data:2}} limit:1
                    PUT /index | {'field_name':'f','field_schema':'uuid'} | field_name:'f' field_type:FieldTypeUuid
                    PUT /index | {'field_name':'f','field_schema':{'type':'text','stopwords':'english'}} | field_name:'f' field_type:FieldTypeText field_index_params{text_index_params{tokenizer:Word stopwords{languages:'english'}}}
                    PUT | {'vectors':{'size':{'size':2,'distance':'Dot'}},'sparse_vectors':{'s':{'modifier':'idf'}}} | vectors_config{params_map{map{key:'size' value{size:2 distance:Dot}}}} sparse_vectors_config{map{key:'s' value{modifier:Idf}}}
                    PUT | {'quantization':{'binary':{}}} | quantization_config{binary{}}
                    PATCH | {'quantization_config':'Disabled','optimizers_config':{'max_optimization_threads':'auto'}} | quantization_config{disabled{}} optimizers_config{max_optimization_threads{setting:Auto}}
                    """)
    void decodesRequests(String route, String body, String expected) throws Exception {
        Message actual = decode(route, body);

        Message.Builder message = actual.newBuilderForType();
        TextFormat.merge("collection_name:'c' " + expected, message);
        assertThat(actual).isEqualTo(message.build());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            textBlock =
                    """
                    PUT /points | {'points':[{'id':1,'vector':[1,null]}]} | 400 | points[0].vector[1]
                    PUT /points | {'points':[{'id':1,'vector':[1e39]}]} | 400 | points[0].vector[0]
                    PUT /points | {'points':[{'id':-1,'vector':[1]}]} | 400 | points[0].id
                    PUT /points | {'points':[{'id':1}]} | 400 | points[0]: missing field `vector`
                    PUT /points | {'points':[{'id':1,'vector':[1],'payload':{'a':1e999}}]} | 400 | points[0].payload.a
                    PUT /points | {'batch':{'ids':[1,2],'vectors':[[1]]}} | 422 | batch.vectors
                    PUT /points | {'points':[],'shard_key':'a'} | 400 | does not support shard keys
                    PUT /points?timeout=0 | {'points':[]} | 422 | timeout
                    PUT /points?wait=1 | {'points':[]} | 400 | wait
                    POST /points/delete | {} | 400 | `filter`
                    POST /points/delete | {'points':[1],'fitler':{}} | 400 | unknown field `fitler`
                    POST /points/delete | {'filter':{'should':[],'must':null}} | 400 | `should` is empty
                    POST /points/delete | {'filter':{'must':[],'should':[],'must_not':[]}} | 400 | `should` is empty
                    POST /points/delete | {'filter':{'must':[],'must_not':[]}} | 400 | `must_not` is empty
                    PUT /points | {'points':[],'update_filter':{'should':[]}} | 400 | `should` is empty
                    POST /points/delete | {'filter':{'must':[{'key':'a','match':{'value':1},'rnage':{'lt':2}}]}} | 400 | filter.must[0]: unknown field `rnage`
                    POST /points/delete | {'filter':{'must':[{'key':'a','range':{'gt':1,'le':2}}]}} | 400 | range: unknown field `le`
                    POST /points/delete | {'filter':{'must':[{'key':'a','range':{'gt':'2020-01-01','le':'2021-01-01'}}]}} | 400 | range: unknown field `le`
                    POST /points/delete | {'filter':{'must':[{'key':'a','values_count':{'eq':2}}]}} | 400 | unknown field `eq`
                    POST /points/delete | {'filter':{'must':[{'key':'a','match':{'any':[1],'exept':[1]}}]}} | 400 | match: unknown field `exept`
                    POST /points/delete | {'filter':{'must':[{'has_id':[1],'must_not':[{'has_id':[1]}]}]}} | 400 | unknown field `must_not`
                    POST /points/batch | {'operations':[{'clear_payload':{'filter':{},'keys':['a']}}]} | 400 | clear_payload: unknown field `keys`
                    POST /points/payload | {'points':[1],'payload':{},'kye':'a'} | 400 | unknown field `kye`
                    PUT /points | {'points':[],'updatemode':'insert_only'} | 400 | unknown field `updatemode`
                    PUT /points | {'points':[{'id':1,'vector':[1],'paylaod':{}}]} | 400 | points[0]: unknown field `paylaod`
                    PUT /points | {'batch':{'ids':[1],'vectors':[[1]],'payload':[{}]}} | 400 | batch: unknown field `payload`
                    POST /points/delete | {'points':[1],'filter':{}} | 400 | `filter`
                    POST /points/delete | {'filter':{'key':'a'}} | 400 | filter: unknown field `key`
                    POST /points/delete | {'filter':{'must':[{'kye':'a'}]}} | 400 | filter.must[0]: unknown field `kye`
                    POST /points/delete | {'filter':{'must':[{'has_id':null}]}} | 400 | filter.must[0]
                    POST /points/delete | {'filter':{'must':[],'must':[]}} | 400 | filter.must: duplicate
                    POST /points/count | {'filter':{'must':{'key':'a','match':{'value':1.5}}}} | 400 | filter.must.match.value
                    POST /points/count | {'filter':{'must':{'key':'a','match':{'any':[1,'a']}}}} | 400 | match.any[1]
                    POST /points/count | {'filter':{'must':{'key':'a','range':{'lt':1,'gt':'2020-01-01'}}}} | 400 | range.lt
                    POST /points/count | {'filter':{'must':{'key':'a','range':{'lt':'soon'}}}} | 400 | range.lt
                    POST /points/count | {} x | 400 | trailing characters
                    POST /points/count | {'filter': | 400 | Format error in JSON body
                    POST /points/count | [] | 400 | Format error in JSON body
                    POST /points/query | {'query':{}} | 400 | query: expected
                    POST /points/query | {'query':{'formula':{'sum':[1,true]}}} | 400 | query.formula.sum[1]
                    POST /points/query | {'query':{'text':'a','fusion':'rrf'}} | 400 | query: expected exactly
                    POST /points/query | {'query':{'text':{'query':'a','scoring':{'bm25':{'k1':1}}}}} | 400 | bm25: unknown field `k1`
                    POST /points/query | {'query':{'dbsf':{'weight':[1]}}} | 400 | query.dbsf: unknown field `weight`
                    POST /points/discover | {} | 400 | limit
                    PUT | {'vectors':{'size':2,'distance':'dot'}} | 400 | vectors.distance
                    PUT | {'init_from':{'collection':'o'}} | 400 | does not support `init_from`
                    PUT | {'shard_number':4294967297} | 400 | shard_number
                    """)
    void rejectsRequestsAndNamesTheField(String route, String body, int status, String field) {
        assertThatThrownBy(() -> decode(route, body))
                .hasMessageContaining(field)
                .isInstanceOfSatisfying(
                        HttpRejection.class, error -> assertThat(error.status()).isEqualTo(status));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            textBlock =
                    """
                    POST /points/query | {'with_payload':true} | Points$QueryResponse | result{id{num:18446744073709551615} score:0.5} | {'points':[{'id':18446744073709551615,'version':0,'score':0.5,'payload':{}}]}
                    POST /points/search/batch | {'searches':[{'vector':[1],'limit':1,'with_vector':true}]} | Points$SearchBatchResponse | result{result{id{uuid:'u'} vectors{vector{dense{data:[1,2]}}}}} | [[{'id':'u','version':0,'score':0.0,'vector':[1.0,2.0]}]]
                    POST /points/scroll | {'with_payload':false,'with_vector':true} | Points$ScrollResponse | result{id{num:1} order_value{int:-1} vectors{vectors{vectors{key:'s' value{sparse{indices:4294967295 values:1}}}}}} | {'points':[{'id':1,'vector':{'s':{'values':[1.0],'indices':[4294967295]}},'order_value':-1}],'next_page_offset':null}
                    POST /points/query/groups | {'group_by':'g','with_lookup':'o'} | Points$QueryGroupsResponse | result{groups{id{integer_value:-1} lookup{id{num:1}}}} | {'groups':[{'id':-1,'hits':[],'lookup':{'id':1,'payload':{}}}]}
                    GET /points/{id} | {} | Points$GetResponse | result{id{num:5}} | {'id':5,'payload':{},'vector':{}}
                    POST /facet | {'key':'k'} | Points$FacetResponse | hits{value{bool_value:false} count:2} | {'hits':[{'value':false,'count':2}]}
                    PUT /points | {'points':[]} | Points$PointsOperationResponse | result{operation_id:0 status:Completed} | {'operation_id':0,'status':'completed'}
                    GET /aliases | {} | Collections$ListAliasesResponse | aliases{alias_name:'a' collection_name:'c'} | {'aliases':[{'alias_name':'a','collection_name':'c'}]}
                    GET | {} | Collections$GetCollectionInfoResponse | result{status:Green optimizer_status{ok:true} config{params{vectors_config{params{size:2 distance:Dot}}}} payload_schema{key:'k' value{data_type:Keyword params{keyword_index_params{prefix{}}}}}} | {'status':'green','optimizer_status':'ok','segments_count':0,'config':{'quantization_config':null,'params':{'shard_number':0,'on_disk_payload':false,'vectors':{'size':2,'distance':'Dot'}}},'payload_schema':{'k':{'points':0,'data_type':'keyword','params':{'type':'keyword','prefix':true}}}}
                    """)
    void encodesResponses(String route, String body, String type, String response, String expected)
            throws Exception {
        Message message =
                TextFormat.parse(
                        response,
                        Class.forName("io.qdrant.client.grpc." + type).asSubclass(Message.class));

        assertThat(encode(route, decode(route, body), message))
                .isEqualTo("{'result':" + expected + ",'status':'ok','time':0.25}");
    }

    @Test
    void payloadKeepsItsNumbers() {
        String payload = "{'a':[18446744073709551615,-9223372036854775808,1.0,0.1]}";
        var set =
                (SetPayloadPoints)
                        decode("POST /points/payload", "{'points':[],'payload':" + payload + "}");
        var point = RetrievedPoint.newBuilder().putAllPayload(set.getPayloadMap());

        assertThat(
                        encode(
                                "POST /points",
                                decode("POST /points", "{'ids':[]}"),
                                GetResponse.newBuilder().addResult(point).build()))
                .contains("'payload':" + payload);
    }

    @Test
    void missingPointIsNotFound() {
        Message request = decode("GET /points/{id}", "");

        assertThatThrownBy(
                        () -> encode("GET /points/{id}", request, GetResponse.getDefaultInstance()))
                .isInstanceOfSatisfying(
                        HttpRejection.class, error -> assertThat(error.status()).isEqualTo(404));
    }

    @Test
    void nestingIsBounded() {
        String body = "{'filter':" + "{'must':".repeat(10_000) + "{}" + "}".repeat(10_001);

        assertThatThrownBy(() -> decode("POST /points/count", body))
                .isInstanceOf(HttpRejection.class)
                .hasMessageContaining("recursion limit");
    }

    @Test
    void parsedValuesAreChargedToTheBudget() {
        var budget = new MemoryBudget("on the heap", 1 << 20);
        String body = "{'ids':[" + "1,".repeat(20_000) + "1]}";

        try (var memory = new RequestMemory(budget, budget)) {
            assertThatThrownBy(() -> decode("POST /points", body, memory))
                    .isInstanceOf(LynseException.class);
        }
    }

    @Test
    void routesAreDistinct() {
        assertThat(RestRoutes.all()).extracting(RestRoute::toString).doesNotHaveDuplicates();
    }

    private static RestRoute find(String route) {
        String[] parts = (route.split("\\?", -1)[0] + " ").split(" ", -1);
        String name = parts[0] + " /collections/{collection_name}" + parts[1];
        return RestRoutes.all().stream()
                .filter(known -> known.toString().equals(name))
                .findFirst()
                .orElseThrow();
    }

    private static Message decode(String route, String body) {
        return decode(route, body, RequestMemory.unbounded());
    }

    private static Message decode(String route, String body, RequestMemory memory) {
        Map<String, String> parameters = new HashMap<>();
        String[] parts = route.split("[?&=]", -1);
        for (int i = 1; i < parts.length; i += 2) parameters.put(parts[i], parts[i + 1]);
        Map<String, String> variables =
                route.contains("{id}")
                        ? Map.of("collection_name", "c", "id", "5")
                        : Map.of("collection_name", "c");
        byte[] bytes = body.replace('\'', '"').getBytes(UTF_8);
        return find(route)
                .decode(
                        variables,
                        parameters::get,
                        new ByteArrayInputStream(bytes),
                        bytes.length,
                        memory);
    }

    private static String encode(String route, Message request, Message response) {
        var out = new JsonOut(256);
        find(route).encode(request, response, 0.25, out);
        return new String(out.toBytes(), UTF_8).replace('"', '\'');
    }
}
