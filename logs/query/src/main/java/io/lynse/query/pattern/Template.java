package io.lynse.query.pattern;

import static io.lynse.query.pattern.Words.WILDCARD;

import java.util.ArrayList;
import java.util.List;

/** What the masks of one pattern have in common. Their messages have the same length. */
final class Template {
    /** The header of a template whose masks have headers of different lengths. */
    private static final List<String> ANY_HEADER = List.of("<**>");

    /** How much two {@code name=value} tokens count if only their values differ. */
    private static final double EQUAL_KEY_WEIGHT = 0.75;

    private List<String> header;
    private final String[] message;

    /** The message of the first mask. Comparing with it keeps a template from drifting. */
    private final List<String> first;

    Template(LineMask mask) {
        header = mask.header();
        first = mask.message();
        message = first.toArray(String[]::new);
    }

    /**
     * Returns the share of equal tokens, from 0 to 1. Equal tokens without a letter do not count.
     */
    double similarity(List<String> other) {
        double equal = 0;
        int compared = 0;
        for (int i = 0; i < message.length; i++) {
            String mine = first.get(i);
            if (mine.equals(other.get(i))) {
                if (!Words.hasLetter(mine)) continue;
                equal++;
            } else if (keyLength(mine, other.get(i)) > 0) {
                equal += EQUAL_KEY_WEIGHT;
            }
            compared++;
        }
        return compared == 0 ? 1 : equal / compared;
    }

    void add(LineMask mask) {
        for (int i = 0; i < message.length; i++)
            message[i] = common(message[i], mask.message().get(i));
        if (header.equals(mask.header())) return;
        if (header.equals(ANY_HEADER) || header.size() != mask.header().size()) {
            header = ANY_HEADER;
            return;
        }
        header = new ArrayList<>(header);
        for (int i = 0; i < header.size(); i++)
            header.set(i, common(header.get(i), mask.header().get(i)));
    }

    private static String common(String a, String b) {
        return a.equals(b) ? a : a.substring(0, keyLength(a, b)) + WILDCARD;
    }

    /** Returns the length of a {@code name=} that starts both tokens, or 0. */
    private static int keyLength(String a, String b) {
        int length = Words.keyLength(a);
        return a.regionMatches(0, b, 0, length) ? length : 0;
    }

    static boolean covers(String general, String token) {
        return common(general, token).equals(general);
    }

    static boolean coversHeader(List<String> general, List<String> header) {
        if (general.equals(ANY_HEADER)) return true;
        if (general.size() != header.size()) return false;
        for (int i = 0; i < header.size(); i++) {
            if (!covers(general.get(i), header.get(i))) return false;
        }
        return true;
    }

    String text() {
        List<String> tokens = new ArrayList<>(header);
        tokens.addAll(List.of(message));
        return String.join(" ", tokens);
    }
}
