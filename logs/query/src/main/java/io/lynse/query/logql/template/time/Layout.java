package io.lynse.query.logql.template.time;

import io.lynse.query.budget.QueryWork;

import java.util.List;

/** Splits a layout, which spells the reference time {@code Mon Jan 2 15:04:05 MST 2006}. */
final class Layout {
    static final List<String> MONTHS =
            List.of(
                    "January",
                    "February",
                    "March",
                    "April",
                    "May",
                    "June",
                    "July",
                    "August",
                    "September",
                    "October",
                    "November",
                    "December");
    static final List<String> WEEKDAYS =
            List.of("Sunday", "Monday", "Tuesday", "Wednesday", "Thursday", "Friday", "Saturday");

    /** The elements other than fractions. An element precedes its prefixes. */
    private static final List<String> ELEMENTS =
            List.of(
                    ("January Jan Monday Mon MST 01 02 03 04 05 06 002 15 1 2006 2 _2 __2 3 4 5 PM"
                         + " pm -070000 -07:00:00 -0700 -07:00 -07 Z070000 Z07:00:00 Z0700 Z07:00"
                         + " Z07")
                            .split(" ", -1));

    private Layout() {}

    /** Returns the element that starts at this index, or an empty string for literal text. */
    static String elementAt(String layout, int at) {
        if (at >= layout.length()) return "";
        QueryWork.count(QueryWork.ITEM_STEPS);
        char first = layout.charAt(at);
        if (first == '.' || first == ',') return fractionAt(layout, at);
        if (layout.startsWith("_2006", at)) return "";
        for (String element : ELEMENTS) {
            if (element.charAt(0) != first || !layout.startsWith(element, at)) continue;
            boolean startsWord =
                    (element.equals("Jan") || element.equals("Mon"))
                            && isBetween(layout, at + 3, 'a', 'z');
            return startsWord ? "" : element;
        }
        return "";
    }

    private static String fractionAt(String layout, int at) {
        if (!layout.startsWith("0", at + 1) && !layout.startsWith("9", at + 1)) return "";
        int end = at + 1;
        while (end < layout.length() && layout.charAt(end) == layout.charAt(at + 1)) end++;
        return isBetween(layout, end, '0', '9') ? "" : layout.substring(at, end);
    }

    static boolean isFraction(String element) {
        return element.startsWith(".") || element.startsWith(",");
    }

    static boolean isBetween(String text, int at, char first, char last) {
        return at < text.length() && text.charAt(at) >= first && text.charAt(at) <= last;
    }
}
