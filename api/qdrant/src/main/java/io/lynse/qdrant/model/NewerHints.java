package io.lynse.qdrant.model;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;

import io.qdrant.client.grpc.Collections.BinaryQuantizationEncoding;
import io.qdrant.client.grpc.Collections.BinaryQuantizationQueryEncoding;
import io.qdrant.client.grpc.Collections.CollectionParamsDiff;
import io.qdrant.client.grpc.Collections.CompressionRatio;
import io.qdrant.client.grpc.Collections.CreateCollection;
import io.qdrant.client.grpc.Collections.Datatype;
import io.qdrant.client.grpc.Collections.HnswConfigDiff;
import io.qdrant.client.grpc.Collections.MaxOptimizationThreads;
import io.qdrant.client.grpc.Collections.Memory;
import io.qdrant.client.grpc.Collections.QuantizationType;
import io.qdrant.client.grpc.Collections.TokenizerType;
import io.qdrant.client.grpc.Collections.TurboQuantBitSize;
import io.qdrant.client.grpc.Collections.UpdateCollection;
import io.qdrant.client.grpc.JsonWithInt.Value;
import io.qdrant.client.grpc.Points.SearchParams;
import io.qdrant.client.grpc.Points.WriteOrderingType;
import io.qdrant.client.grpc.SnapshotsService.CreateSnapshotRequest;
import io.qdrant.client.grpc.SnapshotsService.DeleteSnapshotRequest;

import java.util.Map;
import java.util.Set;

/**
 * The request fields and enum values of Qdrant 1.20 and 1.21 that Lynse accepts and drops. They
 * tune Qdrant's storage or speed, and no correct result needs them. This class also knows the
 * settings of Qdrant 1.20 that would change results, and that Lynse lacks.
 */
public final class NewerHints {
    private static final Map<Descriptor, Map<Integer, String>> FIELDS =
            Map.of(
                    HnswConfigDiff.getDescriptor(),
                            Map.of(9, "indexing_algorithm", 10, "indexing_effort"),
                    CreateCollection.getDescriptor(),
                            Map.of(20, "id_tracker", 21, "rescoring_strategy"),
                    UpdateCollection.getDescriptor(), Map.of(11, "rescoring_strategy"),
                    CollectionParamsDiff.getDescriptor(), Map.of(7, "id_tracker"),
                    SearchParams.getDescriptor(), Map.of(7, "max_sparse_dims"),
                    CreateSnapshotRequest.getDescriptor(), Map.of(2, "wait"),
                    DeleteSnapshotRequest.getDescriptor(), Map.of(3, "wait"));

    /** These values only select a compression, so the default can replace them. */
    private static final Map<EnumDescriptor, Map<Integer, String>> ENUM_VALUES =
            Map.of(
                    Datatype.getDescriptor(), Map.of(5, "turbo8", 6, "turbo16"),
                    TurboQuantBitSize.getDescriptor(), Map.of(4, "bits8"));

    /** No result depends on these enums, so the default can replace any number. */
    private static final Set<EnumDescriptor> TUNING_ENUMS =
            Set.of(
                    WriteOrderingType.getDescriptor(),
                    Memory.getDescriptor(),
                    MaxOptimizationThreads.Setting.getDescriptor(),
                    QuantizationType.getDescriptor(),
                    CompressionRatio.getDescriptor(),
                    BinaryQuantizationEncoding.getDescriptor(),
                    BinaryQuantizationQueryEncoding.Setting.getDescriptor(),
                    TurboQuantBitSize.getDescriptor());

    private NewerHints() {}

    public static boolean isField(Descriptor type, int number) {
        return FIELDS.getOrDefault(type, Map.of()).containsKey(number);
    }

    public static boolean isEnumValue(EnumDescriptor type, int number) {
        return TUNING_ENUMS.contains(type)
                || ENUM_VALUES.getOrDefault(type, Map.of()).containsKey(number);
    }

    public static boolean isEnumValue(EnumDescriptor type, String jsonName) {
        return ENUM_VALUES.getOrDefault(type, Map.of()).containsValue(jsonName);
    }

    /** Returns whether the field is the parameter {@code nested} of a payload index. */
    public static boolean isUnsupported(FieldDescriptor field) {
        return field.getName().equals("nested")
                && field.getContainingType().getName().endsWith("IndexParams");
    }

    public static boolean isUnsupported(EnumValueDescriptor value) {
        return value.equals(TokenizerType.Code.getValueDescriptor());
    }

    /**
     * Returns the message without hints, at any depth. Its other unknown fields remain. Releases
     * with older messages could not read a stored hint.
     *
     * @throws io.lynse.http.error.HttpRejection if the message has an unsupported setting
     */
    public static Message clearFields(Message message) {
        if (message instanceof Value) return message; // JSON can be large, and has no settings
        Descriptor type = message.getDescriptorForType();
        Message.Builder copy = message.toBuilder();
        // No message has both a hint and an implemented newer field.
        if (FIELDS.containsKey(type)) copy.setUnknownFields(UnknownFieldSet.getDefaultInstance());
        for (FieldDescriptor field : type.getFields()) {
            if (!field.isRepeated()
                    && message.hasField(field)
                    && isHint(field, message.getField(field))) {
                copy.clearField(field);
                continue;
            }
            if (field.getJavaType() != FieldDescriptor.JavaType.MESSAGE) continue;
            if (field.isRepeated()) {
                copy.clearField(field);
                for (int i = 0; i < message.getRepeatedFieldCount(field); i++)
                    copy.addRepeatedField(
                            field, clearFields((Message) message.getRepeatedField(field, i)));
            } else if (message.hasField(field)) {
                copy.setField(field, clearFields((Message) message.getField(field)));
            }
        }
        return copy.build();
    }

    private static boolean isHint(FieldDescriptor field, Object value) {
        if (isUnsupported(field))
            throw QdrantErrors.unsupported("the parameter `nested` of a payload index");
        if (!(value instanceof EnumValueDescriptor constant))
            return isField(field.getContainingType(), field.getNumber());
        if (isUnsupported(constant)) throw QdrantErrors.unsupported("the tokenizer `code`");
        return isCompression(constant);
    }

    static boolean isCompression(EnumValueDescriptor value) {
        return ENUM_VALUES.getOrDefault(value.getType(), Map.of()).containsKey(value.getNumber());
    }
}
