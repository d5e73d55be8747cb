package io.lynse.query.format;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;

import io.lynse.query.budget.Regexes;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * A format that is given as literal text with the placeholders {@code %{name}} and {@code
 * %{name:type}}. The pattern can match any part of a text.
 *
 * @param regex has one group for each field
 * @param numeric the fields whose values are numbers
 */
public record PatternFormat(Pattern regex, List<String> fields, Set<String> numeric)
        implements LogFormat {
    private static final int CHARS_MAX = 2_000;
    private static final Map<String, String> TYPES =
            Map.of(
                    "string",
                    "\\S+",
                    "int",
                    "-?\\d+",
                    "float",
                    "-?\\d+\\.?\\d*",
                    "timestamp",
                    ".+?",
                    "rest",
                    ".*");

    public PatternFormat {
        fields = List.copyOf(fields);
        numeric = Set.copyOf(numeric);
    }

    /** Compiles a pattern. Throws IllegalArgumentException with the reason if it is invalid. */
    public static PatternFormat of(String pattern) {
        if (pattern.length() > CHARS_MAX)
            throw new IllegalArgumentException(
                    "the pattern has more than " + CHARS_MAX + " characters");
        var regex = new StringBuilder();
        var fields = new ArrayList<String>();
        var numeric = new HashSet<String>();
        int at = 0;
        for (int open = pattern.indexOf("%{"); open >= 0; open = pattern.indexOf("%{", at)) {
            int close = pattern.indexOf('}', open);
            if (close < 0) throw new IllegalArgumentException("a placeholder has no closing brace");
            String[] parts = pattern.substring(open + 2, close).split(":", 2);
            String type = parts.length == 1 ? "string" : parts[1];
            if (parts[0].isEmpty()) throw new IllegalArgumentException("a placeholder has no name");
            if (!TYPES.containsKey(type))
                throw new IllegalArgumentException("unknown placeholder type '" + type + "'");
            fields.add(parts[0]);
            if (type.equals("int") || type.equals("float")) numeric.add(parts[0]);
            regex.append(Pattern.quote(pattern.substring(at, open)));
            at = close + 1;
            // At the end of the pattern, a lazy group would match only one character.
            boolean endsPattern = at == pattern.length() && type.equals("timestamp");
            regex.append('(').append(endsPattern ? ".+" : TYPES.get(type)).append(')');
        }
        if (fields.isEmpty()) throw new IllegalArgumentException("the pattern has no placeholder");
        regex.append(Pattern.quote(pattern.substring(at)));
        return new PatternFormat(Regexes.compile(regex.toString()), fields, numeric);
    }

    @Override
    public void read(String text, BiConsumer<String, Object> consumer) {
        Matcher match = Regexes.matcher(regex, text);
        if (!match.find()) return;
        for (int i = 0; i < fields.size(); i++) {
            String value = Objects.requireNonNull(match.group(i + 1));
            consumer.accept(
                    fields.get(i), numeric.contains(fields.get(i)) ? Fields.number(value) : value);
        }
    }
}
