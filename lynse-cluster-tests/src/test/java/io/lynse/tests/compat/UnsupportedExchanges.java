package io.lynse.tests.compat;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The exchanges of a recording that need an unimplemented feature. The file has two kinds of line,
 * and {@code #} starts a comment:
 *
 * <ul>
 *   <li>{@code NUMBER FEATURE}: the response is a 400 with {@code not supported yet: FEATURE}.
 *   <li>{@code NUMBER after OTHER}: the response differs only because exchange OTHER, which is also
 *       listed, had no effect.
 * </ul>
 */
record UnsupportedExchanges(Map<Integer, Reason> reasons) {

    sealed interface Reason {
        record Feature(String name) implements Reason {}

        record After(int number) implements Reason {}
    }

    static UnsupportedExchanges read(String recording) throws IOException {
        return parse(Recording.lines(recording + ".not-yet.txt"));
    }

    static UnsupportedExchanges parse(List<String> lines) {
        var reasons = new HashMap<Integer, Reason>();
        for (String line : lines) {
            String text = line.replaceFirst("#.*", "").strip();
            if (text.isEmpty()) continue;
            String[] parts = text.split("\\s+", 2);
            int number = Integer.parseInt(parts[0]);
            Reason reason =
                    parts[1].startsWith("after ")
                            ? new Reason.After(Integer.parseInt(parts[1].substring(6).strip()))
                            : new Reason.Feature(parts[1]);
            if (reasons.put(number, reason) != null) {
                throw new IllegalArgumentException("duplicate exchange number: " + number);
            }
        }
        reasons.forEach(
                (number, reason) -> {
                    if (reason instanceof Reason.After(int other)
                            && !(other < number && reasons.containsKey(other))) {
                        throw new IllegalArgumentException(
                                number
                                        + " refers to "
                                        + other
                                        + ", which is not on the list before it");
                    }
                });
        return new UnsupportedExchanges(Map.copyOf(reasons));
    }
}
