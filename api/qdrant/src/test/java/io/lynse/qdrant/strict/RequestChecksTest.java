package io.lynse.qdrant.strict;

import static io.lynse.qdrant.model.Fixtures.SCHEMA;
import static io.lynse.qdrant.model.Fixtures.assertRejected;
import static io.lynse.qdrant.model.Fixtures.parse;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import com.google.protobuf.Message;

import io.qdrant.client.grpc.Collections.HnswConfigDiff;
import io.qdrant.client.grpc.Collections.StrictModeConfig;
import io.qdrant.client.grpc.Points;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The schema has the payload indexes k (keyword), n (integer) and t (datetime). */
class RequestChecksTest {
    /** Each request has the first value at {@code $} when it is allowed, and then the second. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            textBlock =
                    """
                    max_query_limit:10 | QueryPoints | prefetch{prefetch{limit:$}} | 10 | 11 | 11 > 10
                    max_query_limit:9 | QueryPoints | $ | limit:9 | offset:0 | 10 > 9
                    max_query_limit:9 | ScrollPoints | limit:$ | 9 | 4294967295 | 4294967295 > 9
                    max_query_limit:9 | QueryPointGroups | limit:2 group_size:$ | 4 | 9223372036854775808 | limit
                    max_query_limit:9 | SearchMatrixPoints | limit:2 sample:$ | 4 | 5 | 10 > 9
                    max_query_limit:9 | DiscoverBatchPoints | discover_points{limit:$} | 9 | 10 | limit
                    max_timeout:2 | DeletePoints | timeout:$ | 2 | 3 | timeout
                    search_max_batchsize:1 | SearchBatchPoints | search_points{} $ | timeout:1 | search_points{} | batch size
                    search_max_hnsw_ef:5 | RecommendPoints | params{hnsw_ef:$} | 5 | 6 | hnsw_ef
                    search_max_oversampling:1.9 | SearchPoints | params{quantization{oversampling:$}} | 1.9 | 1.91 | oversampling
                    search_allow_exact:false | CountPoints | $ | exact:false | timeout:1 | Exact search
                    search_allow_exact:false | QueryPoints | query{nearest{}} using:'$' | s | cos | m = 0
                    search_allow_exact:false | QueryPoints | query{nearest{}} $ | prefetch{} | limit:1 | m = 0
                    filter_max_conditions:2 | FacetCounts | filter{must{has_id{}} should{nested{key:'a' filter{$}}}} | must{has_id{}} | must{has_id{}} min_should{conditions{has_id{}}} | 3 > 2
                    condition_max_size:1 | ClearPayloadPoints | points{filter{must{field{key:'n' match{except_integers{integers:[$]}}}}}} | 1 | 1,2 | 2 > 1
                    unindexed_filtering_retrieve:false | ScrollPoints | filter{must{field{key:'k' match{$}}}} | keyword:'a' | integer:1 | [integer]
                    unindexed_filtering_retrieve:false | ScrollPoints | filter{must{field{key:'k' match{$}}}} | keyword:'a' | prefix:'a' | prefix
                    unindexed_filtering_retrieve:false | ScrollPoints | filter{must{field{key:'x' match{keywords{$}}}}} | ~~ | strings:'a' | "x"
                    unindexed_filtering_retrieve:false | ScrollPoints | filter{must_not{is_null{key:'$'}}} | "t" | x | "x"
                    unindexed_filtering_retrieve:false | ScrollPoints | filter{must{$}} | is_empty{key:'k'} | nested{key:'a' filter{must{is_empty{key:'k'}}}} | a[].k
                    unindexed_filtering_retrieve:false | SearchPoints | params{idf{corpus{must{is_empty{key:'$'}}}}} | k | x | "x"
                    unindexed_filtering_retrieve:false | SearchPointGroups | group_by:'$' | n | t | Datetime
                    unindexed_filtering_retrieve:false | QueryPoints | query{formula{expression{sum{sum{constant:1} sum{exp_decay{x{variable:'$'}}}}}}} | n | k | formula
                    unindexed_filtering_update:false | UpdateBatchPoints | operations{delete_deprecated{filter{must{is_empty{key:'$'}}}}} | k | x | "x"
                    upsert_max_batchsize:1 | UpdateBatchPoints | operations{upsert{points{} $}} | update_filter{} | points{} | upsert limit
                    sparse_config{sparse_config{key:'s' value{max_length:1}}} | UpdatePointVectors | points{vectors{vectors{vectors{key:'s' value{indices{data:[$]}}}}}} | 1 | 1,2 | Sparse vector 's'
                    multivector_config{multivector_config{key:'' value{max_vectors:1}}} | UpsertPoints | points{vectors{vector{$}}} | multi_dense{vectors{}} | vectors_count:2 | Multivector
                    max_payload_index_count:3 | CreateFieldIndexCollection | field_name:'$' | k | x | payload indices (3)
                    """)
    void allowsARequestAtALimitAndRejectsOneBeyondIt(
            String limits,
            String type,
            String request,
            String allowed,
            String rejected,
            String error)
            throws Exception {
        var checks =
                new RequestChecks(
                        parse(StrictModeConfig.class, limits),
                        SCHEMA,
                        _ -> HnswConfigDiff.getDefaultInstance());
        Message atLimit = request(type, request.replace("$", allowed));
        Message beyond = request(type, request.replace("$", rejected));

        assertThatNoException().isThrownBy(() -> checks.check(atLimit));
        assertRejected(() -> checks.check(beyond), 400, error);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            textBlock =
                    """
                    GetPoints | ids{num:1} ids{num:2} | 2
                    ScrollPoints | filter{must{has_id{}} must{has_id{}}} | 3
                    QueryPoints | query{nearest{multi_dense{vectors{} vectors{} vectors{}}}} | 3
                    QueryPoints | query{nearest{id{num:1}}} | 3
                    QueryPoints | query{recommend{positive{dense{}} negative{dense{}}}} | 1
                    QueryPoints | query{recommend{positive{dense{}} negative{dense{}} strategy:BestScore}} | 2
                    QueryPoints | prefetch{} prefetch{} query{nearest{dense{}}} | 2
                    RecommendPoints | positive_vectors{} filter{must{has_id{has_id{num:1}}}} | 2
                    SearchBatchPoints | search_points{} search_points{} | 2
                    """)
    void countsTheTokensOfARead(String type, String request, long tokens) throws Exception {
        assertThat(Reads.of(request(type, request)).stream().mapToLong(Read::tokens).sum())
                .isEqualTo(tokens);
    }

    private static Message request(String type, String text) throws ClassNotFoundException {
        return parse(
                Class.forName(Points.class.getName() + "$" + type).asSubclass(Message.class), text);
    }
}
