package io.lynse.query.expression;

import io.lynse.events.extract.JsonCursor;
import io.lynse.events.extract.JsonSyntaxException;
import io.lynse.query.budget.QueryBudget;
import io.lynse.query.budget.QueryWork;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A path into JSON text, such as {@code order.items{}.id}. Immutable.
 *
 * <p>Dots separate member names. <code>{}</code>, {@code []} and {@code [*]} select every element
 * of an array. <code>{0}</code> and {@code [0]} select the first element, and {@code [-1]} the
 * last. As in the names of stored fields, {@code a.b} also finds a member that is named {@code
 * a.b}.
 */
public final class JsonPath {
    private static final Pattern STEP =
            Pattern.compile(
                    "\\{(?<braced>-?\\d{1,9}|\\*|)}|\\[(?<bracketed>-?\\d{1,9}|\\*|)]"
                            + "|(?<dot>\\.?)(?<names>[^{}\\[\\]]+)");

    private static final int INDEX_BYTES = 24;

    sealed interface Step {}

    /** One or more member names, joined with dots. */
    record Members(String names) implements Step {}

    /** A negative index counts from the end. */
    record Element(int index) implements Step {}

    record EveryElement() implements Step {}

    private static final int STEP_BYTES = 48;

    private final List<Step> steps;

    private JsonPath(List<Step> steps) {
        this.steps = List.copyOf(steps);
    }

    /**
     * Parses a path. The empty path selects the whole text.
     *
     * @throws IllegalArgumentException if the path is malformed
     */
    public static JsonPath parse(String path) {
        JsonPath parsed = tryParse(path);
        if (parsed == null) throw new IllegalArgumentException("malformed JSON path: " + path);
        return parsed;
    }

    /** Returns null if the path is malformed. */
    public static @Nullable JsonPath tryParse(String path) {
        QueryWork.count(16L * path.length());
        var steps = new ArrayList<Step>();
        Matcher step = STEP.matcher(path);
        for (int at = 0; at < path.length(); at = step.end()) {
            if (!step.region(at, path.length()).lookingAt()) return null;
            QueryWork.requireRoom(STEP_BYTES * (long) steps.size());
            String names = step.group("names");
            if (names != null) {
                if (names.equals(".") || step.group("dot").isEmpty() != (at == 0)) return null;
                steps.add(new Members(names));
                continue;
            }
            String index = step.group(path.charAt(at) == '{' ? "braced" : "bracketed");
            boolean every = index.isEmpty() || index.equals("*");
            steps.add(every ? new EveryElement() : new Element(Integer.parseInt(index)));
        }
        return new JsonPath(steps);
    }

    List<Step> steps() {
        return steps;
    }

    /** Returns whether the path selects every element of an array. */
    public boolean hasWildcard() {
        return steps.stream().anyMatch(EveryElement.class::isInstance);
    }

    /**
     * Returns null, the only selected value, or a List of several. Values have the types of stored
     * fields: an object or an array is its JSON text, and a JSON null is skipped. Text that is not
     * valid JSON gives null.
     */
    public @Nullable Object read(String json) {
        List<Object> values = readAll(json);
        return values == null ? null : Multivalues.of(values);
    }

    /** Is like {@link #read}, but always returns a list for valid JSON. */
    public @Nullable List<Object> readAll(String json) {
        return select(json, JsonPath::readField);
    }

    /**
     * Returns null if the text is not valid JSON.
     *
     * @param reader consumes one selected value, and returns null to skip it
     */
    @Nullable List<Object> select(String json, Function<JsonCursor, @Nullable Object> reader) {
        QueryWork.count(4L * json.length());
        byte[] bytes = json.getBytes(StandardCharsets.UTF_8);
        var selection = new Selection(new JsonCursor(bytes, 0, bytes.length), reader);
        try {
            selection.visit(0);
            selection.json.expectEnd();
            return selection.found;
        } catch (JsonSyntaxException invalid) {
            return null;
        }
    }

    static @Nullable Object readField(JsonCursor json) {
        boolean isNull = json.peek() == JsonCursor.Kind.NULL;
        Object value =
                json.readValue().decode(json.textBytes(), json.textOffset(), json.textLength());
        return isNull ? null : value;
    }

    /** One pass over a text. The cursor's limit on nesting bounds the recursion. */
    private final class Selection {
        final JsonCursor json;
        final Function<JsonCursor, @Nullable Object> reader;
        final List<Object> found = new ArrayList<>();

        Selection(JsonCursor json, Function<JsonCursor, @Nullable Object> reader) {
            this.json = json;
            this.reader = reader;
        }

        /** Consumes the next value, and applies the steps from this one on. */
        void visit(int step) {
            if (step == steps.size()) {
                Object value = reader.apply(json);
                QueryWork.allocate(Multivalues.SLOT_BYTES + QueryBudget.sizeOf(value));
                if (value != null) found.add(value);
            } else if (steps.get(step) instanceof Members(String names)) {
                visitMembers(names, step);
            } else if (json.peek() != JsonCursor.Kind.ARRAY) {
                json.readValue();
            } else if (steps.get(step) instanceof Element(int index)) {
                visitElement(index, step);
            } else {
                for (json.beginArray(); json.nextElement(); ) visit(step + 1);
            }
        }

        private void visitMembers(String names, int step) {
            if (json.peek() != JsonCursor.Kind.OBJECT) {
                json.readValue();
                return;
            }
            for (json.beginObject(); json.nextMember(); ) {
                String name = json.text();
                if (names.equals(name)) visit(step + 1);
                else if (names.startsWith(name) && names.charAt(name.length()) == '.')
                    visitMembers(names.substring(name.length() + 1), step);
                else json.readValue();
            }
        }

        /** The length is known only at the end, so this keeps the values of one element last. */
        private void visitElement(int index, int step) {
            var starts = new ArrayList<Integer>();
            int first = found.size();
            for (json.beginArray(); json.nextElement(); ) {
                boolean skipped = index >= 0 && starts.size() != index;
                starts.add(found.size());
                QueryWork.requireRoom(INDEX_BYTES * (long) starts.size());
                if (skipped) json.readValue();
                else visit(step + 1);
            }
            if (index >= 0) return;
            int position = starts.size() + index;
            starts.add(found.size());
            found.subList(position < 0 ? first : starts.get(position + 1), found.size()).clear();
            if (position > 0) found.subList(first, starts.get(position)).clear();
        }
    }
}
