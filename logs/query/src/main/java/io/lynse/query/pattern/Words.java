package io.lynse.query.pattern;

import java.util.Locale;
import java.util.Set;

/** Classifies the tokens of a mask. The word lists are English. */
final class Words {
    static final String WILDCARD = "<*>";

    private static final int VERB_CHARS_MIN = 6;
    private static final Set<String> LEVELS =
            set(
                    """
                    trace debug verbose info information notice warn warning error err severe \
                    crit critical alert emerg fatal panic trc dbg inf wrn ftl\
                    """);
    private static final Set<String> OUTCOMES =
            set(
                    """
                    not no cannot unable error errors failure fail success successful \
                    successfully invalid timeout start stop begin end open close up down on off \
                    enable disable add added remove create delete read write send sent receive \
                    lost found hit miss login logout in out from to for with by is was\
                    """);
    private static final Set<String> CALENDAR =
            set(
                    """
                    Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec Mon Tue Wed Thu Fri Sat Sun\
                    """);
    private static final Set<String> UNITS =
            set("b kb mb gb tb kib mib gib tib ns us ms s sec secs am pm utc gmt");

    private static final Set<String> DOMAINS = set("com net org edu gov local internal");

    private Words() {}

    private static Set<String> set(String words) {
        return Set.of(words.split(" "));
    }

    /** Returns the token without the punctuation at its ends. */
    static String core(String token) {
        int from = 0;
        int to = token.length();
        while (from < to && !Character.isLetter(token.charAt(from))) from++;
        while (to > from && !Character.isLetter(token.charAt(to - 1))) to--;
        return token.substring(from, to);
    }

    static boolean hasLetter(String token) {
        for (int i = 0; i < token.length(); i++) {
            if (Character.isLetter(token.charAt(i))) return true;
        }
        return false;
    }

    /** Returns whether the token has only wildcards and punctuation. */
    static boolean isVariable(String token) {
        return token.contains(WILDCARD) && !hasLetter(token);
    }

    /** Returns whether the token is letters, with optional punctuation at its ends. */
    static boolean isPlain(String token) {
        String core = core(token);
        for (int i = 0; i < core.length(); i++) {
            if (!Character.isLetter(core.charAt(i))) return false;
        }
        return !core.isEmpty() && !token.contains(WILDCARD);
    }

    /** Returns the length of the {@code name=} that starts the token, or 0. */
    static int keyLength(String token) {
        for (int i = 0; i < token.length(); i++) {
            char character = token.charAt(i);
            if (character == '=') return i == 0 ? 0 : i + 1;
            if (character == '/' || character == '?') return 0;
        }
        return 0;
    }

    static boolean isHostName(String word) {
        int dot = word.lastIndexOf('.');
        return dot > 0 && DOMAINS.contains(word.substring(dot + 1));
    }

    static boolean isLevel(String token) {
        return LEVELS.contains(core(token).toLowerCase(Locale.ROOT));
    }

    static boolean isMonthOrWeekday(String word) {
        return word.length() == 3 && CALENDAR.contains(word);
    }

    static boolean isUnit(String word) {
        return word.length() <= 4 && UNITS.contains(word.toLowerCase(Locale.ROOT));
    }

    /** Returns whether the word is the name of an exception class. */
    static boolean isException(String word) {
        return (word.endsWith("Exception") || word.endsWith("Error")) && word.length() > 5;
    }

    /**
     * Returns whether the token says what happened: a verb form, an outcome or an exception. Such a
     * token never becomes a wildcard, so "job 7 failed" stays apart from "job 8 finished".
     */
    static boolean isAnchor(String token) {
        String value = token.substring(keyLength(token));
        String core = core(value);
        if (isException(core)) return true;
        if (!isPlain(value) || (value.length() < token.length() && isLevel(value))) return false;
        String word = core.toLowerCase(Locale.ROOT);
        return OUTCOMES.contains(word)
                || (word.length() >= VERB_CHARS_MIN
                        && (word.endsWith("ed") || word.endsWith("ing")));
    }
}
