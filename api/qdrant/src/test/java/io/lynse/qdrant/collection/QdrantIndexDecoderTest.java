package io.lynse.qdrant.collection;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.model.index.IndexDeclaration;
import io.lynse.model.index.IndexDeclaration.Field;
import io.lynse.model.index.IndexDeclaration.Use;
import io.lynse.qdrant.filter.PayloadPath;
import io.qdrant.client.grpc.Collections.PayloadSchemaInfo;
import io.qdrant.client.grpc.Collections.PayloadSchemaType;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.stream.Stream;

class QdrantIndexDecoderTest {
    private final QdrantIndexDecoder decoder = new QdrantIndexDecoder();

    @ParameterizedTest
    @CsvSource({
        "Keyword, VALUES FACETS",
        "Bool, VALUES FACETS",
        "Uuid, VALUES FACETS",
        "Integer, VALUES FACETS NUMBER_ORDER",
        "Float, VALUES NUMBER_ORDER",
        "Datetime, TIMES TIME_ORDER",
        "Geo, GEO"
    })
    void declaresWhatTheQueriesOfATypeRead(PayloadSchemaType type, String uses) {
        String stored = Settings.encode(PayloadSchemaInfo.newBuilder().setDataType(type).build());
        String path = PayloadPath.normalize("key", "a[].b");
        assertThat(decoder.decode("qdrant.index.\"a\"[].b", stored))
                .isEqualTo(
                        Stream.of(uses.split(" "))
                                .map(use -> new Field(path, Use.valueOf(use)))
                                .toList());
    }

    @Test
    void aTextIndexKeepsItsAnalysis() {
        var index = PayloadSchemaInfo.newBuilder().setDataType(PayloadSchemaType.Text);
        index.getParamsBuilder().getTextIndexParamsBuilder().setAsciiFolding(true);
        assertThat(decoder.decode("qdrant.index.body", Settings.encode(index.build())))
                .containsExactly(
                        new IndexDeclaration.Text(
                                PayloadPath.normalize("key", "body"), List.of("ascii_folding")));
    }

    @Test
    void onlySparseVectorsDeclareAnIndex() {
        assertThat(decoder.decode("qdrant.sparse.a b", ""))
                .containsExactly(new IndexDeclaration.Sparse("a b"));
        assertThat(decoder.decode("qdrant.dense.a", "")).isEmpty();
    }
}
