package io.lynse.qdrant.point;

import static io.lynse.qdrant.model.Fixtures.SCHEMA;
import static io.lynse.qdrant.model.Fixtures.assertRejected;
import static io.lynse.qdrant.model.Fixtures.parse;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.model.search.ValueOrder;
import io.qdrant.client.grpc.Points.OrderBy;
import io.qdrant.client.grpc.Points.OrderValue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OrderingsTest {
    @Test
    void numbersKeepTheirType() {
        assertThat(order("key:'n' direction:Desc start_from{integer:9007199254740993}"))
                .isEqualTo(new ValueOrder("n", ValueOrder.Kind.NUMBER, true, 9007199254740993L));
        assertThat(order("key:'n' start_from{float:0.5}"))
                .isEqualTo(new ValueOrder("n", ValueOrder.Kind.NUMBER, false, 0.5));
        assertThat(Orderings.toValue(1L)).isEqualTo(parse(OrderValue.class, "int:1"));
        assertThat(Orderings.toValue(1.0)).isEqualTo(parse(OrderValue.class, "float:1"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            textBlock =
                    """
                    timestamp{seconds:-1 nanos:2000} | -999998
                    datetime:'1970-01-01T01:00:01+01:00' | 1000000
                    """)
    void timesAreMicroseconds(String start, long micros) {
        assertThat(order("key:'t' start_from{" + start + "}"))
                .isEqualTo(new ValueOrder("t", ValueOrder.Kind.TIME, false, micros));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            textBlock =
                    """
                    key:'k' | No range index
                    key:'other' | No range index
                    key:'t' start_from{datetime:'soon'} | order_by.start_from
                    """)
    void rejectsInvalidOrders(String order, String reason) {
        assertRejected(() -> order(order), 400, reason);
    }

    private static ValueOrder order(String text) {
        return Orderings.of(parse(OrderBy.class, text), SCHEMA);
    }
}
