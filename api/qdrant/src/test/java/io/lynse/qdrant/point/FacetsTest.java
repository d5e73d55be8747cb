package io.lynse.qdrant.point;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.model.collection.CollectionName;
import io.lynse.model.search.ValueCount;
import io.lynse.qdrant.model.Schema;
import io.qdrant.client.grpc.Collections.PayloadSchemaInfo;
import io.qdrant.client.grpc.Collections.PayloadSchemaType;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.Map;

class FacetsTest {
    private static final List<ValueCount> VALUES =
            List.of(
                    new ValueCount(7L, 5),
                    new ValueCount("a", 4),
                    new ValueCount(true, 3),
                    new ValueCount("b", 2),
                    new ValueCount("A".repeat(32), 1),
                    new ValueCount("a".repeat(32), 1));

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    Text | 3 | [7=5, a=4, true=3]
                    Keyword | 2 | [a=4, b=2]
                    Integer | 1 | [7=5]
                    Integer | 9 | [7=5]
                    Bool | 1 | [true=3]
                    Uuid | 2 | [aaaaaaaa-aaaa-aaaa-aaaa-aaaaaaaaaaaa=2]
                    """)
    void countsOnlyValuesOfTheIndexType(PayloadSchemaType type, int limit, String expected) {
        var schema =
                new Schema(
                        new CollectionName("db", "points"),
                        1,
                        Map.of(),
                        Map.of("k", PayloadSchemaInfo.newBuilder().setDataType(type).build()),
                        false);

        List<ValueCount> facet =
                Facets.top(schema, "k", limit, count -> VALUES.stream().limit(count).toList());

        assertThat(facet.stream().map(each -> each.value() + "=" + each.rows()).toList())
                .hasToString(expected);
    }
}
