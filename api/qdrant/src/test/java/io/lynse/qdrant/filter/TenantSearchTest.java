package io.lynse.qdrant.filter;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.TextFormat;

import io.lynse.model.collection.CollectionName;
import io.lynse.qdrant.model.Schema;
import io.qdrant.client.grpc.Collections.PayloadSchemaInfo;
import io.qdrant.client.grpc.Points.PrefetchQuery;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.Map;

/**
 * The queries are in protobuf's text format. T is a match of the tenant field, and X of another.
 */
class TenantSearchTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    filter { must { X } must { T } } prefetch {} | true | true
                    filter { should { T } should { filter { must { T } } } } prefetch {} | true | true
                    filter { should { T } should { X } } prefetch {} | false | false
                    filter { must_not { T } } prefetch {} | false | false
                    filter { must { X } } prefetch { filter { must { T } } } | false | true
                    """)
    void aStageThatIsLimitedToTenantsIsExact(String text, boolean root, boolean prefetch)
            throws TextFormat.ParseException {
        PayloadSchemaInfo index =
                TextFormat.parse(
                        "data_type: Keyword params { keyword_index_params { is_tenant: true } }",
                        PayloadSchemaInfo.class);
        var schema =
                new Schema(
                        new CollectionName("db", "c"),
                        1,
                        Map.of(),
                        Map.of("\"group\"", index),
                        false);
        String query =
                text.replace("T", "field { key: 'group' match { keyword: 'a' } }")
                        .replace("X", "field { key: 'color' match { keyword: 'a' } }");

        PrefetchQuery changed =
                TenantSearch.apply(TextFormat.parse(query, PrefetchQuery.class), schema);

        assertThat(changed.getParams().getExact()).isEqualTo(root);
        assertThat(changed.getPrefetch(0).getParams().getExact()).isEqualTo(prefetch);
    }
}
