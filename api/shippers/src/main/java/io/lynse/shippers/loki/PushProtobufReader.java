package io.lynse.shippers.loki;

import static io.lynse.shippers.protocol.ProtobufFields.BYTES;
import static io.lynse.shippers.protocol.ProtobufFields.forEach;
import static io.lynse.shippers.protocol.ProtobufFields.open;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Timestamp;

import io.lynse.ingest.TextSlice;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;

/** Reads a decompressed push request in protobuf, one entry at a time. */
final class PushProtobufReader {
    private static final int REQUEST_STREAMS = 1;
    private static final int STREAM_LABELS = 1;
    private static final int STREAM_ENTRIES = 2;
    private static final int ENTRY_TIMESTAMP = 1;
    private static final int ENTRY_LINE = 2;
    private static final int ENTRY_METADATA = 3;
    private static final int PAIR_NAME = 1;
    private static final int PAIR_VALUE = 2;

    /** Go's zero time, which a sender writes for a timestamp that was never set. */
    private static final long UNSET_SECONDS = -62_135_596_800L;

    private static final TextSlice NO_TEXT = TextSlice.of("");

    private PushProtobufReader() {}

    /** Reads the request, or throws InvalidProtocolBufferException. */
    static void read(byte[] body, PushEvents events) throws IOException {
        forEach(
                ByteBuffer.wrap(body),
                REQUEST_STREAMS,
                events.pacer(),
                stream -> readStream(stream, events));
    }

    private static void readStream(ByteBuffer stream, PushEvents events) throws IOException {
        var last = new AtomicReference<>(NO_TEXT);
        forEach(stream, STREAM_LABELS, events.pacer(), text -> last.setPlain(slice(text)));
        TextSlice labels = Objects.requireNonNull(last.getPlain());
        events.startStream(labels.length(), () -> LabelText.parse(labels));
        forEach(
                stream,
                STREAM_ENTRIES,
                events.pacer(),
                entry -> events.addEntry(entry.remaining(), () -> entry(entry)));
    }

    private static PushEntry entry(ByteBuffer message) throws IOException {
        long time = 0;
        TextSlice line = NO_TEXT;
        LabelSet metadata = null;
        CodedInputStream in = open(message);
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            switch (tag) {
                case (ENTRY_TIMESTAMP << 3) | BYTES ->
                        time = nanos(Timestamp.parseFrom(in.readByteBuffer()));
                case (ENTRY_LINE << 3) | BYTES -> line = slice(in.readByteBuffer()).repair();
                case (ENTRY_METADATA << 3) | BYTES -> {
                    ByteBuffer pair = in.readByteBuffer();
                    if (metadata == null) metadata = new LabelSet();
                    metadata.put(text(pair, PAIR_NAME).text(), text(pair, PAIR_VALUE).repair());
                }
                default -> in.skipField(tag);
            }
        }
        return metadata == null
                ? new PushEntry(time, line)
                : new PushEntry(time, line, metadata.values());
    }

    private static long nanos(Timestamp time) {
        if (time.getSeconds() == UNSET_SECONDS) return 0;
        try {
            return Duration.ofSeconds(time.getSeconds(), time.getNanos()).toNanos();
        } catch (ArithmeticException outOfRange) {
            throw new InvalidPushException("the timestamp must be between the years 1678 and 2261");
        }
    }

    /** Returns a string field, which may be invalid UTF-8. */
    private static TextSlice text(ByteBuffer message, int field) throws IOException {
        TextSlice text = NO_TEXT;
        CodedInputStream in = open(message);
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            if (tag == ((field << 3) | BYTES)) {
                text = slice(in.readByteBuffer());
            } else {
                in.skipField(tag);
            }
        }
        return text;
    }

    private static TextSlice slice(ByteBuffer bytes) {
        int offset = bytes.arrayOffset() + bytes.position();
        return new TextSlice(bytes.array(), offset, bytes.remaining());
    }
}
