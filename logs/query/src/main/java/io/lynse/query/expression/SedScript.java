package io.lynse.query.expression;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;

import io.lynse.query.budget.QueryWork;
import io.lynse.query.budget.Regexes;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * A sequence of the sed commands {@code s/REGEX/REPLACEMENT/FLAGS} and {@code y/FROM/TO/}. Any
 * punctuation can replace the slash. Immutable.
 */
public final class SedScript {
    private final List<UnaryOperator<String>> commands = new ArrayList<>();

    /**
     * Throws IllegalArgumentException with the reason if the script is invalid.
     *
     * @param compiler validates and compiles a regular expression
     */
    public SedScript(String script, Function<String, Pattern> compiler) {
        int at = skipSeparators(script, 0);
        do {
            boolean hasStart =
                    at + 1 < script.length()
                            && "sy".indexOf(script.charAt(at)) >= 0
                            && "/#|,:;!@%~=_+-^".indexOf(script.charAt(at + 1)) >= 0;
            if (!hasStart)
                throw new IllegalArgumentException("a sed command must start with s/ or y/");
            char delimiter = script.charAt(at + 1);
            int middle = endOfPart(script, at + 2, delimiter);
            int last = endOfPart(script, middle + 1, delimiter);
            int end = last + 1;
            while (end < script.length() && Character.isLetterOrDigit(script.charAt(end))) end++;
            String from = script.substring(at + 2, middle);
            String to = script.substring(middle + 1, last);
            String flags = script.substring(last + 1, end);
            commands.add(
                    script.charAt(at) == 's'
                            ? substitution(from, to, flags, compiler)
                            : transliteration(from, to, flags));
            at = skipSeparators(script, end);
        } while (at < script.length());
    }

    /** Edits the text of each element. An element that does not change keeps its type. */
    public @Nullable Object apply(Object value) {
        return Multivalues.map(
                value,
                element -> {
                    String original = Values.text(element);
                    String text = original;
                    for (UnaryOperator<String> command : commands) text = command.apply(text);
                    return text.equals(original) ? element : text;
                });
    }

    private static int skipSeparators(String script, int from) {
        int at = from;
        while (at < script.length() && " \t\r\n;".indexOf(script.charAt(at)) >= 0) at++;
        return at;
    }

    private static int endOfPart(String script, int from, char delimiter) {
        int at = from;
        while (at < script.length() && script.charAt(at) != delimiter)
            at += script.charAt(at) == '\\' ? 2 : 1;
        if (at >= script.length())
            throw new IllegalArgumentException("a sed command has no closing " + delimiter);
        return at;
    }

    private static UnaryOperator<String> substitution(
            String regex, String replacement, String flags, Function<String, Pattern> compiler) {
        String number = flags.replaceAll("[giI]", "");
        if (!number.matches("(?:[1-9]\\d{0,8})?"))
            throw new IllegalArgumentException("the flags of s can be g, i and a positive number");
        Pattern pattern =
                compiler.apply(
                        flags.toLowerCase(Locale.ROOT).contains("i") ? "(?i)" + regex : regex);
        List<Object> parts = parts(replacement);
        if (parts.stream()
                .anyMatch(part -> part instanceof Integer group && group > pattern.groupCount()))
            throw new IllegalArgumentException(
                    "the replacement refers to a group that does not exist");
        int first = number.isEmpty() ? 1 : Integer.parseInt(number);
        int last = flags.contains("g") ? Integer.MAX_VALUE : first;
        return text -> substitute(text, pattern, parts, first, last);
    }

    /** Splits a replacement into strings and the numbers of groups. */
    private static List<Object> parts(String replacement) {
        var parts = new ArrayList<Object>();
        var literal = new StringBuilder();
        int at = 0;
        while (at < replacement.length()) {
            char next = replacement.charAt(at++);
            if (next != '\\') {
                literal.append(next);
                continue;
            }
            char escaped = replacement.charAt(at++);
            if (escaped >= '0' && escaped <= '9') {
                parts.add(literal.toString());
                parts.add(escaped - '0');
                literal.setLength(0);
            } else {
                int control = "nrt".indexOf(escaped);
                literal.append(control < 0 ? escaped : "\n\r\t".charAt(control));
            }
        }
        parts.add(literal.toString());
        return parts;
    }

    private static String substitute(
            String text, Pattern pattern, List<Object> parts, int first, int last) {
        var result = new StringBuilder();
        int copied = 0;
        int found = 0;
        for (Matcher match = Regexes.repeatedMatcher(pattern, text);
                found < last && match.find(); ) {
            // After an empty match, RE2/J advances by one char, which can split a surrogate pair.
            if (match.start() < text.length()
                    && Character.isLowSurrogate(text.charAt(match.start()))) continue;
            if (++found < first) continue;
            result.append(text, copied, match.start());
            for (Object part : parts) {
                result.append(
                        part instanceof Integer group
                                ? Objects.requireNonNullElse(match.group(group), "")
                                : part);
                TextFunctions.requireWithinLimit(result.length());
            }
            copied = match.end();
        }
        TextFunctions.requireWithinLimit(result.length() + text.length() - copied);
        return result.append(text, copied, text.length()).toString();
    }

    private static UnaryOperator<String> transliteration(String from, String to, String flags) {
        List<Object> sources = parts(from);
        List<Object> targets = parts(to);
        int[] keys = sources.getFirst().toString().codePoints().toArray();
        int[] values = targets.getFirst().toString().codePoints().toArray();
        if (sources.size() > 1
                || targets.size() > 1
                || keys.length != values.length
                || !flags.isEmpty())
            throw new IllegalArgumentException(
                    "y needs two lists of characters of equal length, and no flags");
        var replacements = new HashMap<Integer, Integer>();
        for (int i = 0; i < keys.length; i++) replacements.put(keys[i], values[i]);
        return text -> {
            QueryWork.count(8L * text.length());
            QueryWork.requireRoom(4L * text.length());
            var result = new StringBuilder(text.length());
            text.codePoints()
                    .forEach(each -> result.appendCodePoint(replacements.getOrDefault(each, each)));
            return result.toString();
        };
    }
}
