package io.lynse.query.expression;

import org.jspecify.annotations.Nullable;

/**
 * The name of a field that is a view of an array, such as <code>items{}.id</code>. If a row has no
 * value with exactly this name, the value is read from the JSON text in the field {@code items}.
 *
 * @param array the name up to the first bracket
 * @param path the rest of the name
 */
public record ArrayPath(String name, String array, JsonPath path) {
    /** A direct-mapped cache. Entries are immutable, so a race between threads is only a miss. */
    private static final @Nullable ArrayPath[] RECENT = new ArrayPath[64];

    /** Returns null for an ordinary name. */
    public static @Nullable ArrayPath of(String name) {
        int brace = name.indexOf('{');
        int bracket = name.indexOf('[');
        int start = brace < 0 || (bracket >= 0 && bracket < brace) ? bracket : brace;
        if (start <= 0) return null;
        int slot = Math.floorMod(name.hashCode(), RECENT.length);
        ArrayPath recent = RECENT[slot];
        if (recent != null && recent.name.equals(name)) return recent;
        JsonPath path = JsonPath.tryParse(name.substring(start));
        if (path == null) return null;
        var parsed = new ArrayPath(name, name.substring(0, start), path);
        RECENT[slot] = parsed;
        return parsed;
    }

    /** Returns the field that holds the array, or the name itself if it is ordinary. */
    public static String arrayOf(String name) {
        ArrayPath path = of(name);
        return path == null ? name : path.array;
    }

    /** Returns the value of this field, given the value of the field that holds the array. */
    public @Nullable Object read(@Nullable Object arrayValue) {
        if (arrayValue == null) return null;
        return Multivalues.map(
                arrayValue, each -> each instanceof String json ? path.read(json) : null);
    }
}
