package io.lynse.tests.compat;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.cfg.JsonNodeFeature;
import tools.jackson.databind.json.JsonMapper;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;

/**
 * Compares JSON as a client would. Extra keys are allowed, integers must be equal, and other
 * numbers must agree within a relative tolerance of 1e-4.
 *
 * @param volatilePaths JSON pointers whose values may differ
 * @param unordered JSON pointers of arrays that are compared as sets
 */
record JsonComparison(Set<String> volatilePaths, Set<String> unordered) {

    private static final JsonMapper SORTED =
            JsonMapper.builder().enable(JsonNodeFeature.WRITE_PROPERTIES_SORTED).build();
    private static final int SHOWN_CHARS_MAX = 100;

    /** Returns one line per difference, starting with its JSON pointer. */
    List<String> differences(JsonNode expected, JsonNode actual) {
        var found = new ArrayList<String>();
        compare(expected, actual, "", found);
        return found;
    }

    private void compare(JsonNode expected, JsonNode actual, String pointer, List<String> found) {
        if (volatilePaths.contains(pointer)) return;
        boolean same =
                expected.isObject() && actual.isObject()
                        || expected.isArray() && actual.isArray()
                        || equalScalars(expected, actual);
        if (!same) {
            found.add(pointer + ": want " + abbreviate(expected) + " got " + abbreviate(actual));
        } else if (expected.isObject()) {
            compareObjects(expected, actual, pointer, found);
        } else if (expected.isArray()) {
            compareArrays(expected, actual, pointer, found);
        }
    }

    private void compareObjects(
            JsonNode expected, JsonNode actual, String pointer, List<String> found) {
        expected.properties()
                .forEach(property -> {
                    String childPointer =
                            pointer + "/" + property.getKey().replace("~", "~0").replace("/", "~1");
                    JsonNode value = actual.get(property.getKey());
                    if (value != null) {
                        compare(property.getValue(), value, childPointer, found);
                    } else if (!volatilePaths.contains(childPointer)) {
                        found.add(childPointer + ": missing");
                    }
                });
    }

    private void compareArrays(
            JsonNode expected, JsonNode actual, String pointer, List<String> found) {
        if (expected.size() != actual.size()) {
            found.add(
                    pointer
                            + ": want "
                            + expected.size()
                            + " items "
                            + abbreviate(expected)
                            + " got "
                            + actual.size()
                            + " "
                            + abbreviate(actual));
            return;
        }
        List<JsonNode> expectedItems = items(expected, pointer);
        List<JsonNode> actualItems = items(actual, pointer);
        for (int i = 0; i < expectedItems.size(); i++) {
            compare(expectedItems.get(i), actualItems.get(i), pointer + "/" + i, found);
        }
    }

    private List<JsonNode> items(JsonNode array, String pointer) {
        var stream = array.valueStream();
        return unordered.contains(pointer)
                ? stream.sorted(Comparator.comparing(SORTED::writeValueAsString)).toList()
                : stream.toList();
    }

    private static boolean equalScalars(JsonNode expected, JsonNode actual) {
        if (!expected.isNumber() || !actual.isNumber()) return expected.equals(actual);
        if (expected.isIntegralNumber() && actual.isIntegralNumber()) {
            return expected.bigIntegerValue().equals(actual.bigIntegerValue());
        }
        double a = expected.doubleValue();
        double b = actual.doubleValue();
        return a == b
                || Math.abs(a - b) <= 1e-6 + 1e-4 * Math.max(Math.abs(a), Math.abs(b))
                || Double.isNaN(a) && Double.isNaN(b);
    }

    private static String abbreviate(JsonNode node) {
        String text = SORTED.writeValueAsString(node);
        return text.length() <= SHOWN_CHARS_MAX ? text : text.substring(0, SHOWN_CHARS_MAX) + "...";
    }
}
