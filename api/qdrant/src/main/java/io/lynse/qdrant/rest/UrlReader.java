package io.lynse.qdrant.rest;

import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;

import io.lynse.http.error.HttpRejection;
import io.qdrant.client.grpc.Common.PointId;
import io.qdrant.client.grpc.Points.GetPoints;
import io.qdrant.client.grpc.Points.ReadConsistency;
import io.qdrant.client.grpc.Points.ReadConsistencyType;
import io.qdrant.client.grpc.Points.WriteOrdering;
import io.qdrant.client.grpc.Points.WriteOrderingType;

import org.jspecify.annotations.Nullable;

import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Pattern;

/** Copies the path variables and query parameters of a request into its message. */
final class UrlReader {
    /** The parameters of a write. None of them selects points. */
    static final List<String> WRITE_OPTIONS = List.of("wait", "ordering", "timeout");

    private static final Pattern UNSIGNED = Pattern.compile("[0-9]{1,20}");

    private UrlReader() {}

    static void readPath(Message.Builder request, Map<String, String> variables) {
        variables.forEach((name, value) -> {
            if (request instanceof GetPoints.Builder get && name.equals("id")) {
                Long number = unsigned(value);
                PointId.Builder id = PointId.newBuilder();
                get.addIds(number == null ? id.setUuid(value) : id.setNum(number));
                get.getWithPayloadBuilder().setEnable(true);
                get.getWithVectorsBuilder().setEnable(true);
            } else {
                request.setField(request.getDescriptorForType().findFieldByName(name), value);
            }
        });
    }

    static void readQuery(Message.Builder request, Function<String, @Nullable String> parameters) {
        copy(request, "wait", parameters.apply("wait"), UrlReader::waitFlag);
        copy(request, "timeout", parameters.apply("timeout"), text -> positive("timeout", text));
        copy(request, "ordering", parameters.apply("ordering"), UrlReader::ordering);
        copy(request, "read_consistency", parameters.apply("consistency"), UrlReader::consistency);
    }

    /** Sets a field. A parameter that the route does not have is ignored, as in Qdrant. */
    private static void copy(
            Message.Builder request,
            String name,
            @Nullable String text,
            Function<String, Object> parser) {
        if (text == null) return;
        FieldDescriptor field = request.getDescriptorForType().findFieldByName(name);
        if (field != null) request.setField(field, parser.apply(text));
    }

    private static boolean waitFlag(String text) {
        if (text.equalsIgnoreCase("true")) return true;
        if (text.equalsIgnoreCase("false")) return false;
        throw malformed("wait", "expected `true` or `false`");
    }

    private static WriteOrdering ordering(String text) {
        EnumValueDescriptor type = enumValue("ordering", WriteOrderingType.getDescriptor(), text);
        return WriteOrdering.newBuilder().setTypeValue(type.getNumber()).build();
    }

    private static ReadConsistency consistency(String text) {
        ReadConsistency.Builder consistency = ReadConsistency.newBuilder();
        if (unsigned(text) != null)
            return consistency.setFactor(positive("consistency", text)).build();
        EnumValueDescriptor type =
                enumValue("consistency", ReadConsistencyType.getDescriptor(), text);
        return consistency.setTypeValue(type.getNumber()).build();
    }

    private static EnumValueDescriptor enumValue(
            String parameter, EnumDescriptor type, String text) {
        EnumValueDescriptor value = JsonMapping.find(type, text);
        if (value == null) throw malformed(parameter, JsonMapping.unknownVariant(type, text));
        return value;
    }

    private static long positive(String parameter, String text) {
        Long number = unsigned(text);
        if (number == null) throw malformed(parameter, "expected an unsigned integer");
        if (number == 0) {
            throw new HttpRejection(
                    422,
                    "invalid_argument",
                    "Validation error in query parameters: ["
                            + parameter
                            + ": value 0 invalid, must be 1 or larger]");
        }
        return number;
    }

    private static @Nullable Long unsigned(String text) {
        if (!UNSIGNED.matcher(text).matches()) return null;
        BigInteger number = new BigInteger(text);
        return number.bitLength() <= Long.SIZE ? Long.valueOf(number.longValue()) : null;
    }

    private static HttpRejection malformed(String parameter, String reason) {
        return new HttpRejection(
                400,
                "invalid_argument",
                "Deserialize error in query parameters: " + parameter + ": " + reason);
    }
}
