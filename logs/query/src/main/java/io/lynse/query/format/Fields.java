package io.lynse.query.format;

import io.lynse.query.syntax.DecimalText;

import org.jspecify.annotations.Nullable;

import java.util.function.BiConsumer;
import java.util.regex.Pattern;

/** Converts the parts of a line to fields. */
final class Fields {
    private static final Pattern PLAIN_NUMBER =
            Pattern.compile("0(?:\\.\\d++)?+|-?+[1-9]\\d*+(?:\\.\\d++)?+|-0\\.\\d++");

    private Fields() {}

    /**
     * Returns a number or a boolean if the text spells one, and otherwise the text. Text such as
     * {@code 007} and {@code 12e45} stays a string, because it is usually an id.
     */
    static Object typed(String text) {
        if (text.equalsIgnoreCase("true")) return true;
        if (text.equalsIgnoreCase("false")) return false;
        return PLAIN_NUMBER.matcher(text).matches() ? number(text) : text;
    }

    /** Returns a Long or a Double, or the text if it spells neither. */
    static Object number(String text) {
        Number number = DecimalText.parse(text);
        return number instanceof Long || number instanceof Double ? number : text;
    }

    /** Sets a string field, unless the text is absent or empty. */
    static void putText(BiConsumer<String, Object> fields, String name, @Nullable String text) {
        if (text != null && !text.isEmpty()) fields.accept(name, text);
    }

    /** Sets a numeric field, unless the text is absent or empty. */
    static void putNumber(BiConsumer<String, Object> fields, String name, @Nullable String text) {
        if (text != null && !text.isEmpty()) fields.accept(name, number(text));
    }

    /** Servers also log invalid requests, whose URI can contain spaces or be absent. */
    static void putRequest(BiConsumer<String, Object> fields, String request) {
        int first = request.indexOf(' ');
        if (first < 0) return;
        int last = request.lastIndexOf(' ');
        fields.accept("method", request.substring(0, first));
        fields.accept("uri", request.substring(first + 1, last > first ? last : request.length()));
        if (last > first) fields.accept("protocol", request.substring(last + 1));
    }

    /** Sets {@code client_ip} and {@code client_port}. The port follows the last colon. */
    static void putClient(BiConsumer<String, Object> fields, String address) {
        int colon = address.lastIndexOf(':');
        putText(fields, "client_ip", colon < 0 ? address : address.substring(0, colon));
        if (colon >= 0) putNumber(fields, "client_port", address.substring(colon + 1));
    }

    /** Returns the position of the next separator, or the length of the text. */
    static int endOfPart(String text, String separator, int from) {
        int end = text.indexOf(separator, from);
        return end < 0 ? text.length() : end;
    }
}
