package io.lynse.qdrant.point;

import static io.lynse.qdrant.model.Fixtures.parse;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.http.error.HttpRejection;
import io.qdrant.client.grpc.Points.WithPayloadSelector;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

class PayloadSelectionTest {

    @Test
    void limitsTheSizeOfThePaths() {
        var selector = WithPayloadSelector.newBuilder();
        for (int i = 0; i <= PayloadSelection.SEGMENTS_MAX; i++)
            selector.getIncludeBuilder().addFields("key" + i);

        assertThatThrownBy(() -> PayloadSelection.of(selector.build()))
                .isInstanceOf(HttpRejection.class);
    }

    private static final Map<String, Object> PAYLOAD =
            new TreeMap<>(Map.of("a", 1, "o", pair(), "l", List.of(pair())));

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            textBlock =
                    """
                    enable:true | {a=1, l=[{x=1, y=2}], o={x=1, y=2}}
                    include{} | {}
                    include{fields:['a','o.x','missing']} | {a=1, o={x=1}}
                    include{fields:'l'} | {l=[{x=1, y=2}]}
                    include{fields:'l[].y'} | {l=[{y=2}]}
                    include{fields:'l.y'} | {l=[]}
                    exclude{fields:['l','o.x']} | {a=1, o={y=2}}
                    exclude{fields:['o','l[].x']} | {a=1, l=[{y=2}]}
                    exclude{fields:['o','l.x']} | {a=1, l=[{x=1, y=2}]}
                    """)
    void selects(String selector, String expected) {
        PayloadSelection selection =
                Objects.requireNonNull(
                        PayloadSelection.of(parse(WithPayloadSelector.class, selector)));

        assertThat(selection.apply(PAYLOAD)).hasToString(expected);
    }

    @Test
    void unsetOrDisabledSelectorSelectsNothing() {
        assertThat(PayloadSelection.of(WithPayloadSelector.getDefaultInstance())).isNull();
        assertThat(PayloadSelection.of(parse(WithPayloadSelector.class, "enable:false"))).isNull();
    }

    private static Map<String, Integer> pair() {
        return new TreeMap<>(Map.of("x", 1, "y", 2));
    }
}
