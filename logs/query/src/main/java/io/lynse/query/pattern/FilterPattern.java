package io.lynse.query.pattern;

import io.lynse.query.budget.QueryWork;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A pattern for LogQL's {@code |>} filter. That filter matches a whole line, but a {@link LineMask}
 * omits spacing and the JSON around a message. The words of a pattern are therefore located in the
 * line, and the text between them becomes punctuation and {@code <_>}.
 *
 * <p>Every operation only replaces text with a wildcard. The result therefore matches each line
 * from which it was derived.
 *
 * @param gaps the text before each word and after the last one, with at most one wildcard each
 */
public record FilterPattern(List<String> words, List<String> gaps) {
    /** Stands for one or more characters. It is neither part of a word nor punctuation. */
    private static final String WILDCARD = "\0";

    /** Angle brackets could form a capture, and clients put a pattern into backticks. */
    private static final String PUNCTUATION = " !\"#$%&'()*+,-./:;=?@[\\]^{|}~";

    private static final int GAP_CHARS_MAX = 8;

    /** The punctuation that stays beside a wildcard between words, and at an end of the line. */
    private static final int INNER_CHARS_MAX = 3;

    private static final int OUTER_CHARS_MAX = 2;

    /** The first of the scripts that have no spaces between words. */
    private static final char UNSPACED_SCRIPTS = 0x0E00;

    private record Word(int start, int end) {}

    public FilterPattern {
        words = List.copyOf(words);
        gaps = List.copyOf(gaps);
    }

    /**
     * Returns a filter that matches the text. The time is linear in the length of the text.
     *
     * @param pattern a mask or a pattern, which has the words to keep
     * @param text a line, or an {@linkplain #encode encoded} filter
     */
    public static FilterPattern of(String pattern, String text) {
        QueryWork.count(QueryWork.ITEM_STEPS + 4L * text.length());
        var wanted = new ArrayList<String>();
        for (Word word = next(pattern, 0); word != null; word = next(pattern, word.end))
            wanted.add(pattern.substring(word.start, word.end));
        List<Word> found = findInOrder(wanted, text);
        var words = new ArrayList<String>();
        var gaps = new ArrayList<String>();
        int end = 0;
        for (Word word : found == null ? findInAnyOrder(wanted, text) : found) {
            gaps.add(gap(text, end, word.start));
            words.add(text.substring(word.start, word.end));
            end = word.end;
        }
        gaps.add(gap(text, end, text.length()));
        return new FilterPattern(words, gaps);
    }

    /** Returns a value that is equal for the filters that {@link #merge} can combine. */
    public Object mergeKey() {
        // A wildcard cannot match empty text.
        return List.of(words, gaps.stream().map(String::isEmpty).toList());
    }

    /** Returns a filter that matches the lines of both filters, which have equal merge keys. */
    public FilterPattern merge(FilterPattern other) {
        var merged = new ArrayList<String>();
        for (int i = 0; i < gaps.size(); i++) merged.add(common(gaps.get(i), other.gaps.get(i)));
        return new FilterPattern(words, merged);
    }

    /** Returns a text without line breaks, which {@link #of} accepts in place of a line. */
    public String encode() {
        var text = new StringBuilder(gaps.getFirst());
        for (int i = 0; i < words.size(); i++) text.append(words.get(i)).append(gaps.get(i + 1));
        return text.toString();
    }

    /** Returns the filter in LogQL's syntax. */
    public String text() {
        return encode().replace(WILDCARD, "<_>");
    }

    /** Returns null if the text does not have all the words in this order. */
    private static @Nullable List<Word> findInOrder(List<String> wanted, String text) {
        int end = 0;
        for (String name : wanted) {
            Word word = next(text, end);
            while (word != null && !spells(text, word, name)) word = next(text, word.end);
            if (word == null) return null;
            end = word.end;
        }
        // The search back from the last word skips equal words before the message, such as keys.
        var found = new ArrayList<Word>();
        for (String name : wanted.reversed()) {
            Word word = previous(text, end);
            while (!spells(text, word, name)) word = previous(text, word.start);
            found.add(word);
            end = word.start;
        }
        return found.reversed();
    }

    /** A mask has the members of a JSON object in the order of their names. */
    private static List<Word> findInAnyOrder(List<String> wanted, String text) {
        Map<String, Integer> missing = new HashMap<>();
        wanted.forEach(name -> missing.merge(name, 1, Integer::sum));
        var found = new ArrayList<Word>();
        for (Word word = next(text, 0);
                word != null && found.size() < wanted.size();
                word = next(text, word.end)) {
            String name = text.substring(word.start, word.end);
            int count = missing.getOrDefault(name, 0);
            if (count == 0) continue;
            missing.put(name, count - 1);
            found.add(word);
        }
        return found;
    }

    private static boolean spells(String text, Word word, String name) {
        return word.end - word.start == name.length() && text.startsWith(name, word.start);
    }

    private static @Nullable Word next(String text, int from) {
        int start = from;
        while (start < text.length() && kind(text.charAt(start)) == 0) start++;
        if (start == text.length()) return null;
        int kind = kind(text.charAt(start));
        int end = start + 1;
        while (end < text.length() && kind(text.charAt(end)) == kind) end++;
        return new Word(start, end);
    }

    /** Returns the last word before a position. There must be one. */
    private static Word previous(String text, int before) {
        int end = before;
        while (kind(text.charAt(end - 1)) == 0) end--;
        int kind = kind(text.charAt(end - 1));
        int start = end - 1;
        while (start > 0 && kind(text.charAt(start - 1)) == kind) start--;
        return new Word(start, end);
    }

    /** A word is a run of characters of one kind. The characters between words have the kind 0. */
    private static int kind(char character) {
        if (character != '_' && !Character.isLetterOrDigit(character)) return 0;
        return character < UNSPACED_SCRIPTS ? 1 : 2;
    }

    private static boolean isPunctuation(char character) {
        return PUNCTUATION.indexOf(character) >= 0;
    }

    /** Keeps a short run of punctuation, or else the punctuation next to the words. */
    private static String gap(String text, int start, int end) {
        int length = end - start;
        int leading = 0;
        while (leading < Math.min(length, GAP_CHARS_MAX)
                && isPunctuation(text.charAt(start + leading))) leading++;
        if (leading == length) return text.substring(start, end);
        int keptMax = start == 0 || end == text.length() ? OUTER_CHARS_MAX : INNER_CHARS_MAX;
        int prefix = start == 0 ? 0 : Math.min(leading, keptMax);
        int suffix = 0;
        while (end < text.length()
                && suffix < keptMax
                && isPunctuation(text.charAt(end - suffix - 1))) suffix++;
        return text.substring(start, start + prefix) + WILDCARD + text.substring(end - suffix, end);
    }

    /** Keeps the punctuation with which both gaps start and end. */
    private static String common(String first, String second) {
        if (first.equals(second)) return first;
        int keptMax = Math.min(first.length(), second.length()) - 1;
        int prefix = 0;
        while (prefix < keptMax && isShared(first.charAt(prefix), second.charAt(prefix))) prefix++;
        int suffix = 0;
        while (prefix + suffix < keptMax
                && isShared(
                        first.charAt(first.length() - suffix - 1),
                        second.charAt(second.length() - suffix - 1))) suffix++;
        return first.substring(0, prefix) + WILDCARD + first.substring(first.length() - suffix);
    }

    private static boolean isShared(char first, char second) {
        return first == second && isPunctuation(first);
    }
}
