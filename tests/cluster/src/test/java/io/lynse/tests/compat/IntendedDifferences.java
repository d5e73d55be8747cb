package io.lynse.tests.compat;

import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The responses that deliberately differ from the recording. Each line is {@code NUMBER POINTER
 * REASON}, and means that exchange NUMBER differs at that JSON pointer only. {@code #} starts a
 * comment.
 */
record IntendedDifferences(Map<Integer, Set<String>> pointers) {

    static IntendedDifferences read(String recording) throws IOException {
        return parse(Recording.lines(recording + ".ours.txt"));
    }

    static IntendedDifferences parse(List<String> lines) {
        var pointers = new HashMap<Integer, Set<String>>();
        for (String line : lines) {
            if (line.isBlank() || line.startsWith("#")) continue;
            String[] parts = line.strip().split("\\s+", 3);
            if (parts.length < 3) {
                throw new IllegalArgumentException(
                        "an intended difference needs a number, a pointer and a reason: " + line);
            }
            pointers.computeIfAbsent(Integer.parseInt(parts[0]), _ -> new HashSet<>())
                    .add(parts[1]);
        }
        return new IntendedDifferences(Map.copyOf(pointers));
    }

    /**
     * Returns the differences that are not listed. If a listed exchange has no differences, that is
     * reported too.
     */
    List<String> unexplained(int number, List<String> differences) {
        Set<String> listed = pointers.getOrDefault(number, Set.of());
        if (!listed.isEmpty() && differences.isEmpty()) {
            return List.of("the response matches; remove it from the list of intended differences");
        }
        return differences.stream()
                .filter(difference ->
                        listed.stream().noneMatch(pointer -> isAt(pointer, difference)))
                .toList();
    }

    private static boolean isAt(String pointer, String difference) {
        return difference.startsWith(pointer + ":") || difference.startsWith(pointer + "/");
    }
}
