package io.lynse.query.command;

import io.lynse.events.model.LogEvent;
import io.lynse.query.format.CleanKeys;
import io.lynse.query.format.KeyValueFormat;
import io.lynse.query.format.LogFormat;
import io.lynse.query.format.StructuredFormat;
import io.lynse.query.stage.Stage;
import io.lynse.query.syntax.Arguments;
import io.lynse.query.syntax.Word;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

/** The syntax of {@code unpack_FORMAT} and {@code extract}, which compile to {@link Parse}. */
final class Unpack {
    static final String PREFIX = "unpack_";

    private final Arguments arguments;
    private final String format;
    private final Map<String, Word> options = new HashMap<>();
    private List<String> only = List.of();
    private boolean keepsValues;

    private Unpack(Arguments arguments) {
        this.arguments = arguments;
        format = arguments.command().substring(PREFIX.length());
    }

    static List<Stage> parse(Arguments arguments) {
        var command = new Unpack(arguments);
        while (!arguments.atEnd()) command.readOption();
        Word field = command.options.get("field");
        Word prefix = command.options.get("prefix");
        return List.of(
                new Parse(
                        command.format(),
                        field == null ? LogEvent.RAW : field.field(),
                        prefix == null ? "" : prefix.text(),
                        command.only,
                        command.keepsValues));
    }

    /** LynxDB documents an equals sign after each name, and its parser omits most of them. */
    private void readOption() {
        String name = arguments.here().text().toLowerCase(Locale.ROOT);
        if (format.equals("pattern") && arguments.atSymbol('"')) {
            put("pattern", arguments.string());
        } else if (arguments.keyword("keep_original")) {
            keepsValues = !arguments.symbol("=") || arguments.word().bool();
        } else if (only.isEmpty() && arguments.keyword("fields")) {
            only = arguments.symbol("=") ? commaSeparated() : Parse.namesInParentheses(arguments);
        } else if (arguments.keyword("from", "field", "prefix")
                || arguments.keyword(formatOptions())) {
            arguments.symbol("=");
            put(name.equals("from") ? "field" : name, arguments.word());
        } else {
            throw arguments.unexpected();
        }
    }

    private String[] formatOptions() {
        return switch (format) {
            case "kv" -> new String[] {"delim", "assign", "quote"};
            case "w3c" -> new String[] {"header"};
            case "pattern" -> new String[] {"pattern"};
            default -> new String[0];
        };
    }

    private void put(String name, Word value) {
        if (options.put(name, value) != null)
            throw value.invalid("the option " + name + " is given twice", "Remove one.");
    }

    private List<String> commaSeparated() {
        var names = new ArrayList<String>();
        do {
            for (String name : arguments.field().split(",", -1)) names.add(name.strip());
        } while (arguments.symbol(","));
        return List.copyOf(names);
    }

    private LogFormat format() {
        return switch (format) {
            case "kv" ->
                    new KeyValueFormat(
                            character("delim", KeyValueFormat.LOGFMT.delimiters()),
                            character("assign", "="),
                            character("quote", "\"").charAt(0));
            case "w3c" ->
                    Parse.w3c(
                            required(
                                    "header",
                                    "Add header=\"...\" with the #Fields line of the log, which is"
                                            + " a separate event."));
            case "pattern" ->
                    Parse.pattern(
                            required(
                                    "pattern",
                                    "Example: unpack_pattern \"%{user} took %{ms:int}\""));
            default -> Objects.requireNonNull(Parse.FORMATS.get(format));
        };
    }

    private Word required(String name, String suggestion) {
        Word value = options.get(name);
        if (value == null) throw arguments.invalid("the " + name + " is missing", suggestion);
        return value;
    }

    private String character(String name, String defaultValue) {
        Word value = options.get(name);
        if (value == null) return defaultValue;
        String text = withControls(value.text());
        if (text.length() != 1)
            throw value.invalid(
                    name + " must be one character", "For several delimiters, use extract.");
        return text;
    }

    /** Decodes the escapes for tabs and line breaks, which a string of a query keeps. */
    static String withControls(String text) {
        return text.replace("\\t", "\t").replace("\\n", "\n").replace("\\r", "\r");
    }

    /** Parses {@code extract}, in which each character of an option is a delimiter. */
    static List<Stage> parseExtract(Arguments arguments) {
        arguments.options("pairdelim", "kvdelim", "clean_keys");
        LogFormat pairs = StructuredFormat.PAIRS;
        if (arguments.option("pairdelim") != null || arguments.option("kvdelim") != null) {
            pairs =
                    new KeyValueFormat(
                            withControls(
                                    arguments.option(
                                            "pairdelim", KeyValueFormat.LOGFMT.delimiters())),
                            withControls(arguments.option("kvdelim", "=")),
                            '"',
                            false);
        }
        return List.of(
                new Parse(
                        arguments.option("clean_keys", true) ? new CleanKeys(pairs) : pairs,
                        LogEvent.RAW));
    }
}
