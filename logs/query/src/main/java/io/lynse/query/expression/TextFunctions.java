package io.lynse.query.expression;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;

import io.lynse.query.api.QueryException;
import io.lynse.query.budget.QueryBudget;
import io.lynse.query.budget.QueryWork;
import io.lynse.query.budget.Regexes;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.UnaryOperator;

/** The operators and functions on text. Positions and lengths count code points. */
public final class TextFunctions {
    /** Twice the size of the longest line. */
    static final int CHARS_MAX = 2 << 20;

    private static final long COMPARISONS_MAX = 1L << 31;

    /** A search reaches a checkpoint after this many comparisons. */
    private static final int UNCHECKED_COMPARISONS_MAX = 1 << 22;

    private static final int CASE_PIECE_CHARS = 256;
    private static final int CASE_CONTEXT_CHARS = 32;

    private TextFunctions() {}

    static Node compile(FunctionCall call) {
        return switch (call.function()) {
            case LEN -> call.each(TextFunctions::length);
            case LOWER -> call.each(TextFunctions::lower);
            case UPPER -> call.each(TextFunctions::upper);
            case SUBSTR -> call.withDefault(3, Long.MAX_VALUE).eachWithAll(TextFunctions::substr);
            case TRIM -> trim(call, true, true);
            case LTRIM -> trim(call, true, false);
            case RTRIM -> trim(call, false, true);
            case CONCAT -> call.strict(TextFunctions::concatenate);
            case STARTSWITH -> call.anyTexts(String::startsWith);
            case ENDSWITH -> call.anyTexts(String::endsWith);
            case CONTAINS -> call.anyTexts(TextFunctions::contains);
            case ILIKE -> call.anyTexts((text, pattern) -> like(lower(text), lower(pattern)));
            case MATCH ->
                    RegexCall.compile(
                            call,
                            (fixed, pattern) ->
                                    fixed.any(value ->
                                            Regexes.matcher(pattern, Values.text(value)).find()));
            case REPLACE ->
                    RegexCall.compile(
                            call,
                            (fixed, pattern) ->
                                    fixed.eachWithAll(all ->
                                            replace(
                                                    Values.text(all.get(0)),
                                                    pattern,
                                                    Values.text(all.get(2)))));
            case URLDECODE -> call.each(value -> decodeUrl(Values.text(value)));
            case MD5 -> call.each(value -> hash(value, "MD5"));
            case SHA1 -> call.each(value -> hash(value, "SHA-1"));
            case SHA256 -> call.each(value -> hash(value, "SHA-256"));
            case SHA512 -> call.each(value -> hash(value, "SHA-512"));
            default -> throw call.wrongFamily();
        };
    }

    /** One operand can be a multivalue. The result then has one element for each of its own. */
    private static @Nullable Object concatenate(List<Object> operands) {
        long mark = QueryWork.mark();
        Object result = "";
        for (Object value : operands) {
            Object left = result;
            Object right = Multivalues.single(value);
            if (left instanceof List && right instanceof List) return null;
            result =
                    right instanceof List
                            ? Multivalues.map(right, each -> join(left, each))
                            : Multivalues.map(left, each -> join(each, right));
            if (result == null) return null;
            QueryWork.replaceSince(mark, QueryBudget.sizeOf(result));
        }
        return result;
    }

    private static Node trim(FunctionCall call, boolean left, boolean right) {
        return call.withDefault(2, " \t")
                .each((text, chars) -> trim(Values.text(text), Values.text(chars), left, right));
    }

    private static String trim(String text, String chars, boolean left, boolean right) {
        requireSearchable(text, chars);
        int from = 0;
        int to = text.length();
        while (left && from < to && isAmong(text.codePointAt(from), chars))
            from = text.offsetByCodePoints(from, 1);
        while (right && from < to && isAmong(text.codePointBefore(to), chars))
            to = text.offsetByCodePoints(to, -1);
        return text.substring(from, to);
    }

    private static boolean isAmong(int codePoint, String chars) {
        QueryWork.count(1 + chars.length() / 8);
        return chars.indexOf(codePoint) >= 0;
    }

    private static String replace(String text, Pattern pattern, String replacement) {
        requireSearchable(text, replacement);
        var result = new StringBuilder();
        int copied = 0;
        for (Matcher match = Regexes.repeatedMatcher(pattern, text);
                match.find();
                copied = match.end()) {
            // After an empty match, RE2/J advances by one char, which can split a surrogate pair.
            boolean splitsPair =
                    match.start() < text.length()
                            && Character.isLowSurrogate(text.charAt(match.start()));
            result.append(text, copied, match.start());
            if (!splitsPair) appendReplacement(result, match, replacement);
        }
        requireWithinLimit(result.append(text, copied, text.length()).length());
        return result.toString();
    }

    /** Both \1 and $1 stand for a group, if the pattern has it. Two backslashes stand for one. */
    private static void appendReplacement(StringBuilder out, Matcher match, String replacement) {
        for (int i = 0; i < replacement.length(); i++) {
            char next = replacement.charAt(i);
            char after = i + 1 < replacement.length() ? replacement.charAt(i + 1) : ' ';
            int group = after - '0';
            boolean refers = (next == '\\' && group >= 0) || (next == '$' && group >= 1);
            if (refers && group <= Math.min(9, match.groupCount())) {
                out.append(Objects.requireNonNullElse(match.group(group), ""));
                i++;
            } else {
                out.append(next);
                if (next == '\\' && after == '\\') i++;
            }
            requireWithinLimit(out.length());
        }
    }

    /** Keeps a plus sign, and a percent sign that starts no escape. */
    private static String decodeUrl(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        int size = 0;
        for (int i = 0; i < bytes.length; i++) {
            byte next = bytes[i];
            if (next == '%'
                    && i + 2 < bytes.length
                    && HexFormat.isHexDigit(bytes[i + 1])
                    && HexFormat.isHexDigit(bytes[i + 2])) {
                int high = HexFormat.fromHexDigit(bytes[i + 1]);
                next = (byte) (high * 16 + HexFormat.fromHexDigit(bytes[i + 2]));
                i += 2;
            }
            bytes[size++] = next;
        }
        return new String(bytes, 0, size, StandardCharsets.UTF_8);
    }

    private static String hash(Object value, String algorithm) {
        try {
            byte[] bytes = Values.text(value).getBytes(StandardCharsets.UTF_8);
            return HexFormat.of().formatHex(MessageDigest.getInstance(algorithm).digest(bytes));
        } catch (NoSuchAlgorithmException missing) {
            throw new IllegalStateException("the JDK lacks " + algorithm, missing);
        }
    }

    private static @Nullable Object substr(List<Object> arguments) {
        Number start = Values.number(arguments.get(1));
        Number length = Values.number(arguments.get(2));
        if (start == null || length == null) return null;
        return substring(Values.text(arguments.getFirst()), start.longValue(), length.longValue());
    }

    static String join(Object first, Object second) {
        String left = Values.text(first);
        String right = Values.text(second);
        requireWithinLimit(left.length() + right.length());
        return left + right;
    }

    /**
     * Checks the length of a string that is being computed, and requires the memory to build it.
     */
    static void requireWithinLimit(int chars) {
        if (chars <= CHARS_MAX) {
            QueryWork.requireRoom(4L * chars);
            QueryWork.count(8);
            return;
        }
        throw new QueryException(
                QueryException.Code.QUERY_MEMORY_EXCEEDED,
                "A computed string is longer than the limit of " + CHARS_MAX + " characters.",
                "Shorten its parts with substr.");
    }

    /** A search can compare every pair of characters. */
    public static void requireSearchable(String text, String pattern) {
        if ((long) text.length() * pattern.length() <= COMPARISONS_MAX) return;
        throw new QueryException(
                QueryException.Code.QUERY_TOO_LARGE,
                "Cannot search %d characters for a pattern of %d characters: the product of the lengths exceeds %d."
                        .formatted(text.length(), pattern.length(), COMPARISONS_MAX),
                "Use a shorter pattern.");
    }

    public static boolean contains(String text, String pattern) {
        requireSearchable(text, pattern);
        return indexOf(text, pattern, 0) >= 0;
    }

    /** Is like {@link String#indexOf(String, int)}, but counts its work. */
    public static int indexOf(String text, String pattern, int from) {
        int window = Math.max(1, UNCHECKED_COMPARISONS_MAX / Math.max(1, pattern.length()));
        for (int start = from; start <= text.length() - pattern.length(); start += window) {
            int end = (int) Math.min(text.length(), (long) start + window + pattern.length());
            int found = text.indexOf(pattern, start, end);
            QueryWork.count(((found < 0 ? end : found) - start + 1L) * (1 + pattern.length() / 8));
            if (found >= 0) return found;
        }
        return -1;
    }

    static long length(Object value) {
        String text = Values.text(value);
        return text.codePointCount(0, text.length());
    }

    static String lower(Object value) {
        return convertCase(Values.text(value), text -> text.toLowerCase(Locale.ROOT));
    }

    static String upper(Object value) {
        return convertCase(Values.text(value), text -> text.toUpperCase(Locale.ROOT));
    }

    /**
     * The JDK takes quadratic time for many letters such as the sharp s, so long text is converted
     * in pieces. Each piece is converted with its neighbors, on which the form of a sigma depends.
     */
    private static String convertCase(String text, UnaryOperator<String> convert) {
        if (CaseFolding.isAscii(text)) return convert.apply(text);
        var result = new StringBuilder();
        for (int from = 0; from < text.length(); ) {
            int to = codePointStart(text, from + CASE_PIECE_CHARS);
            String before = text.substring(codePointStart(text, from - CASE_CONTEXT_CHARS), from);
            String after = text.substring(to, codePointStart(text, to + CASE_CONTEXT_CHARS));
            String all = convert.apply(before + text.substring(from, to) + after);
            result.append(
                    all,
                    convert.apply(before).length(),
                    all.length() - convert.apply(after).length());
            QueryWork.count((long) QueryWork.ITEM_STEPS * (to - from));
            QueryWork.requireRoom(4L * result.length());
            from = to;
        }
        return result.toString();
    }

    /** Returns the nearest index in the text that does not split a surrogate pair. */
    private static int codePointStart(String text, int index) {
        if (index <= 0 || index >= text.length()) return Math.clamp(index, 0, text.length());
        return Character.isLowSurrogate(text.charAt(index)) ? index - 1 : index;
    }

    /** A start of 1 or 0 is the first character. A negative start counts from the end. */
    static String substring(String text, long start, long length) {
        int size = text.codePointCount(0, text.length());
        int first = Math.clamp(start < 0 ? size + start : start - 1, 0, size);
        int from = text.offsetByCodePoints(0, first);
        return text.substring(
                from, text.offsetByCodePoints(from, Math.clamp(length, 0, size - first)));
    }

    /** After a mismatch, only the last {@code %} is retried, so the cost is at most quadratic. */
    static boolean like(String text, String pattern) {
        requireSearchable(text, pattern);
        int at = 0;
        int next = 0;
        int retryAt = 0;
        int retryNext = -1;
        while (at < text.length()) {
            int expected = next < pattern.length() ? pattern.codePointAt(next) : -1;
            int actual = text.codePointAt(at);
            if (expected == '%') {
                retryNext = ++next;
                retryAt = at;
            } else if (expected == '_' || expected == actual) {
                at += Character.charCount(actual);
                next += Character.charCount(expected);
            } else if (retryNext >= 0) {
                QueryWork.count(1 + at - retryAt);
                retryAt += Character.charCount(text.codePointAt(retryAt));
                at = retryAt;
                next = retryNext;
            } else {
                return false;
            }
        }
        while (next < pattern.length() && pattern.charAt(next) == '%') next++;
        return next == pattern.length();
    }
}
