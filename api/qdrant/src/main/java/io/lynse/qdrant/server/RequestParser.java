package io.lynse.qdrant.server;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;

import io.lynse.http.error.HttpRejection;
import io.lynse.http.grpc.ProtobufMessages;
import io.lynse.memory.RequestMemory;
import io.lynse.qdrant.model.QdrantErrors;
import io.lynse.qdrant.model.TenantFilterSetting;
import io.lynse.qdrant.model.UnknownEnums;
import io.lynse.qdrant.snapshot.Snapshots;
import io.qdrant.client.grpc.Collections.Datatype;
import io.qdrant.client.grpc.Collections.TurboQuantBitSize;
import io.qdrant.client.grpc.JsonWithInt.NullValue;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Set;

/**
 * Parses one protobuf request. Most fields and enum values of newer clients are refused, because
 * the request could mean something else without them.
 */
final class RequestParser implements ProtobufMessages.UnknownParts {
    /** Turbo8, Turbo16 and Bits8 only select a compression, so the default can replace them. */
    private static final Map<EnumDescriptor, Set<Integer>> REPLACEABLE_VALUES =
            Map.of(
                    Datatype.getDescriptor(),
                    Set.of(5, 6),
                    TurboQuantBitSize.getDescriptor(),
                    Set.of(4));

    private final boolean isForwarded;
    private boolean hasReplaceableValue;
    private boolean hasTenantFilterSetting;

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
        return hasReplaceableValue ? UnknownEnums.clear(request) : request;
    }

    @Override
    public void onField(Descriptor type, int number) {
        if (TenantFilterSetting.isField(type, number)) {
            hasTenantFilterSetting = true;
        } else if (!isForwarded && !Snapshots.isWaitField(type, number)) {
            throw newer("field " + number + " of the message " + type.getFullName());
        }
    }

    @Override
    public boolean keepsFields() {
        return hasTenantFilterSetting;
    }

    @Override
    public void onEnumValue(FieldDescriptor field, int number) {
        EnumDescriptor type = field.getEnumType();
        if (type.equals(NullValue.getDescriptor())) return; // every number means null
        if (!REPLACEABLE_VALUES.getOrDefault(type, Set.of()).contains(number))
            throw newer("value " + number + " of the field " + field.getFullName());
        hasReplaceableValue = true;
    }

    private static HttpRejection newer(String part) {
        return QdrantErrors.unsupported(part + ", which is newer than Qdrant 1.19");
    }
}
