package io.lynse.query.pattern;

import java.util.List;
import java.util.Locale;

/**
 * Finds the end of a line's header: the time, host, level, thread and logger before the message.
 * Unrelated lines share most of a header, so a comparison that included it would merge them.
 */
final class Header {
    private static final int TOKENS_MAX = 14;

    /** A header can have this many plain words, such as a host, before its level or tag. */
    private static final int WORDS_MAX = 3;

    private Header() {}

    /** Returns the number of tokens in the header. The rest has at least one word. */
    static int length(List<String> tokens) {
        int lastWord = tokens.size() - 1;
        while (lastWord > 0 && !Words.hasLetter(tokens.get(lastWord))) lastWord--;
        int limit = Math.min(lastWord, 2 * TOKENS_MAX);
        int start = afterLevelOrTag(tokens, Math.min(limit, TOKENS_MAX));
        if (start == 0 && !startsWithTime(tokens)) return 0;
        boolean named =
                start > 0 && !Words.isLevel(tokens.get(start - 1)) && isTag(tokens.get(start - 1));
        int at = start;
        while (at < limit) {
            String token = tokens.get(at);
            int close = token.startsWith("[") ? closingBracket(tokens, at, limit) : -1;
            if (close >= 0) {
                at = close + 1;
            } else if (!Words.hasLetter(token)) {
                at++;
            } else if (!named && start > 0 && isLogger(token) && at + 1 < lastWord) {
                named = true;
                at++;
            } else {
                break;
            }
        }
        return at;
    }

    private static boolean startsWithTime(List<String> tokens) {
        return !tokens.isEmpty() && Words.isVariable(tokens.getFirst());
    }

    /** Returns the position after a level or a syslog tag, or 0 if the line has neither. */
    private static int afterLevelOrTag(List<String> tokens, int limit) {
        int words = 0;
        int values = 0;
        for (int i = 0; i < limit && words <= WORDS_MAX; i++) {
            String token = tokens.get(i);
            boolean marked =
                    !Character.isLetter(token.charAt(0))
                            || token.equals(token.toUpperCase(Locale.ROOT));
            if (Words.isLevel(token) && (words == 0 ? marked || values > 0 : marked && values > 0))
                return i + 1;
            // Android and glog write the level as one letter.
            if (words == 0 && values > 1 && token.length() == 1 && "VDIWEF".contains(token))
                return i + 1;
            if (values > 2 && words < WORDS_MAX && isTag(token)) return i + 1;
            if (Words.isVariable(token)) {
                values++;
            } else if (Words.hasLetter(token)) {
                if (values == 0) return 0;
                words++;
            }
        }
        return 0;
    }

    private static boolean isTag(String token) {
        return token.endsWith(":") && !Words.isAnchor(token);
    }

    private static boolean isLogger(String token) {
        return isTag(token)
                || (Words.core(token).contains(".")
                        && !Words.isAnchor(token)
                        && !token.contains("("));
    }

    private static int closingBracket(List<String> tokens, int from, int limit) {
        for (int i = from; i < limit; i++) {
            if (tokens.get(i).contains("]")) return i;
        }
        return -1;
    }
}
