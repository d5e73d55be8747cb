package io.lynse.coordinator.shardclient.transport;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;

import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import io.lynse.memory.RequestMemory;
import io.lynse.wire.v1.Chunk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.LongConsumer;

/** Collects a chunked response into the memory of the waiting request. */
public final class ChunkedDownload {

    private ChunkedDownload() {}

    /**
     * Reads all chunks into one buffer. On failure, cancels the call and frees the buffer.
     *
     * @throws io.lynse.error.LynseException PayloadTooLarge or Overloaded if the response does not
     *     fit in memory
     */
    public static ByteBuffer readAll(BlockingClientCall<?, Chunk> call, RequestMemory memory)
            throws InterruptedException, StatusException {
        ByteBuffer buffer = memory.allocate(0);
        try {
            while (call.hasNext()) {
                ByteString data = call.read().getData();
                if (data.size() > buffer.remaining()) {
                    long needed = buffer.position() + (long) data.size();
                    buffer =
                            memory.grow(
                                    buffer,
                                    Math.max(
                                            needed,
                                            Math.min(
                                                    2L * buffer.capacity(),
                                                    RequestMemory.BLOCK_BYTES_MAX)));
                }
                data.copyTo(buffer);
            }
        } catch (StatusException | InterruptedException | RuntimeException failure) {
            call.cancel("failed to receive the response", failure);
            memory.free(buffer); // the next attempt needs the memory
            throw failure;
        }
        return buffer.flip();
    }

    /**
     * Reads one {@code bytes} field of a message into an array of its size, without a second copy.
     * The field must start in the first chunk. On failure, cancels the call.
     *
     * @param reserve receives the size before the array is allocated, and may block or throw
     */
    public static byte[] readField(
            BlockingClientCall<?, Chunk> call, int number, LongConsumer reserve)
            throws InterruptedException, StatusException, InvalidProtocolBufferException {
        try {
            ByteString first = call.hasNext() ? call.read().getData() : ByteString.EMPTY;
            CodedInputStream head = first.newCodedInput();
            int length = seekField(head, number);
            reserve.accept(length);
            ByteBuffer field = ByteBuffer.allocate(length);
            append(first.substring(head.getTotalBytesRead()), field);
            while (call.hasNext()) append(call.read().getData(), field);
            if (field.hasRemaining())
                throw new InvalidProtocolBufferException("the message is truncated");
            return field.array();
        } catch (StatusException
                | InterruptedException
                | InvalidProtocolBufferException
                | RuntimeException failure) {
            call.cancel("failed to receive the response", failure);
            throw failure;
        }
    }

    /** Skips to the content of a field and returns its length, or 0 if the field is missing. */
    private static int seekField(CodedInputStream in, int number)
            throws InvalidProtocolBufferException {
        try {
            for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
                if (WireFormat.getTagFieldNumber(tag) != number) {
                    in.skipField(tag);
                    continue;
                }
                int length = in.readRawVarint32();
                if (length < 0) throw new IOException("negative field length");
                return length;
            }
            return 0;
        } catch (IOException malformed) {
            throw new InvalidProtocolBufferException(malformed);
        }
    }

    private static void append(ByteString data, ByteBuffer field) {
        data.substring(0, Math.min(data.size(), field.remaining())).copyTo(field);
    }
}
