package io.lynse.http.auth;

import io.lynse.text.Spelling;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Quotes an unknown word of the keys file for an error message, unless it could be a secret. */
final class UnknownWords {

    private static final int TYPING_ERRORS_MAX = 2;
    private static final Pattern WORD = Pattern.compile("([A-Za-z_-]{1,32})([=:].*)?");

    private UnknownWords() {}

    /**
     * Returns the word without its value, in quotes, if it resembles a known word or is an
     * assignment that is too short for a key. Otherwise returns a placeholder.
     */
    static String quote(String word, List<String> known) {
        Matcher parts = WORD.matcher(word);
        if (parts.matches()) {
            String name = parts.group(1);
            boolean shortAssignment =
                    word.length() < KeyLine.KEY_LENGTH_MIN && word.matches("[a-z_]+=[^=]+");
            if (shortAssignment
                    || known.stream()
                            .anyMatch(each -> Spelling.isWithin(TYPING_ERRORS_MAX, name, each))) {
                return "'" + name + "'";
            }
        }
        return "(not shown, because it could be a key)";
    }
}
