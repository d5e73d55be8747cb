package io.lynse.qdrant.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.qdrant.client.grpc.JsonWithInt.Value;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.math.BigInteger;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

class JsonValuesTest {
    private static final BigInteger UNSIGNED_MAX = new BigInteger("18446744073709551615");

    @Test
    void payloadKeepsItsTypesInStorage() {
        Map<String, Object> payload =
                Map.of(
                        "numbers",
                        List.of(1L, 1.0, Long.MIN_VALUE, UNSIGNED_MAX),
                        "nested",
                        Map.of("a.b", Arrays.asList(null, true, "1", List.of(), Map.of())));

        assertThat(JsonValues.toFields(JsonValues.toValues(payload)).toMap()).isEqualTo(payload);
    }

    @Test
    void unsignedIntegerSurvivesForwardingAndIsADoubleForGrpcClients() throws Exception {
        Value received = Value.parseFrom(JsonValues.toValue(UNSIGNED_MAX).toByteArray());

        assertThat(JsonValues.toJava(received)).isEqualTo(UNSIGNED_MAX);
        assertThat(received.getDoubleValue()).isEqualTo(0x1p64);
    }

    @ParameterizedTest
    @ValueSource(doubles = {Double.NaN, Double.POSITIVE_INFINITY, Double.NEGATIVE_INFINITY})
    void numberThatJsonLacksBecomesNull(double number) {
        assertThat(JsonValues.toJava(Value.newBuilder().setDoubleValue(number).build())).isNull();
    }
}
