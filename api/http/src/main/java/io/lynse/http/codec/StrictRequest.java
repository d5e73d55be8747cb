package io.lynse.http.codec;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;

/**
 * The parts that a request may have if it deletes or overwrites data. Any other part could be a
 * misspelled condition or dry run, so ignoring it could widen the deletion.
 *
 * @param members the members of the JSON body
 * @param conditions the optional members that limit the deletion. They cannot be null or blank.
 * @param parameters the parameters of the URL
 */
public record StrictRequest(
        List<String> members, List<String> conditions, List<String> parameters) {
    private static final int QUOTED_CHARS_MAX = 100;
    private static final int EMPTY_BODY_BYTES_MAX = 16;

    /** A client can add the read options to every request. They have no effect on a write. */
    private static final Set<String> READ_OPTIONS = Set.of("consistency", "read_from");

    public StrictRequest {
        members = List.copyOf(members);
        conditions = List.copyOf(conditions);
        parameters = List.copyOf(parameters);
        if (!members.containsAll(conditions))
            throw new IllegalArgumentException(conditions + " are not all among " + members);
    }

    public static StrictRequest ofMembers(String... members) {
        return new StrictRequest(List.of(members), List.of(), List.of());
    }

    public static StrictRequest ofParameters(String... parameters) {
        return new StrictRequest(List.of(), List.of(), List.of(parameters));
    }

    /** Rejects a query string with an unknown or repeated parameter. */
    public void checkQuery(@Nullable String query) {
        if (query == null) return;
        var given = new QueryParameters(query);
        for (String name : given.names()) {
            if (parameters.contains(name) || READ_OPTIONS.contains(name)) continue;
            throw PlainTextRejection.query(unknown("parameter", name, parameters));
        }
        String repeated = given.repeatedName();
        if (repeated != null)
            throw PlainTextRejection.query("duplicate parameter `" + repeated + "`");
    }

    /** Rejects a body, except for the empty object that some HTTP libraries always send. */
    public static void requireNoBody(InputStream body) throws IOException {
        byte[] start = body.readNBytes(EMPTY_BODY_BYTES_MAX + 1);
        String text = new String(start, StandardCharsets.UTF_8).strip();
        if (start.length <= EMPTY_BODY_BYTES_MAX && (text.isEmpty() || text.equals("{}"))) return;
        throw new PlainTextRejection(
                400, "This request takes no body, so a body cannot limit it. Remove the body.");
    }

    /** Returns why a member of the body is refused, or null if it is accepted. */
    @Nullable String violation(String member, boolean isRepeated, boolean isNullOrBlank) {
        if (!members.contains(member) && !READ_OPTIONS.contains(member))
            return unknown("field", member, members);
        if (isRepeated) return "duplicate field `" + member + "`";
        return isNullOrBlank && conditions.contains(member)
                ? member + ": the value is null or blank; send a value, or omit the field"
                : null;
    }

    private static String unknown(String kind, String name, List<String> known) {
        String quoted =
                name.length() <= QUOTED_CHARS_MAX
                        ? name
                        : name.substring(0, QUOTED_CHARS_MAX) + "...";
        return "unknown %s `%s`, expected %s"
                .formatted(
                        kind,
                        quoted,
                        known.isEmpty() ? "none" : "one of `" + String.join("`, `", known) + "`");
    }
}
