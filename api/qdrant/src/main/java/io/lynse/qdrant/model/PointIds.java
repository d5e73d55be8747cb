package io.lynse.qdrant.model;

import io.lynse.model.row.RowId;
import io.qdrant.client.grpc.Common.PointId;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * Converts between point ids and row ids, and preserves Qdrant's order: numbers, then UUIDs.
 *
 * <p>A UUID is stored as canonical lower-case text. An integer row id ends at 2^63, so a larger
 * number is stored as {@code #} and 20 digits, which sorts after all integers and before all UUIDs.
 */
public final class PointIds {
    private static final String HEX = "\\p{XDigit}";
    private static final String HYPHENATED = HEX + "{8}(?:-" + HEX + "{4}){3}-" + HEX + "{12}";
    private static final Pattern UUID_FORMS =
            Pattern.compile(
                    HYPHENATED
                            + "|"
                            + HEX
                            + "{32}|urn:uuid:"
                            + HYPHENATED
                            + "|\\{"
                            + HYPHENATED
                            + "\\}");
    private static final Pattern LARGE_NUMBER = Pattern.compile("#[0-9]{20}");
    private static final String LARGE_MIN = large(Long.MIN_VALUE);
    private static final String LARGE_MAX = large(-1);

    private PointIds() {}

    /**
     * Returns the row id of a point. In a collection that was created through the native API, any
     * string is an id, and is used unchanged.
     */
    public static RowId toRowId(PointId id, Schema schema) {
        return switch (id.getPointIdOptionsCase()) {
            case NUM -> id.getNum() >= 0 ? RowId.of(id.getNum()) : RowId.of(large(id.getNum()));
            case UUID ->
                    RowId.of(
                            schema.isNative() && !id.getUuid().isEmpty()
                                    ? id.getUuid()
                                    : canonical(id.getUuid()));
            case POINTIDOPTIONS_NOT_SET ->
                    throw QdrantErrors.wrongInput("id: a point ID is missing");
        };
    }

    /** Returns the distinct row ids of points, in the order of their first occurrence. */
    public static List<RowId> toRowIds(List<PointId> ids, Schema schema) {
        return ids.stream().map(id -> toRowId(id, schema)).distinct().toList();
    }

    /** Returns the row id that a payload's integer or string names, or null if it is not an id. */
    public static @Nullable RowId ofPayloadValue(Object value, Schema schema) {
        if (value instanceof Long number) return number < 0 ? null : RowId.of(number);
        String text = value.toString();
        boolean isId = schema.isNative() ? !text.isEmpty() : UUID_FORMS.matcher(text).matches();
        return isId ? toRowId(PointId.newBuilder().setUuid(text).build(), schema) : null;
    }

    /** Returns whether a text is a UUID in the form in which it is stored. */
    public static boolean isCanonicalUuid(String text) {
        return UUID_FORMS.matcher(text).matches() && canonical(text).equals(text);
    }

    public static PointId toPointId(RowId id) {
        PointId.Builder point = PointId.newBuilder();
        return switch (id) {
            case RowId.IntId(long value) -> point.setNum(value).build();
            case RowId.TextId(String text) ->
                    (isLarge(text)
                                    ? point.setNum(Long.parseUnsignedLong(text.substring(1)))
                                    : point.setUuid(text))
                            .build();
        };
    }

    /** Returns an id as the client wrote it, for messages. */
    static String toText(RowId id) {
        PointId point = toPointId(id);
        return point.hasNum() ? Long.toUnsignedString(point.getNum()) : point.getUuid();
    }

    /** Returns a UUID in lower case with hyphens, or null if the text is not a UUID. */
    public static @Nullable String uuidOrNull(String text) {
        return UUID_FORMS.matcher(text).matches() ? canonical(text) : null;
    }

    private static String large(long unsigned) {
        String digits = Long.toUnsignedString(unsigned);
        return "#" + "0".repeat(20 - digits.length()) + digits;
    }

    private static boolean isLarge(String text) {
        return text.charAt(0) == '#'
                && LARGE_NUMBER.matcher(text).matches()
                && text.compareTo(LARGE_MIN) >= 0
                && text.compareTo(LARGE_MAX) <= 0;
    }

    private static String canonical(String text) {
        if (!UUID_FORMS.matcher(text).matches()) {
            throw QdrantErrors.wrongInput(
                    "id: value "
                            + (text.length() > 100 ? text.substring(0, 100) + "..." : text)
                            + " is not a valid point ID, valid values are either an unsigned"
                            + " integer or a UUID");
        }
        String lower = text.toLowerCase(Locale.ROOT);
        return switch (lower.length()) {
            case 32 ->
                    String.join(
                            "-",
                            lower.substring(0, 8),
                            lower.substring(8, 12),
                            lower.substring(12, 16),
                            lower.substring(16, 20),
                            lower.substring(20));
            case 38 -> lower.substring(1, 37);
            default -> lower.substring(lower.length() - 36);
        };
    }
}
