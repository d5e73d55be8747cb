package io.lynse.qdrant.model;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;

import io.qdrant.client.grpc.Points.Query;

import org.jspecify.annotations.Nullable;

import java.util.Objects;

/**
 * The value of {@link NewerField#TEXT}, which Qdrant 1.21 calls {@code TextQuery}.
 *
 * @param utf8 the text to search for
 * @param k the BM25 parameter k1, or null for the default
 * @param b the BM25 parameter b, or null for the default
 */
public record TextInput(ByteString utf8, @Nullable Float k, @Nullable Float b) {
    private static final int QUERY_FIELD = 1;
    private static final int BM25_FIELD = 2;
    private static final int K_FIELD = 1;
    private static final int B_FIELD = 2;

    /** Returns null if the query is of another kind. */
    public static @Nullable TextInput of(Query query) {
        ByteString message = NewerField.TEXT.bytes(query);
        if (message == null) return null;
        UnknownFieldSet fields = NewerField.TEXT.fieldsOf(message, "qdrant.TextQuery", BM25_FIELD);
        ByteString text = bytesOrEmpty(fields, QUERY_FIELD);
        if (!text.isValidUtf8()) throw NewerField.TEXT.malformed("invalid UTF-8");
        UnknownFieldSet bm25 =
                NewerField.TEXT.fieldsOf(
                        bytesOrEmpty(fields, BM25_FIELD), "qdrant.Bm25Params", B_FIELD);
        return new TextInput(
                text, WireFields.float32(bm25, K_FIELD), WireFields.float32(bm25, B_FIELD));
    }

    private static ByteString bytesOrEmpty(UnknownFieldSet fields, int number) {
        return Objects.requireNonNullElse(WireFields.bytes(fields, number), ByteString.EMPTY);
    }

    public void addTo(Query.Builder query) {
        UnknownFieldSet.Builder bm25 = UnknownFieldSet.newBuilder();
        if (k != null) bm25.addField(K_FIELD, WireFields.ofFloat32(k));
        if (b != null) bm25.addField(B_FIELD, WireFields.ofFloat32(b));
        NewerField.TEXT.set(
                query,
                UnknownFieldSet.newBuilder()
                        .addField(QUERY_FIELD, WireFields.of(utf8))
                        .addField(BM25_FIELD, WireFields.of(bm25.build().toByteString()))
                        .build()
                        .toByteString());
    }
}
