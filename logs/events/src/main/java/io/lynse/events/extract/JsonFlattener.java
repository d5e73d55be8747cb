package io.lynse.events.extract;

import io.lynse.events.model.FieldType;
import io.lynse.events.model.LogEvent;

import org.jspecify.annotations.Nullable;

/** Converts a JSON object to fields, and joins nested names with dots. */
final class JsonFlattener {
    private static final byte[] NO_PATH = new byte[0];

    /** Observes the fields after they are set. */
    interface FieldListener {
        /** Receives the range of the value's JSON text, and the number of objects around it. */
        void onField(String name, int depth, int valueStart, int valueEnd);
    }

    private final JsonCursor json;
    private final @Nullable FieldListener listener;
    private final LogEvent event;
    private byte[] path = NO_PATH;

    JsonFlattener(JsonCursor json, LogEvent event, @Nullable FieldListener listener) {
        this.json = json;
        this.listener = listener;
        this.event = event;
    }

    /** Reads an object whose members are named by the first {@code prefix} bytes of the path. */
    void readObject(int prefix) {
        for (json.beginObject(); json.nextMember(); ) {
            json.removeAnsi();
            int length = prefix + json.textLength();
            JsonCursor.Kind kind = json.peek();
            if (kind == JsonCursor.Kind.NULL
                    || length == 0
                    || length > FieldExtractor.NAME_BYTES_MAX) {
                json.readValue();
            } else if (kind == JsonCursor.Kind.OBJECT) {
                appendName(prefix)[length] = '.';
                readObject(length + 1);
            } else {
                String name =
                        prefix == 0
                                ? json.name()
                                : FieldNameCache.get(appendName(prefix), 0, length);
                int valueStart = json.position();
                FieldType type = json.readValue();
                json.removeAnsi();
                FieldExtractor.put(
                        event, name, type, json.textBytes(), json.textOffset(), json.textLength());
                if (listener != null)
                    listener.onField(name, json.depth(), valueStart, json.position());
            }
        }
    }

    private byte[] appendName(int prefix) {
        if (path.length == 0) path = new byte[FieldExtractor.NAME_BYTES_MAX + 1];
        System.arraycopy(json.textBytes(), json.textOffset(), path, prefix, json.textLength());
        return path;
    }
}
