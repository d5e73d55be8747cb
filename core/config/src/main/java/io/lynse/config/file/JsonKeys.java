package io.lynse.config.file;

import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.json.JsonMapper;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Finds repeated keys, of which a JSON parser keeps only the last value. */
public final class JsonKeys {

    private JsonKeys() {}

    /**
     * Returns one warning for each key that is repeated within an object. The text must be valid
     * JSON.
     */
    public static List<String> duplicateWarnings(String json) {
        var warnings = new ArrayList<String>();
        var openObjects = new ArrayDeque<Set<String>>();
        try (JsonParser parser = JsonMapper.shared().createParser(json)) {
            for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
                if (token == JsonToken.START_OBJECT) {
                    openObjects.push(new HashSet<>());
                } else if (token == JsonToken.END_OBJECT) {
                    openObjects.pop();
                } else if (token == JsonToken.PROPERTY_NAME
                        && !openObjects.getFirst().add(parser.currentName())) {
                    warnings.add(
                            duplicateWarning(
                                    parser.currentName(),
                                    parser.currentTokenLocation().getLineNr()));
                }
            }
        }
        return warnings;
    }

    /** Returns the warning for one repeated key. */
    public static String duplicateWarning(String key, int line) {
        return "duplicate key '" + key + "' on line " + line + " overrides the earlier value";
    }
}
