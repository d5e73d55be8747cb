package io.lynse.qdrant.model;

import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Message;

import io.qdrant.client.grpc.JsonWithInt.Value;

import java.util.List;

/**
 * Removes the enum numbers that the messages of Qdrant 1.20 do not define. Protobuf parses such a
 * number, but the generated builders throw when they copy it.
 */
public final class UnknownEnums {
    private static final UnknownEnums IN_REQUESTS = new UnknownEnums(false);
    private static final UnknownEnums IN_SETTINGS = new UnknownEnums(true);

    private final boolean includesNewer;

    private UnknownEnums(boolean includesNewer) {
        this.includesNewer = includesNewer;
    }

    /** Returns the message with each field that has an unknown number unset, at any depth. */
    @SuppressWarnings("unchecked") // a copy has the type of its original
    public static <T extends Message> T clear(T message) {
        return (T) IN_REQUESTS.copyKnown(message);
    }

    /**
     * Like {@link #clear}. Also unsets the values that the release which stored them did not know.
     */
    @SuppressWarnings("unchecked") // a copy has the type of its original
    public static <T extends Message> T clearStored(T message) {
        return (T) IN_SETTINGS.copyKnown(message);
    }

    private Object copyKnown(Object value) {
        if (!containsUnknown(value)) return value;
        if (value instanceof List<?> elements)
            return elements.stream().map(this::copyKnown).toList();
        var message = (Message) value;
        Message.Builder copy =
                message.newBuilderForType().setUnknownFields(message.getUnknownFields());
        message.getAllFields()
                .forEach((field, child) -> {
                    if (!isUnknown(child)) copy.setField(field, copyKnown(child));
                });
        return copy.build();
    }

    private boolean containsUnknown(Object value) {
        return switch (value) {
            case Value _ -> false; // JSON can be large, and has no settings
            case Message message -> containsUnknown(message.getAllFields().values());
            case Iterable<?> children -> {
                for (Object child : children) {
                    if (isUnknown(child) || containsUnknown(child)) yield true;
                }
                yield false;
            }
            default -> false;
        };
    }

    private boolean isUnknown(Object value) {
        return value instanceof EnumValueDescriptor constant
                && (constant.getType().findValueByNumber(constant.getNumber()) == null
                        || (includesNewer
                                && (NewerHints.isCompression(constant)
                                        || NewerHints.isUnsupported(constant))));
    }
}
