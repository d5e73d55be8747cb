package io.lynse.model.filter;

import java.util.ArrayList;
import java.util.List;

/**
 * What one pass over the text of a filter finds without a parser. The result is exact for a valid
 * filter: strings, quoted names and fields with the name of an operator do not count as calls.
 *
 * @param calls the operator of each call of a typed operator
 * @param lists the lists of literals, in text order
 */
public record FilterOutline(List<TypedOperator> calls, List<ValueList> lists) {

    private static final List<String> KEYWORDS = List.of("true", "false", "null");

    /**
     * The literals after the first one in {@code IN (...)}, or in a call of an operator that takes
     * a list. The parser skips them, so a list can be much longer than the rest of a filter.
     *
     * @param start the offset after the first literal
     * @param end the offset of the closing parenthesis
     * @param count the number of literals between the offsets, each of which follows a comma
     */
    public record ValueList(int start, int end, int count) {}

    public static FilterOutline of(String text) {
        var calls = new ArrayList<TypedOperator>();
        var lists = new ArrayList<ValueList>();
        int at = 0;
        while (at < text.length()) {
            char first = text.charAt(at);
            if (first == '\'' || first == '"') {
                // A doubled quote ends one quoted run and starts the next.
                int end = text.indexOf(first, at + 1);
                if (end < 0) break;
                at = end + 1;
            } else if (isNamePart(first)) {
                int start = at;
                while (at < text.length() && isNamePart(text.charAt(at))) at++;
                int end = at;
                at = skipSpace(text, at);
                if (!text.startsWith("(", at)) continue;
                String name = text.substring(start, end);
                TypedOperator called = TypedOperator.named(name);
                if (called != null) calls.add(called);
                if (called == null ? name.equalsIgnoreCase("in") : called.takesList())
                    at = addList(text, at + 1, lists);
            } else {
                at++;
            }
        }
        return new FilterOutline(calls, lists);
    }

    /** Returns the length of all lists. */
    public int listChars() {
        return lists.stream().mapToInt(list -> list.end - list.start).sum();
    }

    /** Returns the number of literals in all lists. */
    public int listValues() {
        return lists.stream().mapToInt(ValueList::count).sum();
    }

    /** Adds the list at an offset if it consists of literals, and returns where to continue. */
    private static int addList(String text, int from, List<ValueList> lists) {
        int start = literalEnd(text, skipSpace(text, from));
        int count = 0;
        for (int end = start; end >= 0; count++) {
            int at = skipSpace(text, end);
            if (text.startsWith(")", at)) {
                if (count > 0) lists.add(new ValueList(start, at, count));
                return at;
            }
            end = text.startsWith(",", at) ? literalEnd(text, skipSpace(text, at + 1)) : -1;
        }
        return from;
    }

    /** Returns the end of the string, signed number or keyword at an offset, or -1. */
    public static int literalEnd(String text, int start) {
        if (text.startsWith("'", start)) {
            int quote = text.indexOf('\'', start + 1);
            while (quote >= 0 && text.startsWith("'", quote + 1))
                quote = text.indexOf('\'', quote + 2);
            return quote < 0 ? -1 : quote + 1;
        }
        int end = digitsEnd(text, text.startsWith("-", start) ? start + 1 : start);
        if (end < 0) return keywordEnd(text, start);
        if (text.startsWith(".", end)) end = digitsEnd(text, end + 1);
        if (!text.startsWith("e", end) && !text.startsWith("E", end)) return end;
        boolean signed = text.startsWith("-", end + 1) || text.startsWith("+", end + 1);
        return digitsEnd(text, end + (signed ? 2 : 1));
    }

    /** Returns the first offset from {@code start} on that has no whitespace of the grammar. */
    public static int skipSpace(String text, int start) {
        int at = start;
        while (at < text.length() && " \t\r\n".indexOf(text.charAt(at)) >= 0) at++;
        return at;
    }

    private static int digitsEnd(String text, int start) {
        int at = start;
        while (at < text.length() && text.charAt(at) >= '0' && text.charAt(at) <= '9') at++;
        return at > start ? at : -1;
    }

    private static int keywordEnd(String text, int start) {
        for (String keyword : KEYWORDS) {
            int end = start + keyword.length();
            // Some non-ASCII letters equal ASCII letters if the case is ignored.
            if (text.regionMatches(true, start, keyword, 0, keyword.length())
                    && text.substring(start, end).chars().allMatch(letter -> letter <= 'z')) {
                return end;
            }
        }
        return -1;
    }

    /** Outside quotes, a valid filter has non-ASCII characters only in names. */
    private static boolean isNamePart(char character) {
        return character > 0x7f || character == '_' || Character.isLetterOrDigit(character);
    }
}
