package io.lynse.query.execution;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.query.api.NamePatterns;
import io.lynse.query.codec.ValueInput;
import io.lynse.query.codec.ValueOutput;
import io.lynse.query.source.EventView;

import java.util.Arrays;

/**
 * An encoded {@link ShardRequest}, with the streams that it may read.
 *
 * <p>The encoding is the protocol version, the kind, the patterns and the inner request. An older
 * shard refuses the version. A request that may read all streams is sent without this envelope.
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record ScopedRequest(NamePatterns streams, byte[] request) {
    private static final int VERSION = 3;
    private static final int KIND = 40;
    private static final byte[] HEADER =
            new ValueOutput().writeLong(VERSION).writeByte(KIND).take();

    byte[] encode() {
        return new ValueOutput()
                .append(HEADER)
                .writeString(streams.text())
                .writeBytes(request)
                .take();
    }

    /** Reads a request with or without the envelope. Throws InvalidArgument for malformed bytes. */
    static ScopedRequest decode(byte[] bytes) {
        if (Arrays.mismatch(bytes, HEADER) != HEADER.length)
            return new ScopedRequest(NamePatterns.ALL, bytes);
        var in = new ValueInput(Arrays.copyOfRange(bytes, HEADER.length, bytes.length));
        try {
            return new ScopedRequest(NamePatterns.parse(in.readString()), in.readBytes());
        } catch (IllegalArgumentException malformed) {
            throw new LynseException(
                    LynseError.invalid("request", String.valueOf(malformed.getMessage())),
                    malformed);
        }
    }

    /** Returns the part of a view that the request may read. */
    EventView restrict(EventView view) {
        return streams.equals(NamePatterns.ALL) ? view : new ScopedEventView(view, streams);
    }
}
