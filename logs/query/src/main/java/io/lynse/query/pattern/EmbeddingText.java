package io.lynse.query.pattern;

import java.util.List;
import java.util.regex.Pattern;

/** Rewrites a pattern as words, because embedding models are trained on prose. */
public final class EmbeddingText {
    private static final int CODE_POINTS_MAX = 512;

    private static final Pattern JAVA_PACKAGE =
            Pattern.compile("(?<![\\w.])(?:[a-z]++\\.){2,12}+(?=[A-Z])");
    private static final Pattern CAMEL_CASE =
            Pattern.compile("(?<=\\p{Ll})(?=\\p{Lu})|(?<=\\p{Lu})(?=\\p{Lu}\\p{Ll}{2})");
    private static final Pattern QUOTE = Pattern.compile("(?<!\\p{L})'|'(?!\\p{L})");
    private static final Pattern SEPARATORS = Pattern.compile("[^\\p{L}\\p{M}\\p{N}']++");

    private EmbeddingText() {}

    /**
     * Returns the words of the message, after the name of its program or logger. The rest of the
     * header is omitted, because it makes all patterns of a source alike. The result can be empty.
     */
    public static String of(PatternMiner.Pattern pattern) {
        List<String> tokens = LineMask.tokensOf(pattern.text());
        int start = tokens.size() - LineMask.decode(pattern.masks().getFirst()).message().size();
        if (start > 0 && tokens.get(start - 1).endsWith(":")) start--;
        String words = words(String.join(" ", tokens.subList(start, tokens.size())));
        return words.isEmpty() ? words(pattern.text()) : words;
    }

    private static String words(String text) {
        for (Pattern boundary : List.of(JAVA_PACKAGE, CAMEL_CASE, QUOTE, SEPARATORS))
            text = boundary.matcher(text).replaceAll(" ");
        int length = Math.min(CODE_POINTS_MAX, text.codePointCount(0, text.length()));
        return text.substring(0, text.offsetByCodePoints(0, length)).strip();
    }
}
