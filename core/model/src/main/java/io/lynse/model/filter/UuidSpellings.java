package io.lynse.model.filter;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Locale;

/** The four spellings of a UUID that filters treat as equal: two cases, with or without hyphens. */
public final class UuidSpellings {
    private static final int DIGITS = 32;
    private static final int HYPHENATED_CHARS = 36;

    private UuidSpellings() {}

    /** Returns a UUID in lower case with hyphens, or null if the text is none of the spellings. */
    public static @Nullable String canonical(String text) {
        boolean hyphenated = text.length() == HYPHENATED_CHARS;
        if (!hyphenated && text.length() != DIGITS) return null;
        boolean lower = false;
        boolean upper = false;
        for (int i = 0; i < text.length(); i++) {
            char next = text.charAt(i);
            if (hyphenated && (i == 8 || i == 13 || i == 18 || i == 23)) {
                if (next != '-') return null;
            } else if (next >= 'a' && next <= 'f') {
                lower = true;
            } else if (next >= 'A' && next <= 'F') {
                upper = true;
            } else if (next < '0' || next > '9') {
                return null;
            }
        }
        if (lower && upper) return null;
        String digits = upper ? text.toLowerCase(Locale.ROOT) : text;
        if (hyphenated) return digits;
        return new StringBuilder(digits)
                .insert(20, '-')
                .insert(16, '-')
                .insert(12, '-')
                .insert(8, '-')
                .toString();
    }

    /** Returns the spellings of a canonical UUID. They are not distinct if it has no letters. */
    public static List<String> of(String canonical) {
        String upper = canonical.toUpperCase(Locale.ROOT);
        return List.of(canonical, upper, canonical.replace("-", ""), upper.replace("-", ""));
    }
}
