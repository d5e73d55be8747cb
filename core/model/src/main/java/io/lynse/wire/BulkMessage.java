package io.lynse.wire;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.WireFormat;

import io.lynse.model.row.ByteRuns;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;

/**
 * A protobuf message with large {@code bytes} fields, which this class reads and writes without
 * protobuf. Protobuf would copy off-heap data to the heap, because its {@code ByteString} is backed
 * by an array. The wire format is the same.
 */
public final class BulkMessage {

    /** A large field. As in proto3, an empty field is not written. */
    public record Part(int number, ByteRuns bytes) {
        public Part(int number, ByteBuffer bytes) {
            this(number, ByteRuns.of(bytes));
        }
    }

    /**
     * The result of {@link #split}: the message without its large fields, and a view of each large
     * field. The view of a missing field is empty.
     */
    public record Split(byte[] head, List<ByteBuffer> parts) {}

    private static final int VARINT_BITS_MAX = 64;

    private final MessageLite head;
    private final List<Part> parts;

    /**
     * Creates a message.
     *
     * @param head the message without its large fields
     */
    public BulkMessage(MessageLite head, List<Part> parts) {
        this.head = head;
        this.parts = List.copyOf(parts);
    }

    public BulkMessage(MessageLite message) {
        this(message, List.of());
    }

    /** Returns this message with the fields of another message of the same type merged in. */
    BulkMessage mergedWith(MessageLite additions) {
        return new BulkMessage(head.toBuilder().mergeFrom(additions).build(), parts);
    }

    /** Returns the serialized size in bytes. */
    public long size() {
        long size = head.getSerializedSize();
        for (Part part : parts) size += size(part);
        return size;
    }

    private static long size(Part part) {
        int bytes = part.bytes.size();
        return bytes == 0
                ? 0
                : CodedOutputStream.computeTagSize(part.number)
                        + CodedOutputStream.computeUInt32SizeNoTag(bytes)
                        + (long) bytes;
    }

    /** Writes {@link #size} bytes at the buffer's position and advances it. */
    public void writeTo(ByteBuffer out) {
        try {
            write(out, head::writeTo);
            for (Part part : parts) {
                if (part.bytes.size() == 0) continue;
                write(out, coded -> writeFieldHeader(part, coded));
                part.bytes.writeTo(out);
            }
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible); // writing to a buffer does no I/O
        }
    }

    /** Writes the same bytes to a stream. */
    public void writeTo(OutputStream out) throws IOException {
        head.writeTo(out);
        for (Part part : parts) {
            if (part.bytes.size() == 0) continue;
            CodedOutputStream coded = CodedOutputStream.newInstance(out);
            writeFieldHeader(part, coded);
            coded.flush();
            part.bytes.writeTo(out);
        }
    }

    private interface Encoder {
        void write(CodedOutputStream out) throws IOException;
    }

    private static void write(ByteBuffer out, Encoder encoder) throws IOException {
        ByteBuffer rest = out.slice();
        CodedOutputStream coded = CodedOutputStream.newInstance(rest);
        encoder.write(coded);
        coded.flush();
        out.position(out.position() + rest.position());
    }

    private static void writeFieldHeader(Part part, CodedOutputStream out) throws IOException {
        out.writeTag(part.number, WireFormat.WIRETYPE_LENGTH_DELIMITED);
        out.writeUInt32NoTag(part.bytes.size());
    }

    /**
     * Splits a serialized message without copying its large fields.
     *
     * @param message the bytes from position to limit; the buffer's position is not changed
     * @param numbers the numbers of the large fields; if one occurs twice, the last value wins, as
     *     in protobuf
     * @throws InvalidProtocolBufferException if the bytes are not a valid message
     */
    public static Split split(ByteBuffer message, int... numbers)
            throws InvalidProtocolBufferException {
        ByteBuffer in = message.slice().order(ByteOrder.LITTLE_ENDIAN);
        var parts = new ArrayList<ByteBuffer>();
        for (int i = 0; i < numbers.length; i++) parts.add(ByteBuffer.allocate(0));
        var small = new ArrayList<ByteBuffer>();
        int from = 0;
        while (in.hasRemaining()) {
            int start = in.position();
            long tag = varint(in);
            int part =
                    tag >>> 32 == 0
                                    && WireFormat.getTagWireType((int) tag)
                                            == WireFormat.WIRETYPE_LENGTH_DELIMITED
                            ? indexOfField((int) tag, numbers)
                            : -1;
            int length = length(tag, in);
            if (part >= 0) {
                parts.set(part, in.slice(in.position(), length));
                small.add(in.slice(from, start - from));
                from = in.position() + length;
            }
            in.position(in.position() + length);
        }
        small.add(in.slice(from, in.position() - from));
        byte[] head = new byte[small.stream().mapToInt(ByteBuffer::remaining).sum()];
        int at = 0;
        for (ByteBuffer piece : small) {
            int bytes = piece.remaining();
            piece.get(head, at, bytes);
            at += bytes;
        }
        return new Split(head, parts);
    }

    private static int indexOfField(int tag, int[] numbers) {
        for (int i = 0; i < numbers.length; i++) {
            if (WireFormat.getTagFieldNumber(tag) == numbers[i]) return i;
        }
        return -1;
    }

    /**
     * Returns the length of the field's remaining content after its tag, and positions the input at
     * that content.
     */
    private static int length(long tag, ByteBuffer in) throws InvalidProtocolBufferException {
        if (tag >>> 32 != 0 || WireFormat.getTagFieldNumber((int) tag) == 0) {
            throw new InvalidProtocolBufferException("invalid field tag");
        }
        long length =
                switch (WireFormat.getTagWireType((int) tag)) {
                    case WireFormat.WIRETYPE_VARINT -> {
                        varint(in);
                        yield 0;
                    }
                    case WireFormat.WIRETYPE_FIXED64 -> Long.BYTES;
                    case WireFormat.WIRETYPE_FIXED32 -> Integer.BYTES;
                    case WireFormat.WIRETYPE_LENGTH_DELIMITED -> varint(in);
                    default -> throw new InvalidProtocolBufferException("invalid wire type");
                };
        if (length < 0 || length > in.remaining()) {
            throw new InvalidProtocolBufferException("the message is truncated");
        }
        return (int) length;
    }

    private static long varint(ByteBuffer in) throws InvalidProtocolBufferException {
        long value = 0;
        for (int shift = 0; shift < VARINT_BITS_MAX; shift += 7) {
            if (!in.hasRemaining()) {
                throw new InvalidProtocolBufferException("the message is truncated");
            }
            byte next = in.get();
            value |= (long) (next & 0x7F) << shift;
            if (next >= 0) return value;
        }
        throw new InvalidProtocolBufferException("malformed varint");
    }
}
