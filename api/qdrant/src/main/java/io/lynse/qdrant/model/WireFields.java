package io.lynse.qdrant.model;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnknownFieldSet.Field;

import org.jspecify.annotations.Nullable;

import java.util.List;

/** Reads and writes the fields of a message that has no generated class. The last value counts. */
final class WireFields {
    private WireFields() {}

    static @Nullable ByteString bytes(UnknownFieldSet fields, int number) {
        return last(fields.getField(number).getLengthDelimitedList());
    }

    static @Nullable Long varint(UnknownFieldSet fields, int number) {
        return last(fields.getField(number).getVarintList());
    }

    static @Nullable Float float32(UnknownFieldSet fields, int number) {
        Integer bits = last(fields.getField(number).getFixed32List());
        return bits == null ? null : Float.valueOf(Float.intBitsToFloat(bits));
    }

    /** Parses a message that this process has written. */
    static UnknownFieldSet parseOwn(ByteString message) {
        try {
            return UnknownFieldSet.parseFrom(message);
        } catch (InvalidProtocolBufferException impossible) {
            throw new IllegalStateException("cannot parse a part of a response", impossible);
        }
    }

    static Field of(ByteString value) {
        return Field.newBuilder().addLengthDelimited(value).build();
    }

    static Field ofVarint(long value) {
        return Field.newBuilder().addVarint(value).build();
    }

    static Field ofFloat32(float value) {
        return Field.newBuilder().addFixed32(Float.floatToIntBits(value)).build();
    }

    private static <T> @Nullable T last(List<T> values) {
        return values.isEmpty() ? null : values.getLast();
    }
}
