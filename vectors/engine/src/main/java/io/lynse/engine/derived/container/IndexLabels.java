package io.lynse.engine.derived.container;

import org.apache.lucene.store.ByteBuffersDataOutput;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes the strings that identify an index: each is a length (int) and UTF-16 chars,
 * little-endian.
 */
public final class IndexLabels {

    private IndexLabels() {}

    static byte[] encode(List<String> label) {
        var out = new ByteBuffersDataOutput();
        for (String text : label) {
            out.writeInt(text.length());
            for (int i = 0; i < text.length(); i++) out.writeShort((short) text.charAt(i));
        }
        return out.toArrayCopy();
    }

    /** Decodes bytes whose checksum has been verified. */
    public static List<String> decode(byte[] bytes) {
        ByteBuffer in = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
        var label = new ArrayList<String>();
        while (in.hasRemaining()) {
            var text = new StringBuilder();
            for (int left = in.getInt(); left > 0; left--) text.append(in.getChar());
            label.add(text.toString());
        }
        return List.copyOf(label);
    }
}
