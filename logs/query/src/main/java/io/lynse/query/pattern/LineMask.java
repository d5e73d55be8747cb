package io.lynse.query.pattern;

import static io.lynse.query.pattern.Words.WILDCARD;

import io.lynse.events.model.ReadableText;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;

/**
 * The tokens of an event's text, with wildcards in place of its values. A mask depends only on that
 * text, so any node computes the same one. No token is empty or contains white space.
 *
 * <p>A JSON or logfmt event is represented by its message, and a JSON event without a message by
 * its members in the order of their names. An event of several lines is represented by its first
 * line and the first exception that a later line names.
 *
 * @param header the tokens before the message, which do not count when masks are compared
 */
public record LineMask(List<String> header, List<String> message) {
    /** Docker's JSON can hold an application's JSON, for example. */
    private static final int NESTING_MAX = 3;

    private static final int VALUE_RUN_MAX = 2;

    public LineMask {
        header = List.copyOf(header);
        message = List.copyOf(message);
    }

    /** Masks a text. The time is linear in its length. */
    public static LineMask of(String text) {
        return of(text, 0);
    }

    private static LineMask of(String original, int depth) {
        String text = ReadableText.withoutAnsi(original).strip();
        if (depth < NESTING_MAX) {
            SortedMap<String, String> members = StructuredLine.json(text);
            String message =
                    members == null
                            ? StructuredLine.logfmtMessage(text)
                            : StructuredLine.message(members);
            if (message != null) return of(message, depth + 1);
            if (members != null && !members.isEmpty()) return ofMembers(members);
        }
        int lineEnd = text.indexOf('\n');
        List<String> tokens = Tokenizer.tokens(lineEnd < 0 ? text : text.substring(0, lineEnd));
        int headerLength = Header.length(tokens);
        List<String> message =
                withShortRuns(tokens.subList(headerLength, tokens.size()), VALUE_RUN_MAX);
        String exception = lineEnd < 0 ? null : exceptionAfter(text, lineEnd);
        if (exception != null) message.addAll(List.of(Tokenizer.ELLIPSIS, exception));
        return new LineMask(withShortRuns(tokens.subList(0, headerLength), 1), message);
    }

    private static LineMask ofMembers(SortedMap<String, String> members) {
        List<String> tokens = new ArrayList<>();
        int chars = 0;
        for (Map.Entry<String, String> member : members.entrySet()) {
            if (tokens.size() == Tokenizer.TOKENS_MAX || chars > Tokenizer.CHARS_MAX) {
                tokens.add(Tokenizer.ELLIPSIS);
                break;
            }
            List<String> value = Tokenizer.tokens(member.getValue());
            String name = String.join("_", Tokenizer.tokens(member.getKey()));
            tokens.add(name + "=" + (value.size() > 1 ? WILDCARD : String.join("", value)));
            chars += tokens.getLast().length();
        }
        return new LineMask(List.of(), tokens);
    }

    /** Shortens each run of values, so that lists of different lengths have the same mask. */
    private static List<String> withShortRuns(List<String> tokens, int runMax) {
        List<String> kept = new ArrayList<>(tokens.size());
        for (int at = 0; at < tokens.size(); ) {
            int end = at;
            while (end < tokens.size() && Words.isVariable(tokens.get(end))) end++;
            if (end - at > runMax) {
                for (int i = 0; i < runMax; i++) kept.add(WILDCARD);
                at = end;
            } else {
                kept.add(tokens.get(at++));
            }
        }
        return kept;
    }

    /** Returns the exception class that starts a line after the position, as in a stack trace. */
    private static @Nullable String exceptionAfter(String text, int position) {
        for (int at = position; at >= 0; at = text.indexOf('\n', at + 1)) {
            int end = at + 1;
            while (end < text.length()
                    && end - at < 200
                    && (Character.isLetterOrDigit(text.charAt(end))
                            || "._$".indexOf(text.charAt(end)) >= 0)) end++;
            String word = text.substring(at + 1, end);
            if (Words.isException(word)) return word;
        }
        return null;
    }

    /** Returns a text that is equal for equal masks, and that {@link #decode} reads. */
    public String encode() {
        return String.join(" ", header) + "\t" + String.join(" ", message);
    }

    public static LineMask decode(String encoded) {
        int tab = encoded.indexOf('\t');
        return new LineMask(
                tokensOf(encoded.substring(0, tab)), tokensOf(encoded.substring(tab + 1)));
    }

    /** Splits the text of a pattern. */
    public static List<String> tokensOf(String tokens) {
        return tokens.isEmpty() ? List.of() : List.of(tokens.split(" "));
    }

    /**
     * Returns whether this mask fits the tokens of a pattern. Every mask fits its own pattern, and
     * can also fit a more general one.
     */
    public boolean fits(List<String> tokens) {
        int headerLength = tokens.size() - message.size();
        if (headerLength < 0) return false;
        for (int i = 0; i < message.size(); i++) {
            String general = tokens.get(headerLength + i);
            String token = message.get(i);
            if (!Template.covers(general, token)
                    || (!general.equals(token) && Words.isAnchor(token))) return false;
        }
        return Template.coversHeader(tokens.subList(0, headerLength), header);
    }
}
