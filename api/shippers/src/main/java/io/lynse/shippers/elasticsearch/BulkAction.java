package io.lynse.shippers.elasticsearch;

import io.lynse.events.extract.JsonCursor;
import io.lynse.events.extract.JsonSyntaxException;
import io.lynse.ingest.TextSlice;

import org.jspecify.annotations.Nullable;

import java.util.Set;

/** The action line of a bulk request, such as {@code {"create":{"_index":"app","_id":"7"}}}. */
record BulkAction(String name, @Nullable String index, @Nullable String id) {
    private static final Set<String> NAMES = Set.of("index", "create", "update", "delete");

    /** Ten times Elasticsearch's limit for an id. Both values are repeated in the response. */
    private static final int VALUE_BYTES_MAX = 5120;

    /** Returns the action, or null if the line is not one. */
    static @Nullable BulkAction parse(@Nullable TextSlice line) {
        if (line == null) return null;
        try {
            JsonCursor json = line.json();
            json.beginObject();
            if (!json.nextMember() || !NAMES.contains(json.name())) return null;
            String name = json.name();
            String index = null;
            String id = null;
            for (json.beginObject(); json.nextMember(); ) {
                String member = json.name();
                boolean absent = json.peek() == JsonCursor.Kind.NULL;
                json.readValue();
                if (absent || !(member.equals("_index") || member.equals("_id"))) continue;
                if (json.textLength() > VALUE_BYTES_MAX) return null;
                if (member.equals("_index")) {
                    index = json.name();
                } else {
                    id = json.text();
                }
            }
            if (json.nextMember()) return null;
            json.expectEnd();
            return new BulkAction(name, index, id);
        } catch (JsonSyntaxException invalid) {
            return null;
        }
    }

    boolean stores() {
        return name.equals("index") || name.equals("create");
    }
}
