package io.lynse.query.logql.pipeline;

import io.lynse.query.budget.QueryWork;
import io.lynse.query.logql.label.LabeledLine;
import io.lynse.query.logql.label.TemplatePlans;
import io.lynse.query.source.LineTemplate;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The parsers {@code json} and {@code unpack}. Labels that precede a syntax error are kept. */
public sealed interface JsonParser extends LineParser {
    /** Adds the labels. Returns false at a syntax error. */
    boolean read(LabeledLine line);

    @Override
    default boolean apply(LabeledLine line) {
        // The details are a label, so a position would make a series of almost every line.
        if (!read(line)) LineError.JSON.replace(line, "the line is not a valid JSON object");
        return true;
    }

    /** Extracts all members except arrays and nulls. */
    record AllMembers(LabelDemand demand) implements JsonParser, TemplatePlans.Planner<JsonPlan> {
        static final int DEPTH_MAX = 64;

        private enum Outcome {
            END_OF_OBJECT,
            DEMAND_MET,
            MALFORMED
        }

        @Override
        public boolean read(LabeledLine line) {
            if (demand.isMetBy(line)) return true;
            JsonPlan plan = line.plan(this);
            if (plan != null && plan.tryExtract(line)) return true;
            JsonScanner json = JsonScanner.of(line.line(), "{");
            return json != null && flatten(json, "", 1, line) != Outcome.MALFORMED;
        }

        @Override
        public @Nullable JsonPlan plan(LineTemplate template) {
            return JsonPlan.of(template, demand);
        }

        private Outcome flatten(JsonScanner json, String prefix, int depth, LabeledLine line) {
            if (depth > DEPTH_MAX) return Outcome.MALFORMED;
            while (json.next() && json.skipValue()) {
                char kind = json.kind();
                if (kind == '[' || kind == 'n') continue;
                if (kind != '{' && prefix.isEmpty() && !json.keyMayBeIn(demand)) continue;
                String key = json.key();
                if (key == null) return Outcome.MALFORMED;
                if (!prefix.isEmpty()) line.charge(prefix.length());
                String name = join(prefix, key.strip());
                if (kind == '{' && demand.includesPrefix(name)) {
                    Outcome nested = flatten(json.enter(), name, depth + 1, line);
                    if (nested != Outcome.END_OF_OBJECT) return nested;
                } else if (kind != '{' && demand.includes(name)) {
                    line.extract(name, json.label());
                    if (demand.isMetBy(line)) return Outcome.DEMAND_MET;
                }
            }
            return json.isMalformed() ? Outcome.MALFORMED : Outcome.END_OF_OBJECT;
        }

        static String join(String prefix, String key) {
            if (prefix.isEmpty()) return key;

            return key.isEmpty() ? prefix : prefix + "_" + key;
        }

        @Override
        public @Nullable LineParser narrowedTo(LabelDemand other) {
            return other.isEmpty() ? null : new AllMembers(other);
        }

        @Override
        public boolean extractsAllKeys() {
            return true;
        }
    }

    /**
     * Extracts the values of expressions. As in Loki, only the start of the line and these values
     * can cause an error, so that a truncated line is still useful. A label that exists keeps its
     * value if the line lacks the expression.
     *
     * @param paths for each label, the names of members and the Integer indexes of elements. A
     *     label can occur several times.
     */
    record Paths(List<Map.Entry<String, List<Object>>> paths, LabelDemand demand)
            implements JsonParser {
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
        public boolean read(LabeledLine line) {
            paths.forEach(path -> line.hideField(path.getKey()));
            String text = line.line();
            if (text.isEmpty()) return true;
            boolean wasMet = demand.isMetBy(line);
            if (!text.startsWith("\"") && JsonScanner.of(text, "{[") == null) return wasMet;
            boolean isValid = true;
            for (Map.Entry<String, List<Object>> path : paths) {
                if (!demand.includes(path.getKey())) continue;
                QueryWork.count(4L * text.length());
                JsonScanner value = find(text, path.getValue());
                String name = line.extractedName(path.getKey());
                if (value != null && value.skipValue()) line.set(name, value.label());
                else if (line.find(path.getKey()) == null) line.set(name, "");
                isValid &= value == null || !value.isMalformed();
            }
            return isValid || wasMet;
        }

        /** Returns a scanner at the start of the value, or null. */
        private static @Nullable JsonScanner find(String text, List<Object> path) {
            JsonScanner json = JsonScanner.of(text, "{[");
            for (int i = 0; json != null && advanceTo(json, path.get(i)); ) {
                if (++i == path.size()) return json;
                json = json.kind() == '{' || json.kind() == '[' ? json.enter() : null;
            }
            return null;
        }

        private static boolean advanceTo(JsonScanner json, Object step) {
            if (json.isArray() != (step instanceof Integer)) return false;
            for (int index = 0; json.next(); index++) {
                if (step instanceof Integer wanted ? wanted == index : step.equals(json.key()))
                    return true;
                if (!json.skipUnreadValue()) break;
            }
            return false;
        }

        @Override
        public @Nullable LineParser narrowedTo(LabelDemand other) {
            return other.isEmpty() ? null : new Paths(paths, other);
        }
    }

    /**
     * Restores a line that a shipper has packed into {@code _entry}. The other strings become
     * labels.
     */
    record Packed(LabelDemand demand) implements JsonParser {
        @Override
        public boolean read(LabeledLine line) {
            String text = line.line();
            return text.isEmpty() || unpack(text, line) || demand.isMetBy(line);
        }

        private boolean unpack(String text, LabeledLine line) {
            JsonScanner json = JsonScanner.of(text, "{");
            if (json == null) return false;
            var labels = new LinkedHashMap<String, String>();
            String original = null;
            while (json.next() && json.skipValue()) {
                String key = json.key();
                if (key == null) return false;
                if (json.kind() != '"') continue;
                if (key.equals("_entry")) {
                    original = json.string();
                    if (original == null) return false;
                } else if (demand.includes(key.strip())) {
                    String value = json.label();
                    QueryWork.allocate(
                            LabeledLine.LABEL_BYTES + 2L * (key.length() + value.length()));
                    labels.put(key.strip(), value);
                }
            }
            if (json.isMalformed()) return false;
            if (original == null) return true;
            QueryWork.allocate(2L * original.length());
            line.setLine(original);
            labels.forEach(line::extract);
            return true;
        }

        @Override
        public LineParser narrowedTo(LabelDemand other) {
            return new Packed(other);
        }

        @Override
        public boolean changesText() {
            return true;
        }
    }
}
