package io.lynse.query.logql.pipeline;

import io.lynse.events.extract.JsonCursor;
import io.lynse.events.extract.JsonSyntaxException;
import io.lynse.query.budget.QueryWork;
import io.lynse.query.logql.label.LabeledLine;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The parsers {@code json} and {@code unpack}. Labels that precede a syntax error are kept. */
public sealed interface JsonParser extends PipelineStep {
    /** Adds the labels, or throws JsonSyntaxException. */
    void read(byte[] json, LabeledLine line);

    @Override
    default boolean apply(LabeledLine line) {
        try {
            read(line.lineBytes(), line);
        } catch (JsonSyntaxException invalid) {
            // The details are a label, so a position would make a series of almost every line.
            line.fail("JSONParserErr", "the line is not a valid JSON object");
        }
        return true;
    }

    /** Extracts all members except arrays and nulls. */
    record AllMembers() implements JsonParser {
        @Override
        public void read(byte[] json, LabeledLine line) {
            flatten(new JsonCursor(json, 0, json.length), "", line);
        }

        private static void flatten(JsonCursor json, String prefix, LabeledLine line) {
            for (json.beginObject(); json.nextMember(); ) {
                line.charge(prefix.length());
                String key = prefix + json.text().strip();
                switch (json.peek()) {
                    case OBJECT -> flatten(json, key + "_", line);
                    case ARRAY, NULL -> json.readValue();
                    case STRING, NUMBER, BOOLEAN -> {
                        json.readValue();
                        line.extract(key, json.text());
                    }
                }
            }
        }
    }

    /**
     * Extracts the values of expressions.
     *
     * @param paths for each label, the names of members and the Integer indexes of elements
     */
    record Paths(Map<String, List<Object>> paths) implements JsonParser {
        private static final Pattern STEP =
                Pattern.compile(
                        "(?:^|(?<!^)\\.)([\\p{L}\\p{N}_@-]++)|\\[\\s*+(?:\"([^\"]*+)\"|(\\d{1,9}))\\s*+]");

        /** Throws IllegalArgumentException if the text is invalid. */
        public static List<Object> parse(String text) {
            var path = new ArrayList<Object>();
            Matcher step = STEP.matcher(text).useAnchoringBounds(false);
            for (int at = 0; at < text.length() || path.isEmpty(); at = step.end()) {
                if (!step.region(at, text.length()).lookingAt())
                    throw new IllegalArgumentException(
                            "a JSON expression has only members and indexes, as in a.b[0][\"c"
                                    + " d\"]");
                if (step.group(3) != null) path.add(Integer.valueOf(step.group(3)));
                else path.add(step.group(step.group(1) != null ? 1 : 2));
            }
            return List.copyOf(path);
        }

        @Override
        public void read(byte[] json, LabeledLine line) {
            paths.keySet().forEach(line::hideField);
            paths.forEach(
                    (name, path) -> {
                        QueryWork.count(4L * json.length);
                        line.set(
                                line.extractedName(name),
                                select(new JsonCursor(json, 0, json.length), path));
                    });
        }

        private static String select(JsonCursor json, List<Object> path) {
            if (json.peek() != JsonCursor.Kind.OBJECT && json.peek() != JsonCursor.Kind.ARRAY)
                throw new JsonSyntaxException("expected an object or an array");
            for (Object step : path) {
                if (!(step instanceof Integer index
                        ? enterElement(json, index)
                        : enterMember(json, (String) step))) return "";
            }
            if (json.peek() == JsonCursor.Kind.NULL) return "";
            json.readValue();
            return json.text();
        }

        private static boolean enterMember(JsonCursor json, String name) {
            if (json.peek() != JsonCursor.Kind.OBJECT) return false;
            for (json.beginObject(); json.nextMember(); json.readValue()) {
                if (json.text().equals(name)) return true;
            }
            return false;
        }

        private static boolean enterElement(JsonCursor json, int index) {
            if (json.peek() != JsonCursor.Kind.ARRAY) return false;
            json.beginArray();
            for (int at = 0; json.nextElement(); json.readValue()) {
                if (at++ == index) return true;
            }
            return false;
        }
    }

    /**
     * Restores a line that a shipper has packed into {@code _entry}. The other strings become
     * labels.
     */
    record Packed() implements JsonParser {
        @Override
        public void read(byte[] bytes, LabeledLine line) {
            var json = new JsonCursor(bytes, 0, bytes.length);
            var strings = new LinkedHashMap<String, String>();
            for (json.beginObject(); json.nextMember(); ) {
                String name = json.text();
                boolean isString = json.peek() == JsonCursor.Kind.STRING;
                json.readValue();
                QueryWork.allocate(LabeledLine.LABEL_BYTES + 2L * json.textLength());
                if (isString) strings.putIfAbsent(name, json.text());
            }
            String original = strings.remove("_entry");
            if (original == null) return;
            line.setLine(original);
            strings.forEach(line::extract);
        }

        @Override
        public boolean changesText() {
            return true;
        }
    }
}
