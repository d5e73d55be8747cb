package io.lynse.qdrant.server;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;

import io.lynse.http.grpc.ProtobufMessages;
import io.lynse.memory.RequestMemory;
import io.lynse.qdrant.model.NewerField;
import io.lynse.qdrant.model.NewerHints;
import io.lynse.qdrant.model.QdrantErrors;
import io.lynse.qdrant.model.UnknownEnums;
import io.qdrant.client.grpc.Collections.CreateCollection;
import io.qdrant.client.grpc.Collections.UpdateCollection;
import io.qdrant.client.grpc.JsonWithInt.NullValue;
import io.qdrant.client.grpc.Points.CreateFieldIndexCollection;
import io.qdrant.client.grpc.Points.CreateVectorNameRequest;
import io.qdrant.client.grpc.Points.ReadConsistencyType;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;

/**
 * Parses one protobuf request. Unknown fields and enum values are refused, because the request
 * could mean something else without them. {@link NewerField} and {@link NewerHints} list the
 * exceptions.
 */
final class RequestParser implements ProtobufMessages.UnknownParts {
    private final boolean isForwarded;
    private boolean hasReplaceableValue;
    private boolean hasHint;
    private boolean hasNewerField;

    private RequestParser(boolean isForwarded) {
        this.isForwarded = isForwarded;
    }

    static Message parseFromClient(Message prototype, ByteBuffer bytes, RequestMemory memory) {
        return new RequestParser(false).parse(prototype, bytes, memory);
    }

    /** Parses a request whose fields another coordinator has accepted. */
    static Message parseForwarded(Message prototype, ByteBuffer bytes, RequestMemory memory) {
        return new RequestParser(true).parse(prototype, bytes, memory);
    }

    private Message parse(Message prototype, ByteBuffer bytes, RequestMemory memory) {
        Message request = ProtobufMessages.parse(prototype, bytes, memory, this);
        if (hasReplaceableValue) request = UnknownEnums.clear(request);
        // The parser keeps all unknown fields or none, and a stored hint would grow with each
        // update.
        return (hasHint && hasNewerField) || hasSettings(prototype)
                ? NewerHints.clearFields(request)
                : request;
    }

    /** Returns whether a request can have the hints that the messages define. */
    private static boolean hasSettings(Message request) {
        return request instanceof CreateCollection
                || request instanceof UpdateCollection
                || request instanceof CreateFieldIndexCollection
                || request instanceof CreateVectorNameRequest;
    }

    @Override
    public void onField(Descriptor type, int number) {
        if (NewerField.find(type, number) != null) {
            hasNewerField = true;
        } else if (NewerHints.isField(type, number)) {
            hasHint = true;
        } else if (!isForwarded) {
            throw QdrantErrors.unknownField(type.getFullName(), number);
        }
    }

    @Override
    public @Nullable Descriptor contentType(Descriptor type, int number) {
        NewerField field = NewerField.find(type, number);
        return field == null ? null : field.contentType();
    }

    @Override
    public boolean keepsFields() {
        return hasNewerField;
    }

    @Override
    public void onEnumValue(FieldDescriptor field, int number) {
        EnumDescriptor type = field.getEnumType();
        if (type.equals(NullValue.getDescriptor())) return; // every number means null
        // Every number requests a strong read, and a cleared field would not.
        if (type.equals(ReadConsistencyType.getDescriptor())) return;
        if (!NewerHints.isEnumValue(type, number))
            throw QdrantErrors.newer("value " + number + " of the field " + field.getFullName());
        hasReplaceableValue = true;
    }
}
