package io.lynse.qdrant.model;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Message;
import com.google.protobuf.MessageOrBuilder;
import com.google.protobuf.Parser;
import com.google.protobuf.UnknownFieldSet;

import io.lynse.error.IoErrors;
import io.lynse.http.error.HttpRejection;
import io.qdrant.client.grpc.Collections.StrictModeConfig;
import io.qdrant.client.grpc.Points.DenseVector;
import io.qdrant.client.grpc.Points.Query;
import io.qdrant.client.grpc.Points.QueryBatchPoints;
import io.qdrant.client.grpc.Points.QueryPoints;

import org.jspecify.annotations.Nullable;

import java.io.IOException;

/**
 * The request fields of Qdrant 1.21 that Lynse implements, and that the messages of Qdrant 1.20
 * lack. Both protocols store each one as an unknown field with Qdrant's number.
 */
public enum NewerField {
    REQUIRE_TENANT_FILTER(StrictModeConfig.getDescriptor(), 23, null),
    /** See {@link PrefetchResult}. */
    WITH_PREFETCH_SCORES(QueryPoints.getDescriptor(), 16, null),
    /** See {@link BatchError}. */
    ON_ERROR(QueryBatchPoints.getDescriptor(), 5, null),

    /** The components of the vector are the weights. */
    DBSF(Query.getDescriptor(), 13, DenseVector.getDescriptor());

    private final Descriptor owner;
    private final int number;
    private final @Nullable Descriptor contentType;

    NewerField(Descriptor owner, int number, @Nullable Descriptor contentType) {
        this.owner = owner;
        this.number = number;
        this.contentType = contentType;
    }

    public static @Nullable NewerField find(Descriptor type, int number) {
        for (NewerField field : values()) {
            if (field.number == number && field.owner.equals(type)) return field;
        }
        return null;
    }

    /** Returns a message type of Qdrant 1.20 with the wire format of the field's value, or null. */
    public @Nullable Descriptor contentType() {
        return contentType;
    }

    /** Returns the value of a string or message field, or null if the field is not set. */
    public @Nullable ByteString bytes(MessageOrBuilder message) {
        return WireFields.bytes(message.getUnknownFields(), number);
    }

    /** Returns the value of a message field, or null if the field is not set. */
    public <T> @Nullable T parse(MessageOrBuilder message, Parser<T> parser) {
        ByteString bytes = bytes(message);
        if (bytes == null) return null;

        try {
            return parser.parseFrom(bytes);
        } catch (IOException invalid) {
            throw malformed(IoErrors.describe(invalid));
        }
    }

    /**
     * Returns the fields of a message that Qdrant 1.20 has no type for, and refuses other fields.
     */
    UnknownFieldSet fieldsOf(ByteString message, String typeName, int numberMax) {
        try {
            UnknownFieldSet fields = UnknownFieldSet.parseFrom(message);
            for (int each : fields.asMap().keySet()) {
                if (each > numberMax) throw QdrantErrors.unknownField(typeName, each);
            }
            return fields;
        } catch (IOException invalid) {
            throw malformed(IoErrors.describe(invalid));
        }
    }

    HttpRejection malformed(String reason) {
        return QdrantErrors.badRequest(
                "cannot parse field "
                        + number
                        + " of the message "
                        + owner.getFullName()
                        + ": "
                        + reason);
    }

    /** Returns the value of a boolean or enum field, or null if the field is not set. */
    public @Nullable Long varint(MessageOrBuilder message) {
        return WireFields.varint(message.getUnknownFields(), number);
    }

    public void set(Message.Builder message, ByteString value) {
        set(message, WireFields.of(value));
    }

    public void set(Message.Builder message, long value) {
        set(message, WireFields.ofVarint(value));
    }

    /** No message can have two of these fields, so the value replaces all unknown fields. */
    private void set(Message.Builder message, UnknownFieldSet.Field value) {
        message.setUnknownFields(UnknownFieldSet.newBuilder().addField(number, value).build());
    }
}
