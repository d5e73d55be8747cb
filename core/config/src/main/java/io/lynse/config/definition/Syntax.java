package io.lynse.config.definition;

import io.lynse.text.Quantities;

import org.jspecify.annotations.Nullable;
import org.springframework.util.unit.DataSize;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/** How a value is written in a flag, a variable or a file. */
public enum Syntax {
    /** Selects the syntax by the type of the record component. */
    OF_TYPE(String.class, ""),
    TEXT(String.class, "TEXT"),
    /** Texts that are separated by commas. */
    LIST(List.class, "TEXT"),
    PATH(Path.class, "FILE"),
    INT(Integer.class, "N"),
    LONG(Long.class, "N"),
    /** A flag without a value. */
    SWITCH(boolean.class, ""),
    /** A switch that also has the form {@code --no-NAME}. */
    NEGATABLE(boolean.class, ""),
    /** A flag that takes {@code true} or {@code false}. */
    BOOLEAN(boolean.class, "BOOL"),
    /** A switch that may be followed by {@code true} or {@code false}. */
    OPTIONAL_BOOLEAN(boolean.class, "BOOLEAN"),
    /** A size such as {@code 512mb}. */
    SIZE(String.class, "SIZE"),
    /** A positive duration such as {@code 1h30m}. */
    DURATION(String.class, "DURATION"),
    /** A number of MiB. Write its default with the unit {@code MB}. */
    MEGABYTES(Integer.class, "MB"),
    /** A number of seconds, which can be fractional. Write its default with the unit {@code s}. */
    SECONDS(Double.class, "SECS"),
    /** A number of milliseconds. Write its default with the unit {@code ms}. */
    MILLIS(Integer.class, "MS"),
    URL(String.class, "URL"),
    /** {@code HOST:PORT}, {@code :PORT} for all interfaces, or {@code PORT} for localhost. */
    LISTEN(String.class, "HOST:PORT"),
    LISTEN_OR_OFF(String.class, "HOST:PORT"),
    /** The cluster port of a node, as {@code HOST} or {@code HOST:PORT}. */
    ADDRESS(String.class, "HOST[:PORT]"),
    /** A list of distinct cluster ports. */
    SEEDS(String.class, "HOST[:PORT]"),
    ROLES(String.class, "ROLE"),
    /** The name of a node or a zone. */
    NAME(String.class, "NAME");

    /** The type to which picocli converts the value of a flag. */
    public final Class<?> flagType;

    final String label;

    Syntax(Class<?> flagType, String label) {
        this.flagType = flagType;
        this.label = label;
    }

    static Syntax of(Class<?> type, @Nullable String defaultValue) {
        if (type == boolean.class) return "true".equals(defaultValue) ? BOOLEAN : SWITCH;
        if (type == int.class || type == Integer.class) return INT;
        if (type == long.class || type == Long.class) return LONG;
        if (type == Duration.class) return DURATION;
        if (type == DataSize.class) return SIZE;
        if (type == Path.class) return PATH;
        if (type == List.class) return LIST;
        if (type == String.class) return TEXT;
        throw new IllegalArgumentException("a setting of " + type + " must name its syntax");
    }

    public boolean isList() {
        return this == LIST || this == SEEDS || this == ROLES;
    }

    /**
     * Returns the value for a record component, or null if the text turns the setting off.
     *
     * @throws IllegalArgumentException if the text is invalid; the message states the expected form
     */
    @Nullable Object parse(String text) {
        return switch (this) {
            case OF_TYPE, TEXT, URL -> text;
            case LIST -> List.of(text.split(",", -1));
            case PATH -> Path.of(text);
            case INT -> Integer.valueOf(text);
            case LONG -> Long.valueOf(text);
            case SWITCH, NEGATABLE, BOOLEAN, OPTIONAL_BOOLEAN -> Boolean.valueOf(text);
            case SIZE -> DataSize.ofBytes(Quantities.bytes(text));
            case DURATION -> Quantities.lenientDuration(text);
            case MEGABYTES -> DataSize.ofMegabytes(Long.parseLong(text));
            case SECONDS -> Duration.ofMillis(Math.round(ValueSyntax.seconds(text) * 1000));
            case MILLIS -> Duration.ofMillis(Long.parseLong(text));
            case LISTEN -> HostPort.parseListen(text.matches("\\d+") ? "localhost:" + text : text);
            case LISTEN_OR_OFF ->
                    text.matches("off|false") ? null : HostPort.parseListen(text).toString();
            case ADDRESS -> ValueSyntax.address(text);
            case SEEDS -> ValueSyntax.seeds(text);
            case ROLES -> ValueSyntax.roles(text);
            case NAME -> ValueSyntax.name(text);
        };
    }

    /** Converts a default from Spring's notation to this syntax. */
    String fromSpring(String text) {
        return switch (this) {
            case MEGABYTES, SECONDS, MILLIS -> text.replaceFirst("(MB|m?s)$", "");
            case SIZE -> text.toLowerCase(Locale.ROOT);
            default -> text;
        };
    }

    /** Converts a parsed value to the value of a Spring property. */
    public Object toSpring(Object value) {
        return switch (value) {
            case Duration duration -> duration.toMillis() + "ms";
            case DataSize size ->
                    this == MEGABYTES ? size.toMegabytes() + "MB" : size.toBytes() + "B";
            case Path path -> path.toString();
            default -> value;
        };
    }
}
