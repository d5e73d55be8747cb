package io.lynse.shippers.loki;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;

import io.airlift.compress.v3.MalformedInputException;
import io.airlift.compress.v3.snappy.SnappyJavaDecompressor;
import io.lynse.http.error.HttpRejection;
import io.lynse.http.error.LogErrors;
import io.lynse.ingest.IngestLimits;
import io.lynse.memory.RequestMemory;

import java.io.IOException;

/** Decompresses a body in Snappy's block format, which starts with the decompressed length. */
final class SnappyBody {
    /** Three compressed bytes stand for at most 64. */
    private static final int EXPANSION_MAX = 22;

    private SnappyBody() {}

    /** Returns the decompressed body. The length is checked before anything is allocated. */
    static byte[] decompress(byte[] body, RequestMemory memory) throws IOException {
        try {
            long length = CodedInputStream.newInstance(body).readUInt64();
            if (length < 0 || length > (long) EXPANSION_MAX * body.length) throw invalid();
            if (length > IngestLimits.BODY_BYTES_MAX) {
                throw new HttpRejection(
                        413,
                        "INVALID_REQUEST",
                        "The Snappy body expands to %d bytes, and the limit is %d. Send smaller batches."
                                .formatted(length, IngestLimits.BODY_BYTES_MAX));
            }
            memory.countHeap(length);
            byte[] plain = new byte[(int) length];
            new SnappyJavaDecompressor().decompress(body, 0, body.length, plain, 0, plain.length);
            return plain;
        } catch (InvalidProtocolBufferException
                | MalformedInputException
                | IllegalArgumentException corrupt) {
            throw invalid();
        }
    }

    private static HttpRejection invalid() {
        return LogErrors.validation(
                "The body is not in Snappy's block format. Compress protobuf with Snappy, or send"
                        + " JSON with Content-Type: application/json.");
    }
}
