package io.lynse.model.change;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.field.FieldFormatException;
import io.lynse.model.field.Fields;

import java.io.ByteArrayOutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.CharacterCodingException;
import java.util.ArrayList;

/** Implements the encoding that {@link FieldChange} describes. */
final class FieldChangeCodec {

    private static final byte SET = 1;
    private static final byte OVERWRITE = 2;
    private static final byte REMOVE = 3;

    private static final byte KEY = 1;
    private static final byte INDEX = 2;
    private static final byte EVERY = 3;

    private FieldChangeCodec() {}

    static byte[] encode(FieldChange change) {
        var out = new ByteArrayOutputStream();
        switch (change) {
            case FieldChange.Set(KeyPath at, Fields values) -> {
                out.write(SET);
                writePath(out, at);
                out.writeBytes(values.encoded());
            }
            case FieldChange.Overwrite(Fields values) -> {
                out.write(OVERWRITE);
                out.writeBytes(values.encoded());
            }
            case FieldChange.Remove(KeyPath path) -> {
                out.write(REMOVE);
                writePath(out, path);
            }
        }
        return out.toByteArray();
    }

    private static void writePath(ByteArrayOutputStream out, KeyPath path) {
        out.write(path.segments().size());
        for (KeyPath.Segment segment : path.segments()) {
            switch (segment) {
                case KeyPath.Key(String name) -> {
                    byte[] bytes = name.getBytes(UTF_8);
                    out.write(KEY);
                    writeInt(out, bytes.length);
                    out.writeBytes(bytes);
                }
                case KeyPath.Index(int index) -> {
                    out.write(INDEX);
                    writeInt(out, index);
                }
                case KeyPath.Every() -> out.write(EVERY);
            }
        }
    }

    private static void writeInt(ByteArrayOutputStream out, int value) {
        for (int shift = 0; shift < Integer.SIZE; shift += Byte.SIZE) out.write(value >>> shift);
    }

    static FieldChange decode(byte[] encoded) {
        ByteBuffer in = ByteBuffer.wrap(encoded).order(ByteOrder.LITTLE_ENDIAN);
        try {
            byte type = in.get();
            FieldChange change =
                    switch (type) {
                        case SET -> new FieldChange.Set(readPath(in), readObject(in));
                        case OVERWRITE -> new FieldChange.Overwrite(readObject(in));
                        case REMOVE -> new FieldChange.Remove(readPath(in));
                        default -> throw malformed("unknown type " + type);
                    };
            if (in.hasRemaining()) throw malformed(in.remaining() + " bytes left over");
            return change;
        } catch (BufferUnderflowException truncated) {
            throw malformed("the payload ends early");
        } catch (CharacterCodingException notUtf8) {
            throw malformed("invalid UTF-8 in a key");
        } catch (FieldFormatException invalid) {
            throw malformed(String.valueOf(invalid.getMessage()));
        }
    }

    private static KeyPath readPath(ByteBuffer in) throws CharacterCodingException {
        var segments = new ArrayList<KeyPath.Segment>();
        for (int left = Byte.toUnsignedInt(in.get()); left > 0; left--) {
            byte type = in.get();
            segments.add(
                    switch (type) {
                        case KEY -> new KeyPath.Key(readKey(in));
                        case INDEX -> new KeyPath.Index(in.getInt());
                        case EVERY -> new KeyPath.Every();
                        default -> throw malformed("unknown path segment " + type);
                    });
        }
        return new KeyPath(segments);
    }

    private static String readKey(ByteBuffer in) throws CharacterCodingException {
        int length = in.getInt();
        if (length < 0 || length > in.remaining()) throw malformed("the payload ends early");
        ByteBuffer bytes = in.slice(in.position(), length);
        in.position(in.position() + length);
        return UTF_8.newDecoder().decode(bytes).toString();
    }

    private static Fields readObject(ByteBuffer in) {
        byte[] object = new byte[in.remaining()];
        in.get(object);
        return Fields.checked(object);
    }

    private static LynseException malformed(String reason) {
        return new LynseException(
                LynseError.invalid("fields", "malformed field change: " + reason));
    }
}
