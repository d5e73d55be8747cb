package io.lynse.query.source;

import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Selects streams by name.
 *
 * @param prefix a text that all matching names start with, so that a view skips the other streams
 */
public record StreamFilter(String prefix, Predicate<String> matches) {
    public static final StreamFilter ALL = new StreamFilter("", _ -> true);

    /** Returns the filter for one name. */
    public static StreamFilter of(String name) {
        return new StreamFilter(name, name::equals);
    }

    /**
     * Returns the filter for a list of patterns.
     *
     * @param prefixes the text before the first wildcard of each pattern
     */
    public static StreamFilter ofPatterns(Stream<String> prefixes, Predicate<String> matches) {
        return new StreamFilter(prefixes.reduce(StreamFilter::commonPrefix).orElse(""), matches);
    }

    private static String commonPrefix(String first, String second) {
        int length = 0;
        int lengthMax = Math.min(first.length(), second.length());
        while (length < lengthMax && first.charAt(length) == second.charAt(length)) length++;
        return first.substring(0, length);
    }

    /** Returns the matching streams of a view, sorted by name. */
    public List<StreamSummary> select(EventView view) {
        return view.streams(prefix).stream().filter(each -> matches.test(each.name())).toList();
    }
}
