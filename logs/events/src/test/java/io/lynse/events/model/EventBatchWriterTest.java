package io.lynse.events.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.wire.Varints;

import org.junit.jupiter.api.Test;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Random;

class EventBatchWriterTest {
    /** The values at which a varint gets another byte. */
    private static final int[] SIZES = {0, 1, 5, 127, 128, 16_383, 16_384};

    /** A retry on another release must split a request at the same sizes. */
    @Test
    void bytesEqualThoseOfAPlainEncoder() {
        var random = new Random(Long.getLong("lynse.seed", 1));
        var writer = new EventBatchWriter();
        var names = new ArrayList<String>();
        var events = new ByteArrayOutputStream();
        for (int i = 0; i < 200; i++) {
            var raw = new byte[i % 10 == 0 ? 40_000 : 300];
            var event = new LogEvent().reset(raw, 0, raw.length);
            int fields = random.nextInt(40);
            events.writeBytes(new byte[Long.BYTES]);
            writeText(raw, events);
            writeVarint(fields, events);
            for (int field = 0; field < fields; field++) {
                String name = ((random.nextInt(20) == 0 ? "g" : "f") + field).intern();
                if (!names.contains(name)) names.add(name);
                int sizes = raw.length == 300 ? SIZES.length - 2 : SIZES.length;
                int offset = SIZES[random.nextInt(sizes)];
                int length = SIZES[random.nextInt(sizes)];
                boolean inRaw = random.nextInt(8) > 0;
                FieldType type = FieldType.of(random.nextInt(4));
                event.set(name, type, inRaw ? raw : raw.clone(), offset, length);
                writeVarint(names.indexOf(name) * 8 + (inRaw ? 4 : 0) + type.code(), events);
                writeVarint(length, events);
                if (inRaw) writeVarint(offset, events);
                else events.write(raw, offset, length);
            }
            writer.add(event);
        }
        var expected = new ByteArrayOutputStream();
        writeVarint(names.size(), expected);
        for (String name : names) writeText(name.getBytes(StandardCharsets.UTF_8), expected);
        writeVarint(writer.count(), expected);
        expected.writeBytes(events.toByteArray());
        assertThat(Arrays.mismatch(writer.toBytes(), expected.toByteArray())).isEqualTo(-1);
    }

    private static void writeText(byte[] text, ByteArrayOutputStream out) {
        writeVarint(text.length, out);
        out.writeBytes(text);
    }

    private static void writeVarint(int value, ByteArrayOutputStream out) {
        var bytes = new byte[Varints.BYTES_MAX];
        out.write(bytes, 0, Varints.write(bytes, 0, value));
    }
}
