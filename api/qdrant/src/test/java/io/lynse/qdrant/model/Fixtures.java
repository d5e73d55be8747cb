package io.lynse.qdrant.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;

import io.lynse.http.error.HttpRejection;
import io.lynse.model.collection.CollectionName;
import io.qdrant.client.grpc.Collections.Datatype;
import io.qdrant.client.grpc.Collections.Distance;
import io.qdrant.client.grpc.Collections.PayloadSchemaInfo;
import io.qdrant.client.grpc.Collections.PayloadSchemaType;

import org.assertj.core.api.ThrowableAssert.ThrowingCallable;

import java.util.Map;

/** A schema, a parser for protobuf's text format, and an assertion for errors. */
public final class Fixtures {
    /** Has the unnamed vector, the cosine vector "cos", the sparse vector "s" and three indexes. */
    public static final Schema SCHEMA =
            new Schema(
                    new CollectionName("db", "points"),
                    2,
                    Map.of(
                            "", new VectorSpace.Dense("", null, 2, Distance.Dot, Datatype.Default),
                            "cos",
                                    new VectorSpace.Dense(
                                            "cos", "cos", 2, Distance.Cosine, Datatype.Default),
                            "s", new VectorSpace.Sparse("s", false)),
                    Map.of(
                            "n",
                            index(PayloadSchemaType.Integer),
                            "t",
                            index(PayloadSchemaType.Datetime),
                            "k",
                            index(PayloadSchemaType.Keyword)),
                    false);

    private Fixtures() {}

    public static <T extends Message> T parse(Class<T> type, String text) {
        try {
            return TextFormat.parse(text, type);
        } catch (TextFormat.ParseException malformed) {
            throw new IllegalArgumentException(text, malformed);
        }
    }

    public static void assertRejected(ThrowingCallable action, int status, String field) {
        assertThatThrownBy(action)
                .hasMessageContaining(field)
                .isInstanceOfSatisfying(
                        HttpRejection.class, error -> assertThat(error.status()).isEqualTo(status));
    }

    private static PayloadSchemaInfo index(PayloadSchemaType type) {
        return PayloadSchemaInfo.newBuilder().setDataType(type).build();
    }
}
